/** `strategos simulate FILE` for a world: searches the schedules of ordinary asynchronous code. */
import { UsageError } from "../../base/errors.ts";
import { commandLine } from "../../base/text.ts";
import { discardingOnError } from "../../io/files/destination.ts";
import type { LoadedWorld } from "../../io/loaders/load-world.ts";
import { jsonText } from "../../reports/render/terminal.ts";
import { worldText } from "../../reports/world/world-text.ts";
import type { WorldOptions, WorldReport } from "../../results/world-report.ts";
import type { ExitStatus } from "../exit-status.ts";
import { withFaults } from "../options/fault-flags.ts";
import type { QueueFlags } from "../options/queue-option.ts";
import { assertForceHasOut, type OutFlags } from "../output/page-files.ts";
import { worldDocumentOf, worldFolder, writeWorld } from "../output/world-files.ts";
import { worldProblemLines } from "../output/world-problem.ts";
import { searchWorld } from "../search-world.ts";

/** The flags of `simulate` for a world, as parsed by `commander`. */
export interface WorldFlags extends OutFlags, QueueFlags {
  readonly world?: string;
  readonly fault?: readonly string[];
  readonly property?: readonly string[];
  readonly duration?: number;
  readonly steps?: number;
  readonly stepTimeout?: number;
  readonly seed?: number;
  readonly runs?: number;
  readonly deviations?: number;
  readonly replay?: string;
  readonly timeout?: number;
  readonly jobs?: number;
  readonly json?: true;
}

/** Ten times the default of a test, since the command line has all cores and a progress line. */
const RUNS = 10_000;
/** The plan of a search lists all its jobs, and must fit in memory. */
const MAX_RUNS = 10_000_000;

const STATUSES: Readonly<Record<WorldReport["verdict"], ExitStatus>> = {
  "holds-within-bounds": 0,
  "nothing-found": 0,
  violated: 1,
  vacuous: 1,
  "invalid-model": 2,
  "budget-exceeded": 3,
};

export const runSimulateWorld = async (
  name: string,
  loaded: LoadedWorld,
  flags: WorldFlags,
): Promise<ExitStatus> => {
  assertForceHasOut(flags);
  const options = optionsOf(loaded, flags);
  const destination = worldFolder(flags);
  const report = await discardingOnError(destination, () =>
    searchWorld(loaded, options, flags).catch((error: unknown) => {
      throw inTermsOfFlags(error, flags);
    }),
  );
  const command = (...more: readonly string[]): string =>
    commandLine("simulate", name, ...wordsOf(flags, OF_A_RUN), ...more);
  const token = report.schedule?.token ?? report.problem?.token ?? null;
  const again = token === null ? [] : [command("--replay", token)];
  const found = flags.replay === undefined ? [command(...wordsOf(flags, OF_A_SEARCH))] : [];
  const saved =
    destination && writeWorld(destination, { loaded, options, report }, [...found, ...again]);
  if (flags.json) process.stdout.write(jsonText(worldDocumentOf(report, loaded, "")));
  if (report.problem !== null) process.stderr.write(worldProblemLines(report, again));
  else if (!flags.json) {
    const ofFile = saved?.file ? [commandLine("replay", saved.file)] : [];
    process.stdout.write(worldText(report, { again: [...ofFile, ...again] }) + (saved?.text ?? ""));
  }
  return STATUSES[report.verdict];
};

const optionsOf = ({ world }: LoadedWorld, flags: WorldFlags): WorldOptions => {
  const { fault, property, duration, steps, stepTimeout, seed, deviations, replay, timeout } =
    flags;
  if (flags.runs !== undefined && flags.runs > MAX_RUNS)
    throw new UsageError(`--runs: expected a whole number up to ${MAX_RUNS}, actual ${flags.runs}`);
  const given = {
    faults: fault && withFaults(world.bounds.faults ?? {}, fault),
    properties: property,
    runs: flags.runs ?? (deviations === undefined && replay === undefined ? RUNS : undefined),
    duration,
    steps,
    stepTimeout,
    seed,
    deviations,
    replay,
    timeout,
  };
  return Object.fromEntries(Object.entries(given).filter(([, value]) => value !== undefined));
};

/** The flags that determine what a token's run does, and those that choose the runs. */
const OF_A_RUN = ["world", "fault", "property", "duration", "steps", "stepTimeout"] as const;
const OF_A_SEARCH = ["seed", "deviations", "runs"] as const;

const flagOf = (option: string): string => `--${option.replace(/[A-Z]/, "-$&").toLowerCase()}`;

type Repeated = (typeof OF_A_RUN | typeof OF_A_SEARCH)[number];

const wordsOf = (flags: WorldFlags, names: readonly Repeated[]): readonly string[] =>
  names.flatMap((name) =>
    [flags[name] ?? []].flat().flatMap((value) => [flagOf(name), String(value)]),
  );

/** Names an invalid option by its flag, if the user typed one. */
const inTermsOfFlags = (error: unknown, flags: WorldFlags): unknown => {
  if (!(error instanceof UsageError)) return error;
  const [, option = "", rest] = /^(\w+)(: [^]*)$/.exec(error.message) ?? [];
  return Object.hasOwn(flags, option) ? new UsageError(`${flagOf(option)}${rest}`) : error;
};
