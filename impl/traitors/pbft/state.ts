/** The replicated state of PBFT: the service's state and the last reply to each client. */
import { type Chunk, costOf, digestOfChunk, digestOfEntry, History, ORIGIN } from "./history.ts";
import { type Batch, isAfter, type Message, type Reply, type SnapshotId } from "./messages.ts";

/** The replicated service. It must be deterministic. */
export interface Service {
  /** Executes the new operations of a sequence number, and returns the result of each. */
  readonly execute: (operations: readonly string[], slot: number) => readonly string[];
  /** Captures the state as of this call. The chunks are read while later operations execute. */
  readonly snapshot: () => Iterable<string>;
  readonly restore: (chunks: readonly string[], slot: number) => void;
}

/**
 * The first chunk of a snapshot. The result of each reply follows, and then the service's state.
 */
type Header = readonly [
  slot: number,
  digest: string,
  snapshot: SnapshotId | null,
  replies: readonly (readonly [client: number, incarnation: number, number: number])[],
];

/** A snapshot that is being serialized. */
interface Capture {
  readonly slot: number;
  readonly rest: Iterator<string>;
  readonly chunks: Chunk[];
  digest: string;
}

export class State {
  readonly #service: Service;
  readonly #snapshotAfter: number;
  /** The last reply to each client. */
  readonly #replies = new Map<number, Reply>();
  #history = new History();
  #slot = 0;
  #digest = ORIGIN;
  #snapshot: SnapshotId | null = null;
  #capture: Capture | null = null;
  /** The lengths of the last snapshot, and of the log since then. */
  #snapshotLength = 0;
  #logLength = 0;

  constructor(service: Service, snapshotAfter: number) {
    this.#service = service;
    this.#snapshotAfter = snapshotAfter;
  }

  /** The last PBFT sequence number that was executed. */
  get slot(): number {
    return this.#slot;
  }

  get digest(): string {
    return this.#digest;
  }

  get history(): History {
    return this.#history;
  }

  /** Returns the cached reply to a client's last executed request. */
  replyTo(client: number): Reply | undefined {
    return this.#replies.get(client);
  }

  /** Executes the next sequence number's batch of requests, skipping those already executed. */
  execute(batch: Batch): readonly Message[] {
    const fresh = batch.filter((request) => isAfter(request, this.#replies.get(request.client)));
    const operations = fresh.map(({ operation }) => operation);
    this.#slot++;
    const results = this.#service.execute(operations, this.#slot);

    const replies = fresh.map(({ client, incarnation, number }, at) => {
      const reply: Reply = { kind: "reply", incarnation, number, result: results[at]! };
      this.#replies.set(client, reply);
      return { ...reply, to: [client] };
    });

    this.#append(batch);
    return replies;
  }

  /** Replaces the state with a snapshot, which must have been verified. */
  restore([header, ...rest]: readonly string[]): void {
    const [slot, digest, snapshot, replies] = JSON.parse(header!) as Header;
    this.#slot = slot;
    this.#digest = digest;
    this.#snapshot = snapshot;
    this.#history = new History();

    this.#replies.clear();
    for (const [at, [client, incarnation, number]] of replies.entries())
      this.#replies.set(client, { kind: "reply", incarnation, number, result: rest[at]! });

    this.#service.restore(rest.slice(replies.length), slot);
    // The next entries depend on when the capture of this snapshot ended, so it is repeated.
    this.#beginCapture();
  }

  /**
   * Extends the hash chain. A snapshot is due once the log has outgrown the last one, so that a
   * large state costs a request no more than a small one. All replicas take the same snapshots.
   */
  #append(batch: Batch): void {
    const entry = { previous: this.#digest, snapshot: this.#snapshot, batch };
    this.#history.entries.set(this.#slot, entry);
    this.#digest = digestOfEntry(entry);
    this.#logLength += costOf(entry);

    if (this.#capture !== null) this.#continueCapture(this.#capture, costOf(entry));
    else if (this.#logLength >= Math.max(this.#snapshotAfter, this.#snapshotLength))
      this.#beginCapture();
  }

  #beginCapture(): void {
    const replies = [...this.#replies];
    const header: Header = [
      this.#slot,
      this.#digest,
      this.#snapshot,
      replies.map(([client, { incarnation, number }]) => [client, incarnation, number]),
    ];
    const own = [JSON.stringify(header), ...replies.map(([, { result }]) => result)];
    const rest = Iterator.concat(own, this.#service.snapshot());

    this.#capture = { slot: this.#slot, rest, chunks: [], digest: ORIGIN };
    this.#logLength = 0;
    this.#snapshotLength = 0;
  }

  /** Serializes a few times the length of an entry, so that a large state causes no long pause. */
  #continueCapture(capture: Capture, cost: number): void {
    const { slot, rest, chunks } = capture;
    for (const end = this.#snapshotLength + 4 * cost; this.#snapshotLength < end;) {
      const next = rest.next();
      if (next.done === true) {
        this.#history.snapshots.set(slot, chunks);
        this.#snapshot = { slot, digest: capture.digest, count: chunks.length };
        this.#capture = null;
        return;
      }

      chunks.push({ previous: capture.digest, text: next.value });
      capture.digest = digestOfChunk(chunks.at(-1)!);
      this.#snapshotLength += next.value.length;
    }
  }
}
