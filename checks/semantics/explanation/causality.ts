/**
 * Computes the causal order of a trace: Lamport's happens-before, extended to faults.
 *
 * - A step follows the previous step of its node. A multi-node step belongs to all its nodes.
 * - A delivery, loss or duplication follows the step that sent the message; among equal copies, the
 *   earliest in flight. Initial messages have no cause.
 * - A loss or duplication belongs to no node. It follows the last restart of the receiver, which
 *   must be up. The delivery of a duplicate follows the duplication; in a queue, a delivery also
 *   follows the losses of earlier messages.
 * - A failure detector's timeout follows the peer's crash, the losses of the peer's messages, or
 *   the partition that it detects.
 * - A delivery or multi-node step over a previously partitioned link follows the last heal, even if
 *   the message was sent later. A heal follows the partitions that it ends, and a partition follows
 *   the heal of the links that it cuts again.
 * - A node's step in a synchronous round follows the steps that sent the messages it receives.
 *   Missing messages do not count, or every step would follow the whole previous round. Traitors
 *   take no steps, and their messages have no cause unless messages are signed
 *   (`SignatureSources`).
 * - Time passes only if nothing is due anywhere, so it follows all earlier steps, and all later
 *   steps follow it. The break of a connection lies likewise between the steps of its two ends.
 *   Neither belongs to a node, or tells one node anything about another (`carriesNothing`).
 * - What comes on a broken connection, or is lost on it, follows the crashes and restarts of the peer.
 *
 * Fault budgets, and the absence of a step, are not causes. If either of two steps may be the
 * cause, both are included.
 */
import type { NetworkKind } from "../../../models/language/protocol.ts";
import { isInOrder } from "../../model/instance/network-kinds.ts";
import { strikes } from "../../results/faults.ts";
import type { Counterexample, Read, Step } from "../../results/trace.ts";
import {
  type Ended,
  type Flight,
  type InFlightMessage,
  InFlightMessages,
  NO_ORIGIN,
  PLAIN,
} from "./in-flight.ts";
import { Links } from "./links.ts";
import { isCrashStep } from "./step-effects.ts";

/** Facts about the model and its scenario that the steps of a trace do not contain. */
export interface Circumstances {
  readonly network: (to: string, tag: string) => NetworkKind;
  /**
   * Whether a crash loses the messages in flight to the node, and those sent to it while it is
   * down.
   */
  readonly resetsLinks: boolean;
  /**
   * Whether messages are signed, so that a traitor's messages depend on the signatures it has
   * received.
   */
  readonly areSigned?: boolean;
  /** Returns the nodes whose connections to a node break if it crashes. */
  readonly peersOf?: (node: string) => readonly string[];
  /** Per step, the peer that its failure detector timer suspects; null for other steps. */
  readonly waits: readonly (DetectedPeer | null)[];
}

export interface DetectedPeer {
  readonly peer: string;
  /** Whether the failure detector treats a partitioned link as a crash. */
  readonly detectsPartitions: boolean;
}

/**
 * Defaults for traces without a model: no failure detectors, and each message is delivered at most
 * once.
 */
const UNKNOWN: Circumstances = { network: () => "bag", resetsLinks: false, waits: [] };

export type TraceEvents = Pick<Counterexample, "initial" | "down" | "apart" | "sent" | "steps"> &
  Partial<Pick<Counterexample, "traitors">>;

export interface Causes {
  /** Per step, its direct happens-before predecessors, as ascending 1-based step numbers. */
  readonly predecessors: readonly (readonly number[])[];
  /**
   * Returns the steps that determine a node's final inbox: those that sent the messages still in
   * flight to it, and those that dropped or duplicated a message to it.
   */
  readonly waitingFor: (node: string) => readonly number[];
}

/** Per step, its direct happens-before predecessors, as ascending 1-based step numbers. */
export const predecessorsOf = (
  trace: TraceEvents,
  circumstances: Circumstances = UNKNOWN,
): Causes["predecessors"] => causesOf(trace, circumstances).predecessors;

export const causesOf = (trace: TraceEvents, circumstances: Circumstances): Causes => {
  const { now, predecessors } = replaySteps(trace, circumstances);
  const waitingFor = (node: string): readonly number[] => [
    ...now.inFlight.waitingFor(node),
    ...now.late.waitingFor(node),
    ...(now.lost.get(node)?.map(({ step }) => step) ?? []),
  ];
  return { predecessors, waitingFor };
};

