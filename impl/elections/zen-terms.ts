/**
 * The master election of Elasticsearch 7 without I/O, modelled on its class `CoordinationState`: a
 * node that elects a master and accepts the cluster states that the master publishes.
 *
 * Each method takes one input and returns the records to log and the messages to send. A
 * candidate's host requests all nodes, including its own, to `join` it in a term higher than any it
 * has seen. Recovery after a crash needs only the last record. Unexpected inputs (duplicate, stale,
 * or from an unknown node) are ignored.
 */
import { type Addressed, NOTHING, type Step } from "../step.ts";

/** Orders Elasticsearch's cluster states: by election term, then by version. */
export interface Stamp {
  readonly term: number;
  readonly version: number;
}

export interface ClusterState<T> extends Stamp {
  readonly contents: T;
}

export type Content<T> =
  | { readonly kind: "join"; readonly term: number; readonly last: Stamp }
  | { readonly kind: "publish"; readonly state: ClusterState<T> }
  | ({ readonly kind: "accepted" } & Stamp);

export type Message<T> = Addressed & Content<T>;

export interface Saved<T> {
  readonly term: number;
  /** The last cluster state (Elasticsearch's replicated metadata) that this node accepted. */
  readonly state: ClusterState<T>;
}

type Effects<T> = Step<Message<T>, Saved<T>>;

const isAfter = (one: Stamp, other: Stamp): boolean =>
  one.term === other.term ? one.version > other.version : one.term > other.term;

export class Coordinator<T> {
  readonly #site: number;
  readonly #voters: readonly number[];
  #saved: Saved<T>;
  /**
   * The nodes that have voted for (joined) this node in this term; null if it cannot be elected.
   */
  #joins: Set<number> | null = null;
  #published: ClusterState<T> | null = null;
  readonly #holders = new Set<number>();

  /**
   * @param saved the node's last durable record, or the cluster's agreed initial state of term 0
   */
  constructor(site: number, voters: readonly number[], saved: Saved<T>) {
    [this.#site, this.#voters, this.#saved] = [site, voters, saved];
  }

  get saved(): Saved<T> {
    return this.#saved;
  }

  get joins(): ReadonlySet<number> | null {
    return this.#joins;
  }

  /** The last cluster state that this node published as master; null if it is not the master. */
  get published(): ClusterState<T> | null {
    return this.#published;
  }

  /** The nodes that have accepted this master's latest published cluster state. */
  get holders(): ReadonlySet<number> {
    return this.#holders;
  }

  /** Whether a majority has accepted the published state, so the client may be acknowledged. */
  get isCommitted(): boolean {
    return this.#isMajority(this.#holders);
  }

  /** Votes for a candidate, possibly this node, as master. A node votes at most once per term. */
  join(candidate: number, term: number): Effects<T> {
    const { state } = this.#saved;
    if (term <= this.#saved.term) return NOTHING;
    const isOwn = candidate === this.#site;
    this.#joins = new Set(isOwn ? [candidate] : []);
    this.#published = null;
    this.#holders.clear();
    const { version } = state;
    const last = { term: state.term, version };
    return this.#save(
      { term, state },
      isOwn ? [] : [{ to: [candidate], kind: "join", term, last }],
    );
  }

  /**
   * Publishes the next cluster state. Ignored until this leader has itself accepted its last one.
   */
  publish(contents: T): Effects<T> {
    const { term, state } = this.#saved;
    if (this.#published?.version !== state.version) return NOTHING;
    this.#published = { term, version: state.version + 1, contents };
    this.#holders.clear();
    const message: Message<T> = { to: this.#voters, kind: "publish", state: this.#published };
    return { records: [], messages: [message] };
  }

  receive(from: number, message: Content<T>): Effects<T> {
    if (!this.#voters.includes(from)) return NOTHING;
    if (message.kind === "publish") return this.#accept(from, message.state);
    if (message.term !== this.#saved.term) return NOTHING;
    if (message.kind === "join") this.#count(from, message.last);
    else if (message.version === this.#published?.version) this.#holders.add(from);
    return NOTHING;
  }

  /**
   * Counts a vote, unless the voter has a newer state, which may contain an acknowledged change.
   */
  #count(from: number, last: Stamp): void {
    const { state } = this.#saved;
    if (this.#joins === null || isAfter(last, state)) return;
    if (!this.#isMajority(this.#joins.add(from))) return;
    [this.#joins, this.#published] = [null, state];
  }

  #accept(from: number, state: ClusterState<T>): Effects<T> {
    const { term } = this.#saved;
    if (state.term !== term || !isAfter(state, this.#saved.state)) return NOTHING;
    const isOwn = from === this.#site;
    if (isOwn) this.#holders.add(from);
    const { version } = state;
    return this.#save(
      { term, state },
      isOwn ? [] : [{ to: [from], kind: "accepted", term, version }],
    );
  }

  #save(saved: Saved<T>, messages: readonly Message<T>[]): Effects<T> {
    this.#saved = saved;
    return { records: [saved], messages };
  }

  #isMajority(sites: ReadonlySet<number>): boolean {
    return 2 * sites.size > this.#voters.length;
  }
}
