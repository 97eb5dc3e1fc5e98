/**
 * The option `fastest` races lemmas against a long search. They run in a second process if the
 * caller offers one, and otherwise take turns with the search (`turns.ts`).
 *
 * Invariant: unless time or memory runs out, the verdict and the trace depend only on counts of
 * work, and never on which method ends first.
 * - A search that ends in time and within its head start is reported as if there were no lemmas.
 * - A pass by lemmas ends the race at once, since the search could only agree. But if it assumes
 *   just that nodes only count votes, the search goes on, since it may pass with no assumption.
 * - The search finds shorter traces. So a violation by lemmas wins only against a very long search,
 *   and only if it took less work than that search. If the search ends first, it waits to see that.
 * - If a limit stops the search, the report takes over what the lemmas have decided.
 */
import { host } from "../../../base/host/host.ts";
import { counted } from "../../../base/text.ts";
import { picked } from "../../../base/values.ts";
import { ReducedSearch } from "../../../engine/reductions/partial-order/reduced-search.ts";
import type { CheckingSearch } from "../../../engine/search/checking-search.ts";
import { assumptionText, listAssumptions } from "../../../results/assumptions.ts";
import type { Progress } from "../../../results/check-options.ts";
import type { CheckReport } from "../../../results/report.ts";
import { isAboutAllRuns } from "../caveats.ts";
import type { InternalCheckOptions, RaceTuning } from "../options.ts";
import { expectsViolation } from "../search.ts";
import type { CheckContext, CheckTask } from "../task.ts";
import { isDecidableByLemmas, obstacleToLemmas } from "./applicability.ts";
import { LemmaTurns } from "./turns.ts";

/** Checks the model by one method, and announces each search that this starts. */
export type CheckByOneMethod = (
  options: InternalCheckOptions,
  onSearch?: CheckContext["onSearch"],
) => Promise<CheckReport>;

const RACE_TUNING: RaceTuning = {
  delay: 1.5,
  headStart: 2 ** 19,
  ownTrace: 2 ** 24,
  perLemmaWork: 2 ** 11,
};
/** Converts the option `maxStates` into a limit on the work of lemmas. */
const TRANSITIONS_PER_STATE = 64;
/** A transition under partial-order reduction takes about as long as this many plain ones. */
const REDUCED_WEIGHT = 16;

export class LemmaRace {
  readonly #options: InternalCheckOptions;
  readonly #check: CheckByOneMethod;
  readonly #tuning: RaceTuning;
  readonly #endSearch = new AbortController();
  readonly #endLemmas = new AbortController();
  readonly #turns = new LemmaTurns();
  /** The task of the first search. Later searches may check variants of the scenario. */
  #task: CheckTask | null = null;
  #search: CheckingSearch | null = null;
  #earlierTransitions = 0;
  /** Resolves when the lemmas have ended; null until they start. */
  #running: Promise<void> | null = null;
  /** The work beyond which a result of lemmas no longer counts. */
  #maxWork: number;
  #memoryBeside = 0;
  #lemmas: CheckReport | null = null;
  #lemmaProgress: Progress | null = null;
  #hasAnnounced = false;

  constructor(options: InternalCheckOptions, check: CheckByOneMethod) {
    this.#options = options;
    this.#check = check;
    this.#tuning = options.raceTuning ?? RACE_TUNING;
    this.#maxWork = this.#workFor(TRANSITIONS_PER_STATE * (options.maxStates ?? Infinity));
  }

