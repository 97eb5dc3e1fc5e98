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

export const jointGate = (environment: Environment, { links, nodes, budget }: JointStep): number =>
  environment.gate({ open: links, running: nodes, ...(budget >= 0 && { spends: [budget] }) });

export const writeEnvironment = (
  { instance, environment }: MemoSources,
  writer: ListWriter,
  now: number,
): void => {
  const { joint, partitions, connections, time, budgets, nodes } = instance;
  const write = (action: number, gate: Gate): void => {
    const next = environment.pass(now, environment.gate(gate));
    if (next !== FORBIDDEN) writer.write(action, next);
  };
  const writeGlobal = (action: number, ...spends: readonly number[]): void => {
    const gate = environment.gate({ spends });
    if (environment.isOpen(now, gate)) writer.writeGlobal(action, gate);
  };
  for (const [number, step] of joint.entries()) {
    const gate = jointGate(environment, step);
    if (environment.isOpen(now, gate)) writer.writeJoint(actionOf("joint", number), gate);
  }
  for (const [number, { kind, links, budget }] of partitions.entries())
    write(actionOf(kind, number), { spends: [budget], cuts: links });
  if (partitions.length > 0) write(actionOf("heal", 0), { heals: true });
  for (const [number, { budget }] of connections.entries())
    if (budget >= 0) writeGlobal(actionOf("disconnect", number), budget);
  if (time === null) return;
  const { resolution, scale } = time;
  const longest = instance.timing.regions === true ? resolution : time.longest;
  for (let duration = longest - (longest % resolution); duration > 0; duration -= resolution)
    writeGlobal(actionOf("elapse", duration * scale));
  if (budgets.ofStabilising >= 0)
    write(actionOf("stabilise", 0), { spends: [budgets.ofStabilising] });
  for (const { index, faults } of nodes)
    for (const isSlow of faults.drift < 0 ? [] : [false, true])
      writeGlobal(actionOf("drift", driftOf(index, isSlow)), faults.drift);
};
