/** With a real server, the verdict names the commands and options that the driver does not know. */
import { describe, expect, it } from "vitest";
import { seenIn } from "./worlds.ts";

const evaluating = (source: string): string[] => ["EVAL", source, "0"];

describe("the real server", () => {
  const assumptionsOf = async (command: string | string[]): Promise<string> =>
    (await seenIn({ hosts: { a: ({ ask }) => ask(command) } })).assumptions.slice(0, -1).join();

  it.for<[string | string[], string]>([
    ["FUTURE k 1", "Redis's FUTURE, which the simulator does not know"],
    ["SET k v FUTURE", "your server rejects Redis's SET too (syntax error)"],
    ["OBJECT FUTURE k", "Redis's OBJECT FUTURE, which"],
    [evaluating("redis.pcall('future', 'k')"), "Redis's FUTURE, which"],
    [evaluating("return redis.future"), "redis.future in a script"],
    [evaluating("return _G.redis.call('time') and 1"), "_G in a script"],
  ])("names %j", async ([command, name]) => {
    expect(await assumptionsOf(command)).toContain(name);
  });

  it.for([
    "CLIENT SETINFO lib-name x",
    "SET future 1 PX 5",
    evaluating("redis.call('object', 'encoding', 'k')"),
  ])("names nothing for %j", async (command) => {
    expect(await assumptionsOf(command)).toBe("");
  });
});
