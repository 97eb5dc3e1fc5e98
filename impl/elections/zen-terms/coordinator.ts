/**
 * The safety rules of Elasticsearch 7's election, modelled on its class `CoordinationState`: a node
 * that elects a master and accepts the cluster states that the master publishes. Unexpected inputs
 * (duplicate, stale, or from an unknown node) are ignored.
 */
import { Natural, Schema as S, Text, variant } from "../../codec.ts";
import type { Addressed } from "../../core.ts";
import { NOTHING, type Step } from "../../step.ts";

/** Orders Elasticsearch's cluster states: by election term, then by version. */
const Stamp = S.Struct({ term: Natural, version: Natural });
type Stamp = typeof Stamp.Type;

const ClusterState = S.Struct({ ...Stamp.fields, contents: Text });
export type ClusterState = typeof ClusterState.Type;

export const Content = S.Union(
  variant("join", { term: Natural, last: Stamp }),
  variant("publish", { state: ClusterState }),
  variant("accepted", Stamp.fields),
);
type Content = typeof Content.Type;

type Message = Addressed & Content;

/** A node's term and the last cluster state that it accepted. Only the last record counts. */
export const Saved = S.Struct({ term: Natural, state: ClusterState });
export type Saved = typeof Saved.Type;

type Effects = Step<Message, Saved>;

const isAfter = (one: Stamp, other: Stamp): boolean =>
  one.term === other.term ? one.version > other.version : one.term > other.term;

export class Coordinator {
  readonly #site: number;
  readonly #voters: readonly number[];
  #saved: Saved;
  /**
   * The nodes that have voted for (joined) this node in this term; null if it cannot be elected.
   */
  #joins: Set<number> | null = null;
  #published: ClusterState | null = null;
  readonly #holders = new Set<number>();

  /**
   * @param saved the node's last durable record, or the cluster's agreed initial state of term 0
   */
  constructor(site: number, voters: readonly number[], saved: Saved) {
    this.#site = site;
    this.#voters = voters;
    this.#saved = saved;
  }

  get saved(): Saved {
    return this.#saved;
  }

  get joins(): ReadonlySet<number> | null {
    return this.#joins;
  }

  /** The last cluster state that this node published as master; null if it is not the master. */
  get published(): ClusterState | null {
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
  join(candidate: number, term: number): Effects {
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
  publish(contents: string): Effects {
    const { term, state } = this.#saved;
    if (this.#published?.version !== state.version) return NOTHING;
    this.#published = { term, version: state.version + 1, contents };
    this.#holders.clear();
    const message: Message = { to: this.#voters, kind: "publish", state: this.#published };
    return { records: [], messages: [message] };
  }

  receive(from: number, message: Content): Effects {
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
    this.#joins = null;
    this.#published = state;
  }

  #accept(from: number, state: ClusterState): Effects {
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

  #save(saved: Saved, messages: readonly Message[]): Effects {
    this.#saved = saved;
    return { records: [saved], messages };
  }

  #isMajority(sites: ReadonlySet<number>): boolean {
    return 2 * sites.size > this.#voters.length;
  }
}
