/** Runs the rules behind a cell's possible actions, and writes their list entries. */
import type { Gate } from "../memos/environment.ts";
import { InvalidModel } from "../../base/errors.ts";
import type { Node } from "../../model/instance.ts";
import type { ListSources, Offer } from "./list-sources.ts";
import type { Entry, ListWriter } from "./list-writer.ts";
import { NONE } from "../../semantics/network/events.ts";

/**
 * The step of a node at an event. With a gate, an invalid rule is returned as `error` and not
 * thrown, since the gate may never open. The shadow of a traitor has no limits, and may be where no
 * node ever is: it does nothing there. @throws InvalidModel for a loyal node, without a gate
 */
export const answerTo = (
  { steps, cells }: ListSources,
  node: Node,
  cell: number,
  event: number,
  gate: Gate | null,
): Pick<Offer, "step" | "error"> => {
  const ask = (): number => steps.step(node.index, cells[node.index]!.local(cell), event);
  const isLoyal = cells[node.index]!.isLoyal(cell);
  if (gate === null && isLoyal) return { step: ask() };
  const step = attempt(ask);
  if (step instanceof InvalidModel && !isLoyal) return { step: NONE };
  return step instanceof InvalidModel ? { step: NONE, error: step } : { step };
};

/** The result of `ask`, or the `InvalidModel` that it throws. */
export const attempt = <T>(ask: () => T): T | InvalidModel => {
  try {
    return ask();
  } catch (error) {
    if (error instanceof InvalidModel) return error;
    throw error;
  }
};

/**
 * The parts of an entry that follow from what its action sends: traitors learn what is sent to them
 * through its gate (-1: none), and may forward it.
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
