/**
 * Puts preemption points (`preemption.ts`) into the bodies of volatile routines and `DO` blocks:
 * before each statement that may use the database, and before a trigger returns. For a deferred
 * trigger, the latter lies between its check and the commit. SQL that examines the source of a
 * routine is rewritten to see it without the points. Blocks that handle a lock error also get the
 * inner block that raises it (`lock-errors.ts`).
 */
import { words } from "../modules/stand-ins.ts";
import { LOCK_CONDITION } from "./lock-errors.ts";
import type { SqlCode } from "./nested-code.ts";
import { sqlCallAt, type SqlOutline } from "./outline.ts";
import { LOCK_ERROR_BLOCK, ROUTINE_POINTS, SOURCE_COLUMNS } from "./point-functions.ts";
import { applyEdits, type SqlEdit } from "./rewrite.ts";
import { nestingChange, requoteSqlString, sqlIdentifier, type SqlToken } from "./tokens.ts";

type Edits = readonly SqlEdit[];
type Tokens = readonly SqlToken[];

const insertAt = (start: number, replacement: string) => ({
  range: { start, end: start },
  replacement,
});

/**
 * Returns the text of some code, with points in all routines that it defines.
 * @param points the points of the code itself, if it is the body of a routine.
 */
export const addRoutinePoints = (code: SqlCode, points: Edits = []): string => {
  const edits = [...points, ...code.outlines.flatMap(hideInSources)];

  for (const { bodies, tokens } of code.outlines)
    for (const { token } of bodies) {
      const body = code.nested.get(token)!;
      const text = addRoutinePoints(body, pointsIn(body, wordsAround(tokens, token)));
      if (text !== body.text)
        edits.push({ range: token, replacement: requoteSqlString(token, text) });
    }
  return applyEdits(code.text, edits);
};

