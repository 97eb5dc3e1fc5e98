/** Starts and restarts nodes of the implementation. */
import type { Adapter, Loss, RunningNode, StartNode } from "../../../impl/adapter.ts";
import type { Node } from "../../model/instance.ts";
import { print } from "../../model/schema/print.ts";
import { callImplementation, InvalidResult } from "./call-results.ts";

/** Returns the implementation of a role; null if only the model plays the role. */
export const implementationOf = ({ roles }: Adapter, role: string): StartNode | null => {
  const player = roles[role];
  return player === undefined || player === "model" ? null : player;
};

/**
 * Starts a node of the implementation.
 * @param initial one of the node's initial states in the model; frozen.
 */
export const startNode = (start: StartNode, { context }: Node, initial: object): RunningNode =>
  // The cast is safe: parameters are always a record, although the context's type is wider.
  start(context as Parameters<StartNode>[0], initial);

/**
 * Restarts a node of the implementation, which must have a `restarted` method.
 * @param field the field to report as different if the restart fails.
 * @throws InvalidResult
 */
export const restartNode = (
  running: RunningNode,
  loss: Loss,
  field: "durable" | null,
): RunningNode => {
  const again: unknown = callImplementation(field, () => running.restarted!(loss));
  if (isRunning(again)) return again;
  const actual = typeof again === "object" && again !== null ? "an object" : print(again);
  throw new InvalidResult(
    `restarted() must return a node with take(), state() and restarted(), but returns ${actual}`,
    field,
  );
};

const isRunning = (value: unknown): value is RunningNode =>
  typeof value === "object" &&
  value !== null &&
  "take" in value &&
  typeof value.take === "function" &&
  "state" in value &&
  typeof value.state === "function" &&
  "restarted" in value &&
  typeof value.restarted === "function";
