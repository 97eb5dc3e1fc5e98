/** Mutants that normalise the versions of a store where that changes the verdict. */
import type { Mutant } from "./mutant.ts";

const tests = ["test/engine/versions/normalised.full.test.ts"];

export const VERSIONS: readonly Mutant[] = [
  {
    name: "rules-may-compute-with-versions",
    class: "unsound verdict",
    file: "checks/engine/reductions/versions/verification.ts",
    find: "verify(ruleCallAt(tables, node, local, event));\n    // A step",
    replace: "\n    // A step",
    tests,
  },
  {
    name: "a-rank-names-one-message-forever",
    class: "wrong liveness verdict",
    file: "checks/engine/liveness/vacated-classes.ts",
    find: "if (vacated.length === 0) return [];",
    replace: "if (vacated.length >= 0) return [];",
    tests,
  },
  {
    name: "gaps-between-versions-are-one",
    class: "unsound verdict",
    file: "checks/model/versions/terms.ts",
    find: ".filter(Boolean).map(Math.sign)",
    replace: ".filter(() => false)",
    tests: ["test/engine/versions/arithmetic.full.test.ts"],
  },
  {
    name: "unverified-versions-are-not-assumed",
    class: "unsound verdict",
    file: "checks/model/versions/misuse.ts",
    find: "if (misuse === null) unverified?.add(call.name);",
    replace: "",
    tests: ["test/engine/versions/arithmetic.full.test.ts"],
  },
  {
    name: "one-guess-decides-a-comparison",
    class: "unsound verdict",
    file: "checks/model/versions/misuse.ts",
    find: "runs.push(...judge.branches);",
    replace: "",
    tests: ["test/engine/versions/arithmetic.full.test.ts"],
  },
  {
    name: "each-token-is-fair-alone",
    class: "wrong liveness verdict",
    file: "checks/semantics/fairness.ts",
    find: "if (key === null) return [];",
    replace: "if (key !== undefined) return [];",
    tests: ["test/engine/versions/retries.full.test.ts"],
  },
  {
    name: "a-cycle-may-count-versions",
    class: "wrong liveness verdict",
    file: "checks/semantics/traces/renamed-cycle.ts",
    find: "findVersionMisuse(instance, call) !== null",
    replace: "call === null",
    tests: ["test/engine/versions/retries.full.test.ts"],
  },
];
