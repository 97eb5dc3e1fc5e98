/**
 * Infers which deliveries are confluent: invisible to properties, and commuting with every event
 * that the receiver could handle first, in every local state that such events lead to. The events
 * are the node's timers and requests, and all messages that any step has sent to it. Testing only
 * the events that are enabled now would be unsound.
 */
import { isInOrder } from "../../../model/instance/network-kinds.ts";
import { inputEvent, messageEvent, NONE } from "../../../semantics/network/events.ts";
import { areSameSends, discardsDeclined } from "../../../semantics/network/inbox.ts";
import type { Tables } from "../../states/tables.ts";
import { imagesIn, type Inference } from "./claims.ts";
import { GreatestFixpoint, type Delivery } from "./fixpoint.ts";
import { FAILS, type Probe } from "./probe.ts";

/** A delivery does not count as confluent if more local states than this would have to be tested. */
const MAX_LOCALS = 2 ** 11;
/** The most times that a delivery is tested against another event. Later tests fail. */
const MAX_DIAMONDS = 2 ** 20;

/** How far a delivery has been tested in one local state. */
interface Tested {
  /** The number of the node's events that it commutes with. */
  events: number;
  /** The same delivery in the other local states that those events lead to. */
  readonly next: Delivery[];
}

export class CommutingDeliveries implements Inference {
  readonly #search: Tables;
  readonly #probe: Probe;
  /** The confluent deliveries, in the probe's ids. */
  readonly #confluent = new GreatestFixpoint((...pair) => this.#dependencies(...pair), MAX_LOCALS);
  /** The deliveries that are confluent in their whole orbit, in the ids of the search. */
  readonly #orbits: GreatestFixpoint;
  /** For each node, the events that it may have to handle, in the probe's ids. */
  readonly #events: readonly number[][];
  /** By message and local state. Valid while the search has `#histories` history values. */
  #tested: Tested[][] = [];
  #histories = 0;
  #envelopesRead = 0;
  #diamonds = 0;

  constructor(search: Tables, probe: Probe) {
    this.#search = search;
    this.#probe = probe;
    this.#events = search.instance.nodes.map(({ inputs }) =>
      inputs.flatMap(({ kind }, at) => (kind === "restart" ? [] : [inputEvent(at)])),
    );
    this.#orbits = new GreatestFixpoint((local, envelope) => {
      const probed = probe.local(search.envelopes.receiver(envelope), local);
      const isConfluent = this.#confluent.has(probed, probe.envelope(envelope));
      return isConfluent ? imagesIn(search, [local, envelope]) : null;
    });
  }

  holds(local: number, envelope: number): boolean {
    const { envelopes } = this.#search;
    for (; this.#envelopesRead < envelopes.size; this.#envelopesRead++) {
      const sent = this.#envelopesRead;
      this.#events[envelopes.receiver(sent)]!.push(messageEvent(this.#probe.envelope(sent)));
    }
    return this.#orbits.has(local, envelope);
  }

  refresh(): void {
    this.#confluent.invalidate();
    this.#orbits.invalidate();
    const { size } = this.#search.history;
    if (size !== this.#histories) [this.#tested, this.#histories] = [[], size];
  }

  /** Tests a delivery in one local state, and returns the same delivery after each other event. */
  #dependencies(local: number, envelope: number): readonly Delivery[] | null {
    const node = this.#probe.tables.envelopes.receiver(envelope);
    const delivery = this.#probe.step(node, local, messageEvent(envelope));
    if (!this.#isInvisible(local, envelope, delivery)) return null;
    const events = this.#events[node]!;
    const tested = ((this.#tested[envelope] ??= [])[local] ??= { events: 0, next: [] });
    for (; tested.events < events.length; tested.events++) {
      const overtaken = this.#overtake(local, envelope, delivery, events[tested.events]!);
      if (overtaken === null) return null;
      if (overtaken !== local) tested.next.push([overtaken, envelope]);
    }
    return tested.next;
  }

  /**
   * Lets an event happen before a delivery. Returns the local state after the event; null unless
   * both orders have the same effect.
   */
  #overtake(local: number, envelope: number, delivery: number, event: number): number | null {
    if (event === messageEvent(envelope) || this.#isQueuedBehind(event, envelope)) return local;
    if (++this.#diamonds > MAX_DIAMONDS) return null;
    const probe = this.#probe;
    const { envelopes } = probe.tables;
    const node = envelopes.receiver(envelope);
    const first = probe.step(node, local, event);
    const mayVanish = (event & 1) === 0 && discardsDeclined(envelopes.kind(event >> 1));
    if (first === NONE && !mayVanish) return local;
    const delivered = this.#after(local, delivery);
    const second = probe.step(node, delivered, event);
    // If both orders fail, the reduced search reports the error wherever the full one would.
    if (first === FAILS && second === FAILS) return local;
    if (first === FAILS || second === FAILS || (second === NONE && !mayVanish)) return null;
    const overtaken = this.#after(local, first);
    const late = probe.step(node, overtaken, messageEvent(envelope));
    const commutes =
      late !== FAILS &&
      this.#after(overtaken, late) === this.#after(delivered, second) &&
      areSameSends(this.#sends(delivery, second), this.#sends(first, late), envelopes) &&
      probe.recordsSame(first, second);
    return commutes ? overtaken : null;
  }

  /**
   * Whether a delivery changes nothing that properties read, and commutes with the actions of other
   * nodes. A declined message counts as delivered without effect, unless it blocks a queue.
   */
  #isInvisible(local: number, envelope: number, step: number): boolean {
    const probe = this.#probe;
    const { envelopes, steps } = probe.tables;
    if (step === FAILS) return false;
    if (step === NONE) return envelopes.kind(envelope) !== "queue";
    // A message may be sent early unless it replaces a message, or merges with one that is then lost.
    const maySendEarly = (sent: number): boolean => {
      const { network, drop } = envelopes.type(sent);
      return network !== "latest" && (network !== "set" || drop < 0);
    };
    return (
      probe.looksSame(envelopes.receiver(envelope), local, steps.after(step)) &&
      steps.sends(step).every(maySendEarly) &&
      probe.recordsSame(step, NONE)
    );
  }

  /** Whether an event is a message that cannot overtake `envelope`, which heads a FIFO channel. */
  #isQueuedBehind(event: number, envelope: number): boolean {
    const { kind, sender } = this.#probe.tables.envelopes;
    return (
      (event & 1) === 0 &&
      sender(event >> 1) === sender(envelope) &&
      isInOrder(kind(envelope)) &&
      isInOrder(kind(event >> 1))
    );
  }

  #after(local: number, step: number): number {
    return step === NONE ? local : this.#probe.tables.steps.after(step);
  }

  #sends(one: number, other: number): readonly number[] {
    const { sends } = this.#probe.tables.steps;
    return (one === NONE ? [] : sends(one)).concat(other === NONE ? [] : sends(other));
  }
}
