/** A plain `redis-server` as the oracle, and the conversations on which a world must agree with it. */
import type { ChildProcess } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { connect as connectTo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { afterAll, beforeAll } from "vitest";
import { start } from "../../../support/processes.ts";
import { transactionCommands } from "./commands.ts";
import { Client, type Conversation, type Reply } from "./conversation.ts";

/** Runs a server during the current suite. Returns the function that has a conversation with it. */
export const plainServer = () => {
  let [folder, path] = ["", ""];
  let server: ChildProcess;

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), "redis-"));
    path = join(folder, "socket");
    const args = ["--port", "0", "--unixsocket", path, "--save", "", "--dir", folder];
    server = start("redis-server", args, { timeout: Infinity });
    await new Promise((resolve, reject) => {
      server.on("error", reject).on("exit", () => reject(new Error("redis-server has exited")));
      server.stdout?.on("data", (log) => /ready to accept/i.test(String(log)) && resolve(null));
    });
  });

  afterAll(() => {
    server.kill("SIGKILL");
    rmSync(folder, { recursive: true, force: true });
  });

  return async <T>(conversation: Conversation<T>): Promise<T> => {
    const clients: Client[] = [];
    const connect = (): Client => clients[clients.push(new Client(connectTo(path))) - 1]!;
    try {
      for (const reset of ["FLUSHALL", "SCRIPT FLUSH", 'CONFIG SET notify-keyspace-events ""'])
        await connect().ask(reset);
      return await conversation(connect);
    } finally {
      for (const client of clients) client.close();
    }
  };
};

/** Removes the place of a script's error. */
export const plain = (reply: Reply): Reply => {
  if (typeof reply !== "string") return reply.map(plain);
  return reply.replace(/^(-.*) script: .*/, "$1");
};

/**
 * Each step is a client's name and an inline command. Without a command the client reads one more
 * reply. With `&` at the end it does not wait for the reply, but only until the server has the
 * command.
 */
export const scripted =
  (script: string): Conversation<unknown> =>
  async (connect) => {
    const clients = new Map<string, Client>();
    const replies: [string, Reply][] = [];
    for (const step of script.trim().split(/\s*[;\n]\s*/)) {
      const [name, command] = [step[0]!, step.slice(2)];
      const client = clients.get(name) ?? clients.set(name, connect()).get(name)!;
      const sent = command.endsWith("&") ? `PING\r\n${command.slice(0, -1)}` : command;
      replies.push([step, plain(await (sent === "" ? client.read() : client.ask(sent)))]);
    }
    return replies;
  };

const SHA = "e0e1f9fabfc9d4800c877a703b823ac0578ff8db";

