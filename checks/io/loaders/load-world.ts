/** Loads the argument of `simulate`: a module that exports a world, or else a model. */
import { relative, resolve } from "node:path";
import { UsageError } from "../../base/errors.ts";
import { splitReference } from "../../base/export-reference.ts";
import { unknownName } from "../../base/names.ts";
import { isWorld, type World } from "../../sim/world/world.ts";
import { textAt } from "../files/text.ts";
import { worldsIn } from "./exported-worlds.ts";
import {
  hasScenarios,
  importModelModule,
  importUserModule,
  isPath,
  type Loaded,
  loadModel,
  modelIn,
  withOthers,
} from "./load-model.ts";

export interface LoadedWorld extends Pick<Loaded, "others"> {
  readonly world: World;
  /** The module's path relative to the current folder. */
  readonly module: string;
  /** The name under which the module exports the world. */
  readonly exported: string;
}

/**
 * Loads a simulator world from a module.
 * @param exported the name of the export. Default: the default export, or else the only world.
 */
export const loadWorld = async (path: string, exported?: string): Promise<LoadedWorld> =>
  selectWorld(worldsIn(await importUserModule(path)), path, exported);

/**
 * Loads a model or a simulator world. If a module has a model as its default export and also
 * exports worlds, the model is loaded, unless `exported` gives the name of a world.
 */
export const loadModelOrWorld = async (
  name: string,
  exported: string | undefined,
): Promise<Loaded | LoadedWorld> => {
  if (!isPath(name) || splitReference(name).file !== name) return loadModel(name);
  const exports = await importModelModule(name).catch((error: unknown) => {
    throw testFileError(name) ?? error;
  });

  const worlds = worldsIn(exports);
  const isNamed = worlds.has("default") || (exported !== undefined && worlds.size > 0);
  const model = isNamed ? null : await modelIn(exports, name);
  const isCandidate = (value: unknown): boolean => isWorld(value) || hasScenarios(value);
  if (model !== null) return withOthers(model, exports, model.model, isCandidate);
  if (worlds.size > 0) {
    const loaded = selectWorld(worlds, name, exported);
    return exported === undefined ? withOthers(loaded, exports, loaded.world, isWorld) : loaded;
  }

  const expected = "export the result of world((w) => ...), or by default that of model({ ... })";
  throw testFileError(name) ?? new UsageError(`${name} exports no model or world: ${expected}`);
};

const selectWorld = (
  worlds: ReadonlyMap<string, World>,
  path: string,
  given: string | undefined,
): LoadedWorld => {
  const names = [...worlds.keys()];
  if (names.length === 0) throw new UsageError(`${path} exports no world`);

  const exported = given ?? (worlds.has("default") ? "default" : names[0]!);
  if (given === undefined && exported !== "default" && new Set(worlds.values()).size > 1)
    throw new UsageError(
      `${path} exports several worlds; choose one with --world (known: ${names.join(", ")})`,
    );

  const world = worlds.get(exported);
  if (world === undefined)
    throw new UsageError(unknownName("world", exported, names, { of: path }));
  return { world, module: relative("", resolve(path)), exported };
};

/**
 * If a file declares tests with `describe`, `it` or `test`, it can be loaded only by a test runner.
 * Returns an error with advice for such a file, and null for any other file.
 */
const testFileError = (path: string): UsageError | null =>
  /^(?:describe|it|test)(?:\.\w+)*\(/m.test(textAt(path) ?? "")
    ? new UsageError(
        `${path} is a test file: run it with its test runner, or move its world or model to a ` +
          "file without tests that exports it, and simulate that",
      )
    : null;
