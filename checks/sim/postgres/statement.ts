/**
 * Classifies a statement before it runs: whether it must be refused, what the verdict must assume
 * about it, and what must be undone after it. The rules look at the commands, calls and tables that
 * `nested-code.ts` finds, so they also apply within `DO` blocks, routine bodies and dynamic SQL.
 */
import { words } from "../modules/stand-ins.ts";
import { UNCONTROLLED_FUNCTIONS } from "./functions.ts";
import { allSqlEffects, readSqlCode } from "./nested-code.ts";
import type { SqlCall, SqlCommand, SqlOutline, SqlWrite } from "./outline.ts";
import { isRelativeTime, relativeTimesIn } from "./relative-times.ts";
import { rewriteSql } from "./rewrite.ts";
import { addRoutinePoints } from "./routine-points.ts";
import { sqlIdentifier, sqlStringValue } from "./tokens.ts";

/** An SQL statement, with what the driver must know about it. */
export interface Statement {
  /** The statement as the user has written it. */
  readonly text: string;
  /** The rewritten statement, which the server gets. */
  readonly sql: string;
  /** The first token in lower case, such as `select`; empty for an empty statement. */
  readonly verb: string;
  /** Whether the statement defines code that runs later: a function, procedure, view or rule. */
  readonly isRoutine: boolean;
  readonly usesClock: boolean;
  /** Whether the statement's result can change without a commit, as that of `SELECT now()` can. */
  readonly isVolatile: boolean;
  /** Whether the statement is `COMMIT`, or its synonym `END`. */
  readonly commits: boolean;
  /** Whether the statement ends a transaction and begins the next, as `COMMIT AND CHAIN` does. */
  readonly chains: boolean;
  /** Whether the statement may set a custom setting, such as `app.tenant`. */
  readonly definesSettings: boolean;
  readonly setsTimeouts: boolean;
  /** Whether the statement may seed `random()`. */
  readonly setsSeed: boolean;
  /** Whether the statement is `LISTEN`, or contains code that runs `LISTEN`. */
  readonly listens: boolean;
  /** Whether the statement may read server state that differs between runs, such as OIDs. */
  readonly readsCatalog: boolean;
  /** Whether the statement may read the id of the transaction that has written a row. */
  readonly readsWriterIds: boolean;
  /** Whether it may depend on which of two transactions has the lower id. */
  readonly ordersWriterIds: boolean;
  /** The lower-case names of the tables that the statement inserts into, updates or truncates. */
  readonly writes: readonly string[];
  /** Whether the statement may change a system catalog, not counting the routines that it calls. */
  readonly mayChangeCatalogs: boolean;
  /**
   * Whether the statement cannot share a session with other clients: it leaves state there, as
   * `PREPARE` does, or it sleeps, signals a backend, or is a `COPY`.
   */
  readonly needsOwnSession: boolean;
  /**
   * Whether the statement changes roles or their server-wide rights, which outlive the database.
   */
  readonly changesRoles: boolean;
  /** Whether the statement has effects outside the scratch database, as `ALTER SYSTEM` does. */
  readonly escapes: boolean;
  /**
   * The names of the SQL features in the statement that use time, randomness or ids which the
   * simulator cannot control, such as `tablesample`, or `'now'` in a routine. Each becomes an
   * assumption of the verdict.
   */
  readonly uncontrolled: readonly string[];
}

/**
 * Classifies and rewrites a statement. It need not be valid SQL. `loadSqlParser` must have
 * finished.
 * @param systemRelations the names of the tables and views in the server's schema `pg_catalog`.
 */
