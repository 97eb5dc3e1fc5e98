/**
 * Executes a property's predicate symbolically. The caller fixes which observed values occur, while
 * the number of nodes with each value stays unknown. Each comparison of these numbers forks the
 * execution, so the result is a decision tree that is valid at all sizes.
 */
import { add } from "../../../../models/language/protocol.ts";
import { type Linear, plus, variablesOf } from "../../../base/linear.ts";
import { type Quotient, type WithQuotients } from "../../../base/quotients.ts";
import { executeSymbolically } from "./evaluator.ts";
import type { Oracle } from "./execution.ts";
import { giveUp } from "../../../model/functions/syntax/unsupported.ts";
import { OpaqueList, requirePlain } from "./opaque.ts";
import type { Sources } from "../../../model/functions/syntax/sources.ts";

/**
 * The result of a property's predicate for any number of nodes: a constant, or a branch on a
 * comparison of node counts. The comparisons have a variable for each observed value that at least
 * one node has, named after the value's index. Variables range from 0, so if k nodes have the value
 * with index 3, the variable "3" stands for `k - 1`.
 */
export type DecisionTree = boolean | Question;

export interface Question extends WithQuotients {
  /** The decision tree continues with `yes` if this term is at least 0, and otherwise with `no`. */
  readonly term: Linear;
  readonly yes: DecisionTree;
  readonly no: DecisionTree;
}

/**
 * The distinct values, such as "commit" and "abort", that a property reads from the nodes of one
 * role, without how many nodes have each. A value's `index` is its column in the predicate's truth
 * table.
 */
interface Occurring {
  readonly role: string;
  readonly hasOneNode: boolean;
  readonly values: readonly (readonly [index: number, value: unknown])[];
}

const MAX_PATHS = 200;

/**
 * Turns a property's predicate into a decision tree over comparisons of node counts, such as
 * `yes.length > no.length`. It runs the predicate symbolically, once for each path of the tree.
 * @param hit a leaf is true if the predicate returns this value there.
 * @throws UnsupportedOperation
 */
export const decisionOf = (
  sources: Sources,
  predicate: unknown,
  occurring: readonly Occurring[],
  hit: boolean,
): DecisionTree => {
  const seen = Object.fromEntries(occurring.map((ofRole) => [ofRole.role, opaqueListOf(ofRole)]));
  let paths = 0;

  const quotients = new Map<string, Quotient>();
  const floorOf = (top: Linear, bottom: number): string => {
    const name = `floor ${JSON.stringify([top, bottom])}`;
    quotients.set(name, { name, rounding: "floor", top, bottom });
    return name;
  };
  const quotientsOf = (term: Linear): readonly Quotient[] =>
    variablesOf(term).flatMap((name) => {
      const quotient = quotients.get(name);
      return quotient ? [...quotientsOf(quotient.top), quotient] : [];
    });

  /**
   * Builds the part of the decision tree in which the comparisons in `given` are already decided.
   * It runs the predicate once, and answers each new comparison of node counts with false. Then it
   * recurses for the true branch of each new comparison.
   */
  const explore = (given: ReadonlyMap<string, boolean>): DecisionTree => {
    const open = new Map<string, Linear>();
    const ask = (term: Linear): boolean => {
      const text = JSON.stringify(term);
      if (!given.has(text)) open.set(text, term);
      if (paths + open.size > MAX_PATHS)
        giveUp("it compares numbers of nodes too often; use some, every or filter, not a loop");
      return given.get(text) ?? false;
    };

    paths++;
    const result = executeSymbolically(sources, { ask, callBuiltIn, floorOf }, predicate, [seen]);
    if (typeof result !== "boolean") return giveUp("it returns neither true nor false");

    const questions = [...open];
    return questions.reduceRight<DecisionTree>((no, [text, term], index) => {
      const earlier = questions.slice(0, index).map(([asked]) => [asked, false] as const);
      const yes = explore(new Map([...given, ...earlier, [text, true]]));
      return { term, quotients: quotientsOf(term), yes, no };
    }, result === hit);
  };
  return explore(new Map());
};

/** Removes the comparisons that do not affect the result. */
export const withoutIdleQuestions = (tree: DecisionTree): DecisionTree => {
  if (typeof tree === "boolean") return tree;
  const yes = withoutIdleQuestions(tree.yes);
  const no = withoutIdleQuestions(tree.no);
  return yes === no ? no : { ...tree, yes, no };
};

const opaqueListOf = ({ hasOneNode, values }: Occurring): unknown =>
  hasOneNode
    ? values.map(([, value]) => value)
    : new OpaqueList(values.map(([index, value]) => ({ value, count: plus(String(index), 1) })));

const callBuiltIn: Oracle["callBuiltIn"] = (name, given) =>
  name === "add"
    ? Reflect.apply(add, undefined, requirePlain(given, "adds"))
    : giveUp(`it calls ${name}, which is for rules`);
