/** The simulated `node:module`, through which packages create a `require` or hook into the loader. */
import { builtinModules, isBuiltin } from "node:module";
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

export const createNodeModule = ({ run }: Incarnation, loader: Loader): object => {
  const ignoreHook = (): void => run.assume({ kind: "ignored-hooks" });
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

  run.onEnd.push(() => {
    const { _load: currentLoad, prototype } = facade;
    if (currentLoad !== load || prototype.require !== require || "_compile" in prototype)
      ignoreHook();
  });
  return Object.assign(facade, { Module: facade });
};
