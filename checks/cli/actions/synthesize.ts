/**
 * `strategos synthesize PROBLEM`: asks an SMT solver for an agreement algorithm with a bounded
 * number of rounds, or for a proof that there is none.
 */
import { synthesize } from "../../proofs/synthesize/synthesize.ts";
import { UsageError } from "../../base/errors.ts";
import { unknownName } from "../../base/names.ts";
import { counted } from "../../base/text.ts";
import { synthesizeEnding } from "../../reports/synthesize/synthesize-ending.ts";
import { synthesizeText } from "../../reports/synthesize/synthesize-text.ts";
import { conclusionOf } from "../../results/conclusion.ts";
import type { SynthesisQuestion } from "../../results/synthesize-report.ts";
import type { Flags } from "../commands/all.ts";
import { execute, type ExitStatus } from "../execute.ts";

const questionOf = (problem: string, flags: Flags<"synthesize">): SynthesisQuestion => {
  if (problem === "two-generals") {
    if ((flags.nodes ?? 2) !== 2 || (flags.traitors ?? 0) !== 0)
      throw new UsageError("two-generals has 2 nodes and no traitors; its faults are --losses");
    return {
      problem,
      nodes: 2,
      traitors: 0,
      losses: flags.losses ?? null,
      rounds: flags.rounds ?? 3,
    };
  }

  if (problem !== "generals")
    throw new UsageError(unknownName("problem", problem, ["generals", "two-generals"]));
  if (flags.losses !== undefined) throw new UsageError("--losses is for two-generals only");
  const { nodes = 3, traitors = 1, rounds = traitors + 1 } = flags;
  return { problem, nodes, traitors, losses: 0, rounds };
};

export const runSynthesize = async (
  problem: string,
  flags: Flags<"synthesize">,
): Promise<ExitStatus> => {
  const question = questionOf(problem, flags);
  return execute(flags, "synthesize", async ({ limits, signal, progress }) => {
    const line = progress(problem);
    const scripts: string[] = [];
    const report = await synthesize(question, {
      timeout: limits.timeout,
      signal,
      onQuery: ({ script }) => void scripts.push(script),
      onRounds: (rounds, seconds) => line.showText?.(`trying ${counted(rounds, "round")}`, seconds),
    });

    return {
      conclusion: conclusionOf(report.outcome),
      document: report,
      text: () => synthesizeText(report, flags.verbose),
      ending: () => synthesizeEnding(report),
      files: () => ({ schema: "synthesize", texts: { smt2: scripts.join("(reset)\n") } }),
    };
  });
};
