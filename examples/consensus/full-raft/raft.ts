/**
 * A Raft with the features of Ongaro's thesis (2014): snapshots, changes of one member at a time,
 * transfer of leadership, sessions and leases. Look for `this.#has` to see its planted flaws.
 *
 * Its state changes at once, and is written in the background. Messages wait for those writes.
 */
import type { ConsensusNode } from "strategos/sim";
import type { RaftFlaw } from "./flaws.ts";
import type { Entry, Snapshot, Store, Stored } from "./stores.ts";

type Body =
  | { type: "RequestVote"; last: Entry; isTransfer: boolean }
  | { type: "Vote" | "NewerTerm" | "TakeOver" }
  | ({ type: "Append"; previous: Entry; entries: readonly Entry[]; commit: number } & Probe)
  | ({ type: "Snapshot"; snapshot: Snapshot } & Probe)
  | ({ type: "Reply"; success: boolean; index: number } & Probe);

type Message<Type> = Extract<Body, { type: Type }>;

/** A follower returns these fields, and so confirms the leader for a read and for its lease. */
interface Probe {
  round: number;
  sentAt: number;
}

interface Progress extends Probe {
  next: number;
  match: number;
}

export interface RaftOptions {
  readonly flaw: RaftFlaw | undefined;
  readonly hasLeases: boolean;
}

/** A lease ends early enough for clocks that are a tenth too slow or too fast. */
const LEASE_SHARE = 0.75;

export class Raft {
  readonly #node: ConsensusNode;
  readonly #store: Store;
  readonly #options: RaftOptions;
  readonly #batch = Math.random() < 0.5 ? 2 : 16;

  #term: number;
  #votedFor: string | null;
  #snapshot: Snapshot;
  #log: readonly Entry[];
  /** The latest configuration in the log, which takes effect before it is committed. */
  #config!: Pick<Snapshot, "index" | "voters">;

  #role: "follower" | "candidate" | "leader" = "follower";
  #commit = 0;
  #heardAt: number;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #writes: Promise<unknown> = Promise.resolve();
  #votes = new Set<string>();
  #progress = new Map<string, Progress>();
  #round = 0;
  #isHandingOver = false;
  /** The requests that this leader has yet to answer. */
  #waiting: { readonly isDone: () => boolean; readonly resolve: (result: true) => void }[] = [];

  constructor(node: ConsensusNode, store: Store, options: RaftOptions) {
    const { vote, snapshot, log = [] } = store.stored;
    this.#node = node;
    this.#store = store;
    this.#options = options;
    this.#term = vote?.term ?? 0;
    this.#votedFor = vote?.votedFor ?? null;
    this.#heardAt = this.#has("lease-forgotten") ? -Infinity : performance.now();

    // A crash may have come between the writes of a snapshot and of the log.
    this.#snapshot = snapshot ?? { index: 0, term: 0, voters: node.members, commands: [] };
    this.#log = log;
    this.#adopt(this.#snapshot);
    this.#resetTimer();
  }

  status() {
    const { voters } = this.#config;
    return {
      term: this.#term,
      isLeader: this.#role === "leader",
      votedFor: this.#votedFor,
      voters,
    };
  }

  propose(command: string): Promise<true> | undefined {
    return this.#role === "leader" ? this.#append({ command }) : undefined;
  }

