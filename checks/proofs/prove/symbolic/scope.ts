/**
 * Lexical scopes for the symbolic interpreter. A name is looked up in the enclosing blocks, then in
 * the real closure of the model's function, then among the globals. Only variables that the
 * interpreted code has declared can be assigned.
 */
import { globalScope } from "../../../base/host/host.ts";
import type { Execution } from "./execution.ts";
import { giveUp } from "../../../model/functions/syntax/unsupported.ts";

/**
 * The model's function (`owner`) whose source is being interpreted, and the real values of the
 * outer variables that it captures.
 */
export interface ScopeOrigin {
  readonly owner: object;
  readonly variables: ReadonlyMap<string, unknown>;
}

/** The value of a variable between the start of its block and its declaration. */
export const UNINITIALISED = Symbol("uninitialised");

export class Scope {
  /** The model's function whose source contains this scope, with the variables of its closure. */
  readonly origin: ScopeOrigin;
  readonly #execution: Execution;
  readonly #parent: Scope | null;
  readonly #visit: number;
  readonly #values = new Map<string, unknown>();
  #constants: readonly string[] = [];

  constructor(execution: Execution, outer: Scope | ScopeOrigin) {
    this.origin = outer instanceof Scope ? outer.origin : outer;
    this.#execution = execution;
    this.#parent = outer instanceof Scope ? outer : null;
    this.#visit = execution.visit;
  }

  child(): Scope {
    return new Scope(this.#execution, this);
  }

  /** The scope of the next iteration of a `for` loop, so that closures keep the old variables. */
  copy(): Scope {
    const next = new Scope(this.#execution, this.#parent ?? this.origin);
    for (const [name, value] of this.#values) next.declare(name, value);
    next.#constants = this.#constants;
    return next;
  }

  declare(name: string, value: unknown): void {
    this.#values.set(name, value);
  }

  /** Forbids assignments to some variables of this scope. */
  markConstant(names: readonly string[]): void {
    this.#constants = names;
  }

  hasOwn(name: string): boolean {
    return this.#values.has(name);
  }

  read(name: string): unknown {
    const scope = this.#declaring(name);
    if (scope !== null) {
      const value = scope.#values.get(name);
      return value === UNINITIALISED ? giveUp(`it reads ${name} before its declaration`) : value;
    }

    const { variables } = this.origin;
    if (variables.has(name)) return variables.get(name);
    if (name in globalScope) return Reflect.get(globalScope, name);
    return giveUp(`it reads ${name}, whose value cannot be found`);
  }

  write(name: string, value: unknown): void {
    const scope = this.#declaring(name);
    this.#execution.requireCurrent(scope === null ? undefined : scope.#visit);
    if (scope!.#constants.includes(name) || scope!.#values.get(name) === UNINITIALISED)
      giveUp(`it assigns to ${name}, which is constant or not yet declared`);
    scope!.declare(name, value);
  }

  #declaring(name: string): Scope | null {
    if (this.#values.has(name)) return this;
    return this.#parent === null ? null : this.#parent.#declaring(name);
  }
}
