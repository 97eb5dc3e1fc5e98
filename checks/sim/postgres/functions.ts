/**
 * Defines the schema `strategos`, with replacements for the SQL functions that read the clock, use
 * the system's entropy, sleep, or signal a backend. `rewrite.ts` redirects calls to them.
 *
 * The driver passes the time in through sequences, since a transaction sees their latest values at
 * any isolation level. A function calls the driver by raising a notice, such as `sleep 500`.
 * `random()` needs no replacement, since each session is seeded.
 */

/**
 * The SQLSTATE of the notices by which an SQL function asks the simulator for something, such as a
 * sleep in virtual time. These notices are not passed on to clients.
 */
export const CALL_CODE = "STRAT";

/**
 * The SQL sequences through which the simulator passes values to a backend. Each backend has its
 * own, such as `began_3` if its setting `strategos.slot` is 3. `began` and `sent` hold the start
 * times of its transaction and statement, in µs since 1970. Advancing `woken` ends its `pg_sleep`.
 * While `muted` is 1, it skips preemption points. `failed` tells it why it is being cancelled
 * (`lock-errors.ts`).
 */
const SEQUENCES = ["began", "sent", "woken", "muted", "failed"];

/**
 * Returns the SQL that creates one of the driver's sequences. It is unlogged where the server can
 * do that, from version 15, so that setting it takes no transaction id.
 */
export const createSequenceSql = (name: string): string => `DO $$ BEGIN
    EXECUTE format('CREATE %s SEQUENCE strategos.${name} MINVALUE 0',
      CASE WHEN current_setting('server_version_num')::int >= 150000 THEN 'UNLOGGED' END);
    GRANT SELECT, UPDATE ON strategos.${name} TO PUBLIC;
  END $$`;

export const createSequencesSql = (slot: number): string =>
  SEQUENCES.map((name) => createSequenceSql(`${name}_${slot}`)).join(";");

/**
 * Sets the simulated times that pooled connection number $1 sees: the start of its transaction
 * ($2), the start of its statement ($3), and the current time ($4).
 */
export const SET_TIMES = `SELECT setval(('strategos.began_' || $1)::regclass, $2),
  setval(('strategos.sent_' || $1)::regclass, $3), setval('strategos.clock', $4)`;

/**
 * Ends the simulated `pg_sleep` of pooled connection number $1, by advancing the sequence that the
 * sleeping function polls.
 */
export const WAKE = "SELECT nextval(('strategos.woken_' || $1)::regclass)";

export const sqlFunction = (returns: string, body: string, volatility = "VOLATILE"): string =>
  `RETURNS ${returns} LANGUAGE sql ${volatility} AS $$ SELECT ${body} $$`;

export const backendSequence = (sequence: string): string =>
  `('strategos.${sequence}_' || current_setting('strategos.slot'))::regclass`;
const timeIn = (sequence: string): string => `strategos.time(${backendSequence(sequence)})`;

/** Sets whether `clock_timestamp()` advances within a statement ($1 is 1) or stands still (0). */
export const SET_ADVANCING = "SELECT setval('strategos.advancing', $1)";
const IS_ADVANCING = "pg_sequence_last_value('strategos.advancing') = 1";
const READING = "strategos.time_reading()";
const CLOCK = `CASE WHEN ${IS_ADVANCING} THEN ${READING} ELSE strategos.time('strategos.clock') END`;
const NOW = `() ${sqlFunction("timestamptz", timeIn("began"), "STABLE")}`;
/** 32 random hexadecimal digits, in place of the system's entropy. */
const HEX = `CASE WHEN pg_sequence_last_value('strategos.entropy') > 0 THEN strategos.draw()
  ELSE md5(random()::text || random()) END`;
const UUID = `() ${sqlFunction("uuid", `overlay(overlay(${HEX} PLACING '4' FROM 13) PLACING 'a' FROM 17)::uuid`)}`;

/**
 * UUIDs and salts derive from `random()`, but must not repeat after `setseed`. This makes them
 * derive from a counter that starts at $1 instead, or from `random()` again if $1 is 0.
 */
export const SET_ENTROPY = "SELECT setval('strategos.entropy', $1)";

/**
 * Increments the entropy counter and returns its hash. It avoids `nextval`, which would change
 * `lastval()`. A read-only transaction cannot update the counter, so it hashes the counter together
 * with the clock and `random()`.
 */
const DRAW = `() RETURNS text LANGUAGE plpgsql AS $$
  DECLARE counter bigint := pg_sequence_last_value('strategos.entropy');
  BEGIN
    IF current_setting('transaction_read_only')::bool THEN
      RETURN md5(concat(counter, pg_sequence_last_value('strategos.clock'), random()));
    END IF;
    RETURN md5(setval('strategos.entropy', counter + 1)::text);
  END $$`;

/**
 * Lets pgcrypto check the arguments and encode the settings, and replaces the random end of its
 * salt. The last character of a Blowfish salt holds only two bits, which `e` satisfies.
 */
