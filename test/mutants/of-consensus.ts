/** Mutants in the contract of a replicated log. */
import type { Mutant } from "./mutant.ts";

const tests = ["test/sim/consensus/contract.test.ts"];
const ofAvailability = ["test/sim/consensus/availability.test.ts"];

export const CONSENSUS: readonly Mutant[] = [
  {
    name: "selected-property-trusts-the-agreed-log",
    class: "unsound verdict",
    file: "checks/sim/consensus/violations.ts",
    find: "name === AGREEMENT ? NEED_AGREEMENT : []",
    replace: "[]",
    tests,
  },
  {
    name: "silent-twin-counts-as-tested",
    class: "unsound verdict",
    file: "checks/sim/consensus/coverage.ts",
    find: "isByzantine && !activeNodes.has(name)",
    replace: "false",
    tests,
  },
  {
    name: "acknowledgement-is-forgotten",
    class: "unsound verdict",
    file: "checks/sim/consensus/agreed-log.ts",
    find: "if (proposal.indices.length === 0) this.#owed.add(proposal);",
    replace: "",
    tests,
  },
  {
    name: "snapshot-is-trusted",
    class: "unsound verdict",
    file: "checks/sim/consensus/state-machine.ts",
    find: 'for (const command of snapshot) append(command, "restored");',
    replace: "node.applied = [...snapshot];",
    tests,
  },
  {
    name: "old-command-shows-progress",
    class: "unsound verdict",
    file: "checks/sim/consensus/agreed-log.ts",
    find: "proposal.isAfterFaults && ",
    replace: "",
    tests,
  },
  {
    name: "read-begins-with-the-run",
    class: "unsound verdict",
    file: "checks/sim/consensus/reads.ts",
    find: "start: start * gap",
    replace: "start: 0",
    tests,
  },
  {
    name: "write-is-never-interrupted",
    class: "unsound verdict",
    file: "checks/sim/consensus/storage.ts",
    find: "faultsOf(this.#process.run).injectMidStep(this.#process);",
    replace: "",
    tests,
  },
  {
    name: "an-old-command-shows-availability",
    class: "unsound verdict",
    file: "checks/sim/consensus/progress.ts",
    find: "this.#cluster.log.awaitNewCommand();",
    replace: "",
    tests: ofAvailability,
  },
  {
    name: "an-old-read-shows-availability",
    class: "unsound verdict",
    file: "checks/sim/consensus/reads.ts",
    find: "||= isAfterFaults && start >= this.#awaitedFrom",
    replace: "= true",
    tests: ofAvailability,
  },
  {
    name: "an-unconfirmed-change-shows-progress",
    class: "unsound verdict",
    file: "checks/sim/consensus/final-changes.ts",
    find: "if (!step.isRequired) return false;",
    replace: "return false;",
    tests: ofAvailability,
  },
  {
    name: "defect-is-a-refusal",
    class: "unsound verdict",
    file: "checks/sim/consensus/requests.ts",
    find: "DEFECTS.has(name) && !FETCH_FAILURES.has(message)",
    replace: "false",
    tests,
  },
];
