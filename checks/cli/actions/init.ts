/** `strategos init`: creates a starter model or world, and its test, in the user's project. */
import { existsSync, mkdirSync, readFileSync, rmdirSync, rmSync } from "node:fs";
import { dirname, join, posix, relative, resolve, sep } from "node:path";
import { UsageError } from "../../base/errors.ts";
import { folderWith, packageRoot } from "../../base/host/paths.ts";
import { quoted } from "../../base/text.ts";
import { isRecord } from "../../base/values.ts";
import { createFile, replaceFile } from "../../io/files/atomic-files.ts";
import { forOption } from "../../io/files/errors.ts";
import { readText } from "../../io/files/text.ts";
import { initText } from "../../reports/catalogue/init-text.ts";
import type { Flags } from "../commands/all.ts";
import { execute, type ExitStatus, type CommandOutcome } from "../execute.ts";
import { badValue } from "../options/values.ts";

export const runInit = (given: string | undefined, flags: Flags<"init">): Promise<ExitStatus> =>
  execute(flags, null, () => createStarter(given, flags));

const createStarter = (given: string | undefined, flags: Flags<"init">): CommandOutcome => {
  const starter = starterFor(flags);
  const name = given ?? starter.name;
  if (!/^[a-z][a-z\d]*(?:-[a-z\d]+)*$/.test(name))
    throw badValue("NAME", "a word in kebab-case", name);
  if (flags.ts && flags.js) throw new UsageError("--ts and --js are mutually exclusive");
  const project = projectHere();
  const language = flags.ts || (!flags.js && isHereOrAbove("tsconfig.json")) ? "ts" : "js";
  const templates = templatesFor(starter, name, project.isModule ? language : `m${language}`);
  const taken = templates.find(({ file }) => existsSync(file));
  if (taken !== undefined)
    throw new UsageError(`${taken.file} exists, and is not overwritten; nothing was written`);
  const files = templates.map(({ file }) => file);
  const path = posix.join(...project.folder.split(sep), files[0]!);
  const { command, packages = [] } = starter;
  const script = command && { name: command, line: `strategos ${command} ${quoted(path)}` };
  const isNew = script !== null && !(script.name in project.scripts);
  const scripts = isNew ? { [script.name]: script.line } : {};
  write(templates, project, scripts);
  const types = language === "ts" ? packages.map((one) => `@types/${one}`) : [];
  const missing = {
    dependencies: packages.filter(isMissing),
    devDependencies: ["strategos", "vitest", ...types].filter(isMissing),
  };
  const advice = starter.advice(files);
  const { isModule, manifest, folder } = project;
  return {
    document: { version: 1, files, scripts },
    text: () => initText({ files, script, isNew, missing, advice, isModule, manifest, folder }),
  };
};

/** Writes all files or none: if one write fails, the earlier ones are undone. */
const write = (templates: readonly Template[], project: Project, scripts: object): void => {
  const { manifest, withScripts } = project;
  const undo: (() => void)[] = [];
  try {
    for (const { file, text } of templates) {
      create(dirname(file), undo);
      forOption(file, () => createFile(file, text));
      undo.push(() => rmSync(file));
    }
    if (Object.keys(scripts).length > 0)
      forOption(manifest, () => replaceFile(manifest, withScripts(scripts)));
  } catch (error) {
    for (const back of undo.toReversed()) back();
    throw error;
  }
};

const create = (folder: string, undo: (() => void)[]): void => {
  if (existsSync(folder)) return;
  forOption(folder, () => mkdirSync(folder));
  undo.push(() => rmdirSync(folder));
};

type Project = ReturnType<typeof projectHere>;

