/**
 * Le Lann's election on a unidirectional ring: every node forwards every id, and becomes leader if
 * it has seen no greater id when its own returns. The node with the greatest id wins. Two scenarios
 * show the assumptions: if messages are reordered, the wrong node leads after six steps, and if one
 * node never starts, no leader is elected.
 *
 * Source    Le Lann, "Distributed Systems - Towards a Formal Approach" (IFIP Congress 1977), as
 *           given in listing 1 of the article on elections and split brain. It is often presented
 *           as the Chang-Roberts election, which discards ids that cannot win. In this listing
 *           every id travels around the whole ring, because a loser could not leave its loop
 *           otherwise.
 * Network   delivers every message once, in FIFO order. The listing assumes this implicitly: all
 *           other ids must arrive before a node's own. It also assumes that every node starts,
 *           because a node that has not started forwards nothing.
 * Left out  Program termination: messages that arrive after a node's loop has ended are not read.
 *           Messages that arrive before it starts wait in its mailbox. No crashes and no message
 *           loss.
 */
import { match } from "ts-pattern";
import {
  always,
  alwaysStep,
  atQuiescence,
  become,
  cite,
  type Context,
  int,
  list,
  Schema as S,
  sometimes,
  vocabulary,
} from "../language/protocol.ts";

const Node = S.Struct({
  /** A `beaten` node has seen a greater id, and keeps forwarding until its own id returns. */
  phase: S.Literal("asleep", "candidate", "beaten", "lost", "leader"),
  mailbox: list(int(1, "nodes"), "nodes"),
});

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ nodes: int(2, 6) }),
  roles: {
    node: {
      state: Node,
      ordered: "they stand in a ring, and their ids are compared",
      receives: { Id: { id: int(1, "nodes") } },
      requests: { Start: {} },
    },
  },
});

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

type Ring = Pick<Context, "self" | "everyone">;
type Rules = ReturnType<typeof rules.node>;

/** Node ids start at 1 and increase in ring order. */
const idOf = ({ self, everyone }: Ring): number => everyone.indexOf(self) + 1;

/** Sends the given ids, in order, to the next node on the ring. */
const send = (ids: readonly number[], ring: Ring) => {
  const next = ring.everyone[idOf(ring) % ring.everyone.length]!;
  return ids.map((id) => to(next, "Id", { id }));
};

type Order = (own: number, mailbox: readonly number[]) => readonly number[];

const start = (order: Order): Rules["Start"] =>
  cite("listing 1, line 2", (node, _, ring) => {
    if (node.phase !== "asleep") return null;
    const own = idOf(ring);
    const phase = node.mailbox.some((id) => id > own) ? "beaten" : "candidate";
    return become({ phase, mailbox: [] }, ...send(order(own, node.mailbox), ring));
  });

const onId: Rules["Id"] = cite("listing 1, lines 2 to 7", (node, { id }, ring) => {
  const own = idOf(ring);
  return match(node.phase)
    .with("asleep", () => become({ ...node, mailbox: [...node.mailbox, id] }))
    .with("candidate", () =>
      id === own
        ? become({ ...node, phase: "leader" })
        : become({ ...node, phase: id > own ? "beaten" : "candidate" }, ...send([id], ring)),
    )
    .with("beaten", () =>
      id === own ? become({ ...node, phase: "lost" }) : become(node, ...send([id], ring)),
    )
    .with("lost", "leader", () => null)
    .exhaustive();
});

const wake = start((own, mailbox) => [own, ...mailbox]);

const node = rules.node({ Start: wake, Id: onId });

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

const phases = observe({ node: ({ phase }) => phase });

export default model({
  name: "le-lann",
  source: "Le Lann 1977",
  population: ({ nodes }) => ({ node: nodes }),
  initial: { node: () => [become({ phase: "asleep", mailbox: [] })] },
  rules: { node },
  properties: {
    /** Only the node with the greatest id becomes leader. Nodes are observed in id order. */
    "greatest-leads": always(phases, ({ node }) => !node.slice(0, -1).includes("leader")),
    /** The phases `leader` and `lost` are final: a node never leaves them. */
    settled: alwaysStep(phases, (before, after) =>
      before.node.every(
        (phase, at) => (phase !== "leader" && phase !== "lost") || phase === after.node[at],
      ),
    ),
    "elects-one": atQuiescence(phases, ({ node }) => {
      const losers = node.filter((phase) => phase === "lost");
      return node.includes("leader") && losers.length === node.length - 1;
    }),
    elected: sometimes(phases, ({ node }) => node.at(-1) === "leader"),
    "loses-before-anybody-leads": sometimes(
      phases,
      ({ node }) => node.includes("lost") && !node.includes("leader"),
    ),
  },
  scenarios: {
    queues: {
      parameters: { nodes: 3 },
      network: "fifo",
      expect: { verdict: "holds-within-bounds", states: 50, generated: 97, depth: 13 },
    },
    "any-order": {
      parameters: { nodes: 3 },
      network: "bag",
      expect: { verdict: "violated", property: "greatest-leads", length: 6 },
    },
    "one-never-starts": {
      parameters: { nodes: 3 },
      network: "fifo",
      limits: { Start: 2 },
      expect: { verdict: "violated", property: "elects-one", length: 5 },
    },
  },
  bugs: {
    /**
     * Another reading of the listing: smaller ids are discarded, so a beaten node waits forever for
     * its own id.
     */
    "passes-on-greater-ids-only": {
      breaks: "elects-one",
      in: "queues",
      length: 8,
      rules: {
        node: {
          Id: (node, event, ring) =>
            node.phase !== "asleep" && event.id < idOf(ring)
              ? become(node)
              : onId(node, event, ring),
        },
      },
    },
    "sends-its-own-id-last": {
      breaks: "greatest-leads",
      in: "queues",
      length: 6,
      rules: { node: { Start: start((own, mailbox) => [...mailbox, own]) } },
    },
    "loses-what-came-before-it-started": {
      breaks: "elects-one",
      in: "queues",
      length: 8,
      rules: { node: { Start: start((own) => [own]) } },
    },
    "compares-only-what-comes-later": {
      breaks: "greatest-leads",
      in: "queues",
      length: 9,
      rules: {
        node: {
          Start: (node, event, ring) => {
            const awake = wake(node, event, ring);
            return awake && become({ ...awake.state, phase: "candidate" }, ...awake.sends);
          },
        },
      },
    },
  },
});
