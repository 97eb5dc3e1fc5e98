/**
 * Symbolic execution (King 1976) of a model's functions, by an interpreter of JavaScript.
 *
 * An *opaque* value stands for something that differs between sizes: a node's id, a list of nodes,
 * or a number such as a threshold. The caller's *oracle* decides comparisons of opaque numbers.
 *
 * Proxies cannot hide a string or a number, and cannot see `===` or a counter in a closure. An
 * interpreter sees every operation. Its invariant is that an operation on an opaque value either
 * has the same result for all that the value stands for, or asks the oracle, or ends the execution.
 * So an execution that returns has followed the one path that all sizes take for those answers.
 *
 * For example, `peers.filter((peer) => peer !== from)` returns an opaque list, and
 * `peers.filter((_, index) => index < 100)` ends at the `<`.
 */
import { catchError } from "../../../base/errors.ts";
import { knownVotesOf } from "../extraction/opaque-votes.ts";
import { areEqualData } from "./equality.ts";
import { Execution, type Oracle } from "./execution.ts";
import { readField, writeField } from "./fields.ts";
import { type Apply, callListMethod } from "./lists.ts";
import {
  callNative,
  constructNative,
  itemsOf,
  NOT_NATIVE,
  requireLazyFields,
  requireNoSpread,
} from "./natives.ts";
import {
  giveUp,
  giveUpAt,
  UnsupportedOperation,
} from "../../../model/functions/syntax/unsupported.ts";
import {
  isOpaqueRound,
  listOfItems,
  OpaqueItems,
  OpaqueList,
  OpaqueSet,
  requirePlain,
  requirePlainKeys,
} from "./opaque.ts";
import { applyBinary, applyUnary, typeOf } from "./operators.ts";
import { type ScopeOrigin, Scope } from "./scope.ts";
import { type BuiltIn, builtInOf } from "../../../model/functions/syntax/built-ins.ts";
import type { Sources } from "../../../model/functions/syntax/sources.ts";
import { type Expressions, Statements, withSite } from "./statements.ts";
import type {
  CallNode,
  Expression,
  FunctionNode,
  Member,
  PatternNode,
  Spread,
} from "../../../model/functions/syntax/tree.ts";

type Of<Type> = Extract<Expression, { type: Type }>;

export type ExpressionListener = (expression: Expression) => void;

interface Closure {
  readonly node: FunctionNode;
  readonly outer: Scope | ScopeOrigin;
}

/** The variable or field on the left of an assignment. */
interface Place {
  read(): unknown;
  write(value: unknown): void;
}

/**
 * Marks a short-circuited optional chain. It is passed along after `?.` has met null or undefined,
 * and becomes undefined at the end of the chain.
 */
const SKIPPED = Symbol("skipped");

/**
 * Interprets a call of a model's function, whose arguments may be symbolic (`Opaque`) values.
 * @param onExpression is called for each expression that the call evaluates.
 * @throws UnsupportedOperation at an operation whose result cannot be determined for all sizes.
 */
export const executeSymbolically = (
  sources: Sources,
  oracle: Oracle,
  callee: unknown,
  given: readonly unknown[],
  onExpression?: ExpressionListener,
): unknown => new Evaluator(sources, oracle, onExpression).apply(callee, given);

/**
 * Interprets a call of `callee`, and returns how many steps the interpreter takes until the call
 * returns or meets an unsupported operation.
 */
export const countSteps = (
  sources: Sources,
  callee: unknown,
  given: readonly unknown[],
): number => {
  const refuse = (): never => giveUp("it calls a function of the language");
  const evaluator = new Evaluator(sources, { ask: refuse, callBuiltIn: refuse });
  catchError(UnsupportedOperation, () => evaluator.apply(callee, given));
  return evaluator.execution.steps;
};

class Evaluator implements Expressions {
  readonly execution: Execution;
  readonly #sources: Sources;
  readonly #statements: Statements;
  readonly #onExpression: ExpressionListener | undefined;
  /** The syntax and the enclosing scope of each function that the interpreted code has created. */
  readonly #closures = new WeakMap<object, Closure>();

