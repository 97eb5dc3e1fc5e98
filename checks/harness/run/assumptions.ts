/**
 * The caveats of a test run: the assumptions of a pass, which follow the words "assuming that", and
 * what the run has left untested.
 */
import { listed } from "../../base/text.ts";
import { joinRefusals, refusalsUnlessAccepted } from "../../results/accepts-option.ts";
import type { Caveat } from "../../results/caveats.ts";
import { runCaveat } from "../../results/run-caveats.ts";
import type { RecordedCall } from "./recorder.ts";
import type { RunReport } from "./report.ts";

const ONE_SAMPLE = runCaveat("one-sample").text;

/** What the checker of the run's history assumed. */
export const assumptionsOfCheck = ({ history, transactions }: RunReport): readonly string[] => [
  ...new Set([history, ...transactions].flatMap((result) => result?.assumptions ?? [])),
];

/**
 * Lists what a passing test of real processes assumes: whatever the check of its history assumed,
 * that this one run is representative, and that only the injected kinds of fault occur.
 * @param known the kinds of fault that apply to the system. Those never injected are listed as "not
 * tried".
 */
export const assumptionsOfRun = (run: RunReport, known: readonly string[]): readonly string[] => {
  const tried = run.bounds.faults.filter((kind) => run.faults.some(({ name }) => name === kind));
  const untried = known.filter((kind) => !tried.includes(kind));
  const triedText = tried.length === 0 ? "" : listed(tried, "or");
  return [
    ...assumptionsOfCheck(run),
    ONE_SAMPLE,
    runCaveat("other-faults", triedText, untried.join(", ")).text,
  ];
};

/**
 * Reads from a report what it assumes about faults and error replies. That is every assumption
 * except those of the history's checker, and that the run is representative.
 */
export const assumptionsOfSystem = (run: RunReport): readonly string[] => {
  const others = new Set([...assumptionsOfCheck(run), ONE_SAMPLE]);
  return (run.assumptions ?? []).filter((assumption) => !others.has(assumption));
};

/**
 * The caveats of the nodes on which no call succeeded, so that a smaller cluster was tested. A node
 * is excused if it was called only during faults, or before the first success on any node.
 */
export const caveatsOfNodes = (
  nodes: readonly string[],
  calls: readonly RecordedCall[],
  faults: RunReport["faults"],
): readonly Caveat[] => {
  const successes = calls.filter(({ completion }) => completion?.outcome === "ok");
  if (successes.length === 0) return [];

  const served = new Set(successes.map(({ node }) => node));
  const isUndisturbed = ({ start, invokedAt, completedAt }: RecordedCall): boolean =>
    start > successes[0]!.start &&
    faults.every(({ from, to }) => to < invokedAt || (completedAt ?? Infinity) < from);
  return nodes
    .filter((node) => !served.has(node))
    .map((node) => {
      const isSilent = calls.some((call) => call.node === node && isUndisturbed(call));
      return runCaveat(isSilent ? "silent-node" : "unreached-node", node);
    });
};

/**
 * Adds what a run has left untested to its warnings, and to `refused` if it refuses a pass. All
 * refusals of the run, those of its history and logs too, then offer one line that accepts them.
 */
export const withCaveats = <R extends RunReport>(
  run: R,
  caveats: readonly Caveat[],
  accepts: readonly string[] | undefined,
): R => {
  const { refused: added = [] } = refusalsUnlessAccepted(caveats, accepts);
  const warnings = [...new Set([...run.warnings, ...caveats.map(({ text }) => text)])];
  return { ...run, warnings, ...joinRefusals([...added, ...(run.refused ?? [])], accepts) };
};

/**
 * Removes the assumptions and refusals from a report unless nothing was found. A later step, such
 * as log validation, may have turned a pass into a failure.
 */
export const dropAssumptionsUnlessPassed = <R extends RunReport>(run: R): R => {
  const { assumptions: _, refused: __, ...rest } = run;
  return run.verdict === "nothing-found" ? run : (rest as R);
};