/** Replays the steps of a trace. Returns the direct predecessors of each, and the final state. */
export const replaySteps = (
  trace: TraceEvents,
  circumstances: Circumstances,
): { readonly now: TraceState; readonly predecessors: Causes["predecessors"] } => {
  const now: TraceState = {
    circumstances,
    inFlight: new InFlightMessages(circumstances.network),
    late: new InFlightMessages(circumstances.network),
    lastOutage: new Map(),
    links: new Links(Object.keys(trace.initial), trace.apart),
    last: new Map(),
    down: new Map(trace.down?.map((node) => [node, null])),
    restarted: new Map(),
    lost: new Map(),
    lastTime: 0,
    lastBreak: new Map(),
    flights: [],
    signatureSources: new SignatureSources((circumstances.areSigned && trace.traitors) || []),
  };
  for (const { from, ...message } of trace.sent) now.inFlight.send(0, [from], message);
  const predecessors = trace.steps.map((step, index) => {
    const number = index + 1;
    const followed = [
      ...actorsOf(step).flatMap((node) => latestAt(now, node)),
      ...timePredecessors(now, step, number),
      ...outagePredecessors(now, step),
      ...remotePredecessors(onConnectionOf(now, step), step, number),
    ];
    applyStep(now, step, number);
    return [...new Set(followed)].toSorted((a, b) => a - b);
  });
  return { now, predecessors };
};

/** Mutable state while the steps of a trace are replayed. */
export interface TraceState {
  readonly circumstances: Circumstances;
  readonly inFlight: InFlightMessages;
  /** The messages in flight on broken connections. */
  readonly late: InFlightMessages;
  /** The last crash or restart of each node. */
  readonly lastOutage: Map<string, number>;
  readonly links: Links;
  /** The last step of each node. */
  readonly last: Map<string, number>;
  /** For each node that is down, the step of its crash; null if it was down at the start. */
  readonly down: Map<string, number | null>;
  /** The last restart of each node. */
  readonly restarted: Map<string, number>;
  /**
   * Per receiver, the steps that dropped or duplicated a message to it, or broke its connection,
   * with the sender.
   */
  readonly lost: Map<string, { readonly step: number; readonly from: string }[]>;
  /** The last step in which time passed; 0 if none did. */
  lastTime: number;
  /** The last break of any connection of each node. */
  readonly lastBreak: Map<string, number>;
  /** Messages that are no longer in flight. */
  readonly flights: Flight[];
  readonly signatureSources: SignatureSources;
}

/** Whether a step orders the steps of several nodes without carrying information between them. */
export const carriesNothing = ({ action, duration }: Step): boolean =>
  duration !== undefined || action === "disconnect";

/** The nodes that take part in a step. */
export const actorsOf = (step: Step): readonly string[] =>
  step.node === null || strikes(step.action, "message") || carriesNothing(step)
    ? []
    : [step.node, ...step.partners.map((partner) => partner.node)];

/** The last step of a node, and any later break of one of its connections. */
const latestAt = ({ last, lastBreak }: TraceState, node: string): readonly number[] => {
  const [own, broken] = [last.get(node) ?? 0, lastBreak.get(node) ?? 0];
  return [...(own > 0 ? [own] : []), ...(broken > own ? [broken] : [])];
};

/** Returns the state in which `inFlight` holds a message, preferring a late copy. */
export const holding = (now: TraceState, from: string, message: InFlightMessage): TraceState =>
  now.late.has(from, message) ? { ...now, inFlight: now.late } : now;

const onConnectionOf = (now: TraceState, { late, from, node, message }: Step): TraceState =>
  late === undefined ? now : holding(now, from!, { to: node!, ...message! });

const outagePredecessors = ({ lastOutage }: TraceState, step: Step): readonly number[] =>
  [
    ...(step.notice || step.late !== undefined ? [step.from!] : []),
    ...cutOffIn(step).map(({ to }) => to),
  ].flatMap((peer) => lastOutage.get(peer) ?? []);

/** The sends of a step that are lost on a broken connection. */
const cutOffIn = ({ node, sends, vanished = [] }: Step): readonly InFlightMessage[] =>
  sends.filter(({ to }) =>
    vanished.some((one) => one.reason === "disconnected" && one.from === node && one.to === to),
  );

const timePredecessors = ({ lastTime }: TraceState, step: Step, number: number): number[] => {
  const count = step.duration === undefined ? 1 : number - lastTime;
  return Array.from({ length: count }, (_, at) => lastTime + at).filter((one) => one > 0);
};

