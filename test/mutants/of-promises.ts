/** Mistakes in judging what comes later, without end. Most are known from other checkers. */
import type { Mutant } from "./mutant.ts";

const tests = ["test/engine/liveness/answers.test.ts", "test/engine/liveness/random.test.ts"];

export const PROMISES: readonly Mutant[] = [
  {
    name: "a-run-that-stops-keeps-its-promise",
    class: "promise misjudged",
    file: "checks/engine/liveness/pending.ts",
    find: "if (isStill) this.mark(row, Mark.still);",
    replace: "",
    tests,
  },
  {
    name: "a-step-out-of-a-loop-is-taken-in-it",
    class: "promise misjudged",
    file: "checks/engine/liveness/fair-loops.ts",
    find: "const served = inside.flatMap",
    replace: "const served = steps.flatMap",
    tests,
  },
  {
    name: "idle-steps-keep-a-run-going",
    class: "promise misjudged",
    file: "checks/engine/liveness/pending.ts",
    find: "const changes = next !== row || this.#isSymmetric;",
    replace: "const changes = true;",
    tests,
  },
  {
    name: "loops-may-go-by-way-of-the-goal",
    class: "promise misjudged",
    file: "checks/engine/liveness/pending.ts",
    find: "if ((bits & 1) === 0)",
    replace: "",
    tests,
  },
  {
    name: "a-limit-ends-a-run-for-good",
    class: "promise misjudged",
    file: "checks/engine/liveness/limited.ts",
    find: "amount === 0 && this.#pools.has(pool)",
    replace: "amount < 0 && this.#pools.has(pool)",
    tests,
  },
  {
    name: "any-loop-is-shown",
    class: "promise misjudged",
    file: "checks/engine/liveness/lasso.ts",
    find: "while (owed.length > 0)",
    replace: "while (owed.length < 0)",
    tests,
  },
  {
    name: "faults-lead-out-of-traps",
    class: "promise misjudged",
    file: "checks/engine/liveness/traps.ts",
    find: "if (isFault(flags[at]!) || (to",
    replace: "if ((to",
    tests,
  },
  {
    name: "alike-nodes-share-their-fairness",
    class: "promise misjudged",
    file: "checks/engine/liveness/judge.ts",
    find: '? inconclusive("symmetric", claim)\n      : { status: "holds" };\n\n  const limited',
    replace: '? { status: "holds" }\n      : { status: "holds" };\n\n  const limited',
    tests,
  },
];
