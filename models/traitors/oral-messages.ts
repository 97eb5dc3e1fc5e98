/**
 * The oral messages algorithm OM(m) for Byzantine agreement: all loyal lieutenants obey the same
 * order, which is the commander's if the commander is loyal. Each lieutenant relays the orders that
 * it receives, and finally obeys the majority. Three generals cannot tolerate one traitor; four
 * can, unless they run one round too many.
 *
 * Source    Lamport, Shostak & Pease, "The Byzantine Generals Problem" (1982), section 3.
 * Network   synchronous rounds: a message arrives in the next round, its sender is authenticated,
 *           and a missing message is detected. A traitor may send anything to any node, or nothing.
 * Left out  Orders besides attack and retreat. The paper's recursion is unrolled: OM(m - k) among
 *           the generals outside a path of k relays exchanges the messages that extend that path.
 */
import {
  add,
  always,
  become,
  cite,
  empty,
  int,
  list,
  NodeId,
  position,
  Schema as S,
  sometimes,
  vocabulary,
} from "../language/protocol.ts";

const Order = S.Literal("attack", "retreat");
type Order = typeof Order.Type;

/** A relay path: the distinct lieutenants that relayed an order; empty if it came directly. */
const Path = list(NodeId, "m").pipe(
  S.filter((path) => new Set(path).size === path.length || "Expected nobody twice"),
);
type Path = typeof Path.Type;
const Report = S.Struct({ path: Path, order: Order });
type Reports = ReadonlySet<typeof Report.Type>;

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({
    /** The number of generals: the commander and its lieutenants. */
    nodes: int(3, 100),
    traitors: int(0, "nodes"),
    /** The m of OM(m): the number of rounds in which lieutenants relay orders. */
    m: int(0, 100),
  }),
  synchronous: true,
  roles: {
    commander: { state: S.Struct({ order: Order }) },
    lieutenant: {
      state: S.Struct({ heard: S.ReadonlySet(Report), decision: S.NullOr(Order) }),
      receives: { Report: { path: position(Path), order: Order } },
    },
  },
});

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

/** Replaces a missing order, and breaks a tie. Any order would do, if all use the same. */
const DEFAULT_ORDER: Order = "retreat";

const commander = rules.commander({
  Round: cite("3, OM(m), step 1", (node, { round }, { nodes }) =>
    round === 0
      ? become(node, to(nodes.lieutenant, "Report", { path: [], order: node.order }))
      : null,
  ),
});

const lieutenant = rules.lieutenant({
  Report: cite("3, OM(m), step 2", (node, { from, round, path, order }, { self, nodes }) => {
    if (round !== path.length + 1) return null;
    // A general speaks only in its own name, or one liar could cast the votes of all the others.
    if (from !== senderOf(path, nodes.commander)) return null;
    if (path.some((id) => id === self || nodes.commander.includes(id))) return null;
    if (node.decision !== null || receivedOrder(node.heard, path) !== undefined) return null;
    return become({ ...node, heard: add(node.heard, { path, order }) });
  }),
  Round: cite("3, OM(m), steps 2 and 3", (node, { round }, { self, peers, parameters: { m } }) => {
    if (round > m + 1) return null;

    // A missing report counts as the default order, so silence cannot prevent a decision.
    const paths = round === 0 ? [] : pathsOf(peers, round - 1);
    const heard = paths.reduce(withDefault, node.heard);

    // An earlier decision could rest on too few reports. But now the longest paths have m relays
    // after the commander. With at most m traitors, one of these generals is loyal, and has passed
    // the same order to everyone. So the relays can end.
    if (round > m) return become({ heard, decision: obtain(heard, [], peers, m) });

    const sends = paths.map((path) => {
      const rest = peers.filter((id) => !path.includes(id));
      const order = receivedOrder(heard, path) ?? DEFAULT_ORDER;
      return to(rest, "Report", { path: [...path, self], order });
    });
    return become({ ...node, heard }, ...sends);
  }),
});

/** The order that a lieutenant ascribes to the sender of `path`, by OM(relays). */
const obtain = (heard: Reports, path: Path, peers: Path, relays: number): Order => {
  const others = relays === 0 ? [] : peers.filter((id) => !path.includes(id));
  // The sender may have told the others something else, so their reports count too. They may lie
  // in turn, so each report is itself obtained by a majority, with one relay less.
  const relayed = others.map((id) => obtain(heard, [...path, id], peers, relays - 1));
  return majority(receivedOrder(heard, path) ?? DEFAULT_ORDER, relayed);
};

