/** Runs a world once. */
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
  /** The deviations that the run has taken. */
  readonly schedule: RunSchedule;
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
    for (const server of stage.servers) await server.end();
  }
  let { violated } = stage.properties;
  if (run.problem === null)
    violated ??= (await stage.history.check(run)) ?? (await stage.logs.check());
  const schedule = { seed, deviations: run.choices.taken, version };
  return { run, stage, schedule, property: run.problem === null ? violated : null, recording };
};
