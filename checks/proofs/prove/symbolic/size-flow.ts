/**
 * A taint analysis that tells which constants in a function may limit the size of the system.
 *
 * A function that is only tested on samples is rejected if it has a limit that no sample reaches,
 * as in `index < 50_000`. A large constant in `node.age < TIMEOUT` is harmless, since it is never
 * combined with a node's index, a node count or an id. The analysis is conservative: a value
 * depends on the size unless it is known not to. Scopes are ignored, so all definitions of a name
 * are merged.
 */
import { type Fields, orNull } from "../../../base/values.ts";
import { MUTATING_METHODS, VISITING_METHODS } from "../../../model/functions/native-methods.ts";
import { isObject } from "./opaque.ts";
import { builtInOf } from "../../../model/functions/syntax/built-ins.ts";
import {
  calleeOf,
  type CallNode,
  childrenOf,
  descendantsOf,
  isFunctionNode,
  type Declaration,
  type PatternNode,
  type FunctionSource,
  type SyntaxNode,
} from "../../../model/functions/syntax/tree.ts";

/**
 * Says which parts of a value may depend on the number of nodes.
 * - `plain`: no part, as in a literal.
 * - `sized`: any part, as in `peers.length`.
 * - `list`: the list's length and order, but not its items.
 * - `result`: its fields, but not the value itself. This is for a call's result, as in
 *   `const x = f(1)`. A number `x` is independent of the size, but an object `x` could later be
 *   mutated to count nodes.
 * - A record gives the answer for each field. Omitted fields are `sized`.
 */
export type SizeShape =
  | "plain"
  | "sized"
  | "list"
  | "result"
  | { readonly [field: string]: SizeShape };

/**
 * Builds a `SizeShape` that marks each field of `record` as independent of the system's size. A
 * field that `record` lacks counts as possibly dependent on the size.
 */
export const plainFields = (record: object): Readonly<Record<string, SizeShape>> =>
  Object.fromEntries(Object.keys(record).map((name) => [name, "plain"]));

const TESTS = new Set(["<", "<=", ">", ">=", "==", "===", "!=", "!==", "!"]);
const BRANCHING = new Set(["IfStatement", "ConditionalExpression"]);
const CONTAINERS = new Set(["ArrayExpression", "ObjectExpression", "NewExpression"]);

export class SizeFlow {
  readonly #source: FunctionSource;
  /**
   * For each local variable, one function per definition, which computes how the assigned value
   * depends on the system's size.
   */
  readonly #shapes = new Map<string, (() => SizeShape)[]>();
  /**
   * For each local variable, its initialisers that have no side effects. Their constants are judged
   * by how the variable is used: `const max = 500` counts as a bound on the number of nodes only if
   * there is a use such as `index < max`.
   */
  readonly #definitions = new Map<string, SyntaxNode[]>();
  readonly #parents = new Map<SyntaxNode, SyntaxNode>();
  readonly #resolving = new Set<string>();

