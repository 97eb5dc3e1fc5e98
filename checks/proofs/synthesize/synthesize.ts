/**
 * `synthesize`: finds an agreement algorithm with the fewest rounds for a fixed number of nodes, or
 * proves that none exists within the given rounds.
 *
 * With one-bit messages there are finitely many deterministic algorithms and runs, so existence is
 * one SAT query for each number of rounds (`query.ts`). An algorithm is reported only after the
 * model checker has verified it independently (`table-model.ts`).
 */
import { Deadline } from "../../base/deadline.ts";
import { UsageError } from "../../base/errors.ts";
import { cancellationAt } from "../../base/pacer.ts";
import { counted, grouped } from "../../base/text.ts";
import { withoutUndefined } from "../../base/values.ts";
import type { SynthesisQuestion, SynthesizeReport } from "../../results/synthesize-report.ts";
import { Solver, type SolverOptions, Undecided } from "../solver/solver.ts";
import { check } from "../../analyses/check/check.ts";
import { algorithmQuery, tablesOfSolution } from "./query.ts";
import { adversaryRunsOf, tableHeadsOf } from "./runs.ts";
import { modelOfTables } from "./table-model.ts";

/**
 * The limits on a synthesis problem. Just beyond them, as with six rounds of three generals, the
 * solver takes minutes.
 */
const MAX = { nodes: 7, rounds: 5, runs: 5000 };

const assertSize = (question: SynthesisQuestion): void => {
  if (question.nodes < question.traitors + 2)
    throw new UsageError("agreement needs at least two loyal generals");
  for (const name of ["nodes", "rounds"] as const)
    if (question[name] > MAX[name])
      throw new UsageError(`too large: at most ${MAX[name]} ${name}, actual ${question[name]}`);

  const runs = adversaryRunsOf(question, tableHeadsOf(question));
  for (let count = 1; !runs.next().done; count++)
    if (count > MAX.runs)
      throw new UsageError(
        `too large: the faults allow more than ${grouped(MAX.runs)} runs; try fewer rounds or nodes`,
      );
};

export interface SynthesizeOptions extends SolverOptions {
  /** Called before the query for each number of rounds. */
  readonly onRounds?: (rounds: number, seconds: number) => void;
}

/** @throws UsageError for a size that is too large, or if the solver is not installed. */
export const synthesize = async (
  question: SynthesisQuestion,
  options: SynthesizeOptions = {},
): Promise<SynthesizeReport> => {
  assertSize(question);

  const deadline = new Deadline(options.timeout);
  const solver = await Solver.open({
    cancellation: cancellationAt(deadline, options.signal),
    ...options,
  });
  const attempts: SynthesizeReport["attempts"][number][] = [];
  const report = (
    outcome: SynthesizeReport["outcome"],
    { reason = null, algorithm = null }: Partial<SynthesizeReport> = {},
  ): SynthesizeReport => {
    const seconds = deadline.elapsedSeconds;
    return { version: 1, ...question, outcome, reason, attempts, algorithm, seconds };
  };

  try {
    // Stop at the fewest rounds that work: an algorithm can always be padded with idle rounds.
    for (let rounds = 1; rounds <= question.rounds; rounds++) {
      options.onRounds?.(rounds, deadline.elapsedSeconds);
      const shorter = { ...question, rounds };
      const heads = tableHeadsOf(shorter);
      const runs = [...adversaryRunsOf(shorter, heads)];
      const { script, unknowns } = algorithmQuery(heads, runs);
      const solution = await solver.check(script, `an algorithm of ${counted(rounds, "round")}`);
      attempts.push({ rounds, runs: runs.length, unknowns, exists: solution !== null });
      if (solution === null) continue;

      const tables = tablesOfSolution(heads, runs, solution);
      const timeout = Math.max(deadline.remainingSeconds, 1e-3);
      const limits = withoutUndefined({ timeout, signal: options.signal });
      const checked = await check(modelOfTables(shorter, tables), limits);
      const isPass = checked.verdict === "holds-within-bounds";
      if (isPass && checked.assumptions === undefined)
        return report("algorithm", { algorithm: { rounds, tables, states: checked.states } });

      const outcome = isPass ? `it assumes that ${checked.assumptions![0]}` : checked.verdict;
      const why = checked.stopped === null ? outcome : `stopped by ${checked.stopped}`;
      const reason = `the solver's algorithm is not verified (${why})`;
      return report("unknown", { reason });
    }
    return report("no-algorithm");
  } catch (error) {
    if (error instanceof Undecided) return report("unknown", { reason: error.message });
    throw error;
  }
};
