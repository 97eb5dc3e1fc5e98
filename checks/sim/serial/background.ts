/**
 * Distinguishes the writes of scheduled jobs from *late work*, which a request causes after it
 * counts as finished. Both are found by watching runs for minutes of virtual time: jobs in a run
 * without requests, and late work in a run with a single request.
 */
import { distinctBy } from "../../base/collections.ts";
import { type FlatRow, rowsNotIn, type TableCell } from "./cells.ts";
import type { TableContents } from "./tables.ts";
import { withoutTimes } from "./texts.ts";

type Rows = readonly FlatRow[];

/** The ms for which a key must outlive the wait for late work, since a serial run reads it later. */
const EXPIRY_MARGIN = 30_000;

export interface WatchedRun {
  /** The rows at the end of the set-up. */
  readonly initial: Rows;
  /** The rows once the request, if there is one, counts as finished. */
  readonly settled: Rows;
  /** Later snapshots of the rows in chronological order, keyed by the ms since the request. */
  readonly later: Map<number, Rows>;
  readonly keys: TableContents["keys"];
}

/** A write by a scheduled job. It affects the rows of `table` that have all of `cells`. */
interface JobWrite {
  readonly table: string;
  readonly cells: readonly TableCell[];
  /** The column that the job updates; null if it inserts or deletes the rows. */
  readonly column: string | null;
}

const hasCell = ({ cells }: Pick<FlatRow, "cells">, { name, json }: TableCell): boolean =>
  cells.some((cell) => cell.name === name && cell.json === json);

const affects = ({ table, cells }: JobWrite, row: FlatRow): boolean =>
  row.table === table && cells.every((cell) => hasCell(row, cell));

const writesBetween = (before: Rows, after: Rows, keys: WatchedRun["keys"]): JobWrite[] => {
  const identityOf = ({ cells, redis }: FlatRow) =>
    cells.filter(({ column, name }) => (redis ? /^(?:key|field)$/.test(name) : keys.has(column)));
  const ofWholeRow = ({ table, cells }: FlatRow, isNew: boolean): JobWrite => ({
    table,
    cells: cells.filter(({ column }) => !(isNew && keys.get(column)?.hasSequence)),
    column: null,
  });

  const removed = new Set(rowsNotIn(before, after));
  const writes = rowsNotIn(after, before).flatMap((row): JobWrite | JobWrite[] => {
    const update = { table: row.table, cells: identityOf(row), column: null };
    const old = [...removed].find((other) => affects(update, other));
    if (old !== undefined) removed.delete(old);
    if (row.redis?.type === "string" || row.redis?.type === "hash") return update;
    if (old === undefined) return ofWholeRow(row, true);

    return [...row.cells, ...old.cells]
      .filter((cell) => !hasCell(old, cell) || !hasCell(row, cell))
      .map(({ column }) => ({ ...update, column }));
  });
  const deleted = [...removed].filter(({ redis }) => !redis?.expires);
  return [...writes, ...deleted.map((row) => ofWholeRow(row, false))];
};

const writesIn = ({ initial, settled, later, keys }: WatchedRun): readonly JobWrite[] => {
  const states = [initial, settled, ...later.values()];
  return states.slice(1).flatMap((rows, at) => writesBetween(states[at]!, rows, keys));
};

export const hasJobWrites = (idle: WatchedRun): boolean => writesIn(idle).length > 0;

/**
 * Lists the writes of scheduled jobs, from runs without requests. A written row is identified only
 * by the values that recur in all those runs, since the others are random.
 */
const findJobWrites = (idle: readonly WatchedRun[]): readonly JobWrite[] => {
  const keyOf = ({ column, json }: TableCell): string => `${column} ${json}`;
  const seen = idle.map(({ initial, settled, later }) => {
    const rows = [initial, settled, ...later.values()].flat();
    return new Set(rows.flatMap(({ cells }) => cells.map(keyOf)));
  });
  const writes = idle.flatMap(writesIn).map((write) => ({
    ...write,
    cells: write.cells.filter((cell) => seen.every((run) => run.has(keyOf(cell)))),
  }));
  return distinctBy(writes, (write) => JSON.stringify(write));
};

