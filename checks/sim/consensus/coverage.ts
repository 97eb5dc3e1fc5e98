/** Says what a consensus test has left unchecked, so that its pass claims no more than it earned. */
import { faultsOf } from "../kernel/faults.ts";
import type { Run } from "../kernel/interfaces.ts";
import type { ObservedNode, SearchCoverage } from "../world/consensus-state.ts";
import type { Properties } from "../world/properties.ts";
import type { ContractSettings } from "./settings.ts";
import { ELECTION_SAFETY, EXCLUSIVE_LEADER } from "./violations.ts";

export const NO_LEADER = "no `status` ever reported its node as the leader";

export const activeNodesOf = (nodes: readonly ObservedNode[]): string[] => {
  const applying = nodes.filter(({ isByzantine, hasApplied }) => !isByzantine && hasApplied);
  const sending = nodes.filter(({ isByzantine, hasSent }) => isByzantine && hasSent);
  return [...(applying.length > 1 ? applying : []), ...sending].map(({ name }) => name);
};

/** Lists why a search has tested too little, apart from a log without any commit. */
export const contractVacuity = (
  { contract }: ContractSettings,
  nodes: readonly ObservedNode[],
  { declared, selected }: Properties,
  { marks, activeNodes }: SearchCoverage,
): string[] => {
  const reasons = [];
  const checksLeaders = selected.some(
    ({ name }) => name === ELECTION_SAFETY || name === EXCLUSIVE_LEADER,
  );
  if ((contract === "election" || checksLeaders) && !marks.get("election")) reasons.push(NO_LEADER);
  if (declared.length === 0)
    reasons.push("the election has no property: report a `term`, or set `exclusiveLeader`");

  const applying = nodes.filter(({ name, isByzantine }) => !isByzantine && activeNodes.has(name));
  if (contract === "log" && applying.length < 2)
    reasons.push(
      "no two correct nodes applied a command, so none could disagree: call node.apply on every node",
    );
  for (const { name, isByzantine } of nodes)
    if (isByzantine && !activeNodes.has(name))
      reasons.push(`the twin ${name} never sent a message through node.send or node.call`);
  return reasons;
};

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
