/**
 * Finds signs that a search without a violation has tested too little. Strong signs, such as a
 * fault that never occurred, make the verdict `vacuous`; weaker signs become warnings.
 */
import { WORLD_FAULTS, type WorldFault } from "../../results/constants.ts";
import { RunBudgets } from "../kernel/budgets.ts";
import type { WorldAssumption, WorldWarning } from "../kernel/caveats.ts";
import { unusedReplacementWarnings } from "../modules/replacements.ts";
import type { PlacedWarning, RunCounts } from "./counts.ts";
import type { RunResult } from "./play.ts";
import { workingHostsIn } from "./unfinished-hosts.ts";
import type { Settings } from "./settings.ts";

/** The faults that the settings give a budget above 0. */
export const budgetedFaults = ({ faults }: Settings, { stage }: RunResult): WorldFault[] => {
  const budgets = new RunBudgets(faults);
  return WORLD_FAULTS.filter(
    (fault) =>
      faults[fault] !== undefined && stage.hosts.some(({ name }) => budgets.covers(fault, name)),
  );
};

/**
 * Lists the reasons why a search that found no violation has tested too little to count as a pass,
 * such as a fault that never occurred. Empty if there is none.
 */
export const vacuityOf = (totals: RunCounts, baseline: RunResult, settings: Settings): string[] => {
  const { hosts, properties, history, logs, consensus } = baseline.stage;
  if (hosts.length === 0) return ["the world has no host"];

  const { witnesses } = properties;
  const reasons = consensus?.vacuity(totals) ?? [];
  if (reasons.length > 0) return reasons;

  const hasAnyEnded = totals.finished.size + totals.thrown.size > 0;
  if (totals.busy === 0)
    reasons.push("nothing happened: no host set a timer, sent a message or awaited its disk");
  else if (!hasAnyEnded && baseline.run.choices.isOpen && witnesses.length === 0)
    reasons.push("every host waits for something that never happens");

  for (const { name } of hosts)
    if (!totals.started.has(name))
      reasons.push(`${name} never started: its \`start\` is after the \`duration\``);
  for (const name of witnesses.filter((witness) => !totals.met.has(witness)))
    reasons.push(
      properties.trueFromStart.has(name)
        ? `"${name}" is true before the first step, and so shows nothing that the hosts achieve`
        : `no run met "${name}"`,
    );

  const noteUnchecked = (why: string | null, property: { readonly name: string } | null): void => {
    if (why !== null && property !== null)
      reasons.push(`${why}, so "${property.name}" had nothing to check`);
  };
  if (totals.histories === 0) noteUnchecked(history.vacuity, history.property);
  if (totals.exercising === 0) noteUnchecked("no printed line made a rule fire", logs.property);

  for (const fault of budgetedFaults(settings, baseline))
    if (fault !== "restart" && !totals.faults.has(fault))
      reasons.push(`the fault ${fault} never occurred${consensus?.adviceOn(fault) ?? ""}`);
  return reasons;
};

/**
 * The hosts that count as workers. A function that loops for ever may be one, or may poll in vain, so
 * only a property can show that it does its job.
 */
const workersIn = (baseline: RunResult): readonly string[] =>
  baseline.stage.properties.statesAchievement ? workingHostsIn(baseline) : [];

/** A worker's loop cannot be told from a long script with a final assertion, so a pass names both. */
export const runningHostAssumptions = (
  { started, finished, finishedLate }: RunCounts,
  baseline: RunResult,
): readonly WorldAssumption[] => {
  const running = new Set([...finishedLate, ...workersIn(baseline)]);
  const hosts = [...started].filter((host) => !finished.has(host) && running.has(host));
  return hosts.length === 0 ? [] : [{ kind: "running-hosts", hosts }];
};

/** Warns of the hosts whose main function never returned, or hung in some run. */
const warningsOfHosts = (totals: RunCounts, baseline: RunResult): readonly WorldWarning[] => {
  const { started, hung, busyForEver } = totals;
  const { run } = baseline;
  const finished = new Set([...totals.finished, ...totals.finishedLate, ...totals.thrown]);
  const working = workingHostsIn(baseline);
  const workers = workersIn(baseline);

  const unfinished = [...started].filter((host) => !finished.has(host) && !workers.includes(host));
  const polling = [...busyForEver].filter(([host]) => !workers.includes(host));
  const hanging = [...new Map([...polling, ...hung])].filter(([host]) => finished.has(host));
  return [
    ...unfinished.map((host): WorldWarning => {
      const isWorking = working.includes(host);
      return { kind: "unfinished-host", host, isWaiting: run.choices.isOpen, isWorking };
    }),
    ...hanging.map(([host, token]) => ({ kind: "hung-host", host, token }) as const),
  ];
};

/** Collects the warnings of all runs, and if the search `isComplete`, those about its hosts. */
export const warningsOf = (
  totals: RunCounts,
  baseline: RunResult,
  isComplete: boolean,
): readonly PlacedWarning[] => {
  const ofSearch = [
    ...unusedReplacementWarnings(baseline.run, totals.assumptions),
    ...(isComplete ? warningsOfHosts(totals, baseline) : []),
  ];
  return [
    ...totals.errors.values(),
    ...totals.differences.values(),
    ...totals.warnings.values(),
    ...ofSearch.map((warning) => ({ warning, place: null })),
  ];
};
