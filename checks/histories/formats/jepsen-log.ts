/** The lines that Jepsen logs, such as `INFO  jepsen.util - 0	:invoke	:read	nil`. */
import { readEdn } from "./edn-parser.ts";
import { entryOf, type Entry } from "./entry.ts";
import { atLine, LineCounter } from "./places.ts";

/**
 * Process, type, call and value, after anything else that a line begins with. A map has the keyword
 * `:type` where a line has the process.
 */
const LINE = /(?:^|\s)((?!:type\s)[^\s(){}[\]]+)\s+:(invoke|ok|fail|info)\s+:([\w-]+)(.*)$/i;

/** The entries of a log; none if the text is not one. Other lines of a log are skipped. */
export function* entriesOfLog(text: string): Generator<Entry> {
  const lines = new LineCounter(text);
  for (const { 0: written, index } of text.matchAll(/[^\n]+/g)) {
    const [, process, type = "", f = "", rest = ""] = LINE.exec(written) ?? [];
    if (process === undefined) continue;
    const line = lines.lineAt(index);
    // What follows a failure may be the text of any exception.
    const hasValue = /^(?:invoke|ok)$/i.test(type);
    const [value = null] = hasValue ? atLine(line, () => readEdn(rest)) : [];
    yield entryOf({ process, type, f, value }, line);
  }
}
