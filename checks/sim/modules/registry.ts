/**
 * The module loader behind `host.import`. Each simulated process has its own registry of module
 * instances, so hosts share no module state, and a restart begins afresh. Within a process,
 * `require` and `import` share the instances. Only compiled code (`source.ts`) is shared between
 * processes and runs.
 */
import { join, sep } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { shownPath } from "../../base/host/paths.ts";
import { orNull } from "../../base/values.ts";
import { withReplacementAdvice } from "../builtins/refusing.ts";
import { readableFolders } from "../disk/real-files.ts";
import type { Incarnation } from "../kernel/interfaces.ts";
import { compileAddon } from "./declared-addons.ts";
import { builtinName, createBuiltin, namespaceOf } from "./builtins.ts";
import { decorate, guessDesignType } from "./class-plugin.ts";
import { withScopedFunction } from "./dynamic-import.ts";
import { EsModule, type Importable, syntheticModule } from "./es-module.ts";
import { createGlobal, newGlobals } from "./globals.ts";
import {
  ADDON_ERROR_CODE,
  createLoadError,
  loadErrorCount,
  tryReportLoadError,
  Unloadable,
} from "./load-error.ts";
import type { Namespace } from "./namespace.ts";
import type { FilenameResolver, Loader } from "./node-module.ts";
import { processOf } from "./process.ts";
import { applyReplacement, type ImportTarget, type VirtualModule } from "./replacements.ts";
import type { Condition } from "./resolve.ts";
import { type Compiled, Source } from "./source.ts";
import { TYPESCRIPT } from "./transform.ts";

type CompiledModule = Extract<Compiled, { format: "module" }>;

type Scope = readonly [process: unknown, global: unknown, globalThis: unknown];

/**
 * Creates the `module.parent` of CommonJS modules that no other CommonJS module has required.
 * Without a parent, a module may assume that it is the main program.
 */
const createPlaceholderParent = (): object => ({
  id: ".",
  filename: null,
  children: [],
  paths: [],
});

class Registry implements Loader {
  /**
   * The host's `require.cache`, keyed by file path. A module deleted from it is evaluated again.
   */
  readonly cache: Record<string, { readonly exports: unknown }> = Object.create(null);
  resolveHook: FilenameResolver | null = null;
  /** The file that runs as the main module, as with `node FILE`; null if there is none. */
  main: Source | null = null;
  readonly #incarnation: Incarnation;
  /**
   * The values of `process`, `global` and `globalThis`; null until a module mentions one of them.
   */
  #scope: Scope | null = null;
  /** The value of `require.main`. */
  #mainModule: object | undefined;
  readonly #builtins = new Map<string, unknown>();
  readonly #virtualExports = new Map<VirtualModule, unknown>();
  readonly #imported = new Map<ImportTarget, Importable>();
  /**
   * Caches the CommonJS modules imported by TypeScript files that `tsc` may compile to CommonJS.
   * There, the default import of a module marked `__esModule` is `exports.default`, while Node's
   * `import` gives all of `exports`. So these imports cannot share `#imported`.
   */
  readonly #importedByHybrids = new Map<ImportTarget, Importable>();

  constructor(incarnation: Incarnation) {
    this.#incarnation = incarnation;
    incarnation.handleUncaught ??= (error: unknown) => tryReportLoadError(incarnation, error);
    incarnation.addAdvice = (message) =>
      withReplacementAdvice(message, (file) => this.has(file) && file !== this.main?.file);
    incarnation.run.onEnd.push(() => this.#deleteImplicitGlobals());
  }

  /**
   * At the end of a run, deletes the globals that non-strict code created by assigning to an
   * undeclared variable. Such a variable lands on the real global object, so all hosts have shared
   * it. The verdict therefore states the assumption that the variable keeps no state.
   */
  #deleteImplicitGlobals(): void {
    const files = Object.keys(this.cache);
    for (const name of files.length > 0 ? newGlobals() : []) {
      const file = files.find((candidate) => Source.of(candidate).mayAssign(name));
      if (file === undefined || !Reflect.deleteProperty(globalThis, name)) continue;
      this.#incarnation.run.assume({ kind: "undeclared-variable", name, file: shownPath(file) });
    }
  }

