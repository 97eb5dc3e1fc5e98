/**
 * Dynamic programming over the recursion of OM(m): computes an instance's reachable outcomes, each
 * with its minimal number of lies, from the sub-instances in which a receiver relays its order.
 *
 * The sub-instances are independent, so the votes of all loyal receivers are a sum over them, and
 * the minimal cost is found by adding one sub-instance at a time. Loyal nodes are symmetric, so
 * tuples are kept sorted.
 */
import { getOrCreate, range } from "../../base/collections.ts";
import { VoteAutomaton, multisets, type Voting } from "./vote-automaton.ts";

/** A recursive call of OM(m), reduced to what the receivers' decisions depend on: the memo key. */
export interface RecursiveCall {
  readonly commander: "loyal" | "traitor";
  /** The number of loyal receivers, and of traitors among the receivers. */
  readonly loyal: number;
  readonly traitors: number;
  /** The remaining recursion depth: the m of OM(m). */
  readonly relays: number;
  /** The order that a loyal commander sends. A traitor that sends any other order lies. */
  readonly order: number;
}

/** A reachable combination of decisions in OM(m), and how to reach it with the fewest lies. */
export interface ReachableOutcome {
  /** The decisions ("attack", "retreat") of the loyal receivers, as sorted indices. */
  readonly outcome: readonly number[];
  readonly lies: number;
  /** The command, such as "attack", that the commander sends to each loyal receiver. */
  readonly sent: readonly number[];
  /** The receivers' votes after all relays; null if they decide without any relay. */
  readonly tally: RelayCounts | null;
}
export type ReachableOutcomes = ReadonlyMap<string, ReachableOutcome>;

/**
 * The vote tallies of OM(m)'s loyal receivers after some have relayed the commander's order. Loyal
 * receivers relay first, sorted by initial state; the traitors follow.
 */
export interface RelayCounts {
  /** Sorted, so that receivers that have not yet relayed the commander's order come first. */
  readonly receiverStates: readonly number[];
  readonly lies: number;
  readonly before: RelayCounts | null;
  /**
   * The order (such as attack) that each receiver got from the last relay, indexed like
   * `before.receiverStates`; -1 for the relaying node.
   */
  readonly said: readonly number[];
}

/** A canonical key for the receivers' decisions, invariant under permutation of the receivers. */
export const decisionsKey = (outcome: readonly number[]): string =>
  outcome.toSorted(ascending).join();

const ascending = (a: number, b: number): number => a - b;

/**
 * Encodes an OM(m) receiver's state as an integer: its votes, and the order it has yet to relay.
 */
export class ReceiverStates {
  readonly #automaton: VoteAutomaton;
  readonly #spoken: number;

  constructor(voting: Voting, others: number) {
    this.#automaton = new VoteAutomaton(voting, others);
    this.#spoken = voting.orders * this.#automaton.size;
  }

  first(own: number): number {
    return own * this.#automaton.size + this.#automaton.first[own]!;
  }

  own(receiverState: number): number {
    return Math.floor(receiverState / this.#automaton.size);
  }

  /** Returns the receivers' states after each got its order in `said`; -1 marks the sender. */
  after(before: readonly number[], said: readonly number[]): readonly number[] {
    const { size, next } = this.#automaton;
    return before.map((receiverState, at) => {
      const voteState = receiverState % size;
      if (said[at] === -1) return this.#spoken + voteState;
      return receiverState - voteState + next[voteState]![said[at]!]!;
    });
  }

  outcome(receiverState: number): number {
    return this.#automaton.outcome[receiverState % this.#automaton.size]!;
  }
}

/** A computation that can be suspended or abandoned at each `yield`. */
type Steps<T> = Generator<undefined, T>;

export class Outcomes {
  /** The number of distinct tuples of receivers' voting states or decisions found so far. */
  examined = 0;
  readonly #voting: Voting;
  readonly #receiverStates = new Map<number, ReceiverStates>();
  readonly #reached = new Map<string, ReachableOutcomes>();
  readonly #afterSending = new Map<string, readonly ReachableOutcome[]>();

  constructor(voting: Voting) {
    this.#voting = voting;
  }

