/**
 * The bully election (Tanenbaum & Van Steen, "Distributed Systems", 2nd ed., section 6.5.1) without
 * I/O: one node of a group numbered from 0. The highest-numbered live node becomes leader.
 *
 * The host reports three timeouts: on the leader, on a node that was sent `Election`, and on a node
 * that has taken over the election. They must be accurate: a false suspicion or a network partition
 * can produce two leaders.
 */
import { type Addressed, NOTHING, type Step, send } from "../step.ts";

export interface Message extends Addressed {
  readonly kind: "Election" | "Alive" | "Victory";
}

export class Contender {
  readonly #site: number;
  readonly #greater: readonly number[];
  readonly #others: readonly number[];
  #leader: number | null;
  /** Higher-numbered nodes that were sent `Election` and have neither responded nor timed out. */
  #pending: ReadonlySet<number> = new Set();
  /** The higher-numbered node that responded `Alive` and has taken over the election. */
  #deputy: number | null = null;

  constructor(site: number, sites: number) {
    const all = Array.from({ length: sites }, (_, other) => other);
    this.#site = site;
    this.#greater = all.slice(site + 1);
    this.#others = all.filter((other) => other !== site);
    this.#leader = sites - 1;
  }

  /** The current leader; null during an election. */
  get leader(): number | null {
    return this.#leader;
  }

  get pending(): readonly number[] {
    return [...this.#pending];
  }

  get deputy(): number | null {
    return this.#deputy;
  }

  /** Starts an election. Also call this after a restart. */
  elect(): Step<Message> {
    if (this.#greater.length === 0) return this.#lead();
    this.#leader = null;
    this.#deputy = null;
    this.#pending = new Set(this.#greater);
    return send({ to: this.#greater, kind: "Election" });
  }

  leaderTimeout(site: number): Step<Message> {
    return site === this.#leader && site !== this.#site ? this.elect() : NOTHING;
  }

  aliveTimeout(site: number): Step<Message> {
    if (!this.#pending.has(site)) return NOTHING;
    this.#pending = new Set(this.pending.filter((other) => other !== site));
    return this.#pending.size === 0 ? this.#lead() : NOTHING;
  }

  victoryTimeout(site: number): Step<Message> {
    return site === this.#deputy ? this.elect() : NOTHING;
  }

  receive(from: number, kind: Message["kind"]): Step<Message> {
    if (kind === "Election") return this.#handleElection(from);
    if (kind === "Alive") this.#yieldTo(from);
    else if (from < this.#site) return this.elect();
    else this.#follow(from);
    return NOTHING;
  }

  #handleElection(from: number): Step<Message> {
    const isElecting = this.#leader === null;
    const { messages } = isElecting ? NOTHING : this.elect();
    return send({ to: [from], kind: "Alive" }, ...messages);
  }

  /** Yields the election to the first node that responds `Alive`. Later responses are ignored. */
  #yieldTo(site: number): void {
    if (this.#pending.size === 0) return;
    this.#pending = new Set();
    this.#deputy = site;
  }

  #follow(leader: number): void {
    this.#leader = leader;
    this.#pending = new Set();
    this.#deputy = null;
  }

  #lead(): Step<Message> {
    this.#follow(this.#site);
    return send({ to: this.#others, kind: "Victory" });
  }
}
