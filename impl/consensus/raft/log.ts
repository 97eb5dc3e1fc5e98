/** The log of a Raft server: a snapshot, the entries after it, and the commit index. */
import {
  type Command,
  type DiskRecord,
  type Entry,
  type Membership,
  type Position,
  type Snapshot,
  START,
} from "./values.ts";

type MembershipEntry = Extract<Entry, { readonly kind: "membership" }>;

export class Log {
  #snapshot: Snapshot;
  /** The consecutive log entries that follow the snapshot. */
  #entries: Entry[] = [];
  /** The membership-change entries that follow the snapshot. */
  #changes: MembershipEntry[] = [];
  #commit = 0;
  /** The last log index handed to the application for applying to the state machine. */
  #applied = 0;
  /** The last log index guaranteed to be durable before the next message is sent. */
  #synced = 0;
  /** The last log index handed to the application for writing to disk, fsynced yet or not. */
  #emitted = 0;
  #unwritten: DiskRecord[] = [];
  /** A received snapshot that the application has not yet installed in its state machine. */
  #installed: Snapshot | null = null;

  /** @param membership the cluster's initial membership */
  constructor(membership: Membership) {
    this.#snapshot = { ...START, membership, state: "" };
  }

  get snapshot(): Snapshot {
    return this.#snapshot;
  }

  get entries(): readonly Entry[] {
    return this.#entries;
  }

  get last(): Position {
    const { index, term } = this.#entries.at(-1) ?? this.#snapshot;
    return { index, term };
  }

  get commit(): number {
    return this.#commit;
  }

  get synced(): number {
    return this.#synced;
  }

  /** The latest membership in the log, which takes effect even before it is committed. */
  get membership(): Membership {
    return this.#latestChange.membership;
  }

  get isMembershipCommitted(): boolean {
    return this.#latestChange.index <= this.#commit;
  }

