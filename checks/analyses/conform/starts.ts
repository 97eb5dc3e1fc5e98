/** Compares how nodes start, before any event. */
import type { Adapter } from "../../../impl/adapter.ts";
import { replayerOf } from "../../engine/states/path-replayer.ts";
import { pathFrom } from "../../engine/states/path.ts";
import { startFrom } from "../../engine/states/starts.ts";
import { tablesOf } from "../../engine/states/tables.ts";
import { initialOutcomes } from "../../model/initial.ts";
import type { Instance } from "../../model/instance.ts";
import { Comparer } from "./comparer.ts";
import { differenceOf } from "./difference.ts";
import { Examiner } from "./examiner.ts";
import type { Difference } from "../../results/conform-report.ts";
import { sourcesOf } from "./sources.ts";

/** Returns the first difference over all starts of all nodes, or null. */
export const startDifference = (instance: Instance, adapter: Adapter): Difference | null => {
  const sources = sourcesOf(instance);
  const comparer = new Comparer(sources, adapter);
  const examiner = new Examiner(sources, comparer);
  const outcomes = initialOutcomes(instance);
  const compared = instance.nodes.filter((one) => comparer.isCompared(one) && !one.startsDown);
  for (const node of compared)
    for (const outcome of outcomes[node.index]!) {
      const found = examiner.askStart(node, outcome);
      if (found === null) continue;
      const chosen = outcomes.map((some, index) => (index === node.index ? outcome : some[0]!));
      return differenceOf(sources, comparer, found, emptyTrace(instance, chosen));
    }
  return null;
};

/** Returns the trace of a start, without steps. It names no traitors, since nobody has lied yet. */
const emptyTrace = (instance: Instance, outcomes: ReturnType<typeof initialOutcomes>[number]) => {
  const tables = tablesOf({ ...instance, traitors: 0 }, false);
  return replayerOf(tables, []).traceOf(pathFrom(startFrom(tables, 0, outcomes), 0, []));
};
