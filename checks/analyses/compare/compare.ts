/**
 * Measures the cost and fault tolerance of an agreement protocol, for `strategos compare`.
 *
 * The baseline is a shortest fault-free run to a decision, which gives the message cost. Every
 * state of that run then becomes the initial state of further checks, in which a subset of the
 * servers has crashed or one server is partitioned away. For example, two-phase commit tolerates no
 * crash, because after some step the participants cannot decide without the coordinator. Byzantine
 * servers are checked separately, from the model's real initial states.
 */
import type { Agreement, Model } from "../../../models/language/protocol.ts";
import { subsetsOf } from "../../base/combinatorics.ts";
import { UsageError } from "../../base/errors.ts";
import { instanceOf } from "../../model/instance.ts";
import type { ComparedProtocol, Remaining } from "../../results/compare-report.ts";
import { conclusionOf } from "../../results/conclusion.ts";
import type { CheckReport, Counterexample } from "../../results/report.ts";
import { agreeingModel, DECIDES, decidingModel, initialAfter } from "./derived-models.ts";
import { assertValid, findWitness, type RunCheck, withoutSource } from "./run-check.ts";

/** The ids of the nodes that run on one server, and therefore fail together. */
type Server = readonly string[];

/** The measurements to report if a limit stopped the search for a fault-free run. */
const UNKNOWN = {
  servers: [],
  messages: null,
  chain: null,
  next: null,
  remaining: [],
  mayStop: null,
  withoutLeader: null,
  loss: null,
  disagreement: null,
  mayLie: null,
  betrayal: null,
};

/**
 * The maximum number of servers. The work is exponential in it, since every subset of the servers
 * is checked after every step of a run.
 */
const MAX_SERVERS = 6;

/** A shortest fault-free run to a decision, into which crashes and partitions are injected. */
interface Baseline {
  /** The protocol, with only its fault-free scenario. */
  readonly model: Model;
  readonly agreement: Agreement;
  readonly run: Counterexample;
  /** The servers, starting with the leader. */
  readonly servers: readonly Server[];
  /** Variants of the model that start in the state after 0, 1, 2, ... steps of `run`. */
  readonly snapshots: readonly Model[];
}

/**
 * Measures the messages that a protocol needs for a decision, and the crashes, partitions and
 * Byzantine servers that it tolerates.
 * @param runCheck the model checker, or a cache of its reports.
 * @param isSafe whether the protocol is trusted to keep agreement, except perhaps if both sides of
 * a partition decide. That saves searches. If false, agreement is also checked in all fault-free
 * runs, and in all runs with one partition.
 * @throws UsageError if the protocol cannot be measured.
 */
export const measureProtocol = async (
  model: Model,
  agreement: Agreement,
  runCheck: RunCheck,
  isSafe = true,
): Promise<ComparedProtocol> => {
  const { model: name, because, scenario } = agreement;
  const refusal = (why: string) => new UsageError(`${name} cannot be compared: ${why}`);

  const faultFree = decidingModel(
    { ...model, bugs: {}, scenarios: { "no-fault": scenario } },
    agreement,
    (_, decision) => decision !== "abort",
  );
  const { status, witness: run } = await findWitness(runCheck, faultFree, DECIDES);
  if (status === "not-met")
    throw refusal('no node decides anything but "abort", even without faults');
  if (run === null) return { model: name, because, run, ...UNKNOWN };
  if (run.length === 0) throw refusal("a node has decided before the first step");

  const servers = serversOf(agreement, run);
  if (servers.length < 2 || servers.length > MAX_SERVERS)
    throw refusal(`expected 2 to ${MAX_SERVERS} servers, actual ${servers.length}`);
  const connected = isSafe ? null : await checkAgreement(runCheck, faultFree, agreement);
  if (connected?.counterexample) throw refusal("two nodes decide differently, even without faults");

  const snapshots = snapshotsOf(faultFree, run);
  const { messages, chain } = messageCostOf(run, agreement);
  const next =
    agreement.again === undefined
      ? messages
      : await measureNextDecision(runCheck, snapshots.at(-1)!, agreement);

  const baseline = { model: faultFree, agreement, run, servers, snapshots };
  const remaining = await checkCrashes(runCheck, baseline);
  return {
    model: name,
    because,
    run,
    messages,
    chain,
    next,
    servers,
    remaining,
    mayStop: toleratedCrashes(servers, remaining),
    withoutLeader: allTrue(decisionsWithout(servers[0]!, servers, remaining)),
    ...(await checkPartitions(runCheck, baseline, remaining, connected)),
    ...(await measureTraitorTolerance(faultFree, agreement, servers.length, runCheck)),
  };
};

