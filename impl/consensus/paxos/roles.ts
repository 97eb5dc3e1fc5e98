/**
 * The roles of single-decree Paxos: clients, proposers, acceptors and learners that choose one
 * value. Numbers in parentheses are sections of Lamport, "Paxos Made Simple" (2001).
 *
 * Each method takes one input and returns the records to log and the messages to send. Recovery
 * after a crash needs only a node's last record. Unexpected inputs (duplicate, stale, or from an
 * unknown site) do not change the state. The next ballot compensates for lost messages.
 */
import { Natural, Schema as S, TextOrBytes, variant } from "../../codec.ts";
import type { Addressed } from "../../core.ts";
import { NOTHING, type Step, send } from "../../step.ts";

export type Value = typeof TextOrBytes.Type;

const Proposal = S.Struct({ ballot: Natural, value: TextOrBytes });
export type Proposal = typeof Proposal.Type;

export const Content = S.Union(
  variant("request", { value: TextOrBytes }),
  variant("prepare", { ballot: Natural }),
  variant("promise", { ballot: Natural, accepted: S.NullOr(Proposal) }),
  variant("accept", Proposal.fields),
  variant("accepted", Proposal.fields),
  /** A rejection, with the promised ballot that the proposer must exceed. */
  variant("refused", { promised: Natural }),
  variant("learned", { value: TextOrBytes }),
);
export type Content = typeof Content.Type;

export type Message = Addressed & Content;

/** The nodes in each Paxos role. A node may have several roles. */
export interface Cluster {
  readonly proposers: readonly number[];
  readonly acceptors: readonly number[];
  /** The distinguished learners, to which every acceptor reports the proposals it accepts. */
  readonly learners: readonly number[];
  /** The clients and other learners that the distinguished learners notify of the chosen value. */
  readonly audience: readonly number[];
  /** The quorum sizes of the two phases. Their sum must exceed the number of acceptors. */
  readonly quorums: { readonly prepare: number; readonly accept: number };
}

/** A Paxos client. It may resend its request to the proposers until it learns the chosen value. */
export class Client {
  readonly #cluster: Cluster;
  #chosen: Value | null = null;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  /** The chosen value, which may be another client's; null until it is learned. */
  get chosen(): Value | null {
    return this.#chosen;
  }

