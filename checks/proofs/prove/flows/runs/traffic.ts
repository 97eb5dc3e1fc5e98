/**
 * States that each message which a node receives exists by then: a loyal node has sent it to that
 * node in an earlier turn, or traitors can make it from the signatures that were sent to them.
 */
import { equal } from "../../../../../models/language/protocol.ts";
import { cached } from "../../../../base/collections.ts";
import { and, eq, FALSE, type Formula, gt, or, TRUE } from "../../../solver/formula.ts";
import type { Family } from "../../family.ts";
import type {
  CertifiedStatement,
  FlowMessage,
  FlowSend,
  FlowStep,
  SignedStatement,
  VoteSet,
} from "../automaton.ts";
import type { Seat, Seating, Share } from "./seating.ts";
import type { Peer, PeerReceipt, SeatTurn } from "./turn.ts";

export interface SeatPath {
  readonly peers: readonly Peer[];
  readonly turns: readonly SeatTurn[];
}

export class Traffic {
  readonly #family: Family;
  readonly #seating: Seating;
  readonly #paths: ReadonlyMap<Seat, SeatPath>;

  constructor(family: Family, seating: Seating, paths: ReadonlyMap<Seat, SeatPath>) {
    this.#family = family;
    this.#seating = seating;
    this.#paths = paths;
  }

  requireMessages({ turns }: SeatPath): void {
    const { circuit } = this.#seating;
    for (const turn of turns)
      for (const receipt of turn.receipts) {
        const { peer, message, happens } = receipt;
        const isForged =
          peer.isSelf || peer.seat.isTraitor === FALSE
            ? FALSE
            : and(peer.seat.isTraitor, this.#canForge(turn)(message));
        circuit.requireIf(happens, or(isForged, this.#wasSent(turn, receipt)));
      }

    const consumed = turns
      .flatMap(({ receipts }) => receipts)
      .filter(({ message }) => message.type.network !== "set");
    for (const [{ seat }, ofPeer] of Map.groupBy(consumed, ({ peer }) => peer))
      for (const same of Map.groupBy(ofPeer, ({ message }) => message).values())
        if (seat.isLoyal !== FALSE) circuit.requireAtMostOne(same.map(({ happens }) => happens));
  }

  #wasSent(turn: SeatTurn, { peer, message }: PeerReceipt): Formula {
    const receiver = this.#paths
      .get(peer.seat)!
      .peers.find(({ seat, isSelf }) => seat === turn.seat && isSelf === peer.isSelf)!;
    return this.#hasHappened(turn, peer.seat, (earlier) => {
      const sends = this.#sends(earlier)(message)(receiver);
      if (sends === FALSE || message.mixed === null) return sends;
      if (this.#family.instance.signatures.keepsCounts)
        return and(sends, this.#hasSameCounts(earlier, turn, message));
      const isSame = [...this.#certified(earlier)(message)].map(([value, isMember]) =>
        this.#seating.circuit.iff(isMember, turn.members.get(value) ?? FALSE),
      );
      return and(sends, isSame);
    });
  }

  /** Builds the condition that a `mixedCertificate` arrives with the counts with which it was sent. */
  #hasSameCounts(sender: SeatTurn, receiver: SeatTurn, message: FlowMessage): Formula {
    const ways = this.#sendsIn(sender)
      .get(message)!
      .map(({ step, isTaken }) => {
        const [test] = step.certifying;
        const areSame = message.mixed!.values.map((value) =>
          eq(
            receiver.copies.get(value) ?? 0,
            test ? sender.countSeen(step, test, value.contents) : 0,
          ),
        );
        return and(isTaken, areSame);
      });
    return or(ways);
  }

  /** Builds the condition that something happens in a turn of a seat before the turn `now`. */
  #hasHappened(now: SeatTurn, seat: Seat, happensIn: (turn: SeatTurn) => Formula): Formula {
    const { turns } = this.#paths.get(seat)!;
    if (seat === now.seat) return or(turns.slice(0, turns.indexOf(now)).map(happensIn));
    return or(turns.map((turn) => and(happensIn(turn), this.#follows(now)(turn))));
  }

  readonly #follows = cached((later: SeatTurn) =>
    cached((earlier: SeatTurn) => gt(later.time, earlier.time)),
  );

  readonly #sendsIn = cached(({ moves }: SeatTurn) =>
    Map.groupBy(
      moves.flatMap(({ step, isTaken }) => step.sends.map((send) => ({ step, isTaken, send }))),
      ({ send }) => send.message,
    ),
  );

  /** Whether a turn sends a message to all members of a peer. */
  readonly #sends = cached((turn: SeatTurn) =>
    cached((message: FlowMessage) =>
      cached((peer: Peer): Formula => {
        if (peer.seat.party !== message.receiver) return FALSE;
        const ways = (this.#sendsIn(turn).get(message) ?? []).map(({ isTaken, send }) =>
          and(isTaken, this.#isAddressed(turn, send, peer)),
        );
        return this.#seating.circuit.define(or(ways));
      }),
    ),
  );

  #isAddressed(turn: SeatTurn, { message, to }: FlowSend, peer: Peer): Formula {
    if (peer.isSelf) return to.includes("self") ? TRUE : FALSE;
    const leads = to.some(
      (round) =>
        typeof round === "number" && this.#seating.leaderOf(message.receiver, round) === peer.seat,
    );
    if (leads || (to.includes("others") && to.includes("sender"))) return TRUE;
    if (to.includes("others")) return this.#seating.circuit.not(turn.isFrom(peer));
    return to.includes("sender") ? and(turn.isFrom(peer), eq(peer.size, 1)) : FALSE;
  }

