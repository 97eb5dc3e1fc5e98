/**
 * Computes which decisions traitors can cause in the oral-messages algorithm OM(m), each with its
 * minimal number of lies, by dynamic programming. In OM(m), a commander sends an *order*, such as
 * "attack", and each receiver relays it to the others by a recursive call of OM(m - 1). Each such
 * call gives every other receiver one vote. The calls are independent, so they are applied one at a
 * time, and only the fewest lies are kept for each combination of vote counts. Loyal nodes are
 * symmetric, so tuples are kept sorted.
 */
import { range } from "../../base/collections.ts";
import { VoteAutomaton, multisets, type Voting } from "./vote-automaton.ts";

/**
 * The parameters of one call of the recursive Oral Messages algorithm, OM(m). Nodes are only
 * counted, not named, so calls that differ only in node names share a memoised result.
 */
export interface RecursiveCall {
  readonly commander: "loyal" | "traitor";
  /** The number of loyal receivers, and of traitors among the receivers. */
  readonly loyal: number;
  readonly traitors: number;
  /** The remaining recursion depth: the m of OM(m). */
  readonly relays: number;
  /**
   * The command, such as "attack", that the commander would send if loyal, as an index among the
   * possible commands. Sending any other command is a lie.
   */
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
 * In Oral Messages, each receiver relays the commander's command to the other receivers, who count
 * it as a vote. This holds the loyal receivers' vote counts after some of those relays. The order
 * of relays is fixed: first the loyal receivers, sorted by the command that they got, and then the
 * traitors.
 */
export interface RelayCounts {
  /**
   * The state of each loyal receiver, encoded by `ReceiverStates`. The list is sorted, which puts
   * the receivers that have yet to relay the commander's order first.
   */
  readonly receiverStates: readonly number[];
  readonly lies: number;
  /** The tallies before the last relay; null if no receiver has relayed yet. */
  readonly before: RelayCounts | null;
  /**
   * The vote, such as "attack", that each loyal receiver got in the relay that led from `before` to
   * these counts. Indexed like `before.receiverStates`. The relaying node gets no vote, and has -1.
   */
  readonly said: readonly number[];
}

/** A canonical key for the receivers' decisions, invariant under permutation of the receivers. */
export const decisionsKey = (outcome: readonly number[]): string =>
  outcome.toSorted(ascending).join();

const ascending = (a: number, b: number): number => a - b;

/**
 * Encodes the state of a receiver in the oral-messages algorithm OM(m) as an integer: the votes
 * that it has counted, and the command, such as "attack", that it has yet to relay.
 */
export class ReceiverStates {
  readonly #automaton: VoteAutomaton;
  /**
   * Let `votes` be a receiver's state in the automaton that counts its votes, and `size` the number
   * of such states. A receiver is encoded as `command * size + votes` until it has relayed the
   * commander's command. After that the command is no longer needed, and the encoding is
   * `#hasRelayedBase + votes`.
   */
  readonly #hasRelayedBase: number;

  constructor(voting: Voting, others: number) {
    this.#automaton = new VoteAutomaton(voting, others);
    this.#hasRelayedBase = voting.orders * this.#automaton.size;
  }

  /** Returns the state of a receiver that has only received the commander's order. */
  first(received: number): number {
    return received * this.#automaton.size + this.#automaton.first[received]!;
  }

  /**
   * Returns the order that a receiver got from the commander. The receiver must not have relayed
   * that order yet, since the encoded state then forgets it.
   */
  receivedOrder(receiverState: number): number {
    return Math.floor(receiverState / this.#automaton.size);
  }

  /**
   * Returns the receivers' encoded states after one node has relayed the commander's command to the
   * others.
   * @param said the command that each receiver gets, and counts as a vote; -1 for the relaying
   * node.
   */
  after(before: readonly number[], said: readonly number[]): readonly number[] {
    const { size, next } = this.#automaton;
    return before.map((receiverState, at) => {
      const voteState = receiverState % size;
      if (said[at] === -1) return this.#hasRelayedBase + voteState;
      return receiverState - voteState + next[voteState]![said[at]!]!;
    });
  }

  /**
   * Returns the index of the command, such as "attack", on which a receiver decides. The receiver
   * must have counted the votes of all other receivers.
   */
  outcome(receiverState: number): number {
    return this.#automaton.outcome[receiverState % this.#automaton.size]!;
  }
}

/** A computation that can be suspended or abandoned at each `yield`. */
type Steps<T> = Generator<undefined, T>;

export class Outcomes {
  /**
   * Measures the work done so far: how many distinct combinations of the loyal receivers' vote
   * counts, or of their decisions, have been found.
   */
  examined = 0;
  readonly #voting: Voting;
  readonly #receiverStates = new Map<number, ReceiverStates>();
  readonly #reached = new Map<string, ReachableOutcomes>();
  readonly #afterSending = new Map<string, readonly ReachableOutcome[]>();

  constructor(voting: Voting) {
    this.#voting = voting;
  }

