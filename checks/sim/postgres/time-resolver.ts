/**
 * Replaces relative times (`relative-times.ts`) by constants of the simulated clock, just before the
 * server would convert them. So, as on a real server, `DEFAULT 'now()'` stays the time at which the
 * column was created, and a prepared statement keeps the time at which it was prepared.
 *
 * Where the SQL states no type, as in `SET seen = 'now'`, the server infers one: the driver's own
 * connection parses the statement with a parameter in place of the constant. If it infers
 * no time, as for a table that is not committed yet, the text stays as it is. The verdict then names
 * it, since even a column of text may be cast to a time later.
 */
import { type Backend, SqlError, type SqlRows } from "./backend.ts";
import {
  isCastToTime,
  isDeclaredTime,
  isRelativeTime,
  MAX_TIME_LENGTH,
  RELATIVE_WORD,
  relativeTimesIn,
  TIME_TYPE,
} from "./relative-times.ts";
import { applyEdits, type SqlEdit } from "./rewrite.ts";
import { requoteSqlString, type SqlToken, sqlTokens } from "./tokens.ts";
import {
  driverSqlMessages,
  MessageFields,
  pgMessage,
  type PgMessage,
  prepareMessage,
  withBoundValues,
} from "./wire.ts";

export interface TimeContext {
  /** The start of the transaction, in simulated µs since 1970. */
  readonly now: number;
  readonly zone: string;
  /** Receives each text that the server may still convert by its real clock. */
  readonly onMissed: (value: string) => void;
}

const ABSOLUTE_TIME = `SELECT strategos.absolute_time($1,
  timestamptz 'epoch' + interval '1 microsecond' * $2::bigint, $3)`;

const PROBE = "strategos_probe";
/** Makes a probe give up on a lock after 1 ms. Clients are suspended, and cannot release it. */
const GIVE_UP_ON_LOCKS = "SELECT WHERE set_config('lock_timeout', '1', true) IS NULL";

/** Whether a parameter of the probe is a time. The category `D` includes domains over times. */
const isTimeSql = (
  position: number,
): string => `SELECT typcategory = 'D' OR typname ~ '^_?${TIME_TYPE}$'
  FROM pg_prepared_statements, unnest(parameter_types) WITH ORDINALITY given (id, n), pg_type
  WHERE name = '${PROBE}' AND n = ${position} AND pg_type.oid = id`;

export class TimeResolver {
  readonly #control: Backend | null;

  /** @param control the driver's connection; null on PGlite, where it is not a session of its own. */
  constructor(control: Backend | null) {
    this.#control = control;
  }

  /** Resolves the constants of a statement, but not those in the body of a routine. */
  async resolveSql(sql: string, context: TimeContext): Promise<string> {
    if (!RELATIVE_WORD.test(sql)) return sql;

    const tokens = [...sqlTokens(sql)];
    const edits: SqlEdit[] = [];
    for (const { token, at, value } of relativeTimesIn(tokens)) {
      if (tokens[at - 2]?.word === "absolute_time") continue;

      const isStated = isCastToTime(tokens, at) || isDeclaredTime(tokens, at);
      const isTime = isStated || (await this.#isTime(...probeOfConstant(sql, tokens, at)));
      const resolved = await this.#resolve(value.toLowerCase(), isTime, context);
      if (resolved !== null)
        edits.push({ range: token, replacement: requoteSqlString(token, resolved) });
    }
    return applyEdits(sql, edits);
  }

  /** Resolves the parameters of a Bind. @param parse the Parse message of its statement. */
  async resolveBind(bind: PgMessage, parse: PgMessage, context: TimeContext): Promise<PgMessage> {
    const fields = new MessageFields(parse);
    fields.text();
    const probe = pgMessage("P", PROBE, fields.bytes());

    return withBoundValues(bind, async (bytes, at) => {
      const value = bytes.toString("latin1", 0, MAX_TIME_LENGTH + 1);
      if (!isRelativeTime(value)) return bytes;

      const resolved = await this.#resolve(value, await this.#isTime(probe, at + 1), context);
      return resolved === null ? bytes : Buffer.from(resolved);
    });
  }

  /** Resolves a text such as `now` against virtual time. Returns null if it needs no replacement. */
  async #resolve(value: string, isTime: boolean, context: TimeContext): Promise<string | null> {
    const parameters = [value, `${context.now}`, context.zone];
    const resolved =
      isTime && (await this.#ask((control) => control.query(ABSOLUTE_TIME, parameters)));
    if (!resolved) context.onMissed(value);
    return resolved || null;
  }

  /** Whether the server infers a time for a parameter, counted from 1. */
  async #isTime(probe: PgMessage, position: number): Promise<boolean> {
    const answer = await this.#ask((control) =>
      control.runMessages([
        pgMessage("C", `S${PROBE}`),
        ...driverSqlMessages(GIVE_UP_ON_LOCKS),
        probe,
        ...driverSqlMessages(isTimeSql(position)),
      ]),
    );
    return answer === "t";
  }

  /** Returns the first value of a query; null if it has none, or the server rejects it. */
  async #ask(query: (control: Backend) => Promise<SqlRows>): Promise<string | null> {
    if (this.#control === null) return null;

    const rows = await query(this.#control).catch((error: unknown): SqlRows => {
      if (error instanceof SqlError) return [];
      throw error;
    });
    return rows[0]?.[0] ?? null;
  }
}

const SETS_DEFAULT =
  /^alter table (?:if exists )?(.+?) (?:(?:add|alter|drop) .+ , )?alter (?:column )?(\S+) set default$/i;

/** Returns a Parse message with a parameter in place of `tokens[at]`, and that parameter's number. */
const probeOfConstant = (
  sql: string,
  tokens: readonly SqlToken[],
  at: number,
): [PgMessage, number] => {
  // DDL takes no parameters, so a default is probed as an assignment to its column.
  const head = tokens[0]!.word === "alter" ? tokens.slice(0, at).map(({ text }) => text) : [];
  const [, table, column] = SETS_DEFAULT.exec(head.join(" ")) ?? [];
  if (table !== undefined) return [prepareMessage(PROBE, `UPDATE ${table} SET ${column} = $1`), 1];

  const used = new Set(tokens.map(({ word }) => word).filter((word) => /^\$\d+$/.test(word)));
  const position = used.size + 1;
  const probe = applyEdits(sql, [{ range: tokens[at]!, replacement: ` $${position} ` }]);
  return [prepareMessage(PROBE, probe), position];
};
