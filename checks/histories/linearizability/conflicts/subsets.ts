/**
 * Judges subsets of a history. One is a conflict if it cannot be ordered, whichever other
 * operations of the history are added. So each superset of a conflict is one, too.
 */
import { inOrder, type Operation, type Question } from "../history.ts";
import { isOrderedAtOnce, orderSearch, searchFor } from "../question.ts";
import type { Budget } from "./budget.ts";
import { lastEndOf, withoutLongGaps } from "./gaps.ts";
import { helpersIn } from "./helpers.ts";
import {
  closureOf,
  type Groups,
  type GroupsOf,
  shownBeside,
  sourcesIn,
  writersIn,
} from "./sources.ts";

/** The most helpers between two operations that a rough answer looks at. */
const GAP = 32;
/** Helpers that can be collected in the time of one step of a search, about. */
const HELPERS_A_STEP = 8;

/** Ways to answer sooner, and more often with null. */
interface Effort {
  /** Gives up where the answer depends on what happened in a long gap. */
  readonly isRough?: boolean;
  /** The most steps for one search. */
  readonly steps?: number;
}

export class Subsets {
  readonly all: readonly Operation[];
  readonly #question: Question;
  readonly #sourcesOf: GroupsOf;
  readonly #helpersOf: GroupsOf;

  /** @param all in real time, the operations of one key. */
  constructor(all: readonly Operation[], question: Question) {
    this.all = inOrder(all);
    this.#question = question;
    const writersOf = writersIn(this.all);
    this.#sourcesOf = sourcesIn(this.all, question, writersOf);
    this.#helpersOf = helpersIn(this.all, question, writersOf);
  }

  /** Groups of operations. A conflict that has the given operation shows one of each. */
  sourcesOf(operation: Operation): Groups {
    return shownBeside(operation, this.#sourcesOf);
  }

  /** Counts the groups of sources of an operation, without listing them. */
  countSources(operation: Operation): number {
    return this.#sourcesOf(operation).length;
  }

  /** Adds the latest source of each group of which none is there. */
  withSources(some: Iterable<Operation>): readonly Operation[] {
    const all = new Set(some);
    // A set also returns what is added to it meanwhile.
    for (const operation of all)
      for (const group of this.sourcesOf(operation))
        if (!group.some((source) => all.has(source))) all.add(group[0]!);
    return inOrder(all);
  }

  withHelpers(some: Iterable<Operation>): readonly Operation[] {
    return inOrder(closureOf(some, this.#helpersOf));
  }

  /**
   * Whether some operations are a conflict, with each source that is the only one; null if the
   * budget did not tell.
   */
  async isConflict(
    some: Iterable<Operation>,
    budget: Budget,
    effort: Effort = {},
  ): Promise<boolean | null> {
    const required = inOrder(closureOf(some, (one) => this.#onlySourcesOf(one, budget)));
    if (budget.isSpent) return null;
    const isOrderedAlone = await budget.run(
      searchFor(required, this.#question),
      required.length,
      effort.steps,
    );
    if (isOrderedAlone === true) return false;
    const helped = this.withHelpers(required);
    budget.spend(helped.length / HELPERS_A_STEP);
    const isOrdered =
      helped.length === required.length
        ? isOrderedAlone
        : await this.#isOrderedWith(required, helped, budget, effort);
    return isOrdered === null ? null : !isOrdered;
  }

  /** Sources that no other can stand for. A long text has thousands, so they cost steps too. */
  #onlySourcesOf(operation: Operation, budget: Budget): Groups {
    const groups = budget.isSpent ? [] : this.#sourcesOf(operation);
    budget.spend(groups.length / HELPERS_A_STEP);
    return groups.filter(({ length }) => length === 1);
  }

  async #isOrderedWith(
    required: readonly Operation[],
    helped: readonly Operation[],
    budget: Budget,
    { isRough = false, steps }: Effort,
  ): Promise<boolean | null> {
    const question = this.#question;
    if (isOrderedAtOnce(helped, question) === true) return true;
    const isRequired = new Set(required);
    const isOptional = (one: Operation): boolean => one.end !== null && !isRequired.has(one);
    const fixed = helped.filter((one) => !isOptional(one));
    const isOrderedWith = (helpers: readonly Operation[]): Promise<boolean | null> => {
      const all = [...fixed, ...helpers];
      const search =
        helpers.length === 0 ? searchFor(all, question) : orderSearch(all, question, isOptional);
      return budget.run(search, all.length, steps);
    };
    if (question.guarantee !== "linearizable") return isOrderedWith(helped.filter(isOptional));
    const last = lastEndOf(required);
    const helpers = helped.filter((one) => isOptional(one) && one.start <= last);
    const few = withoutLongGaps(required, helpers, GAP);
    if (few.length === helpers.length) return isOrderedWith(helpers);
    if ((await isOrderedWith(few)) === false) return false;
    return isRough ? null : isOrderedWith(helpers);
  }
}
