/**
 * Removes from a function's syntax tree what tools have inserted, and what cannot affect its result:
 * Istanbul's coverage counters, such as `cov_1x().s[3]++`, and esbuild's `__name(helper, "helper")`.
 * Both are identified by the values that they use, so a model's own counter stays whatever its name.
 */
import { isRecord } from "../../../base/values.ts";
import { descendantsOf, type FunctionSource, memberNameOf, type SyntaxNode } from "./tree.ts";
import { SourceVariables } from "./variables.ts";

/** The counters of statements, functions and branches, each with the table of their positions. */
const COUNTERS = new Map([
  ["s", "statementMap"],
  ["f", "fnMap"],
  ["b", "branchMap"],
]);

/**
 * Changes the tree in place. The remaining nodes keep their positions.
 * @param read returns the source of another function, with its instrumentation.
 */
export const removeInstrumentation = (
  { node: root, variables }: FunctionSource,
  read: (callee: object) => FunctionSource | null,
): void => {
  const nodes = [root, ...descendantsOf(root)];
  const declaredFunctions = new Set(
    nodes.flatMap((node) => (node.type === "FunctionDeclaration" ? [node.id!.name] : [])),
  );
  let scopes: SourceVariables | undefined;
  const outerValueOf = (node: SyntaxNode): unknown =>
    node.type === "Identifier" && (scopes ??= new SourceVariables(root)).free.has(node)
      ? variables.get(node.name)
      : undefined;
  const sourceOf = (node: SyntaxNode): FunctionSource | null => {
    const value = outerValueOf(node);
    return typeof value === "function" ? read(value) : null;
  };

  const isCounter = (node: SyntaxNode): boolean => {
    if (node.type !== "UpdateExpression") return false;
    let table: SyntaxNode = node.argument;
    while ("property" in table && table.property.type === "NumericLiteral") table = table.object;
    const positions = COUNTERS.get(memberNameOf(table) ?? "");
    if (positions === undefined || !("object" in table)) return false;

    const { object } = table;
    const isGetter = object.type === "CallExpression" && object.arguments.length === 0;
    const coverage = isGetter ? variableReturnedBy(sourceOf(object.callee)) : outerValueOf(object);
    return isRecord(coverage) && "path" in coverage && positions in coverage;
  };
  const isKept = (node: SyntaxNode | null): boolean =>
    node?.type !== "ExpressionStatement" || !isCounter(node.expression);

  const unwrap = (node: SyntaxNode | null): SyntaxNode | null => {
    if (node?.type === "SequenceExpression") {
      const last = node.expressions.at(-1)!;
      const expressions = node.expressions.filter((part) => part === last || !isCounter(part));
      return expressions.length === 1 ? last : Object.assign(node, { expressions });
    }
    if (node?.type !== "CallExpression" || node.arguments.length !== 2) return node;
    const [named, name] = node.arguments as readonly [SyntaxNode, SyntaxNode];
    const mayName = "params" in named || ("name" in named && declaredFunctions.has(named.name));
    return mayName && name.type === "StringLiteral" && setsName(sourceOf(node.callee))
      ? named
      : node;
  };

  for (const node of nodes.toReversed())
    for (const [field, child] of Object.entries(node) as [string, SyntaxNode | SyntaxNode[]][])
      Reflect.set(
        node,
        field,
        Array.isArray(child) ? child.filter(isKept).map(unwrap) : unwrap(child),
      );
};

/** The expression of a function that does nothing but return it; else null. */
const onlyResultOf = (source: FunctionSource | null): SyntaxNode | null => {
  const body = source?.node.body ?? null;
  if (body?.type !== "BlockStatement") return body;
  const [first] = body.body;
  return body.body.length === 1 && first?.type === "ReturnStatement" ? first.argument : null;
};

const variableReturnedBy = (source: FunctionSource | null): unknown => {
  const result = source?.node.params.length === 0 ? onlyResultOf(source) : null;
  return result?.type === "Identifier" ? source!.variables.get(result.name) : undefined;
};

/** Whether a function is `(target, value) => defineProperty(target, "name", { value, ... })`. */
const setsName = (source: FunctionSource | null): boolean => {
  const call = onlyResultOf(source);
  if (call?.type !== "CallExpression" || call.callee.type !== "Identifier") return false;

  const [target, key] = call.arguments;
  const [parameter] = source!.node.params;
  return (
    source!.variables.get(call.callee.name) === Object.defineProperty &&
    target?.type === "Identifier" &&
    parameter?.type === "Identifier" &&
    target.name === parameter.name &&
    key?.type === "StringLiteral" &&
    key.value === "name"
  );
};
