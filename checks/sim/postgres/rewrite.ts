/**
 * Brings a statement under the simulation's control. Calls of the clock and the like go to the
 * functions of `functions.ts`, and timeouts to settings of ours, which no real timer reads.
 */
import { SIMULATED_FUNCTIONS, TIME_KEYWORDS } from "./functions.ts";
import { TIMEOUT_NAMES } from "./timeouts.ts";
import { sqlTokens } from "./tokens.ts";

/** What a statement holds, with the code in its strings. */
interface Findings {
  /** In lower case. A string is `'`, unless it names a time. */
  readonly words: string[];
  usesClock: boolean;
  /** The timeouts that it sets or reads, and those that it sets where the driver cannot see them. */
  readonly timeouts: Set<string>;
  readonly hiddenTimeouts: Set<string>;
}

export const rewriteSql = (text: string): Findings & { readonly sql: string } => {
  const [timeouts, hiddenTimeouts] = [new Set<string>(), new Set<string>()];
  const found: Findings = { words: [], usesClock: false, timeouts, hiddenTimeouts };
  const sql = rewrite(text, found, false);
  return { ...found, sql };
};

const QUOTE = /^(?:e?'|\$.*?\$)/is;
const TIME_LITERAL = /^'(?:now|today|tomorrow|yesterday)'$/i;
const HAS_BODY = /^(?:do\b|create (?:or replace )?(?:function|procedure)\b)/;
/** After the first of these a string is code; after the second a name with parentheses is no call. */
const BEFORE_CODE = new Set(["as", "do", "execute", "format"]);
const BEFORE_NAME = new Set(["function", "exists", "table", "into", "references"]);

/** @param isInBody whether the text is, or is within, the body of a function or a `DO` block. */
const rewrite = (sql: string, found: Findings, isInBody: boolean): string => {
  const tokens = sqlTokens(sql);
  const wordAt = (at: number): string => tokens[at]?.word ?? "";
  const hasCode = isInBody || HAS_BODY.test([0, 1, 2, 3].map(wordAt).join(" "));
  let [result, copied, isInUpdate] = ["", 0, false];
  const replace = (first: number, last: number, text: string): void => {
    result += sql.slice(copied, tokens[first]!.start) + text;
    copied = tokens[last]!.end;
  };
  for (const [at, { word, text }] of tokens.entries()) {
    const [before, after, quote] = [wordAt(at - 1), wordAt(at + 1), QUOTE.exec(text)?.[0]];
    const caller = before === "(" ? wordAt(at - 2) : before;
    const timeout = TIMEOUT_NAMES.find((name) => word === name || word === `'${name}'`);
    found.words.push(quote === undefined || TIME_LITERAL.test(text) ? word.toLowerCase() : "'");
    if (word === "update" || word === ";") isInUpdate = word === "update";
    if (timeout !== undefined) {
      const ours = `strategos.${timeout}`;
      if (before === "show") replace(at - 1, at, `SELECT current_setting('${ours}') AS ${timeout}`);
      const isSetting = quote
        ? ["set_config", "current_setting"].includes(caller)
        : ["set", "local", "session", "reset"].includes(before) && !isInUpdate;
      if (!isSetting) continue;
      replace(at, at, quote ? `'${ours}'` : ours);
      found.timeouts.add(timeout);
      if (hasCode || wordAt(0) === "alter") found.hiddenTimeouts.add(timeout);
    } else if (quote !== undefined) {
      const isCode = hasCode && (quote.startsWith("$") || BEFORE_CODE.has(caller));
      if (isCode) replace(at, at, rewriteBody(text, quote, found));
    } else if (TIME_KEYWORDS.includes(text.toLowerCase()) && before !== "." && before !== "as") {
      replace(at, at, `strategos."${word}"${after === "(" ? "" : "()"}`);
      found.usesClock = true;
    } else if (Object.hasOwn(SIMULATED_FUNCTIONS, word) && after === "(") {
      const first = before === "." ? at - 2 : at;
      // An extension's functions may be in any schema.
      const isOurs = first === at || wordAt(first) === "pg_catalog" || /^(?:uuid|gen)/.test(word);
      if (!isOurs || BEFORE_NAME.has(wordAt(first - 1))) continue;
      replace(first, at, `strategos.${word}`);
      found.usesClock ||= SIMULATED_FUNCTIONS[word]!.includes("strategos.time");
    }
  }
  return result + sql.slice(copied);
};

/** Rewrites the code in a string. One with backslash escapes stays as it is. */
const rewriteBody = (text: string, quote: string, found: Findings): string => {
  const body = text.slice(quote.length, -quote.length);
  if (!text.endsWith(quote) || text.length < 2 * quote.length) return text;
  if (quote !== "'") return quote + rewrite(body, found, true) + quote;
  return `'${rewrite(body.replaceAll("''", "'"), found, true).replaceAll("'", "''")}'`;
};
