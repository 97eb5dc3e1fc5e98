/**
 * Measures the cost and fault tolerance of an agreement protocol for `strategos compare`. It finds
 * a shortest fault-free run to a decision, then checks after each step which subsets of servers can
 * still decide if all others crash.
 */
import type { Agreement, Model } from "../../../models/language/protocol.ts";
import { groupedBy } from "../../base/collections.ts";
import { subsetsOf } from "../../base/combinatorics.ts";
import { UsageError } from "../../base/errors.ts";
import { instanceOf } from "../../model/instance.ts";
import type { ComparedProtocol, Remaining } from "../../results/compare-report.ts";
import type { CheckReport, Counterexample } from "../../results/report.ts";
import { agreeingModel, DECIDES, decidingModel, initialAfter } from "./derived-models.ts";
import { assertValid, findWitness, type RunCheck, withoutSource } from "./run-check.ts";

type Server = readonly string[];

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

/** Every subset of the servers is checked after every step. */
const MAX_SERVERS = 6;

/**
 * @param runCheck the model checker, or a cache of its reports.
 * @param isSafe whether the protocol is known to keep agreement unless two sides of a partition
 * decide separately. Otherwise agreement is checked without faults, and with any one partition.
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
  const faultless = { ...model, bugs: {}, scenarios: { "no-fault": scenario } };
  const plain = decidingModel(faultless, agreement, (_, decision) => decision !== "abort");
  const { status, witness: run } = await findWitness(runCheck, plain, DECIDES);
  if (status === "not-met")
    throw refusal('no node decides anything but "abort", even without faults');
  const known = { model: name, because, run };
  if (run === null) return { ...known, ...UNKNOWN };
  if (run.length === 0) throw refusal("a node has decided before the first step");
  const servers = serversOf(agreement, run);
  if (servers.length < 2 || servers.length > MAX_SERVERS)
    throw refusal(`expected 2 to ${MAX_SERVERS} servers, actual ${servers.length}`);
  const agrees = (variant: Model) => checkAgreement(runCheck, variant, agreement);
  const connected = isSafe ? null : await agrees(plain);
  if (connected?.counterexample) throw refusal("two nodes decide differently, even without faults");
  const instance = instanceOf(plain, {});
  // This predicate selects among true initial states, and could exclude a snapshot.
  const { initially: _initially, ...resumable } = plain;
  const snapshots = Array.from({ length: run.length + 1 }, (_, after) => ({
    ...resumable,
    initial: initialAfter(instance, run, after),
  }));
  const { messages, chain } = messageCostOf(run, agreement);
  const next =
    agreement.again === undefined
      ? messages
      : await nextDecisionMessages(runCheck, snapshots.at(-1)!, agreement);
  const remaining: Remaining[] = [];
  for (const left of subsetsOf(servers, servers.length - 1).slice(1)) {
    const down = servers.filter((server) => !left.includes(server)).flat();
    const stops = { stop: { ...scenario, down } };
    const decide = await decidesAfterEachStep(snapshots, run, down, async (snapshot) => {
      const crashed = { ...snapshot, scenarios: stops };
      const survivors = decidingModel(crashed, agreement, (node) => !down.includes(node));
      const { status: reached } = await findWitness(runCheck, survivors, DECIDES);
      return reached === "unknown" ? null : reached === "met";
    });
    remaining.push({ servers: left, decide });
  }
  const partitions = partitionsIn(servers, remaining);
  // Network partitions rule out the reduction that delivers a quorum in one step. Dropping the
  // reduction keeps the verdict.
  const { countsVotes: _, ...delivering } = scenario;
  const lost = await partitionLoss(partitions, servers[0]!, async (partition) => {
    const { server, after, isolatedDecides, othersDecide } = partition;
    if (isSafe && !(isolatedDecides && othersDecide)) return null;
    return agrees({ ...snapshots[after]!, scenarios: { cut: { ...delivering, apart: server } } });
  });
  // The cuts above follow one run, and another may be the one that loses agreement.
  const anywhere =
    isSafe || lost.disagreement !== null
      ? null
      : await agrees({ ...plain, scenarios: { cut: { ...delivering, faults: { partition: 1 } } } });
  return {
    ...known,
    messages,
    chain,
    next,
    servers,
    remaining,
    mayStop: toleratedCrashes(servers, remaining),
    withoutLeader: allTrue(decisionsWithout(servers[0]!, servers, remaining)),
    ...lost,
    ...(anywhere && (anywhere.stopped || connected?.stopped) && { loss: null }),
    ...(anywhere?.counterexample && lostIn(anywhere.counterexample)),
    ...(await toleratedTraitors(plain, agreement, servers.length, runCheck)),
  };
};

const checkAgreement = async (runCheck: RunCheck, model: Model, agreement: Agreement) =>
  assertValid(await runCheck(agreeingModel(model, agreement), {}));

const lostIn = (run: Counterexample): Pick<ComparedProtocol, "loss" | "disagreement"> => {
  const cut = run.steps.findIndex(({ action }) => action === "partition");
  return { loss: "agreement", disagreement: { after: Math.max(0, cut), run: withoutSource(run) } };
};

/**
 * Counts the messages needed to decide a second value, starting from the state in which the first
 * was decided.
 */
