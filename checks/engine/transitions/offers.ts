/** Runs the rules of a node's candidate actions, and writes their transition entries. */
import type { Gate } from "../memos/environment.ts";
import { InvalidModel } from "../../base/errors.ts";
import type { Node } from "../../model/instance.ts";
import type { ListSources, Offer } from "./list-sources.ts";
import type { Entry, ListWriter } from "./list-writer.ts";
import { NONE } from "../../semantics/network/events.ts";

/**
 * Runs a node's rule for an event. If the action has a guard, a rule's error is returned instead of
 * thrown, since the guard may never hold. Errors of the loyal copy that runs in a traitor's place
 * are ignored: it has no action limits, and can reach states that no real node does.
 * @throws InvalidModel if an unguarded rule of a loyal node fails.
 */
export const stepFor = (
  { steps, cells }: ListSources,
  node: Node,
  cell: number,
  event: number,
  gate: Gate | null,
): Pick<Offer, "step" | "error"> => {
  const run = (): number => steps.step(node.index, cells[node.index]!.local(cell), event);
  const isLoyal = cells[node.index]!.isLoyal(cell);
  if (gate === null && isLoyal) return { step: run() };
  const step = attempt(run);
  if (step instanceof InvalidModel && !isLoyal) return { step: NONE };
  return step instanceof InvalidModel ? { step: NONE, error: step } : { step };
};

/** Returns the result of `run`, or the `InvalidModel` error that it throws. */
export const attempt = <T>(run: () => T): T | InvalidModel => {
  try {
    return run();
  } catch (error) {
    if (error instanceof InvalidModel) return error;
    throw error;
  }
};

/**
 * Returns an action's sends, including copies that traitors may forward, and the id of its guarded
 * update of shared state (-1 if none). That update also lets traitors learn signatures sent to
 * them.
 */
export const sending = (
  { environment, cells, coalitions, learning, forwarding }: ListSources,
  { index }: Node,
  cell: number,
  sent: readonly number[],
  gate: Gate | null,
  error?: InvalidModel,
): Pick<Entry, "gate" | "sends"> => {
  const traitors = coalitions[cells[index]!.coalition(cell)]!;
  const sends = forwarding.with(traitors, sent);
  const learns = learning.from(traitors, sent);
  if (learns.length > 0) return { gate: environment.gate({ ...gate, learns }, error), sends };
  return { gate: gate === null ? -1 : environment.gate(gate, error), sends };
};

export const writeOffer = (
  sources: ListSources,
  writer: ListWriter,
  node: Node,
  cell: number,
  { step, action, local, inbox, gate, error }: Offer,
): void => {
  const { steps } = sources;
  const table = sources.cells[node.index]!;
  const sends = step === NONE ? [] : steps.sends(step);
  const after = local ?? (step === NONE ? table.local(cell) : steps.after(step));
  writer.write({
    action,
    next: table.next(cell, after, inbox),
    step,
    ...sending(sources, node, cell, sends, gate, error),
  });
};
