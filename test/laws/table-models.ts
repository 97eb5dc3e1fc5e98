/**
 * Small random models whose rules are lookup tables. Each begins as a pattern that stresses
 * fairness or a state-space reduction, and some of its transitions are then randomised.
 */
import * as language from "../../models/language/protocol.ts";
import {
  become,
  int,
  type Model,
  NodeId,
  type Property,
  Schema as S,
} from "../../models/language/protocol.ts";
import type { Prng } from "../fuzz/prng.ts";

type Target = "from" | "hub" | "nodes" | "self";
/** A transition: the next value of the node's only variable `x`, and perhaps a message to send. */
type Entry = readonly [x: number, to?: Target, tag?: "Ping" | "Pong", value?: number];
/**
 * Transitions by rule, such as `node.Pong`, then by the node's state and the event's value, as in
 * `"01"`. A missing transition is not enabled.
 */
type Tables = Record<string, Record<string, Entry>>;

export const KINDS = [
  ...(["always", "sometimes", "atQuiescence", "noDeadlock", "alwaysStep"] as const),
  ...(["alwaysPossible", "eventually", "infinitelyOften", "leadsTo"] as const),
];

interface PropertySpec {
  readonly kind: (typeof KINDS)[number];
  /** Quantifier of the property: every node, some node, or the node with this index. */
  readonly of: "every" | "some" | number;
  readonly x: number;
  readonly readsInbox: boolean;
  /** Whether a property about one node also requires that no other node has the same state. */
  readonly isAlone?: boolean;
  /** With fewer loyal nodes than this, the goal counts as reached. */
  readonly needsLoyal?: number;
}

export interface Spec {
  readonly nodes: number;
  readonly tables: Tables;
  /** The possible initial values of a node's only variable, `x`. */
  readonly starts: readonly number[];
  readonly pings: boolean;
  readonly properties: readonly PropertySpec[];
  readonly scenario: object;
  /**
   * Whether the action `Pick` is a client request (false), or an atomic two-node step with the hub
   * node that leaves the hub unchanged (true).
   */
  readonly picksJointly?: boolean;
  /** Messages to a node are declared obsolete while its variable `x` has this value. */
  readonly obsoleteAt?: number;
  /** Breaks symmetry: this part of the model treats one node differently, in one local state. */
  readonly favours?: { readonly part: string; readonly rank: number; readonly x: number };
  /** Whether to reverse the order of nodes and roles, and rename the roles. */
  readonly isRenamed?: boolean;
  readonly traitors?: number;
  /** Adds a reachability property per multiset of node states, to show which orbits are reached. */
  readonly hasCensus?: boolean;
}

const ECHO: Tables = { "hub.Ping": { "00": [0, "from", "Pong"] } };
const PATTERNS: readonly Tables[] = [
  // A node exchanges messages forever, and neither of its two timers is continuously enabled.
  {
    ...ECHO,
    "node.Pong": { "00": [1, "from", "Ping"], "10": [0, "from", "Ping"] },
    "node.A": { "00": [2] },
    "node.B": { "10": [2] },
  },
  // A client request leads towards the liveness goal with one of its two payloads, but not with the
  // other.
  { "node.Pick": { "00": [1], "10": [0], "01": [2], "11": [2] } },
  { "hub.Ping": { "00": [0] }, "node.Pick": { "00": [0, "hub", "Ping"], "01": [2] } },
  // Two model patterns: a message is sent once, or repeatedly.
  { ...ECHO, "node.Pong": { "00": [2] } },
  { ...ECHO, "node.Pong": { "00": [2] }, "node.A": { "00": [0, "hub", "Ping"] } },
  // A node advances when the hub node's message arrives, or when its failure detector fires.
  { "node.Pong": { "00": [2] }, "node.Down": { "00": [2] } },
  // A node exchanges messages forever, while steps initiated by another node enable its two timers
  // alternately.
  {
    ...ECHO,
    "node.Pong": { "00": [0, "from", "Ping"], "10": [1, "from", "Ping"] },
    "joint.Meet": { "00": [1], "10": [0] },
    "node.A": { "00": [2] },
    "node.B": { "10": [2] },
  },
  // A message stays in flight until a timer enables the receiver's rule for it.
  {
    "node.A": { "00": [1, "self", "Pong"] },
    "node.B": { "10": [3] },
    "node.Pong": { "30": [2] },
  },
  // A counter without messages.
  { "node.A": { "00": [1], "10": [3], "30": [2] } },
];

const RULES = ["node.Pong", "node.A", "node.B", "node.Pick", "hub.Ping", "hub.A", "joint.Meet"];
const XS = [0, 1, 2, 3];

