/** Loads the MODEL argument of a command that takes `--mutant`. */
import { type Loaded, loadModel } from "./load-model.ts";

/** Loads a model or, if `mutant` is given, its mutant with that id. */
export const loadModelOrMutant = async (name: string, mutant?: string): Promise<Loaded> => {
  const loaded = await loadModel(name);
  if (mutant === undefined) return loaded;
  return (await import("../mutants/model-source.ts")).withMutant(loaded, mutant);
};
