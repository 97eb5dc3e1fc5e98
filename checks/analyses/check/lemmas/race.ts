/**
 * The option `fastest` races lemmas against a long search. They run in a second process if the
 * caller offers one, and otherwise take turns with the search.
 *
 * Invariant: unless time or memory runs out, the verdict and the trace depend only on counts of
 * work, and never on which method ends first.
 * - A search that ends within its head start is reported as if there were no lemmas.
 * - A pass by lemmas ends the race at once, since the search could only agree.
 * - The search finds shorter traces. So a violation by lemmas wins only against a very long search,
 *   and only if it took less work than that search. If the search ends first, it waits to see that.
 * - If a limit stops the search, the report takes over what the lemmas have decided.
 */
import { host } from "../../../base/host/host.ts";
import { picked } from "../../../base/values.ts";
import { ReducedSearch } from "../../../engine/reductions/partial-order/reduced-search.ts";
import type { CheckingSearch } from "../../../engine/search/checking-search.ts";
import type { Progress } from "../../../results/check-options.ts";
import type { CheckReport } from "../../../results/report.ts";
import { expectsViolation } from "../search.ts";
import type { CheckContext, CheckTask, InternalCheckOptions, RaceTuning } from "../task.ts";
import { isDecidableByLemmas, obstacleToLemmas } from "./applicability.ts";

/** Checks the model by one method, and announces each search that this starts. */
export type CheckByOneMethod = (
  options: InternalCheckOptions,
  onSearch?: CheckContext["onSearch"],
) => Promise<CheckReport>;

const RACE_TUNING: RaceTuning = { headStart: 2 ** 19, ownTrace: 2 ** 24, perLemmaWork: 2 ** 11 };
/**
 * With five nodes, the search's head start can take several seconds. The second process then starts
 * after this time, although its result counts only once the head start is over.
 */
