/**
 * Finds the leading quantifiers of a predicate in its syntax tree, as in
 * `({ server }) => server.every((one) => server.every((other) => ...))`.
 *
 * Their callbacks can keep no state from one node to the next. The only local variables around them
 * are parameters, which hold frozen values and are never assigned. Functions from outside the
 * predicate are taken to be pure, as in a search. Only the syntax that this file lists is accepted.
 */
import { cached } from "../../../base/collections.ts";
import { loadParser } from "../../../base/host/host.ts";
import {
  descendantsOf,
  type FunctionNode,
  isFunctionNode,
  type SyntaxNode,
} from "../../../model/functions/syntax/tree.ts";
import { orNull } from "../../../base/values.ts";

const setOf = (words: string): ReadonlySet<string> => new Set(words.trim().split(/\s+/));

/**
 * The syntax allowed in parameters. Default values and rest elements are excluded: they could bind
 * a new object, which a helper might then mutate.
 */
const PLAIN_PATTERNS = setOf("Identifier ObjectPattern ObjectProperty ArrayPattern StringLiteral");
const PURE_SYNTAX = setOf(`
  NumericLiteral StringLiteral BooleanLiteral NullLiteral TemplateLiteral TemplateElement
  ArrayExpression ObjectExpression ObjectProperty SpreadElement NewExpression
  MemberExpression OptionalMemberExpression BinaryExpression LogicalExpression
  ConditionalExpression SequenceExpression ArrowFunctionExpression FunctionExpression
  ObjectPattern ArrayPattern AssignmentPattern RestElement VariableDeclaration VariableDeclarator
  BlockStatement ReturnStatement IfStatement SwitchStatement SwitchCase
  BreakStatement ContinueStatement ThrowStatement
`);
const PURE_OPERATORS = setOf("! - + ~ typeof void");
const PURE_METHODS = setOf(`
  every some filter map flatMap flat reduce find findIndex findLast findLastIndex includes indexOf
  lastIndexOf at slice concat join with toSorted toReversed has get keys values entries from isArray
  startsWith endsWith split min max abs floor ceil sign isInteger stringify
`);

/** The name of the method that a callee selects; "" if it is computed, and null for no method. */
const methodOf = (callee: SyntaxNode): string | null => {
  if (!("property" in callee)) return null;
  return !callee.computed && callee.property.type === "Identifier" ? callee.property.name : "";
};

const isPureNode = (node: SyntaxNode): boolean => {
  if (node.type === "Identifier") return node.name !== "eval";
  if (node.type === "UnaryExpression") return PURE_OPERATORS.has(node.operator);
  if (node.type === "ForOfStatement") return node.left.type === "VariableDeclaration";
  if (node.type !== "CallExpression" && node.type !== "OptionalCallExpression")
    return PURE_SYNTAX.has(node.type);
  const method = methodOf(node.callee);
  return method === null || PURE_METHODS.has(method);
};

/** Parses a function. Returns null unless all of its syntax is known to have no side effects. */
const parsePure = cached((source: string): SyntaxNode | null => {
  const program = orNull(() => loadParser()(`(${source})`));
  const root = program && descendantsOf(program).find(isFunctionNode);
  return root && descendantsOf(root).every(isPureNode) ? root : null;
});

/** Whether a function's own code has no side effects. Its callees are not examined. */
export const hasPureSyntax = cached(
  (source: string): boolean => source === String(Boolean) || parsePure(source) !== null,
);

/** Whether an expression is a name such as `seen.server`, which creates no object. */
const isPath = (node: SyntaxNode): boolean =>
  node.type === "Identifier" ||
  (node.type === "MemberExpression" && !node.computed && isPath(node.object));

/** The result of an arrow function that has plain parameters and no other variables; else null. */
const resultOf = (node: SyntaxNode | null): SyntaxNode | null => {
  if (node?.type !== "ArrowFunctionExpression") return null;
  const { params, body } = node;
  if (!descendantsOf({ params }).every(({ type }) => PLAIN_PATTERNS.has(type))) return null;
  if (body.type !== "BlockStatement") return body;
  const [only] = body.body;
  return body.body.length === 1 && only!.type === "ReturnStatement" ? only.argument : null;
};

/** The callback of `path.every(callback)` or `path.some(callback)`, negated or not; else null. */
const callbackOf = (node: SyntaxNode | null): SyntaxNode | null => {
  if (node?.type === "UnaryExpression") return callbackOf(node.argument);
  if (node?.type !== "CallExpression" || node.arguments.length !== 1) return null;
  const [method, callback] = [methodOf(node.callee), node.arguments[0]!];
  const isQuantifier = isPath(node.callee) && (method === "every" || method === "some");
  return isQuantifier && callback.type !== "SpreadElement" ? callback : null;
};

/** Lists the inline callbacks of quantifiers enclosed only by connectives and other quantifiers. */
const leadingCallbacksIn = (node: SyntaxNode | null): readonly SyntaxNode[] => {
  if (node?.type === "UnaryExpression") return leadingCallbacksIn(node.argument);
  if (node?.type === "LogicalExpression")
    return [node.left, node.right].flatMap(leadingCallbacksIn);
  const callback = callbackOf(node);
  return callback?.type === "ArrowFunctionExpression"
    ? [callback, ...leadingCallbacksIn(resultOf(callback))]
    : [];
};

/**
 * Whether the first identifier in an arrow function's result is among its parameters. That holds
 * for `({ server }) => server.every(isUp)`, but not for `(seen) => helpers.every(seen)`.
 */
const startsWithParameter = (arrow: SyntaxNode): boolean => {
  const namesIn = (node: object) =>
    descendantsOf(node).flatMap((one) => (one.type === "Identifier" ? [one.name] : []));
  const { params } = arrow as FunctionNode;
  return namesIn({ params }).includes(namesIn(resultOf(arrow)!)[0]!);
};

/**
 * Whether `passed`, a callback of `every` or `some`, belongs to a leading quantifier of
 * `predicate`. Both arguments are source text.
 * @param isFirst whether the callback's quantifier was always evaluated first. This identifies a
 * callback that is passed by name, whose source is not in the predicate.
 */
export const isLeadingQuantifier = (
  predicate: string,
  passed: string,
  isFirst: boolean,
): boolean => {
  const root = parsePure(predicate);
  if (root === null) return false;
  const outermost = callbackOf(resultOf(root));
  if (outermost !== null && isPath(outermost)) return isFirst && startsWithParameter(root);

  // The same text may occur twice, with different variables in scope.
  const leading = leadingCallbacksIn(resultOf(root));
  const places = descendantsOf(root).filter(
    ({ start, end }) => predicate.slice(start - root.start, end - root.start) === passed,
  );
  return places.length > 0 && places.every((place) => leading.includes(place));
};
