/**
 * Compares all that a user reads in a result with the report of the plain search. A result may
 * leave anything unknown, and may add caveats. It must not contradict the search, or lose a caveat.
 */
import { isUnfailing } from "../../checks/analyses/check/unexercised/properties.ts";
import type { CheckReport, PropertyReport, Unexercised } from "../../checks/index.ts";
import { isLiveness } from "../../checks/model/kinds.ts";

type Status = Pick<PropertyReport, "name" | "kind" | "status" | "refinement">;

/** A report of `check`, or as much of one as the report of another command has. */
export interface Claims extends Partial<Omit<CheckReport, "properties">> {
  readonly verdict: CheckReport["verdict"];
  readonly properties: readonly Status[];
  /** Whether `prove` has asked its solver, and has left no size to a search. */
  readonly isBySolver?: boolean;
  /** Whether a proof is by flows, which sample other functions than configurations do. */
  readonly isByFlows?: boolean;
  /** A cell of `bounds` that the solver has decided has warnings, but no notes. */
  readonly isProvedCell?: true;
  /** Whether a proof was repeated with integer division, of which a search can only warn. */
  readonly hasIntegerDivision?: boolean;
}

const PASS = "holds-within-bounds";

/**
 * The assumptions by which a result admits that its runs may differ from the model's. No other
 * assumption excuses a difference. Composition, for example, assumes that the rules follow the
 * declared recursion, but in the tested models they do.
 */
