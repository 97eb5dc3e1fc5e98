/** Decides what needs one site of a model's rules, by checking its mutant against each baseline. */
import type { Model } from "../../../models/language/protocol.ts";
import type { Deadline } from "../../base/deadline.ts";
import { isLiveness } from "../../model/kinds.ts";
import type { MutationSite } from "../../model/mutant.ts";
import type { MutantReport } from "../../results/mutation-report.ts";
import type { CheckReport } from "../../results/report.ts";
import { DESPITE_OUT_OF_REACH } from "../check/evidence/obligations.ts";
import {
  type MutationBaseline,
  type Baselines,
  type BoundedCheck,
  checkWithin,
} from "./baselines.ts";
import { lostValueIn, newMoveIn, newStateIn } from "./behaviour.ts";

export type MutantFinding = Pick<
  MutantReport,
  "outcome" | "scenario" | "property" | "length" | "beyond" | "reason"
>;

/** A mutant's search gets this many times the states of its baseline, and `EXTRA_STATES` more. */
const MAX_GROWTH = 4;
const EXTRA_STATES = 5_000;
/** The units of work of the simulation that follows an unfinished search of the user's scenario. */
const SIMULATION_WORK = 32;

const OUTGROWN =
  "it has far more states than the correct rules; if a request or timer can now repeat for ever, " +
  "add limits to the scenario";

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

export const stateLimitOf = ({ report, behaviour, options }: MutationBaseline): number =>
  behaviour === null
    ? report.states
    : Math.max(MAX_GROWTH * report.states + EXTRA_STATES, options.maxStates ?? 0);

/**
 * Whether a site's mutant may behave differently within a baseline's bounds. If it would have computed
 * the correct value in every rule call of a complete search, then it has the same runs.
 */
const mayDiffer = (
  { report, behaviour, reached }: MutationBaseline,
  site: MutationSite,
): boolean => {
  if (behaviour === null) return true;
  if (site.kind !== "durable") return reached.get(site) === true;
  return report.coverage!.actions.some(({ action, times }) => action === "restart" && times > 0);
};

/** @param mutant builds the site's mutant. It is not called if no baseline needs that. */
export const judgeMutant = async (
  site: MutationSite,
  mutant: () => Promise<Model | null>,
  { scenarios, trials }: Baselines,
  deadline: Deadline,
): Promise<MutantFinding> => {
  const own = scenarios[0]!;
  const checkAgainst = async (baseline: MutationBaseline) =>
    checkWithin(await mutant(), baseline, deadline, { maxStates: stateLimitOf(baseline) });

  // A search that cannot finish is the costliest, so it comes after the other scenarios.
  const ordered = own.behaviour === null ? [...scenarios.slice(1), own] : scenarios;
  const differing = ordered.filter((candidate) => mayDiffer(candidate, site));
  const isUntried = site.kind === "durable" && differing.length === 0;
  let survivals: MutantFinding[] = [
    { outcome: "unneeded", scenario: own.scenario, ...(isUntried && { reason: NO_RESTART }) },
  ];
  // An overflow in one scenario does not excuse the properties that miss the slip in another.
  for (const baseline of differing) {
    const finding = findingOf(await checkAgainst(baseline), baseline, site);
    if (finding.outcome === "violated" || finding.outcome === "vacuous") return finding;
    survivals.push(finding);
  }

  if (survivals.some(isUndecided)) {
    const request = { method: "simulation", maxWork: SIMULATION_WORK, isAlone: true } as const;
    const simulated = await checkWithin(await mutant(), own, deadline, { request });
    const verdict = simulated?.report.verdict;
    if (verdict === "violated") return findingOf(simulated, own, site);
    if (verdict === "invalid-model")
      survivals = survivals.map((finding) =>
        finding.scenario === own.scenario ? findingOf(simulated, own, site) : finding,
      );
  }
  if (worstOf(survivals).outcome === "invalid") return worstOf(survivals);

  const open = survivals.find(isUndecided);
  const unfinished = open && `its search of ${open.scenario} did not finish`;
  for (const trial of trials.filter((candidate) => mayDiffer(candidate, site))) {
    const checked = await checkAgainst(trial);
    // A pass is not compared: what a further fault changes is no news about the user's scenario.
    if (checked?.report.verdict === "holds-within-bounds") continue;
    const finding = { ...findingOf(checked, trial, site), beyond: trial.beyond! };
    if (finding.outcome === "violated")
      return { ...finding, outcome: "violated-beyond", ...(unfinished && { reason: unfinished }) };
    survivals.push(finding);
  }
  const worst = worstOf(survivals);
  return worst.outcome === "unnoticed" && unfinished !== undefined
    ? { ...worst, reason: `${worst.reason}; ${unfinished}` }
    : worst;
};

const isUndecided = ({ outcome }: MutantFinding): boolean => outcome === "undecided";

/** A search that the mutant has outgrown must not hide one that has stopped for another cause. */
const rankOf = ({ outcome, reason }: MutantFinding): number =>
  2 * PRECEDENCE.indexOf(outcome) + (reason === OUTGROWN ? 1 : 0);

const worstOf = (findings: readonly MutantFinding[]): MutantFinding =>
  findings.toSorted((a, b) => rankOf(a) - rankOf(b))[0]!;

const violationOf = ({ scenario, property, counterexample }: CheckReport): MutantFinding => ({
  outcome: "violated",
  scenario,
  property: property!,
  ...(counterexample && { length: counterexample.length }),
});

const findingOf = (
  checked: BoundedCheck | null,
  baseline: MutationBaseline,
  site: MutationSite,
): MutantFinding => {
  const { scenario } = baseline;
  if (checked === null)
    return { outcome: "invalid", scenario, reason: "it does not load, or refuses the scenario" };

  const { report } = checked;
  switch (report.verdict) {
    case "violated":
      return violationOf(report);
    case "vacuous": {
      // A check is also vacuous if a property in `outOfReach` holds, but no property fails then.
      const reason = report.vacuity.find((text) => !text.endsWith(DESPITE_OUT_OF_REACH));
      return reason === undefined
        ? { ...survivalOf(checked, baseline, site), scenario }
        : { outcome: "vacuous", scenario, reason };
    }
    case "invalid-model":
      return { outcome: "invalid", scenario, reason: report.problem!.message };
    case "budget-exceeded": {
      const hasGrown = baseline.behaviour !== null && report.stopped === "states";
      return { outcome: "undecided", scenario, ...(hasGrown && { reason: OUTGROWN }) };
    }
    case "holds-within-bounds":
    case "nothing-found":
      return { ...survivalOf(checked, baseline, site), scenario };
  }
};

const checksProgress = ({ properties }: CheckReport): boolean =>
  properties.some(
    ({ kind, status }) => status === "holds" && (kind === "atQuiescence" || isLiveness(kind)),
  );

/** Classifies a mutant that passes, by how its states differ from those of the correct rules. */
const survivalOf = (
  checked: BoundedCheck,
  { behaviour: correct, report }: MutationBaseline,
  { kind, field, isReset }: MutationSite,
): Pick<MutantFinding, "outcome" | "reason"> => {
  const mutated = checked.behaviour();
  if (correct === null || mutated === null) return { outcome: "undecided" };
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
