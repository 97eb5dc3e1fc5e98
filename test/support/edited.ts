/** Edits a model of the catalogue, and checks it as the playground's editor does. */
import { compileFunction } from "node:vm";
import type { PlaySetting } from "../../checks/analyses/play/link.ts";
import { editorScenario } from "../../checks/analyses/play/quick-scenario.ts";
import { moduleFile, providedFiles } from "../../checks/base/host/paths.ts";
import { loadModel } from "../../checks/io/loaders/load-model.ts";
import { entryOf } from "../../checks/io/loaders/model-entry.ts";
import { compileDraft } from "../../checks/pages/explore/editor/compile-draft.ts";
import type { DraftFile } from "../../checks/reports/explore/document.ts";
import { checkDraft } from "../../checks/reports/explore/draft-check.ts";
import { evaluate, type LinkedModule } from "../../checks/reports/explore/linked.ts";
import type { Model } from "../../models/language/protocol.ts";

const provided = Object.fromEntries(
  Object.entries({
    ...providedFiles(),
    "@effect/schema": moduleFile("models/language/schema"),
  }).map(([name, file]) => [name, () => import(file)]),
);

export const modelOfText = async (text: string): Promise<Model> => {
  const { code, imports } = compileDraft(text, provided);
  const run = compileFunction(code, ["module", "exports", "require"]) as LinkedModule["run"];
  return Reflect.get(await evaluate([{ imports, run }], provided), "default");
};

export const checkEditedText = async (
  name: string,
  text: string,
  setting: Omit<PlaySetting, "model"> = {},
  slip?: DraftFile["slip"],
) => {
  const { model } = await loadModel(name);
  const edited = await modelOfText(text);
  const draft = { file: `${name}.ts`, text, isEdited: true, ...(slip && { slip }) };
  const scenario = editorScenario(entryOf(model, ""));
  return checkDraft(edited, draft, { model: name, scenario, ...setting }, {}, model);
};
