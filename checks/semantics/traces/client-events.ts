/** Finds the calls and answers of clients that each step of a trace records. */
import { ClientEventsId, type RecordedEvent } from "../../../models/language/protocol.ts";
import { isRecord } from "../../base/values.ts";
import { toJson } from "../../model/schema/to-json.ts";
import type { ClientEvent, Json, Step } from "../../results/trace.ts";
import type { Action } from "../actions.ts";
import type { Interpreter } from "../interpreter/interpreter.ts";
import type { ActionResult, World } from "../interpreter/world.ts";

/** @param taken the initial state, followed by the result of each action. */
export const clientEventsIn = (
  interpreter: Interpreter,
  actions: readonly Action[],
  taken: readonly ActionResult[],
): readonly Pick<Step, "clients">[] => {
  const pending = new Map<string, Json>();
  return actions.map((action, at) => {
    const recorded = recordedBy(interpreter, taken[at]!.world, action);
    const clients = recorded.flatMap((one) => withCall(toJson(one) as never, pending));
    return clients.length === 0 ? {} : { clients };
  });
};

/** Repeats an action on a history variable that collects the events. */
const recordedBy = (
  interpreter: Interpreter,
  world: World,
  action: Action,
): readonly RecordedEvent[] => {
  const { history } = world;
  if (!isRecord(history) || !("unexplained" in history || "outdated" in history)) return [];
  const collecting = { ...world, history: { ...history, [ClientEventsId]: [] } };
  const after: { [ClientEventsId]?: RecordedEvent[] } | undefined = interpreter.take(
    collecting,
    action,
  ).world.history;
  return after?.[ClientEventsId] ?? [];
};

/** Names the call that an event ends, and updates each client's pending call. */
const withCall = (one: ClientEvent, pending: Map<string, Json>): readonly ClientEvent[] => {
  const { client, event } = one;
  if (event === "read" || event === "write") return [one];
  const call = pending.get(client);
  if (event === "call") {
    pending.set(client, one.call ?? null);
    return call === undefined ? [one] : [{ client, event: "abandon", call }, one];
  }
  pending.delete(client);
  if (call !== undefined) return [{ ...one, call }];
  // Without a pending call, only an answer means anything: it violates linearizability.
  return event === "answer" ? [one] : [];
};
