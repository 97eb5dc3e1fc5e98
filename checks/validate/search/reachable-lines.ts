/**
 * Finds the log lines that no run can explain, without trying interleavings. This is thread-modular
 * reachability: each node has a set of local states before each of its logged steps, and all nodes
 * share one growing set of messages. A receive may take any fitting message of that set, and does
 * not consume it. At the least fixed point, the sets contain the states and messages of every run,
 * so a step that succeeds in none of its states is impossible.
 *
 * For example, a follower logs 40 receipts without their fields, and then acknowledges entry 41.
 * The leader's log sends only entries 1 to 40, so no state of the follower has entry 41.
 *
 * Each state and message has a vector clock, the minimum over all ways to reach it. This keeps a
 * step from receiving a message that it causes. A node whose states cannot be listed becomes
 * unknown from that step on, and may then send anything.
 */
import { equal } from "../../../models/language/protocol.ts";
import { InvalidModel, UsageError } from "../../base/errors.ts";
import type { Node } from "../../model/instance.ts";
import type { StructShape } from "../../model/schema/shape.ts";
import { isReceive, isRestart, type Line, type LineStep, type NodeLines } from "../lines/line.ts";
import { receivesUnlogged } from "../lines/setup.ts";
import { countFields } from "../lines/values.ts";
import type { SentMessage } from "./network.ts";
import type { LogMove, SearchParts } from "./run.ts";
import { LineStepper } from "./stepper.ts";
import { localKeyOf, type LocalState, type StepChain, valueKeyOf } from "./steps.ts";

/** A node becomes unknown at a step before which it may be in more states than this. */
const STATES_MAX = 2_000;

/** For each node, how many of its logged steps must have happened. */
type Causes = readonly number[];

interface ReachedState extends LocalState {
  readonly place: Place;
  /** The number of unlogged steps since the node's last line. */
  readonly unlogged: number;
  causes: Causes;
  /** How many entries of the place's `inbox` have been tried in this state. */
  tried: number;
  isPending: boolean;
}

interface PossibleSend {
  readonly from: number;
  /** Null stands for any message of an unknown node. */
  readonly message: SentMessage | null;
  readonly causes: Causes;
}

/** The position before one logged step of a node, or after its last. */
interface Place {
  readonly node: Node;
  readonly index: number;
  /** The step's line, with that step alone; undefined after the last step. */
  readonly line: Line | undefined;
  /** The step, if it receives a message that a node must have sent. */
  readonly receive: LineStep | null;
  readonly startsLine: boolean;
  /** Whether the states after this place cannot be computed from those at it. */
  readonly isOpaque: boolean;
  /** The next restart, if its crash may lose all steps from this place on. */
  restart: Place | null;
  readonly states: Map<string, ReachedState>;
  /** The sends that fit `receive`. A send is added again whenever its clock falls. */
  readonly inbox: PossibleSend[];
  /** Whether the step succeeds in some state. */
  isPassed: boolean;
}

export class ReachableLines {
  /** A stepper of its own, so that its rule calls do not use up the search's budget. */
  readonly #stepper: LineStepper;
  readonly #places: readonly (readonly Place[])[];
  /** For each node, the index of the place from which it is unknown, or `Infinity`. */
  readonly #unknownFrom: number[];
  readonly #sends = new Map<string, PossibleSend>();
  readonly #keys = new WeakMap<object, string>();
  /** The states to expand. It is no `Set`, since those compare by value while rules run. */
  readonly #pending: ReachedState[] = [];

  /** The logs must still have their first lines. Lines that are read later count as unknown. */
  constructor({ setup, network, run, logs }: SearchParts, starts: readonly LogMove[]) {
    this.#stepper = new LineStepper(setup, network, run.nodes);
    this.#places = logs.map((log) => placesOf(log, this.#stepper));
    this.#unknownFrom = logs.map(() => Infinity);
    const causes = logs.map(() => 0);
    for (const start of starts) this.#addChain(this.#places[start.node.index]![0]!, start, causes);
  }

