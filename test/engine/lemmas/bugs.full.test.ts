import { expect, it } from "vitest";
import { catalogue } from "../../../models/index.ts";
import { runs } from "../../support/tiers.ts";
import { provedByLemmas } from "./proved.ts";

/** Beyond this budget the method gives up, which proves nothing either. */
const maxPolls = runs({ usual: 150, nightly: 10_000 });

it("lemmas prove no invariant that a bug of the catalogue breaks", () => {
  let candidates = 0;
  for (const model of catalogue)
    for (const [bug, { breaks }] of Object.entries(model.bugs)) {
      const { kind = "", forEach } = model.properties[breaks] ?? {};
      if (!["always", "alwaysStep"].includes(kind) || forEach !== undefined) continue;
      const t0=process.cpuUsage().user; //DBG
      const outcome = provedByLemmas(model, { bug, properties: [breaks], maxPolls });
      process.stderr.write(`DBG ${(process.cpuUsage().user-t0)/1e6} ${model.name} ${bug} ${outcome&&([...outcome.reasons.values()][0]??"cand")}\n`); //DBG
      expect.soft(outcome?.proved ?? [], `${model.name} --bug ${bug}`).toEqual([]);
      if (outcome?.reasons.size === 0) candidates++;
    }
  expect(candidates).toBeGreaterThan(30);
});
