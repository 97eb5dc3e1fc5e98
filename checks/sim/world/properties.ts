/** The properties of one run, and their evaluation between steps. */
import { detectAndSilencePromise } from "../../base/values.ts";
import { NO_UNCAUGHT_ERROR } from "../../results/constants.ts";
import { within } from "../kernel/context.ts";
import type { Incarnation } from "../kernel/interfaces.ts";
import { addLateFailure } from "../kernel/late-failures.ts";
import type { Monitor } from "../kernel/scheduler.ts";
import { TICK } from "../kernel/time.ts";
import { endsInUnwantedTimeout } from "../net/connect-timeouts.ts";
import type { QueryReading } from "../servers/queries.ts";
import { SkippedFailures } from "./failures.ts";

export interface Property {
  readonly name: string;
  readonly kind: "always" | "sometimes" | "eventually" | "linearizable" | "logs" | "races";
  /** The user's predicate; null for the kinds of property that are checked after the run. */
  readonly holds: (() => unknown) | null;
  /** Whether the predicate is ours, so that a trace shows neither its source nor its variables. */
  readonly isBuiltIn?: boolean;
  /** The properties whose checks rely on this one. Selecting any of them selects this one too. */
  readonly neededBy?: readonly string[];
}

/** Whether a selection of properties leaves out the built-in one for uncaught errors. */
export const excludesErrors = (only: readonly string[] | null): boolean =>
  only?.includes(NO_UNCAUGHT_ERROR) === false;

const afterCrash = (host: string, property: string): string =>
  `${host} violates "${property}" only after its crash, in a catch or finally block that no real ` +
  "process would run: change what properties observe only if host.isAlive";

export class Properties implements Monitor {
  /** The names of all declared properties, also of those that are not selected. */
  readonly declared: string[] = [];
  /** Whether it declares a property that hosts which achieve nothing cannot pass: any but `always`. */
  statesAchievement = false;
  /** The properties that are checked, in the order of declaration. */
  readonly selected: Property[] = [];
  /** The names of the `sometimes` properties (witnesses) that have been true in this run. */
  readonly met = new Set<string>();
  /** The witnesses that have been true since before the first step, and so have shown nothing. */
  readonly trueFromStart = new Set<string>();
  violated: string | null = null;
  readonly skipped: SkippedFailures;
  /**
   * Maps each property's name to what it read from real servers, such as PostgreSQL, in its latest
   * complete evaluation. The queries' results are kept only in a run that records a trace.
   */
  readonly readings = new Map<string, QueryReading>();
  /**
   * The name of the violated property, if this run is replayed to record a trace and the world has
   * a real server; otherwise null. If it is a liveness property, it is evaluated after every step,
   * so that the trace can show its query results.
   */
  watched: string | null = null;
  #isEvaluating = false;
  /** The invariants that have read a clock in their latest evaluation. */
  readonly #timed = new Set<Property>();
  /** The queries of the predicate that is being evaluated; null until it queries a real server. */
  #reading: QueryReading | null = null;
  readonly #observer: Incarnation;
  readonly #only: readonly string[] | null;
  /**
   * The name of a host that crashed in the middle of this step while all invariants still held;
   * otherwise null.
   *
   * The simulator stops such a host by throwing, so its `catch` and `finally` blocks still run,
   * unlike in a real crash. If an invariant fails later in the step, that is reported as a mistake
   * in the world, and not as a bug.
   */
  #crashed: string | null = null;

