/** Lexical scopes of guarded values. A name that none declares is one of the real closure, or a global. */
import { globalScope } from "../../../base/host/host.ts";
import { giveUp } from "../../../model/functions/syntax/unsupported.ts";
import type { GuardedRun } from "./run.ts";
import { type Creation, type Guarded, lift } from "./values.ts";

interface Variable {
  value: Guarded;
  /** Null for a constant. */
  readonly creation: Creation | null;
}

export class GuardedScope {
  /** The function of the model whose text has this scope. */
  readonly owner: object;
  readonly #closure: ReadonlyMap<string, unknown>;
  readonly #parent: GuardedScope | null;
  /** A variable is null between the start of its block and its declaration. */
  readonly #variables = new Map<string, Variable | null>();

  constructor(
    owner: object,
    closure: ReadonlyMap<string, unknown>,
    parent: GuardedScope | null = null,
  ) {
    this.owner = owner;
    this.#closure = closure;
    this.#parent = parent;
  }

  /** @param names the variables that the new scope is going to declare. */
  child(names: readonly string[] = []): GuardedScope {
    const scope = new GuardedScope(this.owner, this.#closure, this);
    for (const name of names) scope.#variables.set(name, null);
    return scope;
  }

  /** The scope of the next iteration of a `for` loop, so that closures keep the old variables. */
  copy(run: GuardedRun): GuardedScope {
    const next = this.#parent!.child();
    for (const [name, variable] of this.#variables)
      next.declare(name, variable!.value, variable!.creation && run.create());
    return next;
  }

  declare(name: string, value: Guarded, creation: Creation | null): void {
    this.#variables.set(name, { value, creation });
  }

  read(name: string): Guarded {
    const variable = this.#find(name);
    if (variable !== undefined) return variable.value;
    if (this.#closure.has(name)) return lift(this.#closure.get(name));
    if (name in globalScope) return lift(Reflect.get(globalScope, name));
    return giveUp(`it reads ${name}, whose value cannot be found`);
  }

  write(run: GuardedRun, name: string, value: Guarded): void {
    const variable = this.#find(name);
    const when = run.mutate(variable?.creation ?? null);
    variable!.value = run.select(when, value, variable!.value);
  }

  #find(name: string): Variable | undefined {
    const variable = this.#variables.get(name);
    if (variable === null) return giveUp(`it uses ${name} before its declaration`);
    return variable ?? (this.#parent === null ? undefined : this.#parent.#find(name));
  }
}
