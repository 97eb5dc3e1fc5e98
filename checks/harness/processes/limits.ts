/** The limits that keep memory and disk bounded, whatever a program prints. */

const MB = 2 ** 20;

/** A longer line on standard output is refused. */
export const MAX_LINE = 16 * MB;
/** A message to a client or a service that is nested more deeply is refused. */
export const MAX_BODY_DEPTH = 100;
/** More undelivered messages are a flood. Paused and starting nodes lose theirs from half of it. */
export const MAX_BACKLOG = 128 * MB;
/** More messages from nodes that were called and have not replied since are a flood too. */
export const MAX_STORM = 64 * MB;
/** More messages to clients that answer no call are a flood. Each call allows 100 more. */
export const MAX_STRAYS = 100_000;
/** Of a longer log, only this much and the end are kept. */
export const MAX_LOG = 32 * MB;
/** The same if the log is to be validated, which needs all of it. */
export const MAX_VALIDATED_LOG = 1024 * MB;
/** More on standard error is a flood: a first allowance, and one for each second. */
export const LOG_FLOOD = { burst: 256 * MB, perSecond: 10 * MB };
/** Later messages are routed and counted, but not written down. */
export const MAX_JOURNAL = 256 * MB;

/** Roughly the bytes that a queued message takes. */
export const queuedBytes = (line: string): number => line.length + 200;

export const megabytes = (bytes: number): string => `${Math.round(bytes / MB)} MB`;
