/** Loads the MODEL argument of a command that takes `--mutant`. */
import type { StoredSlip } from "../../results/faulty-step-report.ts";
import { type Loaded, loadModel } from "./load-model.ts";

/** Loads a model or, if `mutant` is given, its mutant with that id or with the slip of a trace. */
export const loadModelOrMutant = async (
  name: string,
  mutant?: string,
  slip?: StoredSlip,
): Promise<Loaded> => {
  const loaded = await loadModel(name);
  if (mutant === undefined) return loaded;
  return (await import("../mutants/model-source.ts")).withMutant(loaded, mutant, slip);
};
