/**
 * Shows that a predicate ignores the order of some lists, by abstract interpretation of its source.
 *
 * A value is *fixed* if it is the same for every order, and a *bag* if it is a list or set whose
 * items are the same but for their order. Pure code turns fixed values into fixed values, so only
 * the code that handles bags is examined. It may use only the operations listed here. For example,
 * `hosts.filter(isUp)` is a bag, its `length` is fixed, and `hosts[0]` ends the analysis.
 *
 * Invariant: if a predicate is accepted, and returns for one order although `every` and `some` visit
 * all items, then it returns the same for every order.
 */
import { cached } from "../../../base/collections.ts";
import { globalScope, onTermination } from "../../../base/host/host.ts";
import { orNull } from "../../../base/values.ts";
import { MUTATING_METHODS } from "../native-methods.ts";
import { findSideEffects } from "./side-effects.ts";
import type { Sources } from "./sources.ts";
import {
  calleeOf,
  type Expression,
  type FunctionNode,
  type FunctionSource,
  isFunctionNode,
  type Member,
  memberNameOf,
  type PatternNode,
  type Spread,
  type StatementNode,
  type SyntaxNode,
} from "./tree.ts";
import { type LocalVariable, SourceVariables } from "./variables.ts";

interface Fixed {
  readonly kind: "fixed";
  /** The possible values, where any integer or boolean stands for all of them; null if unknown. */
  readonly values: readonly unknown[] | null;
}

type Value =
  | Fixed
  | { readonly kind: "bag"; readonly item: Fixed }
  | { readonly kind: "record"; readonly fields: ReadonlyMap<string, Value> }
  | { readonly kind: "function"; readonly node: FunctionNode; readonly outer: Frame }
  /** The position of an item in a bag. In a `for` loop, that bag is `list`, and may be indexed. */
  | { readonly kind: "index"; readonly list?: Value }
  /** The partial sum of a `reduce`. */
  | { readonly kind: "sum" };

/** A loop over a bag. Its iterations commute if each outer variable is used in only one way. */
interface Loop {
  /** The loop's statement, or the callback of `forEach`. */
  readonly node: SyntaxNode;
  /** The variables that are declared within the loop. */
  readonly own: Set<LocalVariable>;
  /** Each use is "read", "add", or the text of the literal that is assigned or returned. */
  readonly uses: Map<LocalVariable | "result", string>;
}

type Of<Type> = Extract<SyntaxNode, { type: Type }>;

const MAX_CALLS = 500;
const COMPARISONS = new Set(["===", "!==", "==", "!=", "<", "<=", ">", ">="]);

const fixed = (values: Fixed["values"]): Fixed => ({ kind: "fixed", values });
const bagOf = (item: Fixed): Value => ({ kind: "bag", item });
const ANY = fixed(null);
const INTEGER = fixed([0]);
const UNDEFINED = fixed([undefined]);

const refuse = (): never => {
  throw new Error("the order may matter");
};

/** Only sums of integers ignore the order: texts are concatenated, and fractions are rounded. */
const isInteger = (value: Value): boolean =>
  value.kind === "fixed" &&
  value.values?.every((item) => typeof item === "boolean" || Number.isInteger(item)) === true;

const eitherFixed = (left: Fixed, right: Fixed): Fixed =>
  fixed(left.values && right.values && [...new Set([...left.values, ...right.values])]);

const either = (left: Value, right: Value): Value => {
  if (left.kind === "fixed" && right.kind === "fixed") return eitherFixed(left, right);
  if (left.kind === "bag" && right.kind === "bag") return bagOf(eitherFixed(left.item, right.item));
  return left === right ? left : refuse();
};

const onlyValueOf = (value: Value): unknown =>
  value.kind === "fixed" && value.values?.length === 1 ? value.values[0] : undefined;

const literalOf = (node: SyntaxNode | null): string =>
  node?.type === "BooleanLiteral" || node?.type === "NumericLiteral" ? `${node.value}` : refuse();

