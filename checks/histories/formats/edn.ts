/** Reads a history in EDN: a sequence of maps, bare or inside a vector or list. */
import { UsageError } from "../../base/errors.ts";
import { isRecord } from "../../base/records.ts";
import { itemsOfEdn } from "./edn-parser.ts";
import { entryOf, briefly, type Entry } from "./entry.ts";
import { LineCounter } from "./line-numbers.ts";

/** @throws UsageError prefixed with the line number */
export function* entriesOfEdn(text: string): Generator<Entry> {
  const lines = new LineCounter(text);
  for (const { value, start } of itemsOfEdn(text)) {
    const line = lines.lineAt(start);
    if (!isRecord(value)) throw new UsageError(`${line}: expected a map, actual ${briefly(value)}`);
    yield entryOf(value, line);
  }
}
