/**
 * Loads the MODEL argument: the name of a catalogue model, the path of a module that exports a model,
 * or one export of a module, as in `lock.ts#large`.
 */
import { existsSync, readFileSync } from "node:fs";
import { dirname, relative, resolve } from "node:path";
import type { Model } from "../../../models/language/protocol.ts";
import { SCHEMA_IMPORT } from "../../../models/language/schema-tree.ts";
import { asModelRefusal, refusingModel, UsageError } from "../../base/errors.ts";
import { exportReference, splitReference } from "../../base/export-reference.ts";
import { encodingOf } from "../../base/host/encoding.ts";
import { loadedFrom } from "../../base/host/locate-model.ts";
import {
  implFiles,
  isFile,
  isFolder,
  moduleFile,
  readManifest,
  shownPath,
} from "../../base/host/paths.ts";
import { throwLocation } from "../../base/host/stack.ts";
import { watchLoading } from "../../base/host/watchdog/stuck-calls.ts";
import { unknownName } from "../../base/names.ts";
import { commandLine, listed } from "../../base/text.ts";
import { noteLoaded } from "../modules/reads.ts";
import { keepListening } from "../process/interrupt.ts";
import { catalogueNames, modelNamed, prebuiltEntries } from "./catalogue.ts";

export interface Loaded {
  readonly model: Model;
  /**
   * The model's path relative to the current folder, with `#NAME` unless it is the default export;
   * null for a catalogue model.
   */
  readonly module: string | null;
  /** The file's other exported models or worlds, unless the user has chosen one by name. */
  readonly others?: readonly string[];
}

export const loadModel = async (name: string): Promise<Loaded> => {
  if (isPath(name)) return loadModelFile(name);
  const model = await modelNamed(name);
  if (model !== null) return { model, module: null };

  const file = withModuleExtension(name);
  const famous = (await import("./famous-bugs.ts")).famousBugAsModelText(name);
  if (famous !== null && file === null) throw new UsageError(famous);

  const list = (): string => commandLine("list");
  const names = await catalogueNames();
  const meant = (await import("./topics.ts")).modelsMeant(name, names);
  const unknown = unknownName("model", name, names, { list, meant });
  const hint = file === null ? "" : `: did you mean ${file}?`;
  throw new UsageError(`${unknown}; a path must contain "/" or end in .ts or .js${hint}`);
};

/** Adds `.ts` or `.js` to a path if such a file exists; otherwise returns null. */
export const withModuleExtension = (name: string): string | null =>
  [".ts", ".js"].map((extension) => name + extension).find((path) => existsSync(path)) ?? null;

export const isModule = (name: string): boolean => /\.[cm]?[jt]sx?$/.test(name);
export const isPath = (name: string): boolean =>
  /[\\/]/.test(name) || isModule(splitReference(name).file);

/** Whether an argument names a folder. `raft` means the catalogue's model, and `./raft` the folder. */
export const isFolderOperand = async (name: string): Promise<boolean> =>
  isFolder(name) && (isPath(name) || !(await catalogueNames()).includes(name));

const loadModelFile = async (reference: string): Promise<Loaded> => {
  const { file: path, exported } = splitReference(reference);
  // The validators are imported concurrently with the user's module, to save time.
  const [exports] = await Promise.all([importModelModule(path), importValidators()]);
  const names = await modelExportsOf(exports);
  const chosen = path === reference && names.length === 1 ? names[0]! : exported;
  const loaded = await modelIn(exports, path, chosen);
  if (loaded !== null)
    return path === reference ? withOthers(loaded, exports, loaded.model, hasScenarios) : loaded;

  if (path !== reference)
    throw new UsageError(unknownName("exported model", exported, names, { of: path }));
  if (names.length > 0) {
    const choices = names.map((name) => exportReference(path, name));
    throw new UsageError(`${path} exports several models; name ${listed(choices, "or")}`);
  }

  const { worldsIn } = await import("./exported-worlds.ts");
  if (worldsIn(exports).size > 0)
    throw new UsageError(
      `${path} exports a world, not a model; try: ${commandLine("simulate", path)}`,
    );
  throw asModelRefusal(
    new UsageError(`${path} exports no model: write export default model({ ... })`),
  );
};

/** A model without scenarios is only a base for variants, or the specification of a refinement. */
export const hasScenarios = (value: unknown): boolean =>
  "vocabulary" in Object(value) && Object.keys(Object(Object(value).scenarios)).length > 0;

/** Adds the names of the exports besides `chosen` that the command could have run instead. */
export const withOthers = <T extends object>(
  loaded: T,
  exports: unknown,
  chosen: unknown,
  isCandidate: (value: unknown) => boolean,
): T & Pick<Loaded, "others"> => {
  const others = Object.entries(Object(exports)).flatMap(([name, value]) =>
    value !== chosen && isCandidate(value) ? name : [],
  );
  return others.length === 0 ? loaded : { ...loaded, others };
};

/** Like `importUserModule`, but an error in the module's own code counts as a refusal of the model. */
export const importModelModule = (path: string): Promise<unknown> =>
  importUserModule(path).catch((error: unknown) => {
    throw isFile(path) && isModule(path) ? asModelRefusal(error) : error;
  });

/** @throws UsageError for a named export, which generated code and pages do not import. */
export const assertDefaultExport = ({ module }: Loaded, command: string): void => {
  if (module !== null && splitReference(module).exported !== "default")
    throw new UsageError(`${module}: ${command} needs the model as the default export of a file`);
};

