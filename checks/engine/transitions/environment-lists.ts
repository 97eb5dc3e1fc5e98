/**
 * Writes the transitions that belong to no single node: multi-node steps, partitions, heals, breaks
 * of connections, and time.
 */
import type { JointStep } from "../../model/instance/joint-steps.ts";
import { actionOf, driftOf } from "../../semantics/actions.ts";
import type { Environment, Gate } from "../memos/environment.ts";
import { FORBIDDEN } from "../memos/gate-memo.ts";
import type { MemoSources } from "../memos/sources.ts";
import type { ListWriter } from "./list-writer.ts";

/**
 * Returns the id of a multi-node step's guard: its links are connected, none of its nodes is
 * paused, and its budget is not exhausted.
 */
export const jointGate = (environment: Environment, { links, nodes, budget }: JointStep): number =>
  environment.gate({ open: links, running: nodes, ...(budget >= 0 && { spends: [budget] }) });

/**
 * Appends to a transition list the actions that belong to no single node: multi-node steps,
 * partitions, heals, broken connections and time. Skips those that the remaining budgets or the
 * partitioned links in `environmentId` rule out.
 */
export const writeEnvironment = (
  { instance, environment }: MemoSources,
  writer: ListWriter,
  environmentId: number,
): void => {
  const { joint, partitions, connections, time, budgets, nodes } = instance;
  const write = (action: number, gate: Gate): void => {
    const next = environment.pass(environmentId, environment.gate(gate));
    if (next !== FORBIDDEN) writer.write(action, next);
  };
  const writeGlobal = (action: number, ...spends: readonly number[]): void => {
    const gate = environment.gate({ spends });
    if (environment.isOpen(environmentId, gate)) writer.writeGlobal(action, gate);
  };

  for (const [index, step] of joint.entries()) {
    const gate = jointGate(environment, step);
    if (environment.isOpen(environmentId, gate)) writer.writeJoint(actionOf("joint", index), gate);
  }

  for (const [index, { kind, links, budget }] of partitions.entries())
    write(actionOf(kind, index), { spends: [budget], cuts: links });
  if (partitions.length > 0) write(actionOf("heal", 0), { heals: true });
  for (const [index, { budget }] of connections.entries())
    if (budget >= 0) writeGlobal(actionOf("disconnect", index), budget);

  if (time === null) return;
  const { resolution, scale } = time;
  const longest = instance.timing.regions === true ? resolution : time.longest;
  for (let duration = longest - (longest % resolution); duration > 0; duration -= resolution)
    writeGlobal(actionOf("elapse", duration * scale));
  if (budgets.ofStabilising >= 0) writeGlobal(actionOf("stabilise", 0), budgets.ofStabilising);
  for (const { index, faults } of nodes)
    for (const isSlow of faults.drift < 0 ? [] : [false, true])
      writeGlobal(actionOf("drift", driftOf(index, isSlow)), faults.drift);
};