  async read(): Promise<string[] | undefined> {
    if (this.#role !== "leader" || !this.#hasCommitted) return undefined;

    const isAlone = this.#has("lone-read") && this.#config.voters.length === 1;
    if (!isAlone && !this.#hasLease) {
      const round = ++this.#round;
      const confirmed = this.#until(() => this.#reachedByQuorum("round") >= round);
      this.#broadcast();
      await confirmed;
    }
    return this.#node.applied();
  }

  compact(): void {
    const { index, term } = this.#entryAt(this.#commit)!;
    if (index === this.#snapshot.index) return;

    const { voters } = this.#configUpTo(index);
    this.#snapshot = { index, term, voters, commands: this.#node.snapshot() };
    this.#log = this.#log.filter((entry) => entry.index > index);
    if (this.#has("trim-before-snapshot")) this.#save({ log: this.#log });
    this.#save({ snapshot: this.#snapshot });
    this.#save({ log: this.#log });
  }

  addMember(id: string): Promise<true> | undefined {
    return this.#changeTo([...new Set([...this.#config.voters, id])]);
  }

  removeMember(id: string): Promise<true> | undefined {
    return this.#changeTo(this.#config.voters.filter((voter) => voter !== id));
  }

  transferLeadership(to: string): void {
    if (this.#role !== "leader" || !this.#config.voters.includes(to)) return;
    this.#isHandingOver = true;
    this.#send(to, { type: "TakeOver" });
  }

  async receive(from: string, message: Body & { term: number }): Promise<void> {
    // A node that has a leader ignores candidates. Leases rely on that, and so do removals.
    const hasLeader =
      this.#role === "leader" || performance.now() - this.#heardAt < this.#node.electionTimeout;
    if (message.type === "RequestVote" && hasLeader && !message.isTransfer) return;

    if (message.term > this.#term) {
      this.#saveVote(message.term, null);
      if (this.#role !== "follower") this.#follow();
    }
    if (message.term < this.#term) {
      if (message.type === "Append" || message.type === "Snapshot")
        this.#send(from, { type: "NewerTerm" });
    } else if (message.type === "RequestVote") await this.#onRequestVote(from, message);
    else if (message.type === "Vote") this.#onVote(from);
    else if (message.type === "TakeOver") this.#onTakeOver();
    else if (message.type === "Append") this.#onAppend(from, message);
    else if (message.type === "Snapshot") this.#onSnapshot(from, message);
    else if (message.type === "Reply") this.#onReply(from, message);
  }

  // Elections.

  #resetTimer(): void {
    const { electionTimeout } = this.#node;
    clearTimeout(this.#timer);
    this.#timer =
      this.#role === "leader"
        ? setTimeout(() => this.#broadcast(), electionTimeout / 3)
        : setTimeout(() => this.#campaign(false), electionTimeout * (1 + Math.random()));
  }

  #follow(): void {
    this.#role = "follower";
    this.#waiting = [];
    this.#resetTimer();
  }

  #campaign(isTransfer: boolean): void {
    const { id } = this.#node;
    this.#resetTimer();
    // Until its removal is committed, a node may have the only log that can win.
    if (!this.#config.voters.includes(id) && this.#config.index <= this.#commit) return;

    this.#saveVote(this.#term + 1, id);
    this.#role = "candidate";
    this.#votes = new Set();
    const { index, term } = this.#last;
    for (const to of this.#peers)
      this.#send(to, { type: "RequestVote", last: { index, term }, isTransfer });
    this.#afterWritesInTerm(() => this.#onVote(id));
  }

  async #onRequestVote(candidate: string, { last }: Message<"RequestVote">): Promise<void> {
    const isUpToDate = (last.term - this.#last.term || last.index - this.#last.index) >= 0;
    if (!isUpToDate || (this.#votedFor ?? candidate) !== candidate) return;

    const term = this.#term;
    if (this.#has("vote-set-after-await")) await this.#writes;
    if (term !== this.#term) return;
    this.#saveVote(term, candidate);
    this.#resetTimer();
    this.#send(candidate, { type: "Vote" });
  }

  #onVote(voter: string): void {
    if (this.#role !== "candidate") return;
    const { voters } = this.#config;
    const needed = this.#has("needs-every-vote") ? voters.length : (voters.length >> 1) + 1;
    this.#votes.add(voter);
    if (this.#counted.filter((id) => this.#votes.has(id)).length >= needed) this.#lead();
  }

  #onTakeOver(): void {
    if (this.#role !== "follower") return;
    if (this.#has("transfer-in-same-term")) this.#lead();
    else this.#campaign(true);
  }

  #lead(): void {
    this.#role = "leader";
    this.#progress = new Map();
    this.#isHandingOver = false;
    void this.#append({});
  }

  // The leader.

  #changeTo(voters: readonly string[]): Promise<true> | undefined {
    const isBusy =
      this.#config.index > this.#commit || (this.#has("stuck-change") && this.#node.host.life > 0);
    if (this.#role !== "leader" || isBusy || voters.length === 0) return undefined;
    if (!this.#hasCommitted && !this.#has("change-before-commit")) return undefined;
    return voters.length === this.#config.voters.length ? undefined : this.#append({ voters });
  }

  #append(content: Pick<Entry, "command" | "voters">): Promise<true> {
    const index = this.#last.index + 1;
    this.#saveLog([...this.#log, { index, term: this.#term, ...content }]);
    const committed = this.#until(() => this.#commit >= index);
    this.#afterWritesInTerm(() => {
      this.#progressOf(this.#node.id).match = index;
      this.#advance();
    });
    this.#broadcast();
    return committed;
  }

  #broadcast(): void {
    Object.assign(this.#progressOf(this.#node.id), this.#probe);
    for (const peer of this.#peers) this.#replicate(peer);
    this.#resetTimer();
    this.#advance();
  }

  #replicate(peer: string): void {
    const { next } = this.#progressOf(peer);
    const before = this.#entryAt(next - 1);
    if (before === undefined)
      return this.#send(peer, { type: "Snapshot", snapshot: this.#snapshot, ...this.#probe });

    const previous = { index: before.index, term: before.term };
    const entries = this.#log.filter(({ index }) => index >= next && index < next + this.#batch);
    this.#send(peer, { type: "Append", previous, entries, commit: this.#commit, ...this.#probe });
  }

  #onReply(peer: string, { success, index, round, sentAt }: Message<"Reply">): void {
    if (this.#role !== "leader") return;
    if (!success && this.#has("endless-rejections")) return this.#replicate(peer);

    const progress = this.#progressOf(peer);
    const { next } = progress;
    progress.round = Math.max(progress.round, round);
    progress.sentAt = Math.max(progress.sentAt, this.#has("lease-from-reply") ? this.#now : sentAt);
    if (success) progress.match = Math.max(progress.match, index);
    progress.next = Math.max(progress.match + 1, success ? next : Math.min(next, index + 1));

    if (progress.next !== next && progress.next <= this.#last.index) this.#replicate(peer);
    this.#advance();
  }

  /** Commits the entries, and answers the requests, that a quorum has confirmed. */
  #advance(): void {
    if (this.#role !== "leader") return;
    const stored = this.#reachedByQuorum("match");
    if (this.#entryAt(stored)?.term === this.#term) this.#commitUpTo(stored);

    const done = this.#waiting.filter(({ isDone }) => isDone());
    this.#waiting = this.#waiting.filter((request) => !done.includes(request));
    for (const { resolve } of done) resolve(true);

    const { index, voters } = this.#config;
    if (!voters.includes(this.#node.id) && index <= this.#commit) this.#follow();
  }

  #reachedByQuorum(field: keyof Progress): number {
    const { voters } = this.#config;
    const values = this.#counted.map((id) => this.#progressOf(id)[field]).toSorted((a, b) => b - a);
    return values[this.#has("needs-every-copy") ? voters.length - 1 : voters.length >> 1]!;
  }

  #progressOf(id: string): Progress {
    if (!this.#progress.has(id))
      this.#progress.set(id, { next: this.#last.index, match: 0, round: 0, sentAt: -1e9 });
    return this.#progress.get(id)!;
  }

  #until(isDone: () => boolean): Promise<true> {
    return new Promise((resolve) => this.#waiting.push({ isDone, resolve }));
  }

  get #hasCommitted(): boolean {
    return this.#entryAt(this.#commit)!.term === this.#term;
  }

  get #hasLease(): boolean {
    const length =
      this.#node.electionTimeout * (this.#has("lease-without-margin") ? 1 : LEASE_SHARE);
    const isValid = this.#now < this.#reachedByQuorum("sentAt") + length;
    return this.#options.hasLeases && !this.#isHandingOver && isValid;
  }

  get #probe(): Probe {
    return { round: this.#round, sentAt: this.#now };
  }

  get #now(): number {
    return this.#has("lease-on-wall-clock") ? Date.now() : performance.now();
  }

  // The follower.

  #onAppend(leader: string, message: Message<"Append">): void {
    const { previous, entries, commit } = message;
    const base = this.#snapshot.index;
    this.#heardAt = performance.now();
    this.#follow();
    if (previous.index >= base && this.#entryAt(previous.index)?.term !== previous.term)
      return this.#reply(leader, message, false, this.#commit);

    const first = entries.find(
      ({ index, term }) => index > base && this.#entryAt(index)?.term !== term,
    );
    if (first !== undefined)
      this.#saveLog([
        ...this.#log.filter(({ index }) => index < first.index),
        ...entries.slice(entries.indexOf(first)),
      ]);

    const index = previous.index + entries.length;
    this.#commitUpTo(Math.min(commit, index));
    this.#reply(leader, message, true, index);
  }

  #onSnapshot(leader: string, message: Message<"Snapshot">): void {
    const { snapshot } = message;
    this.#heardAt = performance.now();
    this.#follow();
    if (snapshot.index > this.#commit || this.#has("old-snapshot-installed")) {
      this.#adopt(snapshot);
      this.#save({ snapshot });
      this.#save({ log: this.#log });
    }
    this.#reply(leader, message, true, snapshot.index);
  }

  /** Loads a snapshot, and keeps only the entries that continue it. */
  #adopt(snapshot: Snapshot): void {
    const { index, term, commands } = snapshot;
    const conflicts = this.#log.some((entry) => entry.index === index && entry.term !== term);
    const suffix = this.#log.filter((entry) => entry.index > index);
    const continues =
      suffix[0]?.index === index + 1 && (!conflicts || this.#has("conflicting-suffix-kept"));

    this.#snapshot = snapshot;
    this.#log = continues ? suffix : [];
    this.#config = this.#configUpTo(Infinity);
    this.#commit = index;
    this.#node.restore(commands);
  }

  #reply(leader: string, { round, sentAt }: Probe, success: boolean, index: number): void {
    const reply = { type: "Reply", success, index, round, sentAt } as const;
    if (this.#has("reply-before-write")) this.#node.send(leader, { term: this.#term, ...reply });
    else this.#send(leader, reply);
  }

  // The log, the storage and the transport.

  #commitUpTo(index: number): void {
    while (this.#commit < index) {
      const { command } = this.#entryAt(++this.#commit) as Entry;
      const isRepeated = command !== undefined && this.#node.applied().includes(command);
      if (!isRepeated || this.#has("no-sessions")) this.#node.apply(command);
    }
  }

  #entryAt(index: number): Entry | undefined {
    const base = this.#snapshot.index;
    return index === base ? this.#snapshot : this.#log[index - base - 1];
  }

  get #last(): Entry {
    return this.#log.at(-1) ?? this.#snapshot;
  }

  get #peers(): readonly string[] {
    return this.#config.voters.filter((id) => id !== this.#node.id);
  }

  /** The nodes that count toward this node's quorums. */
  get #counted(): readonly string[] {
    return this.#has("removed-leader-counts")
      ? [this.#node.id, ...this.#peers]
      : this.#config.voters;
  }

  #configUpTo(end: number): Pick<Snapshot, "index" | "voters"> {
    const entry = this.#log.findLast(({ index, voters }) => voters && index <= end);
    const { index, voters } = entry ?? this.#snapshot;
    return { index, voters: voters! };
  }

  #saveLog(log: readonly Entry[]): void {
    const hasNewConfig = log.some((entry) => entry.voters && !this.#log.includes(entry));
    this.#log = log;
    if (hasNewConfig || !this.#has("config-not-rolled-back"))
      this.#config = this.#configUpTo(Infinity);
    this.#save({ log });
  }

  #saveVote(term: number, votedFor: string | null): void {
    this.#term = term;
    this.#votedFor = votedFor;
    this.#save({ vote: { term, votedFor } });
  }

  #save(change: Partial<Stored>): void {
    this.#writes = this.#writes.then(() => this.#store.save(change));
  }

  #afterWritesInTerm(action: () => void): void {
    const term = this.#term;
    void this.#writes.then(() => term === this.#term && action());
  }

  #send(to: string, body: Body): void {
    const message = { term: this.#term, ...body };
    void this.#writes.then(() => this.#node.send(to, message));
  }

  #has(flaw: RaftFlaw): boolean {
    return this.#options.flaw === flaw;
  }
}