const snapshotsOf = (model: Model, run: Counterexample): readonly Model[] => {
  const instance = instanceOf(model, {});
  // The predicate `initially` filters real initial states, and could reject a state in mid-run.
  const { initially: _initially, ...resumable } = model;
  return Array.from({ length: run.length + 1 }, (_, after) => ({
    ...resumable,
    initial: initialAfter(instance, run, after),
  }));
};

/**
 * Checks, for each non-empty proper subset of the servers and each step of the fault-free run,
 * whether the subset can still decide if all other servers crash after that step.
 */
const checkCrashes = async (
  runCheck: RunCheck,
  { agreement, run, servers, snapshots }: Baseline,
): Promise<readonly Remaining[]> => {
  const remaining: Remaining[] = [];
  for (const survivors of subsetsOf(servers, servers.length - 1).slice(1)) {
    const down = servers.filter((server) => !survivors.includes(server)).flat();
    const scenarios = { stop: { ...agreement.scenario, down } };
    const decide = await checkAfterEachStep(snapshots, run, down, async (snapshot) => {
      const crashed = { ...snapshot, scenarios };
      const variant = decidingModel(crashed, agreement, (node) => !down.includes(node));
      const { status } = await findWitness(runCheck, variant, DECIDES);
      return status === "unknown" ? null : status === "met";
    });
    remaining.push({ servers: survivors, decide });
  }
  return remaining;
};

/**
 * Determines what a network partition does to a protocol: whether a side can no longer decide, or
 * the sides can decide differently.
 * @param connected the report of checking agreement without any fault. Null means that the protocol
 * is trusted to keep agreement unless both sides of a partition decide. Agreement is then checked
 * only for the partitions in which both sides can decide.
 */
const checkPartitions = async (
  runCheck: RunCheck,
  { model, agreement, servers, snapshots }: Baseline,
  remaining: readonly Remaining[],
  connected: CheckReport | null,
): Promise<Pick<ComparedProtocol, "loss" | "disagreement">> => {
  const isSafe = connected === null;
  // The reduction `countsVotes`, which delivers a quorum of votes in one step, cannot be combined
  // with network partitions. Turning it off does not change the verdict.
  const { countsVotes: _, ...scenario } = agreement.scenario;

  const partitions = partitionsIn(servers, remaining);
  const alongRun = await findPartitionLoss(partitions, servers[0]!, async (partition) => {
    const { server, after, isolatedDecides, othersDecide } = partition;
    if (isSafe && !(isolatedDecides && othersDecide)) return null;
    const scenarios = { cut: { ...scenario, apart: server } };
    return checkAgreement(runCheck, { ...snapshots[after]!, scenarios }, agreement);
  });
  if (isSafe || alongRun.disagreement !== null) return alongRun;

  // So far, partitions were tried only along the shortest fault-free run. Nodes might disagree in
  // another run, so now check all runs with one partition.
  const scenarios = { cut: { ...scenario, faults: { partition: 1 } } };
  const anywhere = await checkAgreement(runCheck, { ...model, scenarios }, agreement);
  if (anywhere.counterexample) return disagreementIn(anywhere.counterexample);
  return [anywhere, connected].some(isUndecided) ? { ...alongRun, loss: null } : alongRun;
};

const checkAgreement = async (runCheck: RunCheck, model: Model, agreement: Agreement) =>
  assertValid(await runCheck(agreeingModel(model, agreement), {}));

const isUndecided = ({ verdict, stopped }: CheckReport): boolean =>
  stopped !== null || conclusionOf(verdict) === "incomplete";

const disagreementIn = (run: Counterexample): Pick<ComparedProtocol, "loss" | "disagreement"> => {
  const partitionStep = run.steps.findIndex(({ action }) => action === "partition");
  return {
    loss: "agreement",
    disagreement: { after: Math.max(0, partitionStep), run: withoutSource(run) },
  };
};

/**
 * Counts the messages needed to decide a second value, starting from the state in which the first
 * was decided.
 */
