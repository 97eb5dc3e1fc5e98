/** Starts and restarts nodes of the implementation. */
import type { Adapter, Loss, RunningNode, StartNode } from "../../../impl/adapter.ts";
import type { Node } from "../../model/instance.ts";
import { print } from "../../model/schema/print.ts";
import { called, InvalidAnswer } from "./answers.ts";

/** Returns the implementation of a role; null if the role is left to the model. */
export const playerOf = ({ roles }: Adapter, role: string): StartNode | null => {
  const player = roles[role];
  return player === undefined || player === "model" ? null : player;
};

/**
 * Starts a node.
 * @param initial a state in which the model starts the node; frozen.
 */
export const startNode = (start: StartNode, { context }: Node, initial: object): RunningNode =>
  // The parameters of an instance are always a record, but the type of a context does not say so.
  start(context as Parameters<StartNode>[0], initial);

/**
 * Restarts a node. Requires `restarted`.
 * @param field what to report as different if the restart fails.
 * @throws InvalidAnswer
 */
export const restartNode = (
  running: RunningNode,
  loss: Loss,
  field: "durable" | null,
): RunningNode => {
  const again: unknown = called(field, () => running.restarted!(loss));
  if (isRunning(again)) return again;
  const actual = typeof again === "object" && again !== null ? "an object" : print(again);
  throw new InvalidAnswer(
    `restarted() answers no node with take(), state() and restarted(), but ${actual}`,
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
