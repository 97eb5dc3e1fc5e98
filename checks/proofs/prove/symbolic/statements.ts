/**
 * The half of the symbolic interpreter that executes statements and destructuring patterns;
 * `evaluator.ts` evaluates expressions. The semantics are JavaScript's, except that an exception
 * aborts the execution, and a loop over a symbolic list must not depend on the list's order.
 */
import { type Execution, termOf } from "./execution.ts";
import { itemsOf, requireFields, requireNoSpread } from "./natives.ts";
import {
  giveUp,
  giveUpAt,
  UnsupportedOperation,
} from "../../../model/functions/syntax/unsupported.ts";
import { isObject, isOpaqueRound, listOfItems, OpaqueList } from "./opaque.ts";
import { type Scope, UNINITIALISED } from "./scope.ts";
import {
  type BlockNode,
  type Declaration,
  descendantsOf,
  type Expression,
  type FunctionNode,
  type Identifier,
  identifiersIn,
  isFunctionNode,
  namesDeclaredBy,
  type PatternNode,
  type StatementNode,
  type SyntaxNode,
} from "../../../model/functions/syntax/tree.ts";

/**
 * The operations of the expression evaluator that statements use. The two call each other, and this
 * interface avoids an import cycle.
 */
export interface Expressions {
  readonly execution: Execution;
  evaluate(node: Expression, scope: Scope): unknown;
  keyOf(key: Expression, isComputed: boolean, scope: Scope): PropertyKey;
  readField(target: unknown, key: PropertyKey): unknown;
  placeOf(pattern: PatternNode, scope: Scope): { write(value: unknown): void };
  closureOf(node: FunctionNode, scope: Scope): unknown;
}

/** How a statement ends: by `return`, `break` or `continue`, or normally (undefined). */
type Completion = { readonly returns: unknown } | "break" | "continue" | undefined;

type Of<Type> = Extract<StatementNode, { type: Type }>;

/**
 * Records where in the model's source the symbolic interpreter has failed. As the error propagates,
 * these calls build a stack trace in `sites`, with one position for each function. If the model's
 * own code threw the error, it is first converted to an `UnsupportedOperation`.
 */
export const withSite = (
  error: unknown,
  { loc }: SyntaxNode,
  { origin }: Scope,
): UnsupportedOperation => {
  const failure =
    error instanceof UnsupportedOperation
      ? error
      : new UnsupportedOperation(`it throws ${String(error)}`);
  if (failure.sites.at(-1)?.owner !== origin.owner)
    failure.sites.push({ owner: origin.owner, ...loc.start });
  return failure;
};

/** The end of a variable's scope runs no code here, although it does after `using`. */
const requireOrdinaryVariable = (kind: string): void => {
  if (kind !== "const" && kind !== "let" && kind !== "var")
    giveUp(`it declares a variable with ${kind}; use const, and try with finally`);
};

const PARAMETERS = new WeakMap<readonly PatternNode[], readonly Identifier[]>();

/** The names that each function's body declares with `var`. */
const HOISTED = new WeakMap<BlockNode, readonly string[]>();

/** The names that each block or head of a loop declares with `let` or `const`, and with `const`. */
const BLOCK_SCOPED = new WeakMap<object, readonly [all: readonly string[], readonly string[]]>();

/** Returns a new scope, in which the variables of some declarations cannot be used yet. */
const scopeFor = (owner: object, nodes: readonly SyntaxNode[], outer: Scope): Scope => {
  const [names, constants] = BLOCK_SCOPED.getOrInsertComputed(
    owner,
    () => [namesDeclaredBy(nodes, "let", "const"), namesDeclaredBy(nodes, "const")] as const,
  );
  const scope = outer.child();
  for (const name of names) scope.declare(name, UNINITIALISED);
  scope.markConstant(constants);
  return scope;
};

/** Yields the keys that `for...in` visits, without those that the loop removes. */
function* enumerableKeysOf(value: unknown): Iterable<string> {
  for (const key in requireFields(value)) yield key;
}

