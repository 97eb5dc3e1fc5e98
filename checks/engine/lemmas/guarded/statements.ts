/**
 * Executes statements and patterns on guarded values. A statement leaves in `run.path` the inputs for
 * which the next one runs.
 */
import {
  type Declaration,
  type Expression,
  type FunctionNode,
  identifiersIn,
  namesDeclaredBy,
  type PatternNode,
  type StatementNode,
} from "../../../model/functions/syntax/tree.ts";
import { giveUp, giveUpAt } from "../../../model/functions/syntax/unsupported.ts";
import { entriesInOrder } from "./access.ts";
import { ALWAYS, type Bdd, NEVER } from "./bdd.ts";
import { whereSame } from "./equality.ts";
import { withSpread } from "./library.ts";
import { asOneList, spreadOf } from "./lists.ts";
import { created, type GuardedCalls, whileIterating } from "./methods.ts";
import { fieldNameOf, newRecord, spreadInto } from "./records.ts";
import type { GuardedScope } from "./scope.ts";
import { arrayOf, type GuardedCase, type Guarded, type GuardedList, isNullish } from "./values.ts";

/** The evaluator of expressions, which calls this file too. */
export interface GuardedExpressions extends GuardedCalls {
  evaluate(node: Expression, scope: GuardedScope): Guarded;
  keyOf(key: Expression, isComputed: boolean, scope: GuardedScope): Guarded;
  member(target: Guarded, key: Guarded, isCalled?: boolean): Guarded;
  closureOf(node: FunctionNode, scope: GuardedScope): Guarded;
}

/** Collects the inputs that leave by `return`, `break` and `continue`. */
interface Exits {
  readonly results: GuardedCase<Guarded>[];
  readonly breaks: Bdd[];
  readonly continues: Bdd[];
}

/** How a pattern's variables are bound: declared with this keyword, or assigned. */
type Binding = "const" | "let" | "assign";

type Of<Type> = Extract<StatementNode, { type: Type }>;

const MAX_ITERATIONS = 1_000;
const BLOCK_SCOPED = new WeakMap<object, readonly string[]>();

export class GuardedStatements {
  readonly #expressions: GuardedExpressions;

  constructor(expressions: GuardedExpressions) {
    this.#expressions = expressions;
  }

  /**
   * Runs a function in a new frame of the run, and returns its result.
   * @param rest the value of the rest parameter, if `given` has only the arguments before it.
   */
  runFunction(
    node: FunctionNode,
    given: readonly Guarded[],
    outer: GuardedScope,
    rest?: GuardedList,
  ): Guarded {
    const { run } = this.#expressions;
    const { params, body } = node;
    const names = BLOCK_SCOPED.getOrInsertComputed(params, () =>
      params.flatMap(identifiersIn).map(({ name }) => name),
    );
    const scope = outer.child(names);
    for (const [at, parameter] of params.entries())
      if (parameter.type !== "RestElement") this.bind(parameter, given[at], scope, "let");
      else
        this.bind(parameter.argument, created(run, rest ?? arrayOf(given.slice(at))), scope, "let");
    if (body.type !== "BlockStatement") return this.#expressions.evaluate(body, scope);

    const exits: Exits = { results: [], breaks: [], continues: [] };
    this.#execute(body, scope, exits);
    return run.merge([...exits.results, [run.path, undefined]]);
  }

