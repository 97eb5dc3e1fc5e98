/** Converts the steps of a recorded trace to actions. */
import { MalformedStep, UsageError } from "../../base/errors.ts";
import type { Action } from "../actions.ts";
import type { Instance, Node } from "../../model/instance.ts";
import type { Sent } from "../../results/report.ts";
import { fromJson } from "../../model/schema/json.ts";
import { toJson } from "../../model/schema/to-json.ts";
import { messageOf } from "./counterexample.ts";
import type { Interpreter } from "../interpreter/interpreter.ts";
import type { RecordedMessage, RecordedStep } from "./recorded.ts";
import { nodeNamed, readMessage } from "./trace-parts.ts";
import { Impossible, type World } from "../interpreter/world.ts";

/**
 * Converts a recorded step to an action, without checking that the action is enabled.
 * @throws UsageError for names or values unknown to the model.
 */
export const actionOf = (interpreter: Interpreter, world: World, step: RecordedStep): Action => {
  const { instance } = interpreter;
  const kind = step.action;
  switch (kind) {
    case "turn":
      throw new MalformedStep("a turn, but the model does not run in rounds");
    case "heal":
      return { kind, node: -1, subject: 0 };
    case "partition":
    case "one-way":
      return { kind, node: -1, subject: partitionOf(instance, step) };
    case "joint":
      return jointOf(instance, step);
    case "crash":
    case "power-loss":
      return { kind, node: nodeNamed(instance, step.node).index, subject: 0 };
    case "restart":
      return restartOf(interpreter, world, step);
    case "deliver":
    case "discard":
    case "timer":
    case "request":
    case "suspect":
    case "drop":
    case "duplicate":
      return eventOf(interpreter, world, step);
  }
};

const INPUTS: ReadonlySet<string> = new Set(["timer", "request", "suspect"]);

const eventOf = (interpreter: Interpreter, world: World, step: RecordedStep): Action => {
  const node = nodeNamed(interpreter.instance, step.node);
  const { message = null, unsent = null } = step;
  const senderOf = interpreter.envelopes.sender;
  if (message === null) throw new MalformedStep(`a ${step.action} without a message`);
  const subject = INPUTS.has(step.action)
    ? inputOf(interpreter.instance, node, step.action, message)
    : envelopeOf(interpreter, node, step.from, message);
  const isOfTraitor = step.action === "deliver" && world.traitors.includes(senderOf(subject));
  const said = step.lie === false ? "truth" : "lie";
  const action: Action = {
    kind: step.action,
    node: node.index,
    subject,
    ...(isOfTraitor && { said }),
  };
  return unsent === null
    ? action
    : { ...action, leaving: leavingOf(interpreter, world, action, step) };
};

const inputOf = (
  { setting }: Instance,
  { id, inputs }: Node,
  action: Action["kind"],
  { tag, payload = {} }: RecordedMessage,
): number => {
  const kind = action === "suspect" ? "timer" : action;
  const found = inputs.findIndex((input) => {
    if (input.kind !== kind || input.tag !== tag) return false;
    const encoded = input.fields.encode(fromJson(input.shape, setting.everyone, payload)).join();
    return input.fields.encode(input.payload).join() === encoded;
  });
  if (found < 0) throw new UsageError(`${id} has no ${kind} ${tag} with these fields`);
  return found;
};

const envelopeOf = (
  { instance, envelopes }: Interpreter,
  node: Node,
  from: RecordedStep["from"],
  message: RecordedMessage,
): number => {
  const sender = nodeNamed(instance, from);
  const { tag, payload } = readMessage(instance, node, message);
  return envelopes.intern(sender.index, node.index, tag, payload);
};

/** Returns the bit mask of the messages that were recorded as sent before a mid-step crash. */
const leavingOf = (
  interpreter: Interpreter,
  world: World,
  action: Action,
  { sends = [], unsent }: RecordedStep,
): number => {
  const all = interpreter.take(world, action).sends.map((one) => sentText(interpreter, one));
  if (all.length > MAX_SENDS) throw new UsageError(`it sends ${all.length} messages, too many`);
  const [left, kept] = [sends.map(textOf).join(), (unsent ?? []).map(textOf).join()];
  for (let leaving = 0; leaving < 2 ** all.length; leaving++) {
    const leaves = (_: string, at: number): boolean => (leaving & (1 << at)) !== 0;
    const rest = all.filter((text, at) => !leaves(text, at));
    if (all.filter(leaves).join() === left && rest.join() === kept) return leaving;
  }
  throw new UsageError("its sent and unsent messages do not match those of its rule");
};

const textOf = ({ to, tag, payload }: Sent): string => JSON.stringify([to, tag, payload]);

/**
 * Finds the restart that yields the recorded state and messages. If none does, the model has
 * changed, and the first restart is used.
 */
const restartOf = (interpreter: Interpreter, world: World, step: RecordedStep): Action => {
  const node = nodeNamed(interpreter.instance, step.node);
  const restarts = node.inputs.flatMap(({ kind }, subject) =>
    kind === "restart" ? [subject] : [],
  );
  const actions = restarts.map((subject): Action => ({
    kind: "restart",
    node: node.index,
    subject,
  }));
  const recorded = [JSON.stringify(step.state ?? null), ...(step.sends ?? []).map(textOf)].join();
  const found = actions.find((action) => restarted(interpreter, world, action) === recorded);
  const chosen = found ?? actions[0];
  if (chosen === undefined) throw new UsageError(`${node.id} cannot restart`);
  return chosen;
};

/** Returns the state and messages after a restart, as text; null if the restart is not enabled. */
const restarted = (interpreter: Interpreter, world: World, action: Action): string | null => {
  try {
    const { world: after, sends } = interpreter.take(world, action);
    const state = JSON.stringify(toJson(after.states[action.node]));
    return [state, ...sends.map((envelope) => sentText(interpreter, envelope))].join();
  } catch (error) {
    if (error instanceof Impossible) return null;
    throw error;
  }
};

const sentText = (interpreter: Interpreter, envelope: number): string => {
  const { to, tag, payload } = messageOf(interpreter, envelope);
  return textOf({ to, tag, payload });
};

/**
 * The maximum number of messages that a step may send for a crash in mid-step to be explored, since
 * every subset of them is tried.
 */
const MAX_SENDS = 16;

const partitionOf = (
  { partitions, nodes }: Instance,
  { action, side = [] }: RecordedStep,
): number => {
  const found = partitions.findIndex(
    (partition) =>
      partition.kind === action && partition.side.map((at) => nodes[at]!.id).join() === side.join(),
  );
  if (found < 0) throw new UsageError(`the scenario has no ${action} of ${side.join(", ")}`);
  return found;
};

const jointOf = (instance: Instance, { node, message, partners = [] }: RecordedStep): Action => {
  const { index } = nodeNamed(instance, node);
  const others = partners.map((partner) => nodeNamed(instance, partner.node).index).join();
  const fields = JSON.stringify(message?.payload ?? {});
  const subject = instance.joint.findIndex(
    (step) =>
      step.tag === message?.tag &&
      step.node === index &&
      step.partners.join() === others &&
      JSON.stringify(toJson(step.payload)) === fields,
  );
  if (subject < 0) throw new UsageError(`there is no such joint step of ${node ?? "nobody"}`);
  return { kind: "joint", node: index, subject };
};
