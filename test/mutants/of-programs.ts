/** Mutants in the checks of a stepped program. */
import type { Mutant } from "./mutant.ts";

const tests = ["test/sim/consensus/program/programs.full.test.ts"];

export const PROGRAMS: readonly Mutant[] = [
  {
    name: "program-is-not-compared-with-a-new-process",
    class: "cross-check dropped",
    file: "checks/sim/consensus/program/stepped-program.ts",
    find: "line !== repeated[index]",
    replace: "false",
    tests,
  },
  {
    name: "only-traced-runs-of-a-program-are-compared",
    class: "cross-check dropped",
    file: "checks/sim/consensus/program/stepped-program.ts",
    find: "isSampled || ",
    replace: "",
    tests,
  },
  {
    name: "misspelt-field-of-a-program-is-ignored",
    class: "unsound verdict",
    file: "checks/sim/consensus/program/protocol.ts",
    find: "!COMMON_FIELDS.has(name)",
    replace: "false",
    tests,
  },
];
