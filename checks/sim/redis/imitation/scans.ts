/**
 * The imitated Redis's SCAN, SSCAN, HSCAN and ZSCAN. A cursor is the position of the next item
 * (`hash-order.ts`). As in Redis, a scan therefore returns every item that exists throughout, whatever
 * else is added or deleted. It filters a page only after taking it, so a page may be empty. Redis
 * takes whole buckets of its hash table, so a page may also have up to two items more than `COUNT`.
 */
import { currentIncarnation } from "../../kernel/context.ts";
import { doubleText, type Reply } from "../resp.ts";
import {
  type Commands,
  fail,
  matchesRedisGlob,
  parseOptions,
  parseRedisInteger,
  syntaxError,
} from "./command.ts";
import { hasHashTables, isIntegerSet, listMembers, withPositions } from "./hash-order.ts";
import type { Keyspace } from "./keyspace.ts";
import { sortedMembers } from "./sorted-sets.ts";

const DEFAULT_COUNT = 10;
/** Up to these sizes, Redis keeps a collection in a compact list, which it scans in one reply. */
const COMPACT = { entries: 128, bytes: 64 };

const isCompact = (size: number, texts: readonly string[]): boolean =>
  size <= COMPACT.entries && texts.every(({ length }) => length <= COMPACT.bytes);

interface ScanSource {
  readonly items: readonly string[];
  /** Whether all items come in one reply, in their given order. */
  readonly isWhole: boolean;
  /** Returns what the reply holds for an item. Default: the item alone. */
  readonly show?: (item: string) => string[];
}

const scan = (
  cursor: string,
  options: ReadonlyMap<string, readonly string[]>,
  { items, isWhole, show = (item) => [item] }: ScanSource,
): Reply => {
  const [pattern = "*"] = options.get("match") ?? [];
  const count = parseRedisInteger(options.get("count")?.[0] ?? String(DEFAULT_COUNT));
  if (!/^\d+$/.test(cursor)) fail("invalid cursor");
  if (count < 1) syntaxError();

  const replyWith = (next: number, page: readonly string[]): Reply => [
    String(next),
    page.filter((item) => matchesRedisGlob(pattern, item)).flatMap(show),
  ];
  if (isWhole) return replyWith(0, items);

  const rest = withPositions(items).filter(({ position }) => position >= Number(cursor));
  const size = count + (hasHashTables() ? (rest[0]?.position ?? 0) % 3 : 0);
  const page = rest.slice(0, size).map(({ item }) => item);
  currentIncarnation()!.run.assume({ kind: "no-repeated-keys" }, "pass");
  return replyWith(rest[size]?.position ?? 0, page);
};

const OPTIONS = { match: 1, count: 1 };

const scanKeys = (db: Keyspace, cursor: string, ...words: string[]): Reply => {
  const options = parseOptions(words, { ...OPTIONS, type: 1 });
  const type = options.get("type")?.[0]!.toLowerCase();
  const show = (key: string) => (type === undefined || db.find(key)?.type === type ? [key] : []);
  return scan(cursor, options, { items: db.keys(), isWhole: !hasHashTables(), show });
};

const sscan = (db: Keyspace, key: string, cursor: string, ...words: string[]): Reply => {
  const items = listMembers(db.read(key, "set"));
  return scan(cursor, parseOptions(words, OPTIONS), { items, isWhole: isIntegerSet(items) });
};

const hscan = (db: Keyspace, key: string, cursor: string, ...words: string[]): Reply => {
  const hash = db.read(key, "hash");
  return scan(cursor, parseOptions(words, OPTIONS), {
    items: [...hash.keys()],
    isWhole: isCompact(hash.size, [...hash].flat()),
    show: (field) => [field, hash.get(field)!],
  });
};

const zscan = (db: Keyspace, key: string, cursor: string, ...words: string[]): Reply => {
  const scores = db.read(key, "zset");
  const items = sortedMembers(db, key).map(([member]) => member);
  return scan(cursor, parseOptions(words, OPTIONS), {
    items,
    isWhole: isCompact(items.length, items),
    show: (member) => [member, doubleText(scores.get(member)!)],
  });
};

export const SCAN_COMMANDS: Commands = {
  scan: [-2, scanKeys],
  sscan: [-3, sscan],
  hscan: [-3, hscan],
  zscan: [-3, zscan],
};
