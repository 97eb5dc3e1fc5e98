/**
 * Computes which steps of a trace could not have happened without which others: Lamport's
 * happens-before, extended to faults.
 *
 * - A step follows the previous step of its node. A joint step belongs to all its nodes.
 * - A delivery, loss or duplication follows the step that sent the message; of equal copies, the
 *   earliest in flight. Messages of the initial state follow nothing.
 * - A loss or duplication belongs to no node. It follows the last restart of the receiver, which
 *   has to be up. The delivery of a duplicate follows the duplication; in a queue, a delivery also
 *   follows the losses of earlier messages.
 * - A timer that detects silence follows the crash of the peer, the losses of its messages in
 *   flight, or the cut that it sees.
 * - A delivery or a joint step over a link that was cut follows the last heal, even if the message
 *   was sent later. A heal follows the cuts that it mends, and a partition the heal of the links
 *   that it cuts again.
 * - A turn in synchronous rounds follows the turns that sent what it reads. A silence that it
 *   notices does not count: else every turn would follow all turns of the round before. Traitors
 *   have no turns, and what they say follows nothing, unless messages are signed (`PassedOn`).
 *
 * Budgets, and steps that did not intervene, cause nothing. Where either of two steps may have been
 * the cause, both are taken.
 */
import type { NetworkKind } from "../../../models/language/protocol.ts";
import { isInOrder } from "../../model/network-kinds.ts";
import type { Counterexample, Read, Step } from "../../results/trace.ts";
import { NO_ORIGIN, PLAIN, type Flight } from "./flight.ts";
import { Links } from "./links.ts";
import { PassedOn } from "./passed-on.ts";
import { InFlightMessages, type Ended, type InFlightMessage } from "./in-flight.ts";

/** Facts about the model and its scenario that the steps of a trace do not contain. */
export interface Circumstances {
  readonly network: (to: string, tag: string) => NetworkKind;
  /**
   * Whether a crash loses messages in flight to the node, and those sent to it while it is down.
   */
  readonly resetsLinks: boolean;
  /** Whether messages are signed, so that traitors depend on what they have read. */
  readonly areSigned?: boolean;
  /** For each step, the peer whose silence its timer reports; null for other steps. */
  readonly waits: readonly (Wait | null)[];
}

export interface Wait {
  readonly peer: string;
  /** Whether a cut link counts as silence. */
  readonly seesCuts: boolean;
}

/** Defaults without a model: timers detect nothing, and each message is delivered once. */
const UNKNOWN: Circumstances = { network: () => "bag", resetsLinks: false, waits: [] };

export type TraceEvents = Pick<Counterexample, "initial" | "down" | "apart" | "sent" | "steps"> &
  Partial<Pick<Counterexample, "traitors">>;

export interface Causes {
  /** For each step those that it follows directly, from 1 on, ascending. */
  readonly predecessors: readonly (readonly number[])[];
  /**
   * The steps that sent the messages in flight to a node at the end of the trace, or lost or
   * duplicated some.
   */
  readonly waitingFor: (node: string) => readonly number[];
}

/** For each step those that it follows directly, from 1 on, ascending. */
export const predecessorsOf = (
  trace: TraceEvents,
  circumstances: Circumstances = UNKNOWN,
): Causes["predecessors"] => causesOf(trace, circumstances).predecessors;

