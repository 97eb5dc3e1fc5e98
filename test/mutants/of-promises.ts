/** Mutants in liveness checking. Most are known bugs of other model checkers. */
import type { Mutant } from "./mutant.ts";

const tests = ["test/engine/liveness/answers.test.ts", "test/engine/liveness/random.test.ts"];

export const PROMISES: readonly Mutant[] = [
  {
    name: "terminating-run-satisfies-liveness",
    class: "wrong liveness verdict",
    file: "checks/engine/liveness/pending.ts",
    find: "if (isStill) this.mark(row, Mark.still);",
    replace: "",
    tests,
  },
  {
    name: "step-leaving-a-cycle-satisfies-fairness",
    class: "wrong liveness verdict",
    file: "checks/engine/liveness/fair-loops.ts",
    find: "const served = inside.flatMap",
    replace: "const served = steps.flatMap",
    tests,
  },
  {
    name: "stuttering-counts-as-progress",
    class: "wrong liveness verdict",
    file: "checks/engine/liveness/pending.ts",
    find: "const changes = next !== row || this.#isSymmetric;",
    replace: "const changes = true;",
    tests,
  },
  {
    name: "cycles-may-pass-through-the-goal",
    class: "wrong liveness verdict",
    file: "checks/engine/liveness/pending.ts",
    find: "if ((bits & 1) === 0)",
    replace: "",
    tests,
  },
  {
    name: "exhausted-limit-ends-a-fair-run",
    class: "wrong liveness verdict",
    file: "checks/engine/liveness/limited.ts",
    find: "amount === 0 && this.#pools.has(pool)",
    replace: "amount < 0 && this.#pools.has(pool)",
    tests,
  },
  {
    name: "reported-cycle-may-be-unfair",
    class: "wrong liveness verdict",
    file: "checks/engine/liveness/lasso.ts",
    find: "while (owed.length > 0)",
    replace: "while (owed.length < 0)",
    tests,
  },
  {
    name: "goal-is-reachable-through-faults",
    class: "wrong liveness verdict",
    file: "checks/engine/liveness/traps.ts",
    find: "if (isFault(flags[at]!) || (to",
    replace: "if ((to",
    tests,
  },
  {
    name: "symmetric-nodes-share-their-fairness",
    class: "wrong liveness verdict",
    file: "checks/engine/liveness/judge.ts",
    find: '? inconclusive("symmetric", claim)\n      : { status: "holds" };\n\n  const limited',
    replace: '? { status: "holds" }\n      : { status: "holds" };\n\n  const limited',
    tests,
  },
];
