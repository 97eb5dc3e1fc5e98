/**
 * Rewrites SQL so that it follows the simulation, also in routine bodies and dynamic SQL:
 *
 *     now(), CURRENT_DATE     strategos.now(), strategos."current_date"()     functions.ts
 *     'now'::text::date       strategos.absolute_time('now')::text::date      relative-times.ts
 *     pg_try_advisory_lock    strategos.pg_try_advisory_lock                  point-functions.ts
 *     SET lock_timeout = 5    SET strategos.lock_timeout = 5                  timeouts.ts
 *     COMMIT, in a routine    CALL strategos.guard_commit(); COMMIT           shared-catalogs.ts
 *
 * Only these tokens are replaced. The server gets the rest of the text as the client wrote it.
 */
import { SIMULATED_FUNCTIONS, TIME_KEYWORDS, UNCONTROLLED_FUNCTIONS } from "./functions.ts";
import type { SqlCode } from "./nested-code.ts";
import { type SqlCall, sqlCallAt, type SqlOutline } from "./outline.ts";
import { TRY_LOCKS } from "./point-functions.ts";
import { isCastAtRunTime, isCastToTime, relativeTimesIn } from "./relative-times.ts";
import { COMMIT_GUARD } from "./shared-catalogs.ts";
import { TIMEOUT_NAMES } from "./timeouts.ts";
import { requoteSqlString, type SqlRange, sqlStringValue } from "./tokens.ts";

/** What rewriting has learnt about a statement and the code nested in it. */
interface Findings {
  usesClock: boolean;
  /** Whether the statement sets a timeout, or reads one with `current_setting`. */
  setsTimeouts: boolean;
  /**
   * The names of timeouts and functions in this SQL that may escape the simulation:
   * - a timeout such as `lock_timeout` that is set inside a routine or by DDL, since the driver
   * does not notice when it takes effect;
   * - a call such as `now()` inside a string that may run as dynamic SQL.
   */
  readonly uncontrolled: Set<string>;
}

export interface SqlEdit {
  readonly range: SqlRange;
  readonly replacement: string;
}

export const rewriteSql = (code: SqlCode): Findings & { readonly sql: string } => {
  const findings: Findings = { usesClock: false, setsTimeouts: false, uncontrolled: new Set() };
  const sql = rewrite(code, findings, false);
  return { ...findings, sql };
};

/**
 * Rewrites SQL to use the simulated functions and timeouts, and returns the new text. Records in
 * `findings` whether the SQL uses the clock or timeouts, and what could not be rewritten.
 */
const rewrite = (code: SqlCode, findings: Findings, isNested: boolean): string => {
  const edits = code.outlines.flatMap((outline) => [
    ...redirectCalls(outline, findings),
    ...redirectTriggers(outline, findings),
    ...redirectTryLocks(outline),
    ...redirectTimes(outline, findings, isNested),
    ...redirectTimeouts(outline, findings, isNested),
    ...(code.isProcedural ? guardCommits(outline) : []),
  ]);

  for (const [token, inner] of code.nested) {
    const text = rewrite(inner, findings, true);
    if (text !== inner.text)
      edits.push({ range: token, replacement: requoteSqlString(token, text) });
  }

  if (code.isProcedural)
    for (const outline of code.outlines) recordMissedCalls(outline, edits, findings);
  return applyEdits(code.text, edits);
};

export const applyEdits = (text: string, edits: readonly SqlEdit[]): string => {
  if (edits.length === 0) return text;

  const bytes = Buffer.from(text);
  const ordered = edits.toSorted((left, right) => left.range.start - right.range.start);
  let result = "";
  let copied = 0;
  for (const { range, replacement } of ordered) {
    result += bytes.toString("utf8", copied, range.start) + replacement;
    copied = range.end;
  }
  return result + bytes.toString("utf8", copied);
};

/**
 * Whether an SQL call is to a function, such as `now()`, that has a simulated replacement in the
 * schema `strategos`. A user's function of the same name, such as `app.now()`, has none.
 */
const isSimulated = ({ schema = "pg_catalog", name, argumentStarts }: SqlCall): boolean => {
  // Without the name of an algorithm, `gen_salt` is the user's own function.
  if (name === "gen_salt" && /^\d*$/.test(argumentStarts[0]?.word ?? "")) return false;
  // The extensions uuid-ossp and pgcrypto may be installed in any schema.
  const isOfExtension = name.startsWith("uuid") || name.startsWith("gen");
  return Object.hasOwn(SIMULATED_FUNCTIONS, name) && (schema === "pg_catalog" || isOfExtension);
};

const redirectCalls = (
  { tokens, calls, timeKeywords }: SqlOutline,
  findings: Findings,
): SqlEdit[] => {
  const edits: SqlEdit[] = [];

  for (const call of calls.filter(isSimulated)) {
    edits.push({ range: call, replacement: `strategos.${call.name}` });
    findings.usesClock ||= SIMULATED_FUNCTIONS[call.name]!.includes("strategos.time");
  }

  for (const at of timeKeywords) {
    const keyword = tokens[at]!;
    const hasPrecision = tokens[at + 1]?.word === "(";
    const replacement = `strategos."${keyword.word}"${hasPrecision ? "" : "()"}`;
    edits.push({ range: keyword, replacement });
    findings.usesClock = true;
  }
  return edits;
};

const redirectTryLocks = ({ calls }: SqlOutline): SqlEdit[] =>
  calls
    .filter(
      ({ schema = "pg_catalog", name }) => schema === "pg_catalog" && TRY_LOCKS.includes(name),
    )
    .map((call) => ({ range: call, replacement: `strategos.${call.name}` }));

