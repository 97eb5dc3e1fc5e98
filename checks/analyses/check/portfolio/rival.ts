/**
 * A *rival* checks the same scenario as the search, by another method. In the search's process it runs
 * only during a call of `runWhile`. In a process of its own it runs freely.
 */
import { host, watchTurn } from "../../../base/host/host.ts";
import { picked } from "../../../base/values.ts";
import type { Progress } from "../../../results/check-options.ts";
import type { CheckReport } from "../../../results/report.ts";
import { splitEvidence } from "../evidence/evidenced-report.ts";
import type { Standing } from "../evidence/ledger.ts";
import type { LemmaRequest, MethodRequest } from "../method-request.ts";
import type { InternalCheckOptions, PortfolioServices } from "../options.ts";
import type { TimedSearch } from "./timed-search.ts";
import type { RivalMethod } from "./tuning.ts";

const MIB = 2 ** 20;

/** Runs a check in another process, and resolves to null if that gives no report. */
type CheckBeside = (
  options: InternalCheckOptions,
) => ReturnType<NonNullable<PortfolioServices["checkBeside"]>>;

export class Rival {
  readonly method: RivalMethod;
  /** Resolves once the method has ended, or has been stopped. */
  readonly ended: Promise<void>;
  hasEnded = false;
  /** Null while the method runs, and if it has thrown or has been stopped. */
  report: CheckReport | null = null;
  /** The standings of the method's ledger, once it has a report. */
  evidence: readonly Standing[] = [];
  progress: Progress | null = null;
  /** The time that the method has taken in the search's process. */
  seconds = 0;
  hasMoved = false;
  readonly #search: TimedSearch;
  readonly #maxWork: number;
  readonly #ofLemmas: Pick<LemmaRequest, "isOnlySymbolic">;
  /** Aborts the method's current run. Unless the rival was stopped, a new run follows from the beginning. */
  #run = new AbortController();
  #isStopped = false;
  #checkBeside: CheckBeside | null = null;
  #overdueAt = Infinity;
  #resume = (): void => {};
  #onPause = (): void => {};

  constructor(
    method: RivalMethod,
    search: TimedSearch,
    maxWork: number,
    ofLemmas: Pick<LemmaRequest, "isOnlySymbolic"> = {},
  ) {
    this.#ofLemmas = ofLemmas;
    this.method = method;
    this.#search = search;
    this.#maxWork = maxWork;
    this.ended = this.#runToEnd()
      // Lemmas call the model in unreachable states. Whatever fails there, the search decides.
      .catch(() => null)
      .then((result) => {
        const { report = null, evidence = [] } = result ? splitEvidence(result) : {};
        this.report = report;
        this.evidence = evidence;
        this.hasEnded = true;
        this.#checkBeside = null;
        this.#onPause();
      });
  }

  /** Whether the method is running in a process of its own. */
  get isBeside(): boolean {
    return this.#checkBeside !== null;
  }

  /** Whether this is a simulation that has not yet had the time in which most bugs are found. */
  get isInOpening(): boolean {
    const isEarly = this.seconds < this.#search.tuning.opening;
    return this.method === "simulation" && isEarly && !this.hasEnded && !this.isBeside;
  }

  /** Whether the method is ready to get a process of its own, which it does at most once. */
  get mayMove(): boolean {
    return !this.hasMoved && !this.isInOpening;
  }

  /** The units of work that the method has done since it last started from the beginning. */
  get work(): number {
    return this.report?.generated ?? this.progress?.generated ?? 0;
  }

  get violation(): CheckReport | null {
    return this.report?.verdict === "violated" ? this.report : null;
  }

  /** The report, if all properties hold. With a bug, lemmas check only the one that it should break. */
  get pass(): CheckReport | null {
    const { report } = this;
    if (report?.verdict !== "holds-within-bounds") return null;
    return report.properties.every(({ status }) => status !== "unknown") ? report : null;
  }

  /**
   * Runs the method in this process for as long as it is due, unless the race has ended. It does
   * nothing while the method has a process of its own.
   * @param patience the most seconds between two pauses. Some phases of a method cannot pause. If such
   * a phase takes longer, the method is aborted, and starts again in a later turn. If a single call of
   * a rule takes that long, the method ends without a verdict.
   */
  async runWhile(isDue: () => boolean, patience = Infinity): Promise<void> {
    const { signal } = this.#search.end;
    while (isDue() && !this.hasEnded && !this.isBeside && !signal.aborted) {
      const since = host.now();
      this.#overdueAt = since + patience;
      await watchTurn(this, patience, this.#runSlice);
      this.seconds += host.now() - since;
    }
  }

  /** Starts the method again in a process of its own. If that process fails, the method returns here. */
  move(checkBeside: CheckBeside): void {
    if (this.hasEnded) return;
    this.hasMoved = true;
    this.#checkBeside = checkBeside;
    this.#abortRun();
  }

  stop(): void {
    this.#isStopped = true;
    this.#abortRun();
  }

  readonly #runSlice = (): Promise<void> =>
    new Promise((resolve) => {
      this.#onPause = resolve;
      this.#resume();
    });

  #abortRun(): void {
    this.#run.abort();
    this.#resume();
  }

  async #runToEnd(): Promise<CheckReport | null> {
    for (;;) {
      this.#run = new AbortController();
      this.progress = null;
      if (!this.isBeside) await this.#awaitTurn();
      const { signal } = this.#run;
      const report = signal.aborted ? null : await this.#check();
      if (this.#isStopped) return null;
      if (report !== null && (!signal.aborted || report.verdict === "violated")) return report;
    }
  }

  async #check(): Promise<CheckReport | null> {
    const { task, check } = this.#search;
    const { maxMemory } = task.limits;
    if (this.#checkBeside === null)
      return check({
        ...this.#optionsWith({ ...this.#request, awaitTurn: this.#awaitTurn }),
        // In one process, a rival gives up once half of the remaining memory is used.
        maxMemory: (maxMemory + host.memory()) / 2 / MIB,
      });

    this.#overdueAt = Infinity;
    const report = await this.#checkBeside({
      ...this.#optionsWith(this.#request),
      maxMemory: (maxMemory - host.memory()) / MIB,
    });
    this.#checkBeside = null;
    return report;
  }

  readonly #awaitTurn = async (): Promise<void> => {
    if (this.#run.signal.aborted) return;
    await new Promise<void>((resolve) => {
      this.#resume = resolve;
      this.#onPause();
    });
  };

  get #request(): MethodRequest {
    const maxWork = this.#maxWork;
    return this.method === "lemmas"
      ? { method: "lemmas", maxWork, replacesSearch: true, ...this.#ofLemmas }
      : { method: "simulation", maxWork };
  }

  #optionsWith(request: MethodRequest): InternalCheckOptions {
    const { options, task } = this.#search;
    const run = this.#run;
    return {
      ...picked(options, "scenario", "bug", "parameters", "properties", "goOn", "fastest"),
      ...picked(options, "verifyReductions", "probeProperties"),
      ...(this.method === "simulation" && { reduce: false }),
      request,
      withEvidence: true,
      timeout: task.deadline.remainingSeconds,
      signal: this.#search.signalOf(run),
      onProgress: (progress) => {
        // Progress without a phase is that of a search which verifies the rival's result.
        if (progress.phase !== undefined) this.progress = progress;
        if (host.now() > this.#overdueAt) run.abort();
      },
    };
  }
}
