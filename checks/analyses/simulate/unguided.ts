/** Unguided simulation: runs and checks the random schedules of one seed, one at a time. */
import { areEqual, increase } from "../../base/collections.ts";
import type { Deadline } from "../../base/deadline.ts";
import { host } from "../../base/host/host.ts";
import { Pacer } from "../../base/pacer.ts";
import { Random } from "../../base/random.ts";
import type { RunState } from "../../engine/evaluation/state-checker.ts";
import { isRetransmitting } from "../../engine/states/quiescence.ts";
import type { Instance } from "../../model/instance.ts";
import { type CheckedProperty, isViolation } from "../../model/properties/checked-property.ts";
import { MAX_COUNTED_STATES } from "../../results/constants.ts";
import type { SimulateOptions, SimulateReport } from "../../results/simulate-report.ts";
import { firedBy } from "../../semantics/traces/counterexample.ts";
import { unfiredRules } from "../check/coverage.ts";
import { noCounts, type SampledRuns, SimulatedProperties } from "./coverage.ts";
import { drawSchedule } from "./draw.ts";
import type { FailingSchedule } from "./failing-schedule.ts";
import { SimulationLimits } from "./limits.ts";
import { isLivenessProperty, LivenessChecker } from "./liveness.ts";
import { countFaultsAndLies, explainLasso, explainPath } from "./shrink.ts";
import { raiseSpending, recordSpending } from "./spending.ts";
import { endsRun, PathWalker, type WalkedPath } from "./walker.ts";

export class UnguidedSimulation {
  readonly properties: SimulatedProperties;
  readonly #instance: Instance;
  #walker: PathWalker | null = null;

  constructor(instance: Instance, options: SimulateOptions) {
    this.properties = new SimulatedProperties(instance, options);
    this.#instance = instance;
  }

