/**
 * Classifies the steps in which simulated code talks to a real PostgreSQL or Redis server, so that
 * a shortened trace keeps the statements that matter. Drivers, including users' own, describe
 * their traffic as text, so the classes are guessed from it here. They affect only what is printed.
 */
import {
  CONTINUATION_LABELS,
  HANDSHAKE_LABELS,
  WAIT_PREFIX,
  withoutConnection,
  WORK_LABELS,
} from "../../results/session-labels.ts";
import type { StepSession, WorldStep } from "../../results/world-report.ts";
import type { LoggedSend, Origin } from "../kernel/log.ts";

/**
 * The part that a step plays in a database session:
 * - `handshake`: opens or closes the connection;
 * - `routine`: a driver's housekeeping, or a bare acknowledgement such as `BEGIN done`;
 * - `read`: a statement that only reads;
 * - `change`: any other statement, and also an error, a wait or a delayed commit;
 * - `result`: any other reply.
 */
type SessionRole = StepSession["role"];

/**
 * Matches the commands that Redis clients send on each new connection. One label may hold several
 * pipelined commands, separated by semicolons.
 */
export const REDIS_HANDSHAKE =
  /^(?:(?:hello [23]|client (?:set|maint_)\w+)[^;]*(?:; |$)|info(?:; | \(.*|$))+$/i;
const SQL_HANDSHAKE = new Set<string>(Object.values(HANDSHAKE_LABELS));
const ROUTINE =
  /^(?:prepare |set (?:search_path|time ?zone)|select version\(\)|select .*\bfrom (?:information_schema\.|pg_catalog\.|pg_type))/i;
const CONTINUATION = new Set<string>(Object.values(CONTINUATION_LABELS));
const READ = /^(?:select(?!.* for (?:update|share|no key))|show|[hm]?get|exists|p?ttl)/i;
const ACKNOWLEDGEMENT = /^(?:BEGIN|START TRANSACTION|COMMIT|ROLLBACK|SET|SAVEPOINT|RELEASE) done$/;
const ERROR = /(?:^|; )(?:error \w{5}:|ERR |WRONGTYPE |EXECABORT )/;

/**
 * Whether a note says that a connection waits. It need not be the step's own connection: a commit
 * may wake another connection, which then waits again.
 */
const isWait = (note: string): boolean =>
  note.startsWith("#") && note.startsWith(WAIT_PREFIX, note.indexOf(" ") + 1);

const roleOfRequest = (label: string): SessionRole => {
  if (SQL_HANDSHAKE.has(label) || REDIS_HANDSHAKE.test(label)) return "handshake";
  if (ROUTINE.test(label)) return "routine";
  return READ.test(label) ? "read" : "change";
};

const outcomeOfWork = (label: string): StepSession["outcome"] =>
  label.startsWith(WORK_LABELS["runs-next"])
    ? "runs-next"
    : (["continues", "commits", "gets-lock"] as const).find(
        (outcome) => WORK_LABELS[outcome] === label,
      );

/**
 * Adds `session` to the steps that belong to a connection to a real server.
 * @param logged for each step, its connection as the run's log has recorded it.
 */
export const withSessions = (
  steps: readonly WorldStep[],
  logged: readonly Origin["session"][],
): readonly WorldStep[] => {
  /** The latest request on each connection, keyed by server and connection number. */
  const latest = new Map<string, { readonly label: string; readonly at: number }>();
  let lastRequest = -1;

  const classify = (at: number, label: string): SessionRole => {
    const { node, from, notes } = steps[at]!;
    const { connection, kind } = logged[at]!;
    const key = `${kind === "reply" ? from : node} ${connection}`;
    const request = latest.get(key);
    const continues = CONTINUATION.has(label) && notes.length === 0;
    if (kind === "statement") {
      lastRequest = at;
      latest.set(key, { label: continues ? (request?.label ?? label) : label, at });
      return continues ? "routine" : roleOfRequest(label);
    }

    if (request === undefined || label.startsWith("error ")) return "change";
    // A COMMIT that is answered by ROLLBACK has failed, which the reader must see.
    const isAcknowledgement =
      ACKNOWLEDGEMENT.test(label) && !(label === "ROLLBACK done" && /^commit/i.test(request.label));
    const role = roleOfRequest(request.label);
    if (role === "handshake" || role === "routine") return role;
    const commitsAtOnce = label === WORK_LABELS.commits && request.at === lastRequest;
    if (continues || isAcknowledgement || commitsAtOnce) return "routine";
    return kind === "reply" ? "result" : "change";
  };

  return steps.map((step, at) => {
    const session = logged[at];
    if (session === undefined) return step;

    const label = withoutConnection(session.connection, step.message!.tag);
    const role = classify(at, label);
    const outcome = session.kind === "work" && outcomeOfWork(label);
    const waits = step.notes.flatMap((note, index) => (isWait(note) ? [index] : []));
    return {
      ...step,
      session: {
        ...session,
        role,
        ...(outcome && { outcome }),
        ...(waits.length > 0 && { waits }),
      },
    };
  });
};

/** Finds the replies of a real server among the messages that a step has sent. */
export const repliesAmong = (sendings: readonly LoggedSend[]): NonNullable<WorldStep["replies"]> =>
  sendings.flatMap(({ origin: { session }, label }, send) => {
    if (session?.kind !== "reply") return [];
    const { connection } = session;
    return { send, connection, isError: ERROR.test(withoutConnection(connection, label())) };
  });