/** Whether a request changes what a job writes, so that leaving it out could hide a race. */
const isShared = (write: JobWrite, idle: readonly WatchedRun[], patient: WatchedRun): boolean => {
  const viewOf = (rows: Rows = []): string =>
    rows
      .filter((row) => affects(write, row))
      .flatMap(({ cells, redis }) =>
        write.column === null && redis === undefined
          ? "row"
          : cells.flatMap(({ column, json }) => (redis || column === write.column ? json : [])),
      )
      .toSorted()
      .join();

  return [...patient.later].some(([ms, rows]) => {
    if (!idle.every(({ later }) => later.has(ms))) return false;
    const [view, ...others] = idle.map(({ later }) => viewOf(later.get(ms)));
    const isKnown = others.every((other) => other === view) || view === viewOf(idle[0]!.initial);
    return isKnown && viewOf(rows) !== view;
  });
};

/** The tables that differ between two states in more than the keys that have expired. */
const writtenTables = (before: Rows, after: Rows, mask?: (json: string) => string): string[] => {
  const removed = rowsNotIn(before, after, mask).filter(({ redis }) => !redis?.expires);
  return [...removed, ...rowsNotIn(after, before, mask)].map(({ table }) => table);
};

/** The work that goes on beside and after the requests of one pair or retry. */
export class BackgroundWork {
  /** The ms for which a run must go on to see the late work of its requests; 0 if they have none. */
  readonly wait: number = 0;
  /**
   * The tables that late work changes within seconds. A serial run may last long enough to include
   * such a change, while the shorter concurrent run misses it.
   */
  readonly imminent = new Set<string>();
  /**
   * The tables whose late work cannot be compared. Either values other than timestamps still change
   * at the end of the watched run, or the table stands for Redis keys that expire before they are read.
   */
  readonly endless = new Set<string>();
  /** The tables and columns in which the writes of jobs are left out. */
  readonly jobParts: readonly string[];
  readonly #writes: readonly JobWrite[];

  /**
   * @param idle the runs without requests.
   * @param patient a long run of each request alone, with the seed of the first run in `idle`.
   */
  constructor(idle: readonly WatchedRun[], patient: readonly WatchedRun[]) {
    this.#writes = findJobWrites(idle).filter(
      (write) => !patient.some((run) => isShared(write, idle, run)),
    );
    this.jobParts = [...new Set(this.#writes.map(({ table, column }) => column ?? table))];

    const lateKeys: { later: WatchedRun["later"]; tables: ReadonlySet<string> }[] = [];
    for (const { settled, later } of patient) {
      const times = [...later.keys()].filter((ms) => idle.every((run) => run.later.has(ms)));
      const states = [settled, ...times.map((ms) => later.get(ms)!)].map((rows) =>
        this.withoutJobs(rows),
      );
      const changesWith = (mask?: typeof withoutTimes) =>
        times.map((_, at) => writtenTables(states[at]!, states[at + 1]!, mask));
      const all = changesWith();
      const untimed = changesWith(withoutTimes);

      for (const table of untimed[0] ?? []) this.imminent.add(table);
      for (const table of untimed.at(-1) ?? []) this.endless.add(table);
      // One request's work may wait for the other's, so a run goes on for one interval more.
      for (const changes of [all, untimed]) {
        const last = changes.findLastIndex((tables) =>
          tables.some((table) => !changes.at(-1)!.includes(table)),
        );
        if (last >= 0) this.wait = Math.max(this.wait, times[last + 1]!);
      }

      const expiring = states
        .flat()
        .filter(({ table, redis }) => redis?.expires && untimed.flat().includes(table));
      lateKeys.push({ later, tables: new Set(expiring.map(({ table }) => table)) });
    }

    for (const { later, tables } of lateKeys) {
      const lasting = (later.get(this.wait) ?? []).filter(
        ({ redis }) => redis !== undefined && redis.ttl > EXPIRY_MARGIN,
      );
      for (const table of tables)
        if (!lasting.some((row) => row.table === table)) this.endless.add(table);
    }
  }

  withoutJobs(rows: Rows): Rows {
    return rows.flatMap((row) => {
      const columns = new Set(
        this.#writes.filter((write) => affects(write, row)).map(({ column }) => column),
      );
      if (columns.has(null)) return [];
      return { ...row, cells: row.cells.filter(({ column }) => !columns.has(column)) };
    });
  }
}
