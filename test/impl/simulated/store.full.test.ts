/** Searches the store, on its unchanged runtime, with random faults: each run has its own seed. */
import { cpSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { simulate } from "../../../checks/sim.ts";
import { root, temporaryFolder } from "../../cli/strategos.ts";
import { IS_SHORT_RUN, sampled, sized } from "../../support/tiers.ts";
import { mutate } from "../defects/defect.ts";
import { SEEDED_DEFECTS } from "../defects/seeded.ts";
import { type Store, storeWorld } from "./store-world.ts";
import { RAFT, storeOn, STORES } from "./stores.ts";

const NIGHT = 6 * 3_600_000;

/** The shrunk schedule that the search finds for each defect. A short run only replays it. */
const KNOWN: Readonly<Record<string, string>> = JSON.parse(
  readFileSync(new URL("known-schedules.json", import.meta.url), "utf8"),
);
const STALE =
  "after a change to the store, the full tier shows the tokens for known-schedules.json";

const search = (store: Store, runs: number) => simulate(storeWorld(store), { deviations: 0, runs });

describe.each(sampled(Object.entries(STORES), 4))("the store on %s", (name, store) => {
  it.each(
    sampled(
      [
        ["separate machines", false, name === "raft" ? 10_000 : 1_000],
        ["one power supply", true, 1_000],
      ] as const,
      2,
    ),
  )(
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
  const { verdict, property, schedule } = IS_SHORT_RUN
    ? await simulate(storeWorld(store), { replay: KNOWN[defect.name]! })
    : await search(store, 300);
  expect([verdict, property], STALE).toEqual(["violated", expect.stringMatching(defect.breaks)]);
  expect(schedule?.token, STALE).toBe(KNOWN[defect.name]);
});
