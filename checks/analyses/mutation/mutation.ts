/**
 * The option `mutate` doubts a pass: it checks the model again with one slip in its rules at a time.
 * A slip that violates a property shows why its line is needed. A slip that changes what happens
 * while the check still passes shows a property that is missing or too weak.
 */
import type { Model } from "../../../models/language/protocol.ts";
import { Deadline } from "../../base/deadline.ts";
import { UsageError } from "../../base/errors.ts";
import { isAborted } from "../../base/pacer.ts";
import { listed } from "../../base/text.ts";
import { withGivenFaults } from "../../model/faults/given-faults.ts";
import { fieldNamesOf } from "../../model/faults/restarts.ts";
import { instanceOf } from "../../model/instance.ts";
import { declaredName } from "../../model/instance/for-each.ts";
import { isWitnessKind } from "../../model/kinds.ts";
import {
  type MutableSource,
  type MutantAcceptance,
  type MutationSite,
  mutantOf,
} from "../../model/mutant.ts";
import { chosenScenario } from "../../model/validation/named.ts";
import type { CheckOptions } from "../../results/check-options.ts";
import { isPassVerdict } from "../../results/conclusion.ts";
import { CONFLICTS_OF_MUTATE } from "../../results/constants.ts";
import { needsAcceptance, refusalsOfMutation } from "../../results/mutants.ts";
import type { MutantReport, MutationReport } from "../../results/mutation-report.ts";
import type { CheckReport } from "../../results/report.ts";
import { selectionOf } from "../check/identity.ts";
import {
  type Baselines,
  baselinesOf,
  effortAgainst,
  isMeantToPass,
  type MutationBaseline,
} from "./baselines.ts";
import { checkWithin } from "./bounded-check.ts";
import type { MutantFinding } from "./finding.ts";
import { MutantJudge } from "./judge-mutant.ts";

/** @throws UsageError unless the options ask for a pass of the correct rules, from their initial states. */
export const assertMutable = (model: Model, options: CheckOptions): void => {
  const [conflict] =
    Object.entries(options).find(
      ([name, value]) => name in CONFLICTS_OF_MUTATE && value !== undefined,
    ) ?? [];
  if (conflict !== undefined) throw new UsageError(`mutate cannot be combined with ${conflict}`);

  const { scenarios } = withGivenFaults(model, options);
  const chosen = chosenScenario(model, options);
  if (isMeantToPass(scenarios[chosen]) || Object.keys(options.parameters ?? {}).length > 0) return;

  const passing = Object.keys(scenarios).filter((name) => isMeantToPass(scenarios[name]));
  const choice = passing.length === 0 ? "" : `; choose ${listed(passing, "or")}`;
  throw new UsageError(
    `mutate needs a scenario that passes, but ${chosen} is meant to fail${choice}`,
  );
};

/**
 * Adds the field `mutation` to the report of a pass, and what that leaves open. Any other report
 * is returned unchanged.
 * @param report the result of `check(model, options)`.
 * @param onMutant called before each mutant, with the number of those that are done.
 */
export const withMutation = async (
  model: Model,
  source: MutableSource,
  { options, report }: { readonly options: CheckOptions; readonly report: CheckReport },
  onMutant: (done: number, total: number) => void = () => {},
): Promise<CheckReport> => {
  if (!isPassVerdict(report.verdict)) return report;
  const checked = withGivenFaults(model, options);
  const mutation = await new Mutation(checked, source, options, report).run(onMutant);

  const { scenario } = report;
  const { accepts = [] } = model.scenarios[scenario]!;
  const refusals = refusalsOfMutation(mutation, { scenario, accepts }, options.strict === true);
  const refused = [...(report.refused ?? []), ...refusals];
  return { ...report, mutation, ...(refused.length > 0 && { refused }) };
};

const STOPPED = "the time was up, or the check was interrupted";

class Mutation {
  readonly #model: Model;
  readonly #source: MutableSource;
  readonly #options: CheckOptions;
  readonly #pass: CheckReport;
  readonly #deadline: Deadline;

  constructor(model: Model, source: MutableSource, options: CheckOptions, pass: CheckReport) {
    this.#model = model;
    this.#source = source;
    this.#options = options;
    this.#pass = pass;
    this.#deadline = new Deadline((options.timeout ?? Infinity) - pass.seconds);
  }

