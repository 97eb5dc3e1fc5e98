/** Advances a database's sequences, so that `w.races` can tell new ids from other small numbers. */
import type { ServerHost } from "../servers/driver.ts";
import type { Backend } from "./backend.ts";

export const MIN_SKIPPED_IDS = 300;

/** Each sequence skips a different number of values, so that an id identifies its sequence. */
const SKIPPED_IDS = `(${MIN_SKIPPED_IDS} + 37 * row_number() OVER (ORDER BY seqrelid::regclass::text))`;

const ADVANCE = `SELECT setval(seqrelid, target)
  FROM (SELECT seqrelid, seqmin, seqmax,
      coalesce(pg_sequence_last_value(seqrelid), seqstart) + ${SKIPPED_IDS} * seqincrement AS target
    FROM pg_sequence JOIN pg_class ON oid = seqrelid
    WHERE relnamespace <> 'strategos'::regnamespace AND relpersistence <> 't') own
  WHERE target BETWEEN seqmin AND seqmax`;

/** The driver's own connection to each PostgreSQL host in its run. */
export const controlConnections = new WeakMap<ServerHost, Backend>();

/** Makes each sequence skip some hundred values. The run must be suspended meanwhile. */
export const advanceSequences = async (host: ServerHost): Promise<void> => {
  await controlConnections.get(host)!.run(ADVANCE);
};
