/**
 * The protocols of the catalogue that decide something, each with what its nodes have decided:
 * `strategos compare` asks all of them what a decision takes, and what faults take from it.
 */
import type { Agreement } from "./language/protocol.ts";

const outcome = ({ phase }: { readonly phase: string }): readonly string[] => {
  if (phase === "committed") return ["commit"];
  return phase === "aborted" ? ["abort"] : [];
};

/** For nodes that decide once: null until then. */
const once =
  <Node>(decisionOf: (node: Node) => string | number | null) =>
  (node: Node): readonly (string | number)[] => {
    const decision = decisionOf(node);
    return decision === null ? [] : [decision];
  };

export const agreements: readonly Agreement[] = [
  {
    model: "two-phase-commit",
    because: "Whoever has voted yes can only wait for the coordinator.",
    decided: { coordinator: outcome, participant: outcome },
    scenario: { parameters: { participants: 2 } },
  },
  {
    model: "presumed-abort",
    because: "Participants ask each other, which does not help if all have voted yes.",
    decided: { coordinator: outcome, participant: outcome },
    scenario: { parameters: { participants: 2 }, limits: { DecisionTimeout: 1 } },
  },
  {
    model: "three-phase-commit",
    because: "Survivors decide alone, and so does each part of a network that is cut.",
    decided: { coordinator: outcome, participant: outcome },
    scenario: {
      parameters: { participants: 2 },
      silence: ["ParticipantTimeout", "PeerTimeout"],
    },
  },
  {
    model: "try-confirm-cancel",
    because: "Whoever has reserved its part can only wait for the manager.",
    decided: {
      manager: ({ phase }: { readonly phase: string }) => {
        if (phase.startsWith("confirm")) return ["commit"];
        return phase.startsWith("cancel") ? ["abort"] : [];
      },
      branch: ({ fence }: { readonly fence: string }) => {
        if (fence === "committed") return ["commit"];
        return fence === "rollbacked" || fence === "suspended" ? ["abort"] : [];
      },
    },
    scenario: { parameters: { branches: 2 }, limits: { Retry: 0 } },
  },
  {
    model: "majority-write",
    because: "A node keeps the first value that it hears, even if its client is gone.",
    decided: {
      client: ({ phase }: { readonly phase: string }, { self }) =>
        phase === "stored" ? [self] : [],
    },
    scenario: { parameters: { clients: 2, nodes: 3, keeps: true, asks: false } },
    shared: true,
  },
  {
    model: "quorum-register",
    because: "Any two of three copies are enough, and any server can write.",
    decided: {
      coordinator: ({ phase, does }: { readonly phase: string; readonly does: string }) =>
        phase === "idle" && does === "write" ? ["stored"] : [],
    },
    scenario: {
      parameters: { coordinators: 3, nodes: 3, read: 2, write: 2 },
      limits: { Write: 1, Read: 0 },
    },
    shared: true,
  },
  {
    model: "paxos",
    because: "Any majority of the acceptors is enough, and any proposer can go on.",
    decided: { learner: once(({ learned }) => learned) },
    scenario: {
      parameters: { proposers: 3, nodes: 3, learners: 3, distinguished: 3, ballots: 6 },
      limits: { Propose: 1 },
    },
    shared: true,
  },
  {
    model: "multi-paxos",
    because: "Any majority of the servers is enough, and elects the next leader.",
    decided: { server: ({ applied }: { readonly applied: readonly number[] }) => applied },
    scenario: {
      parameters: { servers: 3, commands: 1, told: false },
      limits: { LeaderTimeout: 1, Submit: 1 },
    },
    again: { commands: 2 },
  },
  {
    model: "raft",
    because: "Any majority of the servers is enough, and elects the next leader.",
    decided: {
      server: ({ log, commit }: { readonly log: readonly number[]; readonly commit: number }) =>
        log.slice(0, commit),
    },
    scenario: {
      parameters: { servers: 3, told: false },
      limits: { ElectionTimeout: 1, Command: 1, Replicate: 2, Heartbeat: 0 },
    },
    again: {},
  },
  {
    model: "zab",
    because:
      "Any majority of the servers is enough, and follows the next leader. How it is elected is " +
      "not in this model: the messages bring the others up to date with it.",
    decided: {
      server: (node: { readonly log: readonly number[]; readonly delivered: number }) =>
        node.log.slice(0, node.delivered),
    },
    scenario: {
      parameters: { servers: 3 },
      network: { "*": "fifo", Leading: "set" },
      limits: { Lead: 1, Timeout: 2, Write: 1, LinkBroken: 0 },
    },
    again: {},
  },
  {
    model: "reliable-broadcast",
    because: "Three of four nodes are enough to repeat a value, but only its source can send it.",
    decided: {
      source: once(({ delivered }) => delivered),
      relay: once(({ delivered }) => delivered),
    },
    scenario: {
      parameters: { nodes: 4, traitors: 0, echo: 3, join: 2, deliver: 3 },
      countsVotes: true,
    },
  },
  {
    model: "pbft",
    because: "Three of four replicas are enough, and the next primary goes on.",
    decided: { replica: ({ executed }: { readonly executed: readonly string[] }) => executed },
    scenario: {
      parameters: { nodes: 4, traitors: 0, views: 2, slots: 1, requests: 1 },
      limits: { Request: 1, Timeout: 3 },
      countsVotes: true,
    },
    again: { slots: 2 },
    lies: { views: 1 },
  },
  {
    model: "hotstuff",
    because:
      "Three of four replicas are enough, and the next leader goes on. This is HotStuff-2, with " +
      "two phases in place of three.",
    decided: { replica: once(({ decided }) => decided) },
    scenario: {
      parameters: { nodes: 4, traitors: 0, views: 2 },
      limits: { Timeout: 3 },
      countsVotes: true,
    },
    lies: { views: 1 },
  },
  {
    model: "tendermint",
    because: "Three of four validators are enough, and the next one proposes.",
    decided: { replica: once(({ decided }) => decided) },
    scenario: {
      parameters: { nodes: 4, traitors: 0, rounds: 3 },
      limits: { ProposeTimeout: 3, PrevoteTimeout: 5, PrecommitTimeout: 6 },
      countsVotes: true,
    },
    lies: { rounds: 1 },
  },
];

