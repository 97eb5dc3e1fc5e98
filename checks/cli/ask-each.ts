/** Runs one analysis on several catalogue protocols, for `compare` and `split-brain`. */
import type { Model } from "../../models/language/protocol.ts";
import { UsageError } from "../base/errors.ts";
import { unknownName } from "../base/names.ts";
import type { Ask } from "../analyses/compare/ask.ts";
import { explore, onInterrupt } from "./explore.ts";
import { loadModel } from "./input/load-model.ts";

interface Entry {
  /** The name of a catalogue model. */
  readonly model: string;
}

/**
 * Selects the entry for the named model, or all entries if no name is given.
 * @throws UsageError for an unknown name.
 */
export const chosen = <E extends Entry>(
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

/** Analyses each entry's model, in order. Ctrl-C stops all remaining searches. */
export const askEach = async <E extends Entry, Answer>(
  entries: readonly E[],
  question: (model: Model, entry: E, ask: Ask) => Promise<Answer>,
): Promise<readonly Answer[]> => {
  const { signal, stopListening } = onInterrupt();
  const answers: Answer[] = [];
  for (const entry of entries) {
    const { model } = await loadModel(entry.model);
    const ask: Ask = (asked, options) =>
      explore(asked, options, signal, `${entry.model}, ${Object.keys(asked.scenarios)[0]}`);
    answers.push(await question(model, entry, ask));
  }
  stopListening();
  return answers;
};
