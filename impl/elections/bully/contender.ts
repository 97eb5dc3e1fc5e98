/**
 * A node of the bully election. It has three timeouts: on the leader, on a node that was sent
 * `election`, and on a node that has taken over the election.
 */
import { Schema as S } from "../../codec.ts";
import type { Addressed } from "../../core.ts";
import { NOTHING, type Step, send } from "../../step.ts";

export const Content = S.Struct({ kind: S.Literal("election", "alive", "victory") });

export type Message = Addressed & typeof Content.Type;

export class Contender {
  readonly #site: number;
  readonly #greater: readonly number[];
  readonly #others: readonly number[];
  #leader: number | null;
  /** Higher-numbered nodes that were sent `election` and have neither responded nor timed out. */
  #pending: ReadonlySet<number> = new Set();
  /** The higher-numbered node that responded `alive` and has taken over the election. */
  #deputy: number | null = null;
  #hasWon = false;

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

  /** Whether this node leads by an election, rather than as the highest node from the start. */
  get hasWon(): boolean {
    return this.#hasWon && this.#leader === this.#site;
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
    return send({ to: this.#greater, kind: "election" });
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
    if (kind === "election") return this.#handleElection(from);
    if (kind === "alive") this.#yieldTo(from);
    else if (from < this.#site) return this.elect();
    else this.#follow(from);
    return NOTHING;
  }

  #handleElection(from: number): Step<Message> {
    const isElecting = this.#leader === null;
    const { messages } = isElecting ? NOTHING : this.elect();
    return send({ to: [from], kind: "alive" }, ...messages);
  }

  /** Yields the election to the first node that responds `alive`. Later responses are ignored. */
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
    this.#hasWon = true;
    return send({ to: this.#others, kind: "victory" });
  }
}
