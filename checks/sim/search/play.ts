/** Runs a world once. */
import { UsageError } from "../../base/errors.ts";
import { checkHistory } from "../../histories/linearizability/check-history.ts";
import type { CheckHistoryResult } from "../../histories/linearizability/history.ts";
import { audit } from "../guards/audit.ts";
import { RunBudgets } from "../kernel/budgets.ts";
import type { ChoiceStrategy, RunSchedule } from "../kernel/choices.ts";
import { enter } from "../kernel/context.ts";
import { drive } from "../kernel/driver.ts";
import { faultsOf } from "../kernel/faults.ts";
import { RunLog } from "../kernel/log.ts";
import { Run } from "../kernel/run.ts";
import { Scheduler } from "../kernel/scheduler.ts";
import { Recording } from "../trace/recording.ts";
import { Stage } from "../world/stage.ts";
import type { World } from "../world/world.ts";
import type { DurationMenus, Settings } from "./settings.ts";

export interface Subject {
  readonly world: World;
  readonly settings: Settings;
  readonly menus: DurationMenus;
  /** The property whose violation a traced run is to explain. */
  readonly explained?: string;
}

/** `audited` also watches for real resources; `traced` also records all that a trace needs. */
export type RunMode = "plain" | "audited" | "traced";

export interface RunResult {
  readonly run: Run;
  readonly stage: Stage;
  /** The violated property; null if there is none, or if the run has a problem. */
  readonly property: string | null;
  readonly history: CheckHistoryResult | null;
  readonly recording: Recording | null;
}

/** @param strategyOf is given the run before its first choice. */
export const play = async (
  { world, settings, menus, explained }: Subject,
  { seed, version = 2 }: { readonly seed: number; readonly version?: RunSchedule["version"] },
  strategyOf: (run: () => Run) => ChoiceStrategy,
  mode: RunMode = "plain",
): Promise<RunResult> => {
  const log = mode === "traced" ? new RunLog() : null;
  const strategy = strategyOf(() => run);
  const [{ delays, reach }, hasPhases] = [menus, version > 1];
  const run: Run = new Run({ seed, strategy, delays, reach, hasPhases, log, search: settings });
  const faults = faultsOf(run);
  faults.budgets = new RunBudgets(settings.faults);
  faults.menus = { outages: menus.outages, drift: settings.drift };
  const stage = new Stage(world, run, settings.properties);
  const recording = log && explained !== undefined ? new Recording(stage, log, explained) : null;
  let scheduler: Scheduler | null = null;
  let endAudit = (): void => {};
  try {
    await drive(run, () => {
      if (scheduler !== null) return scheduler.step();
      if (mode !== "plain") endAudit = audit(run);
      scheduler = new Scheduler(run, stage.properties, settings);
      enter(stage.observer);
      stage.setUp();
      return true;
    });
  } finally {
    for (const { incarnation } of run.machines.values())
      if (incarnation !== null) incarnation.isAlive = false;
    endAudit();
  }
  const isSound = run.problem === null && stage.properties.violated === null;
  const history = isSound ? await checked(stage, run) : null;
  let violated = history?.verdict === "no" ? stage.history.property!.name : null;
  if (isSound) violated ??= await stage.logs.check();
  const property = run.problem === null ? (stage.properties.violated ?? violated) : null;
  return { run, stage, property, history, recording };
};

const checked = async ({ history }: Stage, run: Run): Promise<CheckHistoryResult | null> => {
  if (history.property === null) return null;
  const { name, options } = history.property;
  try {
    const result = await checkHistory(history.operations, { ...options });
    for (const text of result.assumptions ?? []) run.assumptions.add(text);
    return result;
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    run.report(`the history of "${name}": ${error.message.replace(/^line/, "call")}`, null, null);
    return null;
  }
};
