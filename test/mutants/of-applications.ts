/** Mutants in the simulation of applications and their SQL. */
import type { Mutant } from "./mutant.ts";

export const APPLICATIONS: readonly Mutant[] = [
  {
    name: "spent-time-is-not-named",
    class: "unsound verdict",
    file: "checks/sim/search/time-budget.ts",
    find: "if (!this.#hasCutSearch) return;",
    replace: "return;",
    tests: ["test/sim/search/time-budget.full.test.ts"],
  },
  {
    name: "control-run-is-ignored",
    class: "unsound verdict",
    file: "checks/sim/app/set-up.ts",
    find: "!setUpOf(control.run).isOver",
    replace: "false",
    tests: ["test/sim/app/start-up.test.ts"],
  },
  {
    name: "caught-probe-is-not-named",
    class: "unsound verdict",
    file: "checks/sim/modules/process.ts",
    find: 'this.#incarnation.run.assume({ kind: "missing-binding", loader, name });',
    replace: "",
    tests: ["test/sim/app/start-up.test.ts"],
  },
  {
    name: "lone-lock-ignores-its-snapshot",
    class: "unsound verdict",
    file: "checks/sim/postgres/preemption.ts",
    find: ' || !isolation.endsWith("committed")',
    replace: "",
    tests: ["test/sim/postgres/preemption.full.test.ts"],
  },
  {
    name: "unresolved-time-is-not-named",
    class: "unsound verdict",
    file: "checks/sim/postgres/time-resolver.ts",
    find: "if (!resolved) context.onMissed(value);",
    replace: "",
    tests: ["test/sim/postgres/time-and-chance.full.test.ts"],
  },
];
