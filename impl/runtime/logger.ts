/** Structured logs. */

/** The fields of a line. `event` names its kind, such as `link-up`. */
export interface LogFields {
  readonly event: string;
  readonly [name: string]: unknown;
}

/** A logger of pino fits. */
export type Logger = Readonly<
  Record<"info" | "warn" | "error", (fields: LogFields, message: string) => void>
>;

const loggerOf = (at: (level: keyof Logger) => Logger["info"]): Logger => ({
  info: at("info"),
  warn: at("warn"),
  error: at("error"),
});

/** Writes each entry as a line of JSON with `time`, `level` and `message`, by default to stderr. */
export const jsonLogger = (
  write: (line: string) => void = (line) => void process.stderr.write(line),
): Logger =>
  loggerOf((level) => (fields, message) => {
    write(`${JSON.stringify({ time: new Date().toISOString(), level, ...fields, message })}\n`);
  });

/** Adds the node's number to each entry. */
export const nodeLogger = (logger: Logger, node: number): Logger =>
  loggerOf((level) => (fields, message) => logger[level]({ node, ...fields }, message));
