/**
 * A small Raft (Ongaro and Ousterhout, 2014) with linearizable reads, but without snapshots or
 * membership changes. Each of eight classic bugs can be planted in it: look for `this.#has`.
 */
import {
  consensus,
  type ConsensusNode,
  type ConsensusOptions,
  logRaft,
  type Replica,
} from "strategos/sim";

/** The bugs, each with the number of nodes that it needs. */
export const RAFT_BUGS = {
  "figure-8": { nodes: 3, mistake: "a leader commits an entry of an earlier term by its copies" },
  "vote-not-saved": { nodes: 3, mistake: "a node forgets its vote in a crash" },
  "stale-append-truncates": { nodes: 3, mistake: "a follower cuts its log without a conflict" },
  "stale-reply-counted": { nodes: 5, mistake: "a leader believes a reply of an earlier term" },
  "vote-counted-twice": { nodes: 5, mistake: "a candidate counts votes instead of voters" },
  "only-lengths-compared": { nodes: 3, mistake: "a voter ignores the term of the last entry" },
  "read-without-quorum": { nodes: 3, mistake: "a leader reads without asking if it still leads" },
  "read-before-commit": { nodes: 3, mistake: "a leader reads before its first commit" },
} as const;

export type RaftBug = keyof typeof RAFT_BUGS;

interface Entry {
  readonly term: number;
  /** Null in the no-op with which a leader begins its term. */
  readonly command: string | null;
}

/** The index and the term of an entry, which together identify it. */
interface Position {
  readonly index: number;
  readonly term: number;
}

interface Append {
  readonly previous: Position;
  readonly entries: readonly Entry[];
  readonly commit: number;
  /** The number of the leader's latest read. A reply with it shows that it still led by then. */
  readonly round: number;
}

interface Reply {
  readonly success: boolean;
  /** The last index that matches the leader's log or, after a failure, that may match it. */
  readonly index: number;
  readonly round: number;
}

type Body =
  | { readonly type: "RequestVote"; readonly last: Position }
  | { readonly type: "Vote" }
  | ({ readonly type: "Append" } & Append)
  | ({ readonly type: "Reply" } & Reply)
  | { readonly type: "NewerTerm" };

/** What a leader knows of a follower. */
interface Progress {
  next: number;
  match: number;
  round: number;
}

class Raft {
  readonly #node: ConsensusNode;
  readonly #bug: RaftBug | undefined;
  readonly #majority: number;
  /** The most entries in a message. Tiny batches reach states that large ones skip. */
  readonly #batch = Math.random() < 0.5 ? 1 : 16;

  #term: number;
  #votedFor: string | null;
  /** Index 0 holds a placeholder, so that every entry has one before it. */
  readonly #log: Entry[] = [{ term: 0, command: null }];

  #role: "follower" | "candidate" | "leader" = "follower";
  #commit = 0;
  #voters: string[] = [];
  readonly #followers = new Map<string, Progress>();
  #round = 0;
  #reads: { readonly round: number; readonly answer: () => void }[] = [];
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(node: ConsensusNode, bug: RaftBug | undefined) {
    const { storage, members } = node;
    this.#node = node;
    this.#bug = bug;
    this.#majority = Math.floor(members.length / 2) + 1;

    const saved = storage.get<{ term: number; votedFor: string | null }>("vote");
    this.#term = saved?.term ?? 0;
    this.#votedFor = saved?.votedFor ?? null;
    for (let entry; (entry = storage.get<Entry>(`entry ${this.#log.length}`));)
      this.#log.push(entry);

    this.#resetTimer();
  }

