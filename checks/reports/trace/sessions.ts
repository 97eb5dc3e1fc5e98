/** Tells the statements that matter from the routine, in the steps of real servers' sessions. */
import type { WorldStep } from "../../results/world-report.ts";

/** An error, a wait and a commit count as changes, and any other reply that says something as a result. */
type SessionRole = "handshake" | "routine" | "result" | "read" | "change";

/** The label of such a step starts with the number of its connection. */
const CONNECTION = /^#\d+ /;

/** What Redis clients send on each new connection. A write may hold several commands. */
export const REDIS_HANDSHAKE =
  /^(?:(?:hello [23]|client (?:set|maint_)\w+)[^;]*(?:; |$)|info(?:; | \(.*|$))+$/i;
const SQL_HANDSHAKE = /^(?:log in|log out|request TLS)$/;
const ROUTINE =
  /^(?:prepare |set (?:search_path|time ?zone)|select version\(\)|select .*\bfrom (?:information_schema\.|pg_catalog\.|pg_type))/i;
const READ = /^(?:select(?!.* for (?:update|share|no key))|show|[hm]?get|exists|p?ttl)/i;
const ECHO = /^(?:BEGIN|START TRANSACTION|COMMIT|ROLLBACK|SET|SAVEPOINT|RELEASE) done$/;

const roleOfRequest = (label: string): SessionRole => {
  if (SQL_HANDSHAKE.test(label) || REDIS_HANDSHAKE.test(label)) return "handshake";
  if (ROUTINE.test(label)) return "routine";
  return READ.test(label) ? "read" : "change";
};

/** For each step its role; null if it is not of a real server. */
export type SessionRoles = readonly (SessionRole | null)[];

export const sessionRoles = (steps: readonly WorldStep[]): SessionRoles => {
  /** By server and connection, the latest request. A server's first such step is one. */
  const latest = new Map<string, { readonly label: string; readonly at: number }>();
  const servers = new Set<string | null>();
  let lastRequest = -1;
  return steps.map(({ message, event, node, from }, at) => {
    const [connection] = CONNECTION.exec(message?.tag ?? "") ?? [];
    if (connection === undefined) return null;
    const label = message!.tag.slice(connection.length);
    if (event === "message" && !servers.has(from)) {
      servers.add(node);
      latest.set(`${node} ${connection}`, { label, at: (lastRequest = at) });
      return roleOfRequest(label);
    }
    const request = latest.get(`${from ?? node} ${connection}`);
    if (request === undefined || label.startsWith("error ")) return "change";
    const isEcho =
      ECHO.test(label) && !(label === "ROLLBACK done" && /^commit/i.test(request.label));
    const role = roleOfRequest(request.label);
    if (role === "handshake" || role === "routine") return role;
    if (isEcho || (label === "commits" && request.at === lastRequest)) return "routine";
    return event === "message" ? "result" : "change";
  });
};
