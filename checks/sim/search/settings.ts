/** Validates the options of a search, and merges them with the world's options and the defaults. */
import { optionError, UsageError } from "../../base/errors.ts";
import { unknownName } from "../../base/names.ts";
import {
  FUNCTION,
  isListOf,
  isPositive,
  isText,
  isWhole,
  type Rule,
  SECONDS,
  describeInput,
  SIGNAL,
  enforceOptionRules,
  whole,
} from "../../base/options.ts";
import { isRecord } from "../../base/values.ts";
import { NO_UNCAUGHT_ERROR, WORLD_FAULTS } from "../../results/constants.ts";
import { faultKeys } from "../../results/faults.ts";
import type { WorldOptions } from "../../results/world-report.ts";
import { STEP_TIMEOUT } from "../guards/watchdog.ts";
import { isSides, roleOf } from "../kernel/budgets.ts";
import { WORLD_CAVEAT_KINDS } from "../kernel/caveats.ts";
import type { RunLimits } from "../kernel/scheduler.ts";
import { excludesErrors } from "../world/properties.ts";
import type { World } from "../world/world.ts";

/** What determines the runs of a search. It can be sent to a worker process. */
export interface Settings
  extends
    RunLimits,
    Required<
      Pick<WorldOptions, "faults" | "drift" | "seed" | "runs" | "failures" | "stepTimeout">
    > {
  /** The message latencies to try, in ms; null to derive them from the timers that hosts set. */
  readonly delays: readonly number[] | null;
  /** The durations of faults to try, in ms; null to derive them from the timers that hosts set. */
  readonly outages: readonly number[] | null;
  /** The names of the properties to check; null for all. */
  readonly properties: readonly string[] | null;
  /**
   * The search tries every run with up to this many deviations (delays, reorderings or faults). If
   * null, only the budget `runs` limits how far this systematic search gets.
   */
  readonly deviations: number | null;
}

const MILLISECONDS: Rule = ["a positive number of milliseconds", isPositive];
const LENGTHS: Rule = [
  "a list of whole milliseconds",
  (value) => isListOf(value, (ms) => isWhole(ms, 1)),
];

const notEmpty = ([expected, fits]: Rule): Rule => [
  `${expected}, not empty`,
  (value) => fits(value) && (value as unknown[]).length > 0,
];

/** Validators of the options that `world(setup, options)` accepts, and a search may override. */
const BOUNDS = {
  faults: ["budgets, as in { crash: 1 }", isRecord],
  duration: MILLISECONDS,
  settle: MILLISECONDS,
  delays: LENGTHS,
  outages: notEmpty(LENGTHS),
  drift: ["a number between 0 and 1", (value) => isPositive(value) && Number(value) < 1],
  steps: whole(1),
  accepts: ["a list of names", (value) => isListOf(value, isText)],
} satisfies Record<string, Rule>;

const RULES: Readonly<Record<keyof WorldOptions, Rule>> = {
  ...BOUNDS,
  properties: notEmpty(["a list of names", (value) => isListOf(value, isText)]),
  seed: whole(0),
  runs: whole(1),
  deviations: whole(0),
  failures: whole(1),
  replay: ["a token as a report prints it", isText],
  timeout: SECONDS,
  timeBudget: SECONDS,
  stepTimeout: SECONDS,
  signal: SIGNAL,
  onRuns: FUNCTION,
  onViolation: FUNCTION,
};

const DEFAULT_RUNS = 1_000;

/** @throws UsageError for an unknown option or an invalid value. */
export const settingsOf = (world: World, options: WorldOptions): Settings => {
  const given = {
    ...enforceOptionRules(world.bounds, "a world", BOUNDS),
    ...enforceOptionRules(options, "a world", RULES),
  };

  const { faults = {}, deviations = null, replay } = given;
  for (const [fault, budget] of Object.entries(faults)) validateBudget(fault, budget);
  const ignored = (["seed", "runs", "deviations", "failures"] as const).find(
    (name) => name in given,
  );
  if (replay !== undefined && ignored !== undefined)
    throw optionError(ignored, "a replay runs one schedule, which its token determines");
  if (deviations !== null && "timeBudget" in given)
    throw optionError("timeBudget", "`deviations` demands all of its schedules, so use `timeout`");

  return {
    faults,
    duration: given.duration ?? null,
    settle: given.settle ?? 30_000,
    delays: given.delays ?? null,
    outages: given.outages ?? null,
    drift: given.drift ?? 0.1,
    steps: given.steps ?? 1_000_000,
    properties: given.properties ?? null,
    seed: given.seed ?? 1,
    runs: given.runs ?? (deviations === null ? DEFAULT_RUNS : 0),
    deviations,
    failures: given.failures ?? 1,
    stepTimeout: given.stepTimeout ?? STEP_TIMEOUT,
  };
};

/**
 * The kinds of caveat that the world or the search accepts. They affect no run, so they are no part
 * of the settings. Call `settingsOf` first, which validates the lists.
 * @throws UsageError for an unknown kind.
 */
export const acceptedKindsOf = (world: World, options: WorldOptions): readonly string[] => {
  const kinds = [...(world.bounds.accepts ?? []), ...(options.accepts ?? [])];
  const unknown = kinds.find((kind) => !WORLD_CAVEAT_KINDS.includes(kind));
  if (unknown !== undefined)
    throw optionError("accepts", unknownName("caveat", unknown, WORLD_CAVEAT_KINDS));
  return kinds;
};

/** The rule by which a search for certain properties goes on past uncaught errors. */
export const errorRuleOf = ({ properties }: Settings): "errors" | undefined =>
  excludesErrors(properties) ? "errors" : undefined;

const validateBudget = (fault: string, budget: unknown): void => {
  if (!WORLD_FAULTS.some((known) => known === fault))
    throw new UsageError(unknownName("fault", fault, WORLD_FAULTS));

  const isCount = (value: unknown): boolean => value === Infinity || isWhole(value, 0);
  const hasSides = faultKeys("simulator", "sides").some((key) => key === fault);
  const fits = isSides(budget)
    ? hasSides && isCount(budget.times) && isListOf(budget.sides, (side) => isListOf(side, isText))
    : isCount(budget) || (isRecord(budget) && Object.values(budget).every(isCount));
  if (fits || budget === undefined) return;

  const expected = `a whole number, or numbers by host${hasSides ? ", or { times, sides }" : ""}`;
  throw new UsageError(`faults.${fault}: expected ${expected}, actual ${describeInput(budget)}`);
};

/** @throws UsageError if the settings name a host or a property that the world does not have. */
export const validateNames = (
  { faults, properties }: Settings,
  hosts: readonly string[],
  declared: readonly string[],
): void => {
  const roles = [...new Set([...hosts, ...hosts.map(roleOf)])];
  for (const fault of WORLD_FAULTS) {
    const budget = faults[fault] ?? 0;
    const names = isSides(budget) ? budget.sides.flat() : Object.keys(budget);
    const known = isSides(budget) ? hosts : roles;
    const unknown = names.find((name) => !known.includes(name));
    if (unknown !== undefined)
      throw new UsageError(`faults.${fault}: ${unknownName("host", unknown, known)}`);
  }

  const unknown = properties?.find((name) => ![...declared, NO_UNCAUGHT_ERROR].includes(name));
  if (unknown !== undefined) throw new UsageError(unknownName("property", unknown, declared));
};
