/**
 * An interpreter of JavaScript on guarded values (`values.ts`). One call of a rule gives its results
 * for all states and events at once, so no set of votes is ever enumerated. `run.ts` has the invariant.
 *
 * The interpreter of `prove` follows one path, with real objects. Decision 38 says why the two share
 * the syntax, the closures and the errors, but not the evaluation.
 */
import { builtInOf } from "../../../model/functions/syntax/built-ins.ts";
import type { Sources } from "../../../model/functions/syntax/sources.ts";
import {
  type CallNode,
  descendantsOf,
  type Expression,
  type FunctionNode,
  type Member,
  type PatternNode,
  type Spread,
  type SyntaxNode,
} from "../../../model/functions/syntax/tree.ts";
import { giveUp, giveUpAt } from "../../../model/functions/syntax/unsupported.ts";
import { guardedField, requireVisible } from "./access.ts";
import { ALWAYS } from "./bdd.ts";
import { type LanguageCalls, languageFunctionOf } from "./language.ts";
import { constructCollection, libraryFunctionOf, withSpread } from "./library.ts";
import { concatenate, asOneList, spreadOf } from "./lists.ts";
import { guardedMatch, isMatchFunction } from "./matcher.ts";
import { created, memberOfList } from "./methods.ts";
import { binaryOperation, callOnReals, unaryOperation } from "./operators.ts";
import { fieldNameOf, newRecord, setField, spreadInto } from "./records.ts";
import type { GuardedRun } from "./run.ts";
import { GuardedScope } from "./scope.ts";
import { type GuardedExpressions, GuardedStatements } from "./statements.ts";
import {
  arrayOf,
  guardedCases,
  type Definite,
  type Guarded,
  GuardedFunction,
  GuardedList,
  GuardedRecord,
  lift,
  isNullish,
} from "./values.ts";

type Of<Type> = Extract<Expression, { type: Type }>;

/** Stands for a short-circuited optional chain, and becomes undefined at the end of the chain. */
const SKIPPED = Symbol("skipped");
const COUNTS_ARGUMENTS = new WeakMap<FunctionNode, boolean>();

/** For each logical operator, whether a left operand makes it evaluate the right one. */
const GOES_ON: Readonly<Record<string, (left: Definite) => boolean>> = {
  "&&": Boolean,
  "||": (left) => !left,
  "??": isNullish,
};

export class GuardedEvaluator implements GuardedExpressions, LanguageCalls {
  readonly run: GuardedRun;
  readonly keepsCounts: boolean;
  readonly #sources: Sources;
  readonly #statements = new GuardedStatements(this);
  readonly #functions = new Map<Function, GuardedFunction>();
  /** The expressions whose values are called at once, as `votes.has` is in `votes.has(vote)`. */
  readonly #callees = new WeakSet<Expression>();

  constructor(run: GuardedRun, sources: Sources, keepsCounts: boolean) {
    this.run = run;
    this.keepsCounts = keepsCounts;
    this.#sources = sources;
  }

