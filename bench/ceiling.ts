/**
 * A hand-written BFS for two-phase commit with n resource managers. It shows how fast a search can
 * be in this language on this machine: an upper bound for the general engine.
 *
 * It explores the states of `test/reference/two-phase.ts` and counts like the engine: the initial
 * state plus every enabled action of every state, including self-loops.
 *
 * It uses the engine's techniques without its abstraction layers: two-word states, a visited set of
 * 4-byte slots (hash bits and row number), and batched successors whose slots are prefetched so
 * that cache misses overlap. Arrays double when full, since the number of states is not known in
 * advance.
 */

/** State counts and memory use of the hand-written BFS. */
export interface Ceiling {
  readonly states: number;
  readonly generated: number;
  readonly depth: number;
  /** Size of the stored states and their hash table, the only arrays that grow with the model. */
  readonly bytes: number;
}

/**
 * A state is two words of bit sets over at most ten resource managers (RMs). First word: `low`
 * (prepared or aborted), `high` (committed or aborted; in neither set: working), then the
 * transaction manager's broadcast decision, zero if undecided. Second word: the RMs whose Prepared
 * message the manager has received, then the RMs that have sent one.
 */
const WIDTH = 10;
const COMMIT = 1 << (2 * WIDTH);
const ABORT = 2 << (2 * WIDTH);

/** The number of successor states looked up in the visited set at once. Most are duplicates. */
const BATCH = 2_048;
/**
 * Maximum successors of one state: each resource manager prepares, aborts or has its Prepared
 * message delivered, and the transaction manager commits or aborts.
 */
const MAX_SUCCESSORS = 3 * WIDTH + 2;
/**
 * A cache of 2^14 recent successors catches two thirds of all duplicates before the visited set.
 */
const RECENT_BITS = 14;
/** The maximum load factor of the visited set, and log2 of its initial size. */
const LOAD = 0.65;
const FIRST_BITS = 16;

export const exploreTwoPhase = (rms: number): Ceiling => {
  if (rms < 1 || rms > WIDTH) throw new RangeError(`rms is ${rms}, not from 1 to ${WIDTH}`);
  const explorer = new Explorer(rms);
  let [depth, from] = [0, 0];
  for (; from < explorer.size; depth++) {
    const to = explorer.size;
    explorer.expandLevel(from, to);
    from = to;
  }
  const { size, generated, bytes } = explorer;
  return { states: size, generated, depth, bytes };
};

class Explorer {
  /** The number of stored states. The initial state is encoded as all zeros. */
  size = 1;
  generated = 1;
  readonly #rms: number;
  #rows = new Int32Array(2 << FIRST_BITS);
  /** Hash table of visited states: state index + 1 in the low bits, hash tag above; 0 is empty. */
  #slots = new Int32Array(1 << FIRST_BITS);
  #bits = FIRST_BITS;
  readonly #batch = new Int32Array(2 * (BATCH + MAX_SUCCESSORS));
  readonly #hashes = new Int32Array(BATCH + MAX_SUCCESSORS);
  /** Cache of recent successors, initially filled with -1, which encodes no state. */
  readonly #recent = new Int32Array(2 << RECENT_BITS).fill(-1);
  /** Population count of every bit set, as a lookup table. */
  readonly #counts: Uint8Array;
  /** The number of successor states waiting to be looked up in the visited set. */
  #batchSize = 0;
  /** Accumulates prefetched hash table entries, so that the compiler cannot remove the reads. */
  touched = 0;

  constructor(rms: number) {
    this.#rms = rms;
    this.#insertDistinct(0, 1);
    this.#counts = Uint8Array.from({ length: 1 << rms }, (_, set) => countOf(set));
  }

  get bytes(): number {
    return this.#rows.byteLength + this.#slots.byteLength;
  }

  /** Expands the states of one BFS level and stores their successors. */
  expandLevel(from: number, to: number): void {
    for (let row = from; row < to;) {
      row = this.#expand(row, to);
      this.#reserve();
      this.#insert(this.#dropRecent());
    }
  }

