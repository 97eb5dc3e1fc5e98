/**
 * Computes the causal order of a trace: Lamport's happens-before, extended to faults.
 *
 * - A step follows the previous step of its node. A multi-node step belongs to all its nodes.
 * - A delivery, loss or duplication follows the step that sent the message; among equal copies, the
 *   earliest in flight. Initial messages have no cause. A step that counts several votes at once
 *   follows the sending of each.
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
 *   (`#signatureSources`).
 * - Time passes only if nothing is due anywhere, so it follows all earlier steps, and all later
 *   steps follow it. The break of a connection lies likewise between the steps of its two ends.
 *   Neither belongs to a node, or tells one node anything about another (`carriesNoInformation`).
 * - A delivery or loss on a broken connection follows the last crash or restart of the peer.
 *
 * Fault budgets, and the absence of a step, are not causes. If either of two steps may be the
 * cause, both are included.
 */
import type { NetworkKind } from "../../../models/language/protocol.ts";
import type { Detection } from "../../model/instance/inputs.ts";
import { isInOrder } from "../../model/instance/network-kinds.ts";
import { isFaultOn } from "../../results/faults.ts";
import type { Counterexample, Read, Step } from "../../results/trace.ts";
import { type IsSignedVote, votesCountedAt } from "./counted-votes.ts";
import {
  type Ended,
  type Flight,
  type InFlightMessage,
  InFlightMessages,
  NO_ORIGIN,
  ORDINARY_FLIGHT,
} from "./in-flight.ts";
import { Links } from "./links.ts";
import type { SignatureTracer } from "./reused-signatures.ts";
import { isCrashStep } from "../../results/stopped-nodes.ts";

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
  readonly isSignedVote?: IsSignedVote;
  readonly traceSignatures?: SignatureTracer;
  /** Returns the nodes whose connections to a node break if it crashes. */
  readonly peersOf?: (node: string) => readonly string[];
  /** Per step, the peer that its failure detector timer suspects; null for other steps. */
  readonly waits: readonly (DetectedPeer | null)[];
}

export type DetectedPeer = Pick<Detection, "peer" | "detectsPartitions">;

/**
 * Defaults for traces without a model: no failure detectors, and each message is delivered at most
 * once.
 */
const UNKNOWN: Circumstances = { network: () => "bag", resetsLinks: false, waits: [] };

export type TraceEvents = Pick<Counterexample, "initial" | "down" | "apart" | "sent" | "steps"> &
  Partial<Pick<Counterexample, "traitors">>;

/** Per step, its direct happens-before predecessors, as ascending 1-based step numbers. */
export const predecessorsOf = (
  trace: TraceEvents,
  circumstances: Circumstances = UNKNOWN,
): Causes["predecessors"] => new Causes(trace, circumstances).predecessors;

/**
 * Whether a step is the passing of time or the break of a connection. Such a step orders the steps
 * of several nodes, but carries no information between them.
 */
export const carriesNoInformation = ({ action, duration }: Step): boolean =>
  duration !== undefined || action === "disconnect";

/**
 * Returns the nodes that act in a step. No node acts in the loss or duplication of a message, the
 * passing of time, or the break of a connection.
 */
export const actorsOf = (step: Step): readonly string[] =>
  step.node === null || isFaultOn(step.action, "message") || carriesNoInformation(step)
    ? []
    : [step.node, ...step.partners.map((partner) => partner.node)];

/** The sends of a step that are lost on a broken connection. */
const cutOffIn = ({ node, sends, vanished = [] }: Step): readonly InFlightMessage[] =>
  sends.filter(({ to }) =>
    vanished.some(
      (message) => message.reason === "disconnected" && message.from === node && message.to === to,
    ),
  );