/** Whether an expression is a name with any number of fields, such as `seen.server`. */
const isPath = (node: Expression): boolean =>
  node.type === "Identifier" || ("property" in node && !node.computed && isPath(node.object));

/**
 * Whether a predicate's source shows that its result is the same for every order of some lists.
 * @param lists the fields of each argument: for a list, its possible items, and otherwise null.
 */
export const ignoresListOrder = (
  sources: Sources,
  predicate: object,
  lists: ReadonlyMap<string, readonly unknown[] | null>,
): boolean => {
  const source = sources.of(predicate);
  if (source === null || findSideEffects(predicate, sources) !== "none") return false;

  const fields = new Map(
    [...lists].map(([name, items]) => [name, items ? bagOf(fixed(items)) : ANY]),
  );
  const given = source.node.params.map((): Value => ({ kind: "record", fields }));
  const variablesOf = cached((node: FunctionNode) => new SourceVariables(node));
  const frame = new Frame({ sources, variablesOf, calls: 0 }, source, source.node, null);
  return orNull(() => frame.run(given))?.kind === "fixed";
};

interface Analysis {
  readonly sources: Sources;
  readonly variablesOf: (root: FunctionNode) => SourceVariables;
  calls: number;
}

/** One call of a function. Conditions are fixed, so each branch and loop body is examined once. */
class Frame {
  readonly #analysis: Analysis;
  readonly #source: FunctionSource;
  readonly #node: FunctionNode;
  readonly #outer: Frame | null;
  readonly #values = new Map<LocalVariable, Value>();
  /** The callbacks of `forEach`, which are examined as loop bodies of this call. */
  readonly #inlined = new Set<FunctionNode>();
  readonly #loops: Loop[] = [];
  readonly #results: Value[] = [];
  /** Counts the operations that may throw. */
  #risks = 0;

  constructor(analysis: Analysis, source: FunctionSource, node: FunctionNode, outer: Frame | null) {
    this.#analysis = analysis;
    this.#source = source;
    this.#node = node;
    this.#outer = outer;
  }

