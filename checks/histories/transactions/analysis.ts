/** Looks for all anomalies of a history, whichever level is checked. */
import { UsageError } from "../../base/errors.ts";
import { findCycles } from "./cycle-anomalies.ts";
import { Dependencies } from "./dependencies.ts";
import type { Findings } from "./finding.ts";
import type { History } from "./history.ts";
import { analyseLists } from "./list-dependencies.ts";
import { analyseRegisters } from "./register-dependencies.ts";
import type { Work } from "./work.ts";

/**
 * @param findings receives anomalies as they are found, so that they outlast a limit.
 * @throws UsageError if the history is empty, or writes a value twice
 */
export function* analyse(history: History, findings: Findings): Work {
  if (history.size === 0) throw new UsageError("no transactions in this history");
  const graph = new Dependencies(history);
  const analyseKeys = history.hasRegisters ? analyseRegisters : analyseLists;
  const { explain, conclude } = yield* analyseKeys(history, graph, findings);
  graph.addProcessOrder();
  graph.addRealTimeOrder();
  yield;
  yield* findCycles(graph, { history, explain, findings });
  conclude?.();
}
