/** Builds the reported trace of a path by replaying the path in the reference interpreter. */
import {
  ClientEventsId,
  equal,
  type Outcome,
  type RecordedEvent,
} from "../../../models/language/protocol.ts";
import { InvalidModel } from "../../base/errors.ts";
import { locateRules } from "../../base/host/host.ts";
import { isRecord } from "../../base/values.ts";
import { initialOutcomes } from "../../model/initial.ts";
import type { Instance } from "../../model/instance.ts";
import { arrayKindsOf } from "../../model/schema/arrays.ts";
import { sameJson, toJson } from "../../model/schema/to-json.ts";
import { strikes } from "../../results/faults.ts";
import { actsOnMessage } from "../../results/constants.ts";
import type { ClientEvent, Counterexample, Json, Message, Step } from "../../results/trace.ts";
import { type Action, isFault, isSlowDrift } from "../actions.ts";
import type { Interpreter } from "../interpreter/interpreter.ts";
import { type ActionResult, inFlight, NotEnabled, type GlobalState } from "../interpreter/world.ts";
import { earlierInQueue } from "../network/inbox.ts";
import { VoteGroups } from "../network/votes.ts";
import type { Replayer } from "./replayer.ts";
import { vanishedIn } from "./vanished.ts";

/** An initial state and a sequence of actions, as plain values instead of packed states. */
export interface PlainPath {
  /** Each node's initial state and messages; arbitrary for a traitor without a state. */
  readonly outcomes: readonly Outcome<object>[];
  /** The node indices of the traitors, ascending. */
  readonly traitors: readonly number[];
  readonly actions: readonly Action[];
}

/**
 * Replays a path. Returns the initial global state, followed by the result of each action.
 * @throws InvalidModel if an action is not enabled, which means that a rule is nondeterministic.
 */
export const followPath = (
  interpreter: Interpreter,
  { outcomes, actions, traitors }: PlainPath,
): readonly ActionResult[] => {
  let taken: ActionResult = { world: interpreter.start(outcomes, traitors), sends: [], unsent: [] };
  return [
    taken,
    ...actions.map((action) => (taken = repeatAction(interpreter, taken.world, action))),
  ];
};

const repeatAction = (
  interpreter: Interpreter,
  world: GlobalState,
  action: Action,
): ActionResult => {
  try {
    return interpreter.take(world, action);
  } catch (error) {
    if (!(error instanceof NotEnabled)) throw error;
    const message = `it is not deterministic: when the trace was run again, ${error.message}`;
    throw new InvalidModel(message, { rule: error.rule });
  }
};

/**
 * Returns a replayer for action sequences. Its traces are marked `minimal`, since BFS finds
 * shortest paths.
 */
export const actionReplayer = (interpreter: Interpreter): Replayer<PlainPath> => ({
  traceOf: (path) => traceOf(interpreter, path),
  snapshots: (path) =>
    followPath(interpreter, path).map(({ world }) => interpreter.snapshot(world)),
});

/** Returns the trace of a path, whether or not it violates a property. */
export const traceOf = (interpreter: Interpreter, path: PlainPath): Counterexample => {
  const taken = followPath(interpreter, path);
  const fired = path.actions.map((action) => firedBy(interpreter, action));
  const places = locateRules(fired.map((event) => event?.written ?? {}));
  const clientEvents = clientEventsIn(interpreter, path.actions, taken);
  const steps = path.actions.map((action, at) => ({
    ...stepOf(interpreter, action, taken[at + 1]!),
    ...timeIn(interpreter, action, taken[at]!.world, taken[at + 1]!.world),
    ...lostBy(interpreter, action, taken[at]!.world),
    ...countedBefore(interpreter, action, taken[at]!.world),
    ...vanishedBy(interpreter, path, taken, at),
    ...clientEvents[at],
    rule: (fired[at]?.written ?? null) === null ? null : fired[at]!.name,
    section: fired[at]?.written?.section ?? null,
    source: (fired[at]?.written ?? null) === null ? null : (places[at] ?? null),
  }));
  const initial = statesByNode(interpreter.instance, taken[0]!.world.states);
  return {
    length: steps.length,
    lies: path.actions.filter(({ said }) => said === "lie").length,
    faults: path.actions.filter(isFault).length,
    traitors: path.traitors.map((index) => interpreter.instance.nodes[index]!.id),
    minimal: true,
    initial,
    ...chosenIn(interpreter.instance, initial, path.traitors),
    ...downIn(interpreter.instance, taken[0]!.world),
    ...apartIn(interpreter.instance),
    ...withoutIn(interpreter.instance),
    ...timingIn(interpreter.instance),
    arrays: arraysOf(interpreter.instance),
    sent: sentIn(interpreter, taken[0]!.world),
    steps,
    pending: pendingIn(interpreter, path, taken.at(-1)!.world),
    ...noticesIn(interpreter, taken.at(-1)!.world),
    path: null,
    why: null,
  };
};

