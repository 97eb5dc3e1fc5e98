/** Type-level tests of `logMapping`. */
import type { ValidateOptions } from "../../checks/results/validate-report.ts";
import twoPhaseCommit from "../../models/commit/two-phase-commit.ts";
import { logMapping } from "../../models/language/protocol.ts";

interface Line {
  readonly host: string;
  readonly event: string;
}

const mapping = logMapping(twoPhaseCommit, {
  node: (line: Line) => line.host,
  steps: ({ event }, { before }) => (event === before?.event ? [] : [{ on: event }]),
  view: (state) => ({ phase: state.phase, votes: "yes" in state ? state.yes.size : 0 }),
});
({ mapping }) satisfies ValidateOptions;

// @ts-expect-error a field that no state has
logMapping(twoPhaseCommit, { view: (state) => ({ phase: state.phaze }) });

// @ts-expect-error a field that no line has
logMapping(twoPhaseCommit, { node: (line: Line) => line.host, seq: (line) => line.number });
