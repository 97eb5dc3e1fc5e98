/** Runs the search of a check, times it, and lets other methods take turns with it. */
import { host } from "../../../base/host/host.ts";
import type { CheckingSearch } from "../../../engine/search/checking-search.ts";
import type { CheckReport } from "../../../results/report.ts";
import { splitEvidence } from "../evidence/evidenced-report.ts";
import type { Standing } from "../evidence/ledger.ts";
import type { InternalCheckOptions } from "../options.ts";
import type { CheckContext, CheckTask } from "../task.ts";
import { PORTFOLIO_TUNING, type PortfolioTuning, type RivalMethod } from "./tuning.ts";

/** Checks the model by one method, and calls `onSearch` whenever that starts a search. */
export type CheckByOneMethod = (
  options: InternalCheckOptions,
  onSearch?: CheckContext["onSearch"],
) => Promise<CheckReport>;

/** Decides when simulation and lemmas run, and which method's report a check returns. */
export interface PortfolioPolicy {
  /** Called between the search's time slices, once its head start is over. The search waits. */
  takeTurn(): Promise<void>;
  conclude(searched: CheckReport): Promise<CheckReport>;
  stop(): void;
}

export class TimedSearch {
  readonly options: InternalCheckOptions;
  readonly check: CheckByOneMethod;
  readonly tuning: PortfolioTuning;
  readonly end = new AbortController();
  /** The standings of the search's ledger, once it has ended. */
  evidence: readonly Standing[] = [];
  /** The seconds for which the search had run when it last paused, without its waits for others. */
  seconds = 0;
  readonly #cpuAtStart = host.cpuSeconds();
  #task: CheckTask | null = null;
  #search: CheckingSearch | null = null;

  /** @param tried the methods that have had their turn before the search. */
  constructor(
    options: InternalCheckOptions,
    check: CheckByOneMethod,
    tried: readonly RivalMethod[] = [],
  ) {
    this.options = options;
    this.check = check;
    const tuning = { ...PORTFOLIO_TUNING, ...options.tuning?.portfolio };
    this.tuning = {
      ...tuning,
      methods: tuning.methods.filter((method) => !tried.includes(method)),
    };
  }

  /** @param takeTurn called between time slices, from the end of the head start until a violation. */
  async run(takeTurn: () => Promise<void>): Promise<CheckReport> {
    let resumedAt = host.now();
    const onSlice = async (): Promise<void> => {
      this.seconds += host.now() - resumedAt;
      await this.options.onSlice?.();
      if (this.#isOpen && this.#isPastHeadStart) await takeTurn();
      resumedAt = host.now();
    };
    const signal = this.signalOf(this.end);
    const options = { ...this.options, signal, onSlice, withEvidence: true } as const;
    const result = await this.check(options, (task, search) => {
      this.#task ??= task;
      this.#search = search;
    });
    this.#search = null;

    const { report, evidence } = splitEvidence(result);
    this.evidence = evidence;
    return report;
  }

  /** The number of states that the running search has stored. */
  get states(): number {
    return this.#search?.found.size ?? 0;
  }

  /** False if another method, such as composition, has checked the scenario instead. */
  get hasStarted(): boolean {
    return this.#task !== null;
  }

  /** The task of the first search. Later searches may check variants of the scenario. */
  get task(): CheckTask {
    return this.#task!;
  }

  /** Returns a signal that aborts with the given controller, or with the signal of the check. */
  signalOf({ signal }: AbortController): AbortSignal {
    return AbortSignal.any([signal, this.options.signal ?? signal]);
  }

  get #isOpen(): boolean {
    return this.#search?.stopped === null && !this.#search.monitor.hasSeenEnough;
  }

  /** CPU time counts too, so that a busy machine does not make a tiny search look long. */
  get #isPastHeadStart(): boolean {
    return Math.min(this.seconds, host.cpuSeconds() - this.#cpuAtStart) >= this.tuning.headStart;
  }
}
