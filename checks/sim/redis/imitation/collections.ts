/** The imitated Redis's commands for hashes and sets. */
import { OK, type Reply } from "../resp.ts";
import {
  type Commands,
  parsePopCount,
  parseInt64,
  pairsOf,
  addInt64,
  syntaxError,
  wrongArity,
} from "./command.ts";
import { listMembers } from "./hash-order.ts";
import type { Keyspace } from "./keyspace.ts";

/** Removes members from a hash, a set or a sorted set, and returns how many were removed. */
export const removeMembers = (
  db: Keyspace,
  key: string,
  type: "hash" | "set" | "zset",
  members: string[],
) => {
  const collection = db.read(key, type);
  const { length } = members.filter((member) => collection.delete(member));
  if (length > 0) db.write(key, type, collection);
  return length;
};

/** Sets fields of a hash, and returns how many of them are new. */
const setFields = (db: Keyspace, key: string, fields: readonly [string, string][]): number => {
  const hash = db.read(key, "hash");
  const { size } = hash;
  for (const [field, value] of fields) hash.set(field, value);
  db.write(key, "hash", hash);
  return hash.size - size;
};

const hmset = (db: Keyspace, key: string, ...words: string[]): Reply => {
  setFields(db, key, pairsOf(words) ?? wrongArity("hmset"));
  return OK;
};

const hsetnx = (db: Keyspace, key: string, field: string, value: string): Reply =>
  db.read(key, "hash").has(field) ? 0 : setFields(db, key, [[field, value]]);

const hincrby = (db: Keyspace, key: string, field: string, text: string): Reply => {
  const step = parseInt64(text);
  const old = db.read(key, "hash").get(field) ?? "0";
  const value = addInt64(parseInt64(old, "hash value is not an integer"), step);
  setFields(db, key, [[field, String(value)]]);
  return value;
};

const sadd = (db: Keyspace, key: string, ...members: string[]): Reply => {
  const set = db.read(key, "set");
  const { size } = set;
  for (const member of members) set.add(member);
  if (set.size > size) db.write(key, "set", set);
  return set.size - size;
};

const spop = (db: Keyspace, key: string, ...counts: string[]): Reply => {
  const count = counts.length > 1 ? syntaxError() : parsePopCount(counts[0] ?? "1");
  const remaining = [...db.read(key, "set")];
  const popped = Array.from(
    { length: Math.min(count, remaining.length) },
    () => remaining.splice(Math.floor(Math.random() * remaining.length), 1)[0]!,
  );

  if (popped.length > 0) db.write(key, "set", new Set(remaining));
  return counts.length === 0 ? (popped[0] ?? null) : { type: "set", value: popped };
};

const smove = (db: Keyspace, from: string, to: string, member: string): Reply => {
  if (db.find(from) === undefined) return 0;

  const source = db.read(from, "set");
  // This read throws WRONGTYPE if the destination is no set, before anything has changed.
  db.read(to, "set");
  if (from === to || !source.delete(member)) return Number(source.has(member));

  db.write(from, "set", source);
  sadd(db, to, member);
  return 1;
};

export const COLLECTION_COMMANDS: Commands = {
  hset: [-4, (db, key, ...words) => setFields(db, key, pairsOf(words) ?? wrongArity("hset"))],
  hmset: [-4, hmset],
  hsetnx: [4, hsetnx],
  hincrby: [4, hincrby],
  hdel: [-3, (db, key, ...fields) => removeMembers(db, key, "hash", fields)],
  hget: [3, (db, key, field) => db.read(key, "hash").get(field) ?? null],
  hmget: [
    -3,
    (db, key, ...fields) => fields.map((field) => db.read(key, "hash").get(field) ?? null),
  ],
  hgetall: [2, (db, key) => ({ type: "map", value: [...db.read(key, "hash")] })],
  hexists: [3, (db, key, field) => Number(db.read(key, "hash").has(field))],
  hkeys: [2, (db, key) => [...db.read(key, "hash").keys()]],
  hvals: [2, (db, key) => [...db.read(key, "hash").values()]],
  hlen: [2, (db, key) => db.read(key, "hash").size],

  sadd: [-3, sadd],
  srem: [-3, (db, key, ...members) => removeMembers(db, key, "set", members)],
  spop: [-2, spop],
  smove: [4, smove],
  smembers: [2, (db, key) => ({ type: "set", value: listMembers(db.read(key, "set")) })],
  sismember: [3, (db, key, member) => Number(db.read(key, "set").has(member))],
  smismember: [
    -3,
    (db, key, ...members) => members.map((member) => Number(db.read(key, "set").has(member))),
  ],
  scard: [2, (db, key) => db.read(key, "set").size],
};