/** Lists the words of the statement that contains a token, except those within parentheses. */
const wordsAround = (tokens: Tokens, inner: SqlToken): string[] => {
  let found: string[] = [];
  let depth = 0;
  for (const token of tokens) {
    depth += nestingChange(token);
    if (token.word === ";" && token.start > inner.start) break;
    if (token.word === ";") found = [];
    else if (depth === 0 && token !== inner) found.push(token.word.replaceAll(/["']/g, ""));
  }
  return found;
};

/** @param definition the words of the statement that defines the routine. */
const pointsIn = (body: SqlCode, definition: readonly string[]): Edits => {
  // All statements of such a function read one snapshot, so a pause would change nothing.
  const hasOneSnapshot = definition.includes("stable") || definition.includes("immutable");

  const tokens = body.outlines.flatMap((outline) => outline.tokens);
  const clause = definition.lastIndexOf("language");
  const language = clause < 0 && definition.includes("do") ? "plpgsql" : definition[clause + 1];
  if (language === "sql" && !hasOneSnapshot)
    return body.outlines
      .slice(1)
      .map((outline) => insertAt(outline.tokens[0]!.start, ROUTINE_POINTS.sql));
  // The semicolons within a `BEGIN ATOMIC` would be taken for those of PL/pgSQL.
  if (language !== "plpgsql" || tokens.some(({ word }) => word === "atomic")) return [];

  const pausesAtReturn = definition.includes("trigger") && mayUseDatabase(tokens);
  const parts = [...plpgsqlParts(tokens)];
  const points = parts
    .filter((part, at) => !hasOneSnapshot && admitsPoint(part, parts[at - 1]))
    .filter((part) => mayUseDatabase(part) || (pausesAtReturn && part[0]!.word === "return"))
    .map((part) => insertAt(part[0]!.start, ROUTINE_POINTS.plpgsql));
  return [...lockErrorBlocks(parts), ...points];
};

/** Encloses the statements of each block that has a handler for a lock error in an inner block. */
const lockErrorBlocks = (parts: readonly Tokens[]): Edits => {
  const edits: SqlEdit[] = [];
  const blocks: { readonly begin: SqlToken; handlers?: SqlToken; isEnclosed?: boolean }[] = [];

  for (const part of parts) {
    const [first, second] = part.map(({ word }) => word);
    if (HEAD_ENDS.get(first!) === "begin") blocks.push({ begin: part.at(-1)! });
    if (first === "end" && !["if", "loop", "case"].includes(second!)) blocks.pop();

    const block = blocks.at(-1);
    if (block === undefined || block.isEnclosed || part.at(-1)!.word !== "then") continue;
    if (first === "exception") block.handlers = part[0]!;
    if (!block.handlers || !part.some(({ word }) => LOCK_CONDITION.test(word))) continue;

    block.isEnclosed = true;
    edits.push(
      insertAt(block.begin.end, LOCK_ERROR_BLOCK.begin),
      insertAt(block.handlers.start, LOCK_ERROR_BLOCK.end),
    );
  }
  return edits;
};

/** Maps the first word of a PL/pgSQL construct to the word after which its statements begin. */
const HEAD_ENDS = new Map([
  ...words("if elsif elseif case when").map((word) => [word, "then"] as const),
  ...words("loop while for foreach").map((word) => [word, "loop"] as const),
  ...words("# declare begin").map((word) => [word, "begin"] as const),
  ["else", "else"],
  ["<<", ">>"],
]);

/**
 * No point may precede these words. Most continue a construct. `SET TRANSACTION` and `LOCK` must be
 * able to come before a transaction's snapshot, which a point would take.
 */
const WITHOUT_POINT = new Set(words("# << declare elsif elseif when exception end set lock"));

/** Whether a point may precede a part of a PL/pgSQL body. None may follow a label. */
const admitsPoint = (part: Tokens, previous: Tokens | undefined): boolean =>
  !WITHOUT_POINT.has(part[0]!.word) && previous?.at(-1)!.word !== ">>";

/**
 * Yields the statements of a PL/pgSQL body. Of a compound statement it yields the head, such as
 * `IF … THEN`, then the statements within, and then the end.
 */
function* plpgsqlParts(tokens: Tokens): Generator<Tokens> {
  let start = 0;
  let depth = 0;
  for (const [at, token] of tokens.entries()) {
    const first = tokens[start]!.word;
    const isHandler = first === "exception" && tokens[start + 1]?.word === "when";
    const last = isHandler ? "then" : (HEAD_ENDS.get(first) ?? ";");
    depth += nestingChange(token);
    if (depth > 0 || token.word !== last || tokens[at - 1]?.word === ".") continue;

    yield tokens.slice(start, at + 1);
    start = at + 1;
  }
}

const DATABASE_WORDS = new Set(
  words("select insert update delete merge truncate perform execute call open commit rollback"),
);
const TEXT_FUNCTIONS = new Set(
  words("md5 length lower upper trim btrim replace regexp_replace strpos substr left concat"),
);
/** Common keywords, types and functions that precede a parenthesis, and use no table. */
const COMPUTING_WORDS = new Set([
  ...TEXT_FUNCTIONS,
  ...words(`if elsif and or not in any row return cast coalesce nullif greatest least varchar
    numeric now clock_timestamp current_timestamp timezone format to_tsvector gen_random_uuid`),
]);

const mayUseDatabase = (tokens: Tokens): boolean =>
  tokens.some(
    ({ word }, at) =>
      DATABASE_WORDS.has(word) || (!COMPUTING_WORDS.has(word) && sqlCallAt(tokens, at) !== null),
  );

const BEFORE_EXPRESSION = new Set(words("select where and or when in = <> != ||"));
const AFTER_EXPRESSION = new Set(words("like ilike ~ ~* <> != || ::"));

/** Hides the points from expressions such as `md5(p.prosrc)`, which the server evaluates. */
const hideInSources = ({ tokens, calls }: SqlOutline): Edits => [
  ...calls
    .filter(({ schema = "pg_catalog" }) => schema === "pg_catalog")
    .filter(({ name }) => name === "pg_get_functiondef")
    .map((call) => ({ range: call, replacement: `strategos.${call.name}` })),
  ...tokens.flatMap((token, at) => {
    const column = sqlIdentifier(token);
    const catalog = SOURCE_COLUMNS.get(column);
    if (!catalog || !tokens.some((other) => sqlIdentifier(other) === catalog)) return [];

    const wordAt = (index: number): string => tokens[index]?.word ?? "";
    let first = at;
    while (first > 1 && wordAt(first - 1) === ".") first -= 2;
    const isExpression =
      BEFORE_EXPRESSION.has(wordAt(first - 1)) ||
      AFTER_EXPRESSION.has(wordAt(at + 1)) ||
      (wordAt(first - 1) === "(" && TEXT_FUNCTIONS.has(wordAt(first - 2)));
    if (!isExpression || wordAt(at + 1) === "(") return [];
    return [insertAt(tokens[first]!.start, `strategos.${column}(`), insertAt(token.end, ")")];
  }),
];
