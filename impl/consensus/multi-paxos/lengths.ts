/** Measures entries in characters or bytes, to bound messages, windows and queues. */
import type { Command } from "../../core.ts";
import type { Batch, Entry } from "./values.ts";

/** The overhead makes many short commands and empty batches count too. */
export const lengthOfCommand = (command: Command): number => command.length + 16;

export const lengthOfBatch = (batch: Batch): number =>
  batch.reduce((sum, command) => sum + lengthOfCommand(command), 64);

/** Returns the first entries that fit in `lengthMax`. A longer entry goes alone. */
export const pageOf = <One extends Entry>(entries: Iterable<One>, lengthMax: number): One[] => {
  const page: One[] = [];
  let length = 0;
  for (const entry of entries) {
    length += lengthOfBatch(entry.batch);
    if (length > lengthMax && page.length > 0) break;
    page.push(entry);
  }
  return page;
};
