/**
 * Decides what needs one site of a model's rules. Its mutant is searched in the small scenarios, then
 * sampled in the large ones, then given to lemmas if they have decided the user's scenario, and then
 * searched in the trials, until it is violated or vacuous in one.
 */
import type { Model } from "../../../models/language/protocol.ts";
import type { Deadline } from "../../base/deadline.ts";
import { nonEmptyTexts } from "../../base/text.ts";
import type { MutationSite } from "../../model/mutant.ts";
import { type Baselines, effortAgainst, type MutationBaseline, SAMPLE_WORK } from "./baselines.ts";
import { briefSampleOf, checkWithin } from "./bounded-check.ts";
import { failureOfMutant, type MutantFinding, OUTGROWN, survivalOf } from "./finding.ts";

/** The work of a mutant's brief sample of the user's scenario, if its search does not finish. */
const OWN_WORK = SAMPLE_WORK / 2;
/**
 * The most other scenarios in which one mutant gets a brief sample. With less than such a share of the
 * work, a sample of a large model may end before its first run does.
 */
const MAX_BRIEF_SAMPLES = 4;

const NO_RESTART = "no node restarts in the scenarios that were used";

/** If a mutant has different outcomes in its scenarios and trials, the first in this list is reported. */
const PRECEDENCE: readonly MutantFinding["outcome"][] = [
  "unnoticed",
  "undecided",
  "invalid",
  "vacuous",
  "progress",
  "unneeded",
];

/**
 * Whether a site's mutant may behave differently in a baseline's check. If it would have computed the
 * correct value in every rule call, then its check has the same states, or the same random runs.
 */
const mayDiffer = ({ kind, report, reached }: MutationBaseline, site: MutationSite): boolean => {
  if (site.kind !== "durable") return (reached.get(site.id) ?? 0) > 0;
  if (kind !== "complete") return true;
  return report.coverage!.actions.some(({ action, times }) => action === "restart" && times > 0);
};

export class MutantJudge {
  readonly #site: MutationSite;
  readonly #build: () => Promise<Model | null>;
  readonly #baselines: Baselines;
  readonly #deadline: Deadline;
  #mutant: Promise<Model | null> | undefined;
  /** What the checks so far have shown, none of which has refuted the mutant. */
  #survivals: MutantFinding[] = [];

  /** @param build builds the site's mutant. It is not called if no baseline needs that. */
  constructor(
    site: MutationSite,
    build: () => Promise<Model | null>,
    baselines: Baselines,
    deadline: Deadline,
  ) {
    this.#site = site;
    this.#build = build;
    this.#baselines = baselines;
    this.#deadline = deadline;
  }