  request(value: Value): Step<Message> {
    if (this.#chosen !== null) return NOTHING;
    return send({ to: this.#cluster.proposers, kind: "request", value });
  }

  receive(message: Content): void {
    if (message.kind === "learned") this.#chosen ??= message.value;
  }
}

export class Proposer {
  readonly #self: number;
  readonly #cluster: Cluster;
  #ballot = 0;
  /** The highest ballot that this proposer has used or seen. */
  #highest = 0;
  #phase: "idle" | "preparing" | "proposing" = "idle";
  #value: Value | null = null;
  readonly #promises = new Map<number, Proposal | null>();

  constructor(self: number, cluster: Cluster) {
    this.#self = self;
    this.#cluster = cluster;
  }

  /** @param records the ballots that the proposer used before the crash */
  static recover(self: number, cluster: Cluster, records: readonly number[]): Proposer {
    const proposer = new Proposer(self, cluster);
    proposer.#ballot = records.at(-1) ?? 0;
    proposer.#highest = proposer.#ballot;
    return proposer;
  }

  /** The last ballot that this proposer used; 0 if none. */
  get ballot(): number {
    return this.#ballot;
  }

  get phase(): "idle" | "preparing" | "proposing" {
    return this.#phase;
  }

  /** The value to propose unless an acceptor reports an accepted one; null before any request. */
  get value(): Value | null {
    return this.#value;
  }

  /** For each acceptor that has promised, the proposal that it had last accepted, or null. */
  get promises(): ReadonlyMap<number, Proposal | null> {
    return this.#promises;
  }

  /** This proposer's next ballot. Proposers draw from disjoint sets of ballots (section 2.5). */
  get nextBallot(): number {
    const { proposers } = this.#cluster;
    const first = proposers.indexOf(this.#self) + 1;
    const turns = Math.floor((this.#highest - first) / proposers.length) + 1;
    return first + turns * proposers.length;
  }

  /**
   * Starts a new ballot, unless there is no value to propose. If no value is learned, call it again
   * after a timeout that differs between proposers.
   *
   * @param value defaults to the first value requested by a client
   */
  propose(value = this.#value): Step<Message, number> {
    if (value === null) return NOTHING;

    this.#ballot = this.nextBallot;
    this.#highest = this.#ballot;
    this.#phase = "preparing";
    this.#value = value;
    this.#promises.clear();

    const { acceptors } = this.#cluster;
    const prepare: Message = { to: acceptors, kind: "prepare", ballot: this.#ballot };
    // The ballot is logged, so that a restarted proposer cannot reuse it for another value.
    return { records: [this.#ballot], messages: [prepare] };
  }

  receive(from: number, message: Content): Step<Message> {
    if (message.kind === "request") this.#value ??= message.value;
    if (message.kind === "refused") this.#highest = Math.max(this.#highest, message.promised);

    if (message.kind !== "promise" || message.ballot !== this.#ballot) return NOTHING;
    if (this.#phase !== "preparing" || !this.#cluster.acceptors.includes(from)) return NOTHING;

    this.#promises.set(from, message.accepted);
    return this.#promises.size < this.#cluster.quorums.prepare ? NOTHING : this.#sendAccept();
  }

  /** Paxos phase 2a: proposes a value, once a quorum has promised (section 2.2). */
  #sendAccept(): Step<Message> {
    const [latest] = [...this.#promises.values()]
      .filter((accepted) => accepted !== null)
      .toSorted((left, right) => right.ballot - left.ballot);

    this.#phase = "proposing";
    this.#promises.clear();
    // If a lower ballot has chosen a value, an acceptor of this quorum has accepted it, and all
    // later proposals repeat it. So the proposer is free to use its own only if none is reported.
    const proposal = { ballot: this.#ballot, value: latest?.value ?? this.#value! };
    return send({ to: this.#cluster.acceptors, kind: "accept", ...proposal });
  }
}

export const AcceptorRecord = S.Struct({
  /** The highest promised ballot. The acceptor rejects lower ballots. */
  promised: Natural,
  accepted: S.NullOr(Proposal),
});
export type AcceptorRecord = typeof AcceptorRecord.Type;

export class Acceptor {
  readonly #learners: readonly number[];
  #state: AcceptorRecord = { promised: 0, accepted: null };

  constructor({ learners }: Cluster) {
    this.#learners = learners;
  }

  static recover(cluster: Cluster, records: readonly AcceptorRecord[]): Acceptor {
    const acceptor = new Acceptor(cluster);
    acceptor.#state = records.at(-1) ?? acceptor.#state;
    return acceptor;
  }

  get state(): AcceptorRecord {
    return this.#state;
  }

  receive(from: number, message: Content): Step<Message, AcceptorRecord> {
    if (message.kind !== "prepare" && message.kind !== "accept") return NOTHING;

    const { promised, accepted } = this.#state;
    const { ballot } = message;
    // The promised ballot's proposer relies on this acceptor to accept nothing lower from now on.
    if (ballot < promised) return send({ to: [from], kind: "refused", promised });
    if (message.kind === "accept") return this.#accept({ ballot, value: message.value });

    if (ballot === promised) return NOTHING;
    return this.#write({ promised: ballot, accepted }, [
      { to: [from], kind: "promise", ballot, accepted },
    ]);
  }

  #accept(proposal: Proposal): Step<Message, AcceptorRecord> {
    const { ballot } = proposal;
    if (this.#state.accepted?.ballot === ballot) return NOTHING;

    return this.#write({ promised: ballot, accepted: proposal }, [
      { to: this.#learners, kind: "accepted", ...proposal },
    ]);
  }

  #write(state: AcceptorRecord, messages: readonly Message[]): Step<Message, AcceptorRecord> {
    this.#state = state;
    return { records: [state], messages };
  }
}

/**
 * The most ballots whose votes a learner keeps. It forgets the lowest, as if its votes were lost.
 */
const BALLOTS_MAX = 64;

/** A Paxos learner. It has no durable state: after a crash it relearns from the next ballot. */
export class Learner {
  readonly #cluster: Cluster;
  #learned: Value | null = null;
  /** For each ballot, the proposed value and the acceptors that have accepted it. */
  readonly #votes = new Map<number, { readonly value: Value; readonly sites: Set<number> }>();

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  /** The chosen value; null until this learner has learned it. */
  get learned(): Value | null {
    return this.#learned;
  }

  get votes(): ReadonlyMap<number, { readonly value: Value; readonly sites: ReadonlySet<number> }> {
    return this.#votes;
  }

  receive(from: number, message: Content): Step<Message> {
    if (this.#learned !== null) return NOTHING;
    if (message.kind === "learned") this.#learn(message.value);
    if (message.kind !== "accepted" || !this.#cluster.acceptors.includes(from)) return NOTHING;

    const { ballot, value } = message;
    // Votes count per ballot: a value that a quorum accepted in different ballots can still lose.
    const { sites } = this.#votes.get(ballot) ?? { sites: new Set() };
    this.#votes.set(ballot, { value, sites: sites.add(from) });
    if (this.#votes.size > BALLOTS_MAX) this.#votes.delete(Math.min(...this.#votes.keys()));

    if (sites.size < this.#cluster.quorums.accept) return NOTHING;
    this.#learn(value);
    return send({ to: this.#cluster.audience, kind: "learned", value });
  }

  #learn(value: Value): void {
    this.#learned = value;
    this.#votes.clear();
  }
}
