/**
 * Tests whether a function has side effects, from its syntax tree and from every value that it can
 * reach through its closure, such as helpers and tables of helpers.
 *
 * Invariant: if the answer is "none", then each of these functions, and each callback that they
 * could pass to `every` or `some`, changes only variables and objects that its own call has
 * created. So a call may be skipped or repeated, provided that its arguments are plain data or
 * such functions. `let count = 0; for (...) count++` passes, and `list.every(() => count++)` fails.
 *
 * This covers all paths without running the function. The interpreter of `prove` sees each write
 * on the paths that it runs, so it refuses side effects by itself.
 */
import { globalScope } from "../../../base/host/host.ts";
import { orNull } from "../../../base/values.ts";
import { methodNamesWhere, MUTATING_METHODS, VISITING_METHODS } from "../native-methods.ts";
import { isOfTsPattern, LISTING_NATIVES, PURE_NATIVES } from "./natives.ts";
import { builtInOf } from "./built-ins.ts";
import { Sources } from "./sources.ts";
import {
  calleeOf,
  descendantsOf,
  type FunctionSource,
  isFunctionNode,
  type Member,
  memberNameOf,
  type SyntaxNode,
  targetsIn,
} from "./tree.ts";
import { assignmentTargetOf, SourceVariables } from "./variables.ts";

/** "found" if some code logs, or writes outside itself; "unknown" if some cannot be judged. */
type SideEffects = "none" | "unknown" | "found";

const setOf = (words: string): ReadonlySet<string | null> => new Set(words.trim().split(/\s+/));

const KNOWN_SYNTAX = setOf(`
  Identifier NumericLiteral BigIntLiteral StringLiteral BooleanLiteral NullLiteral RegExpLiteral
  TemplateLiteral TemplateElement ArrayExpression ObjectExpression ObjectProperty SpreadElement
  MemberExpression OptionalMemberExpression CallExpression OptionalCallExpression NewExpression
  UnaryExpression UpdateExpression BinaryExpression LogicalExpression AssignmentExpression
  ConditionalExpression SequenceExpression ArrowFunctionExpression FunctionExpression ObjectMethod
  FunctionDeclaration ObjectPattern ArrayPattern AssignmentPattern RestElement VariableDeclaration
  VariableDeclarator BlockStatement ExpressionStatement EmptyStatement ReturnStatement IfStatement
  SwitchStatement SwitchCase ForStatement ForOfStatement ForInStatement WhileStatement
  DoWhileStatement LabeledStatement BreakStatement ContinueStatement ThrowStatement TryStatement
  CatchClause Directive DirectiveLiteral
`);
/** Members through which code could reach or call a native function unseen. */
const REFLECTIVE = setOf(`
  call apply bind constructor prototype __proto__ __defineGetter__ __defineSetter__ callee compile
`);
/** Methods that return an iterator, which changes when it is read. */
const ITERATING = setOf("matchAll").union(
  methodNamesWhere(["array", "set", "map"], ({ returns }) => returns === "iterator"),
);
const COPYING = setOf("split").union(
  methodNamesWhere(["array"], ({ returns }) => returns === "new"),
);
const CHAINING = methodNamesWhere(["array"], ({ returns }) => returns === "receiver");
/** Methods that call their callback for every item before they return. */
const LOOPING = methodNamesWhere(
  ["array"],
  ({ callback, stopsEarly }) => callback && callback !== "compare" && !stopsEarly,
);
/** The methods of lists that are trusted by their names, which no other object's method may have. */
const TRUSTED = LOOPING.union(COPYING).union(CHAINING);

const CREATING = new Set<unknown>([
  ...LISTING_NATIVES,
  Array,
  Set,
  Map,
  Array.from,
  Object.fromEntries,
  Reflect.get(globalScope, "structuredClone"),
]);
const HARMLESS = new Set<unknown>([
  ...PURE_NATIVES,
  ...CREATING,
  Boolean,
  Number,
  String,
  BigInt,
  Error,
  TypeError,
  RangeError,
  Array.isArray,
  Object.is,
  Object.hasOwn,
]);
const DATA = new Set<unknown>([null, ...[Object, Array, Set, Map].map((kind) => kind.prototype)]);

export const findSideEffects = (callee: object, sources = new Sources()): SideEffects => {
  let result: SideEffects = "none";
  const reached = new Set<unknown>([callee]);
  for (const value of reached) {
    if (Object(value) !== value || HARMLESS.has(value)) continue;
    const { effects, parts } = orNull(() => examine(value as object, sources)) ?? UNREADABLE;
    if (effects === "found") return effects;
    if (effects === "unknown") result = effects;
    for (const part of parts) reached.add(part);
  }
  return result;
};

