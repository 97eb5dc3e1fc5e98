/** Compares the simulated Redis with `redis-server`, which `.ci/run` installs. */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { runs } from "../../../support/tiers.ts";
import { dataCommands } from "./commands.ts";
import { type Conversation, type Reply, simulated } from "./conversation.ts";
import { LUA, plain, plainServer, randomConversations, SCRIPTS, scripted } from "./oracle.ts";

const real = plainServer();

const expectSame = async (conversation: Conversation<unknown>): Promise<void> => {
  expect(await simulated(conversation)).toEqual(await real(conversation));
};

describe("the simulated Redis answers as redis-server does", () => {
  it.each(Object.entries(SCRIPTS))("on %s", (_, script) => expectSame(scripted(script)));

  it("on scans of small collections, and their mistakes", async () => {
    const scans = scripted(`a SADD s 10 9 -1; a SSCAN s 0 COUNT 1; a SMEMBERS s; a SSCAN none 0
      a HSET h b 1 a 2; a HSCAN h 0 COUNT 1; a HSCAN h 0 MATCH a; a HSCAN s 0
      a ZADD z 2 a 1.5 b inf c; a ZSCAN z 0 COUNT 1; a SCAN 0 TYPE hash COUNT 99
      a SCAN x; a SCAN 0 COUNT 0; a SCAN 0 COUNT x; a SCAN 0 MATCH; a SSCAN s`);
    expect(await simulated(scans, "v6; 1")).toEqual(await real(scans));
  });

  it("on messages in version 3 of the protocol", () =>
    expectSame(async (connect) => {
      const client = connect();
      const fields = (await client.ask("HELLO 3")) as Reply[];
      const rest = scripted("a SUBSCRIBE x; b PUBLISH x 1; a; a GET k; a PING; a BLPOP l 0.01");
      const clients = [client];
      return [
        fields.filter((_, at) => at !== 4 && at !== 8),
        await rest(() => clients.pop() ?? connect()),
      ];
    }));

  it.each(LUA)("on the script %s", (script) =>
    expectSame(async (connect) =>
      plain(await connect().ask(["EVAL", script, "1", "k", "41", "\xff"])),
    ),
  );

  it.each(["2", "3"])("on random commands in version %s of the protocol", (version) =>
    fc.assert(fc.property(randomConversations(dataCommands, version), expectSame), {
      numRuns: runs({ usual: 4, nightly: 300 }),
      seed: Number(version),
    }),
  );
});
