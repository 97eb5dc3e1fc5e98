/** The files that `init` creates. They come from `templates/`, which is type-checked and tested. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { packageRoot } from "../../base/host/paths.ts";

export interface Template {
  readonly file: string;
  readonly text: string;
}

/**
 * Fills in the templates. The same text serves as TypeScript and as JavaScript, since it has no
 * type annotations; `@ts-check` enables type checks in the latter.
 */
export const templatesFor = (name: string, ending: string): readonly Template[] =>
  [
    { folder: "models", rest: "" },
    { folder: "test", rest: ".test" },
  ].map(({ folder, rest }) => {
    const template = join(packageRoot, "templates", folder, `lock${rest}.ts`);
    const checked = ending.endsWith("js") ? "// @ts-check\n" : "";
    const text = readFileSync(template, "utf8")
      .replace('"../models/lock.js"', `"../models/${name}.${ending.replace("t", "j")}"`)
      .replace('"lock"', `"${name}"`);
    return { file: `${folder}/${name}${rest}.${ending}`, text: checked + text };
  });
