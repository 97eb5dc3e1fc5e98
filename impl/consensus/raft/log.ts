/** The log of a Raft server: a snapshot, the entries, the commit index, and their disk records. */
import { NONE } from "../../core.ts";
import { heldLengthOf } from "../log-options.ts";
import { piecesOf, SnapshotReceiver } from "../snapshot-transfer.ts";
import { Entries } from "./entries.ts";
import type { Options } from "./options.ts";
import {
  type DiskRecord,
  type Entry,
  type Membership,
  type Position,
  type Snapshot,
  type SnapshotPiece,
  START,
} from "./values.ts";

type MembershipEntry = Extract<Entry, { readonly kind: "membership" }>;

export class Log {
  readonly #options: Options;
  #snapshot: Snapshot;
  /** The entries that follow the snapshot, and a tail of those that it covers. */
  readonly #entries = new Entries();
  /** The membership-change entries that follow the snapshot. */
  #changes: MembershipEntry[] = [];
  #commit = 0;
  /** The last log index handed to the application for applying to the state machine. */
  #applied = 0;
  /** The last log index guaranteed to be durable before the next message is sent. */
  #synced = 0;
  /** The last log index handed to the application for writing to disk, fsynced yet or not. */
  #emitted = 0;
  #unwritten: readonly DiskRecord[] = NONE;
  /** A received snapshot that the application has not yet installed in its state machine. */
  #installed: Snapshot | null = null;
  /** Whether there is a new snapshot since the last checkpoint. */
  #isCompacted = false;
  readonly #receiver = new SnapshotReceiver();

  /** @param membership the cluster's initial membership */
  constructor(membership: Membership, options: Options) {
    this.#snapshot = { ...START, membership, chunks: [] };
    this.#options = options;
  }

  get snapshot(): Snapshot {
    return this.#snapshot;
  }

  get entries(): Pick<Entries, "all" | "base" | "batchAfter" | "lengthOf"> {
    return this.#entries;
  }

  get lastIndex(): number {
    return this.#entries.lastIndex;
  }

