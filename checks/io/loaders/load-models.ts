/** Loads several models for one run of `check`, so that an error in one does not stop the others. */
import { resolve } from "node:path";
import { checksOfModel } from "../../analyses/suite/model-checks.ts";
import { UsageError } from "../../base/errors.ts";
import { exportReference, splitReference } from "../../base/export-reference.ts";
import { isCompound } from "../../base/values.ts";
import { instanceOf } from "../../model/instance.ts";
import { isModel } from "../../model/validation/validate.ts";
import { stampSources } from "../modules/watch-files.ts";
import {
  exportOf,
  hasScenarios,
  importUserModule,
  isPath,
  type Loaded,
  loadModel,
  modelExportsOf,
  modelIn,
} from "./load-model.ts";

export interface SelectedModel extends Loaded {
  /** The model's name or path, as the user has typed it, with `#NAME` for a named export. */
  readonly operand: string;
}

interface LoadedModels {
  readonly subjects: readonly SelectedModel[];
  /** The exported lists and records that hold further models, as `FILE#NAME`. No job can name those. */
  readonly collections: readonly string[];
}

/**
 * Loads all models that the modules export, and each once, even if it is exported several times.
 * A module without a model is skipped if one of the models imports it, since `models/*.ts` also
 * matches their shared parts.
 * @param onError receives the error of a module that does not load, exports no model, or has an
 * invalid scenario. The other modules are still loaded.
 * @throws UsageError instead, if there is only one name.
 */
export const loadModels = async (
  names: readonly string[],
  onError: (message: string) => void,
): Promise<LoadedModels> => {
  const attempt = (operand: string, load: () => Promise<unknown>) =>
    load().catch((error: unknown) => {
      if (names.length === 1 || !(error instanceof UsageError)) throw error;
      onError(error.message.includes(operand) ? error.message : `${operand}: ${error.message}`);
    });

  const all: SelectedModel[] = [];
  const add = (loaded: Loaded, operand: string): void => {
    if (names.length > 1) assertScenarios(loaded);
    all.push({ ...loaded, operand });
  };

  const modules = new Map<string, unknown>();
  for (const operand of names)
    await attempt(operand, async () => {
      if (!isPath(operand) || splitReference(operand).file !== operand)
        return add(await loadModel(operand), operand);

      const exports = await importUserModule(operand);
      modules.set(operand, exports);
      for (const name of await modelExportsOf(exports)) {
        const reference = exportReference(operand, name);
        if (name === "default" || hasChecks(exportOf(exports, name)))
          await attempt(reference, async () =>
            add((await modelIn(exports, operand, name))!, reference),
          );
      }
    });

  const isLeftOut = (value: unknown) =>
    hasChecks(value) && all.every(({ model }) => model !== value);
  const collections: string[] = [];
  for (const [path, exports] of modules) {
    // In CommonJS, the exports may be the model itself, whose parts are not exports.
    const entries = isModel(exports) ? [] : Object.entries(Object(exports));
    const holders = entries.filter(([, value]) => membersOf(value).some(isLeftOut));
    collections.push(...holders.map(([name]) => `${path}#${name}`));

    const hasModel = (await modelExportsOf(exports)).length > 0;
    // `loadModel` throws an error that says what the module exports instead.
    if (!hasModel && !all.some(({ module }) => imports(module, path)))
      await attempt(path, () => loadModel(path));
  }

  const byModel = new Map<unknown, SelectedModel>();
  for (const loaded of all) {
    const earlier = byModel.get(loaded.model);
    if (earlier === undefined || isBetterName(loaded, earlier)) byModel.set(loaded.model, loaded);
  }
  return { subjects: [...byModel.values()], collections };
};

/** Prefers a default export, and then the module that defines a model to one that re-exports it. */
const isBetterName = ({ operand }: SelectedModel, earlier: SelectedModel): boolean => {
  const { file, exported } = splitReference(operand);
  const other = splitReference(earlier.operand);
  if (exported === "default" && other.exported !== "default") return true;
  if (exported !== "default" && other.exported === "default") return false;
  return file !== other.file && imports(earlier.module, file);
};

const hasChecks = (value: unknown): boolean => isModel(value) && hasScenarios(value);

/** The values in a list, set, map or record, and in those that it holds, down to a small depth. */
const membersOf = (value: unknown, depth = 3): readonly unknown[] => {
  if (depth === 0 || !isCompound(value) || isModel(value) || ArrayBuffer.isView(value)) return [];
  const members: readonly unknown[] =
    value instanceof Map || value instanceof Set ? [...value.values()] : Object.values(value);
  return members.flatMap((member) => [member, ...membersOf(member, depth - 1)]);
};

/** Throws the `UsageError` of an invalid scenario early. Later, it would end all models' checks. */
const assertScenarios = ({ model }: Loaded): void => {
  for (const { options } of checksOfModel(model).filter(({ isNightly }) => !isNightly))
    try {
      instanceOf(model, options);
    } catch (error) {
      // Any other error becomes the verdict of its check.
      if (error instanceof UsageError) throw error;
    }
};

const imports = (module: string | null, path: string): boolean =>
  module !== null && stampSources(splitReference(module).file).has(resolve(path));
