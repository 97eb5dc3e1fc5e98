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
