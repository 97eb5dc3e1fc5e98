/** Words a lemma with the names of the model. */
import { ROUND_NAMES } from "../../extent.ts";
import type { FoldedModel } from "../folded-automaton.ts";
import { type LabelKind, labelSubjectText } from "../labels.ts";
import type { RoundLemma } from "./queries.ts";

const eitherOf = (texts: readonly string[]): string => [...new Set(texts)].join(" or ");

/**
 * States the most telling part of a lemma, as in "once a is decided, no loyal replica sees a quorum of
 * votes for b in a later view".
 */
export const roundLemmaText = (
  { family, variables }: FoldedModel,
  { decided, forbidden }: RoundLemma,
): string => {
  const isAboutLater = forbidden.later.size > 0;
  const all = isAboutLater ? forbidden.later : forbidden.same;
  const bySort = Map.groupBy(all, ({ sort }) => sort);
  // A lemma forbids changes and messages only if quorums were not enough.
  const shown = bySort.get("change") ??
    bySort.get("message") ??
    bySort.get("quorum") ??
    bySort.get("decision") ?? [...all];
  const loyal = family.faults === "byzantine" ? "loyal " : "";
  const openingOf = ({ role, verb }: LabelKind): string => `no ${loyal}${role} ${verb}`;

  const phrases = Array.from(
    Map.groupBy(shown, (kind) => `${openingOf(kind)} ${kind.noun}`).values(),
    (kinds) => ({
      opening: openingOf(kinds[0]!),
      noun: kinds[0]!.noun,
      subjects: eitherOf(kinds.map(labelSubjectText)),
    }),
  );
  const clauses = Array.from(
    Map.groupBy(phrases, ({ opening, subjects }) => `${opening} ${subjects}`).values(),
    (group) =>
      `${group[0]!.opening} ${eitherOf(group.map(({ noun }) => noun))} for ${group[0]!.subjects}`,
  );

  const round = ROUND_NAMES.find((name) => variables.fields.has(name)) ?? "round";
  const consequence =
    clauses.length > 0
      ? `${clauses.join(", and ")} in ${isAboutLater ? "a later" : "the same"} ${round}`
      : "too few nodes hold a conflicting fact";
  return `once ${labelSubjectText(decided)} is decided, ${consequence}`;
};