  /**
   * @param observer the process in which predicates run. Its clock never drifts or jumps.
   * @param only the names to check; null for all. Witnesses are always checked.
   */
  constructor(observer: Incarnation, only: readonly string[] | null) {
    this.#observer = observer;
    this.#only = only;
    this.skipped = new SkippedFailures(observer.run);
    observer.run.onMidStepCrash = (host: string) => {
      const invariantsHold = !this.selected.some((property) => this.#isViolatedInvariant(property));
      this.#crashed = invariantsHold ? host : null;
    };
  }

  /** Whether a search notes uncaught errors and goes on, since it looks for other properties. */
  get notesErrors(): boolean {
    const { rule } = this.skipped;
    return (rule === "all" || rule === "errors") && excludesErrors(this.#only);
  }

  /** The names of the `sometimes` properties. */
  get witnesses(): readonly string[] {
    return this.selected.filter(({ kind }) => kind === "sometimes").map(({ name }) => name);
  }

  /** Validates and declares a property. Returns whether this search checks it. */
  add(property: Property): boolean {
    const { name, kind, holds, neededBy = [] } = property;
    if (typeof name !== "string" || name === "")
      this.#observer.refuse(`w.${kind}: the first argument must be a name`);
    if (this.declared.includes(name) || name === NO_UNCAUGHT_ERROR)
      this.#observer.refuse(`two properties are named "${name}"`);
    if (!["linearizable", "logs", "races"].includes(kind) && typeof holds !== "function")
      this.#observer.refuse(`w.${kind}("${name}"): the second argument must be a function`);

    this.declared.push(name);
    this.statesAchievement ||= property.kind !== "always";
    const isSelected =
      kind === "sometimes" ||
      (this.#only?.some((only) => only === name || neededBy.includes(only)) ?? true);
    if (isSelected) this.selected.push(property);
    return isSelected;
  }

  check(): boolean {
    const { run } = this.#observer;
    if (run.uncaught !== null && !endsInUnwantedTimeout(run) && !this.skipped.trySkipUncaught())
      this.violated = NO_UNCAUGHT_ERROR;
    // The tables and rows that properties read may not exist before applications are set up.
    if (run.choices.isQuiet && run.now < run.setUpUntil) return this.violated === null;

    for (const property of this.selected) {
      const { name, kind } = property;
      if (this.#isViolatedInvariant(property)) this.#violate(name);
      else if (kind === "sometimes" && !this.met.has(name)) this.#checkWitness(property);
      if (kind === "eventually" && name === this.watched) this.evaluate(property, true);
      if (run.isSuspended) return this.violated === null;
    }

    if (this.#crashed !== null && this.violated !== null && run.uncaught === null)
      run.report(afterCrash(this.#crashed, this.violated), this.#crashed, null);
    this.#crashed = null;
    return this.violated === null && run.uncaught === null;
  }

  /** A predicate that queries a real server would suspend the run, and so is left to `check`. */
  checkUntil(time: number): void {
    const { run } = this.#observer;
    const { now, clockReads, clockReadAt } = run;
    if (this.#timed.size === 0 || time - TICK <= now) return;

    run.now = time - TICK;
    for (const property of this.#timed)
      if (!this.readings.has(property.name) && this.evaluate(property) === false)
        addLateFailure(run, property.name);
    Object.assign(run, { now, clockReads, clockReadAt });
  }

  #checkWitness(property: Property): void {
    const { run } = this.#observer;
    const { name } = property;
    const truth = this.evaluate(property);
    if (truth === false) this.trueFromStart.delete(name);
    if (truth !== true) return;

    if (run.steps === 0) this.trueFromStart.add(name);
    if (this.trueFromStart.has(name)) return;
    this.met.add(name);
    run.mix(this.met.size);
  }

  #isViolatedInvariant(property: Property): boolean {
    const { run } = this.#observer;
    const { name, kind, isBuiltIn } = property;
    if (kind !== "always" || this.skipped.has(name)) return false;

    const { clockReadAt } = run;
    run.clockReadAt = -1;
    const truth = this.evaluate(property);
    if (run.clockReadAt >= 0 && truth === true && !isBuiltIn) this.#timed.add(property);
    else this.#timed.delete(property);
    run.clockReadAt = Math.max(run.clockReadAt, clockReadAt);
    return truth === false;
  }

  #violate(name: string): void {
    if (this.violated !== null) return;
    const isGenuine = this.#crashed === null && this.#observer.run.problem === null;
    if (!isGenuine || !this.skipped.trySkip(name)) this.violated = name;
  }

  checkLiveness(isFinal: boolean): boolean {
    // No progress is due once an error has ended a host's process.
    if (this.skipped.has(NO_UNCAUGHT_ERROR)) return true;

    // If a host never started, a liveness property may be false for that reason alone. The search
    // is then reported as vacuous, not as violated.
    const { run } = this.#observer;
    const machines = [...run.machines.values()];
    if (isFinal && machines.some(({ main, hasStarted }) => main !== null && !hasStarted))
      return true;

    for (const property of this.selected) {
      const truth = property.kind !== "eventually" || this.evaluate(property);
      if (truth === true) continue;
      if (!isFinal || run.isSuspended) return false;

      this.violated = property.name;
      if (truth === null) run.assume({ kind: "blocked-goal", property: property.name });
      return false;
    }
    return true;
  }

  /**
   * While a property is being evaluated, returns the object that collects the results of its
   * queries to servers such as PostgreSQL. Returns null at other times.
   */
  reading(): QueryReading | null {
    return this.#isEvaluating
      ? (this.#reading ??= { isComplete: true, answers: new Map(), assumptions: [] })
      : null;
  }

  /**
   * Evaluates a predicate in the current state. Returns null if one of its queries to a real server
   * has no result. If it throws or returns no boolean, the world is reported as invalid.
   * @param mayThrow makes an exception return null. A liveness predicate that is evaluated early,
   * for a trace, may read state that does not exist yet.
   */
  evaluate({ name, holds }: Omit<Property, "kind">, mayThrow = false): boolean | null {
    const { run } = this.#observer;
    this.#isEvaluating = true;
    try {
      const value = holds === null || within(this.#observer, holds);
      if (typeof value === "boolean") return this.#reading?.isComplete === false ? null : value;
      const actual = detectAndSilencePromise(value) ? "a promise" : typeof value;
      run.report(`the property "${name}" must return a boolean, not ${actual}`, null, null);
    } catch (error) {
      if (mayThrow || this.#reading?.isComplete === false) return null;
      const stack = Error.isError(error) ? error : null;
      run.report(`the property "${name}" throws ${String(error)}`, null, stack);
    } finally {
      if (this.#reading?.isComplete) this.readings.set(name, this.#reading);
      this.#isEvaluating = false;
      this.#reading = null;
    }
    return true;
  }
}
