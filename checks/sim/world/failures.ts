/**
 * Lets a run go on past a failure. A run normally ends at its first failure, so a shallow bug that
 * occurs early in most runs would hide all deeper ones from a search for several failures, and an
 * uncaught error would hide the violation from a search for certain properties.
 *
 * Past a violated invariant, the run continues without checking it. Past an uncaught error, the
 * host's process exits, as in Node. It restarts only in a world that lets the host crash.
 */
import { inspect } from "node:util";
import { NO_UNCAUGHT_ERROR, QUICK_RESTART } from "../../results/constants.ts";
import { within } from "../kernel/context.ts";
import { faultsOf } from "../kernel/faults.ts";
import type { Run } from "../kernel/interfaces.ts";
import { kill } from "../kernel/lifecycle.ts";
import { throwSiteOf } from "../kernel/places.ts";

export interface RunFailure {
  /** Equal for two failures that count as the same. */
  readonly key: string;
  readonly property: string;
  /** The number of deviations that the run had taken when it failed. */
  readonly deviations: number;
  readonly uncaught: Run["uncaught"];
}

/**
 * The failures past which a run goes on: all, the uncaught errors, the first few, or all but the one
 * with a key.
 */
export type FailureRule = "all" | "errors" | number | { readonly until: string };

/** Describes the violation of a property in the current state of a run. */
export const currentFailure = ({ uncaught, choices }: Run, property: string): RunFailure => ({
  key: property === NO_UNCAUGHT_ERROR ? `${property} ${errorKey(uncaught)}` : property,
  property,
  deviations: choices.taken.length,
  uncaught,
});

/** Whether a failure is an uncaught error. An endless step is none, since each takes seconds. */
export const isUncaughtError = ({ property, uncaught }: RunFailure): boolean =>
  property === NO_UNCAUGHT_ERROR && uncaught?.isEndlessStep !== true;

/** Identifies an error by the place of its `throw`, or else by its text without numbers. */
const errorKey = (uncaught: Run["uncaught"]): string =>
  within(null, () => {
    // The watchdog interrupts a loop at any of its lines.
    if (uncaught?.isEndlessStep) return "endless step";
    const error = uncaught?.error;
    const isError = Error.isError(error);
    const site = isError ? throwSiteOf(error) : null;
    if (site !== null) return site;

    const text = inspect(isError ? error.message : error, { customInspect: false });
    return text.replaceAll(/-?\d[\d.]*/g, "#");
  });

/** A host that keeps throwing, as it may at each start, stays down after this many processes. */
const MAX_INCARNATIONS = 10;

export class SkippedFailures {
  rule: FailureRule = 0;
  /** The distinct failures past which the run has gone on, in their order. */
  readonly list: RunFailure[] = [];
  readonly #run: Run;

  constructor(run: Run) {
    this.#run = run;
  }

  has(property: string): boolean {
    return this.list.length > 0 && this.list.some((failure) => failure.property === property);
  }

  /** Records a violation in the current state if the run goes on past it, and returns whether so. */
  trySkip(property: string): boolean {
    const { rule, list } = this;
    // `w.races` compares whole runs, and applications may not be ready until their set-up is over.
    if (rule === 0 || this.#run.hasApps) return false;

    const failure = currentFailure(this.#run, property);
    if (list.some(({ key }) => key === failure.key)) return true;

    const goesOn = this.#allows(failure);
    if (goesOn) list.push(failure);
    return goesOn;
  }

  #allows(failure: RunFailure): boolean {
    const { rule, list } = this;
    if (typeof rule === "number") return list.length < rule;
    if (rule === "errors") return isUncaughtError(failure);
    return rule === "all" || rule.until !== failure.key;
  }

  /** If the run goes on past its uncaught error, ends the process that threw, and returns true. */
  trySkipUncaught(): boolean {
    const run = this.#run;
    const machine = run.machines.get(run.uncaught!.host.toLowerCase());
    if (!machine?.main || !this.trySkip(NO_UNCAUGHT_ERROR)) return false;

    run.uncaught = null;
    kill(machine, "exit", "exits with an uncaught error");

    const faults = faultsOf(run);
    if (faults.budgets.covers("crash", machine.name) && machine.incarnations < MAX_INCARNATIONS)
      faults.crash(machine, "crash", QUICK_RESTART);
    return true;
  }
}
