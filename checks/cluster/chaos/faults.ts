/**
 * The faults that `cluster --chaos` adds to those of `strategos test`: power loss, slow disks, a
 * slow network, membership changes and leader transfers.
 */
import { Deadline } from "../../base/deadline.ts";
import {
  chooseVictims,
  injectFault,
  nodeListText,
  pick,
  shuffle,
} from "../../harness/nemesis/faults.ts";
import type { FaultRandom as Random, Injected } from "../../harness/nemesis/schedule.ts";
import type { FaultOf } from "../../results/faults.ts";
import { nodeName } from "../../harness/maelstrom/names.ts";
import { abortableSleep } from "../../harness/processes/sleep.ts";
import { leaderOf, requestNode, fetchStatuses } from "../http-client.ts";
import type { ChaosCluster } from "./chaos-cluster.ts";

type Inject = (cluster: ChaosCluster, random: Random) => Injected | Promise<Injected>;

/**
 * Simulates a power loss on the given nodes. Their syncs are slowed down first, because a fast disk
 * would have hardly any unsynced data to lose.
 */
export const cutPower = async (
  cluster: ChaosCluster,
  victims: readonly string[],
  random: Random,
): Promise<void> => {
  cluster.delaySyncs(victims, 300);
  await abortableSleep(500 + random.below(500), cluster.signal);
  await Promise.all(victims.map((node) => cluster.losePower(node, random.below(2 ** 31))));
};

/** How long a membership change or leader transfer is retried when it is injected as a fault. */
const TRY_MS = 5_000;
/** How long the request that undoes an injected membership change is retried. */
const HEAL_MS = 40_000;

/**
 * Sends a `PUT` to the current leader, retrying for `retryMs`. Returns null on success or abort,
 * and otherwise the last error.
 */
const requestFromLeader = async (
  { config, signal }: ChaosCluster,
  path: string,
  bodyFor: (leader: number) => object,
  retryMs: number,
): Promise<string | null> => {
  let error = "no node leads";
  const deadline = new Deadline(retryMs / 1000);
  while (!deadline.isPast && !signal.aborted) {
    const leader = leaderOf(await fetchStatuses(config))?.node;
    if (leader !== undefined) {
      const timeout = AbortSignal.timeout(TRY_MS);
      const response = await requestNode(config, leader, path, timeout, bodyFor(leader));
      if (response?.status === 200) return null;
      error = response === null ? "no response" : String(response.body["error"]);
      if (error === "unsupported") break;
    }
    await abortableSleep(100, signal);
  }
  return signal.aborted ? null : error;
};

/**
 * The membership fault: removes one initial member from the voters, and makes all spare nodes
 * voters. Healing restores that member, and leaves each spare at random as a voter, a learner or a
 * non-member.
 */
const membership: Inject = async (cluster, random) => {
  const { founders } = cluster.config;
  const nodes = [...cluster.names.keys()];
  const spares = nodes.slice(founders.length);
  const victim = pick(founders, random);
  const isLearner = random.below(2) === 0;
  const voters = nodes.filter((node) => node !== victim);
  const changed = { voters, learners: isLearner ? [victim] : [] };

  const roles = spares.map(() => pick(["voter", "learner", "none"], random));
  const sparesAs = (role: string) => spares.filter((_, at) => roles[at] === role);
  const restored = { voters: [...founders, ...sparesAs("voter")], learners: sparesAs("learner") };

  const error = await requestFromLeader(cluster, "/members", () => changed, TRY_MS);
  return {
    description: `voters ${nodeListText(voters.map(nodeName))}${recordRefusal(cluster, "membership", error)}`,
    heal: async () => {
      if (error === "unsupported") return;
      const healError = await requestFromLeader(cluster, "/members", () => restored, HEAL_MS);
      if (healError !== null)
        cluster.outages.push(`the membership could not be restored: ${healError}`);
    },
  };
};

const transfer: Inject = async (cluster, random) => {
  const order = shuffle(cluster.config.founders, random);
  let target = order[0]!;
  const bodyFor = (leader: number) => {
    target = order.find((node) => node !== leader)!;
    return { leader: target };
  };

  const error = await requestFromLeader(cluster, "/leader", bodyFor, TRY_MS);
  const description = `to ${nodeName(target)}${recordRefusal(cluster, "transfer", error)}`;
  return { description, heal: () => {} };
};

/**
 * Records that the cluster did not perform a requested fault, unless `error` is null. Returns the
 * suffix for the fault's description.
 */
const recordRefusal = ({ refusals }: ChaosCluster, name: string, error: string | null): string => {
  if (error !== null) refusals.push({ name, error });
  return error === null ? "" : ` (${error})`;
};

const CLUSTER_FAULTS = {
  "power-loss": async (cluster, random) => {
    // Usually cut the power of all nodes. If only one node loses data, its peers restore the data,
    // which would hide a missing fsync.
    const victims = chooseVictims(cluster, random, ["one", "all", "all", "all"]);
    await cutPower(cluster, victims, random);
    return { description: nodeListText(victims), heal: () => cluster.start(victims) };
  },
  // Delays one follower's traffic, while the other nodes continue at full speed. The writes that
  // the follower forwards to the leader then time out and are sent again, so the leader gets
  // duplicates.
  "slow-network": async ({ config, proxies, signal }, random) => {
    let leader = leaderOf(await fetchStatuses(config));
    for (let tries = 0; tries < 15 && leader === null; tries++) {
      await abortableSleep(100, signal);
      leader = leaderOf(await fetchStatuses(config));
    }

    const victim = shuffle(config.founders, random).find((node) => node !== leader?.node)!;
    const latency = 550 + random.below(200);
    proxies.latencies.set(victim, latency);
    return {
      description: `from ${nodeName(victim)}, ${latency} ms`,
      heal: () => proxies.latencies.clear(),
    };
  },
  "slow-disk": (cluster, random) => {
    const victims = chooseVictims(cluster, random, ["one", "all", "all"]);
    const delay = 500 + random.below(300);
    cluster.delaySyncs(victims, delay);
    return {
      description: `${nodeListText(victims)}, ${delay} ms a sync`,
      heal: () => cluster.delaySyncs(victims, 0),
    };
  },
  membership,
  transfer,
} satisfies Partial<Record<FaultOf<"cluster">, Inject>>;

const isClusterFault = (name: string): name is keyof typeof CLUSTER_FAULTS =>
  name in CLUSTER_FAULTS;

export const injectChaos = (cluster: ChaosCluster, name: FaultOf<"cluster">, random: Random) =>
  isClusterFault(name) ? CLUSTER_FAULTS[name](cluster, random) : injectFault(cluster, name, random);
