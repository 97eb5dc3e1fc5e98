/**
 * Converts the steps of a recorded trace to actions of the interpreter. A recorded step names
 * nodes, messages and payloads, whereas an action refers to them by indices and interned ids.
 */
import { equal } from "../../../models/language/protocol.ts";
import { MalformedStep, unlessThrows, UsageError } from "../../base/errors.ts";
import type { FileCrash } from "../../model/faults/file-crashes.ts";
import { canonicalNodeState, type Instance, type Node } from "../../model/instance.ts";
import { fromJson } from "../../model/schema/json.ts";
import { print } from "../../model/schema/print.ts";
import { toJson } from "../../model/schema/to-json.ts";
import { isFaultOn } from "../../results/faults.ts";
import type { Sent } from "../../results/report.ts";
import { actsOnMessage } from "../../results/constants.ts";
import { driftOf, type Action, withChoice } from "../actions.ts";
import type { Interpreter } from "../interpreter/interpreter.ts";
import { Impossible, type GlobalState } from "../interpreter/world.ts";
import { deliverable } from "../network/inbox.ts";
import { messageOf } from "./counterexample.ts";
import type { RecordedMessage, RecordedStep } from "./recorded.ts";
import { nodeNamed, readMessage } from "./trace-parts.ts";

/**
 * Converts a recorded step to an action, without checking that the action is enabled.
 * @throws UsageError for names or values unknown to the model.
 */
export const actionOfStep = (
  interpreter: Interpreter,
  world: GlobalState,
  step: RecordedStep,
): Action => {
  const { instance } = interpreter;
  const kind = step.action;
  if (kind === "restart") return restartOf(interpreter, world, step);
  if (kind === "timer" || kind === "request" || actsOnMessage(kind) || isFaultOn(kind, "timer"))
    return eventActionOf(interpreter, world, step);
  if (isFaultOn(kind, "sides")) return { kind, node: -1, subject: partitionOf(instance, step) };
  if (isFaultOn(kind, "node") || kind === "resume")
    return { kind, node: nodeNamed(instance, step.node).index, subject: 0 };
  switch (kind) {
    case "turn":
      throw new MalformedStep("a turn, but the model does not run in rounds");
    case "heal":
    case "stabilise":
      return { kind, node: -1, subject: 0 };
    case "elapse":
      if (step.duration === undefined) throw new MalformedStep("an elapse without a duration");
      return { kind, node: -1, subject: step.duration };
    case "drift":
      return driftIn(instance, step);
    case "disconnect":
      return disconnectOf(instance, step);
    case "joint":
      return jointOf(instance, step);
  }
};

const eventActionOf = (
  interpreter: Interpreter,
  world: GlobalState,
  step: RecordedStep,
): Action => {
  const node = nodeNamed(interpreter.instance, step.node);
  const { action: kind, message = null, unsent = null } = step;
  if (message === null) throw new MalformedStep(`a ${kind} without a message`);

  const subject = actsOnMessage(kind)
    ? envelopeOf(interpreter, world, node, step, message)
    : inputOf(interpreter.instance, node, kind, message);
  const isRead = kind === "deliver" || (kind === "discard" && step.lie === true);
  const isOfTraitor = isRead && world.traitors.includes(interpreter.envelopes.sender(subject));
  const said = step.lie === false ? "truth" : "lie";
  const action = withChoice(
    { kind, node: node.index, subject, ...(isOfTraitor && { said }) },
    step.outcome,
  );

  if (step.storeFault !== undefined) return withStoreFault(interpreter, action, step.storeFault);
  if (step.interrupted !== undefined) return fileCrashOf(interpreter, world, [action], step);
  return unsent === null
    ? action
    : { ...action, leaving: leavingOf(interpreter, world, action, step) };
};

/**
 * Adds a recorded store fault, such as a lost reply, to the delivery of a request to the store.
 * @throws Impossible if the scenario does not allow the fault for this type of request.
 */
const withStoreFault = ({ envelopes }: Interpreter, action: Action, wanted: object): Action => {
  if (action.kind !== "deliver") throw new MalformedStep(`a ${action.kind} with a storeFault`);
  const { tag, outcomes } = envelopes.type(action.subject);
  const outcome = outcomes.findIndex(({ fault }) => equal(fault, wanted));
  if (outcome < 0) throw new Impossible(`the scenario allows no ${tag} with ${print(wanted)}`);
  return { ...action, outcome };
};

const inputOf = (
  { setting }: Instance,
  { id, inputs }: Node,
  action: Action["kind"],
  { tag, payload = {} }: RecordedMessage,
): number => {
  const kind = isFaultOn(action, "timer") ? "timer" : action;
  const found = inputs.findIndex((input) => {
    if (input.kind !== kind || input.tag !== tag) return false;
    const encoded = input.fields.encode(fromJson(input.shape, setting.everyone, payload)).join();
    return input.fields.encode(input.payload).join() === encoded;
  });
  if (found < 0) throw new UsageError(`${id} has no ${kind} ${tag} with these fields`);
  return found;
};

/**
 * Finds the message in a node's inbox that a recorded step refers to. The recorded connection and
 * age only select among equal copies. If no copy matches them, as after an edit of the trace or the
 * model, any connection is accepted, and the oldest copy is chosen.
 */