  async run(): Promise<CheckReport> {
    const since = host.now();
    try {
      const searched = await this.#check(
        { ...this.#options, signal: this.#signalOf(this.#endSearch), onProgress: this.#onProgress },
        (task, search) => {
          this.#task ??= task;
          this.#earlierTransitions = this.#transitions;
          this.#search = search;
        },
      );
      if (this.#transitions < this.#tuning.headStart && searched.stopped !== "time")
        return searched;
      return { ...(await this.#conclude(searched)), seconds: host.now() - since };
    } finally {
      this.#endLemmas.abort();
      this.#turns.advanceTo(Infinity);
    }
  }

  /** The work of all searches of the check so far, in plain transitions. */
  get #transitions(): number {
    const weight = this.#search instanceof ReducedSearch ? REDUCED_WEIGHT : 1;
    return this.#earlierTransitions + weight * (this.#search?.generated ?? 0);
  }

  #workFor(transitions: number): number {
    return Math.ceil(transitions / this.#tuning.perLemmaWork);
  }

  #signalOf({ signal }: AbortController): AbortSignal {
    return AbortSignal.any([signal, this.#options.signal ?? signal]);
  }

  /** Whether the search has run so long that a trace by lemmas may replace its shorter one. */
  get #mayTakeTrace(): boolean {
    const { goOn = false, counterexamples = 1 } = this.#options;
    return !goOn && counterexamples === 1 && this.#transitions >= this.#tuning.ownTrace;
  }

  get #haveLemmasWon(): boolean {
    if (this.#transitions < this.#tuning.headStart) return false;
    // With a bug, lemmas pass on its target alone, whereas a search also reports the other properties.
    if (this.#lemmas?.verdict === "holds-within-bounds")
      return this.#lemmas.properties.every(({ status }) => status !== "unknown");
    if (this.#lemmas?.verdict !== "violated") return false;
    return this.#mayTakeTrace && this.#lemmas.generated <= this.#workFor(this.#transitions);
  }

  /**
   * Whether the search may verify all that the lemmas assume. It tries only the votes of real runs,
   * and its limit for that grows with its size.
   */
  get #mayPassUnconditionally(): boolean {
    const assumptions = this.#lemmas?.assumed ?? [];
    return (
      assumptions.length > 0 &&
      assumptions.every(({ kind }) => kind === "only-counting" || kind === "run-with-single-votes")
    );
  }

  readonly #onProgress = (progress: Progress): void => {
    this.#options.onProgress?.(progress);
    if (this.#task === null) return;

    // The memory limit covers both processes, and the search must not suffer from the race.
    if (progress.memory + this.#memoryBeside > this.#task.limits.maxMemory) this.#endLemmas.abort();
    if (this.#haveLemmasWon && !this.#mayPassUnconditionally) return this.#endSearch.abort();

    const { elapsedSeconds } = this.#task.deadline;
    const isLong = this.#transitions >= this.#tuning.headStart;
    this.#turns.advanceTo(elapsedSeconds);
    if (elapsedSeconds >= this.#tuning.delay) this.#running ??= this.#runLemmas();
    if (isLong && this.#lemmas !== null && !this.#hasAnnounced) {
      this.#hasAnnounced = true;
      this.#options.onLemmas?.(this.#lemmas);
    }
  };

  async #conclude(searched: CheckReport): Promise<CheckReport> {
    const { verdict, stopped, problem } = searched;
    const hasFailed = verdict === "violated" || verdict === "invalid-model";
    // Lemmas may have cut short the verification of a pass, which would then carry an assumption.
    const isCutShort = verdict === "budget-exceeded" || this.#endSearch.signal.aborted;
    const isUndecided = isCutShort && !hasFailed && problem === null;

    if (hasFailed && this.#mayTakeTrace) await this.#finishLemmas(this.#workFor(this.#transitions));
    else if (!isUndecided) return searched;
    else if (stopped === "states") await this.#finishLemmas(Infinity);

    const lemmas = this.#lemmas;
    const isViolated = lemmas?.verdict === "violated";
    if (!isUndecided) return isViolated && this.#haveLemmasWon ? lemmas : searched;
    if (lemmas !== null && (isViolated || this.#haveLemmasWon)) return lemmas;

    const report = lemmas === null ? searched : withProved(searched, lemmas);
    // The last progress depends on timing, which must not show in a report of `maxStates`.
    const isUnfinished = lemmas?.stopped !== null && stopped !== "states";
    return isUnfinished ? this.#withLemmaProgress(report) : report;
  }

  /** Says how far the lemmas got, for each property that they might have decided. */
  #withLemmaProgress(report: CheckReport): CheckReport {
    if (this.#lemmaProgress === null) return report;
    const { phase, states } = this.#lemmaProgress;
    const reason =
      `the proof ran beside the search, and was stopped at ${counted(states, "local state")} while ` +
      `${phase}; --method lemmas gives them all the time and memory`;
    const names = new Set(
      this.#task!.properties.filter(isDecidableByLemmas).map(({ name }) => name),
    );
    const properties = report.properties.map((entry) =>
      entry.status === "unknown" && names.has(entry.name) ? { reason, ...entry } : entry,
    );
    return { ...report, properties };
  }

  /** Waits until the lemmas have ended, or have done this much work. */
  async #finishLemmas(work: number): Promise<void> {
    this.#maxWork = Math.min(this.#maxWork, work);
    this.#turns.advanceTo(Infinity);
    await (this.#running ?? this.#runLemmas());
  }

  async #runLemmas(): Promise<void> {
    const task = this.#task!;
    const deciding = task.properties.filter(({ decides }) => decides);
    if (expectsViolation(task.instance) || obstacleToLemmas(task) !== null) return;
    if (!deciding.some(isDecidableByLemmas)) return;
    try {
      this.#lemmas = (await this.#runBeside()) ?? (await this.#runInTurns());
    } catch {
      // Lemmas call the model in unreachable states. Whatever fails there, the search decides.
    }
  }

  async #runBeside(): Promise<CheckReport | undefined | null> {
    const options = {
      ...this.#lemmaOptions(({ memory }) => (this.#memoryBeside = memory)),
      maxMemory: (this.#task!.limits.maxMemory - host.memory()) / 2 ** 20,
    };
    const report = await this.#options.checkBeside?.(options);
    this.#memoryBeside = 0;
    return report;
  }

  async #runInTurns(): Promise<CheckReport | null> {
    if (this.#endLemmas.signal.aborted) return null;
    return this.#check({
      ...this.#lemmaOptions(),
      // In one process, lemmas give up once half of the remaining memory is used.
      maxMemory: (this.#task!.limits.maxMemory + host.memory()) / 2 / 2 ** 20,
      awaitTurn: this.#turns.awaitTurn,
    });
  }

  #lemmaOptions(onProgress?: (progress: Progress) => void): InternalCheckOptions {
    return {
      ...picked(this.#options, "scenario", "bug", "parameters", "properties", "goOn", "fastest"),
      ...picked(this.#options, "verifyReductions", "probeProperties"),
      method: "lemmas",
      // The search does not leave out what the scenario lists in `skip`, so lemmas must not either.
      implicitLemmas: false,
      maxLemmaWork: this.#maxWork,
      timeout: this.#task!.deadline.remainingSeconds,
      signal: this.#signalOf(this.#endLemmas),
      onProgress: (progress) => {
        this.#lemmaProgress = progress;
        onProgress?.(progress);
        if (progress.generated > this.#maxWork) this.#endLemmas.abort();
      },
    };
  }
}

/** Adds to the report of an unfinished search what lemmas have found out about its properties. */
const withProved = (searched: CheckReport, lemmas: CheckReport): CheckReport => {
  const obstacle = lemmas.skipped !== undefined && { reason: lemmas.skipped };
  const properties = searched.properties.map((entry, at) => {
    if (entry.status !== "unknown") return entry;
    const found = lemmas.properties[at] ?? entry;
    return found.status === "unknown" ? { ...obstacle, ...found } : found;
  });
  if (!lemmas.properties.some(isAboutAllRuns)) return { ...searched, properties };

  const assumed = listAssumptions([...(searched.assumed ?? []), ...(lemmas.assumed ?? [])]);
  return {
    ...searched,
    properties,
    fastest: [...(searched.fastest ?? []), "lemmas"],
    ...picked(lemmas, "sampled"),
    ...(assumed.length > 0 && { holdingAssumptions: assumed.map(assumptionText), assumed }),
  };
};
