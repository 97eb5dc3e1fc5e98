/** Mutants in trace validation. */
import type { Mutant } from "./mutant.ts";

const STATES: readonly string[] = ["test/validate/raft-states.test.ts"];

export const LOGS: readonly Mutant[] = [
  {
    name: "unknown-node-refutes-a-line",
    class: "unsound verdict",
    file: "checks/validate/search/reachable-lines.ts",
    find: "blocked.index < this.#unknownFrom[node]!",
    replace: "true",
    tests: ["test/validate/brute-force.full.test.ts"],
  },
  {
    name: "later-vote-elects-a-leader",
    class: "unsound verdict",
    file: "checks/validate/raft/quorums.ts",
    find: "sample.order < order && hasVoted(sample)",
    replace: "hasVoted(sample)",
    tests: STATES,
  },
  {
    name: "follower-commits-a-stale-entry",
    class: "unsound verdict",
    file: "checks/validate/raft/inferred-steps.ts",
    find: "!contains(this.#committed, entry)",
    replace: "false",
    tests: STATES,
  },
  {
    name: "leader-shortens-its-log",
    class: "unsound verdict",
    file: "checks/validate/raft/inferred-steps.ts",
    find: "end.index < leads.log.length",
    replace: "false",
    tests: STATES,
  },
  {
    name: "lost-entry-of-a-quorum-is-ignored",
    class: "unsound verdict",
    file: "checks/validate/raft/inferred-steps.ts",
    find: "!isAsUpToDate(end, kept)",
    replace: "false",
    tests: STATES,
  },
];
