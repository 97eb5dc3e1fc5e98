/** Reads what one check of a mutant shows, by comparing it with its baseline. */
import { isLiveness } from "../../model/kinds.ts";
import type { MutationSite } from "../../model/mutant.ts";
import type { MutantReport } from "../../results/mutation-report.ts";
import type { CheckReport } from "../../results/report.ts";
import { DESPITE_OUT_OF_REACH } from "../check/evidence/obligations.ts";
import type { MutationBaseline } from "./baselines.ts";
import { lostValueIn, newMoveIn, newStateIn } from "./behaviour.ts";
import { type BoundedCheck, isCompleteSample } from "./bounded-check.ts";

export type MutantFinding = Pick<
  MutantReport,
  "outcome" | "scenario" | "property" | "length" | "beyond" | "reason"
>;

export const OUTGROWN =
  "it has far more states than the correct rules; if a request or timer can now repeat for ever, " +
  "add limits to the scenario";

/** Returns how a check has failed or stopped; null if it has passed. */
export const failureOfMutant = (
  checked: BoundedCheck | null,
  { scenario, kind, report: correct }: MutationBaseline,
): MutantFinding | null => {
  if (checked === null)
    return { outcome: "invalid", scenario, reason: "it does not load, or refuses the scenario" };

  const { report } = checked;
  switch (report.verdict) {
    case "violated": {
      const length = report.counterexample && { length: report.counterexample.length };
      return { outcome: "violated", scenario, property: report.property!, ...length };
    }
    case "vacuous": {
      // A check is also vacuous if a property in `outOfReach` holds, but no property fails then.
      const reason = report.vacuity.find((text) => !text.endsWith(DESPITE_OUT_OF_REACH));
      return reason === undefined ? null : { outcome: "vacuous", scenario, reason };
    }
    case "invalid-model":
      return { outcome: "invalid", scenario, reason: report.problem!.message };
    case "budget-exceeded": {
      if (kind === "brief" && isCompleteSample(report)) return null;
      const hasGrown = kind === "complete" && report.stopped === "states";
      return { outcome: "undecided", scenario, ...(hasGrown && { reason: OUTGROWN }) };
    }
    case "nothing-found": {
      const missed = missedWitnessOf(report, correct);
      if (missed === undefined) return null;
      return { outcome: "vacuous", scenario, reason: `no random run meets ${missed}` };
    }
    case "holds-within-bounds":
      return null;
  }
};

const missedWitnessOf = (mutated: CheckReport, correct: CheckReport): string | undefined =>
  mutated.properties.find(
    ({ name, status }) =>
      status === "not-met" &&
      correct.properties.some((other) => other.name === name && other.status === "met"),
  )?.name;

const checksProgress = ({ properties }: CheckReport): boolean =>
  properties.some(
    ({ kind, status }) => status === "holds" && (kind === "atQuiescence" || isLiveness(kind)),
  );

/** Classifies a mutant that passes, by how its states differ from those of the correct rules. */
export const survivalOf = (
  checked: BoundedCheck,
  { behaviour: correct, report }: MutationBaseline,
  { kind, field, isReset }: MutationSite,
): Pick<MutantFinding, "outcome" | "reason"> => {
  const mutated = checked.behaviour();
  if (correct === undefined || mutated === null) return { outcome: "undecided" };
  const reaches = (ignored?: string): string | null => {
    const state = newStateIn(mutated.states, correct.states, ignored);
    if (state !== null) return `it reaches a state with ${state}`;
    const move = newMoveIn(mutated, correct, ignored);
    return move === null ? null : `a step goes ${move}`;
  };

  const silenced = report.rules.find(
    ({ rule, fired }) =>
      fired && checked.report.rules.some((other) => other.rule === rule && !other.fired),
  );
  // A forgotten update always changes its own field, so its effects on other fields tell more. If it
  // only emptied a collection, and has no such effects, then it merely saves memory.
  const updated = kind === "update" ? field : undefined;
  const reason =
    (silenced && `${silenced.rule} never fires`) ??
    reaches(updated) ??
    lostValueIn(mutated, correct) ??
    (updated === undefined || isReset === true ? null : reaches());
  if (reason !== null) return { outcome: "unnoticed", reason };

  // A model that checks progress should notice if a run stops where no correct run does.
  const end = checksProgress(report) ? newStateIn(mutated.ends(), correct.ends(), updated) : null;
  if (end !== null) return { outcome: "unnoticed", reason: `a run can end with ${end}` };

  // If something is forgotten, a run may get stuck although other runs still reach every state.
  const forgets = kind === "send" || kind === "durable" || kind === "update";
  const mayStall = forgets || newStateIn(correct.states, mutated.states) !== null;
  return { outcome: mayStall ? "progress" : "unneeded" };
};
