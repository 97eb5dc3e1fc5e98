/** The faults of a cluster of real processes. Each makes its choices with the `random` it is given. */
import type { FaultOf } from "../../../results/faults.ts";
import { LINK_FAULTS, listOf, pick, shuffled } from "../../maelstrom/faults.ts";
import { nodeName } from "../../maelstrom/names.ts";
import type { Fault } from "../../run/nemesis.ts";
import { sleep } from "../../run/sleep.ts";
import { leaderOf, requestNode, fetchStatuses } from "../http-client.ts";
import type { ChaosCluster } from "./chaos-cluster.ts";

type Random = Parameters<Fault>[0];
type Injected = { readonly description: string; readonly heal: () => unknown };
type Inject = (cluster: ChaosCluster, random: Random) => Injected | Promise<Injected>;

const namesOf = (nodes: readonly number[]): string => listOf(nodes.map(nodeName));

/** One founder, a minority of them, or all nodes; each choice has the chance of its share. */
const victimsOf = (
  { nodes, config: { founders } }: ChaosCluster,
  random: Random,
  choices: readonly ("one" | "minority" | "all")[],
): readonly number[] => {
  const choice = pick(choices, random);
  const size = choice === "one" ? 1 : Math.max(1, (founders.length - 1) >> 1);
  return choice === "all" ? nodes : shuffled(founders, random).slice(0, size);
};

export const crash = (cluster: ChaosCluster, victims: readonly number[]): Promise<unknown> =>
  Promise.all(victims.map((node) => cluster.crash(node)));

/** A fast disk has hardly anything unsynced, so the syncs are slowed down first. */
export const losePower = async (
  cluster: ChaosCluster,
  victims: readonly number[],
  random: Random,
): Promise<void> => {
  for (const node of victims) cluster.send(node, { syncDelay: 300 });
  await sleep(500 + random.below(500), cluster.signal);
  await Promise.all(victims.map((node) => cluster.crash(node, random.below(2 ** 31))));
};

const cut =
  (kind: "partition" | "one-way"): Inject =>
  ({ config: { founders }, proxies }, random) => {
    const order = shuffled(founders, random).map(nodeName);
    const { description, drops } = LINK_FAULTS[kind](order, random);
    // Cutting off a spare alone would have no effect, so it shares the side of a founder.
    const sideOf = (node: number) => (node in founders ? nodeName(node) : order.at(-1)!);
    const mode = kind === "one-way" ? "silent" : pick(["reset", "silent"] as const, random);
    proxies.partition({ mode, drops: (from, to) => drops!(sideOf(from), sideOf(to)) });
    return { description: `${description} (${mode})`, heal: () => proxies.partition(null) };
  };

/** The milliseconds for which a request to the leader is repeated: as a fault, and to heal one. */
const [TRY_MS, INSIST_MS] = [5_000, 40_000];

/** Sends a request to whoever leads, until it is done. Returns null, or the last error. */
const administer = async (
  { config, signal }: ChaosCluster,
  path: string,
  bodyFor: (leader: number) => object,
  patience: number,
): Promise<string | null> => {
  let error = "no node leads";
  for (const end = performance.now() + patience; performance.now() < end && !signal.aborted;) {
    const leader = leaderOf(await fetchStatuses(config))?.node;
    if (leader !== undefined) {
      const timeout = AbortSignal.timeout(TRY_MS);
      const response = await requestNode(config, leader, path, timeout, bodyFor(leader));
      if (response?.status === 200) return null;
      error = response === null ? "no response" : String(response.body["error"]);
      if (error === "unsupported") break;
    }
    await sleep(100, signal);
  }
  return signal.aborted ? null : error;
};

/** Takes one founder out. To heal, it brings that back, and gives each spare a role that it keeps. */
const membership: Inject = async (cluster, random) => {
  const { founders } = cluster.config;
  const spares = cluster.nodes.slice(founders.length);
  const [victim, isLearner] = [pick(founders, random), random.below(2) === 0];
  const voters = cluster.nodes.filter((node) => node !== victim);
  const changed = { voters, learners: isLearner ? [victim] : [] };
  const roles = spares.map(() => pick(["voter", "learner", "none"], random));
  const sparesAs = (role: string) => spares.filter((_, at) => roles[at] === role);
  const restored = { voters: [...founders, ...sparesAs("voter")], learners: sparesAs("learner") };
  const error = await administer(cluster, "/members", () => changed, TRY_MS);
  return {
    description: `voters ${namesOf(voters)}${noted(cluster, "membership", error)}`,
    heal: async () => {
      if (error === "unsupported") return;
      const last = await administer(cluster, "/members", () => restored, INSIST_MS);
      if (last !== null) cluster.outages.push(`the membership could not be restored: ${last}`);
    },
  };
};

const transfer: Inject = async (cluster, random) => {
  const order = shuffled(cluster.config.founders, random);
  let target = order[0]!;
  const bodyFor = (leader: number) => ({ leader: (target = order.find((n) => n !== leader)!) });
  const error = await administer(cluster, "/leader", bodyFor, TRY_MS);
  return {
    description: `to ${nodeName(target)}${noted(cluster, "transfer", error)}`,
    heal: () => {},
  };
};

const noted = (
  { refusals }: ChaosCluster,
  name: FaultOf<"cluster">,
  error: string | null,
): string => {
  if (error !== null) refusals.push({ name, error });
  return error === null ? "" : ` (${error})`;
};

export const FAULTS: Readonly<Record<FaultOf<"cluster">, Inject>> = {
  crash: async (cluster, random) => {
    const victims = victimsOf(cluster, random, ["one", "minority", "all"]);
    await crash(cluster, victims);
    return { description: namesOf(victims), heal: () => cluster.start(victims) };
  },
  "power-loss": async (cluster, random) => {
    // Replicas make up for the loss of one node, which hides it.
    const victims = victimsOf(cluster, random, ["one", "all", "all", "all"]);
    await losePower(cluster, victims, random);
    return { description: namesOf(victims), heal: () => cluster.start(victims) };
  },
  pause: (cluster, random) => {
    const victims = victimsOf(cluster, random, ["one", "minority"]);
    const send = (signal: "SIGSTOP" | "SIGCONT") =>
      victims.forEach((node) => cluster.kill(node, signal));
    send("SIGSTOP");
    return { description: namesOf(victims), heal: () => send("SIGCONT") };
  },
  partition: cut("partition"),
  "one-way": cut("one-way"),
  // A follower then repeats the writes that it has forwarded, while the others go on at full speed.
  "slow-network": async ({ config, proxies, signal }, random) => {
    let leader = leaderOf(await fetchStatuses(config));
    for (let tries = 0; tries < 15 && leader === null; tries++) {
      await sleep(100, signal);
      leader = leaderOf(await fetchStatuses(config));
    }
    const victim = shuffled(config.founders, random).find((node) => node !== leader?.node)!;
    const latency = 550 + random.below(200);
    proxies.latencies.set(victim, latency);
    return {
      description: `from ${nodeName(victim)}, ${latency} ms`,
      heal: () => proxies.latencies.clear(),
    };
  },
  "slow-disk": (cluster, random) => {
    const victims = victimsOf(cluster, random, ["one", "all", "all"]);
    const slow = (syncDelay: number) =>
      victims.forEach((node) => cluster.send(node, { syncDelay }));
    const delay = 500 + random.below(300);
    slow(delay);
    return { description: `${namesOf(victims)}, ${delay} ms a sync`, heal: () => slow(0) };
  },
  membership,
  transfer,
};
