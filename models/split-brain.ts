/**
 * The elections that `strategos split-brain` checks for multiple leaders in a network partition,
 * each with a predicate that identifies its leaders.
 */
import type { Election } from "./language/protocol.ts";

type Follower = { readonly leader: string | null };
const followsItself = ({ leader }: Follower, { self }: { readonly self: string }): boolean =>
  leader === self;
const isIn =
  (wanted: string) =>
  ({ phase }: { readonly phase: string }): boolean =>
    phase === wanted;

/** Zen Discovery, with `minimum_master_nodes` as a function of the cluster's size. */
const zen = (minimum: (nodes: number) => number): Omit<Election, "because"> => ({
  model: "zen-discovery",
  leads: {
    node: ({ master }: { readonly master: string | null }, { self }: { readonly self: string }) =>
      master === self,
  },
  among: (nodes) => ({
    parameters: { nodes, minimum: minimum(nodes) },
    limits: { Cut: 0, Publish: 0, PublishCutShort: 0 },
  }),
  cutFrom: (others) => ({ cutOff: others }),
});

export const elections: readonly Election[] = [
  {
    model: "le-lann",
    because: "A node wins only if its id travels the whole ring, which a partition prevents.",
    leads: { node: isIn("leader") },
    among: (nodes) => ({ parameters: { nodes }, network: "fifo" }),
  },
  {
    model: "chang-roberts",
    because: "As in Le Lann's algorithm, no id can travel the whole ring.",
    leads: { node: isIn("leader") },
    among: (nodes) => ({ parameters: { nodes } }),
  },
  {
    model: "token-ring-election",
    because: "Nodes skip unresponsive successors, so each side forms a separate ring.",
    leads: { node: followsItself },
    among: (nodes) => ({ parameters: { nodes }, silence: ["Silence"] }),
  },
  {
    model: "bully",
    because: "A node becomes leader if no node with a higher id responds; no quorum is needed.",
    leads: { node: followsItself },
    among: (nodes) => ({
      parameters: { nodes },
      silence: ["LeaderTimeout", "AliveTimeout", "VictoryTimeout"],
    }),
  },
  {
    model: "fast-leader-election",
    because: "A server leads only if a majority of all servers votes for it.",
    leads: { server: isIn("leading") },
    among: (nodes) => ({
      parameters: { nodes },
      network: "latest",
      limits: { NotificationTimeout: 0, LeaderLost: 0 },
    }),
  },
  {
    ...zen(() => 1),
    because: "With `minimum_master_nodes` = 1, the default, a node can elect itself.",
    setting: "minimum_master_nodes = 1",
  },
  {
    ...zen((nodes) => Math.floor(nodes / 2) + 1),
    because: "With `minimum_master_nodes` at a majority, a minority cannot elect a master.",
    setting: "minimum_master_nodes = n/2 + 1",
  },
  {
    model: "zen-terms",
    because: "A master needs the joins of a majority of all nodes.",
    leads: { node: isIn("master") },
    among: (nodes) => ({
      // With five nodes, the state space of two terms is too large.
      parameters: { nodes, terms: nodes < 5 ? 2 : 1, values: 1 },
      network: "set",
      symmetric: true,
      limits: { Change: 0 },
    }),
  },
  {
    model: "mongodb-pv0",
    because: "A primary needs the votes of a majority of all servers.",
    leads: { server: isIn("primary") },
    among: (servers) => ({
      parameters: { servers },
      limits: { Stand: 2, Write: 0, Timeout: 1, StepDown: 0, Tick: 0 },
    }),
  },
  {
    model: "mongodb-pv1",
    because: "As in Raft, a leader needs the votes of a majority of all servers.",
    leads: { server: isIn("leader") },
    among: (servers) => ({
      parameters: { servers, chaining: true },
      limits: { Elect: 2, FirstWrite: 0, Write: 0, StepDown: 0 },
    }),
  },
  {
    model: "multi-paxos",
    because: "A leader needs the promises of a majority of all servers.",
    leads: { server: isIn("leading") },
    among: (servers) => ({
      parameters: { servers, commands: 1, told: false },
      limits: { LeaderTimeout: 2, Submit: 0 },
    }),
  },
  {
    model: "raft",
    because: "A leader needs the votes of a majority of all servers.",
    leads: { server: isIn("leader") },
    among: (servers) => ({
      parameters: { servers, told: false },
      limits: { ElectionTimeout: 2, Replicate: 0, Heartbeat: 0, Command: 0 },
    }),
  },
  {
    model: "zab",
    because: "A leader needs a majority of all servers as its followers.",
    leads: {
      server: ({ phase, stage }: { readonly phase: string; readonly stage: string }) =>
        phase === "leading" && stage === "broadcast",
    },
    among: (servers) => ({
      parameters: { servers },
      network: { "*": "fifo", Leading: "set" },
      limits: { Lead: 2, Timeout: 0, Write: 0, LinkBroken: 0 },
    }),
  },
];
