/**
 * Compiles the source files that hosts import into functions, which each simulated process calls to
 * get its own instance of the module. Compiled code and resolved imports are cached across all
 * runs.
 */
import { dirname, extname } from "node:path";
import { pathToFileURL } from "node:url";
import { compileFunction } from "node:vm";
import { cached } from "../../base/collections.ts";
import { announceScript } from "../../base/host/locate.ts";
import { shownPath } from "../../base/host/paths.ts";
import { type Frame, lineMappers } from "../../base/host/stack.ts";
import { orNull } from "../../base/values.ts";
import type { Incarnation } from "../kernel/interfaces.ts";
import { adaptedExportsOf } from "./adapted-packages.ts";
import { ADDON_ERROR_CODE, Unloadable } from "./load-error.ts";
import { outsideSimulation } from "./outside.ts";
import { createLineMapper, emitWithProjectCompiler } from "./project-compiler.ts";
import { hintPrototypes } from "./prototypes.ts";
import { type Condition, packageOf, readRealText, resolveFile } from "./resolve.ts";
import { expandKey, rewriteBcryptjs } from "./bcryptjs.ts";
import { adaptPrismaRuntime, isPrismaRuntime } from "./prisma.ts";
import { moduleSyntaxError, transform, TYPESCRIPT } from "./transform.ts";
import { isUndiciTimers, withWatchedTimers } from "./undici/timers.ts";
import {
  IMPORT_FUNCTION_NAME,
  redirectDynamicImports,
  redirectHiddenImports,
  compilesAsFunctionBody,
} from "./dynamic-import.ts";

/**
 * A compiled module. Given a simulated process's own `process`, `global` and so on
 * (`SCOPE_PARAMETERS`), it returns the function that runs the module in that process.
 */
type Factory = (...scope: unknown[]) => Function;

export type Compiled =
  /** JSON, or a file whose exports the simulator supplies. */
  | { readonly format: "value"; readonly create: (incarnation: Incarnation) => unknown }
  | { readonly format: "commonjs"; readonly factory: Factory }
  | {
      readonly format: "module";
      readonly factory: Factory;
      readonly hasAwait: boolean;
      readonly stars: readonly string[];
      /**
       * Whether this is a TypeScript file that `tsc` may compile to CommonJS. Such a *hybrid* file
       * can use `require`, `module` and `__dirname` as well as `import`.
       */
      readonly isHybrid: boolean;
    };

/**
 * The globals that each simulated process replaces in its modules. They are parameters of an outer
 * function, so that a module can still declare variables with these names.
 */
const SCOPE_PARAMETERS = ["process", "global", "globalThis", IMPORT_FUNCTION_NAME];
/** Finds uses of per-host globals. `meta` counts, since `import.meta.env` becomes `process.env`. */
const MENTIONS_GLOBALS = /\b(?:process|global|globalThis|meta)\b/;
const COMMONJS_PARAMETERS = "exports, require, module, __filename, __dirname";
const MODULE_PARAMETERS = `jitiImport, $module, ${COMMONJS_PARAMETERS}`;
const SCRIPT = /^(?:\.[cm]?[jt]s|\.[jt]sx|)$/;

/** Caches resolved imports by folder. Failures are left out, since they name the importing file. */
const resolvedInFolder = new Map<string, string>();

/** A real source file. `Source.of` returns one shared instance for each path. */
export class Source {
  static readonly of = cached((file: string) => new Source(file));

