/** Which results of the option `mutate` need the user's attention, and which leave its pass open. */
import { listed } from "../base/text.ts";
import {
  acceptsLine,
  bound,
  type Caveat,
  type CaveatKind,
  open,
  type RefusedCaveat,
  refusalsOf,
} from "./caveats.ts";
import type { MutantReport, MutationReport } from "./mutation-report.ts";

/** The words with which a comment in a model accepts the mutants of its code. */
export const ACCEPTANCE = "accepted mutant";

/** Whether a mutant is undecided, or has passed its checks although it changes what happens. */
export const needsAcceptance = ({
  outcome,
  reason,
}: Pick<MutantReport, "outcome" | "reason">): boolean =>
  outcome === "survived"
    ? reason !== undefined
    : outcome === "unnoticed" || outcome === "undecided";

/** Lists the mutants with some outcomes that need a comment in the source to accept them, and lack it. */
export const unacceptedMutants = (
  { mutants }: MutationReport,
  ...outcomes: readonly ("unnoticed" | "survived" | "undecided")[]
): readonly MutantReport[] =>
  mutants.filter(
    (mutant) =>
      outcomes.some((outcome) => outcome === mutant.outcome) &&
      needsAcceptance(mutant) &&
      mutant.accepted === undefined,
  );

/** What can be said of the properties: only complete searches show that none notices a mutant. */
export const noticesText = (mutants: readonly MutantReport[]): string =>
  mutants.every(({ outcome }) => outcome === "unnoticed") ? "notices" : "was found to notice";

export const placesText = (mutants: readonly MutantReport[]): string =>
  listed([...new Set(mutants.map(({ source }) => source))]);

/** The comment that accepts a mutant which none accepts yet. */
export const acceptingComment = ({ quote }: MutantReport): string =>
  `// ${ACCEPTANCE} \`${quote}\`: REASON`;

/** Says why a comment that names a mutant's letter does not accept it; undefined if none does. */
export const ambiguityText = ({ ambiguous }: MutantReport): string | undefined =>
  ambiguous && `a comment's letter fits ${listed(ambiguous)}, and so accepts none of them`;

/**
 * Whether an undecided mutant has far more states than the correct rules, whose search was complete.
 * Most models have such a mutant, since a request can repeat for ever once its guard is dropped.
 */
export const hasOutgrown = ({ reason }: MutantReport): boolean => reason !== undefined;

/** The kind of caveat that a scenario can list in `accepts`. */
export const UNDECIDED_MUTANT = "undecided-mutant";

/** Words a caveat of some results; returns null if they do not have it. */
type Wording = (mutation: MutationReport) => Pick<Caveat, "text" | "remedy"> | null;

const ofMutants = (mutants: readonly MutantReport[], text: string, remedy: string) => {
  const [first] = mutants;
  if (first === undefined) return null;
  const ambiguities = new Set(mutants.flatMap((mutant) => ambiguityText(mutant) ?? []));
  const comment = `or write a comment such as this above ${first.source}: ${acceptingComment(first)}`;
  return {
    text: `${text} (${[placesText(mutants), ...ambiguities].join("; ")})`,
    remedy: `${remedy}, ${comment}`,
  };
};

/** If the run was cut short, that is the one cause to report. */
const undecidedIn = (mutation: MutationReport): readonly MutantReport[] =>
  mutation.skipped === undefined ? unacceptedMutants(mutation, "undecided") : [];

const undecided: Wording = (mutation) =>
  ofMutants(
    undecidedIn(mutation).filter((mutant) => !hasOutgrown(mutant)),
    "there are mutants without a verdict",
    "allow more states, choose a smaller scenario",
  );

const outgrown: Wording = (mutation) =>
  ofMutants(
    undecidedIn(mutation).filter(hasOutgrown),
    "there are mutants with too many states for a verdict",
    "bound their runs with limits, allow more states",
  );

const unnoticed: Wording = (mutation) => {
  const mutants = unacceptedMutants(mutation, "unnoticed", "survived");
  return ofMutants(
    mutants,
    `there are lines whose mutations no property ${noticesText(mutants)}`,
    "add a property that notices each mutant",
  );
};

const noViolation: Wording = ({ mutants, skipped }) =>
  skipped !== undefined || mutants.some(({ property }) => property !== undefined)
    ? null
    : {
        text: "no mutant was found to violate a property, so the properties may be unable to fail",
        remedy: "add a property that a mutation in the rules violates",
      };

const unchecked: Wording = ({ skipped }) =>
  skipped === undefined
    ? null
    : {
        text: `there are mutants that were not checked (${skipped})`,
        remedy: "remove that cause, or leave out mutate",
      };

/**
 * A *finding* is what the user has asked `mutate` to show, so it is printed, and refuses the pass only
 * under `strict`. A mutant that has outgrown its search is one too: at worst, it is unnoticed.
 */
const caveatKindsOf = (isStrict: boolean): Readonly<Record<string, CaveatKind<Wording>>> => {
  const finding = isStrict ? open : bound;
  return {
    "unnoticed-mutant": finding(unnoticed),
    "outgrown-mutant": finding(outgrown),
    [UNDECIDED_MUTANT]: open(undecided),
    "no-violating-mutant": finding(noViolation),
    "unchecked-mutants": open(unchecked),
  };
};

/** Returns the caveats of the mutants that keep the pass of a scenario from standing. */
export const refusalsOfMutation = (
  mutation: MutationReport,
  { scenario, accepts }: { readonly scenario: string; readonly accepts: readonly string[] },
  isStrict: boolean,
): readonly RefusedCaveat[] => {
  const edit = (kinds: readonly string[]): string =>
    `add ${acceptsLine(kinds)} to the scenario ${scenario}`;
  return Object.entries(caveatKindsOf(isStrict)).flatMap(([kind, { class: name, word }]) => {
    const words = word(mutation);
    const acceptance = kind === UNDECIDED_MUTANT ? { accepts, edit } : undefined;
    return refusalsOf(words ? [{ kind, class: name, ...words }] : [], acceptance).refused ?? [];
  });
};
