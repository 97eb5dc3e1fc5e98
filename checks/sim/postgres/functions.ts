/**
 * The schema `strategos`: stand-ins for the functions that read the clock, draw from the system's
 * entropy, sleep or signal. They get the time through sequences, which no transaction isolates, and
 * call the driver with notices. `random()` needs none, since each session is seeded.
 */

/** The SQLSTATE of those notices. Clients do not see them. */
export const CALL_CODE = "STRAT";

/** Each backend has these sequences, named by its setting `strategos.slot`. The first two hold times, in µs since 1970. */
const SEQUENCES = ["began", "sent", "woken"];

export const createSequencesSql = (slot: number): string =>
  SEQUENCES.map(
    (name) => `CREATE SEQUENCE strategos.${name}_${slot} MINVALUE 0;
      GRANT SELECT ON strategos.${name}_${slot} TO PUBLIC;`,
  ).join("");

/** Takes a backend's slot, and the times of its transaction, of its statement and of the clock. */
export const SET_TIMES = `SELECT setval(('strategos.began_' || $1)::regclass, $2),
  setval(('strategos.sent_' || $1)::regclass, $3), setval('strategos.clock', $4)`;

export const WAKE = "SELECT nextval(('strategos.woken_' || $1)::regclass)";

const sql = (returns: string, body: string, volatility = "VOLATILE"): string =>
  `RETURNS ${returns} LANGUAGE sql ${volatility} AS $$ SELECT ${body} $$`;

const own = (sequence: string): string =>
  `('strategos.${sequence}_' || current_setting('strategos.slot'))::regclass`;
const timeIn = (sequence: string): string => `strategos.time(${own(sequence)})`;
const CLOCK = "strategos.time('strategos.clock')";
const NOW = `() ${sql("timestamptz", timeIn("began"), "STABLE")}`;
const HEX = "md5(random()::text || random())";
const UUID = `() ${sql("uuid", `overlay(overlay(${HEX} PLACING '4' FROM 13) PLACING 'a' FROM 17)::uuid`)}`;

const signal = (
  name: string,
): string => `(target int) RETURNS bool LANGUAGE plpgsql STRICT AS $$ BEGIN
  RAISE INFO '${name} %', target USING ERRCODE = '${CALL_CODE}';
  RETURN EXISTS (SELECT FROM pg_stat_activity WHERE pid = target AND datname = current_database());
END $$`;

/** Their definitions after their names. */
export const SIMULATED_FUNCTIONS: Readonly<Record<string, string>> = {
  now: NOW,
  transaction_timestamp: NOW,
  statement_timestamp: `() ${sql("timestamptz", timeIn("sent"), "STABLE")}`,
  clock_timestamp: `() ${sql("timestamptz", CLOCK)}`,
  timeofday: `() ${sql("text", `to_char(${CLOCK}, 'Dy Mon DD HH24:MI:SS.US YYYY TZ')`)}`,
  gen_random_uuid: UUID,
  uuid_generate_v4: UUID,
  uuidv4: UUID,
  gen_random_bytes: `(int) ${sql(
    "bytea",
    `substr(decode(string_agg(${HEX}, ''), 'hex'), 1, $1) FROM generate_series(0, $1 / 16)`,
  )}`,
  pg_sleep: `(seconds float8) RETURNS void LANGUAGE plpgsql STRICT AS $$
    DECLARE woken bigint := pg_sequence_last_value(${own("woken")});
    BEGIN
      RAISE INFO 'sleep %', seconds * 1000 USING ERRCODE = '${CALL_CODE}';
      WHILE pg_sequence_last_value(${own("woken")}) IS NOT DISTINCT FROM woken LOOP
        PERFORM pg_sleep(0.001);
      END LOOP;
    END $$`,
  pg_sleep_for: `(interval) ${sql("void", "strategos.pg_sleep(extract(epoch FROM $1)::float8)")}`,
  pg_cancel_backend: signal("cancel"),
  pg_terminate_backend: signal("terminate"),
};

/** Keywords that read the time of the transaction, with their types. They may have a precision. */
const KEYWORD_TYPES = {
  current_timestamp: "timestamptz",
  localtimestamp: "timestamp",
  current_date: "date",
  current_time: "timetz",
  localtime: "time",
};

export const TIME_KEYWORDS = Object.keys(KEYWORD_TYPES);

const ROUNDED = `timestamptz 'epoch' + interval '1 microsecond' *
  round(pg_sequence_last_value(${own("began")})::numeric, $1 - 6)`;

export const CREATE_FUNCTIONS = [
  "CREATE SCHEMA strategos",
  "CREATE SEQUENCE strategos.clock MINVALUE 0",
  "GRANT USAGE ON SCHEMA strategos TO PUBLIC",
  "GRANT SELECT ON strategos.clock TO PUBLIC",
  `CREATE FUNCTION strategos.time(regclass) ${sql(
    "timestamptz",
    "timestamptz 'epoch' + interval '1 microsecond' * pg_sequence_last_value($1)",
  )}`,
  ...Object.entries(SIMULATED_FUNCTIONS).map(
    ([name, definition]) => `CREATE FUNCTION strategos.${name} ${definition}`,
  ),
  ...Object.entries(KEYWORD_TYPES).map(
    ([name, type]) =>
      `CREATE FUNCTION strategos."${name}"(int = 6) ${sql(type, `(${ROUNDED})::${type}`, "STABLE")}`,
  ),
].join(";");
