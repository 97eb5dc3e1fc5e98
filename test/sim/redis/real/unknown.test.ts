/** What the driver does not know is refused, or named in the verdict. */
import { describe, expect, it } from "vitest";
import { worldCaveatText } from "../../../../checks/sim/kernel/caveats.ts";
import { bulkFrame, type RespFrame } from "../../../../checks/sim/redis/real/frames.ts";
import { KnownCommands } from "../../../../checks/sim/redis/real/unknown.ts";
import { redis } from "../../../../checks/sim/redis/imitation/redis.ts";
import { simulate, world } from "../../../../checks/sim.ts";
import { Client } from "../imitation/conversation.ts";

const evaluating = (source: string): string[] => ["EVAL", source, "0"];

describe("a later server", () => {
  const frameOf = (value: unknown): RespFrame => {
    if (typeof value === "string") return bulkFrame(value);
    const items: unknown[] = Array.isArray(value) ? value : Object.entries(Object(value)).flat();
    return { type: "*", value: items.map(frameOf) };
  };

  // Parts of what `COMMAND DOCS` says in Redis 8.8.
  const known = new KnownCommands(
    frameOf({
      increx: { since: "8.8.0" },
      VADD: { since: "8.0.0", group: "module" },
      set: {
        since: "1.0.0",
        arguments: [{ arguments: [{ token: "NX" }, { token: "IFEQ", since: "8.4.0" }] }],
      },
      bitop: { since: "2.6.0", arguments: [{ token: "AND" }, { token: "DIFF" }] },
      zunion: { since: "6.2.0", arguments: [{ token: "COUNT", since: "8.8.0" }] },
      xreadgroup: { since: "5.0.0", arguments: [{ token: "CLAIM" }] },
    }),
  );
  const assumptionFor = (command: string) => known.assumptionFor(command.split(" "));

  it.for([
    ["INCREX k", "INCREX,"],
    ["VADD k", "VADD,"],
    ["SET k v IFEQ old", "SET IFEQ,"],
    ["BITOP DIFF to a b", "BITOP DIFF,"],
    ["ZUNION 1 k AGGREGATE COUNT", "ZUNION COUNT,"],
  ])("names %s", ([command, name]) => {
    expect(worldCaveatText(assumptionFor(command!)!)).toContain(name);
  });

  it.for(["INCREX k PX 2000", "XREADGROUP GROUP g c CLAIM 60000 STREAMS s >"])(
    "refuses %s",
    (command) => {
      expect(() => assumptionFor(command)).toThrow("is not simulated");
    },
  );

  it("names nothing for known options", () => {
    expect(assumptionFor("SET k v NX")).toBeNull();
  });
});

it.for<[string | string[], string]>([
  ["FLUSHALL FUTURE", "the option FUTURE"],
  [evaluating("pcall(function() return server.call('ping') end)"), "server in a script"],
  [evaluating("return redis.future"), "redis.future in a script"],
])("the small Redis refuses %j", async ([command, name]) => {
  const subject = world((w) => {
    w.host("redis", redis);
    w.host("a", { start: 10 }, async (host) =>
      new Client((await host.import("node:net")).connect(6379, "redis")).ask(command),
    );
  });

  expect((await simulate(subject, { replay: "1" })).problem?.message).toContain(name);
});
