/** Writes the transitions that belong to no single node: multi-node steps, partitions, heals. */
import { FORBIDDEN } from "../memos/environment.ts";
import { actionOf } from "../../semantics/actions.ts";
import type { ListWriter } from "./list-writer.ts";
import type { ListSources } from "./list-sources.ts";

export const writeEnvironment = (
  { instance, environment }: ListSources,
  writer: ListWriter,
  now: number,
): void => {
  for (const [number, { links, budget }] of instance.joint.entries()) {
    const gate = environment.gate({ open: links, ...(budget >= 0 && { spends: [budget] }) });
    if (environment.isOpen(now, gate)) writer.writeJoint(actionOf("joint", number), gate);
  }
  if (instance.partitions.length === 0) return;
  const write = (action: number, next: number): void => {
    if (next !== FORBIDDEN) writer.write(action, next);
  };
  for (const [number, { kind, links, budget }] of instance.partitions.entries()) {
    const gate = environment.gate({ spends: [budget], cuts: links });
    write(actionOf(kind, number), environment.pass(now, gate));
  }
  write(actionOf("heal", 0), environment.pass(now, environment.gate({ heals: true })));
};