export const causesOf = (trace: TraceEvents, circumstances: Circumstances): Causes => {
  const { now, predecessors } = replaySteps(trace, circumstances);
  const waitingFor = (node: string): readonly number[] => [
    ...now.inFlight.waitingFor(node),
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
    links: new Links(Object.keys(trace.initial), trace.apart),
    last: new Map(),
    down: new Map(trace.down?.map((node) => [node, null])),
    restarted: new Map(),
    lost: new Map(),
    flights: [],
    passedOn: new PassedOn((circumstances.areSigned && trace.traitors) || []),
  };
  for (const { from, ...message } of trace.sent) now.inFlight.send(0, [from], message);
  const predecessors = trace.steps.map((step, index) => {
    const number = index + 1;
    const followed = [
      ...actorsOf(step).flatMap((node) => now.last.get(node) ?? []),
      ...followedByKind(now, step, number),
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
  readonly links: Links;
  /** The last step of each node. */
  readonly last: Map<string, number>;
  /** For each node that is down, the step of its crash; null if it was down at the start. */
  readonly down: Map<string, number | null>;
  /** The last restart of each node. */
  readonly restarted: Map<string, number>;
  /** For each receiver, the steps that lost or duplicated messages to it, with their senders. */
  readonly lost: Map<string, { readonly step: number; readonly from: string }[]>;
  /** Messages that are no longer in flight. */
  readonly flights: Flight[];
  readonly passedOn: PassedOn;
}

/** Actions that happen to a message in flight. They belong to no node. */
const ON_THE_WAY: ReadonlySet<Step["action"]> = new Set(["drop", "duplicate"]);

/** The nodes that take part in a step. */
export const actorsOf = ({ action, node, partners }: Step): readonly string[] =>
  node === null || ON_THE_WAY.has(action) ? [] : [node, ...partners.map((partner) => partner.node)];

/** The predecessors of a step at other nodes. Updates the messages in flight and the links. */
const followedByKind = (now: TraceState, step: Step, number: number): readonly number[] => {
  const { inFlight, links } = now;
  const node = step.node ?? "";
  const from = step.from ?? "";
  const message = { to: node, tag: "", payload: null, ...step.message };
  switch (step.action) {
    case "deliver":
    case "discard":
      for (const lost of step.lost ?? []) loseFlight(now, from, { to: node, ...lost }, number);
      endFlight(now, step.action === "deliver" ? "delivered" : "discarded", from, message, {
        ended: number,
        lie: step.lie,
      });
      return [
        ...now.passedOn.by(from, step),
        ...links.healedBetween(from, node),
        ...unblockedBy(now, from, message),
        ...[from, ...(step.counted ?? [])].flatMap((one) => inFlight.deliver(one, message)),
      ];
    case "drop":
    case "duplicate":
      return followedByFault(now, step.action, from, message, number);
    case "timer":
      return followedBySilence(now, node, number);
    case "turn":
      return step.reads.flatMap((read) => [
        ...now.passedOn.by(read.from, step),
        ...readAt(now, node, read, number),
      ]);
    case "joint":
      return step.partners.flatMap((partner) => [
        ...links.healedBetween(node, partner.node),
        ...links.healedBetween(partner.node, node),
      ]);
    case "partition":
    case "one-way":
      return links.cut(step.side, step.action === "partition", number);
    case "heal":
      return links.heal(number);
    case "request":
    case "suspect":
    case "crash":
    case "power-loss":
    case "restart":
      return [];
  }
};

/** The predecessors of a loss or a duplication. */
const followedByFault = (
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

/** Losses that brought a queued message to the head of its queue. */
const unblockedBy = (
  { circumstances, lost }: TraceState,
  from: string,
  { to, tag }: InFlightMessage,
): readonly number[] =>
  isInOrder(circumstances.network(to, tag))
    ? (lost.get(to) ?? []).flatMap((one) => (one.from === from ? [one.step] : []))
    : [];

/**
 * The predecessors of one message that a node reads in its turn, or of a silence that it notices.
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
 * Records the end of a message. Call it before the message is removed from those in flight, which
 * know its origin.
 */
const endFlight = (
  { flights, inFlight }: TraceState,
  fate: Flight["fate"],
  from: string,
  message: InFlightMessage,
  end: Pick<Flight, "ended" | "lie">,
): void => {
  const origin = inFlight.earliest(from, message) ?? NO_ORIGIN;
  const again = fate !== "lost" && inFlight.isKnown(from, message);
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

const followedBySilence = (
  { circumstances, down, links, lost }: TraceState,
  node: string,
  number: number,
): readonly number[] => {
  const wait = circumstances.waits[number - 1] ?? null;
  if (wait === null) return [];
  const crash = down.get(wait.peer) ?? null;
  return [
    // The timer expires only with no message of the peer in flight, so losses count.
    ...(lost.get(node)?.filter(({ from }) => from === wait.peer) ?? []).map(({ step }) => step),
    ...(crash === null ? [] : [crash]),
    ...(wait.seesCuts ? links.cutBetween(wait.peer, node) : []),
  ];
};

/** Updates the state with the effects of a step: who is down, and what is in flight. */
const applyStep = (now: TraceState, step: Step, number: number): void => {
  const { circumstances, inFlight, last, down } = now;
  const { node, action, sends, unsent } = step;
  const actors = actorsOf(step);
  for (const actor of actors) last.set(actor, number);
  now.passedOn.note(step, number);
  if (node === null) return;
  if (action === "restart") {
    down.delete(node);
    now.restarted.set(node, number);
  }
  if (action === "crash" || action === "power-loss" || unsent !== null) {
    down.set(node, number);
    if (circumstances.resetsLinks) endFlights(now, number, "lost", inFlight.loseAll(node));
  }
  for (const message of sends)
    if (circumstances.resetsLinks && down.has(message.to))
      endFlights(now, number, "lost", [{ ...message, from: node, sent: number, since: number }]);
    else endFlights(now, number, "replaced", inFlight.send(number, actors, message));
};