  get last(): Position {
    return { index: this.lastIndex, term: this.termAt(this.lastIndex)! };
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

  /** The index of the entry or snapshot that has the latest membership. */
  get membershipIndex(): number {
    return this.#latestChange.index;
  }

  get isMembershipCommitted(): boolean {
    return this.membershipIndex <= this.#commit;
  }

  /** The last committed membership and all later ones: each may be in effect on some server. */
  get openMemberships(): readonly Membership[] {
    const open = this.#changes.filter(({ index }) => index > this.#commit);
    return [this.#membershipAt(this.#commit), ...open.map(({ membership }) => membership)];
  }

  /** Returns the term of an entry; undefined if the index is past the end or compacted. */
  termAt(index: number): number | undefined {
    return this.#entries.termAt(index);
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
    let at = Math.min(index, this.lastIndex);
    while ((this.termAt(at) ?? 0) > term) at--;
    return { index: at, term: this.termAt(at) ?? 0 };
  }

  append(entry: Entry): void {
    this.#replaceAfter(entry.index - 1, [entry]);
  }

  /** Records that the log is durable up to and including this entry. */
  sync({ index, term }: Position): void {
    if (this.termAt(index) === term) this.#synced = Math.max(this.#synced, index);
  }

  /**
   * Emits a record that must be fsynced before messages are sent, unless the log is durable. It has
   * no entries if all were emitted before: its fsync covers theirs.
   */
  write(): void {
    if (this.#synced === this.lastIndex) return;

    this.#unwritten = [...this.#unwritten, ...this.#recordsAfter(this.#emitted)];
    this.#emitted = this.lastIndex;
    this.#synced = this.lastIndex;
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

    this.#replaceAfter(index - 1, first === 0 ? entries : entries.slice(first));
    // The log grows without the snapshot, so its transfer was abandoned.
    this.#receiver.clear();
  }

  /** Raises the commit index. Returns whether it advanced. */
  commitTo(index: number): boolean {
    const advances = index > this.#commit;
    if (advances) this.#commit = index;
    return advances;
  }

  /**
   * Takes a snapshot. Only the checkpoint stores it, so that no message waits for its fsync.
   *
   * @param chunks the state machine's state after applying the entry at `index`
   * @param needed a follower still needs the entries after this index
   */
  compact(index: number, chunks: readonly string[], needed: number): void {
    const term = this.termAt(index)!;
    const membership = this.#membershipAt(index);
    const held = Math.max(needed, this.#entries.tailOf(index, heldLengthOf(chunks, this.#options)));
    const base = Math.min(held, this.#entries.tailOf(index, this.#options.tailLength));

    this.#begin({ index, term, membership, chunks }, base);
    this.#isCompacted = true;
  }

  /**
   * Takes a piece of a leader's snapshot, and installs the snapshot with the last one.
   *
   * @returns the number of pieces so far
   */
  receive(leaderTerm: number, { lastTerm, membership, piece }: SnapshotPiece): number {
    const { received, chunks } = this.#receiver.receive(leaderTerm, piece);
    if (chunks === null) return received;

    this.#install({ index: piece.index, term: lastTerm, membership, chunks });
    this.#unwritten = [...this.#unwritten, ...this.#snapshotRecords()];
    this.#isCompacted = true;
    return received;
  }

  /**
   * Replays the disk records during recovery.
   *
   * @throws Error if records are missing
   */
  restore(records: readonly DiskRecord[]): void {
    const receiver = new SnapshotReceiver();
    for (const record of records) {
      if (record.kind === "entries") this.#restoreEntries(record);
      if (record.kind !== "snapshot") continue;
      const { lastTerm: term, membership, piece } = record;
      const chunks = receiver.restore(piece);
      if (chunks !== null) this.#install({ index: piece.index, term, membership, chunks });
    }

    this.#emitted = this.lastIndex;
    this.#synced = this.lastIndex;
  }

  takeUnwritten(): readonly DiskRecord[] {
    const records = this.#unwritten;
    this.#unwritten = NONE;
    return records;
  }

  /** Returns the new log entries that may be written to disk in parallel with their replication. */
  takeLater(): readonly DiskRecord[] {
    const after = this.#emitted;
    if (after === this.lastIndex) return NONE;
    this.#emitted = this.lastIndex;
    return this.#recordsAfter(after);
  }

  /** Returns the records of the whole log if it has a new snapshot; otherwise null. */
  takeCheckpoint(): readonly DiskRecord[] | null {
    if (!this.#isCompacted) return null;
    this.#isCompacted = false;
    return [...this.#snapshotRecords(), ...this.#recordsAfter(this.#snapshot.index)];
  }

  takeInstalled(): Snapshot | null {
    const snapshot = this.#installed;
    this.#installed = null;
    return snapshot;
  }

  takeCommitted(): readonly Entry[] {
    const entries = this.#entries.slice(this.#applied, this.#commit);
    this.#applied = this.#commit;
    return entries;
  }

  #restoreEntries({ after, entries, commit }: Extract<DiskRecord, { kind: "entries" }>): void {
    if (after > this.lastIndex)
      throw new Error(`gap in the log records: entry ${after} is missing`);

    // A record may begin before the snapshot, if older records were deleted.
    const { index, term } = this.#snapshot;
    const covered = Math.max(0, index - after);
    const isContinued = covered === 0 || entries[covered - 1]?.term === term;
    this.#replaceAfter(after + covered, isContinued ? entries.slice(covered) : NONE);
    this.commitTo(Math.min(commit, this.lastIndex));
  }

  /** Returns the records of all entries after `start`; one empty record if there are none. */
  #recordsAfter(start: number): readonly DiskRecord[] {
    const { batchLengthMax, recordsCommit } = this.#options;
    const records: DiskRecord[] = [];
    let after = start;
    do {
      const entries = this.#entries.batchAfter(after, batchLengthMax);
      records.push({ kind: "entries", after, entries, commit: recordsCommit ? this.#commit : 0 });
      after += entries.length;
    } while (after < this.lastIndex);
    return records;
  }

  #snapshotRecords(): readonly DiskRecord[] {
    const { index, term: lastTerm, membership, chunks } = this.#snapshot;
    const pieces = piecesOf(index, chunks);
    return pieces.map((piece) => ({ kind: "snapshot", lastTerm, membership, piece }));
  }

  /** Installs a snapshot. Later entries are kept only if the log has the snapshot's last entry. */
  #install(snapshot: Snapshot): void {
    const isContinued = this.termAt(snapshot.index) === snapshot.term;
    if (!isContinued) {
      this.#entries.reset(snapshot);
      this.#changes = [];
    }

    this.#begin(snapshot, snapshot.index);
    this.#installed = snapshot;
    this.#applied = snapshot.index;
    this.#commit = snapshot.index;
    this.#emitted = this.lastIndex;
    this.#synced = this.lastIndex;
  }

  /** Starts the log at a snapshot, and drops the entries up to `base`. */
  #begin(snapshot: Snapshot, base: number): void {
    this.#entries.dropUpTo(base);
    this.#changes = this.#changes.filter(({ index }) => index > snapshot.index);
    this.#snapshot = snapshot;
  }

  #replaceAfter(after: number, entries: readonly Entry[]): void {
    this.#entries.replaceAfter(after, entries);
    while (this.membershipIndex > after) this.#changes.pop();
    for (const entry of entries) if (entry.kind === "membership") this.#changes.push(entry);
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