const importValidators = () =>
  Promise.all([
    import("../../model/validation/validate.ts"),
    import("../../model/validation/parts.ts"),
  ]);

/** Returns the names under which a module exports models, beginning with `default`. */
export const modelExportsOf = async (exports: unknown): Promise<readonly string[]> => {
  const [{ isModel }] = await importValidators();
  const names = new Set(["default", ...Object.keys(Object(exports))]);
  return [...names].filter((name) => isModel(exportOf(exports, name)));
};

export const exportOf = (exports: unknown, name: string): unknown =>
  name === "default" ? defaultExportOf(exports) : Object(exports)[name];

/** Validates and returns the model that a module exports under a name; null if it is not a model. */
export const modelIn = async (
  exports: unknown,
  path: string,
  exported = "default",
): Promise<Loaded | null> => {
  const model = exportOf(exports, exported);
  const [{ isModel }, { validateParts }] = await importValidators();
  if (!isModel(model)) return null;
  refusingModel(() => validateParts(model));
  loadedFrom.set(model, resolve(path));
  return { model, module: exportReference(relative("", resolve(path)), exported) };
};

export const defaultExportOf = (exports: unknown): unknown => Object(exports).default ?? exports;

/**
 * Imports a user's module, and returns its exports.
 * @throws UsageError with file, line and column if it cannot be loaded.
 */
export const importUserModule = async (path: string): Promise<unknown> => {
  const file = resolve(path);
  if (!existsSync(file)) throw new UsageError(`${path}: no such file`);
  if (!isFile(file)) throw new UsageError(`${path}: not a file`);
  if (!isModule(path))
    throw new UsageError(`${path} is not a module: its path must end in .ts or .js`);

  // Standard output is reserved for the report, so redirect modules' logging to standard error.
  console.log = console.error;
  console.info = console.error;
  console.debug = console.error;

  const { importModule } = await import("../modules/module-loader.ts");
  keepListening();
  try {
    const exports = await watchLoading(() => importModule(file));
    noteLoaded();
    return exports;
  } catch (error) {
    throw new UsageError(await loadFailure(error, path));
  }
};

/**
 * Formats a load error as `FILE:LINE:COLUMN: message`, where the position is that of the faulty
 * code and not of the loader.
 */
const loadFailure = async (error: unknown, path: string): Promise<string> => {
  if (!Error.isError(error)) return `${path}: throws ${String(error)} while loading`;
  // The module loader puts the position of a syntax error on the line after its message.
  const syntaxError = /^ParseError: ([^]*?)\s*\n\s*(.+:\d+:\d+)/.exec(error.message);
  if (syntaxError !== null) return syntaxErrorText(syntaxError[2]!, syntaxError[1]!.trim());

  // Imported lazily: it loads the model language, which would dominate the run time of `list`.
  const { explainedMessage } = await import("../../model/apply.ts");
  const [line = ""] = explainedMessage(error).split("\n");
  const message = suggestModule(line);
  const place = throwLocation(error) ?? path;
  const remedy = SCHEMA_LIBRARY.test(message) ? `; if it is for a schema, ${SCHEMA_IMPORT}` : "";
  return `${place}: ${error.name === "Error" ? "" : `${error.name}: `}${message}${remedy}`;
};

const SCHEMA_LIBRARY = /^Cannot find module '(?:@effect\/schema|effect)[/']/;

/**
 * Formats a syntax error. Compilers assume UTF-8 and give misleading errors for other encodings, so
 * these are detected and named.
 */
const syntaxErrorText = (place: string, message: string): string => {
  const [, file = place, rest = ""] = /^(.*?)((?::\d+)+)$/.exec(place) ?? [];
  const encoding = existsSync(file) ? encodingOf(readFileSync(file)) : "utf-8";
  return encoding === "utf-8"
    ? `${shownPath(file)}${rest}: ${message}`
    : `${shownPath(file)}: encoded in ${encoding.toUpperCase()}; save it as UTF-8`;
};

/**
 * Replaces the error "Cannot find module 'strategos/x'" by one that suggests existing modules.
 * @param message the loader's error. In place of `strategos`, it has the path of the package's
 * entry file.
 */
const suggestModule = (message: string): string => {
  const named = message.replace(moduleFile("checks/index"), "strategos");
  const [, specifier] = /^Cannot find module '(strategos\/[^']*)'/.exec(named) ?? [];
  if (specifier === undefined) return message;

  const isImpl = (name: string) => name.startsWith("strategos/impl");
  const known = packageModules().filter((name) => isImpl(name) === isImpl(specifier));
  return unknownName("module", specifier, known);
};

const packageModules = (): readonly string[] => {
  const { name, exports } = readManifest();
  const models = (prebuiltEntries() ?? []).map((model) => `${name}/models/${model.name}`);
  const others = Object.keys(exports).filter((path) => !/json|schemas|\*/.test(path));
  const cores = Object.keys(implFiles()).filter((path) => path.split("/").length === 3);
  return [...others.map((path) => path.replace(".", name)), ...models, ...cores];
};

/**
 * Finds the module that a saved trace names. Its path is relative to the trace file or, if the
 * trace was written to standard output and redirected, to the current folder.
 * @throws UsageError if the module is in neither place.
 */
export const recordedModule = (file: string, module: string, what: "model" | "world"): string => {
  const found = [resolve(dirname(file), module), resolve(module)].find((path) =>
    existsSync(splitReference(path).file),
  );
  if (found !== undefined) return found;
  throw new UsageError(`${file}: cannot find its ${what} ${module}; name it with --model`);
};
