/**
 * Tests subsets of a history for conflicts. A subset is a conflict if it has no valid order,
 * whichever other operations of the history are added. Conflicts are thus closed under supersets.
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

/** An approximate check abstracts away gaps with more than this many optional operations. */
const GAP = 32;
/** Cost model: collecting this many related operations takes about as long as one search step. */
const HELPERS_A_STEP = 8;

/** Options that make a conflict test faster, but more often inconclusive. */
interface Effort {
  /** Return null if the result depends on a long run of operations outside the subset. */
  readonly isRough?: boolean;
  /** The step limit for a single search. */
  readonly steps?: number;
}

export class Subsets {
  readonly all: readonly Operation[];
  readonly #question: Question;
  readonly #sourcesOf: GroupsOf;
  readonly #helpersOf: GroupsOf;

  /** @param all the operations to draw subsets from; for linearizability, those of one key. */
  constructor(all: readonly Operation[], question: Question) {
    this.all = inOrder(all);
    this.#question = question;
    const writersOf = writersIn(this.all);
    this.#sourcesOf = sourcesIn(this.all, question, writersOf);
    this.#helpersOf = helpersIn(this.all, question, writersOf);
  }

  /** The groups of writes that an operation may have read. A conflict includes one from each. */
  sourcesOf(operation: Operation): Groups {
    return shownBeside(operation, this.#sourcesOf);
  }

  /** Counts an operation's groups of source writes without copying them. */
  countSources(operation: Operation): number {
    return this.#sourcesOf(operation).length;
  }

  /** Completes a set of operations with the latest possible write for each unexplained read. */
  withSources(some: Iterable<Operation>): readonly Operation[] {
    const all = new Set(some);
    // Worklist: iterating over a Set also visits the elements added during the loop.
    for (const operation of all)
      for (const group of this.sourcesOf(operation))
        if (!group.some((source) => all.has(source))) all.add(group[0]!);
    return inOrder(all);
  }

  withHelpers(some: Iterable<Operation>): readonly Operation[] {
    return inOrder(closureOf(some, this.#helpersOf));
  }

  /**
   * Whether the operations, plus the writes that are their only possible sources, form a conflict;
   * null if undecided within the budget.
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

  /** The writes that an operation must have read. Costs budget: a long string has thousands. */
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