const BESIDE_AFTER_SECONDS = 1.5;
/** A turn starts the lemmas afresh, so each must be much longer than the one before. */
const TURN_GROWTH = 4;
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
  /** The task of the first search. Later searches may check variants of the scenario. */
  #task: CheckTask | null = null;
  #search: CheckingSearch | null = null;
  #earlierTransitions = 0;
  /** The number of transitions at which lemmas start next; infinite if they run or have ended. */
  #nextTurn: number;
  #turn: Promise<void> = Promise.resolve();
  #checkBeside: InternalCheckOptions["checkBeside"];
  /** The work beyond which a result of lemmas no longer counts. */
  #maxWork: number;
  #memoryBeside = 0;
  #lemmas: CheckReport | null = null;

  constructor(options: InternalCheckOptions, check: CheckByOneMethod) {
    this.#options = options;
    this.#check = check;
    this.#tuning = options.raceTuning ?? RACE_TUNING;
    this.#nextTurn = this.#tuning.headStart;
    this.#checkBeside = options.checkBeside;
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
      if (this.#transitions < this.#tuning.headStart) return searched;
      return { ...(await this.#conclude(searched)), seconds: host.now() - since };
    } finally {
      this.#endLemmas.abort();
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

  get #mayTakeTrace(): boolean {
    const { goOn = false, counterexamples = 1 } = this.#options;
    return !goOn && counterexamples === 1 && this.#transitions >= this.#tuning.ownTrace;
  }

  get #isTurnDue(): boolean {
    if (this.#transitions >= this.#nextTurn) return true;
    const mayStartBeside = this.#checkBeside !== undefined && this.#nextTurn < Infinity;
    return mayStartBeside && this.#task!.deadline.elapsedSeconds >= BESIDE_AFTER_SECONDS;
  }

  get #haveLemmasWon(): boolean {
    if (this.#transitions < this.#tuning.headStart) return false;
    if (this.#lemmas?.verdict !== "violated")
      return this.#lemmas?.verdict === "holds-within-bounds";
    return this.#mayTakeTrace && this.#lemmas.generated <= this.#workFor(this.#transitions);
  }

  readonly #onProgress = (progress: Progress): void => {
    this.#options.onProgress?.(progress);
    if (this.#task === null) return;

    // The memory limit covers both processes, and the search must not suffer from the race.
    if (progress.memory + this.#memoryBeside > this.#task.limits.maxMemory) this.#endLemmas.abort();
    if (this.#haveLemmasWon) this.#endSearch.abort();
    else if (this.#isTurnDue) this.#startTurn(this.#workFor(this.#transitions));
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
    if (lemmas === null) return searched;
    const isViolated = lemmas.verdict === "violated";
    if (!isUndecided) return isViolated && this.#haveLemmasWon ? lemmas : searched;
    return isViolated || this.#haveLemmasWon ? lemmas : withProved(searched, lemmas);
  }

  /** Waits until the lemmas have ended, or have done this much work. */
  async #finishLemmas(work: number): Promise<void> {
    this.#maxWork = Math.min(this.#maxWork, work);
    await this.#turn;
    while (this.#nextTurn < Infinity) {
      this.#startTurn(this.#maxWork);
      await this.#turn;
    }
  }

  #startTurn(work: number): void {
    this.#nextTurn = Infinity;
    // Lemmas call the model in unreachable states. Whatever fails there, the search still decides.
    this.#turn = this.#takeTurn(Math.min(work, this.#maxWork)).catch(() => {});
  }

  async #takeTurn(work: number): Promise<void> {
    const task = this.#task!;
    const deciding = task.properties.filter(({ decides }) => decides);
    if (expectsViolation(task.instance) || obstacleToLemmas(task) !== null) return;
    if (!deciding.some(isDecidableByLemmas) || this.#endLemmas.signal.aborted) return;
    if (this.#checkBeside !== undefined) return this.#runBeside(this.#checkBeside);

    // Lemmas that can neither pass nor give the trace would only delay the search.
    const isLast = work >= this.#maxWork;
    const isUseful = isLast || this.#mayTakeTrace || deciding.every(isDecidableByLemmas);
    const report = isUseful ? await this.#check(this.#lemmaOptions(work)) : null;
    if (isLast || (report !== null && report.generated <= work)) this.#lemmas = report;
    else this.#nextTurn = TURN_GROWTH * this.#transitions;
  }

  async #runBeside(checkBeside: NonNullable<InternalCheckOptions["checkBeside"]>): Promise<void> {
    this.#lemmas = await checkBeside({
      ...this.#lemmaOptions(this.#maxWork),
      maxMemory: (this.#task!.limits.maxMemory - host.memory()) / 2 ** 20,
      onProgress: ({ generated, memory }) => {
        this.#memoryBeside = memory;
        if (generated > this.#maxWork) this.#endLemmas.abort();
      },
    });
    this.#memoryBeside = 0;
    this.#checkBeside = undefined;
    // If the second process could not run the check, lemmas take turns in this one.
    if (this.#lemmas === null) this.#nextTurn = this.#tuning.headStart;
  }

  #lemmaOptions(maxLemmaWork: number): InternalCheckOptions {
    const { deadline, limits } = this.#task!;
    return {
      ...picked(this.#options, "scenario", "bug", "parameters", "properties", "goOn", "fastest"),
      method: "lemmas",
      maxLemmaWork,
      timeout: deadline.remainingSeconds,
      // In one process, lemmas leave half of the remaining memory to the search.
      maxMemory: (limits.maxMemory + host.memory()) / 2 / 2 ** 20,
      signal: this.#signalOf(this.#endLemmas),
    };
  }
}

/** Adds to the report of an unfinished search what lemmas have found out about its properties. */
const withProved = (searched: CheckReport, lemmas: CheckReport): CheckReport => {
  const properties = searched.properties.map((entry, at) =>
    entry.status === "unknown" ? (lemmas.properties[at] ?? entry) : entry,
  );
  if (!lemmas.properties.some(({ status }) => status === "holds"))
    return { ...searched, properties };

  const lists = [searched.holdingAssumptions, lemmas.holdingAssumptions, lemmas.assumptions];
  const holdingAssumptions = [...new Set(lists.flatMap((list) => list ?? []))];
  return {
    ...searched,
    properties,
    fastest: [...(searched.fastest ?? []), "lemmas"],
    ...picked(lemmas, "sampled"),
    ...(holdingAssumptions.length > 0 && { holdingAssumptions }),
  };
};