const ADDS_RUNS = /^obsolete messages are no longer|count those in flight|^a run with single votes/;
const OMITS_RUNS = /(^nodes only count votes|are symmetric) \(partly verified/;

const admitsDifference = (assumptions: readonly string[]): boolean =>
  assumptions.some((text) => ADDS_RUNS.test(text) || OMITS_RUNS.test(text));

/** The assumptions of a verdict, and those on which only individual properties rely. */
export const assumptionsOf = ({ assumptions = [], holdingAssumptions = [] }: Claims) => [
  ...assumptions,
  ...holdingAssumptions,
];

const isAboutAllRuns = ({ status }: Status): boolean =>
  ["holds", "not-met", "out-of-reach"].includes(status);
const hasRun = ({ status }: Status): boolean => status === "violated" || status === "met";

/** Whether a result claims anything about a property. A pass does so about all of them. */
export const decides = ({ verdict, properties }: Claims, name: string): boolean =>
  verdict === PASS ||
  properties.some(
    (property) => property.name === name && (isAboutAllRuns(property) || hasRun(property)),
  );

const missingFrom = (found: readonly string[], expected: readonly string[]): readonly string[] =>
  expected.filter((text) => !found.includes(text));

const counterpartOf = ({ name }: Status, { properties }: Claims): Status =>
  properties.find((property) => property.name === name)!;

/** A proof covers every number of faults, so it only warns of a budget that one size never uses. */
const warnsOfUnusedBudgets = ({ method, warnings = [] }: Claims, plain: Claims): boolean =>
  method === "proof" &&
  plain.verdict === "vacuous" &&
  plain.vacuity!.length > 0 &&
  plain.vacuity!.every(
    (reason) => reason.endsWith(" is never used") && warnings.some((text) => text.endsWith(reason)),
  );

const wrongVerdict = (result: Claims, plain: Claims): readonly string[] => {
  const { verdict, assumptions = [] } = result;
  if (verdict === plain.verdict || verdict === "budget-exceeded") return [];
  if (verdict === PASS && warnsOfUnusedBudgets(result, plain)) return [];

  // A vacuous model lacks a run, which a technique cannot supply by omitting others.
  const isAdmitted =
    plain.verdict === "vacuous"
      ? assumptions.some((text) => ADDS_RUNS.test(text))
      : admitsDifference(assumptions);
  return isAdmitted ? [] : [`the verdict is ${verdict}, not ${plain.verdict}`];
};

const wrongStatuses = (result: Claims, plain: Claims): readonly string[] =>
  result.properties.flatMap((property) => {
    const { name, status, refinement } = property;
    const expected = counterpartOf(property, plain);
    if (!decides(result, name)) return [];
    if (status !== expected.status) return [`${name} is ${status}, not ${expected.status}`];
    if (result.verdict !== PASS) return [];

    const taken = missingFrom(refinement?.untaken ?? [], expected.refinement?.untaken ?? []);
    return taken.map((rule) => `${name} is said to take ${rule}`);
  });

/** Drops the explanation after a colon or in parentheses, which may differ between searches. */
const gistOf = (text: string): string => text.replace(/(: | \().*/s, "");

/** One reason suffices for a vacuous verdict, but each reason that is given must be true. */
const wrongVacuity = ({ verdict, vacuity }: Claims, plain: CheckReport): readonly string[] => {
  if (verdict !== "vacuous" || plain.verdict !== "vacuous" || vacuity === undefined) return [];

  const invented = missingFrom(plain.vacuity.map(gistOf), vacuity.map(gistOf));
  return invented.map((reason) => `false vacuity: ${reason}`);
};

/** Matches the reasons for vacuity that result if a fault, or any step, could only have obsolete messages. */
export const ONLY_OBSOLETE_STEPS =
  /^the budget of (drop|duplicate)\b.* is never used$|no action is ever enabled$/;

/** Whether a result has such a reason for vacuity that the plain search does not have. */
export const addsVacuity = ({ vacuity = [] }: Claims, plain: CheckReport, reason: RegExp) =>
  missingFrom(plain.vacuity, vacuity).some((text) => reason.test(text));

/**
 * Matches the assumptions that a search in finer steps of drift leaves. Its limit on states decides
 * which step it reaches, and whether it converges, so a smaller search may name another of them.
 */
const COARSE_DRIFT = /^clocks drift in steps of |, on which the budget of drift may depend/;

/** Lists the assumptions of `other` that a result lacks, although it makes a claim about all runs. */
export const lostAssumptions = (result: Claims, other: Claims): readonly string[] => {
  const claimed = result.properties.filter(isAboutAllRuns);
  if (result.verdict !== PASS && claimed.length === 0) return [];

  const named = result.verdict === PASS ? (result.assumptions ?? []) : assumptionsOf(result);
  const needsFairness = claimed.some(({ kind }) => isLiveness(kind));
  // A smaller search may complete a verification that the limit on states has cut short.
  const expected = assumptionsOf(other).filter((text) => !text.includes("(partly verified, in "));
  const kindOf = (text: string): string =>
    COARSE_DRIFT.test(text) ? "drift is coarse" : gistOf(text);
  return missingFrom(named.map(kindOf), expected.map(kindOf))
    .filter((text) => needsFairness || !text.startsWith("fairness"))
    .map((text) => `lost assumption: ${text}`);
};

/** The notes that need to know which steps are reachable. No result may leave another kind out. */
export const NOTES_ON_STEPS: ReadonlySet<Unexercised["kind"]> = new Set([
  "fault",
  "unsent",
  "no-receiver",
  "no-effect",
  "constant",
  "constant-observation",
]);

/** The notes that only the plain search promises, since they are read from its global states. */
const OF_PLAIN_SEARCH: ReadonlySet<Unexercised["kind"]> = new Set([
  "unreached-limit",
  "waiting-message",
  "blocked-detector",
  "set-order",
]);

/** Whether a result says that it has not looked for a note, or that the note's subject is in doubt. */
const admitsLossOf = ({ kind, name }: Unexercised, { unexamined = [], warnings = [] }: Claims) =>
  NOTES_ON_STEPS.has(kind) &&
  (unexamined.includes(kind) ||
    warnings.some((text) => text.split("no run was found that ")[1]?.split(/;? /).includes(name)));

/** A property that seems unable to fail gets that note in place of those on its observations. */
const isSuperseded = ({ kind, name }: Unexercised, { unexercised = [] }: Claims): boolean =>
  kind === "constant-observation" &&
  unexercised.some((note) => note.name === name && isUnfailing(note));

/** Whether a note is about the role that `withBystander` adds, or the message `Unsent`. */
const isAboutBystander = ({ kind, name, of }: Unexercised): boolean =>
  name === "Unsent" ||
  name.startsWith("bystander.") ||
  (kind === "constant-observation" && of === "bystander");

const noteText = ({ kind, name, of }: Unexercised): string => [kind, name, of].join(" ").trim();

const lostWarnings = (result: Claims, plain: CheckReport): readonly string[] => {
  if (result.verdict !== PASS || plain.verdict !== PASS || result.warnings === undefined) return [];

  const warnings = plain.warnings
    .filter((text) => !(result.hasIntegerDivision && text.includes("With integer division")))
    // The manual says that composition does not examine a goal in the initial states.
    .filter((text) => !(result.method === "composition" && text.includes("every initial state")));
  const given = result.warnings.map((text) => text.replace(" (seen in a sample of schedules)", ""));
  return missingFrom(given, warnings).map((text) => `lost warning: ${text}`);
};

const lostNotes = (result: Claims, plain: CheckReport): readonly string[] => {
  if (result.verdict !== PASS || plain.verdict !== PASS || result.warnings === undefined) return [];
  if (result.isProvedCell) return [];

  // No step at all uses the parts of the bystander, so unreachable steps are no excuse there.
  // A proof covers many sizes, so it need not repeat the other notes of one size.
  const required = (plain.unexercised ?? [])
    // The reasons for which a property tests too little come from the steps of a plain search too.
    .filter(({ kind, of }) => kind !== "always-true" || of === undefined)
    .filter((note) => !OF_PLAIN_SEARCH.has(note.kind) && !isSuperseded(note, result))
    .filter(
      (note) =>
        isAboutBystander(note) || (result.method !== "proof" && !admitsLossOf(note, result)),
    );
  const lost = missingFrom((result.unexercised ?? []).map(noteText), required.map(noteText));
  return lost.map((text) => `lost note: ${text}`);
};

/** A reduction may skip the deliveries that change nothing, so only other methods are compared. */
const wrongCoverage = ({ verdict, method, rules = [] }: Claims, plain: CheckReport) => {
  if (verdict !== PASS || method === "search") return [];

  return rules
    .filter(({ rule, fired }) =>
      plain.rules.some((other) => other.rule === rule && other.fired !== fired),
    )
    .map(({ rule, fired }) => `${rule} is said to ${fired ? "fire" : "never fire"}`);
};

/**
 * Lists what a result claims beyond the plain search.
 * @param plain the report of a complete search that went on after violations.
 */
export const excessClaims = (result: Claims, plain: CheckReport): readonly string[] => {
  // A check may end at a violation before it reaches the defect of an invalid model.
  if (plain.verdict === "invalid-model")
    return result.verdict === PASS ? wrongVerdict(result, plain) : [];

  const comparisons = admitsDifference(assumptionsOf(result))
    ? [wrongVerdict, lostAssumptions]
    : [
        wrongVerdict,
        lostAssumptions,
        wrongStatuses,
        wrongVacuity,
        lostWarnings,
        lostNotes,
        wrongCoverage,
      ];
  return comparisons.flatMap((compare) => compare(result, plain));
};

/**
 * Lists the claims about all runs that a search with more runs refutes.
 * @param admission matches the assumption by which a result admits that it has omitted such runs.
 */
export const refutedClaims = (result: Claims, wider: Claims, admission: RegExp) => {
  const assumptions = assumptionsOf(result);
  if (wider.verdict === "invalid-model" || admitsDifference(assumptions)) return [];
  if (assumptions.some((text) => admission.test(text))) return [];

  return result.properties
    .filter((property) => isAboutAllRuns(property) && hasRun(counterpartOf(property, wider)))
    .map(({ name, status }) => `${name} is ${status}, but an omitted run refutes that`);
};