const nextDecisionMessages = async (runCheck: RunCheck, after: Model, agreement: Agreement) => {
  const { scenario, again } = agreement;
  const parameters = { ...scenario.parameters, ...again };
  const model = { ...after, scenarios: { next: { ...scenario, parameters } } };
  const twice = decidingModel(model, agreement, () => true, 2);
  const { witness } = await findWitness(runCheck, twice, DECIDES);
  return witness && messageCostOf(witness, agreement).messages;
};

/**
 * Checks, for a crash after each step of a run, whether the surviving nodes can still decide. A
 * step by a node that then crashes cannot affect them, so the previous result is reused.
 * @param canDecide returns null if its search was incomplete.
 */
const decidesAfterEachStep = async (
  snapshots: readonly Model[],
  { steps }: Counterexample,
  down: readonly string[],
  canDecide: (snapshot: Model) => Promise<boolean | null>,
): Promise<readonly (boolean | null)[]> => {
  const decide: (boolean | null)[] = [];
  for (const [after, snapshot] of snapshots.entries()) {
    const isUnchanged = after > 0 && down.includes(steps[after - 1]!.node!);
    // The run ends with a decision, so no check is needed after its last step.
    const hasDecided = after === steps.length;
    decide.push(isUnchanged ? decide[after - 1]! : hasDecided || (await canDecide(snapshot)));
  }
  return decide;
};

const serverOf = ({ shared }: Agreement, node: string): string =>
  shared ? /\d*$/.exec(node)![0] : node;

/** Groups nodes into servers, with the leader (the server that takes the first step) first. */
const serversOf = (agreement: Agreement, { initial, steps }: Counterexample): readonly Server[] => {
  const nodes = Object.keys(initial);
  const servers = [...groupedBy(nodes, (node) => serverOf(agreement, node)).values()];
  const leader = servers.find((server) => server.includes(steps[0]!.node!))!;
  return [leader, ...servers.filter((server) => server !== leader)];
};

/** Three-valued AND, where null means unknown. */
const allTrue = (values: readonly (boolean | null)[]): boolean | null => {
  if (values.includes(false)) return false;
  return values.includes(null) ? null : true;
};

const toleratedCrashes = (servers: readonly Server[], remaining: readonly Remaining[]) => {
  for (let stopped = 1; stopped < servers.length; stopped++) {
    const left = remaining.filter((one) => one.servers.length === servers.length - stopped);
    const decide = allTrue(left.flatMap((one) => one.decide));
    if (decide !== true) return decide === null ? null : stopped - 1;
  }
  return servers.length - 1;
};

/** After each step, whether the other servers can decide without one. */
const decisionsWithout = (gone: Server, all: readonly Server[], remaining: readonly Remaining[]) =>
  remaining.find(({ servers }) => servers.length === all.length - 1 && !servers.includes(gone))!
    .decide;

