/** Known answers about timeouts, which are those of PostgreSQL 18. */

const SET = "SET transaction_timeout = 500";
const RECOVERY = [SET, "BEGIN", "SAVEPOINT s", "SELECT 1 / 0", "ROLLBACK TO s"];

/** Statements and waits in ms, with the error that ends the session, or else the last result. */
export const TIMED_TRANSACTIONS: Record<string, readonly [readonly (string | number)[], string]> = {
  "ends an idle transaction": [[SET, "BEGIN", 900, "COMMIT"], "25P04"],
  "adds up the statements of a transaction": [
    [SET, "BEGIN", "SELECT pg_sleep(0.3)", "SELECT pg_sleep(0.4)", "COMMIT"],
    "25P04",
  ],
  "ends an implicit transaction": [[SET, "SELECT pg_sleep(0.9)"], "25P04"],
  "spares an idle session and short transactions": [
    [SET, 900, "BEGIN", 300, "COMMIT", "BEGIN", 300, "COMMIT"],
    "COMMIT",
  ],
  "starts again with a chained transaction": [
    [SET, "BEGIN", 300, "COMMIT AND CHAIN", 300, "COMMIT"],
    "COMMIT",
  ],
  "starts again when a routine commits": [
    [SET, "DO $$ BEGIN PERFORM pg_sleep(0.3); COMMIT; PERFORM pg_sleep(0.3); END $$"],
    "DO",
  ],
  "starts when a transaction sets it": [
    ["BEGIN", 900, "SET LOCAL transaction_timeout = 500", 300, "COMMIT", "BEGIN", 900, "COMMIT"],
    "COMMIT",
  ],
  "can be local": [["BEGIN", "SET LOCAL transaction_timeout = 500", 900, "COMMIT"], "25P04"],
  "is not prolonged by a new value": [
    [SET, "BEGIN", "SET transaction_timeout = 9000", 900, "COMMIT"],
    "25P04",
  ],
  "stops at the value 0": [[SET, "BEGIN", "SET transaction_timeout = 0", 900, "COMMIT"], "COMMIT"],
  "stops at an error": [[SET, "BEGIN", "SELECT 1 / 0", 900, "ROLLBACK"], "ROLLBACK"],
  "stays stopped after a rollback to a savepoint": [[...RECOVERY, 900, "COMMIT"], "COMMIT"],
  "starts again at a new value after an error": [
    [...RECOVERY, "SET transaction_timeout = 400", 900, "COMMIT"],
    "25P04",
  ],
  "goes on after an error that a routine handles": [
    [SET, "BEGIN", "DO $$ BEGIN PERFORM 1 / 0; EXCEPTION WHEN OTHERS THEN END $$", 900, "COMMIT"],
    "25P04",
  ],
  "overrides an equal statement_timeout": [
    [SET, "SET statement_timeout = 500", "SELECT pg_sleep(0.9)"],
    "25P04",
  ],
  "leaves a shorter statement_timeout": [
    [SET, "SET statement_timeout = 100", "SELECT pg_sleep(0.9)"],
    "57014",
  ],
};

const LOCK_TIMEOUT = "lock_timeout = 100";
const BLOCKED = "UPDATE t SET n = 9 WHERE id = 1; RETURN 'done';";

/** A setting, the body of a function that waits for a locked row, and its result or error. */
export const HANDLERS: Record<string, readonly [string, string, string]> = {
  "catches a lock timeout, with its code and message": [
    LOCK_TIMEOUT,
    `BEGIN ${BLOCKED} EXCEPTION WHEN lock_not_available THEN RETURN SQLSTATE || SQLERRM; END`,
    "55P03canceling statement due to lock timeout",
  ],
  "catches it by its code, in a later handler": [
    LOCK_TIMEOUT,
    `BEGIN ${BLOCKED} EXCEPTION WHEN query_canceled THEN RETURN 'wrong'; WHEN SQLSTATE '55P03' THEN RETURN 'right'; END`,
    "right",
  ],
  "catches it in an outer block, whose changes are undone": [
    LOCK_TIMEOUT,
    `DECLARE x int; BEGIN UPDATE t SET n = 7 WHERE id = 2; IF true THEN <<own>> BEGIN ${BLOCKED} EXCEPTION WHEN unique_violation THEN RETURN 'wrong'; END own; END IF; EXCEPTION WHEN OTHERS THEN RETURN (SELECT n FROM t WHERE id = 2); END`,
    "0",
  ],
  "may sleep and try again": [
    LOCK_TIMEOUT,
    `BEGIN FOR i IN 1..3 LOOP BEGIN ${BLOCKED} EXCEPTION WHEN lock_not_available THEN PERFORM pg_sleep(0.1); END; END LOOP; RETURN 'given up'; END`,
    "given up",
  ],
  "may raise it again": [
    LOCK_TIMEOUT,
    `BEGIN ${BLOCKED} EXCEPTION WHEN lock_not_available THEN RAISE; END`,
    "55P03",
  ],
  "does not take it for a cancellation": [
    LOCK_TIMEOUT,
    `BEGIN ${BLOCKED} EXCEPTION WHEN query_canceled THEN RETURN 'wrong'; END`,
    "55P03",
  ],
  "does not catch a statement's timeout": [
    "statement_timeout = 100",
    `BEGIN ${BLOCKED} EXCEPTION WHEN OTHERS THEN RETURN 'wrong'; END`,
    "57014",
  ],
};
