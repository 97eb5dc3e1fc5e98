/** Runs one analysis on several catalogue protocols, for `compare` and `split-brain`. */
import type { Model } from "../../models/language/protocol.ts";
import { UsageError } from "../base/errors.ts";
import { unknownName } from "../base/names.ts";
import type { RunCheck } from "../analyses/compare/run-check.ts";
import { explore, onInterrupt } from "./explore.ts";
import { loadModel } from "./input/load-model.ts";
import { modelsMeant } from "./input/topics.ts";

interface Entry {
  /** The name of a catalogue model. */
  readonly model: string;
}

/**
 * Selects the entries of the named protocol, or all entries if no name is given.
 * @param others names that the command takes besides those of the entries.
 * @throws UsageError for an unknown name.
 */
export const selectEntries = <E extends Entry>(
  entries: readonly E[],
  name: string | undefined,
  kind: string,
  others: readonly string[] = [],
): readonly E[] => {
  if (name === undefined) return entries;
  const selected = entries.filter(({ model }) => model === name);
  if (selected.length > 0) return selected;
  const known = [...new Set(entries.map(({ model }) => model)), ...others];
  throw new UsageError(unknownName(kind, name, known, { meant: modelsMeant(name, known) }));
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