type Partition = ReturnType<typeof partitionsIn>[number];

/**
 * The partitions that isolate one server after a given step, and which side can still decide. That
 * follows from the crash results: to each side, the other looks crashed.
 */
const partitionsIn = (servers: readonly Server[], remaining: readonly Remaining[]) =>
  servers.flatMap((server) => {
    const alone = remaining.find((one) => one.servers.length === 1 && one.servers[0] === server)!;
    return decisionsWithout(server, servers, remaining).map((othersDecide, after) => ({
      server,
      after,
      isolatedDecides: alone.decide[after]!,
      othersDecide,
    }));
  });

/**
 * Determines whether a network partition costs availability (and on which side) or agreement.
 * @param agree checks agreement in a partition; null if it needs no check.
 */
const partitionLoss = async (
  partitions: readonly Partition[],
  leader: Server,
  agree: (cut: Partition) => Promise<CheckReport | null>,
): Promise<Pick<ComparedProtocol, "loss" | "disagreement">> => {
  let isKnown = true;
  for (const cut of partitions) {
    const { counterexample = null, stopped = null } = (await agree(cut)) ?? {};
    if (counterexample !== null) {
      const disagreement = { after: cut.after, run: withoutSource(counterexample) };
      return { loss: "agreement", disagreement };
    }
    isKnown &&= stopped === null;
  }
  return { loss: isKnown ? lossOfDecisions(partitions, leader) : null, disagreement: null };
};

const lossOfDecisions = (
  partitions: readonly Partition[],
  leader: Server,
): ComparedProtocol["loss"] => {
  const larger = allTrue(partitions.map(({ othersDecide }) => othersDecide));
  const smaller = allTrue(partitions.map(({ isolatedDecides }) => isolatedDecides));
  const leading = allTrue(
    partitions.map(({ server, isolatedDecides, othersDecide }) =>
      server === leader ? isolatedDecides : othersDecide,
    ),
  );
  if ([larger, smaller, leading].includes(null)) return null;
  if (larger) return smaller ? "nothing" : "smaller-side";
  return leading ? "side-without-leader" : "any-side";
};

/**
 * The message complexity of a run: the messages delivered from one server to another, and their
 * longest causal chain, i.e. the number of message delays.
 */
const messageCostOf = ({ steps }: Counterexample, agreement: Agreement) => {
  const chainAt = new Map<string, number>();
  /**
   * By sender, tag and receiver: the length of the causal chain that ends in the latest message.
   */
  const sent = new Map<string, number>();
  let messages = 0;
  for (const { action, node, from, counted = [], message, sends } of steps) {
    const hops = (sender: string): number =>
      serverOf(agreement, sender) === serverOf(agreement, node!) ? 0 : 1;
    for (const sender of action === "deliver" ? [from!, ...counted] : []) {
      const chain = sent.get(`${sender} ${message!.tag} ${node}`);
      if (chain === undefined) continue; // Sent before the measured steps.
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
export const toleratedTraitors = async (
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
  // Keep the quorum sizes of the traitor-free scenario. Disagreement needs two loyal servers.
  const { parameters } = instanceOf(model, {});
  const assumed = new Set<string>();
  const assuming = () => assumed.size > 0 && { assumptions: [...assumed] };
  for (let traitors = 1; traitors <= servers - 2; traitors++) {
    const lying = { ...parameters, ...lies, [model.traitors]: traitors };
    const scenarios = { lies: { ...scenario, parameters: lying } };
    const report = await checkAgreement(runCheck, { ...model, scenarios }, agreement);
    const { counterexample, stopped, assumptions = [] } = report;
    if (counterexample !== null) {
      const betrayal = { traitors, run: withoutSource(counterexample) };
      return { mayLie: traitors - 1, ...assuming(), betrayal };
    }
    if (stopped !== null) return { mayLie: null, betrayal: null };
    for (const assumption of assumptions) assumed.add(assumption);
  }
  return { mayLie: servers - 2, ...assuming(), betrayal: null };
};
