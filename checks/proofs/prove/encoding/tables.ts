/**
 * Truth tables of a property's predicate, and their translation to formulas. A column is a value
 * that the property can observe in a node, and a row says how many nodes show each value. Counts
 * stop at a *cap*, which means "this many or more", so a finite table covers all sizes.
 */
import type { Observed } from "../../../../models/language/protocol.ts";
import { range } from "../../../base/collections.ts";
import { combinations } from "../../../base/combinatorics.ts";
import { type Linear, minus, plus, type Term, times, variablesOf } from "../../../base/linear.ts";
import { type Quotient, quotientOf, valueWithQuotients } from "../../../base/quotients.ts";
import { and, FALSE, type Formula, ge, not, or, TRUE } from "../../solver/formula.ts";
import type { FamilyRole } from "../family.ts";
import type { DecisionTree } from "../symbolic/predicates.ts";
import { isThresholdVariable, placeholderFor } from "./threshold-values.ts";

/**
 * A column of a predicate's truth table: one value that a property can observe in a role's nodes.
 */
export interface ValueColumn {
  readonly role: FamilyRole;
  readonly value: Observed;
  /** If the value contains thresholds, a copy in which they are symbolic numbers. */
  readonly symbolic?: unknown;
}

/**
 * A row of a predicate's truth table: for each observable value, how many nodes show that value.
 */
export type CountRow = readonly number[];

export interface TruthTable {
  /**
   * For each column (a value that the property can observe in a node), the largest number of nodes
   * with that value that the table lists. That number stands for "this many or more".
   */
  readonly caps: CountRow;
  /**
   * The predicate's result for each row of the table. A row says how many nodes have each
   * observable value: with `caps` [1, 2], the rows are [0, 0], [0, 1], [0, 2], [1, 0] and so on. An
   * entry is null if its row needs more nodes than a role has.
   */
  readonly results: readonly (DecisionTree | null)[];
}

export const MAX_ROWS = 2 ** 14;

/** Returns a role's number of nodes if that is constant, or `Infinity` if it depends on n or t. */
export const fixedSizeOf = ({ size }: FamilyRole): number =>
  variablesOf(size).length > 0 ? Infinity : (size[""] ?? 0);

export const capsOf = (columns: readonly ValueColumn[], cap: number): CountRow =>
  columns.map(({ role }) => Math.min(cap, fixedSizeOf(role)));

export const rowCountOf = (caps: CountRow): number =>
  caps.reduce((rows, cap) => rows * (cap + 1), 1);

export const rowsUpTo = (caps: CountRow): readonly CountRow[] => [
  ...combinations(caps.map((cap) => range(cap + 1))),
];

export const isPossible = (columns: readonly ValueColumn[], row: CountRow): boolean =>
  columns.every(({ role }) => {
    const nodes = row.reduce(
      (sum, count, index) => sum + (columns[index]!.role === role ? count : 0),
      0,
    );
    return nodes <= fixedSizeOf(role);
  });

export const tabulate = (
  columns: readonly ValueColumn[],
  cap: number,
  decide: (row: CountRow) => DecisionTree,
): TruthTable => {
  const caps = capsOf(columns, cap);
  const results = rowsUpTo(caps).map((row) => (isPossible(columns, row) ? decide(row) : null));
  return { caps, results };
};

/**
 * Expands counts into a list with one entry per node: the counts [2, 1] of [a, b] give [a, a, b].
 */
export const nodesOf = (columns: readonly ValueColumn[], row: CountRow): readonly ValueColumn[] =>
  columns.flatMap((column, index) => Array<ValueColumn>(row[index]!).fill(column));

export const resultOf = (decision: DecisionTree, row: CountRow): boolean => {
  if (typeof decision === "boolean") return decision;
  const valueOf = (name: string) =>
    isThresholdVariable(name) ? placeholderFor(name) : row[Number(name)]! - 1;
  const isMet = valueWithQuotients(decision.term, decision, valueOf) >= 0;
  return resultOf(isMet ? decision.yes : decision.no, row);
};

