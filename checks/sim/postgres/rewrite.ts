/**
 * Brings a statement under the simulation's control. Calls of the clock and the like go to the
 * functions of `functions.ts`, and timeouts to settings of ours, which no real timer reads.
 */
import { SIMULATED_FUNCTIONS, TIME_KEYWORDS } from "./functions.ts";
import { TIMEOUT_NAMES } from "./timeouts.ts";
import { type SqlToken, sqlTokens } from "./tokens.ts";

export interface Statement {
  /** As the user has written it. */
  readonly text: string;
  /** As the server gets it. */
  readonly sql: string;
  /** Its first word, in lower case. */
  readonly verb: string;
  /** Whether it defines code that later statements run: a function, a view or a rule. */
  readonly isRoutine: boolean;
  readonly usesClock: boolean;
  readonly setsTimeouts: boolean;
  readonly listens: boolean;
  /** Whether it reads the server's own state, such as OIDs, which may differ between runs. */
  readonly readsCatalog: boolean;
  /** The tables that it names for an insert or an update, in lower case. */
  readonly writes: readonly string[];
  readonly mayChangeSchema: boolean;
  /** Whether the code that it defines may change the schema. */
  readonly mayRunDdl: boolean;
  readonly changesRoles: boolean;
  /** Whether it would reach beyond the database, or outlive its session. */
  readonly escapes: boolean;
  /** What it uses that does not follow the simulation. */
  readonly uncontrolled: readonly string[];
}

/** These patterns see the words of a statement and of its routines, with single spaces. */
const ESCAPES =
  /\b(?:(?:create|alter|drop) (?:database|tablespace|subscription|server)|alter system|prepare transaction)\b|^copy .*\b(?:from|to) (?:program )?'|\b(?:dblink\w*|lo_(?:im|ex)port|pg_read(?:_binary)?_file|pg_ls_\w+|pg_reload_conf|pg_create_\w+_slot) \(/;
const ROLES =
  /\b(?:create|alter|drop) (?:role|user|group)\b|^(?:grant|revoke)(?!.* on )|\bon (?:database|tablespace|parameter)\b|^(?:reassign|drop) owned/;
const SCHEMA =
  /\b(?:create|alter|drop|grant|revoke|refresh|comment on|analyze|cluster|reindex|lo_\w+)\b|^select .*\binto\b/;
const STORED_CODE = /^create (?:or replace )?(?:recursive )?(?:function|procedure|view|rule)\b/;
const WRITE = /\b(?:into|update|copy|truncate) (?:table )?(?:only )?(?:\S+ \. )?(\S+)/g;
const CATALOG =
  /\bpg_(?!advisory|try_advisory|notify|sleep)|\b(?:oid|regclass|regtype|last_value)\b/;
const UNCONTROLLED =
  /'(?:now|today|tomorrow|yesterday)'|\b(?:gen_salt|uuid_generate_v1\w*|uuidv7|pg_sleep_until|txid_current|pg_current_xact_id|pg_backend_pid|tablesample|synchronous_commit)\b|\bage(?= \( [^,]*?\))/g;

export const rewritten = (text: string): Statement => {
  const found: Findings = { words: [], calls: new Set(), uncontrolled: new Set() };
  const sql = rewrite(text, found, false);
  const words = found.words.join(" ");
  const isRoutine = STORED_CODE.test(words);
  return {
    text,
    sql,
    verb: found.words[0] ?? "",
    isRoutine,
    usesClock: found.calls.has("clock"),
    setsTimeouts: found.calls.has("timeouts"),
    listens: found.words.includes("listen"),
    readsCatalog: CATALOG.test(words),
    writes: [...words.matchAll(WRITE)].map(([, table]) => table!),
    mayChangeSchema: SCHEMA.test(words),
    mayRunDdl: isRoutine && (SCHEMA.test(words.slice(1)) || found.words.includes("execute")),
    changesRoles: ROLES.test(words),
    escapes: ESCAPES.test(words),
    uncontrolled: [...new Set([...found.uncontrolled, ...(words.match(UNCONTROLLED) ?? [])])],
  };
};

interface Findings {
  /** Strings are `'`, except for those that name a time. */
  readonly words: string[];
  readonly calls: Set<"clock" | "timeouts">;
  readonly uncontrolled: Set<string>;
}

const isString = ({ text }: SqlToken): boolean => /^(?:e?'|\$.*\$)/is.test(text);
const TIME_LITERAL = /^'(?:now|today|tomorrow|yesterday)'$/i;
const ROUTINE = /^(?:do\b|create (?:or replace )?(?:function|procedure)\b)/;

/** @param isInRoutine whether the text is, or is within, the body of a function or a `DO` block. */
const rewrite = (sql: string, found: Findings, isInRoutine: boolean): string => {
  const tokens = sqlTokens(sql);
  const wordAt = (at: number): string => tokens[at]?.word ?? "";
  const hasCode = isInRoutine || ROUTINE.test([0, 1, 2, 3].map(wordAt).join(" "));
  let [result, copied] = ["", 0];
  const replace = (first: number, last: number, text: string): void => {
    result += sql.slice(copied, tokens[first]!.start) + text;
    copied = tokens[last]!.end;
  };
  for (const [at, token] of tokens.entries()) {
    const { word, text } = token;
    const [before, after] = [wordAt(at - 1), wordAt(at + 1)];
    const caller = before === "(" ? wordAt(at - 2) : before;
    const timeout = TIMEOUT_NAMES.find((name) => word === name || word === `'${name}'`);
    if (!isString(token)) found.words.push(word);
    else found.words.push(TIME_LITERAL.test(text) ? text.toLowerCase() : "'");
    if (timeout !== undefined) {
      const isSetting = isString(token)
        ? ["set_config", "current_setting"].includes(caller)
        : ["set", "local", "session", "reset"].includes(before) && wordAt(0) !== "update";
      if (before === "show")
        replace(at - 1, at, `SELECT current_setting('strategos.${timeout}') AS ${timeout}`);
      if (!isSetting) continue;
      replace(at, at, isString(token) ? `'strategos.${timeout}'` : `strategos.${timeout}`);
      found.calls.add("timeouts");
      if (hasCode || wordAt(0) === "alter") found.uncontrolled.add(timeout);
    } else if (isString(token)) {
      const quote = /^(?:e?'|\$.*?\$)/is.exec(text)![0];
      const isCode = quote.startsWith("$") || ["as", "do", "execute", "format"].includes(caller);
      if (hasCode && isCode) replace(at, at, rewriteBody(text, quote, found));
    } else if (TIME_KEYWORDS.includes(text.toLowerCase()) && before !== "." && before !== "as") {
      replace(at, at, `strategos."${word}"${after === "(" ? "" : "()"}`);
      found.calls.add("clock");
    } else if (Object.hasOwn(SIMULATED_FUNCTIONS, word) && after === "(") {
      const first = before === "." ? at - 2 : at;
      const isBuiltIn =
        first === at || wordAt(first) === "pg_catalog" || /^(?:uuid|gen)/.test(word);
      if (!isBuiltIn || ["function", "exists"].includes(wordAt(first - 1))) continue;
      replace(first, at, `strategos.${word}`);
      if (SIMULATED_FUNCTIONS[word]!.includes("strategos.time")) found.calls.add("clock");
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