  readonly file: string;
  readonly folder: string;
  readonly #resolved: Record<Condition, Map<string, Source | Unloadable>> = {
    import: new Map(),
    require: new Map(),
  };
  #compiled: Compiled | Unloadable | undefined;
  #root: string | undefined;
  #namesGlobals: boolean | undefined;

  private constructor(file: string) {
    this.file = file;
    this.folder = dirname(file);
  }

  get compiled(): Compiled | Unloadable {
    return (this.#compiled ??= outsideSimulation(() => compile(this.file)));
  }

  /**
   * The root folder of the file's package. Read `compiled` first: it reports a malformed
   * `package.json` properly, whereas this getter would throw.
   */
  get root(): string {
    return (this.#root ??= outsideSimulation(() => packageOf(this.file).root));
  }

  /** Whether the code may refer to `process` or to the global object. */
  get mentionsGlobals(): boolean {
    return (this.#namesGlobals ??= outsideSimulation(() =>
      MENTIONS_GLOBALS.test(readRealText(this.file)),
    ));
  }

  /**
   * Whether the file's text seems to assign to the variable, as in `name = 1` or `for (name in x)`.
   */
  readonly mayAssign = cached((name: string): boolean => {
    const text = outsideSimulation(() => orNull(() => readRealText(this.file))) ?? "";
    return text.match(/(?<![\w$.])[\w$]+(?=\s*=[^=>]|\s+(?:in|of)\b)/g)?.includes(name) === true;
  });

  resolve(specifier: string, condition: Condition): Source | Unloadable {
    return this.#resolved[condition].getOrInsertComputed(specifier, () => {
      const key = [this.folder, extname(this.file), condition, specifier].join("\0");
      const found =
        resolvedInFolder.get(key) ??
        outsideSimulation(() => resolveFile(specifier, this.file, condition));
      if (found instanceof Unloadable) return found;
      resolvedInFolder.set(key, found);
      return Source.of(found);
    });
  }

  /** Finds the line that imports `specifier`, for errors: a static import is in no stack trace. */
  locationOfImport(specifier: string): Frame {
    const lines = outsideSimulation(() => readRealText(this.file)).split("\n");
    const index = lines.findIndex((line) => line.split(/["']/).includes(specifier));
    return { file: this.file, line: Math.max(index, 0) + 1 };
  }
}

/** @param adapt wraps the function of the CommonJS module. */
const compileAdapted = (
  file: string,
  text: string,
  adapt: (run: Function) => Function,
): Compiled | Unloadable => {
  const script = compileCommonJs(file, text);
  if (script instanceof Unloadable || script.format !== "commonjs") return script;
  return { ...script, factory: (...scope) => adapt(script.factory(...scope)) };
};

const compilePrismaRuntime = (file: string, text: string): Compiled | Unloadable => {
  // Prisma ships each runtime in both formats, so only the CommonJS one needs to be adapted.
  if (file.endsWith(".mjs"))
    return compileCommonJs(file, 'module.exports = require(__filename.replace(/mjs$/, "js"))');
  return compileAdapted(file, text, adaptPrismaRuntime);
};

const compileBcryptjs = (file: string, text: string, isModule: boolean): Compiled | Unloadable => {
  const compiled = isModule ? compileModule(file, text, false) : compileCommonJs(file, text);
  if (compiled instanceof Unloadable || compiled.format === "value") return compiled;
  const factory: Factory = (process, global, _, ...rest) =>
    compiled.factory(process, global, { __proto__: global, expandKey }, ...rest);
  return { ...compiled, factory };
};

const compile = (file: string): Compiled | Unloadable => {
  const create = adaptedExportsOf(file);
  if (create !== null) return { format: "value", create };

  const extension = extname(file);
  if (extension === ".node")
    return new Unloadable(`native add-ons are not simulated: ${shownPath(file)}`, ADDON_ERROR_CODE);

  try {
    const text = readRealText(file);
    const { type } = packageOf(file);
    if (extension === ".json") return compileJson(file, text);
    if (isPrismaRuntime(file, text)) return compilePrismaRuntime(file, text);
    if (isUndiciTimers(file)) return compileAdapted(file, text, withWatchedTimers);

    const isModule = /\.m[jt]s$/.test(file) || (type === "module" && !/\.c[jt]s$/.test(file));
    const bcryptjs = rewriteBcryptjs(file, text);
    if (bcryptjs !== null) return compileBcryptjs(file, bcryptjs, isModule);
    if (TYPESCRIPT.test(file)) return compileTypeScript(file, text, !isModule);
    if (isModule && SCRIPT.test(extension)) return compileModule(file, text, false);

    const script = compileCommonJs(file, text);
    // As in Node, a file of undeclared format that fails to compile as CommonJS is tried as an ES
    // module.
    const isAmbiguous = extension === ".js" && type === undefined;
    return script instanceof Unloadable && isAmbiguous ? compileModule(file, text, false) : script;
  } catch (error) {
    const { message, code = null } = error as NodeJS.ErrnoException;
    return new Unloadable(`Cannot load ${shownPath(file)}: ${message}`, code);
  }
};

const compileJson = (file: string, text: string): Compiled | Unloadable => {
  try {
    JSON.parse(text);
    // V8 evaluates an object literal faster than it parses JSON. The two differ only for the key
    // `__proto__`, which could also be spelled with Unicode escapes.
    const parse = /__proto__|\\u/.test(text)
      ? () => JSON.parse(text)
      : (compileFunction(`return (${text})`) as () => unknown);
    return { format: "value", create: parse };
  } catch (error) {
    const { message } = error as Error;
    const position = Number(/position (\d+)/.exec(message)?.[1] ?? 0);
    const line = text.slice(0, position).split("\n").length;
    return moduleSyntaxError(file, line, message.split("\n")[0]!);
  }
};

const compileTypeScript = (
  file: string,
  text: string,
  isHybrid: boolean,
): Compiled | Unloadable => {
  const emitted = emitWithProjectCompiler(file);
  if (emitted === null) return compileModule(file, text, isHybrid, true);

  lineMappers.set(scriptNameOf(file), createLineMapper(emitted));
  const script = compileCommonJs(file, emitted.code, scriptNameOf(file));
  return script instanceof Unloadable ? compileModule(file, emitted.code, isHybrid) : script;
};

/**
 * The name of a transformed file in stack traces. A test runner may have imported the same file,
 * and the suffix keeps it from applying its own source map to this copy.
 */
const scriptNameOf = (file: string): string => `${pathToFileURL(file).href}?simulated`;

const compileCommonJs = (file: string, text: string, name = file): Compiled | Unloadable => {
  const body = redirectHiddenImports(redirectDynamicImports(text.replace(/^#!.*/, "")));
  const factory = compileFactory(file, `function (${COMMONJS_PARAMETERS})`, body, name);
  return factory instanceof Unloadable ? factory : { format: "commonjs", factory };
};

const compileModule = (
  file: string,
  text: string,
  isHybrid: boolean,
  isTypeScript = false,
): Compiled | Unloadable => {
  const transformed = transform(file, text, isTypeScript);
  if (transformed instanceof Unloadable) return transformed;
  const { code, hasAwait, stars } = transformed;

  const head = `${hasAwait ? "async " : ""}function* (${MODULE_PARAMETERS})`;
  const factory = compileFactory(file, head, code, scriptNameOf(file));
  if (factory instanceof Unloadable) return factory;
  return { format: "module", factory, hasAwait, stars, isHybrid };
};

/**
 * Compiles a module's code as a function with the given head and body. The function is put in
 * parentheses, which makes V8 compile it eagerly instead of parsing it twice.
 * @param filename the file name that stack traces show.
 */
const compileFactory = (
  file: string,
  head: string,
  body: string,
  filename = file,
): Factory | Unloadable => {
  try {
    const code = hintPrototypes(`return (${head} {\n${body}\n})`, compilesAsFunctionBody);
    const factory = compileFunction(code, SCOPE_PARAMETERS, { filename, lineOffset: -1 });
    announceScript(factory, filename, code);
    return factory as Factory;
  } catch (error) {
    const { stack = "", message } = error as Error;
    const line = Number(/^.*:(\d+)\n/.exec(stack)?.[1] ?? 1);
    return moduleSyntaxError(file, Math.min(line, body.trimEnd().split("\n").length), message);
  }
};
