/** Reads all data of a real Redis for `w.races`, without any effect that clients could notice. */
import { isUtf8 } from "node:buffer";
import type { ServerHost } from "../../servers/driver.ts";
import { itemsIn, textIn } from "./frames.ts";
import { SPARE_DATABASE } from "./instance.ts";
import type { RedisLockstep } from "./lockstep.ts";
import { EXPIRY_SHIFT } from "./prelude.ts";

/**
 * A Lua script that takes the virtual time, and lists the keys that have not expired. It omits the
 * ids of a stream's entries, which are times, and the cached count in a HyperLogLog's header.
 */
const LIVE_KEYS = `
  local readers = {
    string = function(key)
      local value = redis.call('get', key)
      return { value:find('^HYLL') and value:sub(17) or value }
    end,
    hash = function(key) return redis.call('hgetall', key) end,
    list = function(key) return redis.call('lrange', key, 0, -1) end,
    set = function(key) return redis.call('smembers', key) end,
    zset = function(key) return redis.call('zrange', key, 0, -1, 'withscores') end,
    stream = function(key)
      local entries = redis.call('xrange', key, '-', '+')
      for at, entry in ipairs(entries) do entries[at] = cjson.encode(entry[2]) end
      return entries
    end,
  }
  local keys = {}
  for db = 0, ${SPARE_DATABASE - 1} do
    redis.call('select', db)
    for _, key in ipairs(redis.call('keys', '*')) do
      local at, kind = redis.call('pexpiretime', key), redis.call('type', key).ok
      if at < 0 or at - ${EXPIRY_SHIFT} >= tonumber(ARGV[1]) then
        keys[#keys + 1] = { db, key, kind, at, readers[kind] and readers[kind](key) or {} }
      end
    end
  end
  return keys`;

export interface RedisKeySnapshot {
  readonly database: number;
  readonly key: string;
  readonly type: string;
  readonly expires: boolean;
  /** The virtual ms until the key expires, or Infinity. */
  readonly ttl: number;
  readonly isCounter: boolean;
  /** Whether the key is a hash that is read as one value, and not field by field. */
  readonly isReadWhole: boolean;
  /** Whether only scripts have written the key. */
  readonly isScripted: boolean;
  /** The values. In a hash, fields alternate with values; in a sorted set, members with scores. */
  readonly items: readonly string[];
}

/** The state of each Redis host in its run. */
export const redisLocksteps = new WeakMap<ServerHost, RedisLockstep>();

/** Decodes UTF-8, but keeps binary data as it is, so that no two values become equal. */
const decode = (latin1: string): string => {
  const bytes = Buffer.from(latin1, "latin1");
  return isUtf8(bytes) ? bytes.toString() : latin1;
};

/** Returns all unexpired keys, sorted by database and name. The run must be suspended meanwhile. */
export const snapshotRedis = async (host: ServerHost): Promise<readonly RedisKeySnapshot[]> => {
  const { instance, now, keyUses } = redisLocksteps.get(host)!;
  const reply = await instance.control.call("EVAL", LIVE_KEYS, "0", String(now));

  const keys = itemsIn(reply).map((entry) => {
    const [database, key = "", type = "", expiry] = itemsIn(entry).map(textIn);
    const items = itemsIn(itemsIn(entry)[4]).map((item) => decode(textIn(item)));
    if (type === "set") items.sort();
    return {
      database: Number(database),
      key: decode(key),
      type,
      expires: expiry !== "-1",
      ttl: expiry === "-1" ? Infinity : Number(expiry) - EXPIRY_SHIFT - now,
      isCounter: keyUses.counters.has(key),
      isReadWhole: keyUses.readWhole.has(key),
      isScripted: !keyUses.written.has(key),
      items,
    };
  });
  return keys.toSorted((a, b) => a.database - b.database || (a.key < b.key ? -1 : 1));
};

/** Returns the keys that read-only commands have named since the previous call. */
export const takeReadKeys = (host: ServerHost): readonly string[] => {
  const { read } = redisLocksteps.get(host)!.keyUses;
  const keys = [...read].map(decode);
  read.clear();
  return keys;
};
