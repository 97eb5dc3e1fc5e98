/**
 * The commander and a lieutenant of Oral Messages, OM(m). The caller supplies the round of each
 * report, and signals the end of each round.
 *
 * The paper's recursion is stored as a tree whose nodes are paths: the sequence of lieutenants that
 * relayed the order. Level r is an array of the paths of r relays, indexed by lexicographic rank,
 * so the children of a node are contiguous in the next level.
 *
 * Generals are numbered: 0 is the commander, 1 to n are the lieutenants.
 */

const SILENCE = 0;
export const RETREAT = 1 as const;
export const ATTACK = 2 as const;
export type Order = typeof RETREAT | typeof ATTACK;

export interface Report {
  readonly to: readonly number[];
  /** The lieutenants that relayed the order; empty if it comes directly from the commander. */
  readonly path: readonly number[];
  readonly order: Order;
}

const COMMANDER = 0;
const NOWHERE = -1;

export class Commander {
  readonly order: Order;
  readonly #lieutenants: readonly number[];

  constructor(lieutenants: number, order: Order) {
    this.order = order;
    this.#lieutenants = Array.from({ length: lieutenants }, (_, index) => index + 1);
  }

  /** OM(m), step 1: the commander sends its order to every lieutenant. */
  endRound(round: number): readonly Report[] {
    return round === 0 ? [{ to: this.#lieutenants, path: [], order: this.order }] : [];
  }
}

export class Lieutenant {
  readonly #self: number;
  readonly #relays: number;
  /** The other lieutenants, sorted by number. */
  readonly #peers: readonly number[];
  readonly #levels: readonly Uint8Array[];
  #decision: Order | null = null;

  /** @param relays the m of OM(m): the number of relay rounds */
  constructor(self: number, lieutenants: number, relays: number) {
    this.#self = self;
    this.#relays = relays;
    const everyone = Array.from({ length: lieutenants }, (_, index) => index + 1);
    this.#peers = everyone.filter((general) => general !== self);
    this.#levels = levelsOf(this.#peers.length, relays);
  }

  get decision(): Order | null {
    return this.#decision;
  }

  /**
   * Records a relayed order. Ignores it if it is late, early, a duplicate, or has an invalid path.
   */
  receive(round: number, from: number, path: readonly number[], order: Order): void {
    if (this.#decision !== null || round !== path.length + 1) return;
    // A traitor can lie about an order, but must not be able to report it in another general's
    // name.
    if (from !== (path.at(-1) ?? COMMANDER)) return;

    const level = this.#levels[path.length];
    const rank = this.#rankOf(path);
    if (level !== undefined && level[rank] === SILENCE) level[rank] = order;
  }

  /**
   * OM(m), steps 2 and 3: missing orders default to retreat. Up to round m, each order of the round
   * is relayed to all lieutenants not on its path; after that the lieutenant decides.
   */
  endRound(round: number): readonly Report[] {
    const level = this.#levels[round - 1];
    if (level === undefined) return [];

    // A traitor may stay silent. All lieutenants use one default, so silence is just another order.
    for (let rank = 0; rank < level.length; rank++) level[rank] ||= RETREAT;
    if (round <= this.#relays) return this.#relayLevel(level, round - 1);

    this.#decision = this.#decide();
    return [];
  }

  /** Yields every order that was received or defaulted, with its relay path, in round order. */
  *heard(): Generator<Omit<Report, "to">> {
    for (const [depth, level] of this.#levels.entries())
      for (const [rank, order] of level.entries())
        if (isOrder(order)) yield { path: this.#pathAt(depth, rank).path, order };
  }

  #relayLevel(level: Uint8Array, depth: number): readonly Report[] {
    const reports: Report[] = [];
    for (const [rank, order] of level.entries()) {
      const { path, others } = this.#pathAt(depth, rank);
      path.push(this.#self);
      if (isOrder(order) && others.length > 0) reports.push({ to: others, path, order });
    }
    return reports;
  }

  /**
   * Decides by recursive majority, from the leaves of the relay tree up. Each node takes the
   * majority of its own value and its children's results; a tie defaults to retreat.
   */
  #decide(): Order {
    let below = this.#levels[this.#relays]!;
    for (let depth = this.#relays - 1; depth >= 0; depth--) {
      const width = Math.max(0, this.#peers.length - depth);
      const level = this.#levels[depth]!.slice();
      for (let rank = 0; rank < level.length; rank++) {
        let attacks = level[rank] === ATTACK ? 1 : 0;
        for (let child = rank * width; child < (rank + 1) * width; child++)
          if (below[child] === ATTACK) attacks++;
        level[rank] = 2 * attacks > width + 1 ? ATTACK : RETREAT;
      }
      below = level;
    }

    return below[0] === ATTACK ? ATTACK : RETREAT;
  }

  /**
   * Returns the lexicographic rank of a sequence of relaying lieutenants among those of its length;
   * `NOWHERE` if invalid.
   */
  #rankOf(path: readonly number[]): number {
    let rank = 0;
    for (let step = 0; step < path.length; step++) {
      const general = path[step]!;
      let index = this.#peers.indexOf(general);
      if (index === -1) return NOWHERE;
      for (let before = 0; before < step; before++) {
        if (path[before] === general) return NOWHERE;
        if (path[before]! < general) index--;
      }
      rank = rank * (this.#peers.length - step) + index;
    }
    return rank;
  }

  /** Returns the sequence of relaying lieutenants with a given rank, and those not in it. */
  #pathAt(depth: number, rank: number): { path: number[]; others: number[] } {
    const indexes: number[] = [];
    let remainder = rank;
    for (let step = depth - 1; step >= 0; step--) {
      const width = this.#peers.length - step;
      indexes.push(remainder % width);
      remainder = Math.floor(remainder / width);
    }

    const others = [...this.#peers];
    const path = indexes.toReversed().flatMap((index) => others.splice(index, 1));
    return { path, others };
  }
}

/** Allocates the tree of relayed orders: one level per number of relays, empty beyond `peers`. */
const levelsOf = (peers: number, relays: number): readonly Uint8Array[] => {
  const levels = [new Uint8Array(1)];
  for (let depth = 0; depth < relays; depth++)
    levels.push(new Uint8Array(levels[depth]!.length * Math.max(0, peers - depth)));
  return levels;
};

const isOrder = (value: number): value is Order => value !== SILENCE;
