/**
 * The method `lemmas`, which stores no global states:
 *
 *     take random runs, to meet the witnesses and use the budgets     run-finder.ts
 *     for each coalition of traitors:
 *       build the nodes' local graphs                                 engine/lemmas/graphs
 *       turn the open properties into goals                           engine/lemmas/goals
 *       while the prover proposes the messages of a run to a goal:    engine/lemmas/prover
 *         search among them; after a few failures, give the goal up   run-finder.ts
 *       check the proof that refutes the other goals                  engine/lemmas/checker
 *     list what a pass has not exercised                              pass-notes.ts
 *
 * Invariant: a property holds only if the checker has accepted a proof for every coalition, which
 * also shows that no rule fails. It is violated or met only by a run of the real scenario.
 */
import { increase } from "../../../base/collections.ts";
import { Interrupted, OutOfMemory } from "../../../base/errors.ts";
import { host, locateProperty } from "../../../base/host/host.ts";
import { isAborted, Pacer } from "../../../base/pacer.ts";
import { grouped } from "../../../base/text.ts";
import { flawInProof } from "../../../engine/lemmas/checker/check-proof.ts";
import { withPropertyGoals } from "../../../engine/lemmas/goals/property-goals.ts";
import { LocalSystemBuilder } from "../../../engine/lemmas/graphs/builder.ts";
import { withHubs } from "../../../engine/lemmas/graphs/hubs.ts";
import { OutsideLocalGraphs } from "../../../engine/lemmas/graphs/support.ts";
import { LemmaProver } from "../../../engine/lemmas/prover/prover.ts";
import { runMetered } from "../../../engine/memos/work-meter.ts";
import { shrinkPath } from "../../../engine/reductions/partial-order/plain-path.ts";
import { confirmPath } from "../../../engine/reductions/votes/confirm-path.ts";
import { replayerOf } from "../../../engine/states/path-replayer.ts";
import { tablesOf } from "../../../engine/states/tables.ts";
import { declaredName } from "../../../model/instance/for-each.ts";
import {
  type CheckedProperty,
  isWitness,
  readsHistory,
} from "../../../model/properties/checked-property.ts";
import { assumptionText } from "../../../results/assumptions.ts";
import { counterexampleOf } from "../../../semantics/traces/replayer.ts";
import { sampledPurity, confirmFaults } from "../caveats.ts";
import { BUDGETS_ARE_USED, confirmUsage } from "../confirm-usage.ts";
import { type Obligation, requiredBudgets } from "../evidence/obligations.ts";
import type { LemmaRequest } from "../method-request.ts";
import type { InstanceResult } from "../result.ts";
import { type CheckTask, searchSettingsOf, runOptionsOf } from "../task.ts";
import { isDecidableByLemmas, obstacleToLemmas } from "./applicability.ts";
import { LemmaFindings } from "./findings.ts";
import { collectPassNotes } from "./pass-notes.ts";
import { type Proposal, proposedPathsOf, proposedRunOf } from "./proposal.ts";
import { describeProposedDefect } from "./proposed-defect.ts";
import { RealRunFinder } from "./run-finder.ts";
import { describeUnconfirmed } from "./unconfirmed.ts";

/** A property is given up after this many proposals for which no real run is found. */
const MAX_PROPOSALS = 4;

/**
 * Checks a scenario by lemmas alone. What they do not decide is reported as unknown.
 * @param request absent if the user has chosen the method.
 */
export const decideByLemmas = async (
  task: CheckTask,
  request?: LemmaRequest,
): Promise<InstanceResult> => {
  const findings = new LemmaFindings();
  findings.obstacle = obstacleToLemmas(task);
  try {
    if (findings.obstacle === null) await new LemmaCheck(task, findings, request).run();
  } catch (error) {
    if (error instanceof OutsideLocalGraphs) findings.obstacle = error.message;
    else if (error instanceof OutOfMemory) findings.stopped = "memory";
    else if (!(error instanceof Interrupted) || findings.stopped === null) throw error;
  }
  return findings.resultOf(task);
};

const aimOf = (property: CheckedProperty | null): string =>
  property === null
    ? "makes the model invalid"
    : `${isWitness(property) ? "meets" : "violates"} ${property.name}`;

class LemmaCheck {
  readonly #task: CheckTask;
  readonly #findings: LemmaFindings;
  readonly #request: LemmaRequest | undefined;
  readonly #pacer: Pacer;
  readonly #runs: RealRunFinder;
  readonly #builder: LocalSystemBuilder;
  readonly #replacesSearch: boolean;
  #phase = "taking random runs";
  #isPauseDue = false;
  #acceptedProofs = 0;

