/** Parses Jepsen log lines, such as `INFO  jepsen.util - 0 :invoke :read nil`. */
import { readEdn } from "./edn-parser.ts";
import { entryOf, type Entry } from "./entry.ts";
import { atLine, LineCounter } from "./line-numbers.ts";

/**
 * Matches process, type, function and value after any log prefix. Excludes EDN maps, which have the
 * keyword `:type` where a log line has the process.
 */
const LINE = /(?:^|\s)((?!:type\s)[^\s(){}[\]]+)\s+:(invoke|ok|fail|info)\s+:([\w-]+)(.*)$/i;

/** Yields the operations in a Jepsen log and skips all other lines. */
export function* entriesOfLog(text: string): Generator<Entry> {
  const lines = new LineCounter(text);
  for (const { 0: written, index } of text.matchAll(/[^\n]+/g)) {
    const [, process, type = "", f = "", rest = ""] = LINE.exec(written) ?? [];
    if (process === undefined) continue;
    const line = lines.lineAt(index);
    // Do not parse the rest of a `:fail` or `:info` line: it may be arbitrary exception text.
    const hasValue = /^(?:invoke|ok)$/i.test(type);
    const [value = null] = hasValue ? atLine(line, () => readEdn(rest)) : [];
    yield entryOf({ process, type, f, value }, line);
  }
}
