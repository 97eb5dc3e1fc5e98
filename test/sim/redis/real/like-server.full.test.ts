import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { runs } from "../../../support/tiers.ts";
import { dataCommands, oneOf } from "../imitation/commands.ts";
import type { Conversation, Reply } from "../imitation/conversation.ts";
import { LUA, plain, plainServer, randomConversations } from "../imitation/oracle.ts";
import { SCRIPTS, scripted } from "../imitation/oracle.ts";
import { seenIn } from "./worlds.ts";

const MORE_SCRIPTS = {
  "errors in transactions": `
    a MULTI; a WATCH k; a SET k v EX 900; a NOSUCH x; a EXEC; a MULTI; a WATCH k; a SETEX k 900 v; a EXEC
    a MULTI; a DISCARD x; a EXEC x; a EXEC; a MULTI x; a MULTI; a SELECT 1; a RESET; a GET k
    a MULTI; a SCRIPT LOAD "return 2"; a EVAL "return (" 0; a EVAL "return #ARGV" 0 x; a EXEC`,
  "scripts with flags": String.raw`
    a EVAL "#!lua flags=no-writes\nreturn redis.call('ttl', 'k')" 0; a EVAL "#!lua" 0
    a EVAL "#!lua flags=no-writes\nreturn redis.call('setex', 'k', 9, 1)" 0
    a EVAL_RO "return redis.call('expire', 'k', 9)" 0; a EVAL "\n\nreturn nil + 1" 0
    a EVAL "redis.setresp(3) redis.call('sadd', 's', 1) return {redis.call('smembers', 's').set['1'], redis.call('spop', 'none') == nil}" 0`,
  "other blocking commands": `
    a BZPOPMIN z 0&; b BZMPOP 0 1 z MAX&; c ZADD z 1 x 2 y; a; b; a BLMPOP 0.01 1 l LEFT; a WAIT 1 10
    a XREAD BLOCK 0 STREAMS s $&; c XADD s 1-1 f v; a; a XREAD BLOCK 10 STREAMS s $; a XREAD BLOCK x STREAMS s $
    c XGROUP CREATE s block $; a XREADGROUP GROUP block c BLOCK 0 STREAMS s >&; c XADD s 2-1 f v; a
    a XREADGROUP GROUP block c BLOCK 0 STREAMS s >&; c DEL s; a`,
  notifications: `
    a CONFIG SET notify-keyspace-events KEA; a CONFIG GET notify-keyspace-events; b PSUBSCRIBE *
    a SET k v PX 20; b; b; b; b; b; b; a EXISTS k; a SETEX k 900 v; b; b; b; b; a EXPIRE k -1; b; b; b PING`,
  "shard channels": "a SSUBSCRIBE x; b PUBSUB SHARDCHANNELS; b SPUBLISH x 1; a; a RESET; a GET k",
};

/**
 * No reply depends on the clock: an entry is idle for long, or for next to no time.
 * Nor does any depend on chance, since random members are asked only of missing keys and of a string.
 */
const TRANSLATED = oneOf(`
  xadd s1|s1|k1 1-1|2-1|3-1|4-1|5-1|6-1 M V; xgroup create s1 g 0 mkstream; xdel s1 1-1|3-1; xack s1 g 2-1|4-1
  xreadgroup group g c|d count 1|2 streams s1 >|>|0; xreadgroup group g c streams s1 >; xpending s1 g
  xclaim s1 g c|d 0|0|900000|x 1-1|2-1|3-1 4-1|2-1? justid? force?; xclaim s1 g c 0 1-1|2-1|4-1 idle 2000000
  xautoclaim s1 g c|d 0|900000|900000 0|3|x count 1|2 justid?; xpending s1 g idle 3000000|x - + 9
  sadd T M M M; sinter|sunion|sdiff T T; sort T alpha; srandmember t3|text N?; set k1|text V; pubsub numpat
  set K V ex|px 900000|0|x|007 get?; set K V ex 900 px|ex 900; getex K ex|px|exat 1000000|0 persist?; persist K
  expire|pexpire K 0|-1|x|9223372036854775807|09; psetex K 900000|0 V; ttl none K?; time x; exists K
  hset H M V; hscan H 0|x; zadd Z F M; zscan Z 0; hrandfield h3|text N withvalues?; scan 0 match k1 count 99|0`);

describe("Redis in a world answers as a plain server does", () => {
  const real = plainServer();

  const expectSame = async (conversation: Conversation<unknown>): Promise<void> => {
    let result: unknown = "unfinished";
    await seenIn({ hosts: { a: async ({ connect }) => (result = await conversation(connect)) } });
    expect(result).toEqual(await real(conversation));
  };

  it.each([...Object.entries(SCRIPTS), ...Object.entries(MORE_SCRIPTS)])("on %s", (_, script) =>
    expectSame(scripted(script)),
  );

  it("on the types and pushes of version 3", () =>
    expectSame(async (connect) => {
      const clients = [connect()];
      await clients[0]!.ask("HELLO 3");
      return scripted(`
        a ZADD z 1.5 m; a HSET h f v; a ZRANDMEMBER z -2 WITHSCORES; a HRANDFIELD h 1 WITHVALUES
        a SADD s 1; a SRANDMEMBER s 2; a SPOP s 2; a SPOP s; a BLPOP l 0.01; a CONFIG GET databases
        a CLIENT TRACKING on; a GET k; b SET k 1; a
        a MULTI; a SET e 1 PX 20; a GET e; a EXEC; a; a CLIENT TRACKING off
        a SUBSCRIBE x; a MULTI; b PUBLISH x 1; a; a SETEX k 900 v; a EXEC; a PING`)(
        () => clients.pop() ?? connect(),
      );
    }));

  it("on scripts", () =>
    expectSame(async (connect) => {
      const [client, replies] = [connect(), [] as Reply[]];
      for (const script of LUA)
        replies.push(plain(await client.ask(["EVAL", script, "1", "k", "41", "\xff"])));
      return replies;
    }));

  const RANDOM = [
    ["translated", "3", TRANSLATED],
    ["translated", "2", TRANSLATED],
    ["usual", "2", dataCommands],
    ["usual", "3", dataCommands],
  ] as const;

  it.each(RANDOM)("on random %s commands in version %s", (_, version, commands) =>
    fc.assert(fc.property(randomConversations(commands, version), expectSame), {
      numRuns: runs({ usual: 3, nightly: 300 }),
      seed: Number(version),
      endOnFailure: true,
    }),
  );
});
