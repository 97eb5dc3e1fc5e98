/** Mutants in what `w.races` compares. */
import type { Mutant } from "./mutant.ts";

const SERVICES: readonly string[] = ["test/sim/serial/faulty-services.full.test.ts"];

export const RACES: readonly Mutant[] = [
  {
    name: "outside-calls-are-not-compared",
    class: "unsound verdict",
    file: "checks/sim/serial/calls.ts",
    find: "call.status >= 400 || isHarmless(call)",
    replace: "true",
    tests: SERVICES,
  },
  {
    name: "stale-entry-of-a-cache-passes",
    class: "unsound verdict",
    file: "checks/sim/serial/caches.ts",
    find: "|| isDiscarded(entry)",
    replace: "|| true",
    tests: SERVICES,
  },
  {
    name: "late-work-is-not-awaited",
    class: "unsound verdict",
    file: "checks/sim/serial/background.ts",
    find: "if (last >= 0)",
    replace: "if (false)",
    tests: SERVICES,
  },
  {
    name: "job-hides-what-requests-write",
    class: "unsound verdict",
    file: "checks/sim/serial/background.ts",
    find: "isKnown && viewOf(rows) !== view",
    replace: "false",
    tests: SERVICES,
  },
  {
    name: "volatile-text-is-masked-as-a-whole",
    class: "unsound verdict",
    file: "checks/sim/serial/skeletons.ts",
    find: "? skeleton : null",
    replace: "? null : null",
    tests: SERVICES,
  },
  {
    name: "count-in-a-text-is-taken-for-an-id",
    class: "unsound verdict",
    file: "checks/sim/serial/oracle.ts",
    find: "!orders.needsLargeIds",
    replace: "true",
    tests: SERVICES,
  },
  {
    name: "partial-refund-undoes-a-charge",
    class: "unsound verdict",
    file: "checks/sim/serial/calls.ts",
    find: "!isAmount(name)",
    replace: "true",
    tests: SERVICES,
  },
  {
    name: "requests-that-are-turned-away-pass",
    class: "unsound verdict",
    file: "checks/sim/serial/refusals.ts",
    find: "isRefusedInVain(call) ||",
    replace: "",
    tests: SERVICES,
  },
];
