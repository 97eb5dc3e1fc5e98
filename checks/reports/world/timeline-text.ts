/** Renders the timeline of a run with marks, and the nodes of a consensus test, for a terminal. */
import type { WorldCluster, WorldTrace } from "../../results/world-report.ts";
import { alignColumns, paint, wrapToLines } from "../render/terminal.ts";
import { clusterTableOf, skipAdviceOf } from "./cluster-table.ts";
import type { TimelineRow } from "./page-data.ts";
import { timelineRowsOf } from "./timeline.ts";

const SIGNS: Readonly<Record<TimelineRow["kind"], string>> = {
  fault: "!",
  deviation: "~",
  recovery: "+",
  phase: " ",
  step: ">",
};

/** @param trace has its control characters escaped already. */
export const timelineLines = (trace: WorldTrace, width: number): readonly string[] => {
  const rows = timelineRowsOf(trace);
  const timeWidth = (rows.at(-1)?.time.length ?? 0) + 2;
  const margin = " ".repeat(timeWidth + 3);
  const lines = rows.flatMap(({ time, kind, text }) => {
    const start = `${paint("faint", time.padStart(timeWidth))} ${paint("doubtful", SIGNS[kind])} `;
    return wrapToLines(text, 2, width - margin.length).map(
      (line, at) => (at === 0 ? start : margin) + line,
    );
  });

  const skip = trace.cluster && skipAdviceOf(trace.cluster);
  const advice =
    "Routine steps are left out: `strategos simulate --out DIR` writes a page with them.";
  return [
    ...lines,
    ...wrapToLines(advice, 0, width - 2).map((line) => paint("faint", `  ${line}`)),
    ...(trace.cluster === undefined ? [] : ["", ...clusterLines(trace.cluster)]),
    ...(skip ? wrapToLines(skip, 0, width - 2).map((line) => `  ${line}`) : []),
  ];
};

const clusterLines = (cluster: WorldCluster): readonly string[] => {
  const { heads, rows } = clusterTableOf(cluster);
  return alignColumns([
    ["at the end", ...heads].map((head) => paint("strong", head)),
    ...rows.map(({ label, cells, isDivergent }) =>
      isDivergent
        ? [`≠ ${label}`, ...cells].map((cell) => paint("bad", cell))
        : [`  ${label}`, ...cells],
    ),
  ]);
};