export const SCRIPTS = {
  connections: String.raw`
    a PING; a ping hi; a ping a b; a ECHO "a b\x41\n"; a ECHO 'c d'; a ECHO
    a CLIENT GETNAME; a CLIENT SETNAME me; a CLIENT GETNAME; a HELLO 4
    a SET k 0; a SELECT 1; a GET k; a SET k 1; b GET k; a SELECT 16; a FLUSHDB; a GET k; b GET k
    a FLUSHALL; b GET k; b SET k 1; b SCAN 0 MATCH k* COUNT 1000; a QUIT; a; b *x; b`,
  "relative expiry": `
    a SET k v EX 0; a SET k v EX 9 PX 9; a SET k v EX 9 KEEPTTL; a SET k v NX XX; a SET k v EX
    a TTL k; a SET k v; a PTTL k; a EXPIRE k 9000 XX; a EXPIRE k 9000; a PEXPIRE k 8000000 GT
    a PEXPIRE k 8000000 LT; a EXPIRE k -1; a EXISTS k; a SETEX s 9000 v; a PSETEX p 9000000 v
    a EVAL "return {redis.call('ttl', 's') / 700, redis.call('pttl', 'p') / 700000}" 0
    a SET k v PX 20; a SET n 1 PX 20 NX; a BLPOP none 0.05; a GET k; a INCR n; a TTL n`,
  transactions: `
    a EXEC; a MULTI; a MULTI; a INCR n; a LPUSH n x; a BLPOP l 0; a BRPOPLPUSH l m 0; b GET n; a EXEC
    a MULTI; a INCR n; a GET; a EXEC; a GET n
    a WATCH n; b INCR n; a MULTI; a INCR n; a EXEC; a MULTI; a INCR n; a EXEC
    a WATCH x; b SET x 1; b DEL x; a MULTI; a EXEC
    a WATCH n; b FLUSHALL; a MULTI; a EXEC
    a SET e 1; a WATCH e; b PEXPIRE e 9000000; a MULTI; a EXEC`,
  channels: `
    a UNSUBSCRIBE; a SUBSCRIBE x y; a; b PSUBSCRIBE x*; b SUBSCRIBE x; c PUBLISH x 1; a; b; b
    c PUBLISH z 2; a PING; a GET k; c EVAL "return redis.call('publish', 'y', 3)" 0; a
    a UNSUBSCRIBE x; a UNSUBSCRIBE; a GET k; b PUNSUBSCRIBE; c PUBLISH xx 4; b QUIT; b; c PUBLISH x 5`,
  "blocking commands": `
    a BLPOP l m 0&; b BRPOP m 0&; c RPUSH m 1 2 3; a; b; c LRANGE m 0 -1; a BRPOP l m 0
    a BLPOP l 0.01; a BRPOPLPUSH l m 0.01; a BLPOP l -1; a BLPOP l x
    a BLPOP to 0&; b BLMOVE from to LEFT RIGHT 0&; c LPUSH from x; a; b; c EXISTS from to
    a BRPOPLPUSH q busy 0&; c SET q text; c MULTI; c DEL q; c LPUSH q 1; c LPUSH q 2; c EXEC; a
    c LRANGE busy 0 -1; c SADD s one; c SPOP s; c SPOP s`,
  "the cache of scripts": `
    a EVALSHA ${SHA} 0; a EVAL "return 1" 0; b EVALSHA ${SHA.toUpperCase()} 0; a SCRIPT EXISTS ${SHA} f
    a SCRIPT FLUSH; a EVALSHA ${SHA} 0; a SCRIPT LOAD "return 1"; a EVALSHA ${SHA} 0
    a EVAL "return 1" 1; a EVAL "return 1" -1; a EVAL "return 1" x
    a EVAL "redis.call('select', 2) redis.call('set', 'k', 1)" 0; a GET k`,
};

