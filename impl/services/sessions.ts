/**
 * Client sessions for any state machine (Raft thesis, 6.3). A client numbers its commands, and may
 * repeat its latest one on any node: it is applied once, and each repetition gets the same result.
 * Commands that start with `#` are reserved.
 */
import { createHash } from "node:crypto";
import type { StateMachine } from "./state-machine.ts";

/** Identifies one command of a client: the client's session, and the command's number in it. */
export interface Session {
  readonly id: number;
  /** Increases from command to command, from 1. */
  readonly sequence: number;
}

/** The command whose result is the id of a new session. */
export const OPEN_SESSION = "#open";

/** Labels a command with its session, so that `withSessions` recognises a repetition. */
export const inSession = (command: string, session?: Session): string =>
  session === undefined ? command : `#${session.id} ${session.sequence} ${command}`;

/** The results of a command that a session did not let through. */
export const SESSION_ERRORS = {
  /** The session was evicted, or never opened. */
  expired: "#expired",
  /** A later command of the session has been applied, so this one's result is forgotten. */
  stale: "#stale",
  /** Another command has had this sequence number. */
  reused: "#reused",
} as const;

/** A session's latest command. */
type Latest = readonly [sequence: number, digest: string, result: string];

/**
 * Wraps a state machine so that it applies each command of a session once. A repetition of the
 * latest command gets the same result again.
 * @param capacity above this number of sessions, the least recently used one expires
 */
export const withSessions = (machine: StateMachine, capacity = 10_000): StateMachine => {
  let opened = 0;
  let sessions = new Map<number, Latest>();

  const open = (): string => {
    sessions.set(++opened, [0, "", ""]);
    if (sessions.size > capacity) sessions.delete(sessions.keys().next().value!);
    return String(opened);
  };

  const applyOnce = (id: number, sequence: number, command: string): string => {
    const latest = sessions.get(id);
    if (latest === undefined) return SESSION_ERRORS.expired;
    if (sequence < latest[0]) return SESSION_ERRORS.stale;
    const digest = createHash("sha256").update(command).digest("base64").slice(0, 16);
    if (sequence === latest[0]) return digest === latest[1] ? latest[2] : SESSION_ERRORS.reused;
    const result = machine.apply(command);
    sessions.delete(id);
    sessions.set(id, [sequence, digest, result]);
    return result;
  };

  return {
    apply: (command) => {
      if (!command.startsWith("#")) return machine.apply(command);
      if (command === OPEN_SESSION) return open();
      const [prefix = "", id, sequence] = /^#(\d{1,15}) (\d{1,15}) /.exec(command) ?? [];
      return applyOnce(Number(id), Number(sequence), command.slice(prefix.length));
    },
    query: (query) => machine.query(query),
    snapshot: () => Iterator.concat([JSON.stringify([opened, [...sessions]])], machine.snapshot()),
    restore: ([table, ...chunks]) => {
      const [count, rows] = JSON.parse(table!) as [number, [number, Latest][]];
      opened = count;
      sessions = new Map(rows);
      machine.restore(chunks);
    },
  };
};
