/**
 * The option `strict`, which refuses a pass that rests on a sample, on a property that was not
 * decided, or on an assumption that the scenario neither states nor lists in `accepts`.
 *
 * It reads only a finished report and its scenario. So it needs no search, changes no verdict, and
 * treats a result from a cache or a queue like a fresh one. A new kind of assumption is refused
 * unless it is listed here.
 */
import type { Model, Scenario } from "../../models/language/protocol.ts";
import { distinctBy } from "../base/collections.ts";
import {
  type Assumption,
  ASSUMPTION_KINDS,
  type AssumptionKind,
  assumptionRemedy,
  assumptionText,
} from "./assumptions.ts";
import type { RefusedCaveat } from "./caveats.ts";
import { SAMPLED_DENSE_TIME } from "./constants.ts";
import { UNDECIDED_MUTANT } from "./mutants.ts";
import type { FamilyReport } from "./prove-report.ts";
import type { CheckReport, PropertyReport } from "./report.ts";

/** The assumptions that make a pass a sample. No scenario can accept them. */
export const SAMPLE_KINDS: readonly string[] = [
  "recursion",
  "sampled-runs",
  "sampled-sizes",
] satisfies AssumptionKind[];

/** The assumptions that only repeat what the scenario says, here in `stronglyFair`. */
const STATED_KINDS: readonly string[] = ["strong-fairness"] satisfies AssumptionKind[];

/** The entries of a check's field `sampled`. They test the model's premises, and not its runs. */
const SANITY_CHECKS = [
  {
    kind: "dense-time",
    matches: (entry: string) => entry === SAMPLED_DENSE_TIME,
    text: "the assumption that no bug needs a fraction of a time unit",
    remedy: "if the design counts ticks, set discrete: true",
  },
  {
    kind: "purity",
    matches: (entry: string) => entry.startsWith("purity"),
    text: "the assumption that the model's functions are pure (only some calls were repeated)",
    remedy: "a smaller scenario repeats all calls",
  },
];

const SKIPPED = "skipped-properties";

/** The names that a scenario may list in `accepts`. */
export const ACCEPTABLE_NAMES: readonly string[] = [
  ...ASSUMPTION_KINDS.filter((kind) => !SAMPLE_KINDS.includes(kind)),
  ...SANITY_CHECKS.map(({ kind }) => kind),
  SKIPPED,
  UNDECIDED_MUTANT,
];

type Assuming = Pick<CheckReport, "scenario" | "assumptions" | "assumed">;

/** Returns the field `refused` of a check's report; no field unless `isStrict` and there is a cause. */
export const refusedField = (
  { scenarios }: Model,
  report: CheckReport,
  isStrict = false,
): Pick<CheckReport, "refused"> => {
  const { verdict, properties, sampled = [] } = report;
  const scenario = scenarios[report.scenario];
  if (!isStrict || verdict === "budget-exceeded" || verdict === "invalid-model") return {};

  // An expected violation passes too, but it claims nothing about other runs or properties.
  const gaps =
    verdict === "violated"
      ? []
      : [
          ...sampled.map(ofSanityCheck),
          ...(verdict === "vacuous" ? [] : properties.flatMap((one) => ofProperty(one, scenario))),
        ];
  return fieldOf([...ofAssumptions(report), ...gaps], report.scenario, scenario);
};

/** Like `refusedField`, for the report of `prove` or of `bounds --for-all`. */
export const refusedFieldOfProof = (
  { scenarios }: Model,
  report: FamilyReport & { readonly verdict: string },
  isStrict = false,
): Pick<CheckReport, "refused"> =>
  isStrict && report.verdict === "proved"
    ? fieldOf(ofAssumptions(report), report.scenario, scenarios[report.scenario])
    : {};

const fieldOf = (
  candidates: readonly RefusedCaveat[],
  name: string,
  scenario: Scenario | undefined,
): Pick<CheckReport, "refused"> => {
  const accepted = new Set([...STATED_KINDS, ...(scenario?.accepts ?? [])]);
  const refused = distinctBy(candidates, ({ text }) => text).flatMap((refusal) => {
    const { kind, remedy } = refusal;
    if (!ACCEPTABLE_NAMES.includes(kind)) return [refusal];
    if (accepted.has(kind)) return [];
    const accept = `to accept it, add accepts: ["${kind}"] to the scenario ${name}`;
    return [{ ...refusal, remedy: `${remedy}; ${accept}` }];
  });
  return refused.length === 0 ? {} : { refused };
};

/** Reads the verdict's own assumptions, since `assumed` also has those of other properties. */
const ofAssumptions = ({ assumptions = [], assumed = [] }: Assuming): readonly RefusedCaveat[] =>
  assumptions.map((text) => {
    const assumption = assumed.find((candidate) => assumptionText(candidate) === text);
    return assumption === undefined
      ? { kind: "unnamed", text: `the assumption that ${text}`, remedy: "leave out strict" }
      : ofAssumption(assumption);
  });

const ofAssumption = (assumption: Assumption): RefusedCaveat => {
  const { kind } = assumption;
  const basis = SAMPLE_KINDS.includes(kind) ? "a sample, which suggests" : "the assumption";
  return {
    kind,
    text: `${basis} that ${assumptionText(assumption)}`,
    remedy: assumptionRemedy(assumption),
  };
};

const ofSanityCheck = (entry: string): RefusedCaveat => {
  const known = SANITY_CHECKS.find(({ matches }) => matches(entry));
  return known === undefined
    ? { kind: "unnamed", text: `a sample for ${entry}`, remedy: "leave out strict" }
    : { kind: known.kind, text: known.text, remedy: known.remedy };
};

const DECIDED = new Set<PropertyReport["status"]>(["holds", "met", "not-met", "out-of-reach"]);

const ofProperty = (
  { name, status }: PropertyReport,
  scenario?: Scenario,
): readonly RefusedCaveat[] => {
  if (DECIDED.has(status)) return [];
  const text = `leaving out the property ${name} (${status})`;
  return status === "not-judged" && scenario?.skip?.includes(name) === true
    ? [{ kind: SKIPPED, text, remedy: `make sure that another scenario checks ${name}` }]
    : [
        {
          kind: "unchecked-property",
          text,
          remedy: `select the other properties, or remove ${name}`,
        },
      ];
};
