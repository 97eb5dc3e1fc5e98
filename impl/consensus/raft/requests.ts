/** The pending requests of a Raft server. The log or a timeout determines the response to each. */
import { done, type Event, NONE, refused, unknown } from "../../core.ts";
import { SortedQueue } from "../sorted-queue.ts";
import { isJoint } from "./membership.ts";
import { type Effects, type Entry, type Position } from "./values.ts";

/** The number of election timeouts after which a request expires: enough for a few elections. */
const TICKS_MAX = 6;

type Awaited =
  /** A command or a membership in the log, which a leader of a later term may overwrite. */
  | { readonly kind: "entry"; readonly term: number }
  /** A committed joint membership, which the next membership completes. */
  | { readonly kind: "joint" }
  | { readonly kind: "read" }
  | { readonly kind: "transfer"; readonly to: number };

type Pending = Awaited & { ticks: number };

export class Requests {
  readonly #pending = new Map<number, Pending>();
  /** The ids of the requests that await an entry, by its index. */
  readonly #entries = new SortedQueue<number>();
  #applied = 0;
  #appliedTerm = 0;
  #events: Event<number>[] = [];

  get size(): number {
    return this.#pending.size;
  }

  get reads(): readonly number[] {
    return [...this.#pending].filter(([, { kind }]) => kind === "read").map(([id]) => id);
  }

  awaitEntry(id: number, { index, term }: Position): void {
    this.#pending.set(id, { kind: "entry", term, ticks: 0 });
    this.#entries.add(index, id);
  }

  awaitRead(id: number): void {
    this.#pending.set(id, { kind: "read", ticks: 0 });
  }

  awaitLeader(id: number, to: number): void {
    this.#pending.set(id, { kind: "transfer", to, ticks: 0 });
  }

  complete(id: number): void {
    this.#respond(id, done(id, this.#applied));
  }

  refuse(id: number, reason: string): void {
    this.#respond(id, refused(id, reason));
  }

  noteLeader(leader: number): void {
    for (const [id, pending] of this.#pending)
      if (pending.kind === "transfer" && pending.to === leader) this.complete(id);
  }

  /** Expires the requests that have waited too long. Call it once every election timeout. */
  tick(): void {
    for (const [id, pending] of this.#pending)
      if (++pending.ticks >= TICKS_MAX)
        this.#respond(id, (pending.kind === "read" ? refused : unknown)(id, "timeout"));
  }

  /**
   * Turns effects into events, and returns those together with all responses since the last call.
   */
  takeEvents({ installed, committed, reads }: Effects): readonly Event<number>[] {
    if (installed !== null) this.#install(installed.index, installed.chunks);
    for (const entry of committed) this.#apply(entry);
    for (const id of reads) if (this.#pending.get(id)?.kind === "read") this.complete(id);

    const events = this.#events;
    if (events.length === 0) return NONE;
    this.#events = [];
    return events;
  }

  /** Installs a snapshot. It does not list its entries, so their requests' outcomes are unknown. */
  #install(index: number, chunks: readonly string[]): void {
    this.#applied = index;
    this.#events.push({ kind: "install", index, chunks });

    const covered = new Set(this.#entries.takeUpTo(index));
    for (const [id, { kind }] of this.#pending)
      if (covered.has(id) || kind === "joint") this.#respond(id, unknown(id, "snapshot"));
  }

  #apply(entry: Entry): void {
    const { index, term } = entry;
    const commands = entry.kind === "command" ? [entry.command] : NONE;
    this.#applied = index;
    this.#events.push({ kind: "apply", index, commands });

    if (entry.kind === "membership" || term !== this.#appliedTerm) this.#review(entry);
    for (const id of this.#entries.takeUpTo(index)) {
      const pending = this.#pending.get(id);
      if (pending?.kind !== "entry") continue;
      if (pending.term !== term) this.refuse(id, "overwritten");
      else if (entry.kind !== "membership" || !isJoint(entry.membership)) this.complete(id);
      else this.#pending.set(id, { kind: "joint", ticks: 0 });
    }
  }

  /**
   * Settles the requests that a committed entry of a new term or membership decides. Terms never
   * decrease along a log, so no pending entry of an earlier term can follow it.
   */
  #review({ kind, term }: Entry): void {
    this.#appliedTerm = term;
    for (const [id, pending] of this.#pending)
      if (pending.kind === "entry" && pending.term < term) this.refuse(id, "overwritten");
      else if (pending.kind === "joint" && kind === "membership") this.complete(id);
  }

  #respond(id: number, response: Event<number>): void {
    this.#pending.delete(id);
    this.#events.push(response);
  }
}