export const arraysOf = ({ nodes }: Instance): NonNullable<Counterexample["arrays"]> =>
  Object.fromEntries(nodes.map(({ id, shape }) => [id, arrayKindsOf(shape)]));

export const statesByNode = (
  { nodes }: Instance,
  states: readonly object[],
): Counterexample["initial"] =>
  Object.fromEntries(nodes.map(({ id, index }) => [id, toJson(states[index])]));

const downIn = ({ nodes }: Instance, { up }: GlobalState): Pick<Counterexample, "down"> => {
  const down = nodes.flatMap(({ id, index }) => (up[index]! ? [] : [id]));
  return down.length === 0 ? {} : { down };
};

const apartIn = ({ nodes, apart }: Instance): Pick<Counterexample, "apart"> =>
  apart.side.length === 0 ? {} : { apart: apart.side.map((index) => nodes[index]!.id) };

/** Returns what a replay must know of how time passes, beyond the scenario. */
export const timingIn = (instance: Instance): Pick<Counterexample, "timing"> => {
  const { isLast: _, ...timing } = instance.timing;
  return Object.keys(timing).length === 0 ? {} : { timing };
};

/**
 * Returns the disabled reductions to record in a trace. Symmetry is omitted, since it changes no
 * action.
 */
export const withoutIn = (instance: Instance): Pick<Counterexample, "without"> => {
  const without = instance.without.filter((name) => name !== "symmetric");
  return without.length === 0 ? {} : { without };
};

export const sentIn = (interpreter: Interpreter, world: GlobalState): Counterexample["sent"] =>
  inFlight(world, interpreter.envelopes).map((envelope) => messageOf(interpreter, envelope));

const noticesIn = (
  interpreter: Interpreter,
  world: GlobalState,
): Pick<Counterexample, "notices"> => {
  const { envelopes } = interpreter;
  const notices = inFlight(world, envelopes).filter(envelopes.isNotice);
  return notices.length === 0 ? {} : { notices: notices.map((one) => messageOf(interpreter, one)) };
};

/**
 * Returns the messages in flight at the end of a path. A `set` network never removes messages, so
 * only its undelivered messages are listed.
 */
const pendingIn = (
  interpreter: Interpreter,
  { actions }: PlainPath,
  world: GlobalState,
): readonly Message[] => {
  const { envelopes } = interpreter;
  const arrived = new Set([...deliveredBy(actions)].map((one) => envelopes.aged(one, 0)));
  return inFlight(world, envelopes)
    .filter((envelope) => !envelopes.isNotice(envelope))
    .filter(
      (envelope) => envelopes.kind(envelope) !== "set" || !arrived.has(envelopes.aged(envelope, 0)),
    )
    .map((envelope) => messageOf(interpreter, envelope));
};

const deliveredBy = (actions: readonly Action[]): ReadonlySet<number> =>
  new Set(actions.flatMap((one) => (one.kind === "deliver" ? [one.subject] : [])));

/**
 * Returns the messages that vanish from the network as a side effect of a path's action at index
 * `at`.
 * @param taken the results of replaying the path with `follow`.
 */