/**
 * Returns a step's causal predecessors at other nodes. Also updates the messages in flight and the
 * links.
 */
const remotePredecessors = (now: TraceState, step: Step, number: number): readonly number[] => {
  const { inFlight, links } = now;
  const node = step.node ?? "";
  const from = step.from ?? "";
  const message = { to: node, tag: "", payload: null, ...step.message };
  const { action } = step;
  if (strikes(action, "message")) return faultPredecessors(now, action, from, message, number);
  if (strikes(action, "sides")) return links.cut(step.side, action === "partition", number);
  if (strikes(action, "node") || strikes(action, "timer") || strikes(action, "clock")) return [];
  switch (action) {
    case "deliver":
    case "discard":
      if (step.notice) return message.tag === "Reconnected" ? links.healedBetween(from, node) : [];
      for (const lost of step.lost ?? []) loseFlight(now, from, { to: node, ...lost }, number);
      endFlight(now, step.action === "deliver" ? "delivered" : "discarded", from, message, {
        ended: number,
        lie: step.lie,
      });
      return [
        ...now.signatureSources.by(from, step),
        ...links.healedBetween(from, node),
        ...unblockedBy(now, from, message),
        ...[from, ...(step.counted ?? [])].flatMap((one) => inFlight.deliver(one, message)),
      ];
    case "timer":
      return timeoutPredecessors(now, node, number);
    case "turn":
      return step.reads.flatMap((read) => [
        ...now.signatureSources.by(read.from, step),
        ...readAt(now, node, read, number),
      ]);
    case "joint":
      return step.partners.flatMap((partner) => [
        ...links.healedBetween(node, partner.node),
        ...links.healedBetween(partner.node, node),
      ]);
    case "heal":
      return links.heal(number);
    case "disconnect":
      return breakPredecessors(now, step, number);
    case "request":
    case "elapse":
    case "stabilise":
    case "resume":
      return [];
  }
};

/** Returns the causal predecessors of a message loss or duplication. */
const faultPredecessors = (
  now: TraceState,
  action: "drop" | "duplicate",
  from: string,
  message: InFlightMessage,
  number: number,
): readonly number[] => {
  const { inFlight, restarted, lost } = now;
  const followed = [
    ...inFlight.sentBy(from, message),
    ...unblockedBy(now, from, message),
    ...(restarted.has(message.to) ? [restarted.get(message.to)!] : []),
  ];
  if (action === "drop") loseFlight(now, from, message, number);
  else inFlight.send(number, [from], message, inFlight.earliest(from, message)?.sent);
  lost.set(message.to, [...(lost.get(message.to) ?? []), { step: number, from }]);
  return followed;
};

/** Returns the causal predecessors of the break of a connection, whose messages are then late. */
const breakPredecessors = (now: TraceState, step: Step, number: number): readonly number[] => {
  const ends = [step.node ?? "", ...step.partners.map(({ node }) => node)];
  for (const { from, to, tag, payload } of step.vanished ?? [])
    loseFlight(now, from, { to, tag, payload }, number);
  return ends.flatMap((end, at) => {
    const [from = "", faults] = [ends[1 - at], now.lost.get(end) ?? []];
    const earlier = faults.flatMap((one) => (one.from === from ? [one.step] : []));
    const followed = [...latestAt(now, end), ...earlier];
    now.lost.set(end, [...faults, { step: number, from }]);
    now.lastBreak.set(end, number);
    now.inFlight.moveTo(now.late, from, end);
    return followed;
  });
};

/** Returns the message losses that moved a message to the head of its FIFO queue. */
const unblockedBy = (
  { circumstances, lost }: TraceState,
  from: string,
  { to, tag }: InFlightMessage,
): readonly number[] =>
  isInOrder(circumstances.network(to, tag))
    ? (lost.get(to) ?? []).flatMap((one) => (one.from === from ? [one.step] : []))
    : [];

/**
 * Returns the causal predecessors of a message received in a synchronous round. A missing message
 * has none.
 */
const readAt = (now: TraceState, node: string, read: Read, number: number): readonly number[] => {
  const { from, rule, lie } = read;
  const end = { ended: number, lie };
  if (read.message === null) {
    const { tag, payload } = { tag: "", payload: null, ...read.truth };
    const said = { from, to: node, tag, payload };
    now.flights.push({ ...said, ...NO_ORIGIN, ...end, fate: "silence", again: false });
    return [];
  }
  const message = { to: node, ...read.message };
  endFlight(now, rule === null ? "discarded" : "delivered", from, message, end);
  return now.inFlight.deliver(from, message);
};

