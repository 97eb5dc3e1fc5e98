/** Computes the intervals in which nodes are down, paused or partitioned. */
import { downBy, pausedBy } from "../../../results/stopped-nodes.ts";
import type { Counterexample } from "../../../results/trace.ts";
import { xOf, type Places } from "./places.ts";

export interface Span {
  readonly kind: "down" | "paused" | "cut-off" | "one-way";
  readonly node: string;
  readonly x: number;
  /** The width of the shading that marks a node as down or partitioned. */
  readonly width: number;
  readonly top: number;
  readonly bottom: number;
  /** The step at which the interval begins; 0 for the start of the trace. */
  readonly step: number;
}

/**
 * Returns the intervals to shade in the sequence diagram. `down` and `apart` list the nodes that
 * are crashed or partitioned before the first step.
 */
export const spansOf = (
  places: Places,
  { down = [], apart = [] }: Pick<Counterexample, "down" | "apart">,
): readonly Span[] => [
  ...stoppedSpans(places, "down", down),
  ...stoppedSpans(places, "paused", []),
  ...partitionSpans(places, apart),
];

const stoppedSpans = (
  places: Places,
  kind: "down" | "paused",
  initialNodes: readonly string[],
): readonly Span[] => {
  let stopped: ReadonlySet<string> = new Set(initialNodes);
  const since = new Map(initialNodes.map((node) => [node, 0]));
  const spans: Span[] = [];
  for (const { number, step } of places.rows) {
    if (step === null) continue;
    const stoppedAfter = (kind === "down" ? downBy : pausedBy)(step, stopped);
    for (const node of stoppedAfter) if (!stopped.has(node)) since.set(node, number);
    for (const node of stopped)
      if (!stoppedAfter.has(node)) spans.push(spanOf(places, kind, node, since.get(node)!, number));
    stopped = stoppedAfter;
  }

  for (const node of stopped) spans.push(spanOf(places, kind, node, since.get(node)!, null));
  return spans;
};

/** Returns the intervals in which nodes are partitioned. One heal ends all open partitions. */
const partitionSpans = (places: Places, initialNodes: readonly string[]): readonly Span[] => {
  const spans: Span[] = [];
  let open: { kind: "cut-off" | "one-way"; side: readonly string[]; since: number }[] = [
    { kind: "cut-off", side: initialNodes, since: 0 },
  ];
  const close = (until: number | null): void => {
    for (const { kind, side, since } of open)
      for (const node of side) spans.push(spanOf(places, kind, node, since, until));
    open = [];
  };
  for (const { number, step } of places.rows) {
    if (step === null) continue;
    if (step.action === "heal") close(number);
    if (step.action === "partition" || step.action === "one-way")
      open.push({
        kind: step.action === "partition" ? "cut-off" : "one-way",
        side: step.side,
        since: number,
      });
  }

  close(null);
  return spans;
};

const spanOf = (
  places: Places,
  kind: Span["kind"],
  node: string,
  since: number,
  until: number | null,
): Span => ({
  kind,
  node,
  x: xOf(node, places),
  width: kind === "down" || kind === "paused" ? Math.min(22, places.gap * 0.4) : places.gap,
  top: since === 0 ? 0 : places.rows[since]!.y,
  bottom: until === null ? places.height : places.rows[until]!.y,
  step: since,
});
