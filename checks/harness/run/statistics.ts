/** Counts and latencies of recorded calls. */
import type { CallCounts, Latencies } from "../../results/test-report.ts";
import type { RecordedCall } from "./recorder.ts";
import type { RunReport } from "./report.ts";

const MAX_ERRORS = 10;

export const statisticsOf = (
  all: readonly RecordedCall[],
): Pick<RunReport, "calls" | "finalReads" | "errors" | "latency"> => {
  const calls = all.filter(({ isFinal }) => !isFinal);
  const kinds = [...Map.groupBy(calls, ({ request }) => request.do)];
  const errors = all.flatMap(({ completion }) =>
    completion === null || completion.outcome === "ok" ? [] : [completion.error],
  );
  return {
    calls: {
      ...countsOf(calls),
      byKind: Object.fromEntries(kinds.map(([kind, callsOfKind]) => [kind, countsOf(callsOfKind)])),
    },
    finalReads: countsOf(all.filter(({ isFinal }) => isFinal)),
    errors: [...Map.groupBy(errors, (error) => error)]
      .map(([error, { length }]) => ({ error, count: length }))
      .toSorted((left, right) => right.count - left.count)
      .slice(0, MAX_ERRORS),
    latency: latenciesOf(
      calls.flatMap(({ completion, invokedAt, completedAt }) =>
        completion?.outcome === "ok" ? [completedAt! - invokedAt] : [],
      ),
    ),
  };
};

export const countsOf = (calls: readonly RecordedCall[]): CallCounts => {
  const counts = { ok: 0, failed: 0, unknown: 0 };
  for (const { completion } of calls) counts[completion?.outcome ?? "unknown"]++;
  return counts;
};

export const latenciesOf = (times: readonly number[]): Latencies | null => {
  if (times.length === 0) return null;
  const sorted = Float64Array.from(times).toSorted();
  const quantile = (fraction: number): number =>
    Math.round(sorted[Math.ceil(fraction * sorted.length) - 1]! * 100) / 100;
  return { median: quantile(0.5), p95: quantile(0.95), p99: quantile(0.99), max: quantile(1) };
};
