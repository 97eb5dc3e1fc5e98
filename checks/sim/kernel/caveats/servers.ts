/** The assumptions about real servers, such as PostgreSQL and Redis. */
import { listed } from "../../../base/text.ts";
import { bound, detail, open } from "../../../results/caveats.ts";
import type { TextOf, TextsOf, WorldCaveatTable } from "./table.ts";

export const SERVER_ASSUMPTIONS = {
  // Any real server. `ofDriver` is the driver's own `assumption`.
  "atomic-server": bound(
    ({ server, ofDriver }: { server: string; ofDriver: string | undefined }) =>
      `a statement in ${server} runs without interleaving until it ends or blocks, ` +
      `${ofDriver === undefined ? "" : `${ofDriver}, `}and TCP does not cut its reply`,
  ),
  "uncut-replies": detail(
    ({ server }: TextOf<"server">) => `TCP does not cut a reply of ${server}`,
  ),
  "atomic-statements": bound(
    ({ server, statements }: TextOf<"server"> & TextsOf<"statements">) =>
      `these statements in ${server} run without interleaving until they end, block or reach a ` +
      `preemption point: ${statements.join("; ")}`,
  ),
  "blocked-goal": detail(
    ({ property }: TextOf<"property">) => `"${property}" is false while a lock blocks its query`,
  ),
  "blocked-invariants": open(
    ({ server }: TextOf<"server">) =>
      `the properties hold while a lock in ${server} blocks their queries`,
  ),

  // PostgreSQL.
  "one-session": bound(
    ({ server }: TextOf<"server">) =>
      `no two transactions in ${server} overlap, or wait for another connection, since PGlite has one session`,
  ),
  "lock-order": bound(
    ({ server }: TextOf<"server">) =>
      `no statement overtakes one that has got its lock in ${server}`,
  ),
  "id-order": bound(
    ({ server }: TextOf<"server">) =>
      `no insert in ${server} is overtaken between taking its serial id and its transaction id (xmin)`,
  ),
  "skipped-grants": bound(
    ({ role }: TextOf<"role">) =>
      `the schema's skipped owners and grants for the role ${role} do not matter`,
  ),
  "created-role": bound(
    ({ role }: TextOf<"role">) =>
      `the role ${role}, which the schema does not create, has only the rights that the schema gives it`,
  ),
  "row-security": open(
    ({ tables }: TextsOf<"tables">) =>
      `the application's login bypasses row-level security on ${listed(tables)}, as it does here`,
  ),
  "uncaught-lock-errors": bound(() => "no PL/pgSQL handler catches a deadlock or a lock timeout"),
  "no-transaction-timeout": bound(() => "no transaction reaches its transaction_timeout"),
  "unknown-timeout": open(
    ({ statement }: TextOf<"statement">) => `no timeout expires that is set by: ${statement}`,
  ),
  "uncontrolled-sql": open(
    ({ name, statement }: TextOf<"name" | "statement">) =>
      `${name} needs no simulation in: ${statement}`,
  ),
  "ascii-case": detail(() => "only ASCII letters have a case, as in the locale C"),
  "c-locale": bound(() => [
    "PostgreSQL knows only ASCII letters, as in the locale C",
    'for others, set locale: "C.UTF-8"',
  ]),
  "icu-locale": bound(
    ({ tag, locale }: TextOf<"tag" | "locale">) =>
      `ICU's locale ${tag} sorts like ${locale}, which the server lacks`,
  ),

  // Redis.
  "durable-redis": bound(({ server }: TextOf<"server">) => `${server} loses no write in a crash`),
  "volatile-reply": open(
    ({ command }: TextOf<"command">) =>
      `nothing depends on the reply to Redis's ${command}, which does not follow the simulation`,
  ),
  "unknown-command": open(
    ({ command }: TextOf<"command">) =>
      `Redis's ${command}, which the simulator does not know, acts as on your server and reads no clock`,
  ),
  "rejected-command": bound(
    ({ command, reason }: TextOf<"command" | "reason">) =>
      `your server rejects Redis's ${command} too (${reason})`,
  ),
  "uncontrolled-lua": open(
    ({ name }: TextOf<"name">) => `${name} in a script of Redis needs no simulation`,
  ),
  "partial-info": detail(() => "nothing depends on the statistics that Redis's INFO leaves out"),
  "key-order": bound(
    () => "nothing depends on the order of keys or members, and no scan repeats one",
  ),
} satisfies WorldCaveatTable;