/** Returns the only variable of a loop that declares it with `let`, and adds or subtracts 1. */
const counterOf = ({ init, update }: Of<"ForStatement">) => {
  if (init?.type !== "VariableDeclaration" || init.kind !== "let" || update === null) return null;
  const [name, another] = namesDeclaredBy([init], "let");
  const isByOne =
    update.type === "AssignmentExpression" &&
    ["+=", "-="].includes(update.operator) &&
    update.right.type === "NumericLiteral" &&
    update.right.value === 1;
  if (another !== undefined || !(isByOne || update.type === "UpdateExpression")) return null;

  const target = update.type === "UpdateExpression" ? update.argument : update.left;
  const stride = update.operator.startsWith("+") ? 1 : -1;
  return target.type === "Identifier" && target.name === name ? { name, stride } : null;
};

export class Statements {
  readonly #expressions: Expressions;
  readonly #execution: Execution;

  constructor(expressions: Expressions) {
    this.#expressions = expressions;
    this.#execution = expressions.execution;
  }

  /** Runs a function in the new scope of its call, and returns its result. */
  runFunction({ params, body }: FunctionNode, given: readonly unknown[], scope: Scope): unknown {
    const names = PARAMETERS.getOrInsertComputed(params, () => params.flatMap(identifiersIn));
    for (const { name } of names) scope.declare(name, UNINITIALISED);
    this.#bindItems(params, given, scope, true);
    if (body.type !== "BlockStatement") return this.#expressions.evaluate(body, scope);

    // The defaults of parameters cannot see the variables of the body.
    const inner = scope.child();
    const hoisted = HOISTED.getOrInsertComputed(body, () =>
      namesDeclaredBy(
        descendantsOf(body, (node) => !isFunctionNode(node)),
        "var",
      ),
    );
    for (const name of hoisted)
      inner.declare(name, scope.hasOwn(name) ? scope.read(name) : undefined);
    const completion = this.#execute(body, inner);
    return typeof completion === "object" ? completion.returns : undefined;
  }

  /**
   * Destructures a value into a pattern. Declares the variables if `isNew`, and else assigns them.
   */
  bind(pattern: PatternNode, value: unknown, scope: Scope, isNew: boolean): void {
    try {
      this.#bind(pattern, value, scope, isNew);
    } catch (error) {
      throw withSite(error, pattern, scope);
    }
  }

