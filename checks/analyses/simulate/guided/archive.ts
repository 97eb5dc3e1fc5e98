/** Keeps a path to each class of states, so that schedules can continue those to rare classes. */
import type { Random } from "../../../base/random.ts";
import type { Position } from "./run.ts";

/** A path as a linked list of its states, the last one first. */
export interface Trail extends Position {
  readonly before: Trail | null;
  /** The number of the last action; without one, the index of the initial state. */
  readonly number: number;
}

export const numbersOf = (trail: Trail): readonly number[] => {
  const numbers: number[] = [];
  for (let link: Trail | null = trail; link !== null; link = link.before) numbers.push(link.number);
  return numbers.toReversed();
};

interface Class {
  trail: Trail;
  /** How often a schedule has entered the class. */
  entries: number;
  /** How often a schedule has entered the class, or was drawn from it. */
  visits: number;
}

/** The number of random classes among which the least visited is chosen. */
const TOURNAMENT = 32;

export class Archive {
  readonly #random: Random;
  readonly #byHash = new Map<number, Class>();
  readonly #classes: Class[] = [];

  constructor(random: Random) {
    this.#random = random;
  }

  /** Counts a path that enters a class. The one that is kept is a reservoir sample of them all. */
  enter(hash: number, trail: Trail): void {
    const known = this.#byHash.get(hash);
    if (known === undefined) {
      this.#classes.push({ trail, entries: 1, visits: 1 });
      this.#byHash.set(hash, this.#classes.at(-1)!);
      return;
    }
    known.visits++;
    if (this.#random.next() * ++known.entries < 1) known.trail = trail;
  }

  /** Returns the path to a class that has seldom been visited; null if there is no class. */
  draw(): Trail | null {
    if (this.#classes.length === 0) return null;
    let rarest = this.#any();
    for (let round = 1; round < TOURNAMENT; round++) {
      const other = this.#any();
      if (other.visits < rarest.visits) rarest = other;
    }
    rarest.visits++;
    return rarest.trail;
  }

  #any(): Class {
    return this.#classes[this.#random.below(this.#classes.length)]!;
  }
}
