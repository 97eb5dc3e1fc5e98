/** `node:module` for one life. */
import { builtinModules, isBuiltin } from "node:module";

/** What built-ins need of the registry of their life. */
export interface Loader {
  readonly cache: object;
  readonly builtin: (name: string) => unknown;
  readonly createRequire: (path: string | URL) => unknown;
  readonly isInPackage: (path: string) => boolean;
}

export const moduleBuiltin = (loader: Loader): object => {
  const facade = {
    _cache: loader.cache,
    builtinModules: [...builtinModules],
    createRequire: (path: string | URL) => loader.createRequire(path),
    enableCompileCache: () => ({ status: 0 }),
    findSourceMap: () => undefined,
    isBuiltin,
  };
  return Object.assign(facade, { Module: facade });
};
