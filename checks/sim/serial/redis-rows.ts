/**
 * Turns the data of Redis into rows, and tells data from caches and counts of requests,
 * which correct runs fill differently. The keys that differ only in ids form one table, such as
 * `redis:cart:*`. It has a row for each string, and for each item of a collection.
 */
import { chunks } from "../../base/collections.ts";
import type { RedisKeySnapshot } from "../redis/real/snapshot.ts";
import { bareValue, type FlatRow, flattenRows, rowsNotIn } from "./cells.ts";
import { hasTimestamp, parsedIfCompound, withoutIdSegments, wordTest } from "./texts.ts";

export const isCacheName = wordTest("cached? memo miss misses");
const isLimiterName = wordTest("rate-limit(?:er)? rate limiter rl throttle bucket");
const isStatisticName = wordTest("stat metric request hit visit view attempt call log seq id");
export const isSessionName = wordTest("session sess");

const itemRowsOf = (type: string, items: readonly string[]): readonly Record<string, unknown>[] => {
  if (type === "hash")
    return chunks(items, 2).map(([field, value]) => ({ field, value: parsedIfCompound(value!) }));
  if (type === "zset")
    return chunks(items, 2).map(([value, score]) => ({ value: parsedIfCompound(value!), score }));
  return items.map((value) => ({ value: parsedIfCompound(value) }));
};

export const redisRowsOf = (
  server: string,
  keys: readonly RedisKeySnapshot[],
  ignore: readonly string[],
): readonly FlatRow[] =>
  keys.flatMap(({ database, items, ...facts }) => {
    const { key, type } = facts;
    const table = `${server}:${withoutIdSegments(key)}`;
    return itemRowsOf(type, items).flatMap((item) => {
      const redis = { ...facts, slot: JSON.stringify([database, key, item["field"]]) };
      const rows = flattenRows(
        [[table, [{ ...(database > 0 && { database }), key, ...item }]]],
        ignore,
      );
      return rows.map((row): FlatRow => ({ ...row, origin: "redis", redis }));
    });
  });

/** The rows before and after some requests, and the Redis keys that the requests have read. */
interface RedisAccess {
  readonly before: readonly FlatRow[];
  readonly after: readonly FlatRow[];
  readonly readKeys: readonly string[];
}

const slotsOf = (rows: readonly FlatRow[]) => new Set(rows.map(({ redis }) => redis?.slot));

const countIn = (row: FlatRow | undefined): number => {
  const cell = row?.cells.find(({ name }) => name === "value");
  return cell === undefined ? NaN : Number(bareValue(cell));
};

/**
 * Classifies tables by what requests do to their keys. A key is *updated* if it is incremented, or read
 * and then changed, as by a new field in a hash that was read whole. It is *filled* if it is found
 * missing and then written. A counter holds a *quantity* if a request decreases it, as no count of
 * requests does.
 */
const usesIn = (accesses: readonly RedisAccess[]) => {
  const uses = {
    updated: new Set<string>(),
    filled: new Set<string>(),
    deleted: new Set<string>(),
    quantities: new Set<string>(),
  };
  for (const { before, after, readKeys } of accesses) {
    const old = slotsOf(before);
    const kept = slotsOf(after);
    const wasThere = ({ key, slot, isReadWhole }: NonNullable<FlatRow["redis"]>): boolean =>
      old.has(slot) || (isReadWhole && before.some(({ redis }) => redis?.key === key));
    for (const { table, redis } of rowsNotIn(after, before))
      if (redis?.isCounter) uses.updated.add(table);
      else if (redis && readKeys.includes(redis.key))
        uses[wasThere(redis) ? "updated" : "filled"].add(table);
    for (const { table, redis } of before) if (!kept.has(redis?.slot)) uses.deleted.add(table);
    for (const row of after.filter(({ redis }) => redis?.isCounter)) {
      const earlier = before.find(({ redis }) => redis?.slot === row.redis!.slot);
      if (countIn(row) < (countIn(earlier) || 0)) uses.quantities.add(row.table);
    }
  }
  return uses;
};

const redisTablesOf = (rows: readonly FlatRow[]) =>
  Map.groupBy(
    rows.filter(({ redis }) => redis !== undefined),
    ({ table }) => table,
  );

/** Whether a Redis row is named like a statistic or a rate limiter. */
export const countsRequests = ({ table, redis }: FlatRow): boolean =>
  redis !== undefined && (isStatisticName(table) || isLimiterName(table));

