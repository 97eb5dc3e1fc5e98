/** Every model of the catalogue loads from the text that the editor shows and saves. */
import { compileFunction } from "node:vm";
import { expect, it } from "vitest";
import { providedFiles } from "../../checks/base/host/paths.ts";
import { modelSourceText } from "../../checks/io/loaders/catalogue.ts";
import { entryOf } from "../../checks/io/loaders/model-entry.ts";
import { withPackageImports } from "../../checks/io/loaders/package-imports.ts";
import { compileDraft } from "../../checks/pages/explore/editor/compile-draft.ts";
import { evaluate, type LinkedModule } from "../../checks/reports/explore/linked.ts";
import { readBuiltPage } from "../../checks/reports/html.ts";
import { catalogue } from "../../models/index.ts";

// Only the modules that the page has, from the files in which the command line finds them.
const files = providedFiles();
const names: string[] = JSON.parse(readBuiltPage("explore/provided.json"));
const provided = Object.fromEntries(names.map((name) => [name, () => import(files[name] ?? name)]));

const lineOf = (text: string, pattern: RegExp): number =>
  text.split(pattern)[0]!.split("\n").length;

it.each(catalogue)("$name loads in the editor, and keeps its lines", async (model) => {
  const text = withPackageImports(model.name, modelSourceText(model.name, null));
  const { code, imports } = compileDraft(text, provided);
  const run = compileFunction(code, ["module", "exports", "require"]) as LinkedModule["run"];
  const exports = await evaluate([{ imports, run }], provided);

  expect(entryOf(Reflect.get(exports, "default"), "")).toEqual(entryOf(model, ""));
  expect(lineOf(code, /exports\. ?default =/)).toBe(lineOf(text, /^export default/m));
});
