import { expect, it } from "vitest";
import { catalogue } from "../../../models/index.ts";
import { IS_NIGHTLY, isInThisRun } from "../../support/tiers.ts";
import { provedByLemmas } from "./proved.ts";

/** Beyond this budget the method gives up, which proves nothing either. */
const maxPolls = 10_000;
/** The nightly run tries the whole catalogue, most of whose local graphs take seconds. */
const USUAL = new Set([
  "paxos",
  "raft",
  "two-phase-commit",
  "chang-roberts",
  "three-phase-commit",
  "majority-write",
  "le-lann",
  "presumed-abort",
  "try-confirm-cancel",
  "saga",
  "srikanth-toueg",
  "binary-value-broadcast",
  "bosco",
  "ben-or-crash",
  "etcd-lock",
  "one-vote",
]);

it("lemmas prove no invariant that a bug of the catalogue breaks", () => {
  let candidates = 0;
  for (const model of catalogue.filter(({ name }) => IS_NIGHTLY || USUAL.has(name)))
    for (const [bug, { breaks, in: scenario }] of Object.entries(model.bugs)) {
      const { kind = "", forEach } = model.properties[breaks] ?? {};
      if (!["always", "alwaysStep"].includes(kind) || forEach !== undefined) continue;
      if (!isInThisRun(model, { scenario })) continue;
      const outcome = provedByLemmas(model, { bug, properties: [breaks], maxPolls });
      expect.soft(outcome?.proved ?? [], `${model.name} --bug ${bug}`).toEqual([]);
      if (outcome?.reasons.size === 0) candidates++;
    }
  expect(candidates).toBeGreaterThan(40);
});
