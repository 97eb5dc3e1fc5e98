/**
 * Compiles a copy of a function that hands to *hooks* every operation which can depend on the value
 * of a number. For example, `a < f(b)` becomes `hooks.binary("<", a, hooks.callee(f)(b))`. What is
 * left of the function only moves values around. The functions that it contains are rewritten too.
 */
import { orNull } from "../../../base/values.ts";
import {
  type CallNode,
  childrenOf,
  descendantsOf,
  type FunctionSource,
  isFunctionNode,
  type Member,
  memberNameOf,
  type Spread,
  type SyntaxNode,
  targetsIn,
} from "./tree.ts";
import { assignmentTargetOf, SourceVariables } from "./variables.ts";

export type AnyFunction = (this: unknown, ...values: unknown[]) => unknown;

export interface OperationHooks {
  /** Returns the result of an operator, which `compute` applies to its operands. */
  binary(operator: string, left: unknown, right: unknown, compute: AnyFunction): unknown;
  /** Sees a value whose truth is tested, and returns it. */
  truth(value: unknown): unknown;
  /** Sees a value that is converted to a string, and returns it. */
  text(value: unknown): unknown;
  /** Sees the computed key of a field before its conversion, and returns it. */
  key(value: unknown): unknown;
  /** Returns what replaces an object whose field is assigned, or is selected by a computed key. */
  fields(holder: unknown): unknown;
  /** Returns what is called in place of a function; null and undefined stay as they are. */
  callee(callee: unknown): unknown;
  /** Returns the function to call in place of `receiver[key]`; undefined without a receiver. */
  method(receiver: unknown, key: unknown): unknown;
  construct(callee: unknown, ...values: unknown[]): unknown;
}

/** The name of the hooks in a copy, and the prefix of its temporary variables. */
const HOOKS = "$strategosHooks";
const SIGNATURE = `/*${HOOKS}*/`;

/** Syntax that calls a function, or reads a variable, where no hook would see it. */
const UNSUPPORTED = new Set(["TaggedTemplateExpression", "Super", "WithStatement", "PrivateName"]);

/** Maps each numeric unary operator to a binary operator and operand: `-x` becomes `x * -1`. */
const AS_BINARY: Readonly<Record<string, readonly [string, string]>> = {
  "-": ["*", "-1"],
  "+": ["*", "1"],
  "~": ["^", "-1"],
};

/** Whether a function is a hooked copy, or has been created by one. */
export const isHooked = (callee: object): boolean =>
  Function.prototype.toString.call(callee).includes(SIGNATURE);

/**
 * Compiles a copy of a function that calls `hooks`. Returns null for unsupported syntax, or if the
 * function assigns to a closure variable, since the copy has only the values of those variables.
 */
export const hookedCopyOf = (source: FunctionSource, hooks: OperationHooks): AnyFunction | null => {
  const { node: root, variables } = source;
  const { free } = new SourceVariables(root);
  const isUnsupported = (node: SyntaxNode): boolean =>
    UNSUPPORTED.has(node.type) ||
    (node.type === "ThisExpression" && root.type === "ArrowFunctionExpression") ||
    Boolean(Reflect.get(node, "superClass")) ||
    targetsIn(assignmentTargetOf(node)).some((name) => "name" in name && free.has(name));
  if (descendantsOf(root).some(isUnsupported)) return null;

  const body = `"use strict"; return (${new Rewriter(source).functionCode()});`;
  return orNull(() => {
    // oxlint-disable-next-line no-implied-eval
    const create = new Function(HOOKS, ...variables.keys(), body) as AnyFunction;
    return create(hooks, ...variables.values()) as AnyFunction;
  });
};

const hook = (name: keyof OperationHooks, ...values: readonly string[]): string =>
  ` ${HOOKS}.${name}(${values.join()})`;

const binary = (operator: string, left: string, right: string): string =>
  hook("binary", `"${operator}"`, left, right, `(a, b) => a ${operator} b`);

const isMember = (node: SyntaxNode): node is Member => node.type.endsWith("MemberExpression");

class Rewriter {
  readonly #source: FunctionSource;
  readonly #assigned: WeakSet<SyntaxNode>;

