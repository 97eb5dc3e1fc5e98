/**
 * Loads the argument MODEL: a name of the catalogue, or the path of a module whose default export
 * is a model.
 */
import { existsSync, readFileSync, statSync } from "node:fs";
import { relative, resolve } from "node:path";
import type { Model } from "../../../models/language/protocol.ts";
import { SCHEMA_IMPORT, UsageError } from "../../base/errors.ts";
import { commandLine } from "../../base/command-line.ts";
import { unknownName } from "../../base/names.ts";
import { shownPath } from "../../base/host/places.ts";
import { placeOfThrow } from "../../base/host/stack.ts";
import { namingModules } from "./own-modules.ts";
import { catalogueNames, modelNamed } from "./catalogue.ts";
import { encodingOf } from "./text-file.ts";

export interface Loaded {
  readonly model: Model;
  /** Path relative to the current folder; null for a model of the catalogue. */
  readonly module: string | null;
}

export const loadModel = async (name: string): Promise<Loaded> => {
  if (isPath(name)) return { model: await modelAt(name), module: relative("", resolve(name)) };
  const model = await modelNamed(name);
  if (model === null) {
    const famous = (await import("../famous-bugs.ts")).insteadOfFamousBug(name);
    if (famous !== null && fileOf(name) === null) throw new UsageError(famous);
    const list = (): string => commandLine("list");
    const unknown = unknownName("model", name, await catalogueNames(), { list });
    const file = fileOf(name);
    const hint = file === null ? "" : `: did you mean ${file}?`;
    throw new UsageError(`${unknown}; a path has a "/", or ends as .ts or .js does${hint}`);
  }
  return { model, module: null };
};

/** The existing file that a path without its extension may stand for; null if there is none. */
export const fileOf = (name: string): string | null =>
  [".ts", ".js"].map((end) => name + end).find((path) => existsSync(path)) ?? null;

export const isModule = (name: string): boolean => /\.[cm]?[jt]sx?$/.test(name);
export const isPath = (name: string): boolean => /[\\/]/.test(name) || isModule(name);

const modelAt = async (path: string): Promise<Model> => {
  const [exported, { isModel }, { validateParts }] = await Promise.all([
    defaultExportAt(path),
    import("../../model/validate.ts"),
    import("../../model/parts.ts"),
  ]);
  if (!isModel(exported))
    throw new UsageError(
      `${path} exports no model: its default export has to be what model({ ... }) gives back`,
    );
  validateParts(exported);
  return exported;
};

/**
 * Imports a user's module, and returns its default export. @throws UsageError that names file, line
 * and column if it cannot be loaded
 */
export const defaultExportAt = async (path: string): Promise<unknown> => {
  const file = resolve(path);
  if (!existsSync(file)) throw new UsageError(`${path}: no such file`);
  if (!statSync(file).isFile()) throw new UsageError(`${path}: not a file`);
  if (!isModule(path))
    throw new UsageError(`${path} is no module: its path has to end as .ts or .js does`);
  // Standard output is for the report, so whatever modules print goes to standard error.
  console.log = console.info = console.debug = console.error;
  const { importDefault } = await import("./module-loader.ts");
  try {
    return await importDefault(file);
  } catch (error) {
    throw new UsageError(await loadFailure(error, path));
  }
};

/**
 * Formats a load error as `FILE:LINE:COLUMN: message`, where the position is that of the faulty
 * code and not of the loader.
 */
const loadFailure = async (error: unknown, path: string): Promise<string> => {
  if (!(error instanceof Error)) return `${path}: throws ${String(error)} while it is loaded`;
  // The loader appends the position of a syntax error below its message.
  const unread = /^ParseError: ([^]*?)\s*\n\s*(.+:\d+:\d+)/.exec(error.message);
  if (unread !== null) return unreadText(unread[2]!, unread[1]!.trim());
  // Imported late: it loads the model language, which is slower than all else `list` needs.
  const { messageOf } = await import("../../model/missing-exports.ts");
  const [line = ""] = messageOf(error).split("\n");
  const message = namingModules(line);
  const place = placeOfThrow(error) ?? path;
  const remedy = SCHEMA_LIBRARY.test(message) ? `; if it is for a schema, ${SCHEMA_IMPORT}` : "";
  return `${place}: ${error.name === "Error" ? "" : `${error.name}: `}${message}${remedy}`;
};

const SCHEMA_LIBRARY = /^Cannot find module '(?:@effect\/schema|effect)[/']/;

/**
 * Formats a syntax error. Compilers assume UTF-8 and give misleading errors for other encodings, so
 * these are detected and named.
 */
const unreadText = (place: string, message: string): string => {
  const [, file = place, rest = ""] = /^(.*?)((?::\d+)+)$/.exec(place) ?? [];
  const encoding = existsSync(file) ? encodingOf(readFileSync(file)) : "utf-8";
  return encoding === "utf-8"
    ? `${shownPath(file)}${rest}: ${message}`
    : `${shownPath(file)}: text in ${encoding.toUpperCase()}; save it as UTF-8`;
};