/** Walks through a trace once, to find each step's causal predecessors and each message's fate. */
export class Causes {
  /** Per step, its direct happens-before predecessors, as ascending 1-based step numbers. */
  readonly predecessors: readonly (readonly number[])[];
  readonly inFlight: InFlightMessages;
  /** The lifetime and fate of each message that is no longer in flight. */
  readonly flights: Flight[] = [];
  readonly #trace: TraceEvents;
  readonly #circumstances: Circumstances;
  /** The messages in flight on broken connections. */
  readonly #late: InFlightMessages;
  readonly #links: Links;
  /** The last step of each node. */
  readonly #lastStep = new Map<string, number>();
  /** The last crash or restart of each node. */
  readonly #lastOutage = new Map<string, number>();
  /** The last break of any connection of each node. */
  readonly #lastBreak = new Map<string, number>();
  /** The last restart of each node. */
  readonly #lastRestart = new Map<string, number>();
  /** For each node that is down, the step of its crash; null if it was down at the start. */
  readonly #down: Map<string, number | null>;
  /** Per receiver, the steps that dropped or duplicated its messages, or broke its connection. */
  readonly #faults = new Map<string, { readonly step: number; readonly from: string }[]>();
  /** The ids of the traitors, who may relay signatures; empty if messages are not signed. */
  readonly #relaying: readonly string[];
  /**
   * The steps that sent a message to a traitor. A traitor's later message may reuse their
   * signatures, so they count as its causes. Empty if the model has no signatures.
   */
  readonly #sentToTraitors: { readonly step: number; readonly round: number }[] = [];
  /** The last step in which time passed; 0 if none did. */
  #lastTime = 0;
  /** The 1-based number of the step that is being replayed. */
  #stepNumber = 0;