  /** Whether the fixed point is reached. Only then do the other methods say anything. */
  get isDone(): boolean {
    return this.#pending.length === 0;
  }

  /** Works towards the fixed point, for about this many rule calls. Returns `isDone`. */
  advance(calls: number): boolean {
    const end = this.#stepper.calls + calls;
    let count = 0;
    while (count < this.#pending.length && this.#stepper.calls < end) {
      const state = this.#pending[count++]!;
      state.isPending = false;
      try {
        this.#expand(state);
      } catch (error) {
        if (!(error instanceof InvalidModel || error instanceof UsageError)) throw error;
        // A rule or the mapping may fail in a state that no run reaches.
        this.#makeUnknown(state.place, state.causes);
      }
    }
    this.#pending.splice(0, count);
    return this.isDone;
  }

  /** Whether no run explains a node's log up to and including a line. */
  refutes(node: number, { index }: Line): boolean {
    if (!this.isDone) return false;
    const blocked = this.#places[node]!.find(({ isPassed }) => !isPassed)!;
    return blocked.index < this.#unknownFrom[node]! && (blocked.line?.index ?? Infinity) <= index;
  }

  /** Whether at most one message fits each logged receive, in all runs together. */
  identifiesReceives(): boolean {
    const isUnique = ({ inbox }: Place) =>
      inbox.every(({ message }) => message === inbox[0]!.message);
    return (
      this.isDone &&
      this.#unknownFrom.every((index) => index === Infinity) &&
      this.#places.every((places) => places.every(isUnique))
    );
  }

  #expand(reached: ReachedState): void {
    const { place, causes, unlogged } = reached;
    const { node, line, receive, inbox } = place;
    const { setup } = this.#stepper;
    const isUnknown = place.isOpaque || place.index >= this.#unknownFrom[node.index]!;
    if (isUnknown || place.states.size > STATES_MAX) return this.#makeUnknown(place, causes);

    if (place.restart !== null) this.#addState(place.restart, reached, causes, unlogged);
    const mayHide = place.startsLine && setup.unlogged[node.index]!.length > 0;
    if (mayHide && unlogged < setup.bounds.maxUnlogged)
      for (const chain of this.#stepper.unloggedChains(node, reached, 1, line))
        this.#addChain(place, chain, causes, unlogged + 1);

    if (line === undefined) return;
    if (receive === null) return this.#take(reached, line, causes);
    while (reached.tried < inbox.length) {
      const send = inbox[reached.tried++]!;
      const joined = causes.map((count, at) => Math.max(count, send.causes[at]!));
      const payload = send.message?.payload ?? this.#loggedPayload(receive);
      const events = [{ from: setup.instance.nodes[send.from]!.id, ...payload }];
      if (payload === null) this.#makeUnknown(place, joined);
      else this.#take(reached, { ...line, steps: [{ ...receive, events }] }, joined);
    }
  }