const GEN_SALT = `(text, int = 0) RETURNS text LANGUAGE plpgsql STRICT AS $$
  DECLARE salt text; size int;
  BEGIN
    EXECUTE concat('SELECT ', (SELECT extnamespace::regnamespace || '.' FROM pg_extension
      WHERE extname = 'pgcrypto'), 'gen_salt($1, $2)') INTO salt USING $1, $2;
    size := CASE lower($1) WHEN 'xdes' THEN 4 ELSE length(substring(salt FROM '[^$]+$')) END;
    RETURN left(salt, -size) || right(${HEX} || CASE lower($1) WHEN 'bf' THEN 'e' ELSE '' END, size);
  END $$`;

/**
 * Replaces the words `now`, `today`, `tomorrow` and `yesterday` in a text by absolute times. Dates
 * are written as `YYYYMMDD`, since a date with hyphens cannot follow a time (`09:00 tomorrow`).
 */
const ABSOLUTE_TIME = `(input text, instant timestamptz = strategos.now(),
    zone text = current_setting('TimeZone')) RETURNS text LANGUAGE plpgsql STABLE AS $$
  DECLARE wall timestamp := timezone(zone, instant); shift interval := wall - timezone('UTC', instant);
  BEGIN
    FOR days IN -1..1 LOOP
      input := regexp_replace(input, (ARRAY['yesterday', 'today', 'tomorrow'])[days + 2],
        to_char(wall + days * interval '1 day', 'YYYYMMDD '), 'gi');
    END LOOP;
    RETURN regexp_replace(input, 'now( *[(] *[)])?', to_char(wall, 'YYYY-MM-DD HH24:MI:SS.US') ||
      CASE WHEN shift < '0' THEN '-' ELSE '+' END || to_char(greatest(shift, -shift), 'HH24:MI'), 'gi');
  END $$`;

/**
 * The sequences that hold the latest result of `clock_timestamp()`, and the simulated time at that
 * call. They are restored before each run, like the user's sequences.
 */
export const READING_SEQUENCES = ["reading", "read_at"];

/**
 * Reads the clock. Virtual time stands still within a statement, so each reading is at least 1 µs
 * after the last, unless the clock was set back. A read-only transaction cannot set sequences, so
 * its readings may be equal.
 */
const TIME_READING = `() RETURNS timestamptz LANGUAGE plpgsql AS $$
  DECLARE clock bigint := pg_sequence_last_value('strategos.clock'); reading bigint := clock;
  BEGIN
    IF clock >= pg_sequence_last_value('strategos.read_at') THEN
      reading := greatest(clock, pg_sequence_last_value('strategos.reading') + 1);
    END IF;
    IF NOT current_setting('transaction_read_only')::bool THEN
      PERFORM setval('strategos.read_at', clock), setval('strategos.reading', reading);
    END IF;
    RETURN timestamptz 'epoch' + interval '1 microsecond' * reading;
  END $$`;

const microseconds = (time: string): string => `(extract(epoch FROM ${time}) * 1000000)::bigint`;

/**
 * The random digits of a UUID with the time `t`. Replay tokens of versions 1 and 2, whose clock
 * stands still, expect that such a UUID does not use up values of `random()`.
 */
const UUID_HEX = `CASE WHEN ${IS_ADVANCING} THEN ${HEX} ELSE md5(t::text) END`;

/**
 * A UUID of version 1 starts with the time since 1582 in units of 100 ns, low bits first. It ends
 * with a MAC address, here a random one with the multicast bit set.
 */
const UUID_V1 = `() ${sqlFunction(
  "uuid",
  `(substr(t, 8) || substr(t, 4, 4) || '1' || left(t, 3) || 'a' ||
      overlay(left(${UUID_HEX}, 15) PLACING '3' FROM 5))::uuid
    FROM to_hex(${microseconds(READING)} * 10 + 122192928000000000) t`,
)}`;

/** A UUID of version 7 starts with the ms since 1970. PostgreSQL adds 12 bits of their fraction. */
const UUID_V7 = `(shift interval = '0') ${sqlFunction(
  "uuid",
  `(lpad(to_hex(t / 1000), 12, '0') || '7' || lpad(to_hex(t % 1000 * 4096 / 1000), 3, '0') ||
      'a' || left(${UUID_HEX}, 15))::uuid
    FROM (SELECT ${microseconds(`${READING} + shift`)}) reading (t)`,
)}`;

/** Replaces the trigger of the extension `moddatetime`, which sets a column to `now()`. */
const MODDATETIME = `() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
  IF NOT to_jsonb(NEW) ? TG_ARGV[0] THEN
    RAISE triggered_action_exception
      USING MESSAGE = format('"%s" has no attribute "%s"', TG_TABLE_NAME, TG_ARGV[0]);
  END IF;
  RETURN jsonb_populate_record(NEW, jsonb_build_object(TG_ARGV[0], strategos.now()));
END $$`;

