/**
 * The states in which a promise is not kept, and what is known of each: whether the promise is owed
 * there, and whether a run can go on from there for ever without keeping it.
 */
import { FAULT, UNFAIR } from "../store/entries.ts";
import { View } from "../evaluation/view.ts";
import type { Claim } from "../../model/properties/claims.ts";
import type { FoundStates } from "../search/found.ts";
import { sweep, type IsOver } from "./sweeps.ts";

/** Bits for a state in which the promise is not kept. */
export const Mark = {
  pending: 1,
  /** The promise falls due here. */
  due: 2,
  /** It is due here, or was on some way here. */
  owed: 4,
  /** Its successors have not heard yet that it is owed. */
  fresh: 8,
  /** A run can go round from here on. */
  endless: 16,
  /** Nothing that is fair changes this state, so that a run may stay here. */
  still: 32,
  /** The states that follow are beyond the bounds. */
  open: 64,
} as const;

export class Pending {
  /** Whether the promise falls due in any state. */
  isEverDue = false;
  readonly #marks: Uint8Array;
  readonly #found: FoundStates;
  readonly #isSymmetric: boolean;
  /** Whether an edge from a row to itself may be a step, and not only stuttering. */
  readonly #countsSelfLoops: boolean;

  /** @param isOwedAtStart for a search that continues a trace, whether that has triggered it. */
  constructor(
    found: FoundStates,
    tables: ConstructorParameters<typeof View>[0],
    claim: Claim,
    isOwedAtStart?: boolean,
  ) {
    const { property, name } = claim;
    this.#found = found;
    const { traitors, scenario } = tables.instance;
    this.#isSymmetric = tables.symmetry !== null;
    this.#countsSelfLoops = this.#isSymmetric || traitors > 0 || scenario.countsVotes === true;
    this.#marks = new Uint8Array(found.size);
    const asked = [(...seen: readonly object[]) => property.holds(...seen)];
    if (property.kind === "leadsTo") asked.push((...seen) => property.due(...seen));
    const view = new View(
      tables,
      property.observation,
      asked.map((holds) => ({ name: `property ${name}`, holds })),
    );
    const isDue = (row: number, bits: number): boolean => {
      if (row < found.starts.length && (isOwedAtStart ?? property.kind === "eventually"))
        return true;
      if (property.kind === "eventually") return false;
      return property.kind === "infinitelyOften" || (bits & 2) !== 0;
    };
    for (let row = 0; row < found.size; row++) {
      const bits = found.holding(view, row);
      const isDueHere = isDue(row, bits);
      this.isEverDue ||= isDueHere;
      if ((bits & 1) === 0)
        this.#marks[row] = Mark.pending | Mark.endless | (isDueHere ? Mark.due : 0);
    }
    for (const row of found.outside) this.#cut(row);
    for (let row = found.expanded; row < found.size; row++) this.#cut(row);
  }

  #cut(row: number): void {
    if (this.has(row, Mark.pending))
      this.#marks[row] = (this.#marks[row]! & ~Mark.endless) | Mark.open;
  }

  /** Whether a row has all of these marks. A state that was not stored has none. */
  has(row: number, marks: number): boolean {
    return row >= 0 && (this.#marks[row]! & marks) === marks;
  }

  /** Whether any row has any of these marks. */
  hasAny(marks: number): boolean {
    return this.#marks.some((known) => (known & marks) !== 0);
  }

  /** The first row that has all of these marks, and fulfils the condition; -1 if none does. */
  find(marks: number, isIt: (row: number) => boolean = () => true): number {
    for (const row of this.rowsWith(marks)) if (isIt(row)) return row;
    return -1;
  }

  *rowsWith(marks: number): Generator<number> {
    for (let row = 0; row < this.#marks.length; row++) if (this.has(row, marks)) yield row;
  }

  mark(row: number, mark: number): void {
    this.#marks[row]! |= mark;
  }

  /** Finds `endless` and `still` rows. */
  async findEndless(isOver: IsOver): Promise<void> {
    const marks = this.#marks;
    await sweep(
      this.#found,
      "down",
      {
        isAsked: (row) => (marks[row]! & Mark.endless) !== 0,
        visit: (row, { to, flags, begin, end }) => {
          let [isStill, goesOn] = [true, false];
          for (let at = begin; at < end; at++) {
            const next = to[at]!;
            if (next === row && !this.#countsSelfLoops) continue;
            // Under symmetry, an edge to the same row may lead to another state of its orbit.
            const changes = next !== row || this.#isSymmetric;
            if (changes && (flags[at]! & (FAULT | UNFAIR)) === 0) isStill = false;
            if (next < 0) this.mark(row, Mark.open);
            else if ((marks[next]! & Mark.endless) !== 0) goesOn = true;
          }
          if (isStill) this.mark(row, Mark.still);
          if (!goesOn) marks[row]! &= ~Mark.endless;
          return !goesOn;
        },
      },
      isOver,
    );
  }

  /** Finds the rows in which the promise is `owed`. */
  async findOwed(isOver: IsOver): Promise<void> {
    const marks = this.#marks;
    for (const row of this.rowsWith(Mark.due)) this.mark(row, Mark.owed | Mark.fresh);
    await sweep(
      this.#found,
      "up",
      {
        isAsked: (row) => (marks[row]! & Mark.fresh) !== 0,
        visit: (row, { to, begin, end }) => {
          marks[row]! &= ~Mark.fresh;
          let hasTold = false;
          for (let at = begin; at < end; at++) {
            const next = to[at]!;
            if (!this.has(next, Mark.pending) || this.has(next, Mark.owed)) continue;
            this.mark(next, Mark.owed | Mark.fresh);
            hasTold = true;
          }
          return hasTold;
        },
      },
      isOver,
    );
  }
}
