import { expect, it } from "vitest";
import { cached } from "../../../checks/base/collections.ts";
import { MARGINS } from "../../../checks/cli/playground/margins.ts";
import type { CheckReport } from "../../../checks/index.ts";
import { unacceptedMutants } from "../../../checks/results/mutants.ts";
import { reported } from "../../cli/strategos.ts";
import { IS_NIGHTLY } from "../../support/tiers.ts";
import { ACCEPTED_SLIPS, entryOf } from "./accepted-slips.ts";
import { HARMFUL_SLIPS } from "./harmful-slips.ts";

/** The models that `init` copies. */
const STARTING_POINTS = [
  "checks/templates/models/lock.ts",
  "idempotency-keys",
  "saga",
  "queue-redelivery",
  "cache-invalidation",
  "list-and-watch",
  "garbage-collection",
];
const CHECKS = [
  ...STARTING_POINTS,
  "two-phase-commit",
  "oral-messages --scenario four-generals-one-traitor",
  "paxos",
  ...(IS_NIGHTLY
    ? ["raft --scenario two-commands --max-states 70000", "pbft", "pbft-one-slot"]
    : []),
];

const reportOf = cached(
  async (model: string) =>
    (await reported<CheckReport>(["check", ...model.split(" "), "--mutate"])).report,
);
const mutationOf = async (model: string) => (await reportOf(model)).mutation!;

it.for(CHECKS)(
  "%s has a reason for each mutant that changes what happens, and passes",
  async (model) => {
    const mutation = await mutationOf(model);
    expect(mutation.skipped).toBeUndefined();
    expect(mutation.mutants.map(({ outcome }) => outcome)).toContain("violated");

    const name = model.split(" ")[0]!;
    const margin = MARGINS[name]?.mutants ?? [];
    const unexplained = unacceptedMutants(mutation, "unnoticed", "survived").filter(
      (mutant) =>
        entryOf(ACCEPTED_SLIPS, name, mutant) === undefined &&
        entryOf(HARMFUL_SLIPS, name, mutant) === undefined &&
        !margin.some(({ id, run }) => id === mutant.id && run !== undefined),
    );
    expect(unexplained.map(({ rule, change }) => `${rule}: ${change}`)).toEqual([]);
  },
);

it.for(STARTING_POINTS)("the mutants of %s leave nothing open", async (model) => {
  expect((await reportOf(model)).refused).toBeUndefined();
});

it.for([
  ["a transaction", "idempotency-keys", "db.transact has no condition", "at-most-once"],
  ["a compare-and-swap", "cache-invalidation", "cache.compareAndSwap has no condition", "fresh"],
  ["a list of requests", "garbage-collection", "sweep(blobs, value) is not sent", "reclaims"],
  ["a timer", "queue-redelivery", "hidden: remove(hidden, job) is left out", "drains"],
] as const)("finds the property that needs %s in %s", async ([, model, change, property]) => {
  const { mutants } = await mutationOf(model);
  expect(mutants).toContainEqual(expect.objectContaining({ change, property }));
});