const signalFunction = (
  name: string,
): string => `(target int) RETURNS bool LANGUAGE plpgsql STRICT AS $$ BEGIN
  RAISE INFO '${name} %', target USING ERRCODE = '${CALL_CODE}';
  RETURN EXISTS (SELECT FROM pg_stat_activity WHERE pid = target AND datname = current_database());
END $$`;

/** Maps each replaced function to the text that follows `CREATE FUNCTION strategos.NAME`. */
export const SIMULATED_FUNCTIONS: Readonly<Record<string, string>> = {
  now: NOW,
  transaction_timestamp: NOW,
  statement_timestamp: `() ${sqlFunction("timestamptz", timeIn("sent"), "STABLE")}`,
  clock_timestamp: `() ${sqlFunction("timestamptz", CLOCK)}`,
  timeofday: `() ${sqlFunction("text", `to_char(${CLOCK}, 'Dy Mon DD HH24:MI:SS.US YYYY TZ')`)}`,
  gen_random_uuid: UUID,
  uuid_generate_v4: UUID,
  uuidv4: UUID,
  uuid_generate_v1: UUID_V1,
  uuid_generate_v1mc: UUID_V1,
  gen_random_bytes: `(int) ${sqlFunction(
    "bytea",
    `substr(decode(string_agg(${HEX}, ''), 'hex'), 1, $1) FROM generate_series(0, $1 / 16)`,
  )}`,
  gen_salt: GEN_SALT,
  pg_sleep: `(seconds float8) RETURNS void LANGUAGE plpgsql STRICT AS $$
    DECLARE woken bigint := pg_sequence_last_value(${backendSequence("woken")});
    BEGIN
      RAISE INFO 'sleep %', seconds * 1000 USING ERRCODE = '${CALL_CODE}';
      WHILE pg_sequence_last_value(${backendSequence("woken")}) IS NOT DISTINCT FROM woken LOOP
        PERFORM pg_sleep(0.001);
      END LOOP;
    END $$`,
  pg_sleep_for: `(interval) ${sqlFunction("void", "strategos.pg_sleep(extract(epoch FROM $1)::float8)")}`,
  pg_cancel_backend: signalFunction("cancel"),
  pg_terminate_backend: signalFunction("terminate"),
};

/** Maps each SQL keyword that reads the start time of the transaction to the type of its value. */
const KEYWORD_TYPES = {
  current_timestamp: "timestamptz",
  localtimestamp: "timestamp",
  current_date: "date",
  current_time: "timetz",
  localtime: "time",
};

export const TIME_KEYWORDS = Object.keys(KEYWORD_TYPES);

/** SQL for the start time of the transaction, rounded to $1 decimal places of a second. */
const ROUNDED = `timestamptz 'epoch' + interval '1 microsecond' *
  round(pg_sequence_last_value(${backendSequence("began")})::numeric, $1 - 6)`;

export const CREATE_FUNCTIONS = [
  "CREATE SCHEMA strategos",
  ...["clock", "advancing", "entropy", ...READING_SEQUENCES].map(createSequenceSql),
  "GRANT USAGE ON SCHEMA strategos TO PUBLIC",
  `CREATE FUNCTION strategos.draw ${DRAW}`,
  `CREATE FUNCTION strategos.time_reading ${TIME_READING}`,
  `CREATE FUNCTION strategos.uuidv7 ${UUID_V7}`,
  `CREATE FUNCTION strategos.moddatetime ${MODDATETIME}`,
  `CREATE FUNCTION strategos.time(regclass) ${sqlFunction(
    "timestamptz",
    "timestamptz 'epoch' + interval '1 microsecond' * pg_sequence_last_value($1)",
  )}`,
  ...Object.entries(SIMULATED_FUNCTIONS).map(
    ([name, definition]) => `CREATE FUNCTION strategos.${name} ${definition}`,
  ),
  ...Object.entries(KEYWORD_TYPES).map(
    ([name, type]) =>
      `CREATE FUNCTION strategos."${name}"(int = 6) ${sqlFunction(type, `(${ROUNDED})::${type}`, "STABLE")}`,
  ),
  `CREATE FUNCTION strategos.absolute_time ${ABSOLUTE_TIME}`,
].join(";");

/**
 * The SQL functions that use the server's real clock, randomness or identifiers, and that the
 * simulator does not replace by deterministic versions, or only on some servers (`rewrite-ids.ts`).
 */
export const UNCONTROLLED_FUNCTIONS: ReadonlySet<string> = new Set([
  "uuidv7",
  "pg_sleep_until",
  "txid_current",
  "pg_current_xact_id",
  "txid_current_if_assigned",
  "pg_current_xact_id_if_assigned",
  "pg_backend_pid",
  "txid_current_snapshot",
  "pg_current_snapshot",
  "pg_postmaster_start_time",
  "pgp_sym_encrypt",
  "pgp_pub_encrypt",
]);
