/** Validates the options of a search, merges them with the world's own, and derives its menus. */
import { getOrCreate } from "../../base/collections.ts";
import { UsageError } from "../../base/errors.ts";
import { unknownName } from "../../base/names.ts";
import {
  FUNCTION,
  isListOf,
  isPositive,
  isText,
  isWhole,
  type Rule,
  SECONDS,
  shown,
  SIGNAL,
  validatedOptions,
  whole,
} from "../../base/options.ts";
import { isRecord } from "../../base/values.ts";
import { NO_UNCAUGHT_ERROR, WORLD_FAULTS } from "../../results/constants.ts";
import { faultKeys } from "../../results/faults.ts";
import type { WorldOptions } from "../../results/world-report.ts";
import { STEP_TIMEOUT } from "../guards/watchdog.ts";
import { isSides, roleOf } from "../kernel/budgets.ts";
import { JITTER, LATENCY, type Reach, type Run } from "../kernel/run.ts";
import { MAX_DURATION, type RunLimits } from "../kernel/scheduler.ts";
import type { World } from "../world/world.ts";

/** What determines the runs of a search. It can be sent to a worker process. */
export interface Settings
  extends
    RunLimits,
    Required<Pick<WorldOptions, "faults" | "drift" | "seed" | "runs" | "stepTimeout">> {
  /** Null to derive them from the timers of the fault-free run. */
  readonly delays: readonly number[] | null;
  readonly outages: readonly number[] | null;
  readonly properties: readonly string[] | null;
  readonly deviations: number | null;
}

const MILLISECONDS: Rule = ["a positive number of milliseconds", isPositive];
const LENGTHS: Rule = [
  "a list of whole milliseconds",
  (all) => isListOf(all, (ms) => isWhole(ms, 1)),
];

const notEmpty = ([expected, fits]: Rule): Rule => [
  `${expected}, not empty`,
  (value) => fits(value) && (value as unknown[]).length > 0,
];

/** The options that a world may have itself. The others belong to one search. */
const BOUNDS = {
  faults: ["budgets, as in { crash: 1 }", isRecord],
  duration: MILLISECONDS,
  settle: MILLISECONDS,
  delays: LENGTHS,
  outages: notEmpty(LENGTHS),
  drift: ["a number between 0 and 1", (value) => isPositive(value) && Number(value) < 1],
  steps: whole(1),
} satisfies Record<string, Rule>;

const RULES: Readonly<Record<keyof WorldOptions, Rule>> = {
  ...BOUNDS,
  properties: notEmpty(["a list of names", (value) => isListOf(value, isText)]),
  seed: whole(0),
  runs: whole(1),
  deviations: whole(0),
  replay: ["a token as a report prints it", isText],
  timeout: SECONDS,
  stepTimeout: SECONDS,
  signal: SIGNAL,
  onRuns: FUNCTION,
};

const RUNS = 1_000;

/** @throws UsageError for an unknown option or an invalid value. */
export const settingsOf = (world: World, options: WorldOptions): Settings => {
  const given = {
    ...validatedOptions(world.bounds, "a world", BOUNDS),
    ...validatedOptions(options, "a world", RULES),
  };
  const { faults = {}, deviations = null, replay } = given;
  for (const [fault, budget] of Object.entries(faults)) validateBudget(fault, budget);
  const ignored = (["seed", "runs", "deviations"] as const).find((name) => name in given);
  if (replay !== undefined && ignored !== undefined)
    throw new UsageError(`${ignored}: a replay runs one schedule, which its token determines`);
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
    runs: given.runs ?? (deviations === null ? RUNS : 0),
    deviations,
    stepTimeout: given.stepTimeout ?? STEP_TIMEOUT,
  };
};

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
  throw new UsageError(`faults.${fault}: expected ${expected}, actual ${shown(budget)}`);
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
    const [names, known] = isSides(budget)
      ? [budget.sides.flat(), hosts]
      : [Object.keys(budget), roles];
    const unknown = names.find((name) => !known.includes(name));
    if (unknown !== undefined)
      throw new UsageError(`faults.${fault}: ${unknownName("host", unknown, known)}`);
  }
  const unknown = properties?.find((name) => ![...declared, NO_UNCAUGHT_ERROR].includes(name));
  if (unknown !== undefined) throw new UsageError(unknownName("property", unknown, declared));
};

// Derives the delays and outages to try from the timers that hosts set: a timeout is only reached
// if something can take longer.

export interface DurationMenus {
  readonly delays: readonly number[];
  readonly outages: readonly number[];
  /** Absent in the run from which the menus are derived. */
  readonly reach?: Reach;
}

/** The longest timer that a delay may outlast, in ms, unless the world has a `duration`. */
const MAX_TIMER = 600_000;
/** Each further length multiplies the schedules of a systematic search. */
const MAX_LENGTHS = 4;
/** Outlasts leases of up to a minute, which are often measured with a clock and without a timer. */
const LONG_OUTAGE = 65_000;

/** @param run the fault-free run, with its log. */
export const menusOf = (settings: Settings, { timers, choices, log }: Run): DurationMenus => {
  const longest = settings.duration ?? MAX_TIMER;
  const lengths = outlasting([...timers].filter((timer) => timer <= longest));
  // If the run ran out of events, long outages and delays are cheap.
  const isLong = choices.isOpen && settings.duration === null;
  // Twice the longest timer outlasts a lease that is renewed at half of its time.
  const last = Math.max(2 * (lengths.at(-1) ?? 500), isLong ? LONG_OUTAGE : 0);
  const arrivals = new Map<string, number[]>();
  for (const { host, time } of log!.entries.filter(({ kind }) => kind === "message")) {
    const times = getOrCreate(arrivals, host!, () => []);
    if (times.at(-1) !== time) times.push(time);
  }
  const horizon = isLong ? MAX_DURATION : longest;
  return {
    reach: {
      longest: Math.max(LATENCY, ...(settings.delays ?? [horizon])),
      given: settings.delays ?? [],
      arrivals,
    },
    delays: settings.delays ?? [...JITTER, ...lengths.filter((length) => length > JITTER[1])],
    outages: (settings.outages ?? [...lengths, last]).toSorted((a, b) => a - b),
  };
};

/** A few ascending lengths, each just above a group of similar timers. */
const outlasting = (timers: readonly number[]): readonly number[] => {
  const descending = timers.toSorted((a, b) => b - a);
  for (let ratio = 2; ; ratio *= 1.5) {
    const leaders: number[] = [];
    for (const timer of descending)
      if (timer * ratio <= (leaders.at(-1) ?? Infinity)) leaders.push(timer);
    if (leaders.length <= MAX_LENGTHS) return leaders.map(above).toReversed();
  }
};

/** A tenth more, rounded up to two digits. */
const above = (timer: number): number => {
  const length = Math.floor(timer + Math.max(timer / 10, JITTER[0]));
  const unit = 10 ** Math.max(0, String(length).length - 2);
  return Math.ceil(length / unit) * unit;
};
