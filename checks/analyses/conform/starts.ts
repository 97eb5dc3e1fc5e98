/** Compares the initial states and messages of implementation and model. */
import type { Adapter } from "../../../impl/adapter.ts";
import { replayerOf } from "../../engine/states/path-replayer.ts";
import { pathFrom } from "../../engine/states/path.ts";
import { startFrom } from "../../engine/states/starts.ts";
import { tablesOf } from "../../engine/states/tables.ts";
import { initialOutcomes } from "../../model/initial.ts";
import type { Instance } from "../../model/instance.ts";
import { Comparer } from "./comparer.ts";
import { differenceOf } from "./difference.ts";
import { TestCaseRunner } from "./test-case-runner.ts";
import type { Difference } from "../../results/conform-report.ts";
import { sourcesOf } from "./sources.ts";

/**
 * Tests every initial state of every node. Returns the first difference from the model, or null.
 */
export const startDifference = (instance: Instance, adapter: Adapter): Difference | null => {
  const sources = sourcesOf(instance);
  const comparer = new Comparer(sources, adapter);
  const runner = new TestCaseRunner(sources, comparer);
  const outcomes = initialOutcomes(instance);
  const compared = instance.nodes.filter((one) => comparer.isCompared(one) && !one.startsDown);
  for (const node of compared)
    for (const outcome of outcomes[node.index]!) {
      const found = runner.checkStart(node, outcome);
      if (found === null) continue;
      const chosen = outcomes.map((some, index) => (index === node.index ? outcome : some[0]!));
      return differenceOf(sources, comparer, found, emptyTrace(instance, chosen));
    }
  return null;
};

/**
 * Returns a trace with an initial state and no steps. It lists no traitors, since no lie has been
 * sent yet.
 */
const emptyTrace = (instance: Instance, outcomes: ReturnType<typeof initialOutcomes>[number]) => {
  const tables = tablesOf({ ...instance, traitors: 0, confinement: null }, false);
  return replayerOf(tables, []).traceOf(pathFrom(startFrom(tables, 0, outcomes), 0, []));
};
