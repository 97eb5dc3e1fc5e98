/** For `init`: the user's project, as its package.json describes it, and the starters for it. */
import { readFileSync } from "node:fs";
import { join, relative, resolve } from "node:path";
import { UsageError } from "../base/errors.ts";
import { folderWith, packageRoot } from "../base/host/paths.ts";
import { isRecord } from "../base/values.ts";
import { readText } from "../io/files/text.ts";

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
  const root = folderWith("package.json", resolve(""));
  if (root === undefined)
    throw new UsageError("there is no package.json in this folder or above; run npm init -y first");
  const manifest = relative("", join(root, "package.json"));
  const text = readText(manifest);
  const fields = parseManifest(manifest, text);
  if (!isRecord(fields)) throw new UsageError(`${manifest}: expected an object`);
  const scripts = fields["scripts"] ?? {};
  if (!isRecord(scripts)) throw new UsageError(`${manifest}: scripts: expected an object`);
  return {
    manifest,
    folder: relative(root, ""),
    text,
    indent: /^\{\s*?\n([\t ]+)"/.exec(text)?.[1] ?? "  ",
    fields,
    scripts,
    isModule: fields["type"] === "module",
    hasTypes: isHereOrAbove("tsconfig.json"),
  };
};

/** Looks for a file as Node and compilers do. */
const isHereOrAbove = (name: string): boolean => folderWith(name, resolve("")) !== undefined;

const parseManifest = (manifest: string, text: string): unknown => {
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

export const isInNodeModules = (name: string): boolean =>
  isHereOrAbove(join("node_modules", name, "package.json"));

/** A file that `init` creates. It comes from `templates/`, which is type-checked and tested. */
export interface Template {
  readonly file: string;
  readonly text: string;
}

export interface Starter {
  /** The default name, which the templates have in their paths and imports. */
  readonly name: string;
  /** The command that runs the first file, and the name of its script. */
  readonly command: "check" | "simulate";
  /** Paths in `templates/`, without the extension. */
  readonly files: readonly string[];
  readonly toJavaScript: (text: string) => string;
}

export const MODEL_STARTER: Starter = {
  name: "lock",
  command: "check",
  files: ["models/lock", "test/lock.test"],
  // A model needs no annotations, so editors can check its types in JavaScript too.
  toJavaScript: (text) => `// @ts-check\n${text}`,
};

/** Matches the TypeScript syntax that the templates of a world use. */
const TYPES = [
  /^import type .*\n/gm,
  /^export interface [^]*?^\}\n\n/gm,
  /: (?:Database|string|Promise<boolean>)/g,
  /<typeof import\(.*?\)>/g,
];

export const WORLD_STARTER: Starter = {
  name: "shop",
  command: "simulate",
  files: ["sim/shop.world", "sim/shop", "test/shop.test"],
  toJavaScript: (text) => TYPES.reduce((rest, syntax) => rest.replaceAll(syntax, ""), text),
};

/** Fills in the templates. @param ending the files' extension: ts, mts, js or mjs. */
export const templatesFor = (starter: Starter, name: string, ending: string): readonly Template[] =>
  starter.files.map((path) => {
    const imports = new RegExp(`/${starter.name}((?:\\.world)?)\\.js"`, "g");
    const text = readFileSync(join(packageRoot, "templates", `${path}.ts`), "utf8")
      .replaceAll(imports, `/${name}$1.${ending.replace("t", "j")}"`)
      .replace(`"${starter.name}"`, `"${name}"`);
    const file = `${path.replace(starter.name, name)}.${ending}`;
    return { file, text: ending.endsWith("js") ? starter.toJavaScript(text) : text };
  });
