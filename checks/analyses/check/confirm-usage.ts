/**
 * Confirms that the budgets and rules which a search with `countsVotes` has used are also used if
 * votes arrive one by one. The reduction can add runs, as when a node counts the same quorum twice,
 * and a timer that fires only in those runs must not count as tested.
 *
 * A search with single votes is far larger. So short searches start near the goal: at the end of
 * the path to each rule's first firing, replayed with single votes. Only what they miss is sought
 * from the initial states.
 */
import { catchError } from "../../base/errors.ts";
import { host } from "../../base/host/host.ts";
import { picked } from "../../base/values.ts";
import type { RuleCoverage } from "../../engine/memos/coverage.ts";
import type { CheckingSearch } from "../../engine/search/checking-search.ts";
import { Search } from "../../engine/search/search.ts";
import type { Path } from "../../engine/states/path.ts";
import type { Start } from "../../engine/states/starts.ts";
import { type Tables, tablesOf } from "../../engine/states/tables.ts";
import { instanceWithout } from "../../model/instance.ts";
import { NotReducible } from "../../model/reductions.ts";
import { type Assumption, assume } from "../../results/assumptions.ts";
import { Interpreter } from "../../semantics/interpreter/interpreter.ts";
import { Impossible } from "../../semantics/interpreter/world.ts";
import { UnreducedRun } from "../../semantics/traces/unreduced.ts";
import { startAfter } from "./continue-trace.ts";
import type { Confirmation } from "./evidence/ledger.ts";
import { requiredBudgets } from "./evidence/obligations.ts";
import { withReachedLimit, secondSearchSetup } from "./second-search.ts";
import { type CheckTask, searchSettingsOf } from "./task.ts";

/** The most states of a search that starts at the end of a replayed path. */
const MAX_NEARBY_STATES = 1_000;

/** What a caller may enter in the ledger once `confirmUsage` has returned its assumptions. */
export const BUDGETS_ARE_USED: Confirmation = {
  technique: "countsVotes",
  answer: "run",
  covers: ({ kind }) => kind === "budget",
};

/**
 * Seeks runs with single votes that use each budget and rule which the reduced runs have used.
 * @param reduced the tables on which the budgets were used.
 * @param search the search on those tables, if there was one. Only then are rules confirmed too.
 * @returns the assumptions for what a limit has left unconfirmed; null after an interrupt.
 * @throws NotReducible if a budget or a rule is used only in runs that the reduction adds.
 */
export const confirmUsage = async (
  task: CheckTask,
  reduced: Tables,
  search: CheckingSearch | null,
): Promise<readonly Assumption[] | null> => {
  const { instance, history, environment } = reduced;
  const tables = tablesOf(
    instanceWithout(instance, [...instance.without, "countsVotes"]),
    history.isKept,
  );
  const budgets = requiredBudgets(instance).filter(({ pool }) => environment.spent.has(pool));
  const rules = search === null ? [] : firedRules(reduced);
  const listUnconfirmed = (): readonly string[] => {
    const fired = new Set(firedRules(tables).map(({ rule }) => rule));
    return [
      ...budgets.filter(({ pool }) => !tables.environment.spent.has(pool)).map(({ name }) => name),
      ...rules.map(({ rule }) => rule).filter((rule) => !fired.has(rule)),
    ];
  };

  for (const { rule, first } of rules) {
    const isConfirmed = (): boolean => !listUnconfirmed().includes(rule);
    const start = isConfirmed()
      ? null
      : replayWithSingleVotes(search!.pathTo(first), reduced, tables);
    if (start !== null) await searchUntil(isConfirmed, task, tables, MAX_NEARBY_STATES, start);
  }

  const isDone = (): boolean => listUnconfirmed().length === 0;
  if (isDone()) return [];

  const { limits } = secondSearchSetup(search ?? { states: 0 }, task);
  const whole = await searchUntil(isDone, task, tables, limits.maxStates);
  if (whole.stopped === "interrupt") return null;

  const unconfirmed = listUnconfirmed();
  if (unconfirmed.length > 0 && whole.stopped === null)
    throw new NotReducible(
      "countsVotes",
      `${unconfirmed[0]} is never used if votes arrive one by one`,
    );
  return unconfirmed.map((name) => withReachedLimit(assume("run-with-single-votes", name), whole));
};

const firedRules = ({ steps }: Tables): readonly RuleCoverage[] =>
  steps.coverage.rules.filter(({ first }) => first < Infinity);

/** Returns the last state of a path as a start on the tables `plain`; null if the replay fails. */
const replayWithSingleVotes = (path: Path, reduced: Tables, plain: Tables): Start | null => {
  const interpreterOf = ({ instance, history, envelopes }: Tables): Interpreter =>
    new Interpreter(instance, history.isKept, envelopes);
  const run = new UnreducedRun(interpreterOf(reduced), interpreterOf(plain), path);
  if (catchError(Impossible, () => run.advance()) instanceof Impossible) return null;
  return startAfter(run, path, plain);
};

const searchUntil = async (
  isDone: () => boolean,
  task: CheckTask,
  tables: Tables,
  maxStates: number,
  start?: Start,
): Promise<Search> => {
  const settings = { ...searchSettingsOf(task), maxStates, maxDepth: Infinity };
  const search = new Search(tables, [], settings, host);
  await search.run(picked(task, "signal"), { atDoubling: async () => isDone() }, start);
  return search;
};
