/**
 * The command `check` probes a search for an easy bug, gives simulation and then lemmas one short turn
 * if the search lasts, and shows the first verdict at once. The search goes on, for its exact counts
 * and its shortest trace.
 *
 * Invariant: another method's report never replaces that of a search which has finished.
 */
import { host } from "../../../base/host/host.ts";
import { picked } from "../../../base/values.ts";
import type { CheckReport } from "../../../results/report.ts";
import type { PortfolioServices } from "../options.ts";
import { pinnedResultOf } from "../pinned-result.ts";
import type { Rival } from "./rival.ts";
import {
  answerInFreedMemory,
  favouriteOf,
  giveShare,
  probe,
  rivalForOneTurn,
  rivalMethodsOf,
  stopRivalsAtMemoryLimit,
} from "./rivals.ts";
import type { PortfolioPolicy, TimedSearch } from "./timed-search.ts";
import { MAX_TURN_SECONDS, SHARES } from "./tuning.ts";

/** How often a search that waits for another process looks whether that process has ended. */
const POLL_SECONDS = 0.02;

export class ShortTurn implements PortfolioPolicy {
  readonly #search: TimedSearch;
  readonly #services: PortfolioServices;
  readonly #rivals: readonly Rival[];
  #answer: CheckReport | null = null;

  constructor(search: TimedSearch, services: PortfolioServices) {
    this.#services = services;
    this.#search = search;
    const { instance, options } = search.task;
    const isPinned = pinnedResultOf(instance.model, instance.scenarioName, options) !== null;
    const methods = isPinned ? [] : rivalMethodsOf(search);
    this.#rivals = methods.map((method) => rivalForOneTurn(method, search));
    for (const rival of this.#rivals) void rival.ended.then(() => this.#showAnswerOf(rival));
  }

  async takeTurn(): Promise<void> {
    const { task, tuning, seconds } = this.#search;
    stopRivalsAtMemoryLimit(this.#rivals, task);
    if (!(await probe(this.#search, this.#rivals))) return;

    for (const rival of this.#rivals) {
      if (rival.method === "lemmas" && seconds < tuning.shortTurnAfter) return;
      if (this.#answer === null && !rival.hasEnded) await this.#giveTurn(rival);
      if (!rival.hasEnded) return;
    }
  }

  async conclude(searched: CheckReport): Promise<CheckReport> {
    const { verdict, stopped, problem } = searched;
    if (verdict !== "budget-exceeded" || problem !== null) return searched;

    const answer =
      this.#answer ??
      (stopped === "memory" ? await answerInFreedMemory(this.#search, this.#rivals) : null);
    if (answer === null) return searched;
    if (stopped === "time" || stopped === "memory" || stopped === "heap")
      return { ...answer, answeredAfter: stopped };

    // A search that `maxStates` stops has one report on every machine, so it omits the answer.
    if (stopped !== "interrupt") return searched;
    const { method, property } = answer;
    const earlyAnswer = { method, property, ...picked(answer, "assumptions") };
    // A script must not take an interrupted check for a pass, so only a violation becomes the verdict.
    return answer.verdict === "violated"
      ? { ...answer, answeredAfter: stopped, earlyAnswer }
      : { ...searched, earlyAnswer };
  }

  stop(): void {
    for (const rival of this.#rivals) rival.stop();
  }

  #showAnswerOf({ violation, pass }: Rival): void {
    if (this.#answer !== null) return;
    this.#answer = violation ?? pass;
    if (this.#answer !== null) this.#services.onAnswer?.(this.#answer);
  }

  async #giveTurn(rival: Rival): Promise<void> {
    const { options, seconds, task, tuning } = this.#search;
    const { checkBeside } = this.#services;
    const hasFreeCore = options.workers !== 1;
    // Lemmas get a process even on one thread, so that they cannot fill the search's heap. The search
    // then waits for that process, for at most as long as it has run itself.
    if (checkBeside && rival.mayMove && (hasFreeCore || rival.method === "lemmas")) {
      rival.move(({ timeout = Infinity, ...beside }) =>
        checkBeside({ ...beside, timeout: Math.min(timeout, MAX_TURN_SECONDS) }, true),
      );
      const until = host.now() + (hasFreeCore ? 0 : seconds);
      while (rival.isBeside && host.now() < until) await host.pause(POLL_SECONDS);
    }

    const isUrgent = () =>
      seconds >= tuning.shortTurnAfter || rival.isInOpening || favouriteOf(task) === rival.method;
    await giveShare(rival, this.#search, () => (isUrgent() ? SHARES.favourite : SHARES.other));
    if (rival.seconds >= MAX_TURN_SECONDS) rival.stop();
  }
}
