import { expect, it } from "vitest";
import { quickScenario } from "../../../checks/analyses/play/quick-scenario.ts";
import { explorePage } from "../../../checks/cli/playground/page.ts";
import { placeOf } from "../../../checks/pages/explore/place.ts";

const holds = (states: number) => ({ expect: { verdict: "holds-within-bounds", states } }) as const;
const violated = { expect: { verdict: "violated", property: "safe" } } as const;
const large = holds(1_000_000);

it.each([
  ["a small first scenario", { chosen: holds(900), smaller: holds(9) }],
  ["a first scenario of unknown size", { chosen: {}, small: holds(9) }],
  ["a first scenario that fails", { chosen: violated, small: holds(9) }],
  ["the first small scenario", { large, chosen: holds(900), smaller: holds(9) }],
  ["no scenario with another verdict", { large, violated, chosen: holds(9) }],
  ["no slow scenario", { slow: { nightly: true }, proved: { method: "lemmas" }, chosen: {} }],
  ["no scenario that is small by a reduction", { reduced: { reduce: true }, chosen: {} }],
  ["no undecided liveness", { open: { outOfReach: ["ends"] }, chosen: { outOfReach: ["wins"] } }],
  ["the first scenario if none is small", { chosen: large, other: holds(900_000) }],
] as const)("chooses %s", (_, byName) => {
  const scenarios = Object.entries(byName).map(([name, scenario]) => ({ name, ...scenario }));
  const properties = [
    { name: "ends", kind: "eventually" },
    { name: "wins", kind: "sometimes" },
  ];
  expect(quickScenario({ scenarios, properties })).toBe("chosen");
});

it("opens Raft in a small scenario, but adds none to a full link", async () => {
  const page = await explorePage("raft", {});
  const scenarioOf = (hash: string) => placeOf(hash, page).link.scenario;
  expect(scenarioOf("")).toBe("two-terms");
  expect(scenarioOf("#model=raft")).toBe("two-terms");
  expect(scenarioOf("#v=1&model=raft")).toBeUndefined();
  expect(scenarioOf("#model=raft&do=timer+Timeout+at+server1")).toBeUndefined();
});

it("leaves a bug its own scenario", async () => {
  const { start } = await explorePage("raft", { bug: "figure-8" });
  expect(start).toBe("#v=1&model=raft&bug=figure-8");
});

it("opens the editor in a passing scenario that shows the most bugs", async () => {
  const { models } = await explorePage(undefined, {});
  expect(
    Object.fromEntries(models.map((model) => [model.name, model.editorScenario])),
  ).toMatchObject({
    "oral-messages": "four-generals-one-traitor",
    paxos: "two-ballots",
    raft: "two-terms",
  });
});
