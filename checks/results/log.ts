/** The input of `validate`: logs as parsed lines, their format, and mappings of other formats. */
export type {
  LineContext,
  LogLine,
  LogMapping,
  LogOptions,
  LogSend,
  LogStep,
  NodeName,
} from "../../models/language/protocol.ts";

/**
 * A log as a stream of parsed lines. A source may contain the lines of several nodes, and a node's
 * lines may continue in a later source.
 * @category Validating logs
 */
export interface LogSource {
  /** The name by which reports and errors refer to the log, such as its path. */
  readonly name: string;
  /** The lines, in batches. An empty batch says that a growing log has no new line yet. */
  readonly batches: AsyncIterable<readonly ParsedLine[]> | Iterable<readonly ParsedLine[]>;
}

/**
 * One line of a log with its number and its JSON value, as a `LogSource` supplies it to `validate`.
 * @category Validating logs
 */
export interface ParsedLine {
  /** The line number, from 1. */
  readonly number: number;
  /** The line's JSON value. Undefined for unrelated output, which is skipped and only counted. */
  readonly value: unknown;
  /** The objects that precede `value` on its line, such as a logger's context. */
  readonly before?: readonly unknown[];
  /** The enclosing record, if the line was wrapped in the JSON log format of Docker or journald. */
  readonly wrapper?: object;
  /**
   * The text that was parsed, which reports quote. Keeping it for that purpose takes less memory
   * than keeping the parsed `value`.
   */
  readonly text?: string;
  /**
   * Set instead of `value` on a synthetic line, by which the supervisor of the logging process
   * reports that the process crashed or restarted.
   */
  readonly fault?: "Crash" | "Restart";
  /** The global time at which the line was printed. Only logs from the simulator have it. */
  readonly stamp?: LineStamp | undefined;
}

/** The global time at which a log line was printed. Only logs from the simulator have it. */
export interface LineStamp {
  /** The line's sequence number among the log lines of all hosts. */
  readonly order: number;
  /** The reading of each host's monotonic clock when the line was printed, in ms, by host name. */
  readonly clocks: Readonly<Record<string, number>>;
  /** Set once a consensus test has asked a node to add or remove a member. */
  readonly followsMembershipRequest?: true;
}

/**
 * A program's log for `validate`: its whole text, a list of lines (strings or objects), or a
 * `LogSource`.
 * @category Validating logs
 */
export type Log = string | readonly (string | object)[] | LogSource;

/**
 * The logs that `validate` takes: one log, a list of logs, or a record of logs whose keys name them
 * in reports.
 * @category Validating logs
 */
export type Logs = Log | readonly Log[] | Readonly<Record<string, Log>>;

/** Fields that logging libraries add to a line. They are ignored if they hold text or a number. */
export const LOGGER_FIELDS: readonly string[] = `
  time timestamp @timestamp ts level severity msg message logger name caller thread pid hostname
  v service label func file stacktrace trace_id span_id`
  .trim()
  .split(/\s+/);