  status() {
    return { term: this.#term, isLeader: this.#role === "leader", votedFor: this.#votedFor };
  }

  state() {
    const { index, term } = this.#last;
    return { ...this.status(), lastIndex: index, lastTerm: term, commit: this.#commit };
  }

  propose(command: string | null): void {
    if (this.#role !== "leader") return;
    this.#append({ term: this.#term, command });
    this.#broadcast();
  }

  read(): Promise<string[]> | undefined {
    if (this.#role !== "leader") return undefined;
    return new Promise((resolve) => {
      this.#reads.push({ round: ++this.#round, answer: () => resolve(this.#node.applied()) });
      this.#broadcast();
    });
  }

  receive(from: string, message: Body & { readonly term: number }): void {
    if (message.term > this.#term) this.#stepDown(message.term);

    if (message.term < this.#term) {
      if (message.type === "Append") this.#send(from, { type: "NewerTerm" });
      if (message.type === "Reply" && this.#has("stale-reply-counted"))
        this.#onReply(from, { ...message, round: 0 });
    } else if (message.type === "RequestVote") this.#onRequestVote(from, message.last);
    else if (message.type === "Vote") this.#onVote(from);
    else if (message.type === "Append") this.#onAppend(from, message);
    else if (message.type === "Reply") this.#onReply(from, message);
  }

  // Elections.

  #resetTimer(): void {
    const { electionTimeout } = this.#node;
    clearTimeout(this.#timer);
    this.#timer =
      this.#role === "leader"
        ? setTimeout(() => this.#broadcast(), electionTimeout / 3)
        : setTimeout(() => this.#campaign(), electionTimeout * (1 + Math.random()));
  }

  #stepDown(term: number): void {
    const wasLeader = this.#role === "leader";
    this.#saveVote(term, null);
    this.#role = "follower";
    this.#reads = [];
    if (wasLeader) this.#resetTimer();
  }

  #campaign(): void {
    const { id, peers } = this.#node;
    this.#saveVote(this.#term + 1, id);
    this.#role = "candidate";
    this.#voters = [];
    this.#resetTimer();

    for (const peer of peers) this.#send(peer, { type: "RequestVote", last: this.#last });
    this.#onVote(id);
  }

  #onRequestVote(candidate: string, last: Position): void {
    const own = this.#last;
    const isUpToDate =
      last.term === own.term || this.#has("only-lengths-compared")
        ? last.index >= own.index
        : last.term > own.term;
    if (!isUpToDate || (this.#votedFor !== null && this.#votedFor !== candidate)) return;

    this.#saveVote(this.#term, candidate);
    this.#resetTimer();
    this.#send(candidate, { type: "Vote" });
  }

  #onVote(voter: string): void {
    if (this.#role !== "candidate") return;
    if (!this.#voters.includes(voter) || this.#has("vote-counted-twice")) this.#voters.push(voter);
    if (this.#voters.length < this.#majority) return;

    this.#role = "leader";
    for (const peer of this.#node.peers)
      this.#followers.set(peer, { next: this.#log.length, match: 0, round: 0 });
    this.propose(null);
  }

  // Replication.

  #broadcast(): void {
    for (const peer of this.#node.peers) this.#replicate(peer);
    this.#resetTimer();
    this.#advance();
  }

  #replicate(peer: string): void {
    const { next } = this.#followers.get(peer)!;
    const previous = { index: next - 1, term: this.#log[next - 1]!.term };
    const entries = this.#log.slice(next, next + this.#batch);
    this.#send(peer, {
      type: "Append",
      previous,
      entries,
      commit: this.#commit,
      round: this.#round,
    });
  }

  #onAppend(leader: string, { previous, entries, commit, round }: Append): void {
    this.#role = "follower";
    this.#resetTimer();
    if (this.#log[previous.index]?.term !== previous.term) {
      const index = Math.min(previous.index - 1, this.#last.index);
      return this.#send(leader, { type: "Reply", success: false, index, round });
    }

    let { index } = previous;
    if (this.#has("stale-append-truncates") && index >= this.#commit) this.#truncate(index + 1);
    for (const entry of entries) {
      if (this.#log[++index]?.term === entry.term) continue;
      this.#truncate(index);
      this.#append(entry);
    }

    this.#commitUpTo(Math.min(commit, index));
    this.#send(leader, { type: "Reply", success: true, index, round });
  }

  #onReply(peer: string, { success, index, round }: Reply): void {
    if (this.#role !== "leader" || index > this.#last.index) return;

    const follower = this.#followers.get(peer)!;
    const { next } = follower;
    follower.round = Math.max(follower.round, round);
    if (success) follower.match = Math.max(follower.match, index);
    follower.next = Math.max(follower.match + 1, success ? next : Math.min(next, index + 1));

    this.#advance();
    if (follower.next !== next && follower.next < this.#log.length) this.#replicate(peer);
  }

  /** Commits the entries, and answers the reads, that a majority has confirmed. */
  #advance(): void {
    const stored = this.#reachedByMajority("match", this.#last.index);
    if (this.#log[stored]!.term === this.#term || this.#has("figure-8")) this.#commitUpTo(stored);

    if (this.#log[this.#commit]?.term !== this.#term && !this.#has("read-before-commit")) return;
    const confirmed = this.#has("read-without-quorum")
      ? this.#round
      : this.#reachedByMajority("round", this.#round);
    while (this.#reads.length > 0 && this.#reads[0]!.round <= confirmed)
      this.#reads.shift()!.answer();
  }

  #reachedByMajority(field: "match" | "round", own: number): number {
    const values = [own, ...[...this.#followers.values()].map((follower) => follower[field])];
    return values.toSorted((a, b) => b - a)[this.#majority - 1]!;
  }

  #commitUpTo(index: number): void {
    while (this.#commit < index) this.#node.apply(this.#log[++this.#commit]!.command);
  }

  // Storage and transport.

  #saveVote(term: number, votedFor: string | null): void {
    this.#node.storage.set("vote", {
      term,
      votedFor: this.#has("vote-not-saved") ? null : votedFor,
    });
    this.#term = term;
    this.#votedFor = votedFor;
  }

  #append(entry: Entry): void {
    this.#node.storage.set(`entry ${this.#log.length}`, entry);
    this.#log.push(entry);
  }

  /** Deletes from the end, so that a crash leaves no gap in the stored log. */
  #truncate(length: number): void {
    while (this.#log.length > length) {
      this.#node.storage.set(`entry ${this.#last.index}`, undefined);
      this.#log.pop();
    }
  }

  get #last(): Position {
    return { index: this.#log.length - 1, term: this.#log.at(-1)!.term };
  }

  #send(to: string, body: Body): void {
    this.#node.send(to, { term: this.#term, ...body });
  }

  #has(bug: RaftBug): boolean {
    return this.#bug === bug;
  }
}

const start = (node: ConsensusNode, bug: RaftBug | undefined): Replica => {
  const raft = new Raft(node, bug);
  logRaft(node, () => raft.state());
  return {
    receive: (from, message) => raft.receive(from, message),
    propose: (command) => raft.propose(command),
    read: () => raft.read(),
    status: () => raft.status(),
  };
};

/** The world that tests this Raft, with one of its bugs or with none. */
export const smallRaft = (bug?: RaftBug, options: Partial<ConsensusOptions> = {}) =>
  consensus({
    start: (node) => start(node, bug),
    nodes: bug === undefined ? 3 : RAFT_BUGS[bug].nodes,
    electionTimeout: 100,
    ...options,
  });

export default smallRaft();