  run(given: readonly Value[]): Value {
    const { params, body } = this.#node;
    if (++this.#analysis.calls > MAX_CALLS) refuse();
    for (const [at, parameter] of params.entries()) this.#declare(parameter, given[at] ?? ANY);
    if (body.type !== "BlockStatement") return this.#evaluate(body);

    for (const node of body.body)
      if (node.type === "FunctionDeclaration")
        this.#declare(node.id!, { kind: "function", node, outer: this });
    if (!this.#execute(body)) this.#results.push(UNDEFINED);
    return this.#results.reduce(either);
  }

  /** Returns whether the statement always returns. */
  #execute(node: StatementNode | null): boolean {
    if (node === null || node.type === "EmptyStatement") return false;
    if (node.type === "ContinueStatement") return false;
    // `run` has already hoisted the function declarations of the body. A declaration in an inner
    // block is refused, since its scope depends on strict mode.
    if (node.type === "FunctionDeclaration")
      return this.#variables.parentOf(node) === this.#node.body ? false : refuse();
    if (node.type === "BlockStatement")
      return node.body.map((statement) => this.#execute(statement)).includes(true);
    if (node.type === "IfStatement") {
      this.#fixedOf(node.test);
      return [node.consequent, node.alternate]
        .map((branch) => this.#execute(branch))
        .every(Boolean);
    }
    if (node.type === "ReturnStatement") {
      this.#return(node);
      return true;
    }

    if (node.type === "ForOfStatement") this.#loopOverItems(node);
    else if (node.type === "ForStatement") this.#loopOverIndices(node);
    else if (node.type === "ExpressionStatement") this.#update(node.expression);
    else if (node.type !== "VariableDeclaration") refuse();
    else
      for (const { id, init } of node.declarations) {
        // A `var` outlives its branch or its iteration.
        const parent = this.#variables.parentOf(node);
        if (node.kind === "var" && parent !== this.#node.body) refuse();
        this.#declare(id, init ? this.#evaluate(init) : ANY);
      }
    return false;
  }

  #return(node: Of<"ReturnStatement">): void {
    const { argument } = node;
    const around = this.#variables.functionAround(node);
    if (around === this.#node) {
      if (this.#loops.length > 0) this.#noteUse("result", literalOf(argument));
      this.#results.push(argument ? this.#evaluate(argument) : UNDEFINED);
      return;
    }

    // In `forEach`, a `return` acts as `continue`. It would act as `break` on an inner loop.
    if (this.#loops.at(-1)!.node !== around) refuse();
    if (argument) this.#update(argument);
  }

  #loopOverItems(node: Of<"ForOfStatement">): void {
    const { left, right, body } = node;
    if (left.type !== "VariableDeclaration" || left.kind === "var") return refuse();
    const list = this.#evaluate(right);
    const item = this.#itemOf(list);
    this.#loop(node, list, () => {
      this.#declare(left.declarations[0]!.id, item);
      this.#execute(body);
    });
  }

  /** Accepts only `for (let at = 0; at < list.length; at++)`, which visits each item once. */
  #loopOverIndices(node: Of<"ForStatement">): void {
    const { init, test, update, body } = node;
    if (init?.type !== "VariableDeclaration" || test?.type !== "BinaryExpression") return refuse();
    const { id, init: start } = init.declarations[0]!;
    const counter = this.#variables.localOf(id) ?? refuse();
    const isCounter = (name: SyntaxNode): boolean => this.#variables.localOf(name) === counter;
    const { left, operator, right: end } = test;
    if (init.kind !== "let" || init.declarations.length > 1 || literalOf(start) !== "0") refuse();
    if (!isCounter(left) || operator !== "<" || !isCounter(incrementedBy(update))) refuse();
    if (!("object" in end) || !isPath(end) || memberNameOf(end) !== "length") return refuse();

    const list = this.#evaluate(end.object);
    this.#values.set(counter, list.kind === "bag" ? { kind: "index", list } : INTEGER);
    this.#loop(node, list, () => {
      for (const { own } of this.#loops) own.add(counter);
      this.#fixedOf(end);
      this.#execute(body);
    });
  }