/** The order with more than half of the votes; null on a tie. */
const winnerOf = (votes: readonly Order[]): Order | null => {
  const attacks = votes.filter((order) => order === "attack").length;
  if (2 * attacks === votes.length) return null;
  return 2 * attacks > votes.length ? "attack" : "retreat";
};

const majority = (own: Order, relayed: readonly Order[]): Order =>
  winnerOf([own, ...relayed]) ?? DEFAULT_ORDER;

/** The order received along a relay path, if any. */
const receivedOrder = (heard: Reports, path: Path): Order | undefined => {
  for (const report of heard) if (isSame(report.path, path)) return report.order;
  return undefined;
};

const isSame = (a: Path, b: Path): boolean =>
  a.length === b.length && a.every((id, at) => id === b[at]);

/** All relay paths that consist of `relays` distinct lieutenants. */
const pathsOf = (lieutenants: Path, relays: number): readonly Path[] =>
  relays === 0
    ? [[]]
    : lieutenants.flatMap((first) => {
        const rest = lieutenants.filter((id) => id !== first);
        return pathsOf(rest, relays - 1).map((path) => [first, ...path]);
      });

const withDefault = (heard: Reports, path: Path): Reports =>
  receivedOrder(heard, path) === undefined ? add(heard, { path, order: DEFAULT_ORDER }) : heard;

/** The general from whom a report with this path must come. */
const senderOf = (path: Path, [commander]: readonly NodeId[]): NodeId => path.at(-1) ?? commander!;

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

const orders = observe({
  commander: ({ order }) => order,
  lieutenant: ({ decision }) => decision,
});

const allDecide = (order: Order) =>
  sometimes(orders, ({ lieutenant }) => lieutenant.every((decision) => decision === order));

// ── Scenarios and bugs ──────────────────────────────────────────────────────────────────────────

type Rules = typeof lieutenant;

const ownOnTie: typeof majority = (own, relayed) => winnerOf([own, ...relayed]) ?? own;
const obtainOwnOnTie: typeof obtain = (heard, path, peers, relays) => {
  const others = relays === 0 ? [] : peers.filter((id) => !path.includes(id));
  const relayed = others.map((id) => obtainOwnOnTie(heard, [...path, id], peers, relays - 1));
  return ownOnTie(receivedOrder(heard, path) ?? DEFAULT_ORDER, relayed);
};
const keepsOwnOrder: Rules["Round"] = cite("3, OM(m), steps 2 and 3", (node, event, context) => {
  const { peers, parameters } = context;
  const outcome = lieutenant.Round(node, event, context);
  if (outcome === null || event.round <= parameters.m) return outcome;
  const { heard } = outcome.state;
  return become({ heard, decision: obtainOwnOnTie(heard, [], peers, parameters.m) });
});

const oneTooFew = (m: number): number => Math.max(0, m - 1);
const decidesEarly: Rules["Round"] = cite("3, OM(m), steps 2 and 3", (node, event, context) => {
  const parameters = { ...context.parameters, m: oneTooFew(context.parameters.m) };
  return lieutenant.Round(node, event, { ...context, parameters });
});

const believesAnyRelayer: Rules["Report"] = cite("3, OM(m), step 2", (node, event, context) => {
  const from = senderOf(event.path, context.nodes.commander);
  return lieutenant.Report(node, { ...event, from }, context);
});

