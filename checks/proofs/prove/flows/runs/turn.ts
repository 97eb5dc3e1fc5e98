/**
 * What the members of a seat do on one level: they store some votes, and then make one move. This
 * file states what their own rules require for that. `traffic.ts` adds that the messages exist.
 *
 * A node takes a vote from all members of a cohort or from none. If a vote causes the move, it is
 * the last of the turn's votes.
 */
import { equal } from "../../../../../models/language/protocol.ts";
import { cached } from "../../../../base/collections.ts";
import { plus, type Term } from "../../../../base/linear.ts";
import { and, eq, FALSE, type Formula, ge, or, TRUE } from "../../../solver/formula.ts";
import type { Family } from "../../family.ts";
import {
  type CountTest,
  type FlowMessage,
  type FlowStep,
  isOneVote,
  type VoteValue,
} from "../automaton.ts";
import { meetsThreshold } from "../parties.ts";
import type { Circuit } from "./circuit.ts";
import { arrivingVoteOf, type Bundle, type GraphLevel, type Vertex } from "./levels.ts";
import type { Seat, Seating, Share } from "./seating.ts";

/** Senders as a receiver sees them: the node itself, or the members of a seat other than itself. */
export interface Peer {
  readonly seat: Seat;
  readonly isSelf: boolean;
  readonly size: Term;
}

export interface PeerReceipt {
  readonly peer: Peer;
  readonly message: FlowMessage;
  /** The vote that the message adds. A message without one comes from only one member of the peer. */
  readonly value: VoteValue | undefined;
  readonly happens: Formula;
}

export interface TurnSetting {
  readonly family: Family;
  readonly seating: Seating;
  readonly seat: Seat;
  /** The first peer is the node itself. */
  readonly peers: readonly Peer[];
  readonly visits: (vertex: Vertex) => Formula;
}

export class SeatTurn {
  readonly seat: Seat;
  /** The solver's variable by which the turns of all seats are ordered. */
  readonly time: string;
  readonly moves: readonly (Bundle & { readonly isTaken: Formula })[];
  readonly happens: Formula;
  readonly receipts: readonly PeerReceipt[];
  /** For each value, whether it is in the `mixedCertificate` that the move receives. */
  readonly members = new Map<VoteValue, Formula>();
  /** For each of the `members`, its number of signers; empty unless certificates keep their counts. */
  readonly copies = new Map<VoteValue, Term>();
  readonly #setting: TurnSetting;
  readonly #circuit: Circuit;
  readonly #previous: SeatTurn | undefined;
  readonly #senders = new Map<Peer, Formula>();
  readonly #receiptsOf: ReadonlyMap<VoteValue | undefined, readonly PeerReceipt[]>;
  readonly #counts = new Map<string, Formula>();

