/**
 * Finds a shortest run to the error of the model that has ended a check.
 *
 * The search that met the error has stored its states in BFS order, so the first of them that
 * fails has a shortest path. Partial-order reduction loses shortest paths, and composition stores
 * no states. In these cases a plain search runs first, within the check's limits.
 */
import { Interrupted, InvalidModel } from "../../base/errors.ts";
import { host } from "../../base/host/host.ts";
import { isAborted, Pacer } from "../../base/pacer.ts";
import { withDeadline } from "../../base/replay-deadline.ts";
import { picked } from "../../base/values.ts";
import { runMetered } from "../../engine/memos/work-meter.ts";
import { ReducedSearch } from "../../engine/reductions/partial-order/reduced-search.ts";
import { CheckingSearch } from "../../engine/search/checking-search.ts";
import type { Instance } from "../../model/instance.ts";
import type { Problem } from "../../results/report.ts";
import { type Failure, problemFieldsOf, type SoughtError } from "../../semantics/traces/failure.ts";
import { findLoyalFailure } from "../../semantics/traces/round-failure.ts";
import { startAtEndOf } from "./continue-trace.ts";
import { errorFinderOf, firstSuspectRow, lastStateOf } from "./failing-row.ts";
import { failureAlong, soughtLike } from "./failure-along.ts";
import { type CheckTask, searchSettingsOf, tablesWithout } from "./task.ts";

/** A plain search for the error may always take this many states and seconds, limits permitting. */
const MIN_STATES = 500_000;
const MIN_SECONDS = 10;
/** A plain search may exceed those minimums, up to this multiple of the check's states and time. */
const MAX_COST_RATIO = 4;
/** The most failing states whose paths are replayed, if the interpreter confirms none of them. */
const MAX_REPLAYED = 8;

const LIMIT_REACHED = "a limit was reached";

/**
 * Returns the fields of a `Problem` that describe the run to an error; none if there is no run.
 * @param failed the last search that the check has started; null if it has started none.
 * @throws Interrupted if a limit is reached first.
 */
export const traceCheckFailure = async (
  task: CheckTask,
  failed: CheckingSearch | null,
  error: InvalidModel,
): Promise<Partial<Problem>> => {
  const isLate = () => task.deadline.isPast || isAborted(task.signal);
  if (isLate()) throw new Interrupted(LIMIT_REACHED);

  const sought = soughtLike(error, task.properties);
  const withoutLies = withDeadline(isLate, () => findLoyalFailure(task.instance, sought));
  if (withoutLies !== null) return problemFieldsOf(withoutLies);

  const isReduced = failed instanceof ReducedSearch;
  if (failed !== null && !isReduced) {
    const found = await findInStates(task, failed, error);
    if (found !== null || failed.tables.symmetry === null) return found ?? {};
  }

  const plain = await searchPlainly(task, failed?.found.size ?? 0);
  const found =
    (await findInStates(task, plain, error)) ??
    (isReduced ? await findInStates(task, failed, error) : null);
  if (found === null && plain.stopped !== null) throw new Interrupted(LIMIT_REACHED);
  return found ?? {};
};

/** Searches without symmetry and partial-order reduction, up to the first error of the model. */
const searchPlainly = async (task: CheckTask, knownStates: number): Promise<CheckingSearch> => {
  const { properties, deadline } = task;
  const given = searchSettingsOf(task);
  const seconds = Math.max(MIN_SECONDS, MAX_COST_RATIO * deadline.elapsedSeconds);
  const settings = {
    ...given,
    maxStates: Math.min(given.maxStates, Math.max(MIN_STATES, MAX_COST_RATIO * knownStates)),
    // Half of the remaining time is left for finding the state and replaying its path.
    timeout: Math.min(given.timeout / 2, seconds),
  };

  const tables = tablesWithout(
    task,
    task.instance.scenario.symmetric === true ? ["symmetric"] : [],
  );
  const search = new CheckingSearch(tables.instance, properties, settings, host, [], tables);
  const runOptions = { goOn: true, ...picked(task, "signal") };
  await search.run(runOptions, {}, startAtEndOf(task, tables)).catch((error: unknown) => {
    if (!(error instanceof InvalidModel)) throw error;
  });
  return search;
};

const findInStates = async (
  task: CheckTask,
  search: CheckingSearch,
  error: InvalidModel,
): Promise<Partial<Problem> | null> => {
  const { tables, found } = search;
  const exact = soughtLike(error, task.properties);
  const sought = tables.symmetry === null ? exact : upToNodeNames(exact, error, tables.instance);
  const findError = errorFinderOf(tables, sought);
  const pacer = new Pacer(host, { ...searchSettingsOf(task), signal: task.signal });
  const meter = { isOver: () => pacer.poll() !== null, work: 0 };

  let replayed = 0;
  for (let row = firstSuspectRow(search, sought); row < found.size; row++) {
    if (pacer.pollSliceEnd() && (await pacer.pause()) !== null)
      throw new Interrupted(LIMIT_REACHED);
    const isOutside = found.isOutside(row);
    const stored = runMetered(meter, () => findError(found.columns(row), isOutside));
    if (stored === null) continue;

    const path = search.pathTo(row);
    const failure = withDeadline(meter.isOver, () => failureAlong(tables, path, sought));
    if (failure !== null) {
      // Under symmetry the path may name other nodes than the error did, so word it for the path.
      const last = tables.symmetry === null ? null : lastStateOf(search, path);
      const { message, event, field } = (last && findError(last, isOutside)) ?? stored;
      const minimal = replayed === 0 && hasShortestPaths(search);
      return {
        message,
        event: event ?? error.event,
        field,
        ...problemFieldsOf(marked(failure, minimal)),
      };
    }
    if (++replayed === MAX_REPLAYED) break;
  }
  return null;
};

const marked = ({ error, trace }: Failure, minimal: boolean): Failure => ({
  error,
  trace: { ...trace, minimal },
});

/**
 * Whether the BFS path to a state is a minimal trace. A minimal trace has the fewest lies, which
 * BFS does not count, and in synchronous rounds its length is in messages rather than turns.
 */
const hasShortestPaths = (search: CheckingSearch): boolean => {
  const { traitors, inRounds } = search.tables.instance;
  if (search instanceof ReducedSearch || search.continuesTrace || traitors > 0) return false;
  return !inRounds || search.found.starts.length === 1;
};

/** Widens `exact` to match errors whose message differs only in naming other nodes of a role. */
const upToNodeNames = (
  exact: SoughtError,
  error: InvalidModel,
  { nodes }: Instance,
): SoughtError => {
  const longestFirst = nodes.toSorted((a, b) => b.id.length - a.id.length);
  const withRoles = (text: string): string =>
    longestFirst.reduce((masked, { id, role }) => masked.replaceAll(id, role), text);
  const wanted = withRoles(error.message);
  return {
    ...exact,
    matches: ({ rule, message }) => rule === error.rule && withRoles(message) === wanted,
  };
};
