/** `strategos list`: prints the catalogue, or the scenarios, properties and bugs of one model. */
import { join } from "node:path";
import { listText, modelText, type ModelEntry } from "../../reports/terminal/list-text.ts";
import { jsonText } from "../../reports/text/terminal.ts";
import { loadGroups, writtenEntries } from "../input/catalogue.ts";
import type { ExitStatus } from "../exit-status.ts";
import { type Loaded, loadModel } from "../input/load-model.ts";
import { readText } from "../input/text-file.ts";
import { fileNamed, packageRoot } from "../../base/host/paths.ts";

export const runList = async (
  name: string | undefined,
  { json }: { readonly json?: true },
): Promise<ExitStatus> => {
  const entries = (name === undefined && writtenEntries()) || (await computedEntries(name));
  if (json) process.stdout.write(jsonText({ version: 1, models: entries }));
  else process.stdout.write(name === undefined ? listText(entries) : modelText(entries[0]!));
  return 0;
};

const computedEntries = async (name: string | undefined): Promise<readonly ModelEntry[]> => {
  const { entryOf } = await import("../input/model-entry.ts");
  const described = ({ model, module }: Loaded): ModelEntry =>
    entryOf(model, readText(module ?? fileNamed(`${model.name}.ts`, join(packageRoot, "models"))));
  if (name !== undefined) return [described(await loadModel(name))];
  return (await loadGroups()).flatMap(({ title, purpose, models }) =>
    models.map((model) => ({ ...described({ model, module: null }), group: title, purpose })),
  );
};
