/** Runs random programs on real Node and in the simulator, and compares their orders. */
import { expect, it } from "vitest";
import { prngOf } from "../../fuzz/prng.ts";
import { runs } from "../../support/tiers.ts";
import { compareOrders, realOrders } from "./differential.ts";
import { brokenBy } from "./guarantees.ts";
import { type Program, randomProgram, textOf } from "./programs.ts";

const [SEED, PROGRAMS, CALLS] = [1, runs({ usual: 60, nightly: 600 }), 5];

const programs = Array.from({ length: PROGRAMS }, (_, run) => {
  const program = randomProgram(prngOf(SEED, run), CALLS);
  return [textOf(program), program, run] as const;
});

it.each(programs)("reaches Node's orders, and breaks no guarantee: %s", async (_, program, run) => {
  const real = await realOrders(program, runs({ usual: 60, nightly: 200 }), prngOf(SEED + 1, run));
  expect((await compareOrders(program, real)).differences).toEqual([]);
});

it.each([
  ["a disk call answers before later work of the pool", 73, "0 1 2 4 3"],
  ["a host is busy twice in one turn", 235, "0 1 2 3 4"],
  ["work completes in a later poll than it could", 251, "0 1 3 2 4"],
])("reaches an order that Node shows rarely: %s", async (_, run, order) => {
  const program = randomProgram(prngOf(SEED, run), 5);
  expect((await compareOrders(program, new Set([order]))).differences).toEqual([]);
});

it("notices an order that breaks a guarantee", () => {
  const calls = ["stat", "timer0", "immediate", "tick"] as const;
  const program: Program = calls.map((call, at) => ({ call, parent: at === 0 ? -1 : 0 }));
  expect(["0 3 2 1", "0 3 1 2", "0 2 3 1"].map((order) => brokenBy(program, order))).toEqual([
    null,
    "2 misses its check phase, since 1 comes first",
    "2 precedes microtask 3",
  ]);
});