  /** Takes the checks that refute most mutants at little cost. Returns null if they do not. */
  async refute(): Promise<MutantFinding | null> {
    return (await this.#search()) ?? (await this.#sample());
  }

  /** Takes the other checks, after `refute` has returned null. */
  async finish(): Promise<MutantFinding> {
    const refutation = await this.#prove();
    if (refutation !== null) return refutation;
    if (this.#worst().outcome === "invalid") return this.#worst();

    const open = this.#survivals.find(({ outcome }) => outcome === "undecided");
    const unfinished =
      open &&
      `its ${open.scenario === this.#baselines.proof?.scenario ? "proof" : "search"} of ${open.scenario} did not finish`;
    const beyond = await this.#tryTrials();
    if (beyond !== null) return { ...beyond, ...(unfinished && { reason: unfinished }) };
    return this.#conclude(unfinished);
  }

  async #search(): Promise<MutantFinding | null> {
    const { searches, partial } = this.#baselines;
    for (const baseline of this.#differing(searches)) {
      const checked = await this.#check(baseline);
      const failure = failureOfMutant(checked, baseline);
      if (refutes(failure)) return failure;

      // An overflow in one scenario does not excuse the properties that miss the slip in another.
      if (failure !== null) this.#survivals.push(failure);
      else if (this.#worst().outcome !== "unnoticed")
        this.#survivals.push({
          ...survivalOf(checked!, baseline, this.#site),
          scenario: baseline.scenario,
        });
    }
    if (partial === undefined) return null;

    // A search that cannot finish is the costliest check, and finds little that random runs miss. It
    // is for a mutant that no other search has tried, which may have few states, or that may overflow.
    const isWanted = this.#survivals.length === 0 || this.#has("invalid");
    const failure =
      isWanted && mayDiffer(partial, this.#site)
        ? failureOfMutant(await this.#check(partial), partial)
        : null;
    if (refutes(failure)) return failure;
    this.#survivals.push(failure ?? { outcome: "undecided", scenario: partial.scenario });
    return null;
  }

  async #sample(): Promise<MutantFinding | null> {
    if (this.#worst().outcome === "invalid") return null;

    for (const [baseline, effort] of this.#planSamples()) {
      const failure = failureOfMutant(await this.#check(baseline, effort), baseline);
      if (refutes(failure)) return failure;

      // An error explains why the scenario's search has not finished.
      if (failure?.outcome === "invalid")
        this.#survivals = this.#survivals.filter(({ scenario }) => scenario !== failure.scenario);
      if (failure !== null) this.#survivals.push(failure);
    }
    return null;
  }

  async #prove(): Promise<MutantFinding | null> {
    const { proof } = this.#baselines;
    if (proof === undefined || this.#worst().outcome === "invalid") return null;
    const failure = failureOfMutant(await this.#check(proof), proof);
    if (refutes(failure)) return failure;
    if (failure !== null) this.#survivals.push(failure);
    return null;
  }

  /**
   * Lists the mutant's samples with their efforts. Of many large scenarios, it chooses those whose
   * runs have met the slip most often.
   */
  #planSamples() {
    const { own, samples, proof } = this.#baselines;
    const isOwnOpen =
      proof !== undefined ||
      this.#survivals.some(
        ({ scenario, outcome }) => scenario === own.scenario && outcome === "undecided",
      );
    const ofOwn = this.#differing(isOwnOpen ? [{ ...own, kind: "brief" }] : []);

    const timesIn = ({ reached }: MutationBaseline): number => reached.get(this.#site.id) ?? 0;
    const differing = this.#differing(samples);
    const brief = differing
      .filter((baseline) => baseline.kind === "brief" && baseline !== own)
      .toSorted((a, b) => timesIn(b) - timesIn(a))
      .slice(0, MAX_BRIEF_SAMPLES);
    const share = Math.floor(SAMPLE_WORK / brief.length);
    const declared = differing.filter(({ kind }) => kind === "declared");
    return [
      ...ofOwn.map((baseline) => [baseline, briefSampleOf(OWN_WORK)] as const),
      ...brief.map((baseline) => [baseline, briefSampleOf(share)] as const),
      ...declared.map((baseline) => [baseline, effortAgainst(baseline)] as const),
    ];
  }

  /** A pass is not compared: what a further fault changes is no news about the user's scenario. */
  async #tryTrials(): Promise<MutantFinding | null> {
    for (const trial of this.#differing(this.#baselines.trials)) {
      const failure = failureOfMutant(await this.#check(trial), trial);
      if (failure === null) continue;

      const finding = { ...failure, beyond: trial.beyond! };
      if (finding.outcome === "violated") return { ...finding, outcome: "violated-beyond" };
      this.#survivals.push(finding);
    }
    return null;
  }

  /**
   * To call a mutant unnoticed or unneeded claims that no scenario refutes it, which only complete
   * searches or proofs of all scenarios can show. Without them, it has merely survived.
   * @param unfinished says which of the mutant's searches has reached a limit, if any has.
   */
  #conclude(unfinished: string | undefined): MutantFinding {
    const { searches, samples, proof, untriedScenarios } = this.#baselines;
    const worst = this.#worst();
    const { outcome, scenario, reason } = worst;
    const isExhaustive = samples.length + untriedScenarios.length === 0 && unfinished === undefined;

    if (outcome === "unnoticed" && !isExhaustive)
      return {
        outcome: "survived",
        scenario,
        reason: nonEmptyTexts([reason, unfinished]).join("; "),
      };
    if (outcome !== "unneeded" && outcome !== "progress") return worst;
    if (!isExhaustive) return { outcome: "survived", scenario };
    if (proof !== undefined) return { outcome: "proved", scenario: proof.scenario };

    const isUntried = this.#site.kind === "durable" && this.#differing(searches).length === 0;
    return isUntried ? { ...worst, reason: NO_RESTART } : worst;
  }

  async #check(baseline: MutationBaseline, effort = effortAgainst(baseline)) {
    this.#mutant ??= this.#build();
    return checkWithin(await this.#mutant, baseline, this.#deadline, {
      ...effort,
      verdictOnly: true,
    });
  }

  #differing(baselines: readonly MutationBaseline[]): readonly MutationBaseline[] {
    return baselines.filter((baseline) => mayDiffer(baseline, this.#site));
  }

  #has(outcome: MutantFinding["outcome"]): boolean {
    return this.#survivals.some((finding) => finding.outcome === outcome);
  }

  #worst(): MutantFinding {
    const unneeded = { outcome: "unneeded", scenario: this.#baselines.own.scenario } as const;
    return [unneeded, ...this.#survivals].toSorted((a, b) => rankOf(a) - rankOf(b))[0]!;
  }
}

const refutes = (finding: MutantFinding | null): boolean =>
  finding?.outcome === "violated" || finding?.outcome === "vacuous";

/** A search that the mutant has outgrown must not hide one that has stopped for another cause. */
const rankOf = ({ outcome, reason }: MutantFinding): number =>
  2 * PRECEDENCE.indexOf(outcome) + (reason === OUTGROWN ? 1 : 0);
