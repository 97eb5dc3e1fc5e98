/**
 * Cross-checks the decision tree that the interpreter derives from a predicate. JavaScript evaluates
 * the predicate on trial inputs from both sides of each comparison in the tree.
 *
 * The inputs are found as in concolic testing (Godefroid, Klarlund and Sen 2005): follow one input
 * through the tree, and change one number until a comparison on its path flips. For "6 nodes show a,
 * and 9 show b", the counts (1, 1) lead to (5, 1) and (6, 1), and these to (6, 8) and (6, 9).
 */
import type { Observed } from "../../../../models/language/protocol.ts";
import { valueOfTerm } from "../../../base/linear.ts";
import { freeVariablesOf, valueWithQuotients } from "../../../base/quotients.ts";
import { textOf } from "../../../model/observed.ts";
import type { Family } from "../family.ts";
import { type ModelPart, OutsideFragment } from "../fragment.ts";
import { mapLeaves, OpaqueNumber } from "../symbolic/opaque.ts";
import type { DecisionTree, Question } from "../symbolic/predicates.ts";
import { trialSizesFor } from "../symbolic/trial-sizes.ts";
import { type Evaluate, reorderingsOf } from "./sampled-table.ts";
import { type CountRow, fixedSizeOf, nodesOf, type ValueColumn } from "./tables.ts";
import { thresholdVariablesOf } from "./threshold-values.ts";

/** The values of the variables of a decision tree. A missing variable is 0. */
type TrialInput = Readonly<Record<string, number>>;

/** Rows in which more values occur are numerous, and so are not tried at the trial sizes. */
const MAX_VALUES_AT_SIZES = 2;

interface TrialSubject {
  readonly part: ModelPart;
  readonly family: Family;
  readonly columns: readonly ValueColumn[];
  readonly evaluate: Evaluate;
  /** The largest number of nodes per value for which the predicate is fast enough. */
  readonly reach: number;
}

export class PredicateTrials {
  readonly #subject: TrialSubject;
  readonly #sizes: readonly number[];

  /** @param constants the numbers that the predicate can read. */
  constructor(subject: TrialSubject, constants: readonly number[]) {
    this.#subject = subject;
    this.#sizes = trialSizesFor(constants).filter((size) => size <= subject.reach);
  }

  /**
   * @param row has 1 for each value that occurs, and 0 for the others.
   * @throws OutsideFragment if JavaScript contradicts the row's tree.
   */
  crossCheck(row: CountRow, tree: DecisionTree): void {
    const inputs = this.#firstInputsFor(row);
    const flipped = new Map<Question, Set<string>>();
    // The loop also visits the inputs that it adds.
    for (const input of inputs) {
      const { questions, result } = follow(tree, input);
      this.#compare(row, input, result);

      for (const question of questions) {
        const names = flipped.getOrInsertComputed(question, () => new Set<string>());
        const reachesQuestion = (other: TrialInput) =>
          follow(tree, other).questions.includes(question);
        for (const name of new Set(freeVariablesOf(question.term, question)).difference(names)) {
          const around = this.#inputsAround(question, input, name);
          if (around.length === 0 || !around.every(reachesQuestion)) continue;
          names.add(name);
          inputs.push(...around);
        }
      }
    }
  }

  #firstInputsFor(row: CountRow): TrialInput[] {
    const { columns, family } = this.#subject;
    const growing = [...row.keys()].filter(
      (at) => row[at]! > 0 && fixedSizeOf(columns[at]!.role) > 1,
    );
    const thresholds = Object.fromEntries(
      thresholdVariablesOf(family).map((name, at) => [name, at + 2]),
    );
    const withCount = (count: number): TrialInput => ({
      ...thresholds,
      ...Object.fromEntries(growing.map((column) => [column, count - 1])),
    });
    const sizes = growing.length <= MAX_VALUES_AT_SIZES ? this.#sizes : [];
    // Equal counts alone would never meet a condition such as "more votes for b than for a".
    const unequal = (growing.length > 1 ? growing : []).flatMap((column) =>
      sizes.map((size) => ({ ...withCount(size), [column]: size })),
    );
    return [...[1, 2, ...sizes].map(withCount), ...unequal];
  }

  /** Finds by bisection where one variable flips a comparison, and returns the input on each side. */
  #inputsAround(question: Question, input: TrialInput, name: string): readonly TrialInput[] {
    const at = (value: number): TrialInput => ({ ...input, [name]: value });
    const isMetAtZero = isMet(question, at(0));
    let low = 0;
    let high = this.#subject.reach;
    if (isMet(question, at(high)) === isMetAtZero) return [];

    while (high - low > 1) {
      const middle = Math.floor((low + high) / 2);
      if (isMet(question, at(middle)) === isMetAtZero) low = middle;
      else high = middle;
    }
    return [at(low), at(high)];
  }

  #compare(row: CountRow, input: TrialInput, expected: boolean): void {
    const { part, evaluate } = this.#subject;
    const counts = row.map((count, column) => count + (input[column] ?? 0));
    const columns = this.#subject.columns.map((column) => withThresholds(column, input));
    if (reorderingsOf(nodesOf(columns, counts)).every((nodes) => evaluate(nodes) === expected))
      return;

    const groups = columns.flatMap(({ role, value }, column) =>
      counts[column]! > 0
        ? [`${counts[column]} ${role.name} nodes that show ${textOf(value)}`]
        : [],
    );
    const nodes = groups.join(", ") || "no nodes";
    throw new OutsideFragment(part, `it acts otherwise on opaque values than for ${nodes}`);
  }
}

const isMet = (question: Question, input: TrialInput): boolean =>
  valueWithQuotients(question.term, question, (name) => input[name] ?? 0) >= 0;

/** Returns the comparisons on an input's path through a tree, and the leaf at its end. */
const follow = (tree: DecisionTree, input: TrialInput) => {
  const questions: Question[] = [];
  let rest = tree;
  while (typeof rest !== "boolean") {
    questions.push(rest);
    rest = isMet(rest, input) ? rest.yes : rest.no;
  }
  return { questions, result: rest };
};

/** Gives the thresholds within an observed value their values in a trial input. */
const withThresholds = (column: ValueColumn, input: TrialInput): ValueColumn => {
  if (column.symbolic === undefined) return column;
  const value = mapLeaves(column.symbolic, (leaf) =>
    leaf instanceof OpaqueNumber ? valueOfTerm(leaf.term, (name) => input[name] ?? 0) : leaf,
  );
  return { role: column.role, value: value as Observed };
};
