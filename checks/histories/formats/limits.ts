/** The limits of what is read as a history. */
const MIB = 2 ** 20;

/** Levels of lists and maps. Checkers and reports recurse over values. */
export const MAX_DEPTH = 500;
export const TOO_DEEP = `nested more than ${MAX_DEPTH} levels deep, which is the limit`;

/** Characters of one record, one line of a log, or a whole timeline. */
export const MAX_RECORD = 64 * MIB;
export const TOO_LONG = `longer than ${MAX_RECORD / MIB} MiB, which is the limit for one record`;

/** Bytes of a history, after decompression. */
export const MAX_BYTES = 4096 * MIB;

/** How much gzip may expand, beyond the size of one record. Histories expand 5 to 50 times. */
export const MAX_EXPANSION = 200;