const vanishedBy = (
  interpreter: Interpreter,
  { actions }: PlainPath,
  taken: readonly ActionResult[],
  at: number,
): Pick<Step, "vanished"> => {
  const delivered = deliveredBy(actions.slice(0, at));
  const situation = { action: actions[at]!, before: taken[at]!.world, delivered };
  const vanished = vanishedIn(interpreter, situation, taken[at + 1]!).map(
    ({ envelope, reason }) => ({ ...messageOf(interpreter, envelope), reason }),
  );
  return vanished.length === 0 ? {} : { vanished };
};

type Interned = Pick<Interpreter, "instance" | "envelopes">;

/** Converts an interned message to the format used in reports. */
export const messageOf = ({ instance, envelopes }: Interned, envelope: number): Message => {
  const { id, receives } = instance.nodes[envelopes.receiver(envelope)]!;
  const { tag } = receives[envelopes.tag(envelope)]!;
  const from = instance.nodes[envelopes.sender(envelope)]!.id;
  return { from, to: id, tag, payload: toJson(envelopes.payload(envelope)) };
};

/** Returns the message or input that an action refers to, with its rule; null if there is none. */
export const eventOf = ({ instance, envelopes }: Interned, action: Action): Event | null => {
  const { kind, node, subject } = action;
  if (kind === "joint") {
    const { tag, name, rule, payload } = instance.joint[subject]!;
    return { tag, name, written: rule, payload };
  }
  if (kind === "timer" || kind === "request" || kind === "restart" || strikes(kind, "timer"))
    return instance.nodes[node]!.inputs[subject]!;
  if (!actsOnMessage(kind)) return null;
  const { tag, name, rule, notice } = envelopes.type(subject);
  const isIgnored = notice !== null && !hasWrittenRule(instance, node, tag);
  return {
    tag,
    name,
    written: isIgnored ? null : rule,
    payload: envelopes.payload(subject) as object,
  };
};

const hasWrittenRule = ({ model, bug, nodes }: Instance, node: number, tag: string): boolean => {
  const { role } = nodes[node]!;
  return (bug?.rules?.[role]?.[tag] ?? model.rules[role]?.[tag]) !== undefined;
};

/** The event whose rule an action fires; null if it fires none. */
export const firedBy = (interned: Interned, action: Action): Event | null =>
  actsOnMessage(action.kind) && action.kind !== "deliver" ? null : eventOf(interned, action);

interface Event {
  readonly tag: string;
  readonly name: string;
  readonly written: (object & { readonly section?: string }) | null;
  readonly payload: object;
}

const stepOf = (
  interpreter: Interpreter,
  action: Action,
  { world, sends, unsent, interrupted }: ActionResult,
): Omit<Step, "rule" | "section" | "source"> => {
  const { instance, envelopes } = interpreter;
  const { nodes } = instance;
  const { kind, node, subject, leaving } = action;
  const event = eventOf(interpreter, action);
  const idOf = (index: number): string => nodes[index]!.id;
  const partners =
    kind === "joint"
      ? instance.joint[subject]!.partners
      : kind === "disconnect"
        ? instance.connections[subject]!.ends.slice(1)
        : [];
  return {
    action: kind,
    node: node < 0 ? null : idOf(node),
    from: actsOnMessage(kind) ? idOf(envelopes.sender(subject)) : null,
    message: event === null ? null : { tag: event.tag, payload: toJson(event.payload) },
    ...(actsOnMessage(kind) && envelopes.isNotice(subject) && { notice: true }),
    ...(actsOnMessage(kind) && lateOf(interpreter, subject)),
    lie: action.said === "lie",
    round: null,
    reads: [],
    state: node < 0 ? null : toJson(world.states[node]),
    sends: sends.map((envelope) => sentAs(interpreter, envelope)),
    unsent: leaving === undefined ? null : unsent.map((envelope) => sentAs(interpreter, envelope)),
    ...(interrupted && { interrupted }),
    side: strikes(kind, "sides") ? instance.partitions[subject]!.side.map(idOf) : [],
    partners: partners.map((at) => ({ node: idOf(at), state: toJson(world.states[at]) })),
  };
};

/** Returns the broken connection of a message, unless it goes without saying. */
export const lateOf = ({ envelopes }: Interned, envelope: number): Pick<Step, "late"> => {
  const late = envelopes.late(envelope);
  return late > (envelopes.notice(envelope) === "Disconnected" ? 1 : 0) ? { late } : {};
};

