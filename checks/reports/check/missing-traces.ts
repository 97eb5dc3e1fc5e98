/** Explains why a report shows fewer traces than were requested. */
import { counted, grouped } from "../../base/text.ts";
import { MAX_COMPARED } from "../../engine/shortest/shortest-graph.ts";
import type { CheckReport } from "../../results/report.ts";
import { wrapped } from "../render/terminal.ts";

export interface RequestedTraces {
  readonly counterexamples: number;
  readonly samples: boolean;
}

export const missingTracesText = (
  report: CheckReport,
  wanted: RequestedTraces,
): readonly string[] => {
  const { counterexample, others, samples } = report;
  const missing = counterexample === null ? 0 : wanted.counterexamples - 1 - others.length;
  return [
    ...(missing <= 0 ? [] : [wrapped("", fewerText(report, wanted.counterexamples))]),
    ...(!wanted.samples || samples.length > 0 ? [] : [NO_SAMPLES]),
  ];
};

const NO_SAMPLES = "no sample traces: they are taken only if all properties hold";

const fewerText = (
  { counterexample, others, method, generated, notLeast, reduced }: CheckReport,
  requested: number,
): string => {
  const found = `${grouped(1 + others.length)} of ${counted(requested, "counterexample")}`;
  if (method === "composition") return `${found}: a compositional check finds only one`;
  if ((counterexample?.loop ?? counterexample?.trap) !== undefined)
    return `${found}: a liveness check finds only one`;
  if (reduced !== undefined && counterexample?.minimal === false)
    return `${found}: a search with partial-order reduction finds only one`;
  if (generated > MAX_COMPARED)
    return `${found}: the state space is too large to search for others`;
  if (notLeast === "limit") return `${found}: there was no time to look for others`;
  return `${found}: all other shortest paths to a violation have the same causal structure`;
};
