/** Stored tokens keep their meaning when searches move on to a later version. */
import { expect, it } from "vitest";
import { compatibilityOf, type TokenVersion } from "../../../checks/sim/kernel/compatibility.ts";
import { parseReplayToken, tokenOf } from "../../../checks/sim/kernel/token.ts";
import { simulate, world } from "../../../checks/sim.ts";
import { calibrate } from "../../../checks/sim/search/searcher.ts";
import { settingsOf } from "../../../checks/sim/search/settings.ts";
import { inSession } from "../../../checks/sim/session.ts";

it.for([
  ["7", 4],
  ["7; race a+b", 4],
  ["v4; 7; past 1", 4],
  ["v5; 7", 5],
  ["v6; 7", 6],
  ["v6; 7; until 100; disk a #4=5", 6],
  ["7; disk a #4=5", 1],
] as const)("the token %s has version %d, and is printed as it was read", ([token, version]) => {
  expect(parseReplayToken(token).version).toBe(version);
  expect(tokenOf(parseReplayToken(token))).toBe(token);
});

it("refuses a token of a later version", () =>
  expect(() => parseReplayToken("v7; 1")).toThrow("needs a later Strategos"));

it("keeps the behaviour of versions 4 and 5", () => {
  const flagsOf = (version: TokenVersion) =>
    new Set(Object.entries(compatibilityOf(version)).flatMap(([flag, isOn]) => (isOn ? flag : [])));

  expect(flagsOf(4)).toEqual(flagsOf(3));
  expect(flagsOf(4).size).toBe(15);
  expect([...flagsOf(5).symmetricDifference(flagsOf(4))]).toEqual(["hasFullContract"]);
});

const failing = world((w) => {
  w.host("a", (host) => host.sleep(5));
  w.always("is early", () => w.now < 5);
});

it("names the version in the token of a fault-free failure", async () =>
  expect((await simulate(failing)).schedule?.token).toBe("v6; 1"));

it.for(["1", "v5; 1", "v6; 1"])("a replay of %s reports the same token", async (replay) =>
  expect((await simulate(failing, { replay })).schedule?.token).toBe(replay),
);

it.for([4, 5, 6] as const)(
  "calibrates a token of version %d with that version",
  async (version) => {
    const settings = settingsOf(failing, {});
    const { first } = await inSession(
      () => calibrate(failing, settings, () => null, undefined, version),
      settings.stepTimeout,
      failing.setup,
    );
    expect(first.run.compatibility).toEqual(compatibilityOf(version));
  },
);
