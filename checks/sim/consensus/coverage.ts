/** Says what a consensus test has left unchecked, so that its pass claims no more than it earned. */
import { faultsOf } from "../kernel/faults.ts";
import type { Run } from "../kernel/interfaces.ts";
import type { ObservedNode } from "../world/consensus-state.ts";
import type { ContractSettings } from "./settings.ts";

/** Records the assumptions that follow from the options, at the end of a run. */
export const assumeSettings = (
  run: Run,
  { twins, links, storage, progress }: ContractSettings,
  nodes: readonly ObservedNode[],
): void => {
  const { budgets } = faultsOf(run);
  if (twins > 0) run.assume({ kind: "twins" }, "pass");
  if (links === "ordered" || links === "reliable")
    run.assume({ kind: "ordered-links", isLossless: links === "reliable" }, "pass");
  if (storage === "none" && !budgets.covers("restart", nodes[0]!.name))
    run.assume({ kind: "crash-stop" }, "pass");
  if (storage === "state") run.assume({ kind: "durable-state-machine" });
  if (progress !== "all")
    run.assume({ kind: "weak-progress", isChecked: progress === "some" }, "pass");
  if (
    nodes.some(({ name, machine }) => machine.disk !== null && !budgets.covers("powerLoss", name))
  )
    run.assume({ kind: "no-power-loss" }, "pass");
};

/** The optional features of a replicated log, by the kind of mark that shows their use. */
const FEATURES = {
  election: "leaders",
  acknowledgement: "replies to clients",
  read: "reads",
  restore: "restored snapshots",
  membership: "membership changes",
};

export const untestedFeatures = (marks: ReadonlyMap<string, number>): string[] =>
  Object.entries(FEATURES).flatMap(([kind, feature]) => (marks.get(kind) ? [] : feature));