/**
 * Records the delivery or loss of a message. Call it before removing the message from `inFlight`,
 * which stores the sending step.
 */
const endFlight = (
  { flights, inFlight }: TraceState,
  fate: Flight["fate"],
  from: string,
  message: InFlightMessage,
  end: Pick<Flight, "ended" | "lie">,
): void => {
  const origin = inFlight.earliest(from, message) ?? NO_ORIGIN;
  const again = fate !== "lost" && inFlight.wasDelivered(from, message);
  flights.push({ from, ...message, ...origin, fate, again, ...end });
};

const loseFlight = (
  now: TraceState,
  from: string,
  message: InFlightMessage,
  ended: number,
): void => {
  endFlight(now, "lost", from, message, { ended, lie: false });
  now.inFlight.lose(from, message);
};

const endFlights = (
  now: TraceState,
  ended: number,
  fate: "lost" | "replaced",
  all: readonly Ended[],
): void => void now.flights.push(...all.map((one) => ({ ...one, ...PLAIN, ended, fate })));

const timeoutPredecessors = (
  { circumstances, down, links, lost }: TraceState,
  node: string,
  number: number,
): readonly number[] => {
  const wait = circumstances.waits[number - 1] ?? null;
  if (wait === null) return [];
  const crash = down.get(wait.peer) ?? null;
  return [
    // The failure detector fires only when no message from the peer is in flight, so each loss of
    // such a message is a cause of the timeout.
    ...(lost.get(node)?.filter(({ from }) => from === wait.peer) ?? []).map(({ step }) => step),
    ...(crash === null ? [] : [crash]),
    ...(wait.detectsPartitions ? links.cutBetween(wait.peer, node) : []),
  ];
};

/** Applies a step's effects to the set of crashed nodes and to the messages in flight. */
const applyStep = (now: TraceState, step: Step, number: number): void => {
  const { circumstances, inFlight, last, down } = now;
  const { node, action, sends } = step;
  const actors = actorsOf(step);
  for (const actor of actors) last.set(actor, number);
  if (step.duration !== undefined) now.lastTime = number;
  now.signatureSources.note(step, number);
  if (node === null) return;
  const isCrash = isCrashStep(step);
  if (isCrash || action === "restart") now.lastOutage.set(node, number);
  if (action === "restart") {
    down.delete(node);
    now.restarted.set(node, number);
  }
  if (isCrash) {
    down.set(node, number);
    for (const network of circumstances.resetsLinks ? [now.late, inFlight] : [])
      endFlights(now, number, "lost", network.loseAll(node));
  }
  for (const { from, reason, ...message } of action === "disconnect" ? [] : (step.vanished ?? []))
    if (reason === "disconnected" && message.to === node)
      loseFlight(holding(now, from, message), from, message, number);
  const cutOff = cutOffIn(step);
  for (const message of sends)
    if ((circumstances.resetsLinks && down.has(message.to)) || cutOff.includes(message))
      endFlights(now, number, "lost", [{ ...message, from: node, sent: number, since: number }]);
    else endFlights(now, number, "replaced", inFlight.send(number, actors, message));
  for (const peer of (isCrash && circumstances.peersOf?.(node)) || [])
    inFlight.moveTo(now.late, node, peer);
};

/**
 * Causal predecessors of traitors' messages in models with signatures. Traitors relay signatures,
 * so any step that sent a message to a traitor may be a cause. This over-approximates: it ignores
 * which signatures are used.
 */
class SignatureSources {
  readonly #traitors: ReadonlySet<string>;
  /** The steps that sent a message to a traitor, with their rounds. */
  readonly #sentToTraitors: { readonly step: number; readonly round: number }[] = [];

  /** @param traitors the traitors' ids; empty if messages are not signed. */
  constructor(traitors: readonly string[]) {
    this.#traitors = new Set(traitors);
  }

  note({ sends, round }: Step, step: number): void {
    if (!sends.some(({ to }) => this.#traitors.has(to))) return;
    this.#sentToTraitors.push({ step, round: round ?? 0 });
  }

  /**
   * Returns the steps that a traitor's message may depend on. In synchronous models, the traitor
   * must have received their messages in an earlier round.
   */
  by(from: string, { round }: Step): readonly number[] {
    if (!this.#traitors.has(from)) return [];
    const latest = round === null ? 0 : round - 2;
    return this.#sentToTraitors.flatMap((sent) => (sent.round <= latest ? [sent.step] : []));
  }
}
