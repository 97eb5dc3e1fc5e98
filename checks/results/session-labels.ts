/** In a trace, the labels and notes of a connection to a real server begin with its number. */

export const withConnection = (connection: number, text: string): string =>
  `#${connection} ${text}`;

/** Undoes `withConnection`. A label of another connection, or of none, is returned whole. */
export const withoutConnection = (connection: number | undefined, label: string): string => {
  const prefix = connection === undefined ? "" : withConnection(connection, "");
  return label.startsWith(prefix) ? label.slice(prefix.length) : label;
};

/** How drivers label each known kind of a server's work. The statement follows `runs-next`. */
export const WORK_LABELS = {
  continues: "continues",
  commits: "commits",
  "gets-lock": "gets its lock",
  "runs-next": "runs ",
} as const;

/** How drivers label the messages that open or close an SQL session. */
export const HANDSHAKE_LABELS = { logIn: "log in", logOut: "log out", tls: "request TLS" } as const;

/** How drivers label the protocol messages that follow a statement's SQL, if one is sent alone. */
export const CONTINUATION_LABELS = {
  describe: "describe",
  execute: "fetch rows",
  flush: "flush",
  sync: "sync",
  ready: "ready",
} as const;

/** How a driver begins the note that says what a statement waits for. */
export const WAIT_PREFIX = "waits for ";
