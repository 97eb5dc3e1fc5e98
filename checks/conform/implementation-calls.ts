/**
 * Calls into the implementation under test, which may throw or return anything: starts and restarts
 * its nodes, and validates the results.
 */
import type { Adapter, Loss, RunningNode, StartNode } from "../../impl/adapter.ts";
import type { NodeId, Send } from "../../models/language/protocol.ts";
import { OutsideSchema, UsageError } from "../base/errors.ts";
import { callUser, throwLocation } from "../base/host/host.ts";
import { isCompound, detectAndSilencePromise } from "../base/values.ts";
import { firstDifference } from "../model/first-difference.ts";
import type { Node } from "../model/instance.ts";
import { describeValue, print } from "../model/schema/print.ts";

/**
 * Thrown when the implementation throws, or returns a value outside the model's schemas. Reported
 * as a conformance difference.
 */
export class InvalidResult extends Error {
  override readonly name = "InvalidResult";
  readonly field: string | null;
  constructor(message: string, field: string | null) {
    super(message);
    this.field = field;
  }
}

/**
 * Builds the error for asynchronous code whose adapter was not defined with `asyncAdapter`.
 * @param symptom what revealed the mistake, such as "the implementation returns a promise".
 */
export const undeclaredAsyncError = (symptom: string): UsageError =>
  new UsageError(
    `${symptom}: to run it in the simulator, define the adapter as asyncAdapter({ roles }), ` +
      'with asyncAdapter from "strategos/sim"',
  );

export const missingElapseError = (role: string): UsageError =>
  new UsageError(
    `the implementation of role ${role} has no elapse(), and the model gives it a countdown: ` +
      "add elapse(duration), also to the node from restarted(); with adapt(), set unit",
  );

export const sameNodeError = (role: string): UsageError =>
  new UsageError(
    `restarted() of role ${role} returns the node itself, so its durable fields cannot be compared: ` +
      "return a new node that has only what your code wrote to its disk",
  );

/** What the error message calls the code under test, if a call into that code never returns. */
export const IMPLEMENTATION = { rule: "the implementation" };

/**
 * Calls into the implementation under test.
 * @param field the part of the result, such as `state`, that is reported as different if the call
 * throws; null to name no part.
 * @throws InvalidResult if the call throws.
 * @throws UsageError if the call returns a promise.
 */
export const callImplementation = <T>(field: string | null, call: () => T): T => {
  let result: T;
  try {
    result = callUser(call, IMPLEMENTATION);
  } catch (error) {
    if (!Error.isError(error)) throw new InvalidResult(`it throws: ${String(error)}`, field);
    const place = throwLocation(error);
    const where = place === null ? "" : ` (${place})`;
    throw new InvalidResult(`it throws: ${error.message}${where}`, field);
  }

  if (detectAndSilencePromise(result))
    throw undeclaredAsyncError("the implementation returns a promise");
  return result;
};

/**
 * Encodes a state returned by the implementation as canonical bytes.
 * @throws InvalidResult naming the field that violates the schema.
 */
export const encodeState = (node: Node, state: unknown, what: "state" | "durable"): Uint8Array => {
  try {
    return node.state.encode(state);
  } catch (error) {
    if (!(error instanceof OutsideSchema)) throw error;
    const after = what === "durable" ? " after a restart" : "";
    const path = error.path === "" ? what : `${what}.${error.path}`;
    throw new InvalidResult(`its state${after} is outside the schema: ${error.message}`, path);
  }
};

/** Returns a state as rules receive it, with sets and maps in canonical order. */
export const canonicalState = (node: Node, state: unknown, what: "state" | "durable"): object =>
  node.state.decode(encodeState(node, state, what)) as object;

/**
 * Validates the list of outgoing messages that the implementation returned, and converts each
 * message to the `Send` that a rule of the model would return.
 * @throws InvalidResult
 */
export const validateSentMessages = (result: unknown): readonly Send[] => {
  if (!Array.isArray(result))
    throw new InvalidResult(
      `expected a list of sent messages, actual ${describeValue(result)}`,
      "sends",
    );
  return result.length === 0 ? result : Array.from(result, validateSend);
};

/** Validates the form of one outgoing message. Its payload is checked later, against the schema. */
const validateSend = (send: unknown, at: number): Send => {
  const { to, tag, fields, payload } = (isCompound(send) ? send : {}) as Record<string, unknown>;
  const receivers: unknown = typeof to === "string" ? [to] : to;
  if (!Array.isArray(receivers) || typeof tag !== "string")
    throw new InvalidResult(
      `expected { to, tag, fields }, actual ${describeValue(send)}`,
      `sends[${at}]`,
    );
  // Prefer `payload` to `fields`: a reply built as `{ ...event, to, tag, payload }` also carries
  // the `fields` of the request that it answers.
  return { to: receivers, tag, payload: payload ?? fields ?? {} };
};

/** Returns the path of the first difference in each field, such as `state.votes[0]`. */
export const fieldsThatDiffer = (what: string, a: object, b: object): readonly string[] => {
  const left = new Map(Object.entries(a));
  const right = new Map(Object.entries(b));
  const names = new Set([...left.keys(), ...right.keys()]);
  return [...names].flatMap(
    (name) => firstDifference(left.get(name), right.get(name), `${what}.${name}`) ?? [],
  );
};

/**
 * Returns the function that starts a node of a role's implementation. Returns null if the adapter
 * does not implement the role, so that its nodes follow the model's rules.
 */
export const implementationOf = ({ roles }: Adapter, role: string): StartNode | null => {
  const start = roles[role];
  return start === undefined || start === "model" ? null : start;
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
 * @param peers the nodes that the crash disconnects from this node. Each stays disconnected until a
 * `Reconnected` notice arrives.
 * @param field if the restart fails, the report names this as the part that differs from the model.
 * @throws InvalidResult
 */
export const restartNode = (
  running: RunningNode,
  loss: Loss,
  peers: readonly NodeId[],
  field: "durable" | null,
): RunningNode => {
  // Widen the type of `restarted` to pass `peers`. That argument is internal: the adapters that
  // `adapt` builds read it, but users' own adapters do not.
  const node: { readonly restarted?: (loss: Loss, peers: readonly NodeId[]) => unknown } = running;
  const restarted = callImplementation(field, () => node.restarted!(loss, peers));
  if (hasMethods<RunningNode>(restarted, "take", "state", "restarted")) return restarted;
  const actual = isCompound(restarted) ? "an object" : print(restarted);
  throw new InvalidResult(
    `restarted() must return a node with take(), state() and restarted(), but returns ${actual}`,
    field,
  );
};

export const hasMethods = <T>(value: unknown, ...names: (keyof T)[]): value is T =>
  isCompound(value) && names.every((name) => typeof Reflect.get(value, name) === "function");
