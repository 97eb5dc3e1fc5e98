/** Mutants in the semantics of stores. */
import type { Mutant } from "./mutant.ts";

const CALLS = {
  class: "wrong fault semantics",
  tests: ["test/models/language/store-calls.full.test.ts"],
} as const;
const PAST = {
  class: "wrong fault semantics",
  tests: ["test/models/language/store-past.full.test.ts"],
} as const;

export const STORES: readonly Mutant[] = [
  {
    ...CALLS,
    name: "duplicated-call-returns-twice",
    file: "checks/semantics/network/store-calls.ts",
    find: "withRestarts(fields, SURPLUS)",
    replace: "fields",
  },
  {
    ...CALLS,
    name: "dropped-call-never-fails",
    file: "checks/engine/transitions/fault-lists.ts",
    find: "NONE, gate, failures)",
    replace: "NONE, gate)",
  },
  {
    ...CALLS,
    name: "timeout-of-a-call-obeys-the-delay",
    file: "checks/model/instance/store-calls.ts",
    find: "{ ...marked, delay: Infinity }",
    replace: "marked",
  },
  {
    ...CALLS,
    name: "reply-that-can-fail-is-dead",
    file: "checks/engine/reductions/partial-order/applicability.ts",
    find: 'call?.reportedLosses.includes("drop")',
    replace: "false",
  },
  {
    name: "open-watch-is-dead",
    class: "wrong fault semantics",
    file: "checks/engine/reductions/partial-order/applicability.ts",
    find: "obsolete === null && !isFaultOnly",
    replace: "obsolete === null",
    tests: ["test/analyses/check/event-cap.full.test.ts"],
  },
  {
    ...PAST,
    name: "compaction-spares-open-watches",
    file: "checks/model/instance/store-outcomes.ts",
    find: "compactions.slice(0, 1)",
    replace: "[]",
  },
  {
    ...PAST,
    name: "compared-value-ages",
    file: "checks/model/schema/countdowns.ts",
    find: "passed >= 0 &&",
    replace: "passed === 0 &&",
  },
];