export const analyseStatement = (text: string, systemRelations: ReadonlySet<string>): Statement => {
  const code = readSqlCode(text);
  const withPoints = addRoutinePoints(code);
  const sent = withPoints === text ? code : readSqlCode(withPoints);
  const { sql, usesClock, setsTimeouts, uncontrolled: notRewritten } = rewriteSql(sent);
  const outermost = code.outlines[0]?.commands[0];
  const verb = outermost?.tokens[0]?.word ?? "";

  const outlines = allSqlEffects(code);
  const commands = outlines.flatMap((outline) => outline.commands);
  const calls = outlines.flatMap((outline) => outline.calls);
  const writes = outlines.flatMap((outline) => outline.writes);
  const hasCommand = (phrases: readonly string[]): boolean =>
    commands.some((command) => startsWithAny(command, phrases));

  const listens = hasCommand(["listen"]);
  const readsCatalog = outlines.some((outline) => mayReadCatalog(outline, systemRelations));
  const found = outlines.flatMap((outline) =>
    uncontrolledIn(outline, !code.outlines.includes(outline)),
  );
  const uncontrolled = [...new Set([...notRewritten, ...found])];
  const hasRelativeTime = code.outlines.some(({ tokens }) => relativeTimesIn(tokens).length > 0);

  return {
    text,
    sql,
    verb,
    isRoutine: hasCommand(ROUTINE_COMMANDS),
    usesClock,
    isVolatile: usesClock || hasRelativeTime || readsCatalog || uncontrolled.length > 0,
    commits: verb === "commit" || verb === "end",
    chains: outermost !== undefined && chainsTransactions(outermost),
    definesSettings: outlines.some(definesSettings),
    setsTimeouts,
    setsSeed: outlines.some(setsSeed),
    listens,
    readsCatalog,
    readsWriterIds: WRITER_ID.test(text),
    ordersWriterIds: ID_ORDER.test(text),
    writes: writes.filter(({ isDelete }) => !isDelete).map(({ table }) => table.toLowerCase()),
    mayChangeCatalogs:
      !VERBS_WITHOUT_DDL.has(verb) ||
      commands.some(({ maySelectInto }) => maySelectInto) ||
      calls.some(isLargeObjectCall),
    needsOwnSession:
      listens ||
      calls.some(isSessionCall) ||
      (outermost !== undefined && isSessionCommand(outermost)),
    changesRoles:
      hasCommand(ROLE_COMMANDS) || commands.some(({ grantsOnServer }) => grantsOnServer),
    escapes:
      hasCommand(SERVER_COMMANDS) ||
      commands.some(({ copiesOnServer }) => copiesOnServer) ||
      calls.some(({ name }) => SERVER_FUNCTIONS.some((family) => family.test(name))) ||
      writes.some((write) => isCatalogWrite(write, systemRelations)),
    uncontrolled,
  };
};

/** Matches in strings too, which may be dynamic SQL. */
const WRITER_ID = /\b(?:xmin|(?:txid_current|pg_current_xact_id)(?:_if_assigned)?)\b/i;

/**
 * Matches a look into a snapshot, and a transaction id that is sorted or compared by size. An
 * optimistic lock, which tests `xmin` for equality, does none of these.
 */
const ID_ORDER = new RegExp(
  [
    String.raw`\b(?:pg|txid)_(?:current_snapshot|snapshot_xm|visible_in_snapshot)`,
    String.raw`(?:\border\s+by\b[^;]*|\b(?:age|min|max)\s*\([^)]*)\b(?:xmin|tx\w*|x(?:act)?_?id|transaction_?id)\b`,
    String.raw`\bxmin\b[\w:\s)]*(?:<(?!>)|>)`,
  ].join("|"),
  "i",
);

const CONTROL_VERBS = new Set([
  "",
  ...words("begin start commit end rollback abort savepoint release set reset show"),
]);

const VERBS_WITHOUT_DDL = new Set([
  ...CONTROL_VERBS,
  ...words(`select insert update delete merge with values table ( call copy truncate lock listen
    unlisten notify declare fetch move close prepare execute deallocate discard`),
]);

/** Whether a statement only controls a transaction or a setting, and reads and writes no rows. */
export const isControl = ({ verb }: Statement): boolean => CONTROL_VERBS.has(verb);

/** Whether a command begins with one of some phrases of keywords, such as `drop database`. */
const startsWithAny = ({ tokens }: SqlCommand, phrases: readonly string[]): boolean =>
  phrases.some((phrase) => phrase.split(" ").every((word, at) => tokens[at]?.word === word));

const hasWordPair = ({ tokens }: SqlCommand, first: string, second: string): boolean =>
  tokens.some(({ word }, at) => word === first && tokens[at + 1]?.word === second);

/** Combines each verb with each kind of object, into phrases such as `drop database`. */
const combine = (verbs: readonly string[], objects: readonly string[]): string[] =>
  verbs.flatMap((verb) => objects.map((object) => `${verb} ${object}`));

const ROUTINE_COMMANDS = combine(
  ["create", "create or replace"],
  ["function", "procedure", "view", "recursive view", "rule"],
);

const ROLE_COMMANDS = [
  ...combine(["create", "alter", "drop"], ["role", "user", "group"]),
  "reassign owned",
  "drop owned",
];

/** The commands that affect other databases or servers, or whose effect outlives the session. */
const SERVER_COMMANDS = [
  ...combine(["create", "alter", "drop"], ["database", "tablespace", "subscription", "server"]),
  ...combine(["comment on"], ["database", "role", "tablespace"]),
  "alter system",
  "prepare transaction",
  "security label",
];

/** The names of the functions that reach other servers, use files, or administer the server. */
const SERVER_FUNCTIONS = [
  /^dblink/,
  /^lo_(?:import|export)$/,
  /^pg_ls_/,
  /^pg_(?:reload_conf|promote|switch_wal|rotate_logfile)$/,
  /^pg_(?:\w+_)?(?:replication|backup|logical|wal_replay|stat_reset|file)/,
];