const measureNextDecision = async (runCheck: RunCheck, snapshot: Model, agreement: Agreement) => {
  const { scenario, again } = agreement;
  const parameters = { ...scenario.parameters, ...again };
  const model = { ...snapshot, scenarios: { next: { ...scenario, parameters } } };
  const twice = decidingModel(model, agreement, () => true, 2);
  const { witness } = await findWitness(runCheck, twice, DECIDES);
  return witness && messageCostOf(witness, agreement).messages;
};

/**
 * Crashes the nodes in `down` after 0, 1, 2, ... steps of a run, and returns for each case whether
 * the survivors can still decide. A step of a node in `down` makes no difference to the survivors,
 * so the result from before that step is reused.
 * @param canDecide returns null if its search was incomplete.
 */
const checkAfterEachStep = async (
  snapshots: readonly Model[],
  { steps }: Counterexample,
  down: readonly string[],
  canDecide: (snapshot: Model) => Promise<boolean | null>,
): Promise<readonly (boolean | null)[]> => {
  const decide: (boolean | null)[] = [];
  for (const [after, snapshot] of snapshots.entries()) {
    const isUnchanged = after > 0 && down.includes(steps[after - 1]!.node!);
    // A node decides in the run's last step, so a crash after that step cannot prevent a decision.
    const hasDecided = after === steps.length;
    decide.push(isUnchanged ? decide[after - 1]! : hasDecided || (await canDecide(snapshot)));
  }
  return decide;
};

const serverOf = ({ shared }: Agreement, node: string): string =>
  shared ? /\d*$/.exec(node)![0] : node;

/**
 * Groups the nodes by the server that they run on: with `agreement.shared`, `proposer1` and
 * `acceptor1` are one server. The list begins with the leader, the server that takes the run's
 * first step.
 */
const serversOf = (agreement: Agreement, { initial, steps }: Counterexample): readonly Server[] => {
  const nodes = Object.keys(initial);
  const servers = [...Map.groupBy(nodes, (node) => serverOf(agreement, node)).values()];
  const leader = servers.find((server) => server.includes(steps[0]!.node!))!;
  return [leader, ...servers.filter((server) => server !== leader)];
};

/** Three-valued AND, where null means unknown. */
const allTrue = (values: readonly (boolean | null)[]): boolean | null => {
  if (values.includes(false)) return false;
  return values.includes(null) ? null : true;
};

const toleratedCrashes = (servers: readonly Server[], remaining: readonly Remaining[]) => {
  for (let crashes = 1; crashes < servers.length; crashes++) {
    const subsets = remaining.filter(
      (subset) => subset.servers.length === servers.length - crashes,
    );
    const decide = allTrue(subsets.flatMap((subset) => subset.decide));
    if (decide !== true) return decide === null ? null : crashes - 1;
  }
  return servers.length - 1;
};

/**
 * Returns, for each step of the fault-free run, whether the other servers can still decide if the
 * given server crashes after that step.
 */
const decisionsWithout = (
  crashed: Server,
  allServers: readonly Server[],
  remaining: readonly Remaining[],
) =>
  remaining.find(
    ({ servers }) => servers.length === allServers.length - 1 && !servers.includes(crashed),
  )!.decide;

type Partition = ReturnType<typeof partitionsIn>[number];

/**
 * Lists a network partition for each server and each step of the fault-free run: the server is cut
 * off after that step. Each entry says which sides can still decide. This needs no new search,
 * since to each side the other looks crashed.
 * @param remaining says, for each subset of the servers and each step, whether the subset can still
 * decide if all other servers crash after that step.
 */
const partitionsIn = (servers: readonly Server[], remaining: readonly Remaining[]) =>
  servers.flatMap((server) => {
    const alone = remaining.find(
      (subset) => subset.servers.length === 1 && subset.servers[0] === server,
    )!;
    return decisionsWithout(server, servers, remaining).map((othersDecide, after) => ({
      server,
      after,
      isolatedDecides: alone.decide[after]!,
      othersDecide,
    }));
  });

/**
 * Checks the network partitions in turn, and returns the first run in which nodes decide
 * differently. If there is no such run, returns which side of a partition may be unable to decide.
 * @param checkPartition checks agreement under one partition, or returns null to skip it.
 */
const findPartitionLoss = async (
  partitions: readonly Partition[],
  leader: Server,
  checkPartition: (partition: Partition) => Promise<CheckReport | null>,
): Promise<Pick<ComparedProtocol, "loss" | "disagreement">> => {
  let isKnown = true;
  for (const partition of partitions) {
    const report = await checkPartition(partition);
    if (report === null) continue;

    const { counterexample } = report;
    if (counterexample !== null) {
      const disagreement = { after: partition.after, run: withoutSource(counterexample) };
      return { loss: "agreement", disagreement };
    }
    isKnown &&= !isUndecided(report);
  }
  return { loss: isKnown ? availabilityLossOf(partitions, leader) : null, disagreement: null };
};

