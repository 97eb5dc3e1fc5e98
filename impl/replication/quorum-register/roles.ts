/** The two roles of a quorum register: a coordinator runs operations, and replicas keep copies. */
import { Natural, Schema as S, Text, variant } from "../../codec.ts";
import type { Addressed } from "../../core.ts";
import { NOTHING, type Step, send } from "../../step.ts";

/**
 * A register value with its version: a sequence number, then the writer and its incarnation as
 * tie-breakers. A restarted writer may repeat the number of a write that reached no quorum.
 */
export const Copy = S.Struct({
  number: Natural,
  by: Natural,
  incarnation: Natural,
  value: S.NullOr(Text),
});
export type Copy = typeof Copy.Type;

/** A replica's register value before the first write. */
export const BLANK: Copy = { number: 0, by: 0, incarnation: 0, value: null };

/** Identifies an operation of a coordinator, whose calls count from 1 after each restart. */
const id = { incarnation: Natural, call: Natural };

export const Content = S.Union(
  variant("ask", id),
  variant("holds", { ...id, copy: Copy }),
  variant("store", { ...id, copy: Copy }),
  variant("stored", id),
);
export type Content = typeof Content.Type;

export type Message = Addressed & Content;

export interface Quorums {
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
  (one.number - other.number || one.by - other.by || one.incarnation - other.incarnation) > 0;

export class Coordinator {
  readonly #self: number;
  readonly #incarnation: number;
  readonly #options: Quorums;
  readonly #responders = new Set<number>();
  #phase: "idle" | "asking" | "storing" = "idle";
  #call = 0;
  /** The value being written; null during a read. */
  #input: string | null = null;
  #copy = BLANK;

  constructor(self: number, incarnation: number, options: Quorums) {
    this.#self = self;
    this.#incarnation = incarnation;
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
    if (content.incarnation !== this.#incarnation || !this.#options.replicas.includes(from))
      return NOTHING;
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
    const writer = { by: this.#self, incarnation: this.#incarnation };
    if (this.#input !== null)
      this.#copy = { number: this.#copy.number + 1, ...writer, value: this.#input };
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
    const ids = { incarnation: this.#incarnation, call: this.#call };
    return this.#phase === "asking"
      ? { kind: "ask", ...ids }
      : { kind: "store", ...ids, copy: this.#copy };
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
    const { incarnation, call } = content;
    if (content.kind === "ask")
      return send({ to: [from], kind: "holds", incarnation, call, copy: this.#copy });
    if (content.kind !== "store") return NOTHING;
    const stored = { to: [from], kind: "stored", incarnation, call } as const;
    if (!isNewer(content.copy, this.#copy)) return send(stored);
    this.#copy = content.copy;
    return { records: [content.copy], messages: [stored] };
  }
}