  /** The payload of a received message, if the log gives all of it; otherwise null. */
  #loggedPayload({ handler, fields }: LineStep): object | null {
    const isWhole = countFields(fields) === (handler!.shape as StructShape).fields.length;
    return isWhole && this.#stepper.setup.mapping.shown === undefined ? fields : null;
  }

  #take({ place, state, clock }: ReachedState, line: Line, causes: Causes): void {
    const { node, index } = place;
    const next = this.#places[node.index]![index + 1]!;
    for (const chain of this.#stepper.takeLine(node, { taken: [], state, clock }, line, true)) {
      place.isPassed = true;
      // Most fitting messages change nothing, and the key of the old state is cached.
      const after = equal(chain.state, state) ? { ...chain, state } : chain;
      this.#addChain(next, after, causes.with(node.index, next.index));
    }
  }

  #makeUnknown({ node: { index: from }, index }: Place, causes: Causes): void {
    this.#unknownFrom[from] = Math.min(this.#unknownFrom[from]!, index);
    for (const to of this.#places.keys()) this.#addSend(to, { from, message: null, causes });
  }

  #addChain(place: Place, chain: StepChain, causes: Causes, unlogged = 0): void {
    this.#addState(place, chain, causes, unlogged);
    for (const { sends } of chain.taken)
      for (const message of sends)
        this.#addSend(message.to, { from: message.from, message, causes });
  }

  #addState(place: Place, local: LocalState, causes: Causes, unlogged: number): void {
    const { state, clock } = local;
    const keyOf = () => localKeyOf(local);
    const stateKey = clock === undefined ? this.#keys.getOrInsertComputed(state, keyOf) : keyOf();
    const key = unlogged === 0 ? stateKey : `${unlogged} ${stateKey}`;
    const least = loweredCauses(place.states.get(key)?.causes, causes);
    if (least === null) return;

    const create = () => ({ place, state, clock, unlogged, causes, tried: 0, isPending: false });
    const reached = place.states.getOrInsertComputed(key, create);
    reached.causes = least;
    reached.tried = 0;
    this.#enqueue(reached);
  }

  #enqueue(state: ReachedState): void {
    if (!state.isPending) this.#pending.push(state);
    state.isPending = true;
  }

  #addSend(to: number, sent: PossibleSend): void {
    const { from, message } = sent;
    const key = valueKeyOf([from, to, message && [message.tag, message.payload]]);
    const known = this.#sends.get(key);
    const causes = loweredCauses(known?.causes, sent.causes);
    if (causes === null) return;

    const send = { ...(known ?? sent), causes };
    this.#sends.set(key, send);
    for (const { receive, inbox, states } of this.#places[to]!.slice(causes[to])) {
      if (receive === null || (receive.from ?? from) !== from) continue;
      if (message !== null && !this.#stepper.isAwaited(to, receive, message)) continue;
      inbox.push(send);
      for (const state of states.values()) this.#enqueue(state);
    }
  }
}

/** Returns the minimum of two vector clocks, or null if that is the `known` one. */
const loweredCauses = (known: Causes | undefined, causes: Causes): Causes | null => {
  if (known === undefined) return causes;
  if (known.every((count, at) => count <= causes[at]!)) return null;
  return known.map((count, at) => Math.min(count, causes[at]!));
};

const placesOf = (log: NodeLines, { setup, times }: LineStepper): readonly Place[] => {
  const { node } = log;
  const places: Place[] = [];
  const add = (line: Line | undefined, startsLine: boolean, isOpaque: boolean): void => {
    const step = line?.steps[0];
    // Nobody sends the notices about a connection.
    const receive = step && isReceive(step) && !step.handler!.notice ? step : null;
    const lacksEvents = receive === null && step?.events === null;
    places.push({
      node,
      index: places.length,
      line,
      receive,
      startsLine,
      isOpaque: isOpaque || lacksEvents || receivesUnlogged(setup, node.index),
      restart: null,
      states: new Map(),
      inbox: [],
      isPassed: false,
    });
  };

  for (let index = 0; index < log.length; index++) {
    const line = log.at(index)!;
    const { steps, sharers } = line;
    // Time passes once for a whole line, so such a line can be neither split nor partly lost.
    const needsTime = times[node.index] !== null && (steps.length > 1 || isRestart(line));
    for (let at = 0; at < Math.max(1, steps.length); at++)
      add({ ...line, steps: steps.slice(at, at + 1) }, at === 0, needsTime || sharers !== null);
  }
  add(undefined, true, !log.isEnded);

  let restart: Place | null = null;
  for (const place of places.toReversed())
    if (place.line !== undefined && isRestart(place.line)) restart = place;
    else if (place.line?.steps[0]?.isSynced === true) restart = null;
    else place.restart = restart;
  return places;
};
