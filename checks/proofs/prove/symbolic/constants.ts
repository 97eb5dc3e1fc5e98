/**
 * Finds the numbers that a function can read, in its source and in its closure. If the function
 * cannot be executed symbolically, it is tested at sizes around these numbers: `index < 100`
 * suggests about 100 nodes. The numbers only guide samples, so scopes are ignored, and finding too
 * many cannot make a proof unsound.
 */
import { globalScope, locateRules } from "../../../base/host/host.ts";
import { type Fields, orNull } from "../../../base/values.ts";
import { isObject } from "./opaque.ts";
import { computeConstant } from "../../../model/functions/syntax/natives.ts";
import { builtInOf } from "../../../model/functions/syntax/built-ins.ts";
import type { Sources } from "../../../model/functions/syntax/sources.ts";
import {
  calleeOf,
  type CallNode,
  descendantsOf,
  type FunctionSource,
  type SyntaxNode,
} from "../../../model/functions/syntax/tree.ts";
import { SizeFlow, type SizeShape } from "./size-flow.ts";

/** How many levels of nested objects, or of constants defined by other constants, are searched. */
const MAX_DEPTH = 4;
const DIVISIONS = new Set(["/", ">>", ">>>"]);

/**
 * Collects numbers that suggest system sizes worth testing, such as 100 from `index < 100`. It
 * searches `values`, including the source and closure of each function. The fraction 0.01 counts as
 * 100, and the id `node57` as 57.
 * @param parameters the model's constant parameters. A function is assumed to read every parameter
 * whose name occurs in its source.
 * @param given which parts of the functions' arguments depend on the system's size. If present, a
 * number is collected only if it may be combined with a node's index, a node count or an id.
 */
export const constantsIn = (
  sources: Sources,
  values: readonly unknown[],
  parameters: Fields = {},
  given?: readonly SizeShape[],
): readonly number[] => {
  const found: number[] = [];
  const visited = new WeakSet<object>();
  const calls = new Map<object, Set<string>>();

  const visit = (value: unknown, depth = 0): void => {
    if (typeof value === "number" || typeof value === "bigint") found.push(Math.abs(Number(value)));
    if (typeof value === "string") found.push(Number(/^[a-z_]*(\d+)$/i.exec(value)?.[1] ?? 0));
    if (typeof value === "function" && depth <= MAX_DEPTH) return visitFunction(value, []);
    if (!isObject(value) || visited.has(value) || depth > MAX_DEPTH) return;
    visited.add(value);

    if (value instanceof RegExp) return void found.push(...numbersIn(value.source));
    const parts = isCollection(value) ? [...value] : Object.values(value);
    if (isCollection(value)) found.push(parts.length);
    for (const part of parts) visit(part, depth + 1);
  };

  const visitFunction = (callee: object, shapes: readonly SizeShape[]): void => {
    const known = calls.getOrInsertComputed(callee, () => new Set());
    if (known.has(JSON.stringify(shapes))) return;
    known.add(JSON.stringify(shapes));

    const source = builtInOf(callee) === undefined ? sources.of(callee) : null;
    if (source === null) return;
    const valueOf = constantFolderOf(source, parameters);

    // Skip the constants inside libraries, such as hash multipliers. They are not system sizes at
    // which a model changes its behaviour.
    if (!values.includes(callee) && isOfLibrary(callee)) {
      for (const value of source.variables.values()) if (typeof value === "function") visit(value);
      return;
    }

    const flow = given && new SizeFlow(source, shapes);
    const related = flow?.findRelated();
    const nodes = descendantsOf(source.node, (inner) => !isPath(inner)).filter(
      (node) => related?.has(node) ?? true,
    );
    const callsByCallee = new Map<SyntaxNode, CallNode>(
      nodes.flatMap((node) => (node.type === "CallExpression" ? [[calleeOf(node), node]] : [])),
    );
    for (const node of nodes) {
      const value = valueOf(node);
      const passed = callsByCallee.get(node)?.arguments ?? [];
      const isDirect = flow && passed.every(({ type }) => type !== "SpreadElement");
      if (typeof value !== "function" || !isDirect) visit(value);
      else
        visitFunction(
          value,
          passed.map((argument) => flow.shapeOf(argument as SyntaxNode)),
        );
    }
    for (const node of nodes)
      if ("property" in node) visitReceiver(valueOf(node), valueOf(node.object));

    // A test such as `count / 64 < 32` flips at count = 2048, a number that is not in the source.
    // So also collect each divisor multiplied by each other constant.
    const numbers = nodes.map((node) => valueOf(node)).filter((value) => typeof value === "number");
    for (const node of nodes) {
      if (node.type !== "BinaryExpression" || !DIVISIONS.has(node.operator)) continue;
      const operand = valueOf(node.right);
      if (typeof operand !== "number" || valueOf(node) !== undefined) continue;
      const divisor = node.operator === "/" ? operand : 2 ** operand;
      for (const number of numbers.toSpliced(numbers.indexOf(operand), 1)) visit(number * divisor);
    }
  };

  /**
   * Also collects the numbers in the object on which a method is called, if the method may read
   * that object, as in `limits.get("peers")`.
   */
  const visitReceiver = (method: unknown, receiver: unknown): void => {
    if (typeof method !== "function") return;
    if (isCollection(receiver) || /\bthis\b/.test(String(method))) visit(receiver);
  };

  for (const value of values)
    if (typeof value === "function") visitFunction(value, given ?? []);
    else visit(value);
  return found
    .map((number) => Math.round(number > 0 && number < 1 ? 1 / number : number))
    .filter((number) => number < Number.MAX_SAFE_INTEGER);
};

