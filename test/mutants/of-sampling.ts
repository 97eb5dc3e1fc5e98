/** Mutants in the faults of random runs, and in what their reports say was tried. */
import type { Mutant } from "./mutant.ts";

const WORLDS: readonly string[] = ["test/sim/search/budgets.test.ts"];
const FAILURES: readonly string[] = ["test/sim/search/failures.test.ts"];
const MODELS: readonly string[] = ["test/analyses/simulate/spending.test.ts"];

export const SAMPLING: readonly Mutant[] = [
  {
    name: "storms-ignore-marks",
    class: "wrong fault semantics",
    file: "checks/sim/search/storm.ts",
    find: "episode.mark === mark",
    replace: "false",
    tests: ["test/sim/search/storms.test.ts"],
  },
  {
    name: "partition-loses-reliable-messages",
    class: "wrong fault semantics",
    file: "checks/sim/kernel/link.ts",
    find: 'this.#medium === "lossy" &&',
    replace: "",
    tests: ["test/sim/kernel/messages.test.ts"],
  },
  {
    name: "old-messages-exceed-their-budget",
    class: "wrong fault semantics",
    file: "checks/sim/kernel/budgets.ts",
    find: "key))! <= size",
    replace: "key))! > 0",
    tests: ["test/sim/kernel/messages.test.ts"],
  },
  {
    name: "random-runs-plan-only-few-faults",
    class: "wrong fault semantics",
    file: "checks/sim/search/random.ts",
    find: "index % 2 === 1 &&",
    replace: "false &&",
    tests: WORLDS,
  },
  {
    name: "unspent-budget-of-a-world-is-not-named",
    class: "unsound verdict",
    file: "checks/sim/kernel/caveats.ts",
    find: "most < (budget ?? Infinity)",
    replace: "most === 0",
    tests: WORLDS,
  },
  {
    name: "sampled-faults-count-as-exhausted",
    class: "unsound verdict",
    file: "checks/sim/search/spent-budgets.ts",
    find: "Math.min(depth, most)",
    replace: "most",
    tests: WORLDS,
  },
  {
    name: "faults-of-different-runs-are-added",
    class: "distinct cases merged",
    file: "checks/sim/search/counts.ts",
    find: "Math.max(times, mostSpent.get(account) ?? 0)",
    replace: "times + (mostSpent.get(account) ?? 0)",
    tests: WORLDS,
  },
  {
    name: "run-past-a-failure-passes",
    class: "unsound verdict",
    file: "checks/sim/search/counts.ts",
    find: "failuresIn(result).at(-1)",
    replace: "failuresIn(result).at(99)",
    tests: FAILURES,
  },
  {
    name: "unconfirmed-failure-is-forgotten",
    class: "unsound verdict",
    file: "checks/sim/search/failure-list.ts",
    find: "totals.found ??= result",
    replace: "totals.found ??= null",
    tests: FAILURES,
  },
  {
    name: "error-shrinks-to-another-error",
    class: "distinct cases merged",
    file: "checks/sim/search/confirm.ts",
    find: "key === undefined ||",
    replace: "true ||",
    tests: FAILURES,
  },
  {
    name: "partly-spent-budget-counts-as-spent",
    class: "unsound verdict",
    file: "checks/analyses/simulate/spending.ts",
    find: "most < (budget ?? 1)",
    replace: "most < 1",
    tests: MODELS,
  },
  {
    name: "role-without-events-counts-as-compared",
    class: "unsound verdict",
    file: "checks/conform/unexercised.ts",
    find: "if (compared.has(id)) idle",
    replace: "idle",
    tests: MODELS,
  },
  {
    name: "conformance-passes-without-events",
    class: "unsound verdict",
    file: "checks/conform/unexercised.ts",
    find: "result.pairs > 0",
    replace: "result.pairs >= 0",
    tests: ["test/conform/roles.test.ts"],
  },
];