  /** For each value, whether it is in the `mixedCertificate` of a message that a turn sends. */
  readonly #certified = cached((turn: SeatTurn) =>
    cached((message: FlowMessage) => {
      const has = ({ certifying: [test] }: FlowStep, contents: object) =>
        test ? turn.sees(test, contents) : FALSE;
      return message.mixed!.values.map((value) => {
        const ways = this.#sendsIn(turn)
          .get(message)!
          .map(({ step, isTaken }) => and(isTaken, has(step, value.contents)));
        return [value, this.#seating.circuit.define(or(ways))] as const;
      });
    }),
  );

  /** Builds the condition that a seat has sent a traitor a message of a certain kind before `now`. */
  #hasLeaked(now: SeatTurn, seat: Seat, isWanted: (message: FlowMessage) => boolean): Formula {
    return this.#hasHappened(now, seat, (turn) =>
      or(
        [...this.#sendsIn(turn).keys()]
          .filter(isWanted)
          .map((message) => this.#leaks(turn)(message)),
      ),
    );
  }

  readonly #leaks = cached((turn: SeatTurn) =>
    cached((message: FlowMessage) => {
      const others = this.#paths.get(turn.seat)!.peers.filter(({ seat }) => seat !== turn.seat);
      return this.#seating.circuit.define(
        or(others.map((peer) => and(peer.seat.isTraitor, this.#sends(turn)(message)(peer)))),
      );
    }),
  );

  /** Whether a signature on one statement is accepted for another, if only because of a bug. */
  #passesFor(given: SignedStatement, wanted: SignedStatement): boolean {
    return (
      given === wanted ||
      this.#family.instance.signatures.flaws.some(
        ({ from, to, relabel }) =>
          from.signed === given.kind &&
          to.signed === wanted.kind &&
          relabel?.(given.contents).some((image) => equal(image, wanted.contents)),
      )
    );
  }

  #hasSignature(now: SeatTurn, seat: Seat, statement: SignedStatement): Formula {
    return or(
      seat.isTraitor,
      this.#hasLeaked(
        now,
        seat,
        ({ signed }) => signed !== null && this.#passesFor(signed.statement, statement),
      ),
    );
  }

  #hasCertificate(now: SeatTurn, { statement, needed }: CertifiedStatement): Formula {
    const { seats } = this.#seating;
    const isSame = (other: CertifiedStatement): boolean =>
      this.#passesFor(other.statement, statement) && equal(other.needed, needed);
    return or(
      this.#seating.reaches(this.#signers(now)(statement), 0, needed),
      seats.map((seat) =>
        this.#hasLeaked(now, seat, ({ certificates }) => certificates.some(isSame)),
      ),
    );
  }

  /** For each seat, whether traitors have its members' signatures on a statement before a turn. */
  readonly #signers = cached((now: SeatTurn) =>
    cached((statement: SignedStatement) =>
      this.#seating.seats.map((seat): Share => [
        this.#seating.circuit.define(this.#hasSignature(now, seat, statement)),
        seat.size,
      ]),
    ),
  );

  readonly #canForge = cached((now: SeatTurn) => {
    const canMix = cached((set: VoteSet) => this.#canMix(now, set));
    return cached(({ certificates, mixed }: FlowMessage) =>
      and(
        certificates.map((certificate) => this.#hasCertificate(now, certificate)),
        mixed ? canMix(mixed) : TRUE,
      ),
    );
  });

  /** Builds the condition that traitors can assemble the `mixedCertificate` that a turn receives. */
  #canMix(now: SeatTurn, set: VoteSet): Formula {
    const seating = this.#seating;
    const { circuit, seats } = seating;
    const members = [...now.members].filter(([value]) => set.values.includes(value));
    const picks = seats.map((seat, at) =>
      members.map(([{ statement }, isMember]) => {
        const pick = circuit.newFlag();
        circuit.requireIf(
          pick,
          and(isMember, this.#signers(now)(statement!)[at]![0], gt(seat.size, 0)),
        );
        return pick;
      }),
    );
    for (const ofSeat of picks) circuit.requireAtMostOne(ofSeat);
    const signersOf = (member: number) =>
      seating.sum(seats.map(({ size }, at) => [picks[at]![member]!, size]));
    return and(
      members.map(([{ certificates }, isMember], at) =>
        or(
          circuit.not(isMember),
          and(
            or(picks.map((ofSeat) => ofSeat[at]!)),
            certificates.map((certificate) => this.#hasCertificate(now, certificate)),
          ),
        ),
      ),
      seating.reaches(
        seats.map(({ size }, at) => [or(picks[at]!), size]),
        0,
        set.needed!,
      ),
      this.#family.instance.signatures.keepsCounts
        ? members.map(([value], at) => eq(now.copies.get(value)!, signersOf(at)))
        : circuit.not(
            seating.reaches(
              members.map(([, isMember]) => [isMember, 1]),
              -1,
              set.needed!,
            ),
          ),
    );
  }
}
