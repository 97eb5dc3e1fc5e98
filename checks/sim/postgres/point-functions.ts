/** The SQL functions behind preemption points (`preemption.ts`), and the text that calls them. */
import { backendSequence, CALL_CODE } from "./functions.ts";

/**
 * The text of a point in a routine, by language. It has no quote or line break, so it fits into any
 * string constant and keeps line numbers. Unlike `PERFORM`, an `IF` leaves `FOUND` as it is.
 */
export const ROUTINE_POINTS = {
  plpgsql: "IF strategos.preempt() IS NULL THEN END IF; ",
  sql: "SELECT strategos.preempt(); ",
};

/**
 * The two ends of an inner block, which turns a cancellation into the lock error that it stands for
 * (`lock-errors.ts`). Like a point, they have no quote or line break.
 */
export const LOCK_ERROR_BLOCK = {
  begin: " BEGIN /* strategos */",
  end: "EXCEPTION WHEN query_canceled THEN IF strategos.raise_lock_error() THEN END IF; RAISE; END; ",
};

/** All texts that the simulator inserts into routines. */
export const ROUTINE_INSERTIONS = [ROUTINE_POINTS, LOCK_ERROR_BLOCK].flatMap((texts) =>
  Object.values(texts),
);

/** The name and the value of the column that a point adds to the result of a write. */
export const POINT_COLUMN = "strategos_preemption_point";
export const ROW_POINT = `strategos.preempt() AS ${POINT_COLUMN}`;

/** Turns the preemption points of pooled connection $1 off ($2 = 1) or on ($2 = 0). */
export const MUTE_POINTS = "SELECT setval(('strategos.muted_' || $1)::regclass, $2)";

/** Maps each column of the catalogs that holds the source of a routine to its table or view. */
export const SOURCE_COLUMNS = new Map([
  ["prosrc", "pg_proc"],
  ["routine_definition", "routines"],
]);

const withoutPointsSql = (source: string): string =>
  ROUTINE_INSERTIONS.reduce((sql, text) => `replace(${sql}, '${text}', '')`, source);

/** How often a paused backend polls without sleeping. The driver usually wakes it at once. */
const SPINS = 200;

/**
 * Creates the function that pauses a backend at a preemption point until the driver wakes it. It
 * never pauses in slot 0, which is that of the driver's own connections and of PGlite.
 */
const PREEMPT = `CREATE FUNCTION strategos.preempt(detail text = '') RETURNS text LANGUAGE plpgsql AS $$
  DECLARE woken bigint; polls int := 0;
  BEGIN
    IF current_setting('strategos.slot') <> '0' AND
        pg_sequence_last_value(${backendSequence("muted")}) IS DISTINCT FROM 1 THEN
      woken := pg_sequence_last_value(${backendSequence("woken")});
      RAISE INFO 'preempt' USING ERRCODE = '${CALL_CODE}', DETAIL = $1;
      WHILE pg_sequence_last_value(${backendSequence("woken")}) IS NOT DISTINCT FROM woken LOOP
        polls := polls + 1;
        IF polls > ${SPINS} THEN PERFORM pg_sleep(0.001); END IF;
      END LOOP;
    END IF;
    RETURN '${POINT_COLUMN}';
  END $$`;

/**
 * The functions that try a lock. Their wrappers have a point before the attempt, because a statement
 * takes its snapshot first: another session can lock, commit and unlock in between, unseen. A lock
 * that waits needs no point, since the search finds that order by letting it wait.
 */
export const TRY_LOCKS = ["lock", "lock_shared", "xact_lock", "xact_lock_shared"].map(
  (kind) => `pg_try_advisory_${kind}`,
);

/**
 * Returns the SQL that creates the wrapper of a function in `TRY_LOCKS`. The wrapper's preemption
 * notice has the isolation level as its detail. `COST 1` is the cost of the wrapped function, so
 * the planner evaluates a query's conditions in the same order.
 */
const createTryLockSql = (name: string, types: string, values: string): string =>
  `CREATE FUNCTION strategos.${name}(${types}) RETURNS bool LANGUAGE plpgsql STRICT COST 1 AS $$ BEGIN
    PERFORM strategos.preempt(current_setting('transaction_isolation'));
    RETURN pg_catalog.${name}(${values});
  END $$`;

/**
 * Creates the SQL functions for preemption points. Each wrapper has the name of the function or
 * column that it wraps, so that result columns keep their names.
 */
export const CREATE_POINT_FUNCTIONS = [
  PREEMPT,
  ...TRY_LOCKS.map((name) => createTryLockSql(name, "bigint", "$1")),
  ...TRY_LOCKS.map((name) => createTryLockSql(name, "int, int", "$1, $2")),
  `CREATE FUNCTION strategos.pg_get_functiondef(oid) RETURNS text LANGUAGE sql STABLE
    AS $$ SELECT ${withoutPointsSql("pg_catalog.pg_get_functiondef($1)")} $$`,
  ...[...SOURCE_COLUMNS.keys()].map(
    (name) => `CREATE FUNCTION strategos.${name}(anyelement) RETURNS anyelement LANGUAGE plpgsql
      IMMUTABLE AS $$ BEGIN RETURN ${withoutPointsSql("$1::text")}; END $$`,
  ),
].join(";");