  /** @param given says how each argument of the function depends on the system's size. */
  constructor(source: FunctionSource, given: readonly SizeShape[]) {
    this.#source = source;
    const nodes = [source.node, ...descendantsOf(source.node)];
    for (const node of nodes) for (const child of childrenOf(node)) this.#parents.set(child, node);
    for (const node of nodes) this.#bindNamesOf(node, given);

    for (const declarator of nodes.flatMap(declaratorsOf)) {
      const { id, init } = declarator;
      if (id.type === "Identifier" && init && this.#isHarmless(init))
        this.#defer(id.name, declarator);
    }
  }

  /**
   * Returns the syntax nodes whose values may be combined with a value that depends on the system's
   * size, such as a node count.
   */
  findRelated(): ReadonlySet<SyntaxNode> {
    const related = new Set<SyntaxNode>([this.#source.node]);
    const deferred = new Set([...this.#definitions.values()].flat());
    for (const node of related) {
      const inner = childrenOf(node).filter((child) => !deferred.has(child));
      for (const child of inner) if (!this.#isUnrelated(child, node)) related.add(child);
      if (node.type !== "Identifier") continue;
      for (const definition of this.#definitions.get(node.name) ?? []) related.add(definition);
    }
    return related;
  }

  shapeOf(node: SyntaxNode): SizeShape {
    if (node.type === "Identifier") return this.#shapeOfName(node.name);
    if (isFunctionNode(node) || node.type === "ThisExpression") return "sized";
    if ("property" in node && !node.computed && node.property.type === "Identifier")
      return fieldOf(this.shapeOf(node.object), node.property.name);

    if ("callee" in node) {
      const { callee } = node;
      // A local function may keep state, like `const next = () => count++`. If it is called once
      // per node, its result depends on the number of nodes, whatever its arguments are.
      if (callee.type === "Identifier" && this.#shapes.has(callee.name)) return "sized";
      if (methodOf(node) === "filter" && this.#isCalledOnList(node)) return "list";
    }
    const parts = childrenOf(node).filter((child) => !isKeyOf(child, node));
    return parts.every((part) => isPlain(this.shapeOf(part))) ? "plain" : "sized";
  }

  #shapeOfName(name: string): SizeShape {
    if (name === "arguments" || this.#resolving.has(name)) return "sized";
    this.#resolving.add(name);
    const [first = "plain", ...others] = (this.#shapes.get(name) ?? []).map((find) => find());
    this.#resolving.delete(name);
    return others.every((other) => other === first) ? first : "sized";
  }

  /**
   * Whether an expression has no side effect that could depend on the number of nodes. It must
   * mutate nothing, and contain no call such as `f(peers.length)` that receives a value derived
   * from that number.
   */
  #isHarmless(whole: SyntaxNode): boolean {
    return [whole, ...descendantsOf(whole)].every(
      (node) =>
        targetOf(node) === null &&
        (!("callee" in node) || childrenOf(node).every((part) => this.shapeOf(part) === "plain")),
    );
  }

  /**
   * Whether the constants in an expression are certain not to act as a bound on the number of
   * nodes, as 500 does in `peers.length < 500`. There are two such cases:
   * - the expression's value is only logged or discarded;
   * - the value does not depend on the number of nodes, and is only tested, stored or sent, as in
   * `if (state.retries < 500)`.
   */
  #isUnrelated(node: SyntaxNode, parent: SyntaxNode): boolean {
    if (node.type === "CallExpression" && rootOf(node.callee) === "console") return true;
    if (parent.type === "ExpressionStatement") return this.#isHarmless(node);

    const isTest = "operator" in node && TESTS.has(node.operator);
    const isCondition = BRANCHING.has(parent.type) && Reflect.get(parent, "test") === node;
    const isOutput = parent.type === "ObjectExpression" && this.#isOutput(parent);
    return (isTest || isCondition || isOutput) && isPlain(this.shapeOf(node));
  }

  /**
   * Whether an expression is passed to `become` or `to`, and so is a rule's new state or message.
   */
  #isOutput(node: SyntaxNode): boolean {
    const call = this.#parents.get(node);
    if (call?.type === "ConditionalExpression") return this.#isOutput(call);
    const callee = call?.type === "CallExpression" && this.#outerValueOf(calleeOf(call));
    return isObject(callee) && ["become", "to"].includes(builtInOf(callee) ?? "");
  }

  /**
   * Evaluates a closure variable or a chain of its fields, such as `language.become`. Returns
   * undefined for other expressions.
   */
  #outerValueOf(node: SyntaxNode): unknown {
    if (node.type === "Identifier") return this.#source.variables.get(node.name);
    if (!("property" in node) || node.property.type !== "Identifier") return undefined;
    const { name } = node.property;
    return orNull(() => (this.#outerValueOf(node.object) as Fields)[name]);
  }

  #bindNamesOf(node: SyntaxNode, given: readonly SizeShape[]): void {
    if (isFunctionNode(node)) {
      if (node.id) this.#bind(node.id, () => "sized");
      for (const [index, pattern] of node.params.entries())
        this.#bind(pattern, () =>
          node === this.#source.node ? (given[index] ?? "sized") : this.#argumentOf(node, index),
        );
    }

    for (const { id, init } of declaratorsOf(node))
      this.#bind(id, () => (init ? this.#shapeOfStored(init) : "sized"));

    const changed = targetOf(node);
    const names = changed ? [changed, ...descendantsOf(changed)] : [];
    for (const name of names) if (name.type === "Identifier") this.#bind(name, () => "sized");
  }

  /**
   * Says which parts of a variable may depend on the number of nodes, given its initialiser. A new
   * object or array always counts as dependent: after `const seen = []`, code could push an item
   * for each node, even through another variable.
   */
  #shapeOfStored(value: SyntaxNode): SizeShape {
    const shape = CONTAINERS.has(value.type) ? "sized" : this.shapeOf(value);
    return shape === "plain" && "callee" in value ? "result" : shape;
  }

  /**
   * Says how a parameter of a nested function depends on the system's size. Only the item parameter
   * of a callback, as in `values.every((item) => ...)`, is known to be independent.
   */
  #argumentOf(callback: SyntaxNode, index: number): SizeShape {
    const call = this.#parents.get(callback)!;
    const isVisit =
      "callee" in call && VISITING_METHODS.has(methodOf(call)) && this.#isCalledOnList(call);
    return isVisit && index === 0 ? "plain" : "sized";
  }

  #isCalledOnList({ callee }: Pick<CallNode, "callee">): boolean {
    return "object" in callee && this.shapeOf(callee.object) === "list";
  }

  #bind(pattern: PatternNode, find: () => SizeShape): void {
    if (pattern.type === "Identifier")
      this.#shapes.getOrInsertComputed(pattern.name, () => []).push(find);
    if (pattern.type === "AssignmentPattern") this.#bind(pattern.left, () => "sized");
    if (pattern.type === "RestElement") this.#bind(pattern.argument, () => "sized");
    if (pattern.type === "ArrayPattern")
      for (const item of pattern.elements) if (item) this.#bind(item, () => "sized");

    for (const field of pattern.type === "ObjectPattern" ? pattern.properties : []) {
      if (field.type === "RestElement") {
        this.#bind(field, find);
        continue;
      }
      const { key, computed, value } = field;
      const isNamed = key.type === "Identifier" && !computed;
      this.#bind(value, () => (isNamed ? fieldOf(find(), key.name) : "sized"));
      if (isNamed && value.type === "Identifier") this.#defer(value.name, field);
    }
  }

  #defer(name: string, definition: object): void {
    this.#definitions.getOrInsertComputed(name, () => []).push(definition as SyntaxNode);
  }
}

const declaratorsOf = (node: SyntaxNode): Declaration["declarations"] =>
  node.type === "VariableDeclaration" ? node.declarations : [];

const isPlain = (shape: SizeShape): boolean => shape === "plain" || shape === "result";

const fieldOf = (shape: SizeShape, name: string): SizeShape => {
  if (typeof shape === "object") return Object.hasOwn(shape, name) ? shape[name]! : "sized";
  return shape === "plain" ? shape : "sized";
};

const isKeyOf = (child: SyntaxNode, node: SyntaxNode): boolean =>
  Reflect.get(node, "key") === child && Reflect.get(node, "computed") === false;

/** Returns the method's name for a call such as `list.map(...)`, and "" for any other call. */
const methodOf = ({ callee }: Pick<CallNode, "callee">): string =>
  "property" in callee && callee.property.type === "Identifier" ? callee.property.name : "";

const rootOf = (node: SyntaxNode): string | null => {
  if ("object" in node) return rootOf(node.object);
  return node.type === "Identifier" ? node.name : null;
};

/**
 * Returns the expression that a syntax node assigns to, or mutates with a method such as `push`.
 * Returns null if the node mutates nothing.
 */
const targetOf = (node: SyntaxNode): SyntaxNode | null => {
  if (node.type === "AssignmentExpression" || node.type === "ForOfStatement") return node.left;
  if (node.type === "UpdateExpression") return node.argument;
  const isChanging = "callee" in node && MUTATING_METHODS.has(methodOf(node));
  return isChanging && "object" in node.callee ? node.callee.object : null;
};
