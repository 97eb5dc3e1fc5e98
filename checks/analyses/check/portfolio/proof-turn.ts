/**
 * Lets lemmas on symbolic graphs take the place of the search of a large Byzantine design, in every
 * kind of check. Unlike in a short turn, their verdict ends the search.
 */
import type { CheckReport } from "../../../results/report.ts";
import { ALREADY_DECIDED } from "../early-liveness.ts";
import { CROSS_CHECK_PHASE } from "../lemmas/symbolic/check.ts";
import { withProved } from "./partial-proof.ts";
import { Rival } from "./rival.ts";
import type { PortfolioPolicy, TimedSearch } from "./timed-search.ts";

/** Lemmas may take this many seconds, and this many more for each second of the search. */
const ALLOWANCE = { seconds: 4, perSecond: 1 / 4 };

export class ProofTurn implements PortfolioPolicy {
  readonly #search: TimedSearch;
  readonly #rival: Rival;

  constructor(search: TimedSearch) {
    this.#search = search;
    this.#rival = new Rival("lemmas", search, Infinity, { isOnlySymbolic: true });
  }

  async takeTurn(): Promise<void> {
    const search = this.#search;
    const rival = this.#rival;
    // A proof that only awaits its cross-check is about to end the search, and so does not wait for it.
    await rival.runWhile(
      () =>
        rival.seconds < ALLOWANCE.seconds + ALLOWANCE.perSecond * search.seconds ||
        rival.progress?.phase === CROSS_CHECK_PHASE,
    );
    if ((rival.violation ?? rival.pass) !== null) search.end.abort(ALREADY_DECIDED);
  }

  async conclude(searched: CheckReport): Promise<CheckReport> {
    // No proof replaces a counterexample, or an error of the model.
    if (searched.problem !== null || searched.verdict === "violated") return searched;
    if (searched.verdict !== "budget-exceeded" && !this.#search.end.signal.aborted) return searched;

    // A search that has filled its space leaves lemmas the rest of the time.
    if (searched.stopped === "states" || searched.stopped === "memory")
      await this.#rival.runWhile(() => true);
    const { violation, pass, report, evidence } = this.#rival;
    return (
      violation ??
      pass ??
      (report === null ? searched : withProved(searched, this.#search, report, evidence))
    );
  }

  stop(): void {
    this.#rival.stop();
  }
}
