/**
 * Dueling proposers: Paxos without a leader can livelock, so that no value is ever chosen. Each
 * proposer's phase 1 makes the acceptors promise to ignore lower proposal numbers, which preempts
 * the other proposer, indefinitely. A single distinguished proposer restores progress.
 *
 * Source    Lamport, "Paxos Made Simple" (2001), section 2.4.
 * Network   delivers the newest message on each link; an older one in flight may be lost.
 * Left out  Proposal numbers: each attempt uses a higher one than any before, so the acceptors
 *           follow the latest proposer. Individual acceptors: one node represents a majority.
 *           Values, which do not affect progress. The model `paxos` has all of these.
 */
import {
  always,
  become,
  cite,
  eventually,
  int,
  NodeId,
  Schema as S,
  sometimes,
  vocabulary,
} from "../language/protocol.ts";

const Proposer = S.Struct({ phase: S.Literal("idle", "preparing", "proposing", "done") });
const Acceptors = S.Struct({
  /** The proposer with the highest proposal number so far. */
  promised: S.NullOr(NodeId),
  chosen: S.NullOr(NodeId),
});

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ proposers: int(1, 4) }),
  roles: {
    proposer: {
      state: Proposer,
      receives: { Answer: { is: S.Literal("promise", "refusal", "acceptance") } },
      requests: { Propose: {} },
    },
    acceptors: {
      state: Acceptors,
      receives: { Ask: { for: S.Literal("promise", "acceptance") } },
    },
  },
});

const proposer = rules.proposer({
  Propose: cite("2.2, phase 1", ({ phase }, _, { nodes }) =>
    phase === "idle"
      ? become({ phase: "preparing" }, to(nodes.acceptors, "Ask", { for: "promise" }))
      : null,
  ),
  Answer: cite("2.2 and 2.4", ({ phase }, { is }, { nodes }) => {
    if (is === "acceptance") return become({ phase: "done" });
    // A rejected proposer retries with a higher proposal number.
    if (is === "refusal")
      return become({ phase: "preparing" }, to(nodes.acceptors, "Ask", { for: "promise" }));
    return phase === "preparing"
      ? become({ phase: "proposing" }, to(nodes.acceptors, "Ask", { for: "acceptance" }))
      : null;
  }),
});

const acceptors = rules.acceptors({
  Ask: cite("2.2, phases 1 and 2", (node, { from, for: kind }) => {
    if (kind === "promise")
      return become({ ...node, promised: from }, to(from, "Answer", { is: "promise" }));
    return node.promised === from
      ? become({ ...node, chosen: node.chosen ?? from }, to(from, "Answer", { is: "acceptance" }))
      : become(node, to(from, "Answer", { is: "refusal" }));
  }),
});

const chosen = observe({ acceptors: ({ chosen }) => chosen });
const phases = observe({ proposer: ({ phase }) => phase, acceptors: ({ chosen }) => chosen });

export default model({
  name: "dueling-proposers",
  source: "Lamport 2001, section 2.4",
  population: ({ proposers }) => ({ proposer: proposers, acceptors: 1 }),
  initial: {
    proposer: () => [become({ phase: "idle" })],
    acceptors: () => [become({ promised: null, chosen: null })],
  },
  rules: { proposer, acceptors },
  properties: {
    /** A proposer finishes only after a value is chosen. */
    honest: always(
      phases,
      ({ proposer, acceptors }) => !proposer.includes("done") || !acceptors.includes(null),
    ),
    /** A value is eventually chosen. */
    chooses: eventually(chosen, ({ acceptors }) => !acceptors.includes(null)),
    "somebody-is-done": sometimes(phases, ({ proposer }) => proposer.includes("done")),
  },
  scenarios: {
    /** Only one of the proposers issues proposals. */
    "a-distinguished-proposer": {
      parameters: { proposers: 2 },
      network: "latest",
      limits: { Propose: 1 },
      symmetric: true,
      expect: { verdict: "holds-within-bounds", states: 6 },
    },
    "two-proposers": {
      parameters: { proposers: 2 },
      network: "latest",
      symmetric: true,
      expect: { verdict: "violated", property: "chooses", length: 11 },
    },
  },
  bugs: {
    /** The acceptors do not respond to an accept request, so the proposer waits forever. */
    "does-not-refuse": {
      breaks: "chooses",
      in: "a-distinguished-proposer",
      length: 4,
      rules: {
        acceptors: {
          Ask: (node, event, context) =>
            event.for === "promise" ? acceptors.Ask(node, event, context) : become(node),
        },
      },
    },
  },
});
