/** A miner's tree of blocks, and the chain on which it mines. */
import { createHash } from "node:crypto";
import { Natural, Schema as S } from "../../codec.ts";
import type { Addressed } from "../../core.ts";
import { type Step, send } from "../../step.ts";

export const Hash = S.String.pipe(S.pattern(/^[\da-f]{64}$/));

export const Block = S.Struct({
  /** The hash of the parent block. */
  previous: Hash,
  /** The node number of the miner that found the block. */
  finder: Natural,
  /** The proof of work: a value that gives the block's hash enough leading zeros. */
  nonce: Natural,
});
export type Block = typeof Block.Type;

type Message = Addressed & { readonly kind: "block"; readonly block: Block };

export interface Rules {
  /** The difficulty: the number of leading hexadecimal zeros required in a block's hash. */
  readonly zeros: number;
  /** Whether a miner switches to a chain that is as long as its current one. */
  readonly switchesOnTies: boolean;
}

/** The genesis hash, which is the parent of the first block. */
export const START: string = "0".repeat(64);

export const hashOf = ({ previous, finder, nonce }: Block): string =>
  createHash("sha256").update(`${previous} ${finder} ${nonce}`).digest("hex");

const isSolved = (block: Block, zeros: number): boolean =>
  hashOf(block).startsWith("0".repeat(zeros));

/** Mines a block by trying nonces in order. Each additional zero takes 16 times as long. */
export const solved = (previous: string, finder: number, zeros: number): Block => {
  let nonce = 0;
  while (!isSolved({ previous, finder, nonce }, zeros)) nonce++;
  return { previous, finder, nonce };
};

export class Miner {
  readonly #self: number;
  readonly #others: readonly number[];
  readonly #rules: Rules;
  readonly #blocks = new Map<string, Block>();
  /** The height of each block, by hash. */
  readonly #heights = new Map([[START, 0]]);
  #last = START;

  constructor(self: number, others: readonly number[], rules: Rules) {
    this.#self = self;
    this.#others = others;
    this.#rules = rules;
  }

  /** The hash of the tip of this miner's chain. */
  get last(): string {
    return this.#last;
  }

  /** The hashes of all stored blocks, including the genesis hash. */
  get known(): readonly string[] {
    return [...this.#heights.keys()];
  }

  get height(): number {
    return this.#heights.get(this.#last)!;
  }

  has(hash: string): boolean {
    return this.#heights.has(hash);
  }

  /** Returns the chain that ends at this hash, oldest block first. */
  chainTo(hash: string): readonly Block[] {
    const chain: Block[] = [];
    let block = this.#blocks.get(hash);
    while (block !== undefined) {
      chain.push(block);
      block = this.#blocks.get(block.previous);
    }
    return chain.toReversed();
  }

  /** Mines the next block on this miner's chain and broadcasts it. Runs until a nonce is found. */
  find(): Step<Message> {
    const block = solved(this.#last, this.#self, this.#rules.zeros);
    this.#last = this.#keep(block);
    return send({ to: this.#others, kind: "block", block });
  }

  /** Keeps a valid block, and switches to its chain if that is longer. Returns whether it is new. */
  receive(block: Block): boolean {
    if (!this.#heights.has(block.previous) || !isSolved(block, this.#rules.zeros)) return false;
    const isNew = !this.has(hashOf(block));
    const hash = this.#keep(block);
    const lead = this.#heights.get(hash)! - this.height;
    if (lead > 0 || (lead === 0 && this.#rules.switchesOnTies)) this.#last = hash;
    return isNew;
  }

  #keep(block: Block): string {
    const hash = hashOf(block);
    this.#blocks.set(hash, block);
    this.#heights.set(hash, this.#heights.get(block.previous)! + 1);
    return hash;
  }
}