  #bind(pattern: PatternNode, value: unknown, scope: Scope, isNew: boolean): void {
    const expressions = this.#expressions;
    switch (pattern.type) {
      case "Identifier":
        return isNew ? scope.declare(pattern.name, value) : scope.write(pattern.name, value);
      case "ArrayPattern":
        return this.#bindItems(pattern.elements, itemsOf(value), scope, isNew);
      case "ObjectPattern":
        return this.#bindFields(pattern, value, scope, isNew);
      case "MemberExpression":
        return expressions.placeOf(pattern, scope).write(value);
      case "AssignmentPattern":
      case "OptionalMemberExpression":
      case "RestElement":
      default:
        return giveUpAt(pattern);
    }
  }

  #bindItems(
    patterns: readonly (PatternNode | null)[],
    items: Iterable<unknown>,
    scope: Scope,
    isNew: boolean,
  ): void {
    const iterator = items[Symbol.iterator]();
    const next = (): unknown => requireNoSpread([iterator.next().value])[0];
    const rest = (): unknown =>
      this.#execution.markCreated(listOfItems([...{ [Symbol.iterator]: () => iterator }]));
    for (const pattern of patterns)
      if (pattern === null) next();
      else if (pattern.type === "RestElement") this.#bindPart(pattern.argument, rest, scope, isNew);
      else this.#bindPart(pattern, next, scope, isNew);
  }

  /** Binds a part of a pattern. If that is a field, its object and key are evaluated before its value. */
  #bindPart(pattern: PatternNode, take: () => unknown, scope: Scope, isNew: boolean): void {
    const hasDefault = pattern.type === "AssignmentPattern";
    const target = hasDefault ? pattern.left : pattern;
    const place = target.type === "MemberExpression" && this.#expressions.placeOf(target, scope);
    let value = take();
    if (hasDefault && value === undefined) value = this.#expressions.evaluate(pattern.right, scope);
    if (place) place.write(value);
    else this.bind(target, value, scope, isNew);
  }

  #bindFields(
    { properties }: Extract<PatternNode, { type: "ObjectPattern" }>,
    value: unknown,
    scope: Scope,
    isNew: boolean,
  ): void {
    if (value === null || value === undefined) giveUp(`it takes the fields of ${value}`);
    const taken: PropertyKey[] = [];
    for (const field of properties) {
      if (field.type === "RestElement") {
        const rest = this.#execution.markCreated({ ...requireFields(value) });
        for (const key of taken) Reflect.deleteProperty(rest, key);
        return this.bind(field.argument, rest, scope, isNew);
      }
      const key = this.#expressions.keyOf(field.key, field.computed, scope);
      taken.push(key);
      this.#bindPart(field.value, () => this.#expressions.readField(value, key), scope, isNew);
    }
  }

  #execute(node: StatementNode, scope: Scope): Completion {
    try {
      this.#execution.countStep();
      return this.#completionOf(node, scope);
    } catch (error) {
      throw withSite(error, node, scope);
    }
  }

  #completionOf(node: StatementNode, scope: Scope): Completion {
    switch (node.type) {
      case "EmptyStatement":
      case "FunctionDeclaration":
        return undefined;
      case "ExpressionStatement":
        return void this.#expressions.evaluate(node.expression, scope);
      case "VariableDeclaration":
        this.#declare(node, scope);
        return undefined;
      case "ReturnStatement":
        return {
          returns: node.argument ? this.#expressions.evaluate(node.argument, scope) : undefined,
        };
      case "BreakStatement":
        return "break";
      case "ContinueStatement":
        return "continue";
      case "BlockStatement":
        return this.#executeAll(node.body, this.#enter(node.body, scope));
      case "IfStatement": {
        const branch = this.#isMet(node.test, scope) ? node.consequent : node.alternate;
        return branch ? this.#execute(branch, scope) : undefined;
      }
      case "TryStatement": {
        // An exception aborts the whole symbolic execution, so a `catch` block never runs.
        const completion = this.#execute(node.block, scope);
        return (node.finalizer && this.#execute(node.finalizer, scope)) ?? completion;
      }
      case "SwitchStatement":
        return this.#switch(node, scope);
      case "ForInStatement":
      case "ForOfStatement":
        return this.#forOf(node, scope);
      case "WhileStatement":
      case "ForStatement":
        return this.#loop(node, scope);
      case "ThrowStatement":
      default:
        return giveUpAt(node);
    }
  }

  #isMet(test: Expression, scope: Scope): boolean {
    return this.#execution.isTruthy(this.#expressions.evaluate(test, scope));
  }

  #declare({ kind, declarations }: Declaration, scope: Scope): void {
    requireOrdinaryVariable(kind);
    for (const { id, init } of declarations) {
      if (init === null && kind === "var") continue;
      const value = init === null ? undefined : this.#expressions.evaluate(init, scope);
      this.bind(id, value, scope, kind !== "var");
    }
  }

  /** The scope of a block, with its declarations hoisted. */
  #enter(body: readonly StatementNode[], outer: Scope): Scope {
    const scope = scopeFor(body, body, outer);
    for (const node of body)
      if (node.type === "FunctionDeclaration")
        scope.declare(node.id!.name, this.#expressions.closureOf(node, scope));
    return scope;
  }

  #executeAll(body: readonly StatementNode[], scope: Scope): Completion {
    for (const node of body) {
      const completion = this.#execute(node, scope);
      if (completion !== undefined) return completion;
    }
    return undefined;
  }

  #switch({ discriminant, cases }: Of<"SwitchStatement">, outer: Scope): Completion {
    const value = this.#expressions.evaluate(discriminant, outer);
    const bodyFrom = (start: number) => cases.slice(start).flatMap(({ consequent }) => consequent);
    const scope = this.#enter(bodyFrom(0), outer);

    const matching = cases.findIndex(
      ({ test }) => test && this.#execution.isSame(value, this.#expressions.evaluate(test, scope)),
    );
    const start = matching >= 0 ? matching : cases.findIndex(({ test }) => test === null);
    const completion = start < 0 ? undefined : this.#executeAll(bodyFrom(start), scope);
    return completion === "break" ? undefined : completion;
  }

  #forOf(
    { type, left, right, body }: Of<"ForOfStatement" | "ForInStatement">,
    outer: Scope,
  ): Completion {
    const isDeclared = left.type === "VariableDeclaration";
    if (isDeclared) requireOrdinaryVariable(left.kind);
    const pattern = isDeclared ? left.declarations[0]!.id : left;
    const value = this.#expressions.evaluate(right, scopeFor(left, [left], outer));
    const isOverKeys = type === "ForInStatement";
    const iterate = (item: unknown): Completion => {
      const scope = scopeFor(left, [left], outer);
      this.bind(pattern, item, scope, isDeclared && left.kind !== "var");
      return this.#execute(body, scope);
    };
    if (value instanceof OpaqueList && !isOverKeys) return this.#forOfOpaque(value, iterate);

    for (const item of isOverKeys ? enumerableKeysOf(value) : itemsOf(value)) {
      const completion = iterate(item);
      if (completion === "break") break;
      if (typeof completion === "object") return completion;
    }
    return undefined;
  }

  /**
   * Executes `for...of` over a symbolic list, whose order is unknown. Supports loops that work like
   * `Array.some`, such as `for (const x of list) if (test(x)) return true`. A loop whose result
   * could depend on the order is refused: it must not `break`, and every `return` must give the
   * same primitive value.
   */
  #forOfOpaque(list: OpaqueList, iterate: (item: unknown) => Completion): Completion {
    const results = new Set<unknown>();
    const isEnded = this.#execution.hasItem(list, (item) => {
      const completion = iterate(item);
      if (completion === undefined || completion === "continue") return false;
      if (completion === "break" || isObject(completion.returns)) return list.refuse("stops in");

      results.add(completion.returns);
      if (results.size > 1) list.refuse("stops in");
      return true;
    });
    return isEnded ? { returns: [...results][0] } : undefined;
  }

  /**
   * Leaves a loop such as `for (let r = parent + 1; r < round; r++)` to the oracle, since it has any
   * number of iterations. Returns null for a loop of another form, or without opaque rounds.
   * @param outer has the counter's initial value.
   */
  #loopOverRounds(node: Of<"ForStatement">, outer: Scope): { completion: Completion } | null {
    const execution = this.#execution;
    const { rounds } = execution.oracle;
    const counter = rounds && counterOf(node);
    if (!counter || node.test?.type !== "BinaryExpression") return null;

    const { test, body } = node;
    const first = outer.read(counter.name);
    const start = typeof first === "number" || isOpaqueRound(first) ? termOf(first) : null;
    const isRound = (side: Expression): boolean =>
      isOpaqueRound(execution.visitEntry(() => this.#expressions.evaluate(side, outer)));
    if (start === null || ![test.left, test.right].some(isRound)) return null;

    return rounds.loop(start, counter.stride, (value) => {
      const scope = outer.copy();
      scope.declare(counter.name, value);
      const completion = execution.visitEntry(() =>
        this.#isMet(test, scope) ? this.#execute(body, scope) : "break",
      );
      if (completion === undefined || completion === "continue") return null;
      return { completion: completion === "break" ? undefined : completion };
    });
  }

  #loop(node: Of<"ForStatement" | "WhileStatement">, outer: Scope): Completion {
    const { init = null, update = null } = node.type === "ForStatement" ? node : {};
    let scope = scopeFor(node, init ? [init] : [], outer);
    if (init?.type === "VariableDeclaration") this.#declare(init, scope);
    else if (init !== null) this.#expressions.evaluate(init, scope);

    const overRounds = node.type === "ForStatement" && this.#loopOverRounds(node, scope);
    if (overRounds) return overRounds.completion;

    scope = scope.copy();
    while (node.test === null || this.#isMet(node.test, scope)) {
      const completion = this.#execute(node.body, scope);
      if (completion === "break") break;
      if (typeof completion === "object") return completion;
      scope = scope.copy();
      if (update !== null) this.#expressions.evaluate(update, scope);
    }
    return undefined;
  }
}