  /** @throws UnsupportedOperation, for which `run.sites` has the place. */
  call(callee: Guarded, given: readonly Guarded[]): Guarded {
    return this.run.each(callee, (definite) => this.#apply(definite, arrayOf(given)));
  }

  arityOf(callee: Guarded): number {
    return Math.max(0, ...guardedCases(callee).map(([, one]) => this.#functionOf(one)?.arity ?? 0));
  }

  evaluate(node: Expression, scope: GuardedScope): Guarded {
    const value = this.#evaluateInChain(node, scope);
    this.run.log(node, value);
    if (!node.type.startsWith("Optional")) return value;
    return this.run.select(
      this.run.where(value, (definite) => definite === SKIPPED),
      undefined,
      value,
    );
  }

  keyOf(key: Expression, isComputed: boolean, scope: GuardedScope): Guarded {
    return !isComputed && key.type === "Identifier" ? key.name : this.evaluate(key, scope);
  }

  /**
   * Returns `target[key]`. A method of a collection or a text is bound to it.
   * @param isCalled whether the result is called at once. Otherwise a real method loses its receiver.
   */
  member(target: Guarded, key: Guarded, isCalled = false): Guarded {
    const { run } = this;
    return run.each(target, (definite) =>
      run.each(key, (name) => {
        const member = this.#member(definite, fieldNameOf(name));
        const isMethod =
          member instanceof GuardedFunction &&
          !(definite instanceof GuardedRecord) &&
          !Number.isInteger(Number(name));
        return isMethod && !isCalled
          ? giveUp(`it uses the method ${fieldNameOf(name)} without calling it`)
          : member;
      }),
    );
  }

  closureOf(node: FunctionNode, outer: GuardedScope): GuardedFunction {
    if (node.async || node.generator) giveUp("it calls a generator; build a list instead");
    const isCounting = countsArguments(node) && node.type !== "ArrowFunctionExpression";
    const scope = outer.child();
    const scopeFor = ({ length }: readonly Guarded[]): GuardedScope => {
      if (!isCounting) return scope;
      const inner = scope.child();
      inner.declare("arguments", new GuardedRecord({ length }), null);
      return inner;
    };

    const hasRest = node.params.at(-1)?.type === "RestElement";
    const closure = new GuardedFunction(
      (given) =>
        this.run.enter(scope.owner, () =>
          this.#statements.runFunction(node, given, scopeFor(given)),
        ),
      hasRest || isCounting ? Infinity : node.params.length,
    );
    if (hasRest && !isCounting)
      closure.rest = {
        at: node.params.length - 1,
        call: (leading, rest) =>
          this.run.enter(scope.owner, () =>
            this.#statements.runFunction(node, leading, scope, rest),
          ),
      };
    if (node.type === "FunctionExpression" && node.id) scope.declare(node.id.name, closure, null);
    return closure;
  }

  #member(target: Definite, name: string): Guarded {
    const { run } = this;
    if (isNullish(target)) return run.fail(`read ${name} of ${target}`);
    if (target instanceof GuardedRecord) return requireVisible(guardedField(run, target, name));
    if (target instanceof GuardedList) return memberOfList(this, target, name);
    if (
      target instanceof GuardedFunction ||
      typeof target === "symbol" ||
      (name in Function.prototype && typeof target === "function")
    )
      return giveUp(`it reads ${name} of a function`);

    const field: unknown = Reflect.get(Object(target) as object, name);
    if (typeof target === "function" || typeof field !== "function") return lift(field);
    return new GuardedFunction((given) =>
      callOnReals(run, field.bind(target) as () => unknown, given),
    );
  }

  #functionOf(callee: Definite): GuardedFunction | undefined {
    if (typeof callee !== "function") return callee instanceof GuardedFunction ? callee : undefined;
    return this.#functions.getOrInsertComputed(callee, () => {
      const builtIn = builtInOf(callee);
      if (builtIn !== undefined) return languageFunctionOf(this, builtIn);
      if (isMatchFunction(callee))
        return new GuardedFunction(([value]) => guardedMatch(this, value), 1);
      return libraryFunctionOf(this, callee) ?? this.#read(callee);
    });
  }

  #read(callee: Function): GuardedFunction {
    const source = this.#sources.of(callee);
    if (source === null || source.node.type === "ClassMethod")
      return giveUp(`it calls ${callee.name}, whose source cannot be read`);
    const closure = this.closureOf(source.node, new GuardedScope(callee, source.variables));
    const logged = new GuardedFunction((given) => {
      const result = closure.call(given);
      this.run.logCall(callee, given, result);
      return result;
    }, closure.arity);
    return Object.assign(logged, { rest: closure.rest });
  }

  #apply(callee: Definite, given: GuardedList): Guarded {
    const { run } = this;
    const known = this.#functionOf(callee);
    if (known === undefined) return run.fail("call a value that is no function");
    if (known.isVariadic) return known.call([given]);
    const leading = given.entries.slice(0, known.rest?.at);
    const values = leading.map(([, { value }]) => value);
    if (!given.isOrdered || leading.some(([guard]) => guard !== ALWAYS))
      return giveUp("it spreads a list of varying length into arguments; pass the list");
    return known.rest
      ? known.rest.call(values, new GuardedList("array", given.entries.slice(known.rest.at)))
      : known.call(values);
  }

  #evaluateInChain(node: Expression, scope: GuardedScope): Guarded {
    const { run } = this;
    const valueOf = (inner: Expression): Guarded => this.evaluate(inner, scope);
    run.visit(node);
    switch (node.type) {
      case "NumericLiteral":
      case "StringLiteral":
      case "BooleanLiteral":
        return node.value;
      case "NullLiteral":
        return null;
      case "Identifier":
        return scope.read(node.name);
      case "TemplateLiteral":
        return node.expressions.reduce<Guarded>((text, part, at) => {
          const longer = binaryOperation(run, "+", text, valueOf(part));
          return binaryOperation(run, "+", longer, node.quasis[at + 1]!.value.cooked);
        }, node.quasis[0]!.value.cooked);
      case "ArrayExpression": {
        const [only] = node.elements;
        // Each case keeps its own entries, so that all reads of one set pick the same member.
        if (node.elements.length === 1 && only?.type === "SpreadElement")
          return withSpread(run, valueOf(only.argument), (array) => created(run, array));
        return created(run, this.#itemsOf(node.elements, scope));
      }
      case "ObjectExpression":
        return this.#recordOf(node, scope);
      case "ArrowFunctionExpression":
      case "FunctionExpression":
        return this.closureOf(node, scope);
      case "MemberExpression":
      case "OptionalMemberExpression":
        return this.#inChain(node, node.object, scope, (target) =>
          this.member(
            target,
            this.keyOf(node.property, node.computed, scope),
            this.#callees.has(node),
          ),
        );
      case "CallExpression":
      case "OptionalCallExpression":
        this.#callees.add(node.callee);
        return this.#inChain(node, node.callee, scope, (callee) => {
          const given = this.#itemsOf(node.arguments, scope);
          run.visit(node);
          return run.each(callee, (definite) => this.#apply(definite, given));
        });
      case "NewExpression": {
        const callee = valueOf(node.callee);
        const [source, other] = node.arguments;
        if (source?.type === "SpreadElement" || other !== undefined) giveUpAt(node);
        const items = source && valueOf(source as Expression);
        return run.each(callee, (definite) => constructCollection(run, definite, items));
      }
      case "UnaryExpression":
        return unaryOperation(run, node.operator, valueOf(node.argument));
      case "BinaryExpression":
        return binaryOperation(run, node.operator, valueOf(node.left), valueOf(node.right));
      case "LogicalExpression":
        return this.#shortCircuit(node.operator, valueOf(node.left), () => valueOf(node.right));
      case "ConditionalExpression": {
        const test = run.where(valueOf(node.test));
        const then = run.under(test, () => valueOf(node.consequent));
        return run.select(
          test,
          then,
          run.under(run.bdd.not(test), () => valueOf(node.alternate)),
        );
      }
      case "SequenceExpression":
        return node.expressions.map(valueOf).at(-1);
      case "AssignmentExpression":
        return this.#assign(node, scope);
      case "UpdateExpression": {
        const { read, write } = this.#placeOf(node.argument, scope);
        const before = unaryOperation(run, "+", read());
        const after = write(binaryOperation(run, node.operator[0]!, before, 1));
        return node.prefix ? after : before;
      }
      case "ThisExpression":
      case "RegExpLiteral":
      case "BigIntLiteral":
      default:
        return giveUpAt(node);
    }
  }

  /** Evaluates the object of a member, or the callee of a call, and goes on unless a `?.` skips. */
  #inChain(
    node: Member | CallNode,
    head: Expression,
    scope: GuardedScope,
    goOn: (value: Guarded) => Guarded,
  ): Guarded {
    const { run } = this;
    // Parentheses end an optional chain, as in `(a?.b).c`.
    if (!node.type.startsWith("Optional")) return goOn(this.evaluate(head, scope));

    const value = this.#evaluateInChain(head, scope);
    const isSkipped = (one: Definite): boolean =>
      one === SKIPPED || (node.optional === true && isNullish(one));
    const skipped = run.where(value, isSkipped);
    const rest = run.merge(guardedCases(value).filter(([, one]) => !isSkipped(one)));
    return run.select(
      skipped,
      SKIPPED,
      run.under(run.bdd.not(skipped), () => goOn(rest)),
    );
  }

  #shortCircuit(operator: string, left: Guarded, right: () => Guarded): Guarded {
    const { run } = this;
    const goesOn = GOES_ON[operator]!;
    const guard = run.where(left, goesOn);
    return run.merge([
      ...guardedCases(left).filter(([, one]) => !goesOn(one)),
      [guard, run.under(guard, right)],
    ]);
  }

  #assign(
    { operator: written, left, right }: Of<"AssignmentExpression">,
    scope: GuardedScope,
  ): Guarded {
    const operator = written.slice(0, -1);
    const { read, write } = this.#placeOf(left, scope);
    const operand = (): Guarded => this.evaluate(right, scope);
    if (operator in GOES_ON) return this.#shortCircuit(operator, read(), () => write(operand()));
    return write(
      operator === "" ? operand() : binaryOperation(this.run, operator, read(), operand()),
    );
  }

  /** Evaluates the object and the key of a field at once, as JavaScript does before the right side. */
  #placeOf(pattern: PatternNode, scope: GuardedScope) {
    const { run } = this;
    if (pattern.type !== "MemberExpression")
      return {
        read: () => this.evaluate(pattern as Expression, scope),
        write: (value: Guarded) => (this.#statements.bind(pattern, value, scope, "assign"), value),
      };

    const target = this.evaluate(pattern.object, scope);
    const key = this.keyOf(pattern.property, pattern.computed, scope);
    const write = (value: Guarded): Guarded =>
      run.each(target, (record) => {
        if (!(record instanceof GuardedRecord))
          return giveUp("it assigns to an item of a list; build a new list");
        setField(run, record, key, value, run.mutate(record.creation));
        return value;
      });
    return { read: () => this.member(target, key), write };
  }

  #itemsOf(nodes: readonly (Expression | Spread)[], scope: GuardedScope): GuardedList {
    const { run } = this;
    const parts = nodes.map((node) => {
      if (node === null) return giveUp("it leaves a hole in a list");
      if (node.type !== "SpreadElement") return arrayOf([this.evaluate(node, scope)]);
      return spreadOf(run, asOneList(run, this.evaluate(node.argument, scope)));
    });
    return concatenate(run, "array", parts);
  }

  #recordOf({ properties }: Of<"ObjectExpression">, scope: GuardedScope): GuardedRecord {
    const { run } = this;
    const record = newRecord(run);
    for (const field of properties)
      if (field.type === "SpreadElement")
        spreadInto(run, record, this.evaluate(field.argument, scope));
      else if (field.type === "ObjectMethod") giveUp("it defines a method; use a plain field");
      else
        setField(
          run,
          record,
          this.keyOf(field.key, field.computed, scope),
          this.evaluate(field.value, scope),
        );
    return record;
  }
}

/**
 * Whether a function, or one within it, reads `arguments.length`. Gives up on any other use of
 * `arguments`, which is no array, and on a `var`, which shadows outer variables even in a branch that
 * never runs.
 */
const countsArguments = (node: FunctionNode): boolean =>
  COUNTS_ARGUMENTS.getOrInsertComputed(node, () => {
    const isNamed = (part: SyntaxNode, name: string): boolean =>
      part.type === "Identifier" && part.name === name;
    let uses = 0;
    let counts = 0;
    for (const inner of descendantsOf(node)) {
      if (inner.type === "VariableDeclaration" && inner.kind === "var")
        giveUp("it declares a variable with var; use let");
      if (isNamed(inner, "arguments")) uses++;
      if (inner.type !== "MemberExpression" || inner.computed) continue;
      if (isNamed(inner.object, "arguments") && isNamed(inner.property, "length")) counts++;
    }
    return uses > counts ? giveUp("it reads arguments; use a rest parameter") : counts > 0;
  });
