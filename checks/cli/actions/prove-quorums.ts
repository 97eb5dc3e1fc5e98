/**
 * `strategos prove MODEL --quorums`: proves that the quorums that a model declares intersect. It
 * reads no rules, so the result is a lemma about the protocol and not a proof of it.
 */
import { commandLine } from "../../base/text.ts";
import { proveQuorums } from "../../proofs/quorums/quorums.ts";
import { loadModel } from "../../io/loaders/load-model.ts";
import { quorumsEnding } from "../../reports/quorums/quorums-ending.ts";
import { quorumsText } from "../../reports/quorums/quorums-text.ts";
import { conclusionOfReport } from "../../results/conclusion.ts";
import type { Flags } from "../commands/all.ts";
import { execute, type ExitStatus } from "../execute.ts";

export const runProveQuorums = async (name: string, flags: Flags<"prove">): Promise<ExitStatus> => {
  const { model } = await loadModel(name);
  return execute(flags, "quorums", async ({ limits: { timeout = 300 }, signal }) => {
    const scripts: string[] = [];
    const report = await proveQuorums(model, {
      assume: flags.assume?.join(", "),
      thresholds: Object.fromEntries(flags.threshold ?? []),
      timeout,
      signal,
      onQuery: ({ script }) => void scripts.push(script),
    });

    return {
      conclusion: conclusionOfReport(report),
      document: report,
      text: () => quorumsText(report),
      ending: () => quorumsEnding(report, commandLine("check", name)),
      files: () => ({ schema: "quorums", texts: { smt2: scripts.join("(reset)\n") } }),
    };
  });
};
