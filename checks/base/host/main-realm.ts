/**
 * Gives access to Node's main realm. Jest and Vitest's vm pools load this package into a `vm`
 * context, which has its own globals, a copy of `process` and an imitation of `node:module`.
 */
import { runInThisContext } from "node:vm";
import { moduleFile } from "./paths.ts";

/** The global object of Node's main realm, even if this package runs in a `vm` context. */
export const mainGlobal: typeof globalThis = runInThisContext("globalThis");

export const isInContext: boolean = mainGlobal.Object !== Object;

const CONTEXT = Symbol.for("strategos.context");

/**
 * Returns the global object of the realm in which the user's tests run, where a test runner keeps its
 * state. That is `globalThis`, except in a copy of this package that `requireInMainRealm` has loaded:
 * there it is the global object of the `vm` context that has last called that function.
 */
export const testGlobal = (): object =>
  (Reflect.get(globalThis, CONTEXT) as WeakRef<object> | undefined)?.deref() ?? globalThis;

/** Loads a second copy of a module such as `checks/sim`, with Node's own loader. */
export const requireInMainRealm = (name: string): unknown => {
  const file = moduleFile(name);
  Reflect.set(mainGlobal, CONTEXT, new WeakRef(globalThis));
  return mainGlobal.process.getBuiltinModule("node:module").createRequire(file)(file);
};