/** The effects of a value's own code, and the further values that it gives access to. */
interface Examined {
  readonly effects: SideEffects;
  readonly parts: readonly unknown[];
}

const INERT: Examined = { effects: "none", parts: [] };
const UNREADABLE: Examined = { effects: "unknown", parts: [] };

const examine = (value: object, sources: Sources): Examined => {
  if (value instanceof RegExp) return value.global || value.sticky ? UNREADABLE : INERT;
  if (imitatesListMethod(value)) return UNREADABLE;
  if (typeof value !== "function") {
    if (!DATA.has(Object.getPrototypeOf(value))) return UNREADABLE;
    const members = value instanceof Set || value instanceof Map ? [...value] : [];
    return { effects: "none", parts: [...members, ...fieldsOf(value)] };
  }

  if (builtInOf(value) !== undefined) return INERT;
  const source = sources.of(value);
  if (source === null) return UNREADABLE;
  const { effects, parts } = new OwnEffects(source).examine();
  return { effects, parts: [...parts, ...fieldsOf(value)] };
};

/** The values, getters and setters of an object's fields. */
const fieldsOf = (holder: object): readonly unknown[] =>
  Reflect.ownKeys(holder).flatMap((key) =>
    Object.values(Reflect.getOwnPropertyDescriptor(holder, key)!),
  );

/** Whether an outer object has a function or a getter of its own with the name of a list's method. */
const imitatesListMethod = (holder: object): boolean =>
  Object.entries(Object.getOwnPropertyDescriptors(holder)).some(
    ([name, field]) =>
      TRUSTED.has(name) && (!("value" in field) || typeof field.value === "function"),
  );

/** Whether an expression is `match` of `ts-pattern`, which models use in place of `switch`. */
const isPatternMatcher = (node: SyntaxNode, value: unknown): boolean =>
  (node.type === "Identifier" ? node.name : memberNameOf(node)) === "match" &&
  typeof value === "function" &&
  isOfTsPattern(value);

/** Whether a field has the name of a list's method, and may hold a function. */
const mayImitateListMethod = (
  field: SyntaxNode | Extract<SyntaxNode, { type: "ObjectExpression" }>["properties"][number],
): boolean => {
  const name = memberNameOf(field);
  const isData =
    field.type === "ObjectProperty" &&
    /Literal$|^(Binary|Unary|Array)Expression$/.test(field.value.type);
  return !isData && TRUSTED.has(name);
};

/** Examines the code of one function, without its helpers. */
class OwnEffects {
  readonly #source: FunctionSource;
  readonly #variables: SourceVariables;
  /** The values of the outer names, and of paths from them such as `helpers.isUp`. */
  readonly #outer = new Map<SyntaxNode, unknown>();
  readonly #effects = new Set<SideEffects>();

  constructor(source: FunctionSource) {
    this.#source = source;
    this.#variables = new SourceVariables(source.node);
  }

  examine(): Examined {
    const { node: root, variables } = this.#source;
    const parts = [...this.#variables.free].map((node) => {
      const { name } = node;
      if (name === "arguments" && root.type !== "ArrowFunctionExpression") return undefined;
      if (variables.has(name)) return this.#follow(node, variables.get(name));
      if (name === "console") this.#effects.add("found");
      if (!(name in globalScope)) this.#effects.add("unknown");
      return this.#follow(node, Reflect.get(globalScope, name));
    });

