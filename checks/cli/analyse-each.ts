/** Runs one analysis on several catalogue protocols, for `compare` and `split-brain`. */
import type { Model } from "../../models/language/protocol.ts";
import { UsageError } from "../base/errors.ts";
import { unknownName } from "../base/names.ts";
import type { RunCheck } from "../analyses/compare/run-check.ts";
import { explore, onInterrupt } from "./explore.ts";
import { loadModel } from "./input/load-model.ts";

interface Entry {
  /** The name of a catalogue model. */
  readonly model: string;
}

/**
 * Selects the named protocol, or all protocols if no name is given.
 * @throws UsageError for an unknown name.
 */
export const selectEntries = <E extends Entry>(
  entries: readonly E[],
  name: string | undefined,
  kind: string,
): readonly E[] => {
  if (name === undefined) return entries;
  const entry = entries.find(({ model }) => model === name);
  if (entry !== undefined) return [entry];
  const known = entries.map(({ model }) => model);
  throw new UsageError(unknownName(kind, name, known));
};

/** Loads and analyses the model of each protocol, in order. Ctrl-C stops all remaining searches. */
export const analyseEach = async <E extends Entry, Result>(
  entries: readonly E[],
  analyse: (model: Model, entry: E, runCheck: RunCheck) => Promise<Result>,
): Promise<readonly Result[]> => {
  const { signal, stopListening } = onInterrupt();
  const results: Result[] = [];
  for (const entry of entries) {
    const { model } = await loadModel(entry.model);
    const runCheck: RunCheck = (variant, options) =>
      explore(variant, options, signal, `${entry.model}, ${Object.keys(variant.scenarios)[0]}`);
    results.push(await analyse(model, entry, runCheck));
  }
  stopListening();
  return results;
};
