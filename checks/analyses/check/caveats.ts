/** The parts of a report that qualify its verdict. */
import type { Claim } from "../../model/properties/claims.ts";
import {
  assumptionsOfHolding,
  assumptionsOfObsolete,
} from "../../engine/reductions/assumptions.ts";
import type { CheckReport } from "../../results/report.ts";
import type { JudgedSearch } from "../../engine/search/judged-search.ts";
import { grouped } from "../../base/counted.ts";
import type { Promised } from "./liveness.ts";

interface Findings {
  readonly promised: readonly Promised[];
  /** Assumptions that the verification of reductions had to make. */
  readonly unverified: readonly string[];
  /** Whether the report says of any property that it holds. */
  readonly holdsAny: boolean;
  /** The claim that decides the verdict, if one is violated. */
  readonly violated: Claim | undefined;
}

export const caveatsOf = (
  { tables, stopped }: JudgedSearch,
  claims: readonly Claim[],
  { promised, unverified, holdsAny, violated }: Findings,
): Pick<CheckReport, "assumptions" | "fallbacks" | "sampled"> => {
  const holds = violated === undefined && stopped === null;
  const ofViolation = violated === undefined ? [] : assumptionsOfObsolete(tables, claims, violated);
  const ofHolding =
    holds || holdsAny
      ? [
          ...unverified,
          ...assumptionsOfHolding(tables),
          ...assumptionsOfObsolete(tables, claims, undefined),
        ]
      : [];
  const assumptions = [
    ...ofViolation,
    ...ofHolding
      .filter((text) => !ofViolation.includes(text))
      .map((text) => (holds ? text : `${text} (for the properties that hold)`)),
  ];
  const fallbacks = promised.flatMap((one) => one.fallbacks);
  const { runs, repeated } = tables.steps.repeats;
  const purity = `purity: ${grouped(repeated)} of ${grouped(runs)} calls of rules were repeated`;
  return {
    ...(assumptions.length > 0 && { assumptions }),
    ...(fallbacks.length > 0 && { fallbacks }),
    ...(holds && repeated < runs && { sampled: [purity] }),
  };
};