  constructor(task: CheckTask, findings: LemmaFindings, request: LemmaRequest | undefined) {
    const { instance, properties, options } = task;
    this.#task = task;
    this.#findings = findings;
    this.#request = request;
    this.#pacer = new Pacer(host, { ...searchSettingsOf(task), signal: task.signal });

    const tables = tablesOf(instance, readsHistory(instance, properties));
    this.#replacesSearch = options.fastest === true || request?.replacesSearch === true;
    const limited = this.#replacesSearch ? "racing" : "usual";
    const verification = options.verifyReductions === true ? "exhaustive" : limited;
    this.#builder = new LocalSystemBuilder(instance, { poll: this.#poll, verification });
    this.#runs = this.#metered(() => new RealRunFinder(tables));
    findings.runs = this.#runs;
  }

  async run(): Promise<void> {
    try {
      await this.#decide();
    } finally {
      this.#findings.localStates += this.#builder.unfinishedStates;
      // If the checker has chosen lemmas by itself, the user needs no explanation of why they left
      // a property open.
      if (this.#request === undefined) this.#explainOpenProperties();
    }
  }

  #explainOpenProperties(): void {
    const { stopped, violation, reasons, isOpen } = this.#findings;
    const open = this.#open;
    if (stopped !== null) {
      const growth = this.#builder.describeGrowth();
      const reason = `the proof was stopped while ${this.#phase}${growth === null ? "" : `; ${growth}`}`;
      for (const property of open) reasons.set(property, reason);
    }
    if (violation !== null) return;
    for (const property of this.#task.properties.filter(isOpen))
      if (!open.includes(property))
        this.#giveUp(property, "is not the target of the bug; --continue checks it too");
  }

  async #decide(): Promise<void> {
    const findings = this.#findings;
    const { tables } = this.#runs;
    for (const property of this.#open)
      if (!isDecidableByLemmas(property))
        this.#giveUp(
          property,
          `is of the kind ${property.definition.kind}, which only a search decides`,
        );

    await this.#runSteps(this.#simulate());
    for (const traitors of tables.coalitions) {
      await this.#decideFor(traitors);
      if (this.#isOver) return;
    }

    if (findings.violation === null && ![...findings.reasons.keys()].some(({ decides }) => decides))
      findings.notes = collectPassNotes(this.#task, this.#builder.calls, this.#runs);
    tables.obsolete.verify(null);
    for (const property of this.#open) findings.proved.add(property);
    findings.sampled = sampledPurity(tables);
    findings.hasEndedProofs = true;
    await this.#confirm();
  }

  async #confirm(): Promise<void> {
    const findings = this.#findings;
    const { tables } = this.#runs;
    findings.confirmations.push(confirmFaults(tables));
    if (this.#acceptedProofs === tables.coalitions.length)
      findings.confirmations.push({ technique: "lemmas", answer: "no-run" });
    if (tables.instance.scenario.countsVotes !== true || findings.violation !== null) return;

    const guards = findings.assumptions.filter(({ kind }) => kind === "votes-as-guards");
    const assumes = guards.length > 0 ? guards : await confirmUsage(this.#task, tables, null);
    if (assumes === null) findings.stopped = "interrupt";
    else findings.confirmations.push({ ...BUDGETS_ARE_USED, assumes });
  }

  /** The properties still to be decided. With a bug, only its target counts, unless `goOn`. */
  get #open(): readonly CheckedProperty[] {
    const { properties, options } = this.#task;
    return properties
      .filter(({ decides }) => decides || options.goOn)
      .filter(this.#findings.isOpen);
  }

  get #isOver(): boolean {
    const { obstacle, violation } = this.#findings;
    return obstacle !== null || (violation !== null && this.#task.options.goOn !== true);
  }

  *#simulate(): Generator<void, void> {
    const runs = this.#runs;
    const witnesses = this.#open.filter(isWitness);
    yield* runs.simulate(
      witnesses,
      () => runs.found.size === witnesses.length && this.#hasUsedScenario,
    );
    for (const witness of runs.found.keys()) this.#settle(witness);
  }

  /** Whether the runs so far have taken a step, and have used every budget. */
  get #hasUsedScenario(): boolean {
    const { hasMoved, tables } = this.#runs;
    const budgets = requiredBudgets(tables.instance).filter(({ amount }) => amount > 0);
    return hasMoved && budgets.every(({ pool }) => tables.environment.spent.has(pool));
  }

  /**
   * Settles or gives up each property that a run with these traitors may violate or meet. Unless
   * this ends the check, the properties that stay open are proved for this coalition.
   */
  async #decideFor(traitors: ReadonlySet<number>): Promise<void> {
    const findings = this.#findings;
    const { system, ...graphs } = await this.#buildSystem(traitors);
    this.#enter("searching for a proof", traitors);
    const prover = await this.#runPhase(() => new LemmaProver(system, this.#poll));
    const attempts = new Map<string | null, number>();
    const firstProposals = new Map<string | null, Proposal>();

    for await (const next of this.#candidatesOf(prover)) {
      const name = next.goal.property;
      const property = this.#open.find((open) => open.name === name) ?? null;
      this.#enter(`searching for a run that ${aimOf(property)}`, traitors);
      const proposal = await this.#runPhase(() =>
        proposedRunOf(this.#runs.tables, graphs, next.atoms),
      );
      await this.#runSteps(this.#runs.searchAmong(property, proposal));
      increase(attempts, name);
      if (!firstProposals.has(name)) firstProposals.set(name, next);

      const isFound = property !== null && this.#runs.found.has(property);
      if (isFound) this.#metered(() => this.#settle(property));
      if (this.#isOver) return;
      if (isFound || attempts.get(name) === MAX_PROPOSALS) prover.abandon(name);
      this.#enter("searching for a proof", traitors);
    }

    const { tables } = graphs;
    const pathsFor = (name: string | null) =>
      this.#metered(() => proposedPathsOf(graphs, firstProposals.get(name)!));
    for (const property of this.#open.filter(({ name }) => attempts.has(name))) {
      const run = describeUnconfirmed(tables, pathsFor(property.name));
      this.#giveUp(property, `may really be ${isWitness(property) ? "met" : "violated"}: ${run}`);
    }
    if (attempts.has(null)) {
      this.#metered(() => this.#runs.tables.obsolete.verify(null));
      const mayBeOfObsolete = graphs.built.invalidSteps.some(({ length }) => length > 0);
      if (mayBeOfObsolete && this.#builder.tryToSkipObsolete()) {
        findings.localStates -= graphs.built.localStates;
        return this.#decideFor(traitors);
      }

      const paths = pathsFor(null);
      const defect = describeProposedDefect(tables, this.#task.properties, paths);
      throw new OutsideLocalGraphs(`${defect}: ${describeUnconfirmed(tables, paths)}`);
    }

    this.#enter("checking the proof", traitors);
    const claimed = this.#open.map(({ name }) => name);
    const flaw = await this.#runPhase(() =>
      flawInProof(system, prover.proof(), this.#poll, claimed),
    );
    if (flaw === null) this.#acceptedProofs++;
    else findings.obstacle = `the checker rejects the proof: ${flaw}`;
  }

  async *#candidatesOf(prover: LemmaProver) {
    for (;;) {
      while (prover.advance()) if (this.#isPauseDue) await this.#pause();
      const candidate = prover.nextCandidate();
      if (candidate === null) return;
      yield candidate;
    }
  }

  async #buildSystem(traitors: ReadonlySet<number>) {
    const findings = this.#findings;
    this.#enter("building the local graphs", traitors);
    const built = await this.#runSteps(this.#builder.buildInSteps(traitors));
    findings.localStates += built.localStates;
    this.#poll();

    this.#enter("evaluating the properties on local states", traitors);
    // A witness that random runs have missed becomes a goal too: a proposal then leads to it, or a
    // proof shows that it is never met.
    const open = this.#open;
    const sought = open.map((one) => (isWitness(one) ? { ...one, outOfReach: true } : one));
    const settled = this.#task.properties.filter((one) => !open.includes(one));
    const goals = await this.#runPhase(() =>
      withPropertyGoals(
        this.#task.instance,
        built,
        sought,
        this.#poll,
        settled,
        !this.#replacesSearch,
      ),
    );
    for (const { property, reason } of goals.undecided)
      findings.reasons.set(
        open.find(({ name }) => name === property)!,
        reason,
      );
    if (this.#replacesSearch && goals.assumptions.length > 0)
      throw new OutsideLocalGraphs(
        `--fastest may not assume that ${assumptionText(goals.assumptions[0]!)}`,
      );
    findings.assumptions.push(...built.assumptions, ...goals.assumptions);
    const system = withHubs(goals.system, this.#poll);
    return { traitors, built, withGoals: goals.system, tables: this.#builder.calls.tables, system };
  }

  /** Names the phase that begins, for progress reports and in case a limit stops the check. */
  #enter(activity: string, traitors: ReadonlySet<number>): void {
    const { coalitions } = this.#runs.tables;
    const position = `${grouped(coalitions.indexOf(traitors) + 1)} of ${grouped(coalitions.length)}`;
    this.#phase = coalitions.length > 1 ? `${activity}, for coalition ${position}` : activity;
  }

  /** Records the run that was found for a property. A counterexample is shrunk and replayed. */
  #settle(property: CheckedProperty): void {
    const { properties } = this.#task;
    const findings = this.#findings;
    const { tables, starts, found } = this.#runs;
    // Reductions drop messages in flight, so `inboxEmpty` may be true here but in no real run.
    if (tables.observed.dependsOnInbox)
      return this.#giveUp(property, "is checked with an observation of inboxEmpty");

    const run = found.get(property)!;
    const isShown = property.decides && !isWitness(property) && findings.violation === null;
    const path = isShown ? shrinkPath(tables, run, starts[run.initial]!, property) : run;
    confirmPath(tables, property, path);
    const covers = ({ name }: Obligation): boolean => name === property.name;
    findings.confirmations.push({ technique: "countsVotes", answer: "run", covers });
    if (isShown) {
      const shown = { property, properties, minimal: false };
      const counterexample = counterexampleOf(replayerOf(tables, properties), path, shown);
      findings.violation = { property: property.name, counterexample };
    }
    findings.settled.add(property);
  }

  /** @param reason continues a sentence that starts with the property's name. */
  #giveUp(property: CheckedProperty, reason: string): void {
    const { model } = this.#task.instance;
    const source = locateProperty(model, declaredName(model, property.name));
    const subject = source === null ? property.name : `${property.name} (${source})`;
    this.#findings.reasons.set(property, `${subject} ${reason}`);
  }

  /** Runs a generator to its end, with a pause after each time slice. */
  async #runSteps<T>(steps: Generator<void, T>): Promise<T> {
    const meter = { isOver: () => this.#countWork(), work: 0 };
    for (;;) {
      if (this.#isPauseDue) await this.#pause();
      const step = runMetered(meter, () => steps.next());
      if (step.done === true) return step.value;
    }
  }

  /** Yields to the event loop, and then runs synchronous work, which a limit can still stop. */
  async #runPhase<T>(work: () => T): Promise<T> {
    await this.#pause();
    return this.#metered(work);
  }

  /** Yields to the event loop, without which no timer or message could abort the signal. */
  async #pause(): Promise<void> {
    this.#isPauseDue = false;
    await this.#request?.awaitTurn?.();
    await host.pause();
    this.#checkLimits();
    if (this.#findings.stopped !== null) throw new Interrupted("a limit was reached");
  }

  /** Runs code whose calls of the model count as work, and can therefore be stopped by a limit. */
  #metered<T>(work: () => T): T {
    return runMetered({ isOver: () => this.#countWork(), work: 0 }, work);
  }

  readonly #poll = (): void => {
    if (this.#countWork()) throw new Interrupted("a limit was reached");
  };

  /** Counts a unit of work, and returns whether a limit is reached. */
  #countWork(): boolean {
    const { limits, spent } = this.#task;
    const request = this.#request;
    const findings = this.#findings;
    findings.work = request === undefined ? findings.work + 1 : ++spent.work;
    if (findings.localStates > limits.maxStates || findings.work > (request?.maxWork ?? Infinity))
      findings.stopped ??= "states";

    // Measuring memory is slow, so the other limits are checked once in each time slice.
    if (findings.work === 1 || this.#pacer.shouldYield) {
      this.#isPauseDue = true;
      this.#checkLimits();
    }
    return findings.stopped !== null;
  }

  /** Starts a time slice: checks the signal, the time and the memory, and reports progress. */
  #checkLimits(): void {
    const { signal, onProgress } = runOptionsOf(this.#task);
    const findings = this.#findings;
    const pacer = this.#pacer;
    pacer.begin();
    findings.stopped ??= isAborted(signal) ? "interrupt" : pacer.exhausted(true);
    const counts = {
      states: findings.localStates + this.#builder.unfinishedStates,
      phase: this.#phase,
      generated: findings.work,
      depth: 0,
      frontier: 0,
    };
    onProgress?.({ ...counts, seconds: pacer.seconds, memory: host.memory() });
  }
}