export const randomSpec = (prng: Prng, kinds: readonly PropertySpec["kind"][] = KINDS): Spec => {
  const tables = structuredClone(prng.pick(PATTERNS));
  for (let left = prng.pick([0, 1, 2, 4, 8]); left > 0; left--) {
    const rule = prng.pick(RULES);
    const hasValue = !/\.[AB]$/.test(rule);
    const [key, x] = [`${prng.pick(XS)}${hasValue ? prng.pick([0, 0, 1]) : 0}`, prng.pick(XS)];
    const to = prng.pick<Target>(["from", "hub", "nodes", "self"]);
    const sent = [to, prng.pick(["Ping", "Pong"] as const), prng.pick([0, 0, 1])] as const;
    tables[rule] = { ...tables[rule], [key]: prng.chance(0.4) ? [x, ...sent] : [x] };
  }
  const properties = Array.from({ length: 1 + prng.below(2) }, () => ({
    kind: prng.pick(kinds),
    of: prng.pick(["every", "some"] as const),
    x: prng.pick([2, 2, 2, 1, 3]),
    readsInbox: prng.chance(0.1),
  }));
  const scenario = {
    network: prng.pick(["bag", "bag", "set", "latest", "fifo", "queue"]),
    limits: prng.chance(0.25) ? { [prng.pick(["A", "B", "Pick"])]: 1 + prng.below(2) } : {},
    ...(prng.chance(0.15) && { caps: { inFlight: 1 + prng.below(2) } }),
    ...(prng.chance(0.1) && { faults: { crash: 1, restart: prng.below(2) } }),
  };
  const starts = prng.chance(0.8) ? [0] : [0, prng.pick(XS)];
  return {
    nodes: 1 + prng.below(2),
    tables,
    starts,
    pings: prng.chance(0.7),
    properties,
    scenario,
  };
};

// Roles and messages differ between generated models, so the compiler cannot know their types.
// oxlint-disable-next-line typescript/no-explicit-any
export type Any = any;

const State = S.Struct({ x: int(0, 3) });
const valued = { value: int(0, 1) };
const receives = { Ping: valued, Pong: valued };
const NODE = {
  state: State,
  durable: [],
  receives,
  timers: { A: {}, B: {}, Down: { peer: NodeId } },
  requests: { Pick: valued },
};
const HUB = { state: State, durable: [], receives, timers: { A: {} } };

/**
 * Returns a lookup from a name, such as `node.Pong`, to the rule that its transition table defines.
 */
const rulesIn = ({ tables, favours, isRenamed }: Spec, to: Any, node: string, hub: string) => {
  const rankOf = ({ self, nodes }: Any): number =>
    (isRenamed ? nodes[node].toReversed() : nodes[node]).indexOf(self);
  const isFavoured = (part: string, x: number, context: Any): boolean =>
    favours?.part === part && favours.x === x && favours.rank === rankOf(context);
  const rule =
    (name: string) =>
    ({ x }: Any, { value = 0, from, peer }: Any, context: Any) => {
      const { self, nodes } = context;
      const entry = isFavoured(name, x, context) ? [2] : tables[name]?.[`${x}${value}`];
      if (entry === undefined || (peer !== undefined && peer !== nodes[hub][0])) return null;
      const [next, target, tag, sent = 0] = entry as Entry;
      const targets = { from: from ?? nodes[hub], hub: nodes[hub], nodes: nodes[node], self };
      return become({ x: next }, ...(target ? [to(targets[target], tag, { value: sent })] : []));
    };
  return { rule, isFavoured };
};

