/** The tables of slips quote the models' present code, and their scripted runs do the harm. */
import { expect, it } from "vitest";
import { startRun } from "../../../checks/index.ts";
import { sourceOfModel } from "../../../checks/io/mutants/model-source.ts";
import { mutantOf } from "../../../checks/model/mutant.ts";
import { catalogue } from "../../../models/index.ts";
import { ACCEPTED_SLIPS, IMPOSSIBLE_SLIPS } from "./accepted-slips.ts";
import { HARMFUL_SLIPS } from "./harmful-slips.ts";

const SCRIPTED = Object.entries(HARMFUL_SLIPS).flatMap(([name, slips]) =>
  Object.entries(slips).flatMap(([key, harm]) => (harm.script ? [{ name, key, ...harm }] : [])),
);

it.for(SCRIPTED)(
  "$name violates $property with the slip $key",
  async ({ name, key, scenario, parameters = {}, property, script }) => {
    const model = catalogue.find((entry) => entry.name === name)!;
    const source = await sourceOfModel(model);
    const site = source.sites.find(({ rule, change }) => `${rule}: ${change}`.startsWith(key))!;
    const mutant = await mutantOf(model, source, site);
    const run = startRun(mutant, { scenario, parameters, goOn: true });
    script!(run as never);
    expect(run.violated).toEqual([property]);
  },
);

it.for(Object.keys(ACCEPTED_SLIPS))("%s has each slip that a table names", async (name) => {
  const { sites } = await sourceOfModel(catalogue.find((entry) => entry.name === name)!);
  const slips = sites.map(({ rule, change }) => `${rule}: ${change}`);
  const keys = [ACCEPTED_SLIPS, IMPOSSIBLE_SLIPS, HARMFUL_SLIPS].flatMap((table) =>
    Object.keys(table[name] ?? {}),
  );
  expect(keys.filter((key) => !slips.some((slip) => slip.startsWith(key)))).toEqual([]);
});
