/** The user's project that contains the current folder, as described by its package.json. */
import { existsSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import { UsageError } from "../../base/errors.ts";
import { isRecord } from "../../base/values.ts";
import { readText } from "../../io/files/text-file.ts";

export interface Project {
  /**
   * The path of package.json from the current folder; `folder` is the path in the other direction.
   */
  readonly manifest: string;
  readonly folder: string;
  /** Text of package.json, and its indentation. */
  readonly text: string;
  readonly indent: string;
  readonly fields: Readonly<Record<string, unknown>>;
  readonly scripts: Readonly<Record<string, unknown>>;
  /** Whether `.js` and `.ts` files are ES modules. */
  readonly isModule: boolean;
  readonly hasTypes: boolean;
}

/**
 * Finds the npm project that contains the current folder.
 * @throws UsageError
 */
export const projectHere = (): Project => {
  const found = above("package.json");
  if (found === null)
    throw new UsageError("there is no package.json in this folder or above; run npm init -y first");
  const manifest = relative("", found);
  const text = readText(manifest);
  const fields = parsed(manifest, text);
  if (!isRecord(fields)) throw new UsageError(`${manifest}: expected an object`);
  const scripts = fields["scripts"] ?? {};
  if (!isRecord(scripts)) throw new UsageError(`${manifest}: scripts: expected an object`);
  return {
    manifest,
    folder: relative(dirname(found), ""),
    text,
    indent: /^\{\s*?\n([\t ]+)"/.exec(text)?.[1] ?? "  ",
    fields,
    scripts,
    isModule: fields["type"] === "module",
    hasTypes: above("tsconfig.json") !== null,
  };
};

/**
 * The nearest file of this name in the folder or its ancestors, as Node and compilers resolve it;
 * null if there is none.
 */
const above = (name: string, folder: string = resolve("")): string | null => {
  const file = join(folder, name);
  if (existsSync(file)) return file;
  return dirname(folder) === folder ? null : above(name, dirname(folder));
};

const parsed = (manifest: string, text: string): unknown => {
  try {
    return JSON.parse(text);
  } catch (error) {
    const [message = ""] = String(error instanceof Error ? error.message : error).split("\n");
    throw new UsageError(`${manifest} is not JSON: ${message}`);
  }
};

/** The text of package.json with more scripts, after the existing ones. */
export const withScripts = (
  { text, indent, fields, scripts }: Project,
  more: Readonly<Record<string, string>>,
): string => {
  const written = JSON.stringify({ ...fields, scripts: { ...scripts, ...more } }, null, indent);
  const lines = text.includes("\r\n") ? written.replaceAll("\n", "\r\n") : written;
  return lines + (/\s*$/.exec(text)?.[0] ?? "");
};

export const isInstalled = (name: string): boolean =>
  above(join("node_modules", name, "package.json")) !== null;
