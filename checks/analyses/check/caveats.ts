/** The caveats on a verdict: assumptions, abandoned reductions, and sampled checks. */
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
  /** Assumptions about state-space reductions that could not be verified. */
  readonly unverified: readonly string[];
  /** Whether at least one property is reported to hold. */
  readonly holdsAny: boolean;
  /** The violated property that determines the verdict, if any. */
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
  const purity = `purity: ${grouped(repeated)} of ${grouped(runs)} rule calls were repeated`;
  return {
    ...(assumptions.length > 0 && { assumptions }),
    ...(fallbacks.length > 0 && { fallbacks }),
    ...(holds && repeated < runs && { sampled: [purity] }),
  };
};