  /** Returns the integer encoding of voting states for an OM(m) call with this many receivers. */
  receiverStatesAmong(receivers: number): ReceiverStates {
    const make = (): ReceiverStates => new ReceiverStates(this.#voting, receivers - 1);
    return getOrCreate(this.#receiverStates, receivers, make);
  }

  /** Returns the memoised decisions reachable in a call of OM(m); undefined if not computed. */
  known(part: RecursiveCall): ReachableOutcomes | undefined {
    return this.#reached.get(keyOfPart(part));
  }

  /**
   * Computes the decisions reachable in a call of OM(m), memoised. Pauses at a `yield` at least
   * every few thousand tuples.
   */
  *reach(part: RecursiveCall): Steps<ReachableOutcomes> {
    const known = this.known(part);
    if (known !== undefined) return known;
    const { commander, loyal, order } = part;
    const best = new Map<string, ReachableOutcome>();
    const sendChoices =
      commander === "loyal"
        ? [Array<number>(loyal).fill(order)]
        : multisets(loyal, this.#voting.orders);
    for (const sent of sendChoices) {
      const lies = sent.filter((one) => one !== order).length;
      for (const reached of yield* this.#reachAfter(sent, part)) {
        const key = reached.outcome.join();
        const before = best.get(key);
        if (before !== undefined && before.lies <= reached.lies + lies) continue;
        if (before === undefined) this.examined++;
        best.set(key, { ...reached, lies: reached.lies + lies });
      }
    }
    this.#reached.set(keyOfPart(part), best);
    return best;
  }

  /**
   * Computes the decisions that loyal generals can reach in OM(m) for given messages of the
   * commander. Their costs count only the false messages of other traitors.
   */
  *#reachAfter(sent: readonly number[], part: RecursiveCall): Steps<readonly ReachableOutcome[]> {
    const { loyal, traitors, relays, order } = part;
    if (relays === 0 || loyal === 0 || loyal + traitors === 1)
      return [{ outcome: sent, lies: 0, sent, tally: null }];
    const key = `${sent.join()}:${traitors}:${relays}:${order}`;
    const known = this.#afterSending.get(key);
    if (known !== undefined) return known;
    const receiverStates = this.receiverStatesAmong(loyal + traitors);
    const reached = (yield* this.#tallies(sent, part)).map((tally) => {
      const outcome = tally.receiverStates
        .map((one) => receiverStates.outcome(one))
        .toSorted(ascending);
      return { outcome, lies: tally.lies, sent, tally };
    });
    this.#afterSending.set(key, reached);
    return reached;
  }

  /** Computes all possible vote tallies after every receiver has relayed the commander's order. */
  *#tallies(sent: readonly number[], part: RecursiveCall): Steps<readonly RelayCounts[]> {
    const receiverStates = this.receiverStatesAmong(part.loyal + part.traitors);
    const first = sent.map((own) => receiverStates.first(own)).toSorted(ascending);
    let tallies: readonly RelayCounts[] = [
      { receiverStates: first, lies: 0, before: null, said: [] },
    ];
    const smaller = new Map<number, ReachableOutcomes>();
    for (const own of new Set(part.traitors > 0 ? [...sent, -1] : sent))
      smaller.set(own, yield* this.reach(smallerOf(part, own)));
    for (let turn = 0; turn < part.loyal + part.traitors; turn++) {
      const isLoyal = turn < part.loyal;
      const found = new BestTallies(receiverStates, this.#voting.orders, isLoyal);
      for (const tally of tallies) {
        const own = isLoyal ? receiverStates.own(tally.receiverStates[0]!) : -1;
        for (const reached of smaller.get(own)!.values()) found.add(tally, reached);
        this.examined += found.uncounted;
        found.uncounted = 0;
        yield;
      }
      tallies = found.tallies;
    }
    return tallies;
  }
}

/**
 * The recursive call of OM(m) in which a receiver relays its order to all the others. Traitors do
 * not lie to each other, so a traitor's lies are counted against the commander's true order.
 * @param own the order that a loyal receiver has got; -1 for a traitor.
 */
export const smallerOf = (part: RecursiveCall, own: number): RecursiveCall => {
  const relays = part.relays - 1;
  return own === -1
    ? { ...part, relays, commander: "traitor", traitors: part.traitors - 1 }
    : { ...part, relays, commander: "loyal", loyal: part.loyal - 1, order: own };
};

const keyOfPart = ({ commander, loyal, traitors, relays, order }: RecursiveCall): string =>
  `${commander}:${loyal}:${traitors}:${relays}:${order}`;

/**
 * The distinct vote tallies after one more general has relayed, each with the fewest false messages
 * that reach it.
 */
class BestTallies {
  /** The number of vote tallies added since the caller last reset this counter. */
  uncounted = 0;
  readonly #best = new Map<string, RelayCounts>();
  readonly #receiverStates: ReceiverStates;
  readonly #orders: number;
  /**
   * Whether the relaying node is loyal: then it is the first receiver, and sends itself nothing.
   */
  readonly #isLoyal: boolean;

  constructor(receiverStates: ReceiverStates, orders: number, isLoyal: boolean) {
    this.#receiverStates = receiverStates;
    this.#orders = orders;
    this.#isLoyal = isLoyal;
  }

  get tallies(): readonly RelayCounts[] {
    return [...this.#best.values()];
  }

  /**
   * Extends a vote tally by the result of one recursive call of OM(m), trying every assignment of
   * its decisions to the receivers.
   */
  add(before: RelayCounts, { outcome, lies }: ReachableOutcome): void {
    const { receiverStates } = before;
    const left = range(this.#orders).map((order) => outcome.filter((o) => o === order).length);
    const said = receiverStates.map(() => -1);
    const first = this.#isLoyal ? 1 : 0;
    const distribute = (at: number): void => {
      if (at === receiverStates.length) return this.#keepCheapest(before, said, before.lies + lies);
      const isLikeLast = at > first && receiverStates[at] === receiverStates[at - 1];
      for (let order = isLikeLast ? said[at - 1]! : 0; order < this.#orders; order++) {
        if (left[order] === 0) continue;
        left[order]!--;
        said[at] = order;
        distribute(at + 1);
        left[order]!++;
      }
    };
    distribute(first);
  }

  #keepCheapest(before: RelayCounts, said: readonly number[], lies: number): void {
    const after = this.#receiverStates.after(before.receiverStates, said);
    const receiverStates = after.toSorted(ascending);
    const key = receiverStates.join();
    const known = this.#best.get(key);
    if (known !== undefined && known.lies <= lies) return;
    if (known === undefined) this.uncounted++;
    this.#best.set(key, { receiverStates, lies, before, said: [...said] });
  }
}