  bind(pattern: PatternNode, value: Guarded, scope: GuardedScope, binding: Binding): void {
    const expressions = this.#expressions;
    const { run } = expressions;
    run.visit(pattern);
    switch (pattern.type) {
      case "Identifier":
        if (binding === "assign") return scope.write(run, pattern.name, value);
        return scope.declare(pattern.name, value, binding === "let" ? run.create() : null);
      case "AssignmentPattern": {
        const missing = run.where(value, (definite) => definite === undefined);
        const fallback = run.under(missing, () => expressions.evaluate(pattern.right, scope));
        return this.bind(pattern.left, run.select(missing, fallback, value), scope, binding);
      }
      case "ArrayPattern": {
        const array = withSpread(run, value, (items) => items);
        const parts = pattern.elements.map((element, at) =>
          element?.type === "RestElement"
            ? expressions.call(expressions.member(array, "slice", true), [at])
            : element && expressions.member(array, at),
        );
        for (const [at, element] of pattern.elements.entries())
          if (element !== null)
            this.bind(
              element.type === "RestElement" ? element.argument : element,
              parts[at],
              scope,
              binding,
            );
        return;
      }
      case "ObjectPattern": {
        run.fail("take the fields of null or undefined", run.where(value, isNullish));
        const taken: Guarded[] = [];
        for (const field of pattern.properties)
          if (field.type === "RestElement") {
            const rest = spreadInto(run, newRecord(run), value, taken.map(fieldNameOf));
            this.bind(field.argument, rest, scope, binding);
          } else {
            taken.push(expressions.keyOf(field.key, field.computed, scope));
            this.bind(field.value, expressions.member(value, taken.at(-1)), scope, binding);
          }
        return;
      }
      case "MemberExpression":
      case "OptionalMemberExpression":
      case "RestElement":
      default:
        return giveUpAt(pattern);
    }
  }

  #execute(node: StatementNode, scope: GuardedScope, exits: Exits): void {
    const expressions = this.#expressions;
    const { run } = expressions;
    if (!run.isPossible(ALWAYS)) return void (run.path = NEVER);
    run.visit(node);