/**
 * Sums up which side may be unable to decide when one server is cut off from the others. For
 * example, `smaller-side` means only that server, and `nothing` means that both sides can always
 * decide. Returns null if a search was incomplete.
 */
const availabilityLossOf = (
  partitions: readonly Partition[],
  leader: Server,
): ComparedProtocol["loss"] => {
  const largerDecides = allTrue(partitions.map(({ othersDecide }) => othersDecide));
  const smallerDecides = allTrue(partitions.map(({ isolatedDecides }) => isolatedDecides));
  const leaderSideDecides = allTrue(
    partitions.map(({ server, isolatedDecides, othersDecide }) =>
      server === leader ? isolatedDecides : othersDecide,
    ),
  );

  if ([largerDecides, smallerDecides, leaderSideDecides].includes(null)) return null;
  if (largerDecides) return smallerDecides ? "nothing" : "smaller-side";
  return leaderSideDecides ? "side-without-leader" : "any-side";
};

/**
 * The message complexity of a run: the messages delivered from one server to another, and their
 * longest causal chain, i.e. the number of message delays.
 */
const messageCostOf = ({ steps }: Counterexample, agreement: Agreement) => {
  const chainAt = new Map<string, number>();
  // The number of message delays from the start of the run until each sent message arrives: 1 for a
  // first request to another server, 2 for its reply. The key is "sender tag receiver", so a later
  // message with the same key replaces the entry.
  const sent = new Map<string, number>();
  let messages = 0;
  for (const { action, node, from, counted = [], message, sends } of steps) {
    const hops = (sender: string): number =>
      serverOf(agreement, sender) === serverOf(agreement, node!) ? 0 : 1;
    for (const sender of action === "deliver" ? [from!, ...counted] : []) {
      const chain = sent.get(`${sender} ${message!.tag} ${node}`);
      // A message that was already in flight when the run began is not counted.
      if (chain === undefined) continue;
      messages += hops(sender);
      chainAt.set(node!, Math.max(chainAt.get(node!) ?? 0, chain));
    }

    for (const { to, tag } of sends)
      sent.set(`${node} ${tag} ${to}`, (chainAt.get(node!) ?? 0) + hops(to));
  }
  return { messages, chain: Math.max(0, ...chainAt.values()) };
};

/**
 * Finds how many Byzantine servers a protocol tolerates before two loyal servers disagree.
 * @param model the protocol, restricted to the traitor-free scenario that it declares for the
 * `compare` command.
 */
export const measureTraitorTolerance = async (
  model: Model,
  agreement: Agreement,
  servers: number,
  runCheck: RunCheck,
): Promise<Pick<ComparedProtocol, "mayLie" | "assumptions" | "betrayal">> => {
  const { scenario, lies } = agreement;
  if (model.traitors === undefined) return { mayLie: "not-modelled", betrayal: null };
  if (typeof model.traitors !== "string")
    throw new UsageError(
      `${model.name} confines traitors to roles, but compare lets any server lie`,
    );

  // Reuse the parameters of the traitor-free scenario, so that adding traitors does not change the
  // quorum sizes. The loop leaves two servers loyal, since fewer cannot disagree.
  const { parameters } = instanceOf(model, {});
  const assumed = new Set<string>();
  const assumptionsField = () => assumed.size > 0 && { assumptions: [...assumed] };

  for (let traitors = 1; traitors <= servers - 2; traitors++) {
    const lying = { ...parameters, ...lies, [model.traitors]: traitors };
    const scenarios = { lies: { ...scenario, parameters: lying } };
    const report = await checkAgreement(runCheck, { ...model, scenarios }, agreement);
    const { counterexample, assumptions = [] } = report;

    if (counterexample !== null) {
      const betrayal = { traitors, run: withoutSource(counterexample) };
      return { mayLie: traitors - 1, ...assumptionsField(), betrayal };
    }
    if (isUndecided(report)) return { mayLie: null, betrayal: null };
    for (const assumption of assumptions) assumed.add(assumption);
  }
  return { mayLie: servers - 2, ...assumptionsField(), betrayal: null };
};
