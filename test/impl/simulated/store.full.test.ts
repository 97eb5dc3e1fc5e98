/** Searches the store, on its unchanged runtime, with random faults: each run has its own seed. */
import { cpSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { simulate } from "../../../checks/sim.ts";
import { root, temporaryFolder } from "../../cli/strategos.ts";
import { sized } from "../../support/tiers.ts";
import { mutate } from "../defects/defect.ts";
import { SEEDED_DEFECTS } from "../defects/seeded.ts";
import { type Store, storeWorld } from "./store-world.ts";
import { RAFT, storeOn, STORES } from "./stores.ts";

const NIGHT = 6 * 3_600_000;

const search = (store: Store, runs: number) => simulate(storeWorld(store), { deviations: 0, runs });

describe.each(Object.entries(STORES))("the store on %s", (name, store) => {
  it.each([
    ["separate machines", false, name === "raft" ? 10_000 : 1_000],
    ["one power supply", true, 1_000],
  ])(
    "loses no write on %s",
    async (_, sharesPower, nightly) => {
      const report = await search({ ...store, sharesPower }, sized(12, nightly));
      const { verdict, property, reason, schedule, problem, vacuity } = report;
      expect(verdict, JSON.stringify([property, reason, schedule?.token, problem, vacuity])).toBe(
        "nothing-found",
      );
    },
    NIGHT,
  );
});

it.each(SEEDED_DEFECTS)("the simulator finds $name", async (defect) => {
  const impl = join(temporaryFolder(), "impl");
  cpSync(join(root, "impl"), impl, { recursive: true });
  symlinkSync(join(root, "node_modules"), join(impl, "node_modules"), "junction");
  const file = join(impl, defect.part);
  writeFileSync(file, mutate(readFileSync(file, "utf8"), defect));
  const { replicated } = await import(join(impl, "services/replicated.ts"));
  const store = { ...storeOn(RAFT, replicated), impl, sharesPower: true };
  const { verdict, property } = await search(store, 300);
  expect([verdict, property]).toEqual(["violated", expect.stringMatching(defect.breaks)]);
});