    switch (node.type) {
      case "EmptyStatement":
      case "FunctionDeclaration":
        return;
      case "ExpressionStatement":
        return void expressions.evaluate(node.expression, scope);
      case "VariableDeclaration":
        for (const { id, init } of node.declarations)
          this.bind(
            id,
            init ? expressions.evaluate(init, scope) : undefined,
            scope,
            bindingOf(node),
          );
        return;
      case "BlockStatement": {
        const inner = this.#enter(node, node.body, scope);
        for (const statement of node.body) this.#execute(statement, inner, exits);
        return;
      }
      case "IfStatement":
        return this.#branch(
          run.where(expressions.evaluate(node.test, scope)),
          () => this.#execute(node.consequent, scope, exits),
          () => node.alternate && this.#execute(node.alternate, scope, exits),
        );
      case "ReturnStatement": {
        const result = node.argument ? expressions.evaluate(node.argument, scope) : undefined;
        exits.results.push([run.path, result]);
        return void (run.path = NEVER);
      }
      case "BreakStatement":
      case "ContinueStatement":
        if (Reflect.get(node, "label")) giveUp("it jumps to a label");
        exits[node.type === "BreakStatement" ? "breaks" : "continues"].push(run.path);
        return void (run.path = NEVER);
      case "ThrowStatement":
        run.fail("throw");
        return void (run.path = NEVER);
      case "SwitchStatement":
        return this.#switch(node, scope, exits);
      case "ForOfStatement":
        return this.#forOf(node, scope, exits);
      case "WhileStatement":
      case "ForStatement":
        return this.#loop(node, scope, exits);
      case "ForInStatement":
      case "TryStatement":
      default:
        return giveUpAt(node);
    }
  }

  #branch(guard: Bdd, then: () => void, otherwise?: () => unknown): void {
    const { run } = this.#expressions;
    const before = run.path;
    run.path = run.bdd.and(before, guard);
    if (run.isPossible(ALWAYS)) then();
    else run.path = NEVER;
    const after = run.path;
    run.path = run.bdd.unless(before, guard);
    otherwise?.();
    run.path = run.bdd.or(after, run.path);
  }

  /** Returns the scope of a block, with its functions declared. */
  #enter(block: object, body: readonly StatementNode[], outer: GuardedScope): GuardedScope {
    const scope = outer.child(
      BLOCK_SCOPED.getOrInsertComputed(block, () => namesDeclaredBy(body, "let", "const")),
    );
    for (const node of body)
      if (node.type === "FunctionDeclaration")
        scope.declare(node.id!.name, this.#expressions.closureOf(node, scope), null);
    return scope;
  }

  #switch(node: Of<"SwitchStatement">, outer: GuardedScope, exits: Exits): void {
    const expressions = this.#expressions;
    const { run } = expressions;
    const { bdd } = run;
    const value = expressions.evaluate(node.discriminant, outer);
    const bodies = node.cases.flatMap(({ consequent }) => consequent);
    const scope = this.#enter(node, bodies, outer);

    let open = run.path;
    const entries = node.cases.map(({ test }) => {
      if (test === null) return null;
      const matches = bdd.and(
        open,
        whereSame(
          run,
          value,
          run.under(open, () => expressions.evaluate(test, scope)),
        ),
      );
      open = bdd.unless(open, matches);
      return matches;
    });

    const inner = { ...exits, breaks: entries.includes(null) ? [] : [open] };
    run.path = NEVER;
    for (const [at, { consequent }] of node.cases.entries()) {
      run.path = bdd.or(run.path, entries[at] ?? open);
      // A variable belongs to its case, since an input that enters at a later case lacks it.
      const own = scope.child(namesDeclaredBy(consequent, "let", "const"));
      for (const statement of consequent) this.#execute(statement, own, inner);
    }
    run.path = bdd.any([run.path, ...inner.breaks]);
  }

  /** Runs the body of a loop once. The inputs that break are added to `exits`. */
  #iterate(body: StatementNode, scope: GuardedScope, exits: Omit<Exits, "continues">): void {
    const { run } = this.#expressions;
    const continues: Bdd[] = [];
    this.#execute(body, scope, { ...exits, continues });
    run.path = run.bdd.any([run.path, ...continues]);
  }

  #forOf(node: Of<"ForOfStatement">, outer: GuardedScope, { results }: Exits): void {
    const { run } = this.#expressions;
    const { left, right, body } = node;
    if (left.type !== "VariableDeclaration")
      return giveUp("it loops with a variable that it does not declare");
    const names = namesDeclaredBy([left], "let", "const");
    const iterable = this.#expressions.evaluate(right, outer.child(names));
    const breaks: Bdd[] = [];
    whileIterating(run, iterable, () => {
      for (const [guard, { value }] of entriesInOrder(run, spreadOf(run, asOneList(run, iterable))))
        this.#branch(guard, () => {
          const scope = outer.child(names);
          this.bind(left.declarations[0]!.id, value, scope, bindingOf(left));
          this.#iterate(body, scope, { results, breaks });
        });
    });
    run.path = run.bdd.any([run.path, ...breaks]);
  }

  #loop(node: Of<"WhileStatement" | "ForStatement">, outer: GuardedScope, exits: Exits): void {
    const expressions = this.#expressions;
    const { run } = expressions;
    const { init = null, update = null } = node.type === "ForStatement" ? node : {};
    let scope = outer.child(namesDeclaredBy(init ? [init] : [], "let", "const"));
    if (init?.type === "VariableDeclaration") this.#execute(init, scope, exits);
    else if (init !== null) expressions.evaluate(init, scope);

    const breaks: Bdd[] = [];
    for (let count = 0; run.isPossible(ALWAYS); count++) {
      if (count === MAX_ITERATIONS) giveUp("it has a loop that may not end");
      scope = scope.copy(run);
      if (count > 0 && update !== null) expressions.evaluate(update, scope);
      const goesOn =
        node.test === null ? ALWAYS : run.where(expressions.evaluate(node.test, scope));
      breaks.push(run.bdd.unless(run.path, goesOn));
      run.path = run.bdd.and(run.path, goesOn);
      this.#iterate(node.body, scope, { results: exits.results, breaks });
    }
    run.path = run.bdd.any(breaks);
  }
}

const bindingOf = ({ kind }: Declaration): Binding =>
  kind === "const" || kind === "let" ? kind : giveUp(`it declares a variable with ${kind}`);