  #loopByCallback(item: Fixed, callback: FunctionNode): void {
    const { params, body } = callback;
    this.#inlined.add(callback);
    this.#loop(callback, bagOf(item), () => {
      for (const [at, parameter] of params.entries())
        this.#declare(parameter, at === 0 ? item : { kind: "index" });
      if (body.type === "BlockStatement") this.#execute(body);
      else this.#update(body);
    });
  }

  #loop(node: SyntaxNode, list: Value, examineBody: () => void): void {
    const risks = this.#risks;
    if (list.kind === "bag") this.#loops.push({ node, own: new Set(), uses: new Map() });

    examineBody();
    // The order would decide whether the loop returns before it throws.
    const mayReturn = list.kind === "bag" && this.#loops.pop()!.uses.has("result");
    if (mayReturn && this.#risks > risks) refuse();
  }

  /** Examines a statement such as `count += 1` or `isFound = true`. */
  #update(node: Expression): void {
    if (node.type === "UpdateExpression") return this.#assign(node.argument, INTEGER, "add");
    if (node.type !== "AssignmentExpression" || (this.#loops.length === 0 && node.operator === "="))
      return void this.#evaluate(node);

    const { operator, left, right } = node;
    const isSum = operator === "=" && right.type === "BinaryExpression" && right.operator === "+";
    if (isSum && this.#variables.localOf(right.left) === this.#variables.localOf(left))
      return this.#assign(left, this.#fixedOf(right.right), "add");

    const use = operator === "=" ? literalOf(right) : "add";
    if (!["=", "+=", "-="].includes(operator)) refuse();
    this.#assign(left, this.#fixedOf(right), use);
  }

  #assign(name: SyntaxNode, value: Fixed, use: string): void {
    const local = this.#variables.localOf(name) ?? refuse();
    const before = this.#values.get(local) ?? refuse();
    if (before.kind === "index") refuse();
    if (isInteger(before) ? !isInteger(value) : use === "add") refuse();
    this.#noteUse(local, use);
  }

  #noteUse(used: LocalVariable | "result", use: string): void {
    for (const { own, uses } of this.#loops) {
      if (used !== "result" && own.has(used)) continue;
      if ((uses.get(used) ?? use) !== use) refuse();
      uses.set(used, use);
    }
  }

  get #variables(): SourceVariables {
    return this.#analysis.variablesOf(this.#source.node);
  }

  #declare(pattern: PatternNode, value: Value): void {
    if (pattern.type === "Identifier") {
      const local = this.#variables.localOf(pattern)!;
      const widen = (): Value => (isInteger(this.#requireFixed(value)) ? INTEGER : ANY);
      if (this.#values.has(local)) refuse();
      this.#values.set(local, local.isReassigned ? widen() : value);
      for (const { own } of this.#loops) own.add(local);
    } else if (pattern.type === "ObjectPattern")
      for (const field of pattern.properties) {
        if (field.type === "RestElement") return refuse();
        this.#declare(field.value, this.#fieldOf(value, memberNameOf(field) ?? refuse()));
      }
    else if (pattern.type === "ArrayPattern") {
      const item = this.#itemOf(this.#requireFixed(value));
      for (const element of pattern.elements) if (element) this.#declare(element, item);
    } else refuse();
  }

  #read(node: Of<"Identifier">): Value {
    const { name } = node;
    const { variables } = this.#source;
    const local = this.#variables.localOf(node);
    if (local === undefined) {
      if (name === "arguments") refuse();
      return fixed([variables.has(name) ? variables.get(name) : Reflect.get(globalScope, name)]);
    }

    if (local.owner !== this.#node && !this.#inlined.has(local.owner)) {
      const outer = this.#outer!;
      const value = outer.#read(node);
      // A callback could read a variable in the middle of a loop that changes it. An index is
      // safe, since `let` gives each iteration its own.
      return local.isReassigned && value.kind !== "index" ? refuse() : value;
    }
    this.#noteUse(local, "read");
    return this.#values.get(local) ?? refuse();
  }

  #evaluate(node: Expression): Value {
    if (isFunctionNode(node)) return { kind: "function", node, outer: this };
    if (node.type === "Identifier") return this.#read(node);
    if (node.type === "BinaryExpression") return this.#operate(node);
    if (node.type === "ArrayExpression") return this.#listOf(node.elements);
    if ("callee" in node) return this.#evaluateCall(node);
    if ("property" in node && !node.computed)
      return this.#fieldOf(this.#evaluate(node.object), memberNameOf(node)!);
    if ("property" in node) return this.#itemAt(node);
    if (node.type === "NullLiteral") return fixed([null]);
    if ("value" in node) return fixed([node.value]);
    if (node.type === "LogicalExpression")
      return either(this.#fixedOf(node.left), this.#fixedOf(node.right));
    if (node.type === "ConditionalExpression") {
      this.#fixedOf(node.test);
      return either(this.#evaluate(node.consequent), this.#evaluate(node.alternate));
    }
    if (node.type === "UnaryExpression" && node.operator !== "delete") {
      const isSigned = isInteger(this.#fixedOf(node.argument)) && "+-".includes(node.operator);
      return isSigned || node.operator === "!" ? INTEGER : ANY;
    }
    if (node.type === "AssignmentExpression" && node.operator === "=" && this.#loops.length === 0) {
      const value = this.#fixedOf(node.right);
      this.#assign(node.left, value, "write");
      return value;
    }

    for (const operand of operandsOf(node)) this.#fixedOf(operand as Expression);
    this.#risks++;
    return ANY;
  }

  #itemAt({ object, property }: Member): Fixed {
    const list = this.#evaluate(object);
    const key = this.#evaluate(property);
    if (key.kind === "index" && key.list === list) return this.#itemOf(list);

    this.#requireFixed(key);
    return this.#itemOf(this.#requireFixed(list));
  }

  #operate({ operator, left, right }: Of<"BinaryExpression">): Value {
    const operands = [this.#evaluate(left), this.#evaluate(right)];
    const sum = operands.find(({ kind }) => kind === "sum");
    if (sum !== undefined && operator === "+" && operands.some(isInteger)) return sum;

    // Two indices into one bag are equal if they select the same node, whatever the order.
    const [first, second] = operands.map((value) => value.kind === "index" && value.list);
    if (first && first === second && ["===", "!=="].includes(operator)) return INTEGER;

    for (const operand of operands) this.#requireFixed(operand);
    if (COMPARISONS.has(operator)) return INTEGER;
    if (["+", "-", "*"].includes(operator) && operands.every(isInteger)) return INTEGER;
    this.#risks++;
    return ANY;
  }

  #listOf(elements: readonly (Expression | Spread)[]): Value {
    let isBag = false;
    const items = elements.map((element) => {
      if (element.type !== "SpreadElement") return this.#fixedOf(element);
      const list = this.#evaluate(element.argument);
      isBag ||= list.kind === "bag";
      return this.#itemOf(list);
    });
    return isBag ? bagOf(items.reduce(eitherFixed)) : ANY;
  }

  #fieldOf(holder: Value, name: string): Value {
    if (holder.kind === "record") return holder.fields.get(name) ?? refuse();
    if (holder.kind === "bag") return name === "length" || name === "size" ? INTEGER : refuse();

    const { values } = this.#requireFixed(holder);
    if (values?.every((value) => value !== null && value !== undefined))
      return fixed(values.map((value): unknown => Object(value)[name]));
    this.#risks++;
    return ANY;
  }

  #itemOf(list: Value): Fixed {
    if (list.kind === "bag") return list.item;
    this.#requireFixed(list);
    this.#risks++;
    return ANY;
  }

  #fixedOf(node: Expression): Fixed {
    return this.#requireFixed(this.#evaluate(node));
  }

  /** A function is fixed if it returns a fixed value for all fixed arguments. */
  #requireFixed(value: Value): Fixed {
    if (value.kind !== "function") return value.kind === "fixed" ? value : refuse();
    this.#requireFixed(this.#call(value, []));
    return ANY;
  }

  #evaluateCall(node: Extract<Expression, { callee: unknown }>): Value {
    const written = calleeOf(node);
    const name = memberNameOf(written);
    const evaluateArguments = () =>
      node.arguments.map((part) => this.#evaluate(part as Expression));
    if (MUTATING_METHODS.has(name)) refuse();
    if (node.callee.type === "SequenceExpression")
      for (const skipped of node.callee.expressions.slice(0, -1)) literalOf(skipped);
    this.#risks++;

    const isMethod = "object" in written && written === node.callee && name !== null;
    const receiver = isMethod ? this.#evaluate(written.object) : null;
    if (receiver?.kind === "bag" && name === "forEach") {
      const [callback] = node.arguments;
      this.#loopByCallback(
        receiver.item,
        callback && isFunctionNode(callback) ? callback : refuse(),
      );
      return UNDEFINED;
    }
    if (receiver?.kind === "bag") return this.#callOnBag(receiver.item, name!, evaluateArguments());

    const callee = receiver ? this.#fieldOf(receiver, name!) : this.#evaluate(written);
    const native = onlyValueOf(callee);
    if (native !== Math.max && native !== Math.min) return this.#call(callee, evaluateArguments());
    this.#listOf(node.arguments);
    return ANY;
  }

  #call(callee: Value, given: readonly Value[]): Value {
    if (callee.kind === "function")
      return new Frame(this.#analysis, callee.outer.#source, callee.node, callee.outer).run(given);

    const live = onlyValueOf(this.#requireFixed(callee));
    const [first = UNDEFINED] = given;
    if (live === Object.assign) refuse();
    if ((live === Set || live === Array.from) && given.length === 1 && first.kind === "bag")
      return bagOf(first.item);
    if (live === Boolean || live === Number || live === String) {
      const isWhole = isInteger(this.#requireFixed(first)) && live === Number;
      return isWhole || live === Boolean ? INTEGER : ANY;
    }

    const source = typeof live === "function" ? this.#analysis.sources.of(live) : null;
    const used = source === null ? given : given.slice(0, this.#arityOf(source));
    if (source !== null && used.some(({ kind }) => kind !== "fixed"))
      return new Frame(this.#analysis, source, source.node, null).run(used);
    for (const value of used) this.#requireFixed(value);
    return ANY;
  }

  /** How many arguments a function can read. */
  #arityOf({ node }: FunctionSource): number {
    const names = [...this.#analysis.variablesOf(node).free].map(({ name }) => name);
    const readsAll = names.includes("arguments") || node.params.at(-1)?.type === "RestElement";
    return readsAll ? Infinity : node.params.length;
  }

  #callOnBag(item: Fixed, method: string, given: readonly Value[]): Value {
    const [first = UNDEFINED, second = UNDEFINED] = given;
    const callBack = (...leading: readonly Value[]): Value =>
      this.#call(first, [...leading, item, { kind: "index" }, bagOf(item)]);

    switch (`${method}/${given.length}`) {
      case "includes/1":
      case "has/1":
        this.#requireFixed(first);
        return INTEGER;
      case "every/1":
      case "some/1":
      case "filter/1":
        this.#requireFixed(callBack());
        return method === "filter" ? bagOf(item) : INTEGER;
      case "map/1":
        return bagOf(this.#requireFixed(callBack()));
      case "flatMap/1":
        this.#itemOf(callBack());
        return bagOf(ANY);
      case "flat/0":
        return bagOf(ANY);
      case "concat/1":
        this.#itemOf(first);
        return bagOf(ANY);
      case "reduce/2": {
        const sum: Value = { kind: "sum" };
        return isInteger(second) && callBack(sum) === sum ? INTEGER : refuse();
      }
      default:
        return refuse();
    }
  }
}

/** The `x` of `x++`, `++x` or `x += 1`. Any other expression is refused. */
const incrementedBy = (node: Expression | null): SyntaxNode => {
  if (node?.type === "UpdateExpression" && node.operator === "++") return node.argument;
  const adds = node?.type === "AssignmentExpression" && node.operator === "+=";
  return adds && literalOf(node.right) === "1" ? node.left : refuse();
};

/** The operands of a template or a record. Any other expression is refused. */
const operandsOf = (node: Expression): readonly SyntaxNode[] => {
  if (node.type === "TemplateLiteral") return node.expressions;
  if (node.type !== "ObjectExpression") return refuse();
  return node.properties.map((field) => {
    if (field.type === "SpreadElement") return field.argument;
    return field.type === "ObjectProperty" && !field.computed ? field.value : refuse();
  });
};

/**
 * Runs code in which `every` and `some` of arrays visit all items. A callback that would throw in
 * some order of the items then throws in every order.
 */
export const withoutShortCircuits = <T>(run: () => T): T => {
  const { every, some } = Array.prototype;
  const eager = (native: typeof some) =>
    function (this: unknown[], test: () => unknown, self: unknown): boolean {
      return native.call(this.map(test, self), Boolean);
    };

  const restore = () => void Object.assign(Array.prototype, { every, some });
  const unregister = onTermination(restore);
  Object.assign(Array.prototype, { every: eager(every), some: eager(some) });
  try {
    return run();
  } finally {
    restore();
    unregister();
  }
};
