/** Searches the store, on its unchanged runtime, with random faults: each run has its own seed. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { simulate } from "../../../checks/sim.ts";
import { temporaryFolder } from "../../cli/strategos.ts";
import { runs } from "../../support/tiers.ts";
import { copyImplementations, mutate } from "../defects/defect.ts";
import { SEEDED_DEFECTS } from "../defects/seeded.ts";
import { storeWorld } from "./store-world.ts";
import { RAFT, storeOn, STORES } from "./stores.ts";
import { firstViolation } from "../../sim/search/unshrunk.ts";

/** A shrunk schedule of each defect, in version 1. */
const KNOWN: Readonly<Record<string, string>> = JSON.parse(
  readFileSync(new URL("known-schedules.json", import.meta.url), "utf8"),
);

/** The index of a random run that finds each defect. */
const KNOWN_RUNS: Readonly<Record<string, number>> = {
  "an answer before the sync": 16,
  "a missing folder sync": 1,
  "a repeated forwarded write": 30,
};

const searches = Object.entries(STORES).flatMap(([name, store]) =>
  [false, true].flatMap((sharesPower) => {
    const seeds = name === "raft" && !sharesPower ? runs({ usual: 1, nightly: 10 }) : 1;
    const power = sharesPower ? "one power supply" : "separate machines";
    return Array.from(
      { length: seeds },
      (_, at) => [name, power, at + 1, { ...store, sharesPower }] as const,
    );
  }),
);

/** The soak runs this file in parts. */
const [part = 1, parts = 1] = (process.env["STRATEGOS_PART"] ?? "1/1").split("/").map(Number);

it.each(searches.filter((_, at) => at % parts === part - 1))(
  "the store on %s loses no write on %s, with seed %i",
  async (name, _power, seed, store) => {
    // A sample is vacuous unless each kind of fault occurs in it.
    const usual = name === "raft" || name === "pbft" ? 7 : 4;
    const report = await simulate(storeWorld(store), {
      deviations: 0,
      runs: runs({ usual, nightly: 1_000 }),
      seed,
    });
    const { verdict, property, reason, schedule, problem, vacuity } = report;
    expect(verdict, JSON.stringify([property, reason, schedule?.token, problem, vacuity])).toBe(
      "nothing-found",
    );
  },
);

it("has a known schedule for each seeded defect", () => {
  expect(Object.keys(KNOWN)).toEqual(SEEDED_DEFECTS.map(({ name }) => name));
});

it.runIf(part === 1).each(SEEDED_DEFECTS)("the simulator finds $name", async (defect) => {
  const impl = join(temporaryFolder(), "impl");
  copyImplementations(impl);
  const file = join(impl, defect.part);
  writeFileSync(file, mutate(readFileSync(file, "utf8"), defect));
  const { replicated } = await import(join(impl, "services/replicated.ts"));
  const store = { ...storeOn(RAFT, replicated), impl, sharesPower: true };
  const expected = { verdict: "violated", property: expect.stringMatching(defect.breaks) };
  const found = await firstViolation(
    storeWorld(store),
    { deviations: 0, runs: 600 },
    KNOWN_RUNS[defect.name],
  );
  expect(found.property).toMatch(defect.breaks);
  const { verdict, property } = await simulate(storeWorld(store), {
    replay: KNOWN[defect.name]!,
  });
  expect(
    { verdict, property },
    `if the store has changed, the new token is ${found.token} (--mode nightly shrinks it)`,
  ).toEqual(expected);
});
