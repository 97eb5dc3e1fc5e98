/**
 * The elections of the catalogue, each with the nodes that lead in it: `strategos split-brain` asks
 * all of them who leads in a network that is cut in two.
 */
import type { Election } from "./language/protocol.ts";

type Follower = { readonly leader: string | null };
const followsItself = ({ leader }: Follower, { self }: { readonly self: string }): boolean =>
  leader === self;
const isIn =
  (wanted: string) =>
  ({ phase }: { readonly phase: string }): boolean =>
    phase === wanted;

export const elections: readonly Election[] = [
  {
    model: "le-lann",
    because: "An id has to come back to its node, and none does if the ring is cut.",
    leads: { node: isIn("leader") },
    among: (nodes) => ({ parameters: { nodes }, network: "fifo" }),
  },
  {
    model: "chang-roberts",
    because: "As in Le Lann's ring, no id comes back to its node.",
    leads: { node: isIn("leader") },
    among: (nodes) => ({ parameters: { nodes } }),
  },
  {
    model: "token-ring-election",
    because: "Nodes skip those they do not hear, so that each part closes a ring of its own.",
    leads: { node: followsItself },
    among: (nodes) => ({ parameters: { nodes }, silence: ["Silence"] }),
  },
  {
    model: "bully",
    because: "Whoever hears no greater node leads, however few are left.",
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
    model: "zen-discovery",
    because:
      "With `minimum_master_nodes` = 1, the default, a node may lead alone. If the setting says " +
      "a majority, nobody leads without one.",
    setting: "minimum_master_nodes = 1",
    leads: {
      node: ({ master }: { readonly master: string | null }, { self }: { readonly self: string }) =>
        master === self,
    },
    among: (nodes) => ({
      parameters: { nodes, minimum: 1 },
      limits: { Cut: 0, Publish: 0, PublishCutShort: 0 },
    }),
    cutFrom: (others) => ({ cutOff: others }),
  },
  {
    model: "zen-terms",
    because: "A master needs the joins of a majority of all nodes.",
    leads: { node: isIn("master") },
    among: (nodes) => ({
      // Five nodes have too many states in two terms.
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