export const modelOf = (spec: Spec): Model => {
  const { tables, favours, isRenamed = false, picksJointly = false } = spec;
  const [node, hub] = isRenamed ? ["peer", "centre"] : ["node", "hub"];
  const roles = isRenamed ? { [hub]: HUB, [node]: NODE } : { [node]: NODE, [hub]: HUB };
  const { model, observe, to }: Any = language.vocabulary({
    parameters: S.Struct({ traitors: int(0, 1) }),
    roles,
    history: S.Struct({ marked: S.Boolean }),
  } as Any);
  const { rule, isFavoured } = rulesIn(spec, to, node, hub);
  const rulesOf = (role: string, tags: readonly string[]) =>
    Object.fromEntries(tags.map((tag) => [tag, rule(`${role}.${tag}`)]));
  const joint = { role: node, with: hub, partners: 1, fields: valued };
  const Choose = (own: Any, [other]: Any, event: Any, context: Any) => {
    const outcome = rule("node.Pick")(own, event, context);
    return outcome && { node: outcome, partners: [become(other)] };
  };
  // An atomic two-node step that the hub initiates, but that changes only its partner's state.
  const Meet = (own: Any, [other]: Any, { value, partners }: Any, context: Any) => {
    const outcome = rule("joint.Meet")(other, { value }, { ...context, self: partners[0] });
    return outcome && { node: become(own), partners: [outcome] };
  };
  const marks = (history: Any, _: Any, step: Any) =>
    isFavoured("history", step.before.x, step) ? { marked: true } : history;
  const isObsolete = ({ x }: Any, _: Any, context: Any): boolean =>
    x === spec.obsoleteAt && !isFavoured("obsolete", x, context);
  return model({
    name: "table",
    source: "generated",
    traitors: "traitors",
    population: () => ({ [node]: spec.nodes, [hub]: 1 }),
    initial: {
      [node]: (context: Any) =>
        (isFavoured("initial", favours?.x ?? 0, context) ? [favours!.x] : spec.starts).map((x) =>
          become({ x }, ...(spec.pings ? [to(context.nodes[hub], "Ping", { value: 0 })] : [])),
        ),
      [hub]: () => [become({ x: 0 })],
    },
    rules: {
      [node]: {
        ...rulesOf("node", ["Ping", "Pong", "A", "B", "Down", "Pick"]),
        ...(picksJointly && { Pick: () => null }),
      },
      [hub]: rulesOf("hub", ["Ping", "Pong", "A"]),
    },
    joint: {
      ...(picksJointly && { Choose: { ...joint, rule: Choose } }),
      ...(tables["joint.Meet"] && { Meet: { ...joint, role: hub, with: node, rule: Meet } }),
    },
    ...(spec.obsoleteAt !== undefined && { obsolete: { [node]: { Pong: isObsolete } } }),
    // Verifying the history's symmetry would also catch an asymmetric joint step, and so hide a
    // defect in the verification of joint steps.
    history: {
      initial: { marked: false },
      record: favours?.part === "joint.Meet" ? {} : { [node]: marks },
    },
    properties: {
      ...Object.fromEntries(
        spec.properties.map((property, at) => [
          `${property.kind}-${at}`,
          propertyOf(property, observe, node, isRenamed),
        ]),
      ),
      ...(spec.hasCensus === true && censusOf(spec.nodes, observe, node)),
      ...(favours?.part === "history" && {
        unmarked: language.always(
          observe({ history: ({ marked }: Any) => marked }),
          ({ history }: Any) => !history,
        ),
      }),
    },
    scenarios: { one: { parameters: { traitors: spec.traitors ?? 0 }, ...spec.scenario } },
  });
};

const censusOf = (nodes: number, observe: Any, role: string): Record<string, Property> => {
  const seen = observe({ [role]: ({ x }: Any) => x, history: ({ marked }: Any) => marked });
  const nameOf = (xs: readonly number[], isMarked: boolean): string =>
    `reaches-${xs.toSorted((a, b) => a - b).join("")}${isMarked ? "-marked" : ""}`;
  let tuples: number[][] = [[]];
  for (let size = 0; size < nodes; size++)
    tuples = tuples.flatMap((xs) => XS.map((x) => [...xs, x]));
  const names = tuples.flatMap((xs) => [nameOf(xs, false), nameOf(xs, true)]);
  return Object.fromEntries(
    names.map((name) => [
      name,
      language.sometimes(seen, (all: Any) => nameOf(all[role], all.history) === name),
    ]),
  );
};

const propertyOf = (
  property: PropertySpec,
  observe: Any,
  role: string,
  isReversed: boolean,
): Property => {
  const { kind, of, x: goal, readsInbox } = property;
  const seen = observe({
    [role]: ({ x }: Any, standing: Any) =>
      readsInbox && x === 0 && standing.inboxEmpty ? goal : x,
  });
  const is =
    (x: number) =>
    (all: Any): boolean => {
      const xs: number[] = isReversed ? all[role].toReversed() : all[role];
      if (xs.length < (property.needsLoyal ?? 0)) return true;
      if (typeof of !== "number") return xs[of]((element) => element === x);
      return xs[of] === x && (property.isAlone !== true || xs.indexOf(x) === xs.lastIndexOf(x));
    };
  const isGoal = is(goal);
  if (kind === "always") return language.always(seen, (all) => !isGoal(all));
  if (kind === "leadsTo") return language.leadsTo(seen, is(goal === 1 ? 0 : 1), isGoal);
  if (kind === "alwaysStep")
    return language.alwaysStep(seen, (one, two) => !(is(0)(one) && isGoal(two)));
  return (language as Any)[kind](seen, isGoal);
};
