/** The files that `init` creates. They come from `templates/`, which is type-checked and tested. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { packageRoot } from "../../base/host/paths.ts";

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