  /** The run that was being played last, in which the model may have failed; null if none. */
  get latestRun(): FailingSchedule | null {
    const path = this.#walker?.latestPath ?? null;
    return path && { tables: this.#walker!.tables, path };
  }

  /**
   * Runs random schedules until a property is violated or a limit is reached. Each schedule has its
   * own PRNG stream.
   */
  async sample(
    { seed, runs, steps }: Omit<SimulateReport["random"], "done">,
    { maxMemory = Infinity, signal, onRuns }: SimulateOptions,
    deadline: Deadline,
  ): Promise<SampledRuns> {
    const timeout = deadline.remainingSeconds;
    const pacer = new Pacer(host, { timeout, maxMemory: maxMemory * 2 ** 20, signal });
    const limits = new SimulationLimits(pacer);
    const schedules = limits.run(() => {
      this.#walker = new PathWalker(this.#instance, this.properties.all);
      return new Schedules(this.#walker, limits);
    });
    if (schedules === null) return { counts: noCounts(), stopped: limits.stopped, explain: null };

    const { counts } = schedules;
    let explain: SampledRuns["explain"] = null;
    while (explain === null && counts.schedules < runs && limits.stopped === null) {
      if (pacer.shouldYield) {
        onRuns?.(counts.schedules, pacer.seconds);
        if (!(await limits.pause())) break;
      }
      explain = schedules.play(new Random(seed, counts.schedules + 1), steps);
    }

    schedules.completeCounts();
    this.properties.countRefinements(counts);
    return { counts, stopped: limits.stopped, explain };
  }
}

/** Plays the schedules of a simulation, and counts what they cover. */
class Schedules {
  readonly counts = noCounts();
  readonly #walker: PathWalker;
  readonly #liveness: readonly LivenessChecker[];
  readonly #limits: SimulationLimits;
  readonly #visited = new Set<string>();
  /**
   * For each rule id, the number of visited states in which the rule is enabled but has no effect.
   */
  readonly #stutters: number[] = [];

  constructor(walker: PathWalker, limits: SimulationLimits) {
    const { instance, properties } = walker;
    this.#walker = walker;
    this.#liveness = properties
      .filter((property) => property.decides && isLivenessProperty(property))
      .map((property) => new LivenessChecker(this.#walker, property));
    this.#limits = limits;
    for (const { rule } of unfiredRules(instance)) this.counts.rules.set(rule, 0);
  }

  /**
   * Adds the numbers of distinct states and of stuttering steps to `counts`. Call this once, after
   * the last schedule.
   */
  completeCounts(): void {
    this.counts.states = this.#visited.size;
    for (const [id, { rule }] of this.#walker.tables.steps.coverage.rules.entries())
      increase(this.counts.rules, rule, this.#stutters[id] ?? 0);
  }

  /**
   * Runs one random schedule, which prefers unvisited states. A schedule that a time or memory
   * limit aborts is not counted.
   * @returns a function that builds the counterexample, or null if nothing is violated.
   */
  play(random: Random, steps: number): SampledRuns["explain"] {
    const walker = this.#walker;
    let violated: CheckedProperty | undefined;
    const met = new Set<CheckedProperty>();
    const stopWhen = (moment: RunState): boolean => {
      const settled = walker.checker.settledProperties(moment);
      for (const property of settled) if (!isViolation(property)) met.add(property);
      this.#countState(moment);
      violated = settled.find(endsRun);
      return violated !== undefined;
    };
    const isKnown = (columns: readonly number[]): boolean => this.#visited.has(columns.join());
    const path = this.#limits.run(() => drawSchedule(walker, { random, steps }, stopWhen, isKnown));
    if (path === null) return null;

    this.counts.schedules++;
    this.#countPath(path, met);
    let violatedLiveness: LivenessChecker | undefined;
    for (const checker of this.#liveness) {
      const results = checker.resultsAlong(path, this.counts.triggered);
      if (results.some((result) => result !== null)) this.counts.decided.add(checker.property.name);
      if (results.includes("violated")) violatedLiveness ??= checker;
    }

    const property = violated;
    if (property !== undefined) return () => explainPath(walker, path, property);
    return violatedLiveness === undefined
      ? null
      : () => explainLasso(walker, path, violatedLiveness);
  }

  /**
   * Counts a visited state. At the first visit, also counts as covered the rules that are enabled
   * there but change nothing, since random runs never take such steps. Synchronous models have no
   * such steps: every step at least passes the turn to the next node.
   */
  #countState(moment: RunState): void {
    const walker = this.#walker;
    const { columns, moves } = moment;
    this.counts.hasSeenQuiescence ||=
      walker.mayEndIn(moment) && !isRetransmitting(walker.tables, columns);

    const { size } = this.#visited;
    if (size >= MAX_COUNTED_STATES) return;
    this.#visited.add(columns.join());
    const isNew = this.#visited.size > size;
    if (!isNew || walker.instance.inRounds) return;

    this.#countRules(moves.filter((move) => areEqual(columns, move.columns)));
    walker.stepper.countStuttering(this.#stutters);
  }

  #countPath(path: WalkedPath, met: ReadonlySet<CheckedProperty>): void {
    const walker = this.#walker;
    const counts = this.counts;
    const length = walker.lengthOf(path);
    increase(counts.lengths, length);
    counts.steps += length;
    counts.faultsAndLies += countFaultsAndLies(path);
    if (walker.mayEndIn(path.moments.at(-1)!)) counts.ended++;
    for (const { name } of met) increase(counts.witnesses, name);

    const { environment, cells } = walker.tables;
    const { left } = environment.value(path.moments.at(-1)!.columns[cells.length]!);
    recordSpending(counts.spending, walker.instance, left);
    for (const { spends = [] } of path.moves)
      for (const pool of spends) raiseSpending(counts.spending, pool, 1);

    if (!walker.instance.inRounds) return this.#countRules(path.moves);
    // To count the rules of a synchronous run, replay it: memoised transitions do not record them.
    for (const step of walker.traceOf(path).steps)
      for (const { rule } of [step, ...step.reads]) if (rule !== null) increase(counts.rules, rule);
  }

  #countRules(moves: RunState["moves"]): void {
    for (const { action } of moves) {
      const event = firedBy(this.#walker.tables, action);
      if (event !== null && event.written !== null) increase(this.counts.rules, event.name);
    }
  }
}