const envelopeOf = (
  { instance, envelopes }: Interpreter,
  { inboxes }: GlobalState,
  node: Node,
  { from, age = 0, late = 0 }: RecordedStep,
  message: RecordedMessage,
): number => {
  const sender = nodeNamed(instance, from);
  const notice = node.receives.findIndex((type) => type.notice === message.tag);
  const { tag, payload } =
    notice < 0 ? readMessage(instance, node, message) : { tag: notice, payload: {} };
  const sent = envelopes.intern(sender.index, node.index, tag, payload);

  const inbox = inboxes[node.index]!;
  const all = deliverable(inbox, envelopes)
    .map((at) => inbox[at]!)
    .filter((envelope) => envelopes.aged(envelope, 0) === sent);
  const onConnection = all.filter((envelope) => envelopes.late(envelope) === late);
  const copies = (onConnection.length > 0 ? onConnection : all).toSorted(
    (a, b) => envelopes.age(b) - envelopes.age(a),
  );
  return copies.find((envelope) => envelopes.age(envelope) === age) ?? copies[0] ?? sent;
};

/** Returns the bit mask of the messages that were recorded as sent before a mid-step crash. */
const leavingOf = (
  interpreter: Interpreter,
  world: GlobalState,
  action: Action,
  { sends = [], unsent }: RecordedStep,
): number => {
  const all = interpreter
    .take(world, action)
    .sends.map((envelope) => sentText(interpreter, envelope));
  if (all.length > MAX_SENDS) throw new UsageError(`it sends ${all.length} messages, too many`);

  const recordedSent = sends.map(textOf).join();
  const recordedUnsent = (unsent ?? []).map(textOf).join();
  for (let leaving = 0; leaving < 2 ** all.length; leaving++) {
    const isSent = (_: string, at: number): boolean => (leaving & (1 << at)) !== 0;
    const rest = all.filter((text, at) => !isSent(text, at));
    if (all.filter(isSent).join() === recordedSent && rest.join() === recordedUnsent)
      return leaving;
  }
  throw new UsageError("its sent and unsent messages do not match those of its rule");
};

/**
 * Reconstructs a saved trace step in which a node crashed between two file system calls. Tries
 * every crash point of each candidate in `actions`, and returns the first that leaves the node in
 * the saved state.
 */
const fileCrashOf = (
  interpreter: Interpreter,
  world: GlobalState,
  actions: readonly Action[],
  { interrupted, state, node: id }: RecordedStep,
): Action => {
  const node = nodeNamed(interpreter.instance, id);
  if (state === undefined) throw new MalformedStep("an interrupted step without a state");

  const isRecorded = (crash: FileCrash): boolean =>
    crash.fault === interrupted?.fault &&
    equal(toJson(canonicalNodeState(node, crash.state)), state);
  for (const action of actions) {
    const fileCrash = interpreter.rules.fileCrashes(world, action).findIndex(isRecorded);
    if (fileCrash >= 0) return { ...action, leaving: 0, fileCrash };
  }
  throw new Impossible(`no crash between its file calls leaves ${node.id} in the recorded state`);
};

const textOf = ({ to, tag, payload }: Sent): string => JSON.stringify([to, tag, payload]);

/**
 * Finds the restart that yields the recorded state and messages. If none does, the model has
 * changed, and the first restart is used.
 */
const restartOf = (interpreter: Interpreter, world: GlobalState, step: RecordedStep): Action => {
  const node = nodeNamed(interpreter.instance, step.node);
  const actions = node.inputs.flatMap(({ kind }, subject): readonly Action[] =>
    kind === "restart" ? [withChoice({ kind, node: node.index, subject }, step.outcome)] : [],
  );
  if (step.interrupted !== undefined) return fileCrashOf(interpreter, world, actions, step);

  const recorded = [JSON.stringify(step.state ?? null), ...(step.sends ?? []).map(textOf)].join();
  const found = actions.find(
    (action) => restartResultText(interpreter, world, action) === recorded,
  );
  const chosen = found ?? actions[0];
  if (chosen === undefined) throw new UsageError(`${node.id} cannot restart`);
  return chosen;
};

/** Returns the state and messages after a restart, as text; null if the restart is not enabled. */
const restartResultText = (
  interpreter: Interpreter,
  world: GlobalState,
  action: Action,
): string | null => {
  const taken = unlessThrows(Impossible, () => interpreter.take(world, action));
  if (taken === null) return null;
  const state = JSON.stringify(toJson(taken.world.states[action.node]));
  return [state, ...taken.sends.map((envelope) => sentText(interpreter, envelope))].join();
};

const sentText = (interpreter: Interpreter, envelope: number): string =>
  textOf(messageOf(interpreter, envelope));

/**
 * The maximum number of messages that a step may send for a crash in mid-step to be explored, since
 * every subset of them is tried.
 */
export const MAX_SENDS = 16;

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

const driftIn = (instance: Instance, { node, drift }: RecordedStep): Action => {
  const { index } = nodeNamed(instance, node);
  if (drift === undefined) throw new MalformedStep("a drift without its amount");
  const unit = instance.time?.resolution ?? 1;
  if (Math.abs(drift) !== unit) throw new UsageError(`a clock drifts by ${unit} or -${unit}`);
  return { kind: "drift", node: index, subject: driftOf(index, drift < 0) };
};

/**
 * Converts a `disconnect` step of a saved trace to the action that breaks the connection between
 * `node` and its partner. If each of the two has its own budget of disconnects, the action uses the
 * budget of `node`.
 */
const disconnectOf = (instance: Instance, { node, partners = [] }: RecordedStep): Action => {
  const names = [node, ...partners.map((partner) => partner.node)];
  if (names.length !== 2 || names[0] === names[1])
    throw new MalformedStep("a disconnect needs one partner: the other end of the connection");

  const ends = names.map((name) => nodeNamed(instance, name).index);
  for (const order of [ends, ends.toReversed()]) {
    const subject = instance.connections.findIndex(
      (connection) => connection.ends.join() === order.join(),
    );
    if (subject >= 0) return { kind: "disconnect", node: order[0]!, subject };
  }
  throw new Impossible(`the scenario has no budget to disconnect ${names.join(" and ")}`);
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
