/**
 * A replicated register without I/O, read and written by quorums: the ABD algorithm of Attiya,
 * Bar-Noy & Dolev, "Sharing Memory Robustly in Message-Passing Systems" (1995), extended to
 * multiple writers.
 *
 * The host creates one coordinator per client, calls `read` or `write`, and passes every incoming
 * message to `receive`. The operation is complete when the coordinator is idle again. Messages may
 * be lost, delayed or duplicated: the host calls `retry` periodically.
 */
import { type Addressed, NOTHING, type Step, send } from "../step.ts";

/** A register value with its version: a sequence number, and the writer's id as tie-breaker. */
export interface Copy {
  readonly number: number;
  readonly by: number;
  readonly value: string | null;
}

/** A replica's register value before the first write. */
export const BLANK: Copy = { number: 0, by: -1, value: null };

export type Content =
  | { readonly kind: "ask"; readonly call: number }
  | { readonly kind: "holds"; readonly call: number; readonly copy: Copy }
  | { readonly kind: "store"; readonly call: number; readonly copy: Copy }
  | { readonly kind: "stored"; readonly call: number };

export type Message = Addressed & Content;

export interface Options {
  readonly replicas: readonly number[];
  /**
   * The read and write quorum sizes. Linearizability needs their sum to exceed the replica count.
   */
  readonly read: number;
  readonly write: number;
  /**
   * Read repair: when a read writes back the value that it returns. Unless that is before
   * returning, a later read may return an older value while a write is in progress.
   */
  readonly repair: "none" | "after" | "before";
}

const isNewer = (one: Copy, other: Copy): boolean =>
  one.number === other.number ? one.by > other.by : one.number > other.number;

export class Coordinator {
  readonly #self: number;
  readonly #options: Options;
  readonly #responders = new Set<number>();
  #phase: "idle" | "asking" | "storing" = "idle";
  #call = 0;
  /** The value being written; null during a read. */
  #input: string | null = null;
  #copy = BLANK;

  /** @param self a unique coordinator id, which must not be reused even after a restart */
  constructor(self: number, options: Options) {
    this.#self = self;
    this.#options = options;
  }

  get phase(): "idle" | "asking" | "storing" {
    return this.#phase;
  }

  get isWriting(): boolean {
    return this.#input !== null;
  }

  /** The number of reads and writes started so far, which also identifies the current one. */
  get call(): number {
    return this.#call;
  }

  /** The replicas that have responded in the current phase of a quorum read or write. */
  get responders(): ReadonlySet<number> {
    return this.#responders;
  }

  /** The value and version that the last operation read or wrote, once it has completed. */
  get copy(): Copy {
    return this.#copy;
  }

  read(): Step<Message> {
    return this.#begin(null);
  }

  write(value: string): Step<Message> {
    return this.#begin(value);
  }

  /** Resends the current request to the replicas that have not responded. */
  retry(): Step<Message> {
    const to = this.#options.replicas.filter((site) => !this.#responders.has(site));
    return this.#phase === "idle" ? NOTHING : send({ to, ...this.#request() });
  }

  receive(from: number, content: Content): Step<Message> {
    const isExpected = content.kind === (this.#phase === "asking" ? "holds" : "stored");
    if (this.#phase === "idle" || !isExpected || content.call !== this.#call) return NOTHING;
    if (!this.#options.replicas.includes(from)) return NOTHING;
    this.#responders.add(from);
    if (content.kind !== "holds") return this.#countStored();
    if (isNewer(content.copy, this.#copy)) this.#copy = content.copy;
    return this.#responders.size < this.#options.read ? NOTHING : this.#finishQuery();
  }

  #begin(input: string | null): Step<Message> {
    if (this.#phase !== "idle") return NOTHING;
    this.#call++;
    this.#input = input;
    this.#copy = BLANK;
    return this.#enter("asking");
  }

  #finishQuery(): Step<Message> {
    const { repair } = this.#options;
    if (this.#input !== null)
      this.#copy = { number: this.#copy.number + 1, by: this.#self, value: this.#input };
    else if (repair === "none") return this.#enter("idle");
    const stored = this.#enter("storing");
    if (this.#input === null && repair === "after") this.#enter("idle");
    return stored;
  }

  #countStored(): Step<Message> {
    return this.#responders.size < this.#options.write ? NOTHING : this.#enter("idle");
  }

  #enter(phase: "idle" | "asking" | "storing"): Step<Message> {
    this.#phase = phase;
    this.#responders.clear();
    return this.retry();
  }

  #request(): Content {
    const call = this.#call;
    return this.#phase === "asking"
      ? { kind: "ask", call }
      : { kind: "store", call, copy: this.#copy };
  }
}

export class Replica {
  #copy = BLANK;

  /** Restores the replica from its log. */
  static recover(log: Iterable<Copy>): Replica {
    const replica = new Replica();
    for (const copy of log) replica.#copy = copy;
    return replica;
  }

  get copy(): Copy {
    return this.#copy;
  }

  receive(from: number, content: Content): Step<Message, Copy> {
    const { call } = content;
    if (content.kind === "ask") return send({ to: [from], kind: "holds", call, copy: this.#copy });
    if (content.kind !== "store") return NOTHING;
    const stored = { to: [from], kind: "stored", call } as const;
    if (!isNewer(content.copy, this.#copy)) return send(stored);
    this.#copy = content.copy;
    return { records: [content.copy], messages: [stored] };
  }
}