/**
 * Returns a table's result for any node counts, even counts above those that it lists. Returns null
 * if a role does not have that many nodes.
 */
export const lookUp = ({ caps, results }: TruthTable, row: CountRow): boolean | null => {
  const index = caps.reduce((sum, cap, index) => sum * (cap + 1) + Math.min(cap, row[index]!), 0);
  const decision = results[index] ?? null;
  return decision === null ? null : resultOf(decision, row);
};

/**
 * Returns a number k such that the predicate cannot distinguish k nodes with the same value from
 * more than k. For "at most one leader", any k from 2 on would do. Returns `Infinity` if there may
 * be no such number, as for "more yes than no".
 */
export const cutoffOf = ({ caps, results }: TruthTable): number => {
  const cutoff = (decision: DecisionTree | null): number => {
    if (decision === null || typeof decision === "boolean") return 1;
    const { term, quotients = [], yes, no } = decision;
    if (quotients.length > 0) return Infinity;
    const signs = new Set(variablesOf(term).map((name) => Math.sign(term[name]!)));
    const constant = term[""] ?? 0;
    const ofComparison = signs.size > 1 ? Infinity : Math.abs(constant) + (constant < 0 ? 1 : 2);
    return Math.max(ofComparison, cutoff(yes), cutoff(no));
  };
  return Math.max(...caps, ...new Set(results.map(cutoff)));
};

/**
 * Translates a truth table to a formula, as a reduced decision diagram: it branches on one column
 * after another, shares equal subformulas, and skips columns that do not matter.
 * @param counts the solver's term for the number of nodes in each column.
 */
export const decisionDiagramOf = (
  { caps, results }: TruthTable,
  counts: readonly Term[],
): Formula => {
  const ids = new Map<Formula, number>();
  const idOf = (part: Formula): number => ids.getOrInsertComputed(part, () => ids.size);
  const shared = new Map<string, Formula>();

  const build = (column: number, first: number, rows: number): Formula | null => {
    if (column === caps.length) {
      const decision = results[first] ?? null;
      if (decision === null) return null;
      return shared.getOrInsertComputed(JSON.stringify(decision), () =>
        formulaOf(decision, counts),
      );
    }

    const cap = caps[column]!;
    const count = counts[column]!;
    const width = rows / (cap + 1);
    const parts = range(cap + 1).map((nodes) => build(column + 1, first + nodes * width, width));
    const [firstPart = null, ...others] = new Set(parts.filter((part) => part !== null));
    if (others.length === 0) return firstPart;

    const cases = parts.map((part) => part ?? firstPart!);
    return shared.getOrInsertComputed([column, ...cases.map(idOf)].join(), () =>
      or(
        cases.map((part, nodes) =>
          and(ge(count, nodes), nodes === cap ? [] : ge(nodes, count), part),
        ),
      ),
    );
  };
  return build(0, 0, results.length) ?? FALSE;
};

const formulaOf = (decision: DecisionTree, counts: readonly Term[]): Formula => {
  if (typeof decision === "boolean") return decision ? TRUE : FALSE;

  const quotients: Quotient[] = [];
  const translate = (term: Linear): Linear =>
    plus(term[""] ?? 0, ...variablesOf(term).map((name) => times(term[name]!, termFor(name))));
  const termFor = (name: string): Term => {
    const given = decision.quotients?.find((quotient) => quotient.name === name);
    if (given === undefined)
      return isThresholdVariable(name) ? name : minus(counts[Number(name)]!, 1);
    const quotient = quotientOf(given.rounding, translate(given.top), given.bottom);
    quotients.push(quotient);
    return quotient.name;
  };

  const term = translate(decision.term);
  const isMet = quotients.length > 0 ? { term, isEquation: false, quotients } : ge(term, 0);
  return or(
    and(isMet, formulaOf(decision.yes, counts)),
    and(not(isMet), formulaOf(decision.no, counts)),
  );
};
