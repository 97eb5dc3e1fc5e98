/**
 * The option `fastest` races guided simulation and lemmas against a search that is not tiny. The first
 * method with a verdict ends the race, so the trace and the method may differ between runs.
 *
 * - If a pass by lemmas assumes just that nodes only count votes, the search goes on, since it may
 *   pass with no assumption.
 * - If a limit stops the search, the report takes over what the rivals have decided. After `maxStates`
 *   they first use up their own limits on work, so that the verdict is the same on every machine.
 */
import { host } from "../../../base/host/host.ts";
import type { CheckReport } from "../../../results/report.ts";
import { ALREADY_DECIDED } from "../early-liveness.ts";
import type { PortfolioServices } from "../options.ts";
import { withLemmaProgress, withProved } from "./partial-proof.ts";
import { Rival } from "./rival.ts";
import {
  answerInFreedMemory,
  favouriteOf,
  giveShare,
  probe,
  rivalMethodsOf,
  stopRivalsAtMemoryLimit,
} from "./rivals.ts";
import type { PortfolioPolicy, TimedSearch } from "./timed-search.ts";
import { type RivalMethod, SHARES } from "./tuning.ts";

/** The length of a rival's turn after the search has stopped. */
const TURN_SECONDS = 0.05;

export class MethodRace implements PortfolioPolicy {
  readonly #search: TimedSearch;
  readonly #services: PortfolioServices;
  readonly #rivals: readonly Rival[];
  readonly #favourite: RivalMethod | null;
  readonly #lemmas: Rival | undefined;
  #hasAnnounced = false;

  constructor(search: TimedSearch, services: PortfolioServices) {
    const { tuning, task } = search;
    const maxWork = Math.ceil(tuning.workPerState * task.limits.maxStates);
    this.#search = search;
    this.#services = services;
    this.#favourite = favouriteOf(task);
    this.#rivals = rivalMethodsOf(search).map((method) => new Rival(method, search, maxWork));
    this.#lemmas = this.#rivals.find(({ method }) => method === "lemmas");
    for (const rival of this.#rivals) void rival.ended.then(() => this.#onEnd(rival));
  }

  async takeTurn(): Promise<void> {
    stopRivalsAtMemoryLimit(this.#rivals, this.#search.task);
    if (!(await probe(this.#search, this.#rivals)) || this.#answer !== null) return;

    this.#moveRivals();
    for (const rival of this.#rivals)
      await giveShare(rival, this.#search, () => this.#shareOf(rival));
  }

  async conclude(searched: CheckReport): Promise<CheckReport> {
    const { verdict, stopped, problem } = searched;
    if (problem !== null) return searched;
    // The rival that has ended the race may have cut short the verification of the search's result, so
    // a rival's report is preferred. But no proof replaces a counterexample.
    if (this.#search.end.signal.aborted)
      return this.#violation ?? (verdict === "violated" ? searched : this.#answer!);
    if (verdict !== "budget-exceeded") return searched;

    if (stopped === "states") await this.#finishRivals();
    const answer =
      this.#answer ??
      (stopped === "memory" ? await answerInFreedMemory(this.#search, this.#rivals) : null);
    return answer ?? this.#withPartialProof(searched);
  }

  stop(): void {
    for (const rival of this.#rivals) rival.stop();
  }

  /** A proof may rest on a false assumption, whereas a counterexample has been replayed. */
  get #answer(): CheckReport | null {
    return this.#violation ?? this.#lemmas?.pass ?? null;
  }

  get #violation(): CheckReport | null {
    return this.#rivals.find(({ violation }) => violation !== null)?.violation ?? null;
  }

  /**
   * Ends the race at a rival's verdict. If the search must go on, as for further counterexamples, the
   * rival's report is only shown.
   */
  #onEnd({ method, report, violation, pass }: Rival): void {
    const { end, options } = this.#search;
    const { goOn = false, counterexamples = 1 } = options;
    if (violation ? !goOn && counterexamples === 1 : pass && !assumesOnlyCounting(pass))
      return end.abort(ALREADY_DECIDED);

    const news = method === "lemmas" ? report : violation;
    if (news === null || this.#hasAnnounced || end.signal.aborted) return;
    this.#hasAnnounced = true;
    this.#services.onAnswer?.(news);
  }

  #shareOf({ method }: Rival): number {
    const favourite = this.#rivals.some(({ isInOpening }) => isInOpening)
      ? "simulation"
      : this.#favourite;
    return method === favourite ? SHARES.favourite : SHARES.other;
  }

  /**
   * Gives each rival a process, if there is a second core. Only the favourite's process has the
   * search's priority.
   */
  #moveRivals(): void {
    const { checkBeside } = this.#services;
    if (checkBeside === undefined || this.#search.options.workers === 1) return;

    for (const rival of this.#rivals.filter(({ mayMove }) => mayMove))
      rival.move((options) => checkBeside(options, rival.method === this.#favourite));
  }

  /** Lets the rivals take turns until one has an answer, or all have ended. */
  async #finishRivals(): Promise<void> {
    const isOver = () => this.#answer !== null || this.#rivals.every(({ hasEnded }) => hasEnded);
    this.#moveRivals();
    while (!isOver()) {
      for (const rival of this.#rivals) {
        const until = rival.seconds + TURN_SECONDS;
        await rival.runWhile(() => rival.seconds < until);
      }
      if (this.#rivals.every(({ hasEnded, isBeside }) => hasEnded || isBeside))
        await host.pause(TURN_SECONDS);
    }
  }

  #withPartialProof(searched: CheckReport): CheckReport {
    const { report: proof = null, evidence = [], progress = null } = this.#lemmas ?? {};
    const report = proof === null ? searched : withProved(searched, this.#search, proof, evidence);
    // How far lemmas got depends on timing, but a stop at `maxStates` must be reproducible.
    if (progress === null || proof?.stopped === null || searched.stopped === "states")
      return report;
    return withLemmaProgress(report, this.#search.task, progress);
  }
}

/**
 * Whether the search may verify all that a pass by lemmas assumes. It tries only the votes of real
 * runs, and its limit for that grows with its size.
 */
const assumesOnlyCounting = ({ assumed = [] }: CheckReport): boolean =>
  assumed.length > 0 &&
  assumed.every(({ kind }) => kind === "only-counting" || kind === "run-with-single-votes");