  constructor(sources: Sources, oracle: Oracle, onExpression?: ExpressionListener) {
    this.execution = new Execution(oracle);
    this.#sources = sources;
    this.#onExpression = onExpression;
    this.#statements = new Statements(this);
  }

  readonly apply: Apply = (callee, given, receiver) => this.#call(callee, receiver, null, given);

  evaluate(node: Expression, scope: Scope): unknown {
    const value = this.#evaluateInChain(node, scope);
    return value === SKIPPED ? undefined : value;
  }

  keyOf(key: Expression, isComputed: boolean, scope: Scope): PropertyKey {
    if (!isComputed && key.type === "Identifier") return key.name;
    const value = requirePlain(this.evaluate(key, scope), "looks up");
    return typeof value === "symbol" ? value : String(value);
  }

  readField(target: unknown, key: PropertyKey): unknown {
    // An interpreted function is only a placeholder, with another name and length.
    if (this.#closures.has(target as object) && key !== "call" && key !== "apply")
      giveUp(`it reads ${String(key)} of a function`);
    return readField(this.apply, target, key);
  }

  /** Evaluates the object and the key of a field at once, as JavaScript does before the right side. */
  placeOf(pattern: PatternNode, scope: Scope): Place {
    if (pattern.type !== "MemberExpression")
      return {
        read: () => this.evaluate(pattern as Expression, scope),
        write: (value) => this.#statements.bind(pattern, value, scope, false),
      };

    const target = this.evaluate(pattern.object, scope);
    const key = this.keyOf(pattern.property, pattern.computed, scope);
    return {
      read: () => this.readField(target, key),
      write: (value) => writeField(this.execution, this.apply, target, key, value),
    };
  }

  closureOf(node: FunctionNode, outer: Scope): unknown {
    const closure = (): never => giveUp("it passes a function to native code");
    const isNamed = node.type === "FunctionExpression" && node.id;
    const scope = isNamed ? outer.child() : outer;
    if (isNamed) scope.declare(node.id.name, closure);
    this.#closures.set(closure, { node, outer: scope });
    return closure;
  }

  #evaluateInChain(node: Expression, scope: Scope): unknown {
    try {
      this.execution.countStep();
      this.#onExpression?.(node);
      return this.#valueOf(node, scope);
    } catch (error) {
      throw withSite(error, node, scope);
    }
  }

  #valueOf(node: Expression, scope: Scope): unknown {
    const { execution } = this;
    const valueOf = (inner: Expression): unknown => this.evaluate(inner, scope);
    switch (node.type) {
      case "NumericLiteral":
      case "StringLiteral":
      case "BooleanLiteral":
        return node.value;
      case "NullLiteral":
        return null;
      case "Identifier":
        return scope.read(node.name);
      case "ThisExpression":
        return scope.read("this");
      case "TemplateLiteral": {
        const parts = node.expressions.map((part) =>
          "".concat(requirePlain(valueOf(part), "makes a text of") as string),
        );
        return String.raw({ raw: node.quasis.map(({ value }) => value.cooked) }, ...parts);
      }
      case "ArrayExpression":
        return execution.markCreated(listOfItems(this.#itemsOf(node.elements, scope)));
      case "ObjectExpression":
        return this.#recordOf(node, scope);
      case "ArrowFunctionExpression":
      case "FunctionExpression":
        return this.closureOf(node, scope);
      case "MemberExpression":
      case "OptionalMemberExpression": {
        const target = this.#targetOf(node, scope);
        if (target === SKIPPED) return SKIPPED;
        return this.readField(target, this.keyOf(node.property, node.computed, scope));
      }
      case "CallExpression":
      case "OptionalCallExpression":
        return this.#evaluateCall(node, scope);
      case "NewExpression":
        return this.#construct(valueOf(node.callee), this.#itemsOf(node.arguments, scope));
      case "UnaryExpression":
        return applyUnary(execution, node.operator, valueOf(node.argument));
      case "BinaryExpression":
        return applyBinary(execution, node.operator, valueOf(node.left), valueOf(node.right));
      case "LogicalExpression": {
        const left = valueOf(node.left);
        return this.#shortCircuits(node.operator, left) ? left : valueOf(node.right);
      }
      case "ConditionalExpression":
        return valueOf(execution.isTruthy(valueOf(node.test)) ? node.consequent : node.alternate);
      case "SequenceExpression":
        return node.expressions.map(valueOf).at(-1);
      case "AssignmentExpression":
        return this.#assign(node, scope);
      case "UpdateExpression": {
        const place = this.placeOf(node.argument, scope);
        const before = applyUnary(execution, "+", place.read());
        const after = applyBinary(execution, node.operator[0]!, before, 1);
        place.write(after);
        return node.prefix ? after : before;
      }
      case "RegExpLiteral":
        return execution.markCreated(new RegExp(node.pattern, node.flags));
      case "BigIntLiteral":
      default:
        return giveUpAt(node);
    }
  }

  /** Whether `&&`, `||` or `??` returns its left operand without evaluating the right operand. */
  #shortCircuits(operator: string, left: unknown): boolean {
    if (operator === "??") return left !== null && left !== undefined;
    return this.execution.isTruthy(left) === (operator === "||");
  }