export default model({
  name: "oral-messages",
  source: "Lamport, Shostak & Pease 1982",
  defaults: { m: ({ traitors }) => traitors },
  population: ({ nodes }) => ({ commander: 1, lieutenant: nodes - 1 }),
  traitors: "traitors",
  predicts: ({ nodes, traitors, m }) => {
    if (nodes <= traitors + 1) return "n/a";
    return traitors === 0 || (m >= traitors && nodes > 2 * traitors + m) ? "holds" : "violated";
  },
  initial: {
    commander: () => [become({ order: "attack" }), become({ order: "retreat" })],
    lieutenant: () => [become({ heard: empty, decision: null })],
  },
  rules: { commander, lieutenant },
  properties: {
    /** IC1: all loyal lieutenants obey the same order. */
    ic1: always(
      orders,
      ({ lieutenant }) => lieutenant.includes(null) || new Set(lieutenant).size <= 1,
    ),
    /** IC2: once all have decided, every loyal lieutenant obeys the order of a loyal commander. */
    ic2: always(
      orders,
      ({ commander, lieutenant }) =>
        lieutenant.includes(null) ||
        commander.every((order) => lieutenant.every((decision) => decision === order)),
    ),
    "all-attack": allDecide("attack"),
    "all-retreat": allDecide("retreat"),
  },
  scenarios: {
    "three-generals-one-traitor": {
      parameters: { nodes: 3, traitors: 1 },
      expect: { verdict: "violated", property: "ic2", length: 2 },
    },
    "four-generals-one-traitor": {
      parameters: { nodes: 4, traitors: 1 },
      expect: { verdict: "holds-within-bounds", states: 222, generated: 222, depth: 13 },
    },
    /** Too many rounds break agreement: OM(2) runs OM(1) among three generals, which fails. */
    "four-generals-one-round-too-many": {
      parameters: { nodes: 4, traitors: 1, m: 2 },
      expect: { verdict: "violated", property: "ic1", length: 10 },
    },
    "five-generals-one-traitor": {
      parameters: { nodes: 5, traitors: 1 },
      expect: { verdict: "holds-within-bounds", states: 611, generated: 611, depth: 17 },
    },
    /** OM(2) needs five generals for one traitor. Only from m = 2 on is a relay relayed again. */
    "five-generals-two-relays": {
      parameters: { nodes: 5, traitors: 1, m: 2 },
      expect: { verdict: "holds-within-bounds", states: 22_243, generated: 22_243, depth: 21 },
    },
    "five-generals-two-traitors": {
      parameters: { nodes: 5, traitors: 2 },
      expect: { verdict: "violated", property: "ic1", length: 20 },
    },
  },
  bugs: {
    "keeps-own-order-on-a-tie": {
      breaks: "ic1",
      in: "five-generals-one-traitor",
      length: 16,
      rules: { lieutenant: { Round: keepsOwnOrder } },
      recursion: { vote: ownOnTie },
    },
    "one-round-too-few": {
      breaks: "ic1",
      in: "four-generals-one-traitor",
      length: 3,
      rules: { lieutenant: { Round: decidesEarly } },
      recursion: { relays: ({ m }) => oneTooFew(m) },
    },
    "believes-any-relayer": {
      breaks: "ic2",
      in: "four-generals-one-traitor",
      length: 7,
      rules: { lieutenant: { Report: believesAnyRelayer } },
    },
  },

  // ── Hints for engines: a first reader may skip the rest ───────────────────────────────────────

  /** The shape of the recursion, by which composition decides sizes too large to search. */
  recursion: {
    commander: "commander",
    lieutenants: "lieutenant",
    orders: ["attack", "retreat"],
    relays: ({ m }) => m,
    vote: majority,
    tells: (receiver, path, order) => to(receiver, "Report", { path, order }),
    shows: {
      commander: (order) => ({ order }),
      lieutenant: (decision) => ({ heard: empty, decision }),
    },
    composedAbove: 1_000,
  },
  /** What `scenes` compares, to find runs that a loyal lieutenant cannot tell apart. */
  scenes: {
    order: observe({ commander: ({ order }) => order }),
    views: observe({
      lieutenant: ({ heard }) =>
        [...heard].map(({ path, order }) =>
          path.reduce((relayed, id) => `${id} says: ${relayed}`, `commander: ${order}`),
        ),
    }),
    vote: {
      /** A lieutenant's majority inputs: the commander's order, and the value obtained per peer. */
      counts: observe({
        lieutenant: ({ heard }, { nodes, peers, parameters: { m } }) => {
          const others = m === 0 ? [] : peers;
          return Object.fromEntries([
            ...nodes.commander.map(
              (id) => [id, receivedOrder(heard, []) ?? DEFAULT_ORDER] as const,
            ),
            ...others.map((id) => [id, obtain(heard, [id], peers, m - 1)] as const),
          ]);
        },
      }),
      decides: observe({ lieutenant: ({ decision }) => decision }),
    },
  },
  /** How pages show a lieutenant. */
  view: {
    lieutenant: ({ decision, heard }) => ({
      decision,
      ...Object.fromEntries(
        [...heard].map(({ path, order }) => [
          path.length ? `via ${path.join(" ")}` : "told",
          order,
        ]),
      ),
    }),
  },
});