  /** The last committed membership and all later ones: each may be in effect on some server. */
  get openMemberships(): readonly Membership[] {
    const open = this.#changes.filter(({ index }) => index > this.#commit);
    return [this.#membershipAt(this.#commit), ...open.map(({ membership }) => membership)];
  }

  /** Returns the term of an entry; undefined if the index is past the end or compacted. */
  termAt(index: number): number | undefined {
    if (index === this.#snapshot.index) return this.#snapshot.term;
    return this.#entries[index - this.#snapshot.index - 1]?.term;
  }

  /** The AppendEntries consistency check. Compacted entries are committed, so they always match. */
  agreesAt({ index, term }: Position): boolean {
    return index < this.#snapshot.index || this.termAt(index) === term;
  }

  /**
   * Finds the last entry at or before `index` whose term is at most `term`. The two logs cannot
   * match beyond it. Like etcd's `findConflictByTerm`.
   */
  lastCommon({ index, term }: Position): Position {
    let at = Math.min(index, this.last.index);
    while ((this.termAt(at) ?? 0) > term) at--;
    return { index: at, term: this.termAt(at) ?? 0 };
  }

  /**
   * Returns the log entries for one AppendEntries, up to a size limit that the first may exceed.
   */
  batchAfter(after: number, lengthMax: number): readonly Entry[] {
    const start = after - this.#snapshot.index;
    let [end, length] = [start, 0];
    while (end < this.#entries.length) {
      length += lengthOf(this.#entries[end]!);
      if (length > lengthMax && end > start) break;
      end++;
    }
    return this.#entries.slice(start, end);
  }

  append(entry: Entry): void {
    this.#replaceAfter(entry.index - 1, [entry]);
  }

  /** Records that the log is durable up to and including this entry. */
  sync({ index, term }: Position): void {
    if (this.termAt(index) === term) this.#synced = Math.max(this.#synced, index);
  }

  /** Emits all unsynced log entries as a record that must be fsynced before messages are sent. */
  write(): void {
    const after = this.#synced;
    if (after === this.last.index) return;
    this.#unwritten.push({ kind: "entries", after, entries: this.batchAfter(after, Infinity) });
    this.#synced = this.#emitted = this.last.index;
  }

  /**
   * Appends a leader's entries. Truncates the log only on a conflict, since a delayed message may
   * be older than the entries that follow.
   *
   * @throws Error if a committed entry would be truncated: the disk or the message is corrupt
   */
  merge(entries: readonly Entry[]): void {
    const first = entries.findIndex((entry) => !this.agreesAt(entry));
    if (first === -1) return;
    const { index, term } = entries[first]!;
    if (index <= this.#commit)
      throw new Error(`entry ${index} of term ${term} conflicts with a committed entry`);
    this.#replaceAfter(index - 1, entries.slice(first));
  }

  /** Raises the commit index. Returns whether it advanced. */
  commitTo(index: number): boolean {
    const advances = index > this.#commit;
    if (advances) this.#commit = index;
    return advances;
  }

  /** @param state the state machine's state after applying the entry at `index` */
  compact(index: number, state: Command): void {
    const [term, membership] = [this.termAt(index)!, this.#membershipAt(index)];
    this.#begin({ index, term, membership, state });
  }

  install(snapshot: Snapshot): void {
    this.#begin(snapshot);
    this.#installed = snapshot;
  }

  /**
   * Replays a disk record during recovery.
   *
   * @throws Error if earlier records are missing
   */
  restore(record: DiskRecord): void {
    if (record.kind === "snapshot") this.#begin(record.snapshot);
    if (record.kind === "entries") {
      if (this.termAt(record.after) === undefined)
        throw new Error(`gap in the log records: entry ${record.after} is missing`);
      this.#replaceAfter(record.after, record.entries);
    }
    this.#synced = this.#emitted = this.last.index;
    this.#unwritten = [];
  }

  takeUnwritten(): readonly DiskRecord[] {
    const records = this.#unwritten;
    this.#unwritten = [];
    return records;
  }

  /** Returns the new log entries that may be written to disk in parallel with their replication. */
  takeLater(): readonly DiskRecord[] {
    const after = this.#emitted;
    if (after === this.last.index) return [];
    this.#emitted = this.last.index;
    return [{ kind: "entries", after, entries: this.batchAfter(after, Infinity) }];
  }

  takeInstalled(): Snapshot | null {
    const snapshot = this.#installed;
    this.#installed = null;
    return snapshot;
  }

  takeCommitted(): readonly Entry[] {
    const before = this.#snapshot.index;
    const entries = this.#entries.slice(this.#applied - before, this.#commit - before);
    this.#applied = this.#commit;
    return entries;
  }

  /** Starts the log at a snapshot. Keeps later entries if the log has the snapshot's last entry. */
  #begin(snapshot: Snapshot): void {
    const isContinued = this.termAt(snapshot.index) === snapshot.term;
    this.#entries = isContinued ? this.#entries.slice(snapshot.index - this.#snapshot.index) : [];
    this.#changes = this.#entries.filter(isChange);
    this.#snapshot = snapshot;
    this.#commit = Math.max(this.#commit, snapshot.index);
    this.#applied = Math.max(this.#applied, snapshot.index);
    this.#synced = isContinued ? Math.max(this.#synced, snapshot.index) : snapshot.index;
    this.#emitted = Math.max(this.#synced, Math.min(this.#emitted, this.last.index));
    this.#unwritten.push({ kind: "snapshot", snapshot });
  }

  #replaceAfter(after: number, entries: readonly Entry[]): void {
    this.#entries.length = after - this.#snapshot.index;
    while (this.#latestChange.index > after) this.#changes.pop();
    for (const entry of entries) this.#entries.push(entry);
    this.#changes.push(...entries.filter(isChange));
    this.#synced = Math.min(this.#synced, after);
    this.#emitted = Math.min(this.#emitted, after);
  }

  get #latestChange(): MembershipEntry | Snapshot {
    return this.#changes.at(-1) ?? this.#snapshot;
  }

  #membershipAt(index: number): Membership {
    const change = this.#changes.findLast((entry) => entry.index <= index);
    return (change ?? this.#snapshot).membership;
  }
}

const isChange = (entry: Entry): entry is MembershipEntry => entry.kind === "membership";

const lengthOf = (entry: Entry): number => (entry.kind === "command" ? entry.command.length : 0);