/** Protocols that are not compared. */
export const leftOut: readonly {
  /** Models, or the purpose of a whole group of the catalogue. */
  readonly names: readonly string[];
  readonly because: string;
}[] = [
  {
    names: ["Electing a leader"],
    because: "[another page](SPLIT-BRAIN.md) compares what these do in a network that is cut.",
  },
  {
    names: ["Famous bugs of products, in small models"],
    because: "they have only as much of a protocol as its bug needs.",
  },
  {
    names: [
      "dueling-proposers",
      "multi-paxos-reads",
      "raft-elections",
      "raft-pre-vote",
      "raft-reads",
      "raft-sessions",
      "raft-snapshots",
      "zab-membership",
      "zab-observers",
      "zab-reads",
    ],
    because: "they are about one part of a protocol that is in the table.",
  },
  {
    names: [
      "raft-atomic",
      "raft-membership",
      "mongodb-pv1",
      "cap-register",
      "sloppy-quorum",
      "kafka-durability",
    ],
    because: "their models have no messages: several nodes take a step together.",
  },
  {
    names: ["oral-messages", "signed-messages", "ten-generals", "modular-redundancy"],
    because: "they run in rounds, all nodes in step, for which the checker has no faults but lies.",
  },
  {
    names: [
      "gossip",
      "gossip-digests",
      "rumour-mongering",
      "death-certificates",
      "eureka",
      "eureka-replication",
    ],
    because: "nobody waits for the others, so that no node ever knows that all have heard it.",
  },
  {
    names: ["message-table", "transactional-messages"],
    because: "one database decides alone, and the others only follow.",
  },
  { names: ["proof-of-work"], because: "no decision is final, since a longer chain undoes it." },
  {
    names: ["fast-paxos"],
    because: "its model ends once a value is chosen, and has nobody who learns that.",
  },
  {
    names: ["kafka-isr"],
    because: "where its controller stops, another one takes over, but not in the model.",
  },
];

/** The two configurations of one register, which `strategos compare cap-register` shows. */
export const capAndBase = {
  model: "cap-register",
  about:
    "One register on two nodes. If they cannot reach each other, CP lets clients wait. BASE " +
    "(basically available, soft state, eventually consistent) answers from one copy. The cut may " +
    "last for ever; once it heals, the copies of BASE converge too (scenario cut-heals).",
  properties: ["consistent", "available", "converges"],
  sides: [
    { scenario: "no-cut", title: "CP, no cut" },
    { scenario: "no-cut-either", title: "BASE, no cut" },
    { scenario: "cut-keeps-consistency", title: "CP in a cut" },
    { scenario: "cut-keeps-availability", title: "BASE in a cut" },
  ],
} as const;