  /** Generates successors until the batch is full. Returns the first unexpanded state's index. */
  #expand(from: number, to: number): number {
    const rows = this.#rows;
    const batch = this.#batch;
    const counts = this.#counts;
    const rms = this.#rms;
    const all = (1 << rms) - 1;
    let { generated } = this;
    let [row, at] = [from, 0];
    for (; row < to && at < 2 * BATCH; row++) {
      const phases = rows[2 * row]!;
      const messages = rows[2 * row + 1]!;
      const low = phases & all;
      const high = (phases >>> WIDTH) & all;
      const working = all & ~(low | high);
      generated += 2 * counts[working]!;
      for (let rest = working; rest !== 0; rest &= rest - 1) {
        const rm = rest & -rest;
        batch[at++] = phases | rm;
        batch[at++] = messages | (rm << WIDTH);
        batch[at++] = phases | rm | (rm << WIDTH);
        batch[at++] = messages;
      }
      if (phases < COMMIT) {
        const known = messages & all;
        const senders = messages >>> WIDTH;
        generated += counts[senders]! + 1;
        for (let rest = senders & ~known; rest !== 0; rest &= rest - 1) {
          batch[at++] = phases;
          batch[at++] = messages | (rest & -rest);
        }
        batch[at++] = phases | ABORT;
        batch[at++] = messages;
        if (known !== all) continue;
        generated++;
        batch[at++] = phases | COMMIT;
        batch[at++] = messages;
        continue;
      }
      generated += rms;
      // A committed resource manager has its bit set in `high` only; an aborted one also in `low`.
      const aborts = phases >= ABORT;
      for (let rest = all & ~(aborts ? low & high : high & ~low); rest !== 0; rest &= rest - 1) {
        const rm = rest & -rest;
        batch[at++] = aborts ? phases | rm | (rm << WIDTH) : (phases & ~rm) | (rm << WIDTH);
        batch[at++] = messages;
      }
    }
    this.generated = generated;
    this.#batchSize = at >>> 1;
    return row;
  }

  /**
   * Drops recently seen states from a batch of successors, hashes the rest, returns their count.
   */
  #dropRecent(): number {
    const batch = this.#batch;
    const hashes = this.#hashes;
    const recent = this.#recent;
    const end = 2 * this.#batchSize;
    let kept = 0;
    for (let at = 0; at < end; at += 2) {
      const phases = batch[at]!;
      const messages = batch[at + 1]!;
      const hash = hashOf(phases, messages);
      const place = 2 * (hash >>> (32 - RECENT_BITS));
      if (recent[place] === phases && recent[place + 1] === messages) continue;
      recent[place] = phases;
      recent[place + 1] = messages;
      batch[2 * kept] = phases;
      batch[2 * kept + 1] = messages;
      hashes[kept++] = hash;
    }
    return kept;
  }

  /**
   * Reserves space for a whole batch of successor states. Call it before `#sift` hashes them, since
   * resizing the visited set overwrites `#hashes`.
   */
  #reserve(): void {
    const rows = this.size + this.#batchSize;
    if (2 * rows > this.#rows.length) {
      const longer = new Int32Array(2 * this.#rows.length);
      longer.set(this.#rows);
      this.#rows = longer;
    }
    if (rows <= LOAD * this.#slots.length) return;
    this.#bits++;
    this.#slots = new Int32Array(2 ** this.#bits);
    for (let row = 0; row < this.size; row += BATCH)
      this.#insertDistinct(row, Math.min(row + BATCH, this.size));
  }

  /** Inserts states that are known to be distinct into the visited set. */
  #insertDistinct(from: number, to: number): void {
    const slots = this.#slots;
    const shift = 32 - this.#bits;
    const mask = (1 << this.#bits) - 1;
    for (let row = from; row < to; row++)
      this.#hashes[row - from] = hashOf(this.#rows[2 * row]!, this.#rows[2 * row + 1]!);
    for (let i = 0; i < to - from; i++) this.touched |= slots[this.#hashes[i]! >>> shift]!;
    for (let row = from; row < to; row++) {
      const hash = this.#hashes[row - from]!;
      let slot = hash >>> shift;
      while (slots[slot] !== 0) slot = (slot + 1) & mask;
      slots[slot] = (hash << this.#bits) | (row + 1);
    }
  }

  /** Stores the unvisited states among the first `count` successors of the batch. */
  #insert(count: number): void {
    const slots = this.#slots;
    const batch = this.#batch;
    const hashes = this.#hashes;
    const rows = this.#rows;
    const bits = this.#bits;
    const shift = 32 - bits;
    const mask = (1 << bits) - 1;
    let { size } = this;
    let touched = 0;
    for (let i = 0; i < count; i++) touched |= slots[hashes[i]! >>> shift]!;
    this.touched |= touched;
    next: for (let i = 0; i < count; i++) {
      const hash = hashes[i]!;
      const phases = batch[2 * i]!;
      const messages = batch[2 * i + 1]!;
      const tag = hash << bits;
      let slot = hash >>> shift;
      for (let entry = slots[slot]!; entry !== 0; entry = slots[slot]!) {
        if ((entry ^ tag) >>> bits === 0) {
          const row = 2 * ((entry & mask) - 1);
          if (rows[row] === phases && rows[row + 1] === messages) continue next;
        }
        slot = (slot + 1) & mask;
      }
      rows[2 * size] = phases;
      rows[2 * size + 1] = messages;
      slots[slot] = tag | ++size;
    }
    this.size = size;
  }
}

const hashOf = (phases: number, messages: number): number => {
  let hash = Math.imul(phases, 0x9e3779b1);
  hash = Math.imul(hash ^ (hash >>> 15) ^ messages, 0x2c1b3c6d);
  return hash ^ (hash >>> 14);
};

const countOf = (set: number): number => (set === 0 ? 0 : 1 + countOf(set & (set - 1)));