export const LUA = String.raw`
  return { KEYS, ARGV, #ARGV, ARGV[1] + 1, _VERSION }
  return { 1.9, -1.9, true, false, "x", { 2, { ok = "fine" } }, nil, 3 }
  return { err = "CODE text" }
  return { redis.error_reply("MY error"), redis.error_reply("one"), redis.status_reply("FINE") }
  return { redis.call("get", "none") == false, redis.call("set", "k", 1).ok, redis.call("incr", "k") }
  redis.call("hset", "h", "f", 1) redis.call("zadd", "z", 1.5, "m") return { redis.call("hgetall", "h"), redis.call("zscore", "z", "m"), redis.call("zrange", "z", 0, -1, "withscores"), redis.call("lpop", "l", 1) }
  redis.call("set", "k", "x") return redis.call("incr", "k")
  redis.call("set", "k", "x") return { redis.pcall("lpop", "k").err, pcall(redis.call, "incr", "k") }
  return redis.call("set", "k", {})
  return { unpack({ 1, 2, 3 }, 2) }
  return { table.unpack == nil, table.getn({ 1, 2 }), math.pow(2, 10), math.fmod(7, 4), -7 % 3 }
  local now = tonumber("1704067200") * 1000 + math.floor(123456 / 1000) return { now, now .. "", now % 1000 }
  redis.call("set", "k", 1704067200 * 1000000 + 1) redis.call("set", "f", 5 / 2) return redis.call("mget", "k", "f")
  return { 2147483647 + 1, 65536 * 65536, #ARGV * 2147483647, tonumber("ffffffffff", 16), 2 ^ 53 }
  return { tostring(4 / 2), 10 / 4 .. "", tostring(1 / 3), tostring(1e15), tostring(1e-5), tostring(1 / 0), -3 .. "", 0 .. "" }
  local all = {} for i = 1, "3" do all[#all + 1] = "k" .. i end return table.concat(all, 0) .. table.concat({ 1, 2.5 })
  return string.format("%d %5d|%-5d|%05d %x %X %.2f %8.3f %g %.17g %e %s %3s %% %+d", 1704067200123, 1.9, -2, -3, 2 ^ 40, 255, 1 / 3, 2, 1e20, 0.1, 1234.5, 7, "a", 1)
  return { ("abcd"):sub(2.7, 3), ("%d"):format("12"), string.rep("a", 2), ("a:1"):match("(%a):(%d)") }
  local list = { 3, 1, 2 } table.sort(list) table.insert(list, 1, 0) table.remove(list) return list
  return { math.max(1, "2"), math.min(3, 2.5) * 2, math.ceil(1704067200123.5), math.abs(-2), select("#", 1, 2) }
  return { cjson.encode({ 1, "a/\n\255", { k = true }, {}, 1704067200123, 0.5, cjson.null }), cjson.encode({ [3] = 1 }) }
  local v = cjson.decode('{"a":[1,null,"\\u00e9"],"t":1704067200123}') return { v.a[1], v.a[2] == cjson.null, v.a[3], v.t + 1 }
  return { (pcall(cjson.decode, "{")), (pcall(cjson.encode, 1 / 0)), cjson.decode("false") == false }
  redis.log(redis.LOG_DEBUG, "x") return { redis.sha1hex("\255"), redis.replicate_commands() }
  error("mine")
  error({ err = "MINE text" })
  return unknown
  global = 1
`
  .trim()
  .split(/\n\s*/);

/** A stable form of the replies whose order Redis leaves open. */
const UNORDERED = new Set(["smembers", "spop", "keys", "sinter", "sunion", "sdiff"]);
const sortedIf = (isUnordered: boolean, reply: Reply): Reply =>
  isUnordered && Array.isArray(reply) ? reply.map(String).toSorted() : reply;

/** Random commands of two clients: direct ones, those of scripts, and transactions. */
export const randomConversations = (commands: fc.Arbitrary<string[]>, version: string) => {
  const step = fc.tuple(
    fc.constantFrom("plain", "plain", "script", "other"),
    fc.oneof({ arbitrary: commands, weight: 12 }, transactionCommands),
  );

  return fc
    .array(step, { maxLength: 150, size: "max" })
    .map((steps): Conversation<unknown> => async (connect) => {
      const [client, other] = [connect(), connect()];
      const replies: [string, Reply][] = [];
      let queued: boolean[] = [];
      await client.ask(["HELLO", version]);
      for (const [how, words] of steps) {
        const isData = !/^(?:multi|exec|discard|(?:un)?watch)$/.test(words[0]!);
        const isUnordered = UNORDERED.has(words[0]!);
        const isScript = how === "script" && isData;
        const sent = isScript ? ["EVAL", "return redis.pcall(unpack(ARGV))", "0", ...words] : words;
        let reply = await (how === "other" && isData ? other : client).ask(sent);
        if (words[0] === "multi" && reply === "+OK") queued = [];
        if (reply === "+QUEUED") queued.push(isUnordered);
        if (words[0] === "exec" && Array.isArray(reply))
          reply = reply.slice(1).map((one, at) => sortedIf(queued[at]!, one));
        replies.push([sent.join(" "), sortedIf(isUnordered, reply)]);
      }
      return replies;
    });
};