  constructor(trace: TraceEvents, circumstances: Circumstances) {
    this.#trace = trace;
    this.#circumstances = circumstances;
    this.inFlight = new InFlightMessages(circumstances.network);
    this.#late = new InFlightMessages(circumstances.network);
    this.#links = new Links(Object.keys(trace.initial), trace.apart);
    this.#down = new Map(trace.down?.map((node) => [node, null]));
    this.#relaying = (circumstances.areSigned && trace.traitors) || [];

    for (const { from, ...message } of trace.sent) this.inFlight.send(0, [from], message);
    this.predecessors = trace.steps.map((step) => {
      this.#stepNumber++;
      const predecessors = [
        ...actorsOf(step).flatMap((node) => this.#latestAt(node)),
        ...this.#timePredecessors(step),
        ...this.#outagePredecessors(step),
        ...this.#remotePredecessors(step),
      ];
      this.#apply(step);
      return [...new Set(predecessors)].toSorted((a, b) => a - b);
    });
  }

  /**
   * Returns the steps that determine a node's final inbox: those that sent the messages still in
   * flight to it, and those that dropped or duplicated a message to it.
   */
  readonly waitingFor = (node: string): readonly number[] => [
    ...this.inFlight.waitingFor(node),
    ...this.#late.waitingFor(node),
    ...(this.#faults.get(node)?.map(({ step }) => step) ?? []),
  ];

  /**
   * Messages in flight are kept in two collections: for broken connections, and for intact ones.
   * Returns the first if it has a copy of this message, and otherwise the second.
   */
  holding(from: string, message: InFlightMessage): InFlightMessages {
    return this.#late.has(from, message) ? this.#late : this.inFlight;
  }

  /**
   * Returns the numbers of the steps that a node's next step must follow: the node's previous step,
   * and the latest break of one of its connections since then.
   */
  #latestAt(node: string): readonly number[] {
    const lastStep = this.#lastStep.get(node) ?? 0;
    const lastBreak = this.#lastBreak.get(node) ?? 0;
    return [...(lastStep > 0 ? [lastStep] : []), ...(lastBreak > lastStep ? [lastBreak] : [])];
  }

  #timePredecessors({ duration }: Step): readonly number[] {
    const length = duration === undefined ? 1 : this.#stepNumber - this.#lastTime;
    return Array.from({ length }, (_, at) => this.#lastTime + at).filter((step) => step > 0);
  }

  #outagePredecessors(step: Step): readonly number[] {
    const senders = step.notice || step.late !== undefined ? [step.from!] : [];
    const peers = [...senders, ...cutOffIn(step).map(({ to }) => to)];
    return peers.flatMap((peer) => this.#lastOutage.get(peer) ?? []);
  }

  /** Returns a step's causal predecessors at other nodes. Also updates the messages and links. */
  #remotePredecessors(step: Step): readonly number[] {
    const links = this.#links;
    const node = step.node ?? "";
    const from = step.from ?? "";
    const message = { to: node, tag: "", payload: null, ...step.message };
    const network = step.late === undefined ? this.inFlight : this.holding(from, message);
    const { action } = step;

    if (isFaultOn(action, "message"))
      return this.#faultPredecessors(network, action, from, message, step.added?.[0]);
    if (isFaultOn(action, "sides"))
      return links.cut(step.side, action === "partition", this.#stepNumber);
    if (isFaultOn(action, "node") || isFaultOn(action, "timer") || isFaultOn(action, "clock"))
      return [];
    switch (action) {
      case "deliver":
      case "discard": {
        if (step.storeFault?.brokenWatch) return [];
        if (step.notice)
          return message.tag === "Reconnected" ? links.healedBetween(from, node) : [];
        for (const lost of step.lost ?? []) this.#lose(network, from, { to: node, ...lost });
        const fate = action === "deliver" ? "delivered" : "discarded";
        const voteSends = this.#deliverCountedVotes();
        this.flights.push(network.flightOf(from, message, fate, this.#stepNumber, step.lie));
        return [
          ...this.#signatureSources(from, step),
          ...links.healedBetween(from, node),
          ...this.#unblockedBy(from, message),
          ...voteSends,
          ...network.deliver(from, message),
        ];
      }
      case "timer":
        return this.#timeoutPredecessors(node);
      case "turn":
        return step.reads.flatMap((read) => [
          ...this.#signatureSources(read.from, step),
          ...this.#readPredecessors(node, read),
        ]);
      case "joint":
        return step.partners.flatMap((partner) => [
          ...links.healedBetween(node, partner.node),
          ...links.healedBetween(partner.node, node),
        ]);
      case "heal":
        return links.heal(this.#stepNumber);
      case "disconnect":
        return this.#breakPredecessors(step);
      case "request":
      case "elapse":
      case "stabilise":
      case "resume":
        return [];
    }
  }

  /** Delivers the votes that the step counts besides its message. Returns their sending steps. */
  #deliverCountedVotes(): readonly number[] {
    const number = this.#stepNumber;
    const votes = votesCountedAt(this.#trace, number - 1, this.#circumstances.isSignedVote);
    return votes.flatMap(({ from, ...vote }) => {
      this.flights.push(this.inFlight.flightOf(from, vote, "delivered", number, false));
      return this.inFlight.deliver(from, vote);
    });
  }

  /** Returns the causal predecessors of a message loss or duplication. */
  #faultPredecessors(
    network: InFlightMessages,
    action: "drop" | "duplicate",
    from: string,
    message: InFlightMessage,
    copy: InFlightMessage = message,
  ): readonly number[] {
    const predecessors = [
      ...network.sentBy(from, message),
      ...this.#unblockedBy(from, message),
      ...(this.#lastRestart.has(message.to) ? [this.#lastRestart.get(message.to)!] : []),
    ];
    if (action === "drop") this.#lose(network, from, message);
    else network.send(this.#stepNumber, [from], copy, network.earliest(from, message)?.sent);
    this.#noteFault(from, message.to);
    return predecessors;
  }

  /**
   * Returns the causal predecessors of a `disconnect` step, which breaks the connection between two
   * nodes. Messages in flight between these nodes may still arrive late, so they are moved to
   * `#late`.
   */
  #breakPredecessors({ node, partners, vanished = [] }: Step): readonly number[] {
    const ends = [node ?? "", ...partners.map((partner) => partner.node)];
    for (const { from, reason: _, ...message } of vanished)
      this.#lose(this.inFlight, from, message);

    return ends.flatMap((end, at) => {
      const from = ends[1 - at] ?? "";
      const predecessors = [...this.#latestAt(end), ...this.#faultsOn(from, end)];
      this.#noteFault(from, end);
      this.#lastBreak.set(end, this.#stepNumber);
      this.inFlight.moveTo(this.#late, from, end);
      return predecessors;
    });
  }

  #noteFault(from: string, to: string): void {
    this.#faults.getOrInsertComputed(to, () => []).push({ step: this.#stepNumber, from });
  }

  #faultsOn(from: string, to: string): readonly number[] {
    return (
      this.#faults.get(to)?.flatMap((fault) => (fault.from === from ? [fault.step] : [])) ?? []
    );
  }

  /** Returns the message losses that moved a message to the head of its FIFO queue. */
  #unblockedBy(from: string, { to, tag }: InFlightMessage): readonly number[] {
    return isInOrder(this.#circumstances.network(to, tag)) ? this.#faultsOn(from, to) : [];
  }

  /**
   * Returns the steps that caused a message which `node` reads in a synchronous round, usually just
   * the sending step. The result is empty if the sender stayed silent.
   */
  #readPredecessors(node: string, read: Read): readonly number[] {
    const { from, rule, lie } = read;
    if (read.message === null) {
      const omitted = { from, to: node, tag: "", payload: null, ...read.truth, ...NO_ORIGIN };
      this.flights.push({
        ...omitted,
        ended: this.#stepNumber,
        lie,
        fate: "silence",
        again: false,
      });
      return [];
    }

    const message = { to: node, ...read.message };
    const fate = rule === null ? "discarded" : "delivered";
    this.flights.push(this.inFlight.flightOf(from, message, fate, this.#stepNumber, lie));
    return this.inFlight.deliver(from, message);
  }

  #timeoutPredecessors(node: string): readonly number[] {
    const detector = this.#circumstances.waits[this.#stepNumber - 1] ?? null;
    if (detector === null) return [];
    const crash = this.#down.get(detector.peer) ?? null;
    return [
      // The failure detector fires only when no message from the peer is in flight, so each loss of
      // such a message is a cause of the timeout.
      ...this.#faultsOn(detector.peer, node),
      ...(crash === null ? [] : [crash]),
      ...(detector.detectsPartitions ? this.#links.cutBetween(detector.peer, node) : []),
    ];
  }

  /**
   * Returns the steps from which a traitor may have got the signatures in its message: all earlier
   * steps that sent a message to any traitor. In a synchronous model, only earlier rounds count.
   * The list may be too long, since it ignores which signatures the message uses.
   */
  #signatureSources(from: string, { round }: Step): readonly number[] {
    if (!this.#relaying.includes(from)) return [];
    const latest = round === null ? 0 : round - 2;
    return this.#sentToTraitors.flatMap((sent) => (sent.round <= latest ? [sent.step] : []));
  }

  #lose(network: InFlightMessages, from: string, message: InFlightMessage): void {
    this.flights.push(network.flightOf(from, message, "lost", this.#stepNumber, false));
    network.lose(from, message);
  }

  #endFlights(fate: "lost" | "replaced", all: readonly Ended[]): void {
    this.flights.push(
      ...all.map((message) => ({ ...message, ...ORDINARY_FLIGHT, ended: this.#stepNumber, fate })),
    );
  }

  /** Applies a step's effects to the set of crashed nodes and to the messages in flight. */
  #apply(step: Step): void {
    const { resetsLinks, peersOf } = this.#circumstances;
    const { node, action, sends, round } = step;
    const number = this.#stepNumber;
    const actors = actorsOf(step);
    for (const actor of actors) this.#lastStep.set(actor, number);
    if (step.duration !== undefined) this.#lastTime = number;
    if (sends.some(({ to }) => this.#relaying.includes(to)))
      this.#sentToTraitors.push({ step: number, round: round ?? 0 });
    if (node === null) return;

    const isCrash = isCrashStep(step);
    if (isCrash || action === "restart") this.#lastOutage.set(node, number);
    if (action === "restart") {
      this.#down.delete(node);
      this.#lastRestart.set(node, number);
    }
    if (isCrash) {
      this.#down.set(node, number);
      for (const network of resetsLinks ? [this.#late, this.inFlight] : [])
        this.#endFlights("lost", network.loseAll(node));
    }

    const vanished = action === "disconnect" ? [] : (step.vanished ?? []);
    for (const { from, reason, ...message } of vanished)
      if (reason === "disconnected" && message.to === node)
        this.#lose(this.holding(from, message), from, message);

    const cutOff = cutOffIn(step);
    for (const message of sends)
      if ((resetsLinks && this.#down.has(message.to)) || cutOff.includes(message))
        this.#endFlights("lost", [{ ...message, from: node, sent: number, since: number }]);
      else this.#endFlights("replaced", this.inFlight.send(number, actors, message));

    for (const { from, ...failure } of action === "duplicate" ? [] : (step.added ?? []))
      this.inFlight.send(number, [from], failure);

    for (const peer of (isCrash && peersOf?.(node)) || [])
      this.inFlight.moveTo(this.#late, node, peer);
  }
}
