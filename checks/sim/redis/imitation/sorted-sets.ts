/** The imitated Redis's commands for sorted sets. A set is a map of scores, sorted on each read. */
import { double, type Reply } from "../resp.ts";
import { removeMembers } from "./collections.ts";
import {
  sliceInclusive,
  type Command,
  type Commands,
  parsePopCount,
  fail,
  parseRedisFloat,
  parseRedisInteger,
  pairsOf,
  parseOptions,
  syntaxError,
  unsupported,
} from "./command.ts";
import type { Keyspace } from "./keyspace.ts";

type Scored = readonly [member: string, score: number];

export const sortedMembers = (db: Keyspace, key: string, isReversed = false): Scored[] => {
  const members = [...db.read(key, "zset")].toSorted(([a, x], [b, y]) => x - y || (a < b ? -1 : 1));
  return isReversed ? members.toReversed() : members;
};

const zadd = (db: Keyspace, key: string, ...words: string[]): Reply => {
  const flags = new Set<string>();
  while (/^(?:nx|xx|gt|lt|ch|incr)$/i.test(words[0] ?? "")) flags.add(words.shift()!.toLowerCase());
  const pairs = (words.length > 0 && pairsOf(words)) || syntaxError();
  if (flags.has("nx") && flags.has("xx"))
    fail("XX and NX options at the same time are not compatible");
  if (["nx", "gt", "lt"].filter((flag) => flags.has(flag)).length > 1)
    fail("GT, LT, and/or NX options at the same time are not compatible");
  if (flags.has("incr") && pairs.length > 1)
    fail("INCR option supports a single increment-element pair");

  const updates = pairs.map(([score, member]): Scored => [member, parseRedisFloat(score)]);
  const zset = db.read(key, "zset");
  let count: number = 0;
  let lastScore: Reply = null;
  for (const [member, amount] of updates) {
    const old = zset.get(member);
    if (flags.has(old === undefined ? "xx" : "nx")) continue;
    const score = flags.has("incr") ? (old ?? 0) + amount : amount;
    if (Number.isNaN(score)) fail("resulting score is not a number (NaN)");
    if (old !== undefined && (flags.has("gt") ? score <= old : flags.has("lt") && score >= old))
      continue;

    lastScore = double(score);
    if (score === old) continue;
    if (old === undefined || flags.has("ch")) count++;
    db.write(key, "zset", zset.set(member, score));
  }
  return flags.has("incr") ? lastScore : count;
};

const byRank = (db: Keyspace, key: string, range: string[], isReversed = false): Scored[] => {
  const [start = 0, stop = 0] = range.map(parseRedisInteger);
  return sliceInclusive(sortedMembers(db, key, isReversed), start, stop);
};

/** Selects the members whose scores lie between two bounds. A bound such as `(5` is exclusive. */
const byScore = (db: Keyspace, key: string, range: string[], isReversed = false): Scored[] => {
  const bounds = isReversed ? range.toReversed() : range;
  const [min = 0, max = 0] = bounds.map((bound) =>
    parseRedisFloat(bound.replace(/^\(/, "") || "0", "min or max is not a float"),
  );
  const [skipsMin, skipsMax] = bounds.map((bound) => bound.startsWith("("));
  return sortedMembers(db, key, isReversed).filter(
    ([, score]) =>
      (skipsMin ? score > min : score >= min) && (skipsMax ? score < max : score <= max),
  );
};

const namesOf = (members: readonly Scored[]): string[] => members.map(([member]) => member);

const withScores = (members: readonly Scored[]): Reply => ({
  type: "pairs",
  value: members.map(([member, score]) => [member, double(score)]),
});

const zrange = (...impliedOptions: string[]): Command => [
  -4,
  (db, key, from, to, ...words) => {
    const valueCounts = { byscore: 0, rev: 0, limit: 2, withscores: 0 };
    const options = parseOptions([...impliedOptions, ...words], valueCounts);
    const [offset = 0, count = -1] = options.get("limit")?.map(parseRedisInteger) ?? [];
    if (options.has("limit") && !options.has("byscore")) unsupported("LIMIT without BYSCORE");

    const select = options.has("byscore") ? byScore : byRank;
    const inRange = select(db, key, [from, to], options.has("rev"));
    const members = offset < 0 ? [] : inRange.slice(offset, count < 0 ? undefined : offset + count);
    return options.has("withscores") ? withScores(members) : namesOf(members);
  },
];

const removeAll = (db: Keyspace, key: string, members: readonly Scored[]): number =>
  removeMembers(db, key, "zset", namesOf(members));

const zpop = (isReversed: boolean): Command => [
  -2,
  (db, key, ...counts) => {
    const count = counts.length > 1 ? syntaxError() : parsePopCount(counts[0] ?? "1");
    const popped = sortedMembers(db, key, isReversed).slice(0, count);
    removeAll(db, key, popped);
    if (counts.length > 0) return withScores(popped);
    return popped.flatMap(([member, score]) => [member, double(score)]);
  },
];

const zrank = (isReversed: boolean): Command => [
  -3,
  (db, key, member, ...words) => {
    parseOptions(words, {});
    const rank = sortedMembers(db, key, isReversed).findIndex(([other]) => other === member);
    return rank === -1 ? null : rank;
  },
];

const zscore = (db: Keyspace, key: string, member: string): Reply => {
  const score = db.read(key, "zset").get(member);
  return score === undefined ? null : double(score);
};

export const SORTED_SET_COMMANDS: Commands = {
  zadd: [-4, zadd],
  zincrby: [4, (db, key, step, member) => zadd(db, key, "incr", step, member)],
  zrem: [-3, (db, key, ...members) => removeMembers(db, key, "zset", members)],
  zremrangebyrank: [4, (db, key, ...range) => removeAll(db, key, byRank(db, key, range))],
  zremrangebyscore: [4, (db, key, ...range) => removeAll(db, key, byScore(db, key, range))],
  zpopmin: zpop(false),
  zpopmax: zpop(true),
  zrange: zrange(),
  zrevrange: zrange("rev"),
  zrangebyscore: zrange("byscore"),
  zrevrangebyscore: zrange("byscore", "rev"),
  zrank: zrank(false),
  zrevrank: zrank(true),
  zscore: [3, zscore],
  zmscore: [-3, (db, key, ...members) => members.map((member) => zscore(db, key, member))],
  zcard: [2, (db, key) => db.read(key, "zset").size],
  zcount: [4, (db, key, ...range) => byScore(db, key, range).length],
};