/** A table, or its column of values, that is not compared as data. */
export interface RedisPart {
  readonly table: string;
  readonly part: string;
  /**
   * The entries of a `cache` may be missing, and are compared one by one (`caches.ts`). A `tally`
   * records requests and their timing, so it differs between correct runs. A key that never
   * expires and is only named like a tally may as well be data, and is a `named-tally`.
   */
  readonly role: "cache" | "tally" | "named-tally";
}

/** Learns from serial runs how an application uses its keys. */
export class RedisUsage {
  readonly #uses: ReturnType<typeof usesIn>;
  readonly #tables: ReadonlySet<string>;
  readonly #isRetry: boolean;

  /** @param isRetry whether each serial run has one request, so that a new counter looks like a cache. */
  constructor(serial: readonly RedisAccess[], isRetry: boolean) {
    const rows = serial.flatMap(({ before, after }) => [...before, ...after]);
    this.#uses = usesIn(serial);
    this.#tables = new Set(redisTablesOf(rows).keys());
    this.#isRetry = isRetry;
  }

  /**
   * The tables and columns in which two runs may differ without a race.
   * @param readKeys the keys that the first run has read.
   * @param hasExtraRequest whether the first run has a refused or repeated request more.
   */
  incidentalParts(
    actual: readonly FlatRow[],
    serial: readonly FlatRow[],
    readKeys: readonly string[],
    hasExtraRequest: boolean,
  ): readonly RedisPart[] {
    const { updated, filled, deleted, quantities } = this.#uses;
    const countKeys = (rows: readonly FlatRow[], table: string): number =>
      new Set(rows.flatMap((row) => (row.table === table ? row.redis!.key : []))).size;

    return [...redisTablesOf([...actual, ...serial])].flatMap(([table, rows]): RedisPart | [] => {
      const cache = { table, part: table, role: "cache" } as const;
      const tally = { ...cache, role: "tally" } as const;
      const facts = rows.map(({ redis }) => redis!);
      const { key, type } = facts[0]!;
      const expires = facts.some((fact) => fact.expires);
      const isRead = facts.some((fact) => readKeys.includes(fact.key));
      const isCount = facts.some((fact) => fact.isCounter) && !quantities.has(table);
      const isUpdated = updated.has(table);
      const isCollection = type !== "string" && type !== "hash";

      const tallyByName = expires ? tally : ({ ...cache, role: "named-tally" } as const);

      if (this.#isBookkeeping(table)) return tally;
      if (isCacheName(key)) return isCount && !isRead ? tallyByName : cache;
      if (hasExtraRequest && (countsRequests(rows[0]!) || (expires && isSessionName(table))))
        return tallyByName;
      // A table starts with the name of its host, and a host named `cache` may hold data too.
      if (isCacheName(table) && !isUpdated && !isCollection) return cache;

      if (expires || isLimiterName(table)) {
        // Sliding windows and token buckets depend on the time between requests.
        const isScripted = !isRead && facts.every((fact) => fact.isScripted);
        const isScriptedCount = isScripted && rows.every((row) => !Number.isNaN(countIn(row)));
        const hasTime = rows.some(({ cells }) => cells.some(({ json }) => hasTimestamp(json)));
        if ((type === "zset" || isScripted) && isLimiterName(table)) return tally;
        if (type === "zset" ? hasTime : isScriptedCount && (hasTime || hasExtraRequest))
          return tally;

        const isData = isCollection ? type !== "zset" : isUpdated;
        const hasSameKeys = countKeys(actual, table) === countKeys(serial, table);
        if (isData && hasSameKeys && !hasExtraRequest) return [];
        return isCount && !filled.has(table) ? tallyByName : cache;
      }

      if (isUpdated) return [];
      if (!this.#tables.has(table)) return isRead ? cache : [];
      if (!filled.has(table)) return [];
      if (deleted.has(table)) return cache;
      return this.#isRetry || isCollection ? [] : { ...cache, part: `${table}.value` };
    });
  }

  /** Recognises the counters of a cache's hits and misses, and the keys of a BullMQ queue other than its jobs. */
  #isBookkeeping(table: string): boolean {
    const hasSibling = (name: string) => this.#tables.has(table.replace(/[a-z-]*$/, name));
    if (/hits?$/.test(table)) return ["miss", "misses"].some(hasSibling);
    if (/miss(?:es)?$/.test(table)) return ["hit", "hits"].some(hasSibling);
    return ["meta", "id", "events"].every(hasSibling);
  }
}
