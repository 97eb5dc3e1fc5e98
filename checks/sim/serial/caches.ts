/**
 * Compares the caches in Redis, once the rest of a run agrees with some serial orders. An *entry* is
 * a key, or a field of a hash. It may be missing, but may not hold a value that those orders do not
 * leave. For example, a reader that fills the cache with the old price after a writer has emptied it
 * leaves an entry that neither "read, then write" nor "write, then read" does.
 */
import { bareValue, changedRows, type FlatRow, rowsNotIn } from "./cells.ts";
import { type RowDifference, rowDifferences } from "./difference.ts";
import { type GeneratedColumns, type MaskedRow, maskRows, type RowsAfter } from "./generated.ts";
import { isCacheName } from "./redis-rows.ts";
import { isData, type SerialCall } from "./refusals.ts";
import { maskedRowKey } from "./renaming.ts";
import { hasTimestamp, withoutIdSegments } from "./texts.ts";
import { clusterTimes, type RunClock } from "./times.ts";

/** A shorter random value may occur in an entry by chance. */
const MIN_COPIED_LENGTH = 8;

export interface CacheReaders {
  /** The requests that fill a cache, and change nothing else. */
  readonly names: readonly string[];
  /** The keys, without ids, of which such a request reads another one after a write. */
  readonly versioned: ReadonlySet<string>;
}

export const findReaders = (calls: readonly SerialCall[]): CacheReaders => {
  const fills = ({ before, after, readKeys }: SerialCall): boolean =>
    rowsNotIn(after, before).some(({ redis }) => redis && readKeys.includes(redis.key));
  const writes = ({ before, after }: SerialCall): boolean =>
    changedRows(before, after).some((row) => row.redis === undefined && isData(row));
  const readers = [...Map.groupBy(calls, ({ name }) => name)].filter(
    ([, own]) => own.some(fills) && !own.some(writes),
  );

  const versioned = readers.flatMap(([, own]) =>
    own
      .flatMap(({ readKeys }) => readKeys)
      .filter((key) => !own.every(({ readKeys }) => readKeys.includes(key))),
  );
  return {
    names: readers.map(([name]) => name),
    versioned: new Set(versioned.map(withoutIdSegments)),
  };
};

interface CachedRun extends RowsAfter {
  readonly clock: RunClock;
  readonly readKeys: readonly string[];
}

interface Entry<Run> {
  readonly run: Run;
  readonly table: string;
  readonly redis: NonNullable<FlatRow["redis"]>;
  readonly rows: readonly MaskedRow[];
  /** The key and the field, without generated values. */
  readonly place: string;
  /** The cells that hold a random value which the data has too, such as the current token. */
  readonly copies: string;
  /** The value in the form in which it is compared. */
  readonly text: string;
}

interface CacheRules<Run> {
  readonly tables: readonly string[];
  readonly generated: GeneratedColumns;
  readonly unsteady: ReadonlySet<string>;
  /** Whether two runs agree up to the renaming of ids, if the cache `table` counts as data. */
  readonly agree: (actual: Run, serial: Run, table: string) => boolean;
}

interface Circumstances<Run> {
  /** The serial orders of all requests, whatever their data. */
  readonly complete: readonly Run[];
  /** Whether a request was refused, and so is left out of the orders that agree with the run. */
  readonly hasExtraRequest: boolean;
  readonly isRetry: boolean;
  /** The ms between the requests of a serial run. */
  readonly quiet: number;
  /** What the readers have done when they were sent again after the run. */
  readonly afterReadBack:
    | (Pick<CachedRun, "rows" | "readKeys"> & Pick<CacheReaders, "versioned">)
    | undefined;
}

export class CacheComparison<Run extends CachedRun> {
  readonly #actual: Run;
  readonly #matches: readonly Run[];
  readonly #rules: CacheRules<Run>;

  /** @param matches the serial orders that agree with the run in all but its caches. */
  constructor(actual: Run, matches: readonly Run[], rules: CacheRules<Run>) {
    this.#actual = actual;
    this.#matches = matches;
    this.#rules = rules;
  }

