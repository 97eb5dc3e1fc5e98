/**
 * The imitated Redis's commands for strings, and those for keys of any type, such as DEL and
 * EXPIRE.
 */
import { OK, type Reply, status } from "../resp.ts";
import {
  type Command,
  type Commands,
  fail,
  parseInt64,
  parseRedisInteger,
  matchesRedisGlob,
  pairsOf,
  parseOptions,
  addInt64,
  syntaxError,
  wrongArity,
} from "./command.ts";
import { inHashOrder } from "./hash-order.ts";
import type { Keyspace } from "./keyspace.ts";

/** The expiry options of SET and GETEX, each with the number of values that it takes. */
const EXPIRY = { ex: 1, px: 1, exat: 1, pxat: 1 };
type Expiry = keyof typeof EXPIRY;

const timeOf = (unit: Expiry, amount: number): number =>
  amount * (unit.startsWith("p") ? 1 : 1_000) + (unit.endsWith("at") ? 0 : Date.now());

const futureTimeOf = (command: string, unit: Expiry, text: string): number =>
  parseRedisInteger(text) > 0
    ? timeOf(unit, parseRedisInteger(text))
    : fail(`invalid expire time in '${command}' command`);

/**
 * Returns the expiry time that a command's options set, in ms since 1970, or null if they set none.
 * @param conflictingOption an option that must not be combined with an expiry, such as `keepttl`.
 */
const expiryIn = (
  name: string,
  options: Map<string, string[]>,
  conflictingOption: string,
): number | null => {
  const expiryOptions = [...options].filter(([option]) => option in EXPIRY);
  if (expiryOptions.length + Number(options.has(conflictingOption)) > 1) syntaxError();
  const [unit, [text = ""] = []] = expiryOptions[0] ?? [];
  return unit === undefined ? null : futureTimeOf(name, unit as Expiry, text);
};

const store = (db: Keyspace, key: string, value: string, expiresAt = Infinity): Reply => {
  db.expire(key, { type: "string", value }, expiresAt);
  return OK;
};

const set = (db: Keyspace, key: string, value: string, ...words: string[]): Reply => {
  const options = parseOptions(words, { nx: 0, xx: 0, get: 0, keepttl: 0, ...EXPIRY });
  if (options.has("nx") && options.has("xx")) syntaxError();
  const expiresAt = expiryIn("set", options, "keepttl") ?? Infinity;

  const old = options.has("get") ? db.read(key, "string") : null;
  const exists = db.find(key) !== undefined;
  if (options.has(exists ? "nx" : "xx")) return old;
  if (options.has("keepttl")) db.write(key, "string", value);
  else store(db, key, value, expiresAt);
  return options.has("get") ? old : OK;
};

const getex = (db: Keyspace, key: string, ...words: string[]): Reply => {
  const options = parseOptions(words, { persist: 0, ...EXPIRY });
  if (options.size > 1) syntaxError();
  const value = db.read(key, "string");
  if (value === null) return null;

  const expiresAt = expiryIn("getex", options, "persist");
  if (expiresAt !== null) store(db, key, value, expiresAt);
  else if (options.has("persist")) persist(db, key);
  return value;
};

const increment = (db: Keyspace, key: string, step: bigint): Reply => {
  const value = addInt64(parseInt64(db.read(key, "string") ?? "0"), step);
  db.write(key, "string", String(value));
  return value;
};

const append = (db: Keyspace, key: string, suffix: string): Reply => {
  const value = (db.read(key, "string") ?? "") + suffix;
  db.write(key, "string", value);
  return value.length;
};

const mset = (db: Keyspace, ...words: string[]): Reply => {
  for (const [key, value] of pairsOf(words) ?? wrongArity("mset")) store(db, key, value);
  return OK;
};

const msetnx = (db: Keyspace, ...words: string[]): Reply => {
  const isFree = (pairsOf(words) ?? wrongArity("msetnx")).every(([key]) => !db.find(key));
  if (isFree) mset(db, ...words);
  return Number(isFree);
};

