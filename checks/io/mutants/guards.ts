/** Reads the conditions of a rule's source, to find the values that drop a guard or a part of it. */
import type { BabelNode } from "../../base/host/syntax.ts";
import { isJunction, isNegation } from "./tree.ts";

/**
 * Returns the constants that may replace the test of an `if` or `?:`. For `if (held) return null` that
 * is only false, which drops the guard. If neither branch ignores the event, both constants are slips.
 */
export const weakeningsOf = ({ consequent, alternate }: BabelNode): readonly boolean[] => {
  if (ignoresEvent(consequent)) return [false];
  return alternate && ignoresEvent(alternate) ? [true] : [true, false];
};

const ignoresEvent = (branch: BabelNode): boolean => {
  switch (branch.type) {
    case "BlockStatement":
      return branch.body.length === 1 && ignoresEvent(branch.body[0]);
    case "ReturnStatement":
      return branch.argument === null || ignoresEvent(branch.argument);
    case "CallExpression": {
      const [state, ...sends] = branch.arguments;
      return branch.callee.name === "become" && sends.length === 0 && isUnchanged(state);
    }
    default:
      return branch.type === "NullLiteral" || isUnchanged(branch);
  }
};

/** A variable may hold an updated state too, so only the usual names of a rule's own state count. */
const isUnchanged = (state: BabelNode | undefined): boolean =>
  ["node", "state"].includes(state?.name);

interface Condition {
  readonly node: BabelNode;
  /** The value that drops the condition: true within `&&`, and false within `||`. */
  readonly neutral: boolean;
}

/** Lists the operands of all `&&` and `||` in a test; none if the test is a single condition. */
export const conditionsOf = (test: BabelNode): readonly Condition[] => {
  if (isNegation(test)) return conditionsOf(test.argument);
  if (!isJunction(test)) return [];
  return [test.left, test.right].flatMap((node) => {
    const parts = conditionsOf(node);
    return parts.length > 0 ? parts : [{ node, neutral: test.operator === "&&" }];
  });
};

/** Whether an `&&` or `||` seems to compute a truth value, unlike `outcome && become(...)`. */
export const isPredicate = (junction: BabelNode): boolean => {
  const operands = conditionsOf(junction).map(({ node }) => node);
  const isTruthValue = (node: BabelNode): boolean =>
    isNegation(node) || /^(?:[!=]==?|[<>]=?)$/.test(node.operator ?? "") || isTest(node);
  const isValue = ({ type, callee }: BabelNode): boolean =>
    /^(?:Object|Array|New)Expression$|^(?:String|Numeric|Null)Literal$/.test(type) ||
    ["become", "to"].includes(callee?.name);
  return operands.some(isTruthValue) && !operands.some(isValue);
};

const isTest = ({ callee }: BabelNode): boolean =>
  /^(?:(?:is|has)[A-Z]|(?:has|every|some|includes|equal|atLeast|quorum)$)/.test(
    callee?.name ?? callee?.property?.name ?? "",
  );