  has(file: string): boolean {
    return file in this.cache || this.#imported.has(Source.of(file));
  }

  /** Implements `import()`. */
  async import(specifier: string, from: Source, isHybrid = false): Promise<Namespace> {
    const module = this.#link(this.#resolve(specifier, from, "import"), isHybrid);
    // Wait a microtask, so that the importing module finishes first. It also lets each module that
    // was compiled to an async generator reach the `yield` between linking its imports and its
    // body.
    await Promise.resolve();
    await module.evaluate();
    return module.namespace;
  }

  builtin(name: string): unknown {
    return this.#builtins.getOrInsertComputed(name, () =>
      createBuiltin(name, this.#incarnation, this),
    );
  }

  getBuiltinModule(specifier: string): unknown {
    const name = builtinName(specifier);
    return name === null ? undefined : this.#requireBuiltin(name);
  }

  createRequire(path: string | URL): (specifier: string) => unknown {
    const file = String(path).startsWith("file:") ? fileURLToPath(path) : String(path);
    return this.#requireFor(Source.of(file.endsWith(sep) ? join(file, "index.js") : file));
  }

  readonly resolveFilename: FilenameResolver = (specifier, { filename }) => {
    if (builtinName(specifier) !== null) return specifier;
    const target = Source.of(filename).resolve(specifier, "require");
    if (target instanceof Unloadable) throw createLoadError(this.#incarnation, target);
    return target.file;
  };

  #scopeOf({ mentionsGlobals: namesGlobals }: Source): Scope {
    return namesGlobals ? (this.#scope ??= this.#createScope()) : [null, null, null];
  }

  #createScope(): Scope {
    const global = createGlobal(this.#incarnation);
    const process = processWithLoaderOf(this.#incarnation);
    // Code uses `process` without importing it, so its replaced members are put in place now.
    const replaced = applyReplacement(this.#incarnation, "process", "process", null);
    if (replaced !== null && !(replaced instanceof Source)) this.#require(replaced, null);
    return [process, global, global];
  }

  #requireBuiltin(name: string): unknown {
    return this.#require(applyReplacement(this.#incarnation, name, name, null) ?? name, null);
  }

  #requireFor(from: Source): (specifier: string) => unknown {
    const require = (specifier: string): unknown =>
      this.#require(this.#resolve(specifier, from, "require"), from);
    require.resolve = (specifier: string, options?: { readonly paths?: string[] }): string => {
      const bases = options?.paths?.map((folder) => Source.of(join(folder, "index.js"))) ?? [];
      const base = bases.find(
        (candidate) => candidate.resolve(specifier, "require") instanceof Source,
      );
      const target = this.#resolve(specifier, base ?? bases[0] ?? from, "require");
      return target instanceof Source ? target.file : specifier;
    };
    require.cache = this.cache;
    require.extensions = {};
    require.main = this.#mainModule;
    return require;
  }

  #tryResolve(specifier: string, from: Source, condition: Condition): ImportTarget | Unloadable {
    let original = builtinName(specifier) ?? from.resolve(specifier, condition);
    const { resolveHook } = this;
    if (resolveHook !== null && (condition === "require" || TYPESCRIPT.test(from.file))) {
      const parent = { filename: from.file, paths: [] };
      const hooked = orNull(() => resolveHook(specifier, parent));
      // An alias often leads to the build's output. A TypeScript file keeps importing the sources.
      const prefersSources = TYPESCRIPT.test(from.file) && original instanceof Source;
      if (hooked !== null && !prefersSources) original = builtinName(hooked) ?? Source.of(hooked);
    }
    return applyReplacement(this.#incarnation, specifier, original, from) ?? original;
  }

  #resolve(specifier: string, from: Source, condition: Condition): ImportTarget {
    const target = this.#tryResolve(specifier, from, condition);
    if (target instanceof Unloadable) throw createLoadError(this.#incarnation, target);
    return target;
  }

  #compile(source: Source): Compiled {
    let { compiled } = source;
    if (compiled instanceof Unloadable && compiled.code === ADDON_ERROR_CODE)
      compiled = compileAddon(this.#incarnation, source.file, compiled);
    if (compiled instanceof Unloadable) throw createLoadError(this.#incarnation, compiled);
    this.#incarnation.extension(readableFolders).add(source.root);
    return compiled;
  }

  /**
   * Implements `require` for a resolved file, or the name of a built-in module. As in Node, a
   * CommonJS module is cached before it runs, so that a cyclic `require` gets its partial exports,
   * and is removed from the cache if it throws.
   */
  #require(target: ImportTarget, from: Source | null): unknown {
    if (typeof target === "string") return this.builtin(target);
    if (!(target instanceof Source)) return this.#requireVirtual(target);
    const { file, folder } = target;
    const cached = this.cache[file];
    if (cached !== undefined) return cached.exports;

    const compiled = this.#compile(target);
    if (compiled.format === "module") return this.#requireModule(target);

    const require = this.#requireFor(target);
    const module = {
      id: file,
      filename: file,
      path: folder,
      paths: [],
      parent:
        (from && this.cache[from.file]) ?? this.#incarnation.extension(createPlaceholderParent),
      children: [],
      require,
      exports: compiled.format === "value" ? compiled.create(this.#incarnation) : {},
      loaded: false,
    };
    this.cache[file] = module;
    if (target === this.main) {
      this.#mainModule = Object.assign(module, { id: ".", parent: null });
      Object.assign(require, { main: module });
    }

    try {
      if (compiled.format === "commonjs") {
        const load = (specifier: unknown) => this.import(String(specifier), target);
        const run = compiled.factory(...this.#scopeOf(target), withScopedFunction(load));
        run.call(module.exports, module.exports, require, module, file, folder);
      }
      module.loaded = true;
    } finally {
      if (!module.loaded) delete this.cache[file];
    }
    return module.exports;
  }

  #requireVirtual(module: VirtualModule): unknown {
    return this.#virtualExports.getOrInsertComputed(module, () =>
      module.createExports(this.#incarnation, (name) => this.builtin(name)),
    );
  }

  #requireModule(source: Source): unknown {
    const module = this.#link(source, false) as EsModule;
    if (module.evaluate() !== null) {
      const problem = `${shownPath(source.file)} has a top-level await, so require cannot load it`;
      throw createLoadError(this.#incarnation, new Unloadable(problem, "ERR_REQUIRE_ASYNC_MODULE"));
    }
    const { namespace } = module;
    return "module.exports" in namespace ? namespace["module.exports"] : module.module.exports;
  }

  #link(target: ImportTarget, isHybrid: boolean): Importable {
    if (typeof target === "string") return this.#linkBuiltin(target);
    if (!(target instanceof Source))
      return this.#imported.getOrInsertComputed(target, () =>
        syntheticModule(() => this.#requireVirtual(target), true),
      );

    const compiled = this.#compile(target);
    const usesTypeScriptInterop =
      compiled.format === "commonjs" && (isHybrid || TYPESCRIPT.test(target.file));
    const imported = usesTypeScriptInterop ? this.#importedByHybrids : this.#imported;

    let module = imported.get(target);
    if (module === undefined && compiled.format === "module")
      module = this.#instantiate(target, compiled);
    module ??= syntheticModule(() => this.#require(target, null), usesTypeScriptInterop);
    imported.set(target, module);

    if (module instanceof EsModule) module.throwIfFailed();
    return module;
  }

  #linkBuiltin(name: string): Importable {
    return this.#imported.getOrInsertComputed(name, () => ({
      namespace: namespaceOf(name, this.builtin(name), this.#incarnation),
      evaluate: () => null,
    }));
  }

  #instantiate(source: Source, { factory, hasAwait, stars, isHybrid }: CompiledModule): EsModule {
    const module = new EsModule();
    this.#imported.set(source, module);

    const depend = (specifier: string): Namespace => {
      try {
        const target = this.#tryResolve(specifier, source, "import");
        if (target instanceof Unloadable)
          throw createLoadError(this.#incarnation, target, source.locationOfImport(specifier));
        return module.addDependency(this.#link(target, isHybrid), stars.includes(specifier));
      } catch (error) {
        module.fail(error);
        return module.namespace;
      }
    };

    const { file, folder } = source;
    const run = factory(...this.#scopeOf(source));
    const context = this.#contextOf(source, isHybrid);
    if (source === this.main && isHybrid)
      this.#mainModule = Object.assign(module.module, { filename: file, path: folder });
    const commonJs = isHybrid ? [this.#requireFor(source), module.module, file, folder] : [];
    module.link(run(depend, context, module.namespace, ...commonJs), hasAwait);
    return module;
  }

  /**
   * Creates the `$module` object, through which transformed code uses `import()` and `import.meta`.
   */
  #contextOf(source: Source, isHybrid: boolean): object {
    const { file: filename, folder: dirname } = source;
    const resolve = (specifier: string): string => {
      if (/^\.{0,2}\//.test(specifier)) return new URL(specifier, pathToFileURL(filename)).href;
      const target = this.#resolve(specifier, source, "import");
      if (target instanceof Source) return pathToFileURL(target.file).href;
      return typeof target === "string" ? `node:${target}` : specifier;
    };

    const main = source === this.main;
    let meta: object | undefined;
    return {
      decorate,
      designType: (read: () => unknown) => {
        const type = guessDesignType(read);
        if (type === null) this.#incarnation.run.assume({ kind: "guessed-metadata" });
        return type ?? Object;
      },
      resolve,
      import: (specifier: unknown) => this.import(String(specifier), source, isHybrid),
      get meta() {
        return (meta ??= {
          dirname,
          filename,
          ...(main && { main }),
          resolve,
          url: pathToFileURL(filename).href,
        });
      },
    };
  }
}

const createRegistry = (incarnation: Incarnation): Registry => new Registry(incarnation);

const addLoader = (incarnation: Incarnation): object =>
  Object.assign(processOf(incarnation), {
    getBuiltinModule: (specifier: string) =>
      incarnation.extension(createRegistry).getBuiltinModule(specifier),
  });

/** The `process` of a host, complete with `getBuiltinModule`, which needs the module registry. */
export const processWithLoaderOf = (incarnation: Incarnation): object =>
  incarnation.extension(addLoader);

/**
 * Implements `host.import`. If the module cannot be loaded, the search ends even if the host
 * catches the error: the world would otherwise pass without the code that it is meant to test.
 * @param from the file against which the specifier is resolved.
 */
export const importInto = async (
  incarnation: Incarnation,
  specifier: string,
  from: string,
): Promise<unknown> => {
  if (typeof specifier !== "string")
    incarnation.refuse(
      `host.import: expected the name of a package or a file, actual ${typeof specifier}`,
    );

  const since = loadErrorCount(incarnation);
  try {
    return await incarnation.extension(createRegistry).import(specifier, Source.of(from));
  } catch (error) {
    tryReportLoadError(incarnation, error, since);
    throw error;
  }
};

/** Runs a file, given by its real path, as the main module of a simulated process. */
export const runMain = (incarnation: Incarnation, file: string): Promise<unknown> => {
  incarnation.extension(createRegistry).main = Source.of(file);
  Reflect.get(processOf(incarnation), "argv")[1] = file;
  // Packages that load whole folders, such as @fastify/autoload, accept TypeScript only with this mark.
  if (/\.[cm]?tsx?$/.test(file))
    Reflect.set(processOf(incarnation), Symbol.for("ts-node.register.instance"), {});
  return importInto(incarnation, file, file);
};

/** Whether a simulated process has loaded the given file through its own module registry. */
export const hasLoaded = (incarnation: Incarnation, file: string): boolean =>
  incarnation.extension(createRegistry).has(file);