  /** The tables in which the run and a serial order have different values in one place. */
  conflictingTables(): readonly string[] {
    const [own, ...serial] = this.#entriesOf([this.#actual, ...this.#matches]);
    const left = serial.flat();
    return own!
      .filter((entry) => left.some(({ place }) => place === entry.place))
      .filter((entry) => !this.#isAmong(entry, left))
      .map(({ table }) => table);
  }

  /** Returns how the stale entries differ from a serial order, and the tables that stay in doubt. */
  judge({ complete, hasExtraRequest, isRetry, quiet, afterReadBack }: Circumstances<Run>) {
    const withReadBack = { ...this.#actual, rows: afterReadBack?.rows ?? [] };
    const runs = [this.#actual, withReadBack, ...this.#matches, ...complete];
    const [own, refilled, ...serial] = this.#entriesOf(runs);
    const left = serial.slice(0, this.#matches.length).flat();
    const inComplete = serial.slice(this.#matches.length);

    const isDiscarded = ({ redis: { key, slot }, text }: Entry<Run>): boolean => {
      if (afterReadBack === undefined) return false;
      if (afterReadBack.readKeys.includes(key))
        return refilled!.some((entry) => entry.redis.slot === slot && entry.text !== text);
      return (
        this.#actual.readKeys.includes(key) && afterReadBack.versioned.has(withoutIdSegments(key))
      );
    };
    const stale: { entry: Entry<Run>; rival: Entry<Run> | undefined }[] = [];
    const undecided: string[] = [];
    for (const entry of own!) {
      if (this.#isAmong(entry, left) || isDiscarded(entry)) continue;

      const rival = left.find(({ place }) => place === entry.place);
      if (rival === undefined) {
        // A serial run takes longer, so that a short-lived entry may have expired in it. A retry
        // does not overlap its request, and may fill what that has emptied.
        if (entry.redis.ttl <= 2 * quiet || isRetry) continue;
        const leaves = inComplete.map((entries) => entries.some(({ text }) => text === entry.text));
        if (leaves.every(Boolean)) continue;
        if (leaves.some(Boolean) || hasExtraRequest) {
          undecided.push(entry.table);
          continue;
        }
      }
      stale.push({ entry, rival });
    }

    const rows = stale.flatMap(({ entry, rival }) => this.#differencesOf(entry, rival));
    const lasting = own!.filter(({ redis }) => redis.ttl > 2 * quiet);
    for (const surplus of stale.length > 0 ? [] : this.#surplusKeys(lasting, left))
      if (hasExtraRequest && !isRetry) undecided.push(surplus.table);
      else rows.push(surplus);

    const nearest = stale.find(({ rival }) => rival)?.rival?.run ?? this.#matches[0]!;
    return { stale: rows.length > 0 ? { serial: nearest, rows } : null, undecided };
  }

  /**
   * Finds the tables in which the run has created more keys with generated names than any serial
   * order. No request has looked for such a key, so it fills no cache, and is rather a voucher or a hold.
   */
  #surplusKeys(own: readonly Entry<Run>[], left: readonly Entry<Run>[]): readonly RowDifference[] {
    const keysOf = (entries: readonly Entry<Run>[]) =>
      new Set(entries.map(({ redis }) => redis.key));
    const known = keysOf(left);

    return [...Map.groupBy(own, ({ table }) => table)].flatMap(([table, entries]) => {
      const keys = [...keysOf(entries)];
      const countIn = (serial: Run): number =>
        keysOf(left.filter((entry) => entry.run === serial && entry.table === table)).size;
      const most = Math.max(...this.#matches.map(countIn));
      const isCached = (key: string) => isCacheName(key) || this.#actual.readKeys.includes(key);
      if (most === 0 || keys.length <= most) return [];
      if (keys.every((key) => known.has(key) || isCached(key))) return [];

      const line = `${table} has ${keys.length} keys instead of ${most}`;
      return { table, isExternal: true, phrase: `${keys.length} keys in ${table}`, line };
    });
  }

  #differencesOf(entry: Entry<Run>, rival: Entry<Run> | undefined): readonly RowDifference[] {
    const { table, rows, redis } = entry;
    const differences = rowDifferences(rows, rival?.rows ?? [], this.#rules.generated);
    if (rival !== undefined && differences.length > 0) return differences;

    const phrase = `a stale entry in ${table}`;
    const line = differences[0]?.line ?? `${table} has an outdated value in ${redis.key}`;
    return [{ table, isExternal: true, phrase, line }];
  }

  #isAmong(entry: Entry<Run>, others: readonly Entry<Run>[]): boolean {
    if (others.some(({ text }) => text === entry.text)) return true;

    const alone = ({ run, table, redis }: Entry<Run>): Run => ({
      ...run,
      rows: run.rows.filter((row) => row.table !== table || row.redis?.slot === redis.slot),
    });
    return others.some(
      (other) =>
        other.table === entry.table &&
        other.copies === entry.copies &&
        this.#rules.agree(alone(entry), alone(other), entry.table),
    );
  }

  #entriesOf(runs: readonly Run[]): readonly (readonly Entry<Run>[])[] {
    const { tables, generated, unsteady } = this.#rules;
    if (tables.length === 0) return runs.map(() => []);

    const masked = runs.map((run) => ({ clock: run.clock, rows: maskRows(run, generated) }));
    return clusterTimes(masked, unsteady).map((all, at) => {
      const cached = all.filter(({ table }) => tables.includes(table));
      const random = all
        .filter(({ table }) => !tables.includes(table))
        .flatMap(({ cells }) => cells.filter(({ text, json }) => text !== json).map(bareValue))
        .filter((value) => value.length >= MIN_COPIED_LENGTH && !hasTimestamp(value));

      const slots = Map.groupBy(cached, ({ table, redis }) => `${table} ${redis!.slot}`);
      return [...slots.values()].map((rows): Entry<Run> => {
        const { table, redis, cells } = rows[0]!;
        const copies = rows
          .flatMap((row) => row.cells)
          .filter(({ json }) => random.some((value) => json.includes(value)))
          .map(({ name }) => name)
          .toSorted()
          .join();
        const address = cells.filter(({ name }) => /^(?:database|key|field)$/.test(name));
        const place = maskedRowKey({ table, cells: address });
        const text = [copies, ...rows.map((row) => maskedRowKey(row)).toSorted()].join("\n");
        return { run: runs[at]!, table, redis: redis!, rows, place, copies, text };
      });
    });
  }
}