  constructor(setting: TurnSetting, level: GraphLevel, previous: SeatTurn | undefined) {
    const { circuit } = setting.seating;
    this.seat = setting.seat;
    this.time = circuit.newNumber("time");
    this.#setting = setting;
    this.#circuit = circuit;
    this.#previous = previous;

    const isPossible = (bundle: Bundle): boolean =>
      this.#isAt(bundle) !== FALSE && this.#sendersOf(bundle.step).length > 0;
    const stores = level.stores.filter(isPossible);
    this.moves = level.moves
      .filter(isPossible)
      .map((bundle) => ({ ...bundle, isTaken: circuit.newFlag() }));
    this.happens = this.takes(() => true);
    for (const { step } of this.moves) this.#declareChoices(step);
    this.receipts = this.#declareReceipts([...this.moves, ...stores]);
    this.#receiptsOf = Map.groupBy(this.receipts, ({ value }) => value);

    circuit.requireAtMostOne(this.moves.map(({ isTaken }) => isTaken));
    circuit.requireAtMostOne([...this.#senders.values()]);
    for (const move of this.moves)
      circuit.requireIf(move.isTaken, and(this.#isAt(move), this.#allowsMove(move.step)));
    for (const receipt of this.receipts)
      circuit.requireIf(receipt.happens, this.#allowsReceipt(receipt, stores));
  }

  /** Builds the condition that the turn's move is of a certain kind. */
  takes(isWanted: (step: FlowStep) => boolean): Formula {
    return this.#circuit.define(
      or(this.moves.filter(({ step }) => isWanted(step)).map(({ isTaken }) => isTaken)),
    );
  }

  /** The condition that the message which causes the move, if there is one, is from a peer. */
  isFrom(peer: Peer): Formula {
    return this.#senders.get(peer) ?? FALSE;
  }

  /** Builds the condition that a test of the move sees a vote with these contents. */
  sees({ set, values, known }: CountTest, contents: object): Formula {
    if (known.some((vote) => equal(vote.contents, contents))) return TRUE;
    const value = values.find((candidate) => equal(candidate.contents, contents));
    if (value === undefined) return FALSE;
    return set?.needed
      ? (this.members.get(value) ?? FALSE)
      : or(this.#setting.peers.map((peer) => this.#holds(value)(peer)));
  }

  /** Builds a term for the number of votes with these contents that a test of a move sees. */
  countSeen(step: FlowStep, test: CountTest, contents: object): Term {
    const values = test.values.filter((value) => equal(value.contents, contents));
    if (test.set?.needed) return this.#copiesOf(values);

    const known = test.known.filter((vote) => equal(vote.contents, contents));
    const held = this.#sharesOf(values, knownOwnValues(step, values, known));
    const arrives = values.includes(arrivingVoteOf(step)?.value as VoteValue);
    return plus(this.#setting.seating.sum(held), known.length - Number(arrives));
  }

  #copiesOf(values: readonly VoteValue[]): Term {
    return plus(...values.map((value) => this.copies.get(value) ?? 0));
  }

  readonly #isAt = cached(({ arcs }: Bundle) =>
    or(arcs.map(({ from }) => this.#setting.visits(from))),
  );

  /** The peers that can cause a step, given who leads. A node causes its own timers and requests. */
  readonly #sendersOf = cached(({ event, leaders }: FlowStep): readonly Peer[] => {
    const { seating, peers } = this.#setting;
    const from = event.kind === "message" && event.from.node !== "self" ? event.from.party : null;
    return peers.filter(
      ({ seat, isSelf }) =>
        (isSelf ? from === null : from === seat.party) &&
        leaders.every(({ party, round, leader }) => {
          const leading = seating.leaderOf(party, round);
          if (leading === this.seat) return leader === "self";
          return leader === (leading === seat ? "sender" : null);
        }),
    );
  });

  #declareChoices(step: FlowStep): void {
    const newFlag = () => this.#circuit.newFlag();
    for (const peer of this.#sendersOf(step)) this.#senders.getOrInsertComputed(peer, newFlag);
    for (const { set, values, isMet } of step.tests)
      if (set?.needed && isMet)
        for (const value of values)
          this.members.getOrInsertComputed(value, () => this.#newMember(value));
  }

  #newMember(value: VoteValue): Formula {
    if (!this.#setting.family.instance.signatures.keepsCounts) return this.#circuit.newFlag();
    const copies = this.#circuit.newNumber("copies");
    this.copies.set(value, copies);
    return ge(copies, 1);
  }

  #declareReceipts(bundles: readonly Bundle[]): readonly PeerReceipt[] {
    const byMessage = new Map<FlowMessage, PeerReceipt[]>();
    for (const { step } of bundles) {
      if (step.event.kind !== "message") continue;
      const { message } = step.event;
      const value = arrivingVoteOf(step)?.value;
      const known = byMessage.getOrInsertComputed(message, () => []);
      for (const peer of this.#sendersOf(step))
        if (!known.some((other) => other.peer === peer && other.value === value))
          known.push({ peer, message, value, happens: this.#circuit.newFlag() });
    }
    return [...byMessage.values()].flat();
  }

  #allowsMove(step: FlowStep): Formula {
    const vote = arrivingVoteOf(step);
    const arrivals = this.#sendersOf(step).map((peer) =>
      and(
        this.isFrom(peer),
        this.#receiptsOf
          .get(vote?.value)
          ?.find((receipt) => receipt.peer === peer && handles(step, receipt))?.happens ?? TRUE,
        this.#passesLookups(step, peer),
        singlesOutSender(step) ? eq(peer.size, 1) : TRUE,
      ),
    );
    const tests = step.tests.map((test) => {
      // The arriving vote is among those held, but a test lists it in `known` if it counts it.
      const isMet = this.#meets(test, vote && test.values.includes(vote.value) ? -1 : 0, step);
      return test.isMet ? isMet : this.#circuit.not(isMet);
    });
    return and(or(arrivals), tests, this.#hasSingleVotes(step));
  }

  /**
   * Builds the condition that no node has two votes among those that a step passes to `atLeastVoters`.
   * The number of votes is then the number of voters. Runs that need such a second vote are not found.
   */
  #hasSingleVotes({ tests }: FlowStep): Formula {
    const repeats = tests
      .filter(({ countsVoters }) => countsVoters)
      .flatMap(({ values, known }) =>
        this.#setting.peers.map((peer) => {
          const own = peer.isSelf ? known.find(({ by }) => by === "self") : undefined;
          const others = values.filter(({ contents }) => !equal(contents, own?.contents));
          return this.#circuit.atLeast(
            own ? 1 : 2,
            others.map((value) => this.#holds(value)(peer)),
          );
        }),
      );
    return this.#circuit.not(or(repeats));
  }

  #allowsReceipt(receipt: PeerReceipt, stores: readonly Bundle[]): Formula {
    const { peer, value } = receipt;
    const causes = this.moves.filter(({ step }) => handles(step, receipt));
    const causesMove = and(this.isFrom(peer), or(causes.map(({ isTaken }) => isTaken)));
    if (value === undefined) return and(ge(peer.size, 1), causesMove);

    const repeats = this.#receiptsOf
      .get(value)!
      .filter((other) => other !== receipt && other.peer === peer);
    const storing = stores
      .filter(({ step }) => handles(step, receipt) && this.#sendersOf(step).includes(peer))
      .map((store) => and(this.#allowsStore(store), this.#passesLookups(store.step, peer)));
    return and(
      ge(peer.size, 1),
      this.happens,
      this.#circuit.not(
        or(
          this.#heldBefore(value, peer),
          repeats.map(({ happens }) => happens),
        ),
      ),
      or(and(causesMove, eq(peer.size, 1)), storing),
    );
  }

  /**
   * Builds the condition that a step which only stores a vote is enabled for all votes that the
   * turn stores. Counts only grow, so a threshold that the step must meet is checked at the first
   * of those votes, and one that it must miss at the last.
   */
  readonly #allowsStore = cached((store: Bundle): Formula => {
    const { step } = store;
    const { not } = this.#circuit;
    const tests = step.tests.map((test) => {
      if (test.isMet) return this.#meets(test, 0, step, "before");
      const isCounted = (one: FlowStep) =>
        test.values.includes(arrivingVoteOf(one)?.value as VoteValue);
      const extra = isCounted(step) ? -1 : 0;
      return or(
        not(this.#meets(test, extra, step)),
        and(this.takes(isCounted), not(this.#meets(test, extra - 1, step))),
      );
    });
    return and(this.#isAt(store), tests, this.#hasSingleVotes(step));
  });

  #passesLookups(step: FlowStep, sender: Peer): Formula {
    const arriving = arrivingVoteOf(step)?.value;
    return and(
      step.lookups.map(({ by, values, isMet }) => {
        const peer = by === "self" ? this.#setting.peers[0]! : sender;
        const others = values.filter((value) => peer !== sender || value !== arriving);
        if (isMet && step.from === step.to)
          return or(others.map((value) => this.#heldBefore(value, peer)));
        const held = others.map((value) => this.#holds(value)(peer));
        return isMet ? or(held) : and(held.map((literal) => this.#circuit.not(literal)));
      }),
    );
  }

  /** Builds the condition that a test's votes and `extra` more reach its threshold. */
  #meets(
    { set, values, known, threshold }: CountTest,
    extra: number,
    step: FlowStep,
    when?: "before",
  ): Formula {
    const { family, seating } = this.#setting;
    if (set?.needed && family.instance.signatures.keepsCounts)
      return meetsThreshold(family, this.#copiesOf(values), threshold);
    if (set?.needed)
      return isOneVote(threshold)
        ? or(values.map((value) => this.members.get(value) ?? FALSE))
        : TRUE;

    const own = knownOwnValues(step, values, known);
    const names = [values, own].map((some) => some.map(({ name }) => name));
    return this.#counts.getOrInsertComputed(
      JSON.stringify([names, known.length + extra, threshold, when]),
      () => {
        const shares = this.#sharesOf(values, own, when);
        return this.#circuit.define(seating.reaches(shares, known.length + extra, threshold));
      },
    );
  }

  /** Lists the held votes for some values, without the node's own votes for the values in `own`. */
  #sharesOf(values: readonly VoteValue[], own: readonly VoteValue[], when?: "before") {
    return this.#setting.peers.flatMap((peer) =>
      values
        .filter((value) => !peer.isSelf || !own.includes(value))
        .map((value): Share => [
          when ? this.#heldBefore(value, peer) : this.#holds(value)(peer),
          peer.size,
        ]),
    );
  }

  #heldBefore(value: VoteValue, peer: Peer): Formula {
    return this.#previous ? this.#previous.#keeps(value)(peer) : FALSE;
  }

  /** Whether the node holds a peer's votes for a value, once the turn's messages have arrived. */
  readonly #holds = cached((value: VoteValue) =>
    cached((peer: Peer): Formula => {
      const receipts = (this.#receiptsOf.get(value) ?? []).filter(
        (receipt) => receipt.peer === peer,
      );
      return this.#circuit.define(
        or(
          this.#heldBefore(value, peer),
          receipts.map(({ happens }) => happens),
        ),
      );
    }),
  );

  /** Whether the node holds a peer's votes for a value after the move. */
  readonly #keeps = cached((value: VoteValue) => {
    const drops = this.takes(({ dropped }) => dropped.includes(value));
    const flips = this.takes(
      (step) => singlesOutSender(step) && arrivingVoteOf(step)!.value === value,
    );
    const casts = this.takes(({ added }) =>
      added.some((vote) => vote.value === value && vote.by === "self" && vote.isStored),
    );
    return cached((peer: Peer): Formula => {
      const stays = this.#circuit.iff(drops, and(flips, this.isFrom(peer)));
      return this.#circuit.define(
        or(and(this.#holds(value)(peer), stays), peer.isSelf ? casts : FALSE),
      );
    });
  });
}

/** The values of the node's own votes that a test lists as `known`, which must not count twice. */
const knownOwnValues = (
  step: FlowStep,
  values: readonly VoteValue[],
  known: CountTest["known"],
) => {
  const arriving = arrivingVoteOf(step);
  return known
    .flatMap(({ by, contents }) =>
      by === "self" ? values.filter((value) => equal(value.contents, contents)) : [],
    )
    .filter((value) => arriving?.by !== "self" || value !== arriving.value);
};

/** Whether a step receives a receipt's message, and adds its vote. */
export const handles = (step: FlowStep, { message, value }: PeerReceipt): boolean =>
  step.event.kind === "message" &&
  step.event.message === message &&
  arrivingVoteOf(step)?.value === value;

/** Whether a step keeps the arriving vote but drops the earlier ones for its value, or vice versa. */
const singlesOutSender = (step: FlowStep): boolean => {
  const vote = arrivingVoteOf(step);
  return vote !== undefined && vote.isStored === step.dropped.includes(vote.value);
};