/**
 * Redirects the relative times, such as `'today'`, that the server reads only when the code runs.
 * DDL within a routine is left alone, since it may need a constant.
 */
const redirectTimes = (
  { tokens }: SqlOutline,
  findings: Findings,
  isNested: boolean,
): SqlEdit[] => {
  const runsLater = isNested && !tokens.some(({ word }) => word === "create" || word === "alter");
  return relativeTimesIn(tokens).flatMap(({ token, at }) => {
    if (!isCastAtRunTime(tokens, at) && !(runsLater && isCastToTime(tokens, at))) return [];

    findings.usesClock = true;
    // Without `|| ''`, PostgreSQL would name the result's column `absolute_time`.
    return { range: token, replacement: `(strategos.absolute_time(${token.text}) || '')` };
  });
};

/** Redirects the triggers of the extension `moddatetime`, whose code in C reads the real clock. */
const redirectTriggers = ({ tokens }: SqlOutline, findings: Findings): SqlEdit[] =>
  tokens.flatMap(({ word }, at) => {
    if (word !== "execute") return [];
    const call = sqlCallAt(tokens, at + (tokens[at + 3]?.word === "." ? 4 : 2));
    if (call?.name !== "moddatetime" || call.argumentStarts.length !== 1) return [];

    findings.usesClock = true;
    return { range: call, replacement: "strategos.moddatetime" };
  });

const TIMEOUTS: ReadonlySet<string> = new Set(TIMEOUT_NAMES);

const redirectTimeouts = (
  outline: SqlOutline,
  findings: Findings,
  isNested: boolean,
): SqlEdit[] => {
  // The driver reads a session's timeouts between statements. It therefore misses those that a
  // routine sets while it runs, and those that DDL stores for a function or a role.
  const isUnseen = isNested || ["create", "alter"].includes(outline.tokens[0]!.word);
  const edits: SqlEdit[] = [];
  const redirect = (timeout: string, range: SqlRange, replacement: string): void => {
    edits.push({ range, replacement });
    findings.setsTimeouts = true;
    if (isUnseen) findings.uncontrolled.add(timeout);
  };

  for (const { keyword, name, nameToken, isCustom } of outline.settings) {
    if (isCustom || !TIMEOUTS.has(name)) continue;
    if (keyword.word === "show") {
      // Rewrite `SHOW lock_timeout` to a `SELECT`, since `SHOW strategos.lock_timeout` would change
      // the name of the result's column.
      const replacement = `SELECT current_setting('strategos.${name}') AS ${name}`;
      edits.push({ range: { start: keyword.start, end: nameToken.end }, replacement });
    } else redirect(name, nameToken, `strategos.${name}`);
  }

  for (const { name, argumentStarts } of outline.calls) {
    if (name !== "set_config" && name !== "current_setting") continue;
    const setting = sqlStringValue(argumentStarts[0]) ?? "";
    if (TIMEOUTS.has(setting)) redirect(setting, argumentStarts[0]!, `'strategos.${setting}'`);
  }
  return edits;
};

const COMMITS = new Set(["commit", "commit and chain", "commit and no chain"]);

/**
 * Inserts `COMMIT_GUARD` before each `COMMIT` in PL/pgSQL code. That check keeps a routine from
 * committing changes outside the scratch database.
 *
 * A `commit` at the very start of the text is left alone. A PL/pgSQL body never starts that way, so
 * the text is a string within dynamic SQL, which may be mere data: `format('… %L', 'commit')`.
 */
const guardCommits = (outline: SqlOutline): SqlEdit[] =>
  outline.commands.slice(1).flatMap(({ tokens }) => {
    const [first] = tokens;
    const isCommit =
      first?.word === "commit" && COMMITS.has(tokens.map(({ word }) => word).join(" "));
    const hasSemicolon = tokens.at(-1) !== outline.tokens.at(-1);
    if (!isCommit || !hasSemicolon) return [];
    return { range: first, replacement: `${COMMIT_GUARD}; ${first.text}` };
  });

const CALL_PATTERNS = [
  ...Object.keys(SIMULATED_FUNCTIONS).map((name) => `${name}\\s*\\(`),
  ...TIME_KEYWORDS,
];
/** Matches text such as `now(` or `current_date` that is not yet in the schema `strategos`. */
const NOT_REWRITTEN = new RegExp(`(?<!strategos\\."?)\\b(?:${CALL_PATTERNS.join("|")})`, "i");

/**
 * Finds calls that may escape the simulation through dynamic SQL, as in `q := 'SELECT now()';
 * EXECUTE q`, and adds them to `findings.uncontrolled`. If the code has an `EXECUTE`, any of its
 * strings may run. Such a string cannot be rewritten, since it may also be plain data.
 */
const recordMissedCalls = (
  { tokens, bodies }: SqlOutline,
  edits: readonly SqlEdit[],
  findings: Findings,
): void => {
  if (!tokens.some(({ word }) => word === "execute")) return;

  for (const token of tokens) {
    if (token.kind !== "string" || bodies.some((body) => body.token === token)) continue;
    const text = edits.find(({ range }) => range === token)?.replacement ?? token.text;
    const missed = NOT_REWRITTEN.exec(text)?.[0];
    if (missed !== undefined) findings.uncontrolled.add(missed.replace(/\s*\($/, "()"));

    // Scan the raw text, since tokens can miss a call: a string that reaches `EXECUTE` through a
    // variable is not read as code, and a fragment may begin inside a quote that another opened.
    for (const [, name] of text.toLowerCase().matchAll(/\b(\w+)\s*\(/g))
      if (UNCONTROLLED_FUNCTIONS.has(name!)) findings.uncontrolled.add(name!);
  }
};