  async run(onMutant: (done: number, total: number) => void): Promise<MutationReport> {
    const subject = { options: this.#options, pass: this.#pass };
    const baselines = await baselinesOf(this.#model, this.#source, subject, this.#deadline);
    if (typeof baselines === "string") return skipped(this.#isOver() ? STOPPED : baselines);
    const sites = await this.#sitesOfRules(baselines);
    if (this.#isOver()) return skipped(STOPPED);
    if (sites.length === 0)
      return skipped("the model's own files have no rule that can be mutated");

    const findings = await this.#judge(sites, baselines, onMutant);
    const { own, searches, samples, untriedScenarios, untriedTrials } = baselines;
    return {
      mutants: [...findings].map(([site, finding]) => reportOf(site, finding, sites)),
      scenarios: [...new Set([own, ...searches, ...samples])].map(({ scenario }) => scenario),
      sampled: samples.map(({ scenario }) => scenario),
      leftOut: [...untriedScenarios, ...untriedTrials],
      unviolated: await this.#unviolatedProperties(findings, baselines),
      ...(this.#isOver() && { skipped: STOPPED }),
    };
  }

  #isOver(): boolean {
    return this.#deadline.isPast || isAborted(this.#options.signal);
  }

  /** Resolves to null if the model's files throw while they load with the slip. */
  #load(site: MutationSite): Promise<Model | null> {
    return mutantOf(this.#model, this.#source, site).catch(() => null);
  }

  /** Returns the findings in the order of the sites. Proofs take long, so they wait for all cheaper checks. */
  async #judge(
    sites: readonly MutationSite[],
    baselines: Baselines,
    onMutant: (done: number, total: number) => void,
  ) {
    const undecided: MutantFinding = { outcome: "undecided", scenario: this.#pass.scenario };
    const findings = new Map(sites.map((site) => [site, undecided]));
    let done = 0;
    // If the time runs out meanwhile, a trial may have missed a violation, so no survivor is decided.
    const record = (site: MutationSite, finding: MutantFinding): void => {
      if (!this.#isOver() || finding.property !== undefined) findings.set(site, finding);
      done++;
    };

    const waiting = new Map<MutationSite, MutantJudge>();
    for (const site of sites) {
      onMutant(done, sites.length);
      const judge = new MutantJudge(site, () => this.#load(site), baselines, this.#deadline);
      const refutation = this.#isOver() ? undecided : await judge.refute();
      if (refutation === null && baselines.proof !== undefined) waiting.set(site, judge);
      else record(site, refutation ?? (await judge.finish()));
    }
    for (const [site, judge] of waiting) {
      onMutant(done, sites.length);
      record(site, this.#isOver() ? undecided : await judge.finish());
    }
    return findings;
  }

  /**
   * Selects the sites of the functions that rules have called, in the order of the source. Other
   * functions belong to properties, declared bugs or other models.
   */
  async #sitesOfRules(baselines: Baselines): Promise<readonly MutationSite[]> {
    const all = everyBaselineOf(baselines);
    const reached = this.#source.sites.filter(({ id }) =>
      all.some((baseline) => baseline.reached.has(id)),
    );
    const called = new Set(reached.map(({ owner }) => owner));
    const { nodes } = instanceOf(this.#model, selectionOf(this.#options));
    const fields = new Set(nodes.flatMap(({ shape }) => fieldNamesOf(shape) ?? []));

    const sites: MutationSite[] = [];
    for (const site of this.#source.sites) {
      const isOfRule =
        site.kind === "durable"
          ? durableTextOf((await this.#load(site)) ?? this.#model) !== durableTextOf(this.#model)
          : called.has(site.owner) && (site.field === undefined || fields.has(site.field));
      if (isOfRule) sites.push(site);
    }
    return sites.toSorted((a, b) => a.id.localeCompare(b.id, "en", { numeric: true }));
  }

  /** A check ends at its first violation, so the refuted mutants are checked again for the others. */
  async #unviolatedProperties(
    findings: ReadonlyMap<MutationSite, MutantFinding>,
    baselines: Baselines,
  ): Promise<readonly string[]> {
    const declared = (name: string): string => declaredName(this.#model, name);
    const checked = this.#pass.properties.filter(({ kind }) => !isWitnessKind(kind));
    const left = new Set(checked.map(({ name }) => declared(name)));
    const refuted = [...findings].filter(([, { property }]) => property !== undefined);
    for (const [, { property }] of refuted) left.delete(declared(property!));

    for (const [site, { scenario, beyond }] of refuted) {
      if (left.size === 0 || this.#isOver()) break;
      const baseline = everyBaselineOf(baselines).find(
        (candidate) => candidate.scenario === scenario && candidate.beyond === beyond,
      )!;
      const more = { ...effortAgainst(baseline), properties: [...left], goOn: true };
      const result = await checkWithin(await this.#load(site), baseline, this.#deadline, more);
      for (const { name, status } of result?.report.properties ?? [])
        if (status === "violated") left.delete(declared(name));
    }
    return this.#isOver() ? [] : [...left];
  }
}

/** A proof is left out, since the sample of its scenario costs far less. */
const everyBaselineOf = ({
  own,
  searches,
  partial,
  samples,
  trials,
}: Baselines): readonly MutationBaseline[] => [
  ...searches,
  ...(partial ? [partial] : []),
  ...samples,
  own,
  ...trials,
];

const skipped = (reason: string): MutationReport => ({
  mutants: [],
  scenarios: [],
  sampled: [],
  leftOut: [],
  unviolated: [],
  skipped: reason,
});

const reportOf = (
  site: MutationSite,
  finding: MutantFinding,
  sites: readonly MutationSite[],
): MutantReport => {
  const { id, source, rule, kind, change } = site;
  const isOpen = needsAcceptance(finding);
  return { id, source, rule, kind, change, ...finding, ...(isOpen && acceptanceOf(site, sites)) };
};

/**
 * Letters restart on each line, so a letter may fit several mutants of a statement. It then accepts
 * none, or else a formatter that breaks the statement's line would widen the acceptance.
 */
const acceptanceOf = (
  { acceptances, quote }: MutationSite,
  sites: readonly MutationSite[],
): Pick<MutantReport, "accepted" | "quote" | "ambiguous"> => {
  const idsOf = (acceptance: MutantAcceptance): readonly string[] =>
    sites.filter((site) => site.acceptances.includes(acceptance)).map(({ id }) => id);
  const valid = acceptances.findLast(
    (acceptance) => acceptance.letter === undefined || idsOf(acceptance).length === 1,
  );
  if (valid !== undefined) return { accepted: valid.reason };

  const ambiguous = acceptances.at(-1);
  return { quote, ...(ambiguous && { ambiguous: idsOf(ambiguous) }) };
};

const durableTextOf = ({ vocabulary }: Model): string =>
  JSON.stringify(Object.values(vocabulary.roles).map(({ durable }) => durable));