  #assign({ operator: written, left, right }: Of<"AssignmentExpression">, scope: Scope): unknown {
    const operator = written.slice(0, -1);
    const place = this.placeOf(left, scope);
    const before = operator === "" ? undefined : place.read();
    const isLogical = ["&&", "||", "??"].includes(operator);
    if (isLogical && this.#shortCircuits(operator, before)) return before;

    const operand = this.evaluate(right, scope);
    const isReplaced = operator === "" || isLogical;
    const value = isReplaced ? operand : applyBinary(this.execution, operator, before, operand);
    place.write(value);
    return value;
  }

  #itemsOf(nodes: readonly (Expression | Spread)[], scope: Scope): readonly unknown[] {
    const items: unknown[] = [];
    for (const node of nodes) {
      const isSpread = node.type === "SpreadElement";
      const value = this.evaluate(isSpread ? node.argument : node, scope);
      if (!isSpread) items.push(value);
      else if (value instanceof OpaqueList) items.push(new OpaqueItems(value.entries));
      else for (const item of itemsOf(value)) items.push(item);
    }
    return items;
  }

  #recordOf({ properties }: Of<"ObjectExpression">, scope: Scope): object {
    const record = this.execution.markCreated({});
    for (const field of properties) {
      if (field.type === "SpreadElement") {
        const fields = requireLazyFields(this.evaluate(field.argument, scope));
        if (Object.hasOwn(fields, "__proto__")) giveUp("it copies a field named __proto__");
        Object.assign(record, fields);
        continue;
      }
      const key = this.keyOf(field.key, field.computed, scope);
      const isMethod = field.type === "ObjectMethod";
      if (key === "__proto__" || (isMethod && field.kind !== "method"))
        giveUp("it defines a getter, a setter or a prototype; use a plain field");
      const value = isMethod ? this.closureOf(field, scope) : this.evaluate(field.value, scope);
      Reflect.set(record, key, value);
    }
    return record;
  }

  #targetOf({ type, object, optional }: Member, scope: Scope): unknown {
    // Parentheses end an optional chain, as in `(a?.b).c`.
    if (type === "MemberExpression") return this.evaluate(object, scope);
    const target = this.#evaluateInChain(object, scope);
    return optional === true ? (target ?? SKIPPED) : target;
  }

  #evaluateCall(node: CallNode, scope: Scope): unknown {
    const { callee: written, optional } = node;
    const given = (): readonly unknown[] => this.#itemsOf(node.arguments, scope);
    const isInChain = node.type === "OptionalCallExpression";
    const invoke = (callee: unknown, receiver: unknown, key: PropertyKey | null): unknown =>
      isInChain && (optional === true ? (callee ?? SKIPPED) : callee) === SKIPPED
        ? SKIPPED
        : this.#call(callee, receiver, key, given());
    if (!("property" in written))
      return invoke(this.#evaluateInChain(written, scope), undefined, null);

    const receiver = this.#targetOf(written, scope);
    if (receiver === SKIPPED) return invoke(SKIPPED, undefined, null);
    const key = this.keyOf(written.property, written.computed, scope);
    if (receiver instanceof OpaqueList)
      return callListMethod(this.execution, this.apply, receiver, String(key), given());
    if (
      key === "has" &&
      (knownVotesOf(receiver) || (receiver instanceof OpaqueSet && receiver.holdsIds))
    )
      return this.#callBuiltIn("hasVoted", [receiver, ...given().slice(0, 1)]);
    return invoke(this.readField(receiver, key), receiver, key);
  }

  #call(
    callee: unknown,
    receiver: unknown,
    key: PropertyKey | null,
    given: readonly unknown[],
  ): unknown {
    if (typeof callee !== "function") return giveUp("it calls a value that is no function");
    const { execution, apply } = this;
    if ((key === "call" || key === "apply") && callee === Reflect.get(Function.prototype, key)) {
      const [self, ...rest] = requireNoSpread(given);
      const list = key === "call" ? rest : (rest[0] ?? []);
      const passed = [...itemsOf(list)];
      if (!Array.isArray(list)) giveUp("it passes apply a value that is no list");
      return this.#call(receiver, self, (receiver as Function).name, passed);
    }

    const builtIn = builtInOf(callee);
    if (builtIn === "equal") return areEqualData(execution, requireNoSpread(given)[0], given[1]);
    if (builtIn === "put" || builtIn === "remove") {
      const verb = `calls ${builtIn} with`;
      requirePlainKeys(given[0], verb);
      requirePlain(given[1], verb);
      return Reflect.apply(callee, undefined, requirePlain(given, verb, isOpaqueRound));
    }
    if (builtIn !== undefined) return this.#callBuiltIn(builtIn, given);

    const result = callNative({ execution, apply, callee, receiver, given }, key);
    return result === NOT_NATIVE ? this.#run(callee, receiver, given) : result;
  }

  #callBuiltIn(name: BuiltIn, given: readonly unknown[]): unknown {
    const { execution, apply } = this;
    // An oracle keeps a copy of a vote, which would miss a later change.
    if (name === "add") execution.markFrozen(given[1]);
    return execution.oracle.callBuiltIn(name, given, (...call) =>
      execution.visitEntry(() => apply(...call)),
    );
  }

  #construct(callee: unknown, given: readonly unknown[]): unknown {
    const native = constructNative(this.execution, callee, given);
    if (native !== NOT_NATIVE) return native;
    const isReadable =
      typeof callee === "function" &&
      this.#sources.of(callee)?.node.type === "ClassMethod" &&
      Object.getPrototypeOf(callee.prototype) === Object.prototype;
    if (!isReadable) return giveUp("it creates an object of a class that cannot be read");

    const instance = this.execution.markCreated(
      Object.create(callee.prototype as object) as object,
    );
    const result = this.#run(callee, instance, given);
    return result !== null && ["object", "function"].includes(typeOf(result)) ? result : instance;
  }

  #run(callee: Function, receiver: unknown, given: readonly unknown[]): unknown {
    const { node, outer } = this.#closures.get(callee) ?? this.#read(callee);
    if (node.async || node.generator) giveUp("it calls a generator; build a list instead");

    const scope = new Scope(this.execution, outer);
    if (node.type !== "ArrowFunctionExpression") {
      scope.declare("this", receiver);
      scope.declare("arguments", listOfItems(given));
    }
    return this.#statements.runFunction(node, given, scope);
  }

  #read(callee: Function): Closure {
    const { node, variables } =
      this.#sources.of(callee) ?? giveUp(`it calls ${callee.name}, whose source cannot be read`);
    return { node, outer: { owner: callee, variables } };
  }
}