const isCollection = (value: unknown): value is Iterable<unknown> =>
  Array.isArray(value) || value instanceof Set || value instanceof Map;

const isOfLibrary = (callee: object): boolean =>
  /\bnode_modules\b/.test(locateRules([callee])[0] ?? "");

const numbersIn = (text: string): readonly number[] => (text.match(/\d+/g) ?? []).map(Number);

/** Whether an expression is an identifier or a chain of fields, such as `config.limits.peers`. */
const isPath = (node: SyntaxNode): boolean =>
  node.type === "Identifier" || ("property" in node && !node.computed && isPath(node.object));

/**
 * Returns a function that evaluates an expression of the given source by constant folding. That
 * function returns undefined for an expression that is not constant.
 */
const constantFolderOf = ({ node: whole, variables }: FunctionSource, parameters: Fields) => {
  const definitions = new Map(
    descendantsOf(whole)
      .flatMap((node) => (node.type === "VariableDeclaration" ? node.declarations : []))
      .flatMap(({ id, init }) => (id.type === "Identifier" && init ? [[id.name, init]] : [])),
  );

  const valueOf = (node: SyntaxNode, depth = 0): unknown => {
    if (node.type === "NumericLiteral" || node.type === "StringLiteral") return node.value;
    if (node.type === "BigIntLiteral") return Number(node.value);
    if (node.type === "RegExpLiteral") return new RegExp(node.pattern, node.flags);

    if (node.type === "Identifier") {
      const definition = depth < MAX_DEPTH ? definitions.get(node.name) : undefined;
      if (definition !== undefined) return valueOf(definition, depth + 1);
      return variables.get(node.name) ?? parameters[node.name];
    }
    if ("property" in node && !node.computed && node.property.type === "Identifier") {
      const { object, property } = node;
      const global = object.type === "Identifier" ? Reflect.get(globalScope, object.name) : null;
      const target = Object(valueOf(object, depth) ?? global) as Fields;
      return orNull(() => target[property.name]) ?? parameters[property.name];
    }

    if (node.type === "CallExpression" && valueOf(node.callee, depth) === Math.pow) {
      const [base, exponent] = node.arguments.map((given) => valueOf(given as SyntaxNode, depth));
      return Number(base) ** Number(exponent);
    }
    if (node.type !== "BinaryExpression") return undefined;
    const left = valueOf(node.left, depth);
    const right = valueOf(node.right, depth);
    const areNumbers = typeof left === "number" && typeof right === "number";
    return areNumbers ? computeConstant(node.operator, left, right) : undefined;
  };
  return valueOf;
};
