/** The simulated `node:module`, through which packages create a `require` or hook into the loader. */
import { builtinModules, isBuiltin } from "node:module";
import { callersOf, isOurs, scriptPath } from "../../base/host/stack.ts";
import type { Incarnation } from "../kernel/interfaces.ts";

/** The parts of a process's module registry that simulated built-ins such as `node:module` need. */
export interface Loader {
  readonly cache: object;
  readonly builtin: (name: string) => unknown;
  readonly createRequire: (path: string | URL) => HostRequire;
  /** Resolves a specifier as `require.resolve` does without a hook. */
  readonly resolveFilename: FilenameResolver;
  /** What a package such as module-alias has assigned to `Module._resolveFilename`. */
  resolveHook: FilenameResolver | null;
}

type HostRequire = (specifier: string) => unknown;

interface ParentModule {
  readonly filename: string;
}

export type FilenameResolver = (specifier: string, parent: ParentModule) => string;

/**
 * Matches the packages whose hooks do not change what a program does: tracing agents only observe,
 * and the simulator's loader does the work of compilers and of source maps by itself.
 */
const TOOL = new RegExp(
  "(?:^|/node_modules/)(?:(?:require|import)-in-the-middle|@opentelemetry|@sentry|@apm-js-collab|" +
    "dd-trace|newrelic|elastic-apm-node|ts-node|tsx|@swc-node|@babel/register|esbuild-register|" +
    "pirates|tsconfig-paths|(?:@cspotcode/)?source-map-support|v8-compile-cache)(?:/|$)",
);

/** Whether the innermost caller outside of the simulator is such a package. */
const isCalledByTool = (): boolean =>
  TOOL.test((callersOf(10) ?? []).map(scriptPath).find((file) => !isOurs(file)) ?? "");

export const createNodeModule = ({ run }: Incarnation, loader: Loader): object => {
  const ignoreHook = (specifier?: unknown): void => {
    const isOfTool = TOOL.test(String(specifier)) || isCalledByTool();
    run.assume({ kind: isOfTool ? "ignored-tool-hooks" : "ignored-hooks" });
  };
  const load = (specifier: string, { filename }: ParentModule): unknown =>
    loader.createRequire(filename)(specifier);
  function require(this: ParentModule, specifier: string): unknown {
    return load(specifier, this);
  }

  const facade = {
    _cache: loader.cache,
    _load: load,
    get _resolveFilename() {
      return loader.resolveHook ?? loader.resolveFilename;
    },
    set _resolveFilename(hook) {
      loader.resolveHook = hook;
    },
    builtinModules: [...builtinModules],
    createRequire: (path: string | URL) => loader.createRequire(path),
    enableCompileCache: () => ({ status: 0 }),
    findSourceMap: () => undefined,
    flushCompileCache: () => {},
    getCompileCacheDir: () => undefined,
    isBuiltin,
    prototype: { require },
    register: ignoreHook,
    registerHooks: () => {
      ignoreHook();
      return { deregister: () => {} };
    },
    setSourceMapsSupport: () => {},
    syncBuiltinESMExports: ignoreHook,
  };

  const hookable = [
    [facade, "_load"],
    [facade.prototype, "require"],
    [facade.prototype, "_compile"],
  ] as const;
  for (const [target, key] of hookable) {
    onAssignment(target, key, ignoreHook);
    // A hook that `Object.defineProperty` installs replaces the setter, and has no known author.
    run.onEnd.push(() => {
      if (Object.getOwnPropertyDescriptor(target, key)?.value !== undefined) ignoreHook();
    });
  }
  return Object.assign(facade, { Module: facade });
};

/** Calls `listener` whenever a property is assigned, while the assigning code is on the stack. */
const onAssignment = (target: object, key: string, listener: () => void): void => {
  let value: unknown = Reflect.get(target, key);
  Object.defineProperty(target, key, {
    get: () => value,
    set: (assigned: unknown) => {
      value = assigned;
      listener();
    },
    enumerable: key in target,
    configurable: true,
  });
};
