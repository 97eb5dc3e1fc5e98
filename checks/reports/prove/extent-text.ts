/** Words the rounds and values that a proof for all sizes covers. */
import { listed, nonEmptyTexts, pluralOf } from "../../base/text.ts";
import type { FamilyReport, ProveReport, ResilienceReport } from "../../results/prove-report.ts";
import { nonBreaking } from "../render/terminal.ts";

const isPluralParameter = (parameter: string): boolean => /^[a-z]+s$/.test(parameter);

const COUNTED_NOUNS = ["round", "view", "ballot", "term", "epoch", "phase", "slot", "value"];

/** The noun that a parameter counts, if it is a known one. The singular of others is not guessed. */
export const nounOfParameter = (parameter: string): string | undefined =>
  COUNTED_NOUNS.find((noun) => pluralOf(noun) === parameter);

/** Words what stays bounded at all sizes, as in ", for 4 views and 2 values". */
export const proofExtentText = ({
  rounds = {},
  unreachedRounds = {},
  values,
}: FamilyReport): string => {
  const parts = Object.entries({ ...rounds, ...(values && { values }) }).map(([name, count]) => {
    const unreached = unreachedRounds[name]?.length ?? 0;
    const noun = nounOfParameter(name);
    if (!isPluralParameter(name) || (count === 1 && noun === undefined))
      return `${name} = ${count}${unreached > 0 ? " (not all reached)" : ""}`;
    if (unreached > 0) return `only ${count - unreached} of ${count} ${name}`;
    return `${count} ${count === 1 ? noun : name}`;
  });
  return parts.length === 0 ? "" : `, for ${listed(parts.map(nonBreaking))}`;
};

type AnyProof = ProveReport | ResilienceReport;

const holdsInAllRounds = (property: AnyProof["properties"][number]): boolean =>
  "allRounds" in property && property.allRounds?.status === "proved";

/** Whether all properties but the witnesses are proved for any number of rounds. */
export const coversAllRounds = ({ properties }: AnyProof): boolean =>
  properties.some(holdsInAllRounds) &&
  properties.every((property) => property.status === "met" || holdsInAllRounds(property));

/** Names the parameter that an induction has made unbounded, as in "any number of views". */
const unboundedText = ({ rounds = {} }: FamilyReport): string =>
  listed(
    Object.keys(rounds).map((name) =>
      isPluralParameter(name) ? `any number of ${name}` : `any value of ${name}`,
    ),
  );

const fixedIn = ({ properties }: ProveReport): Readonly<Record<string, number>> =>
  Object.fromEntries(
    properties.flatMap(({ allRounds }) =>
      allRounds?.status === "proved" ? Object.entries(allRounds.fixed ?? {}) : [],
    ),
  );

/** Words what an induction covers, as in ", in any number of views, for 1 slot and 2 values". */
export const allRoundsExtentText = (report: ProveReport): string => {
  const preposition = Object.keys(report.rounds!).every(isPluralParameter) ? "in" : "with";
  return `, ${preposition} ${unboundedText(report)}${proofExtentText({ ...report, rounds: fixedIn(report) })}`;
};

/** The induction covers only exact division. If it succeeds, the other reading must name its rounds. */
export const integerExtentText = (report: AnyProof): string =>
  report.properties.some(holdsInAllRounds) ? proofExtentText(report) : "";

/** States the lemmas of the proofs for any number of rounds, and what prevents the other proofs. */
export const allRoundsSentences = (report: ProveReport): readonly string[] => {
  const results = report.properties.flatMap(({ name, allRounds }) =>
    allRounds ? [{ name, ...allRounds }] : [],
  );
  const proved = results.filter((result) => result.status === "proved");
  const open = results.filter((result) => result.status !== "proved");
  const namesOf = (some: Readonly<typeof results>): string => listed(some.map(({ name }) => name));
  const fixedText = proofExtentText({ ...report, rounds: fixedIn(report), values: 0 });
  return nonEmptyTexts([
    proved.length > 0 &&
      !coversAllRounds(report) &&
      `The proof of ${namesOf(proved)} covers ${unboundedText(report)}${fixedText}.`,
    ...new Set(proved.flatMap(({ lemmas }) => lemmas.map((lemma) => `Lemma: ${lemma}.`))),
    ...Array.from(
      Map.groupBy(open, ({ reason }) => reason),
      ([reason, some]) => `The proof of ${namesOf(some)} covers no further rounds: ${reason}.`,
    ),
  ]);
};