/** Returns how a step changes clocks, or how old its message is. */
const timeIn = (
  { instance, envelopes }: Interpreter,
  { kind, node, subject }: Action,
  before: GlobalState,
  { states }: GlobalState,
): Partial<Step> => {
  if (actsOnMessage(kind))
    return envelopes.age(subject) === 0 ? {} : { age: envelopes.age(subject) };
  if (kind !== "elapse" && kind !== "drift") return {};
  const partners = instance.nodes
    .filter(({ index }) => index !== node && !equal(states[index], before.states[index]))
    .map(({ id, index }) => ({ node: id, state: toJson(states[index]) }));
  if (kind === "elapse") return { partners, duration: subject };
  const unit = instance.time!.resolution;
  return isSlowDrift(subject) ? { partners, duration: unit, drift: -unit } : { drift: unit };
};

/** Returns the messages that are lost because a delivery overtakes them in a lossy FIFO queue. */
const lostBy = (
  { instance, envelopes }: Interpreter,
  { kind, node, subject }: Action,
  { inboxes }: GlobalState,
): Pick<Step, "lost"> => {
  if (kind !== "deliver" || !envelopes.isLossy) return {};
  const inbox = inboxes[node]!;
  const place = inbox.indexOf(subject);
  // A traitor's message is in no queue, so it overtakes nothing.
  if (place < 0) return {};
  const lost = earlierInQueue(inbox, place, envelopes).map((envelope) =>
    sentContents({ instance, envelopes }, envelope),
  );
  return lost.length === 0 ? {} : { lost };
};

/** For a step that counts several votes at once, returns those counted before the delivered one. */
const countedBefore = (
  { instance, envelopes }: Interpreter,
  { kind, node, subject }: Action,
  { inboxes, traitors }: GlobalState,
): Pick<Step, "counted"> => {
  if (kind !== "deliver" || instance.nodes[node]!.receives[envelopes.tag(subject)]!.votes === null)
    return {};
  const voteGroups = new VoteGroups(instance, envelopes);
  const votes = voteGroups.matching(subject, inboxes[node]!, traitors);
  const counted = voteGroups.before(votes, subject).map(({ by }) => by);
  return counted.length === 0 ? {} : { counted };
};

export const sentAs = (interned: Interned, envelope: number): Step["sends"][number] => {
  const { to, tag, payload } = messageOf(interned, envelope);
  return { to, tag, payload };
};

export const sentContents = (
  interned: Interned,
  envelope: number,
): Pick<Message, "tag" | "payload"> => {
  const { tag, payload } = messageOf(interned, envelope);
  return { tag, payload };
};

// Finds the calls and answers of clients that each step of a trace records.

/** @param taken the initial state, followed by the result of each action. */
const clientEventsIn = (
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
  world: GlobalState,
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

// Reports which initial state a trace chose, for nodes that have several.

/**
 * Returns, per loyal node, the fields of its initial state that were chosen nondeterministically.
 */
export const chosenIn = (
  instance: Instance,
  initial: Counterexample["initial"],
  traitors: readonly number[],
): Pick<Counterexample, "chosen"> => {
  const chosen = initialOutcomes(instance).flatMap((outcomes, index) => {
    const { id } = instance.nodes[index]!;
    const state = initial[id]!;
    const others = outcomes.map((one) => toJson(one.state)).filter((one) => !sameJson(one, state));
    return others.length === 0 || traitors.includes(index) ? [] : [[id, differing(state, others)]];
  });
  return chosen.length === 0 ? {} : { chosen: Object.fromEntries(chosen) };
};

/**
 * Returns the fields in which a state differs from any of the other states, or the whole state if
 * it differs only by missing fields.
 */
export const differing = (state: Json, others: readonly Json[]): Json => {
  if (!isRecord(state)) return state;
  const fields = Object.entries(state).filter(([name, value]) =>
    others.some((other) => !isRecord(other) || !(name in other) || !sameJson(other[name]!, value)),
  );
  return fields.length === 0 ? state : Object.fromEntries(fields);
};