    for (const node of [root, ...descendantsOf(root)]) {
      if (!this.#isUnderstood(node)) this.#effects.add("unknown");
      for (const target of targetsIn(assignmentTargetOf(node)))
        if (target.type !== "Identifier") this.#noteChange(target.object);
        else if (!this.#isOwn(target)) this.#noteForeignWrite(target);
      if (
        node.type === "UnaryExpression" &&
        node.operator === "delete" &&
        "object" in node.argument
      )
        this.#noteChange(node.argument.object);
      if ("callee" in node && this.#outer.get(node.callee) === Object.assign)
        this.#noteChange(node.arguments[0] as SyntaxNode);
      if ("property" in node && !this.#outer.has(node)) this.#examineMember(node);
    }
    const effects = (["found", "unknown"] as const).find((kind) => this.#effects.has(kind));
    return { effects: effects ?? "none", parts };
  }

  /**
   * Follows a path such as `helpers.isUp` from an outer value, and returns the value at its end.
   * Only that value is examined, so the other fields of `helpers` may have side effects.
   */
  #follow(node: SyntaxNode, value: unknown): unknown {
    this.#outer.set(node, value);
    const parent = this.#variables.parentOf(node);
    const isCalled = "callee" in parent && parent.callee === node;
    if ((isCalled && value === Object.assign) || isPatternMatcher(node, value)) return undefined;

    const name = "object" in parent && parent.object === node ? memberNameOf(parent) : null;
    const holder = Object(value) as Record<PropertyKey, unknown>;
    const field = name === null ? undefined : Reflect.getOwnPropertyDescriptor(holder, name);
    if (field === undefined) return value;
    const isModule = holder[Symbol.toStringTag] === "Module" || "__esModule" in holder;
    if ("value" in field || isModule) return this.#follow(parent, holder[name!]);

    // A getter is not run, but examined like a helper.
    this.#outer.set(parent, undefined);
    return Reflect.get(field, "get");
  }

  #isUnderstood(node: SyntaxNode): boolean {
    if (isFunctionNode(node) && (node.async || node.generator)) return false;
    if (node.type === "RegExpLiteral") return !/[gy]/.test(node.flags);
    // The methods of lists are recognised by name, so no other object may have such a method.
    if (node.type === "ObjectExpression") return !node.properties.some(mayImitateListMethod);
    if (targetsIn(assignmentTargetOf(node)).some(mayImitateListMethod)) return false;
    if ("callee" in node && this.#outer.get(node.callee) === Array.from)
      return node.arguments.length < 3;
    // A second argument becomes the callback's `this`, which a native such as `push` would change.
    if (
      "callee" in node &&
      node.arguments.length > 1 &&
      VISITING_METHODS.has(memberNameOf(node.callee))
    )
      return false;
    if (node.type !== "ObjectPattern") return KNOWN_SYNTAX.has(node.type);
    const names = node.properties.map(memberNameOf);
    return !names.some((name) => REFLECTIVE.has(name) || MUTATING_METHODS.has(name));
  }

  #examineMember(node: Member): void {
    const name = memberNameOf(node);
    const call = this.#variables.parentOf(node);
    const isCalled = "callee" in call && call.callee === node;
    const isMutating = MUTATING_METHODS.has(name);
    if (isCalled && isMutating) return this.#noteChange(node.object);

    const isOfTable = Object(this.#outer.get(node.object) ?? 0).constructor === Object;
    const mayHideState =
      name === null ? !isOfTable : ITERATING.has(name) && !this.#isConsumed(call);
    if (isMutating || REFLECTIVE.has(name) || (isCalled && mayHideState))
      this.#effects.add("unknown");
  }

  /** Whether an iterator is used up where it is created, as in `[...map.values()]`. */
  #isConsumed(iterator: SyntaxNode): boolean {
    const parent = this.#variables.parentOf(iterator);
    if (parent === undefined) return false;
    if (!("callee" in parent)) return ["SpreadElement", "ForOfStatement"].includes(parent.type);
    return ([Set, Map, Array.from] as unknown[]).includes(this.#outer.get(parent.callee));
  }

  #noteChange(object: SyntaxNode): void {
    if (!this.#isFresh(object)) this.#noteForeignWrite(object);
  }

  /**
   * Records a write to something that the call may not have created. For an argument or an outer
   * value, it is a side effect. For another name, such as the accumulator of `reduce`, it is unknown.
   */
  #noteForeignWrite(target: SyntaxNode): void {
    if ("object" in target) return this.#noteForeignWrite(target.object);
    const local = this.#variables.localOf(target);
    const isArgument = local?.owner === this.#source.node && local.init === null;
    this.#effects.add(isArgument || this.#outer.has(target) ? "found" : "unknown");
  }

  /** Whether an expression gives an object that the running call has created. */
  #isFresh(node: SyntaxNode): boolean {
    if (node.type === "ArrayExpression" || node.type === "ObjectExpression") return true;
    if (node.type === "Identifier") {
      const { init = null, isReassigned } = this.#variables.localOf(node) ?? {};
      return init !== null && !isReassigned && this.#isOwn(node) && this.#isFresh(init);
    }
    if (!("callee" in node)) return false;

    const callee = calleeOf(node);
    if (this.#outer.has(callee)) return CREATING.has(this.#outer.get(callee));
    const name = memberNameOf(callee);
    const returnsReceiver = "object" in callee && CHAINING.has(name);
    return returnsReceiver ? this.#isFresh(callee.object) : COPYING.has(name);
  }

  /**
   * Whether a variable is declared by the function that uses it here. An inline callback of
   * `forEach`, `map` and the like counts as part of the function around it.
   */
  #isOwn(name: SyntaxNode): boolean {
    const owner = this.#variables.localOf(name)?.owner;
    if (owner === undefined) return false;

    for (let inner = name; (inner = this.#variables.functionAround(inner)) !== owner;) {
      const call = this.#variables.parentOf(inner);
      if (!("callee" in call) || call.arguments[0] !== inner) return false;
      if (this.#outer.has(call.callee) || !LOOPING.has(memberNameOf(call.callee))) return false;
    }
    return true;
  }
}