/**
 * Whether a write goes to a system catalog. A table named just `pg_` counts too: it is the constant
 * part of a name that dynamic SQL computes, as in `'pg_' || name`.
 */
const isCatalogWrite = ({ schema, table }: SqlWrite, systemRelations: ReadonlySet<string>) =>
  schema === undefined ? systemRelations.has(table) || table === "pg_" : schema === "pg_catalog";

/** Whether a function works on large objects, which the server stores in its system catalogs. */
const isLargeObjectCall = ({ name }: SqlCall): boolean => name.startsWith("lo_");

const chainsTransactions = (command: SqlCommand): boolean =>
  startsWithAny(command, ["commit", "end", "rollback", "abort"]) &&
  hasWordPair(command, "and", "chain");

const SESSION_COMMANDS = [
  ...words("set reset prepare deallocate discard copy"),
  "create temp",
  "create temporary",
];

/** Whether a command changes its session beyond the current transaction, or is a `COPY`. */
const isSessionCommand = (command: SqlCommand): boolean => {
  if (startsWithAny(command, ["set local", "set transaction", "set constraints"])) return false;
  if (startsWithAny(command, ["declare"])) return hasWordPair(command, "with", "hold");
  return startsWithAny(command, SESSION_COMMANDS);
};

/** Whether a call takes a lock or changes a setting for the whole session, sleeps, or signals. */
const isSessionCall = ({ name, argumentStarts }: SqlCall): boolean =>
  name === "set_config"
    ? argumentStarts[2]?.word === "false"
    : /^pg_(?:(?:try_)?advisory_lock|sleep|cancel_backend|terminate_backend)/.test(name);

/** Whether SQL sets a custom setting such as `app.tenant`, or a setting whose name it computes. */
const definesSettings = ({ settings, calls }: SqlOutline): boolean =>
  settings.some(({ keyword, isCustom }) => keyword.word === "set" && isCustom) ||
  calls.some(({ name, argumentStarts }) => {
    if (name !== "set_config") return false;
    const setting = sqlStringValue(argumentStarts[0]);
    return !setting || setting.includes(".");
  });

/** The names of the schemas, columns, types and functions that expose the server's own state. */
const CATALOG_NAMES = new Set(
  words(`pg_catalog pg_temp information_schema oid regclass regtype last_value current_database
    current_catalog`),
);

/** Matches the names of system functions, except those whose results are the same in every run. */
const CATALOG_FUNCTION = /^pg_(?!advisory|try_advisory|notify|sleep)/;

/**
 * Whether a name belongs to a view or function of the server's statistics, or of an extension's.
 */
const isStatisticsName = (name: string): boolean => name.startsWith("pg_stat_");

const mayReadCatalog = ({ tokens, calls }: SqlOutline, systemRelations: ReadonlySet<string>) =>
  calls.some(({ name }) => CATALOG_FUNCTION.test(name)) ||
  tokens
    .map(sqlIdentifier)
    .some((name) => CATALOG_NAMES.has(name) || systemRelations.has(name) || isStatisticsName(name));

const setsSeed = ({ settings, calls }: SqlOutline): boolean =>
  settings.some(({ name, isCustom }) => name === "seed" && !isCustom) ||
  calls.some(
    ({ name, argumentStarts: [setting] }) =>
      name === "setseed" || (name === "set_config" && sqlStringValue(setting) === "seed"),
  );

/**
 * Whether an SQL call uses time, randomness or ids that the simulator cannot control. That includes
 * `age(t)` with one argument, which subtracts `t` from the real date.
 */
const isUncontrolledCall = ({ name, argumentStarts }: SqlCall): boolean =>
  UNCONTROLLED_FUNCTIONS.has(name) || (name === "age" && argumentStarts.length === 1);

/**
 * Names the parts of some SQL that use time, randomness or ids which the simulator cannot control,
 * in the order of the text.
 * @param isNested whether the SQL is within a string, which `time-resolver.ts` does not enter.
 */
const uncontrolledIn = ({ tokens, calls, settings }: SqlOutline, isNested: boolean): string[] => {
  const uses = [
    ...calls.filter(isUncontrolledCall),
    ...settings.filter(({ name }) => name === "synchronous_commit"),
  ];
  const nameTokens = new Set(uses.map(({ nameToken }) => nameToken));

  return tokens.flatMap((token) => {
    const value = sqlStringValue(token);
    if (value !== null) return isNested && isRelativeTime(value) ? `'${value.toLowerCase()}'` : [];

    const name = sqlIdentifier(token);
    return nameTokens.has(token) || token.word === "tablesample" || isStatisticsName(name)
      ? name
      : [];
  });
};