/** Finds the npm project that contains the current folder. @throws UsageError */
const projectHere = () => {
  const root = folderWith("package.json", resolve(""));
  if (root === undefined)
    throw new UsageError("there is no package.json in this folder or above; run npm init -y first");
  const manifest = relative("", join(root, "package.json"));
  const text = readText(manifest);
  const fields: unknown = forOption(`${manifest} is not JSON`, () => JSON.parse(text), firstLineOf);
  if (!isRecord(fields)) throw new UsageError(`${manifest}: expected an object`);
  const scripts = fields["scripts"] ?? {};
  if (!isRecord(scripts)) throw new UsageError(`${manifest}: scripts: expected an object`);
  /** The text of package.json in its own layout, with more scripts after the existing ones. */
  const withScripts = (more: object): string => {
    const indent = /^\{\s*?\n([\t ]+)"/.exec(text)?.[1] ?? "  ";
    const written = JSON.stringify({ ...fields, scripts: { ...scripts, ...more } }, null, indent);
    const lines = text.includes("\r\n") ? written.replaceAll("\n", "\r\n") : written;
    return lines + (/\s*$/.exec(text)?.[0] ?? "");
  };
  // `manifest` is a path from the current folder, and `folder` the path in the other direction.
  const folder = relative(root, "");
  return { manifest, folder, scripts, withScripts, isModule: fields["type"] === "module" };
};

/** Looks for a file as Node and compilers do. */
const isHereOrAbove = (name: string): boolean => folderWith(name, resolve("")) !== undefined;

const firstLineOf = (error: unknown): string => String(Object(error).message).split("\n")[0]!;

const isMissing = (name: string): boolean =>
  !isHereOrAbove(join("node_modules", name, "package.json"));

/** A file that `init` creates. It comes from `templates/`, which is type-checked and tested. */
interface Template {
  readonly file: string;
  readonly text: string;
}

interface Starter {
  /** The default name, which the templates have in their paths and imports. */
  readonly name: string;
  /** The command that runs the first file, and the name of its script; null if only Vitest runs it. */
  readonly command: "check" | "simulate" | null;
  /** The packages that its service imports. */
  readonly packages?: readonly string[];
  /** Paths in `templates/`, without the extension. */
  readonly files: readonly string[];
  readonly toJavaScript: (text: string) => string;
  /** The paragraphs that follow the next steps. */
  readonly advice: (files: readonly string[]) => readonly string[];
}

const MODEL_STARTER: Starter = {
  name: "lock",
  command: "check",
  files: ["models/lock", "test/lock.test"],
  // A model needs no annotations, so editors can check its types in JavaScript too.
  toJavaScript: (text) => `// @ts-check\n${text}`,
  advice: () => [],
};

/** Matches the TypeScript syntax that the templates of a world use. */
const TYPES = [
  /^import type .*\n/gm,
  /^export interface [^]*?^\}\n\n/gm,
  /: (?:Database|string|Promise<boolean>)/g,
  /<typeof import\(.*?\)>/g,
];

const withoutTypes = (text: string): string =>
  TYPES.reduce((rest, syntax) => rest.replaceAll(syntax, ""), text);

const WORLD_STARTER: Starter = {
  name: "shop",
  command: "simulate",
  files: ["sim/shop.world", "sim/shop", "test/shop.test"],
  toJavaScript: withoutTypes,
  advice: ([, service]) => [`Both find a race. A comment in ${service} says how to fix it.`],
};

const POSTGRES_STARTER: Starter = {
  name: "tickets",
  command: null,
  packages: ["pg"],
  files: ["sim/tickets", "test/tickets.test"],
  toJavaScript: withoutTypes,
  advice: ([service]) => [
    `The test finds a race. A comment in ${service} says how to fix it.`,
    "It starts a temporary PostgreSQL, which must be installed: `sudo apt-get install postgresql` " +
      "or `brew install postgresql@17`. To use a running server, set STRATEGOS_POSTGRES_URL.",
  ],
};

const starterFor = ({ postgres, sim }: Flags<"init">): Starter => {
  if (postgres) return POSTGRES_STARTER;
  return sim ? WORLD_STARTER : MODEL_STARTER;
};

/** Fills in the templates. @param ending the files' extension: ts, mts, js or mjs. */
const templatesFor = (starter: Starter, name: string, ending: string): readonly Template[] =>
  starter.files.map((path) => {
    const imports = new RegExp(`/${starter.name}((?:\\.world)?)\\.js"`, "g");
    const text = readFileSync(join(packageRoot, "templates", `${path}.ts`), "utf8")
      .replaceAll(imports, `/${name}$1.${ending.replace("t", "j")}"`)
      .replace(`"${starter.name}"`, `"${name}"`);
    const file = `${path.replace(starter.name, name)}.${ending}`;
    return { file, text: ending.endsWith("js") ? starter.toJavaScript(text) : text };
  });