const getdel = (db: Keyspace, key: string): Reply => {
  const value = db.read(key, "string");
  db.delete(key);
  return value;
};

const expire = (unit: Expiry): Command => [
  -3,
  (db, key, amount, ...words) => {
    const options = parseOptions(words, { nx: 0, xx: 0, gt: 0, lt: 0 });
    if (options.has("nx") && options.size > 1)
      fail("NX and XX, GT or LT options at the same time are not compatible");
    if (options.has("gt") && options.has("lt"))
      fail("GT and LT options at the same time are not compatible");

    const time = timeOf(unit, parseRedisInteger(amount));
    const entry = db.find(key);
    if (entry === undefined) return 0;
    const old = entry.expiresAt;
    const holds = { nx: old === Infinity, xx: old < Infinity, gt: time > old, lt: time < old };
    if (![...options.keys()].every((condition) => holds[condition])) return 0;

    db.expire(key, entry, time);
    return 1;
  },
];

const ttl = (unit: Expiry): Command => [
  2,
  (db, key) => {
    const expiresAt = db.find(key)?.expiresAt;
    if (expiresAt === undefined || expiresAt === Infinity) return expiresAt === undefined ? -2 : -1;
    return Math.round((expiresAt - timeOf(unit, 0)) / (unit.startsWith("p") ? 1 : 1_000));
  },
];

const persist = (db: Keyspace, key: string): Reply => {
  const entry = db.find(key);
  if (entry === undefined || entry.expiresAt === Infinity) return 0;
  db.expire(key, entry, Infinity);
  return 1;
};

const rename = (db: Keyspace, from: string, to: string): Reply => {
  const entry = db.find(from) ?? fail("no such key");
  if (from === to) return OK;
  db.delete(from);
  db.put(to, entry);
  return OK;
};

const del: Command = [-2, (db, ...keys) => keys.filter((key) => db.delete(key)).length];

export const STRING_COMMANDS: Commands = {
  get: [2, (db, key) => db.read(key, "string")],
  set: [-3, set],
  setnx: [3, msetnx],
  setex: [4, (db, key, time, value) => store(db, key, value, futureTimeOf("setex", "ex", time))],
  psetex: [4, (db, key, time, value) => store(db, key, value, futureTimeOf("psetex", "px", time))],
  getset: [3, (db, key, value) => set(db, key, value, "get")],
  getdel: [2, getdel],
  getex: [-2, getex],
  mget: [
    -2,
    (db, ...keys) =>
      keys.map((key) => (db.find(key)?.type === "string" ? db.read(key, "string") : null)),
  ],
  mset: [-3, mset],
  msetnx: [-3, msetnx],
  append: [3, append],
  strlen: [2, (db, key) => db.read(key, "string")?.length ?? 0],
  incr: [2, (db, key) => increment(db, key, 1n)],
  decr: [2, (db, key) => increment(db, key, -1n)],
  incrby: [3, (db, key, step) => increment(db, key, parseInt64(step))],
  decrby: [3, (db, key, step) => increment(db, key, -parseInt64(step))],

  del,
  unlink: del,
  exists: [-2, (db, ...keys) => keys.filter((key) => db.find(key)).length],
  type: [2, (db, key) => status(db.find(key)?.type ?? "none")],
  rename: [3, rename],
  keys: [
    2,
    (db, pattern) => inHashOrder(db.keys().filter((key) => matchesRedisGlob(pattern, key))),
  ],
  dbsize: [1, (db) => db.keys().length],
  expire: expire("ex"),
  pexpire: expire("px"),
  expireat: expire("exat"),
  pexpireat: expire("pxat"),
  ttl: ttl("ex"),
  pttl: ttl("px"),
  expiretime: ttl("exat"),
  pexpiretime: ttl("pxat"),
  persist: [2, persist],
};