  constructor(source: FunctionSource) {
    this.#source = source;
    this.#assigned = new WeakSet(
      descendantsOf(source.node).flatMap((node) => targetsIn(assignmentTargetOf(node))),
    );
  }

  /** Returns the function as an expression, even if it is a method or a constructor. */
  functionCode(): string {
    const { node } = this.#source;
    if (!node.type.endsWith("Method")) return this.#code(node);
    const parameters = node.params.map((parameter) => this.#code(parameter)).join();
    return `function${node.generator ? "*" : ""}(${parameters})${SIGNATURE}${this.#code(node.body)}`;
  }

  #code(node: SyntaxNode): string {
    if (isMember(node) && (node.computed || this.#assigned.has(node))) {
      const link = node.type === "MemberExpression" ? "" : "?.";
      return `${hook("fields", this.#operand(node.object))}${link}[${this.#key(node)}]`;
    }
    if (node.type === "CallExpression" || node.type === "OptionalCallExpression")
      return this.#call(node);
    if (node.type === "NewExpression")
      return hook("construct", ...[node.callee, ...node.arguments].map(this.#operand));
    if (node.type === "BinaryExpression")
      return binary(node.operator, this.#operand(node.left), this.#operand(node.right));
    if (node.type === "UnaryExpression" && node.operator in AS_BINARY) {
      const [operator, right] = AS_BINARY[node.operator]!;
      return binary(operator, this.#operand(node.argument), right);
    }
    if (node.type === "UpdateExpression") {
      const step = node.operator === "++" ? "-1" : "1";
      const updated = this.#update(node.argument, "-", step);
      return node.prefix ? updated : binary("+", updated, step);
    }
    if (node.type === "AssignmentExpression" && node.operator !== "=")
      return this.#update(node.left, node.operator.slice(0, -1), this.#operand(node.right));
    if (node.type === "SwitchStatement")
      return `{ const ${HOOKS}Subject = ${this.#operand(node.discriminant)}; ${this.#copy(node)} }`;
    return this.#copy(node);
  }

  readonly #operand = (node: SyntaxNode | Spread): string =>
    node.type === "SpreadElement" ? `...(${this.#code(node.argument)})` : `(${this.#code(node)})`;

  #key(member: Member): string {
    return member.computed
      ? hook("key", this.#operand(member.property))
      : JSON.stringify(memberNameOf(member));
  }

  #call({ type, callee, arguments: values }: CallNode): string {
    const target = isMember(callee)
      ? hook("method", this.#operand(callee.object), this.#key(callee))
      : hook("callee", this.#operand(callee));
    return `${target}${type === "CallExpression" ? "" : "?."}(${values.map(this.#operand).join()})`;
  }

  /** Rewrites `target operator= value`, and evaluates the parts of the target only once. */
  #update(target: SyntaxNode, operator: string, value: string): string {
    const place = isMember(target) ? `${HOOKS}Holder[${HOOKS}Key]` : this.#code(target);
    const update = ["&&", "||", "??"].includes(operator)
      ? `${hook("truth", place)} ${operator} (${place} = ${value})`
      : `${place} = ${binary(operator, place, value)}`;
    const parts = isMember(target)
      ? [hook("fields", this.#operand(target.object)), this.#key(target)]
      : [];
    const run = `(${HOOKS}Holder, ${HOOKS}Key) => ${SIGNATURE}${update}`;
    return `${hook("callee", run)}(${parts.join()})`;
  }

  /** Copies the text of a node, and rewrites its children. */
  #copy(node: SyntaxNode): string {
    const { text } = this.#source;
    let code = "";
    let position = node.start;
    for (const child of childrenOf(node).toSorted((a, b) => a.start - b.start || b.end - a.end)) {
      // In `{ a }` and `{ a = 1 }`, the key lies within the value.
      if (child.start < position) continue;
      code += text.slice(position, child.start) + this.#child(node, child);
      position = child.end;
    }
    return code + text.slice(position, node.end);
  }

  #child(parent: SyntaxNode, child: SyntaxNode): string {
    const isField = (name: string): boolean => Reflect.get(parent, name) === child;
    if (isFunctionNode(parent) && isField("body")) return SIGNATURE + this.#code(child);
    if (isField("discriminant")) return "true";
    if ((parent.type as string) === "SwitchCase" && isField("test"))
      return binary("===", `${HOOKS}Subject`, this.#operand(child));

    const isTested =
      isField("test") ||
      (parent.type === "LogicalExpression" && parent.operator !== "??" && isField("left")) ||
      (parent.type === "UnaryExpression" && parent.operator === "!");
    if (isTested) return hook("truth", this.#operand(child));

    const isConverted =
      (parent.type === "TemplateLiteral" && parent.expressions.some((part) => part === child)) ||
      (isField("key") && Reflect.get(parent, "computed") === true);
    return isConverted ? hook("text", this.#operand(child)) : this.#code(child);
  }
}