  /**
   * Returns the cached encoder that represents a receiver's vote counts as one integer, for a call
   * of Oral Messages with this many receivers.
   */
  receiverStatesAmong(receivers: number): ReceiverStates {
    const make = (): ReceiverStates => new ReceiverStates(this.#voting, receivers - 1);
    return this.#receiverStates.getOrInsertComputed(receivers, make);
  }

  /** Returns the memoised decisions reachable in a call of OM(m); undefined if not computed. */
  known(call: RecursiveCall): ReachableOutcomes | undefined {
    return this.#reached.get(keyOfCall(call));
  }

  /**
   * Computes every combination of the loyal receivers' decisions that traitors can cause in a call
   * of Oral Messages. The result is memoised. The generator yields at least every few thousand
   * combinations, so that the caller can pause or give up.
   */
  *reach(call: RecursiveCall): Steps<ReachableOutcomes> {
    const known = this.known(call);
    if (known !== undefined) return known;

    const { commander, loyal, order } = call;
    const best = new Map<string, ReachableOutcome>();
    const sendChoices =
      commander === "loyal"
        ? [Array<number>(loyal).fill(order)]
        : multisets(loyal, this.#voting.orders);
    for (const sent of sendChoices) {
      const lies = sent.filter((sentOrder) => sentOrder !== order).length;
      for (const reached of yield* this.#reachAfter(sent, call)) {
        const key = reached.outcome.join();
        const before = best.get(key);
        if (before !== undefined && before.lies <= reached.lies + lies) continue;
        if (before === undefined) this.examined++;
        best.set(key, { ...reached, lies: reached.lies + lies });
      }
    }

    this.#reached.set(keyOfCall(call), best);
    return best;
  }

  /**
   * Computes the decisions that the loyal receivers can reach after the commander has sent them the
   * orders in `sent`. The counts of lies in the result exclude the commander's lies.
   */
  *#reachAfter(sent: readonly number[], call: RecursiveCall): Steps<readonly ReachableOutcome[]> {
    const { loyal, traitors, relays, order } = call;
    if (relays === 0 || loyal === 0 || loyal + traitors === 1)
      return [{ outcome: sent, lies: 0, sent, tally: null }];

    const key = `${sent.join()}:${traitors}:${relays}:${order}`;
    const known = this.#afterSending.get(key);
    if (known !== undefined) return known;

    const receiverStates = this.receiverStatesAmong(loyal + traitors);
    const reached = (yield* this.#tallies(sent, call)).map((tally) => {
      const outcome = tally.receiverStates
        .map((state) => receiverStates.outcome(state))
        .toSorted(ascending);
      return { outcome, lies: tally.lies, sent, tally };
    });
    this.#afterSending.set(key, reached);
    return reached;
  }

  /** Computes all possible vote tallies after every receiver has relayed the commander's order. */
  *#tallies(sent: readonly number[], call: RecursiveCall): Steps<readonly RelayCounts[]> {
    const receiverStates = this.receiverStatesAmong(call.loyal + call.traitors);
    const first = sent.map((received) => receiverStates.first(received)).toSorted(ascending);
    let tallies: readonly RelayCounts[] = [
      { receiverStates: first, lies: 0, before: null, said: [] },
    ];

    const subCallOutcomes = new Map<number, ReachableOutcomes>();
    for (const received of new Set(call.traitors > 0 ? [...sent, -1] : sent))
      subCallOutcomes.set(received, yield* this.reach(relayCallOf(call, received)));

    for (let turn = 0; turn < call.loyal + call.traitors; turn++) {
      const isLoyal = turn < call.loyal;
      const found = new BestTallies(receiverStates, this.#voting.orders, isLoyal);
      for (const tally of tallies) {
        const received = isLoyal ? receiverStates.receivedOrder(tally.receiverStates[0]!) : -1;
        for (const reached of subCallOutcomes.get(received)!.values()) found.add(tally, reached);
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
 * Returns the nested call OM(m - 1) of Oral Messages, in which one receiver of `call` acts as
 * commander, and relays its command to the other receivers. Lies are counted only in messages to
 * loyal nodes, so a relaying traitor is taken to have received the true command, `call.order`.
 * @param received the command that the relaying receiver got if it is loyal; -1 if it is a traitor.
 */
export const relayCallOf = (call: RecursiveCall, received: number): RecursiveCall => {
  const relays = call.relays - 1;
  return received === -1
    ? { ...call, relays, commander: "traitor", traitors: call.traitors - 1 }
    : { ...call, relays, commander: "loyal", loyal: call.loyal - 1, order: received };
};

const keyOfCall = ({ commander, loyal, traitors, relays, order }: RecursiveCall): string =>
  `${commander}:${loyal}:${traitors}:${relays}:${order}`;

/**
 * One step of dynamic programming over Oral Messages. Collects the vote counts that the loyal
 * receivers can have after one more node has relayed its command. If several ways lead to the same
 * counts, keeps the way with the fewest lies.
 */
class BestTallies {
  /**
   * The number of new combinations of vote counts that `Outcomes` has not yet added to its
   * statistic `examined`.
   */
  uncounted = 0;
  readonly #best = new Map<string, RelayCounts>();
  readonly #receiverStates: ReceiverStates;
  readonly #orders: number;
  /**
   * Whether the node that now relays its command is loyal. If so, it is entry 0 in the list of
   * loyal receivers, and that entry gets no vote.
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
   * Adds all vote counts that can follow `before` when one more node relays its command. `outcome`
   * says which votes arrive, such as two "attack" and one "retreat", but not who gets which. So
   * every assignment to the receivers is tried.
   */
  add(before: RelayCounts, { outcome, lies }: ReachableOutcome): void {
    const { receiverStates } = before;
    const unassigned = range(this.#orders).map(
      (order) => outcome.filter((decision) => decision === order).length,
    );
    const said = receiverStates.map(() => -1);
    const first = this.#isLoyal ? 1 : 0;

    const distribute = (at: number): void => {
      if (at === receiverStates.length) return this.#keepCheapest(before, said, before.lies + lies);

      // Swapping the votes of two receivers in equal states gives nothing new. So try only the
      // assignments in which the later receiver's vote has an equal or higher index.
      const equalsPrevious = at > first && receiverStates[at] === receiverStates[at - 1];
      for (let order = equalsPrevious ? said[at - 1]! : 0; order < this.#orders; order++) {
        if (unassigned[order] === 0) continue;
        unassigned[order]!--;
        said[at] = order;
        distribute(at + 1);
        unassigned[order]!++;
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
