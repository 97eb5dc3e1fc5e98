/**
 * The assumptions about real servers, such as PostgreSQL and Redis. A bound here is an option or a
 * schema that the user wrote, the version of their replay token, or a schedule or fault that the search
 * does not try. In each case, every run is one that a real server could have.
 */
import { listed, nonEmptyTexts } from "../../../base/text.ts";
import { bound, detail, open } from "../../../results/caveats.ts";
import type { TextOf, TextsOf, WorldCaveatTable } from "./table.ts";

export const SERVER_ASSUMPTIONS = {
  // Any real server. `ofDriver` is the driver's own `assumption`.
  "atomic-server": bound(
    (given: { server: string; ofDriver: string | undefined; isUncut: boolean }) => {
      const atomic = `a statement in ${given.server} runs without interleaving until it ends or blocks`;
      const others = nonEmptyTexts([
        given.ofDriver ?? "",
        given.isUncut && "TCP does not cut its reply",
      ]);
      if (others.length === 0) return atomic;
      return [atomic, ...others.slice(0, -1), `and ${others.at(-1)}`].join(", ");
    },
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
  "one-session": open(
    ({ server }: TextOf<"server">) =>
      `no two transactions in ${server} overlap, or wait for another connection, since PGlite has one session`,
  ),
  "lock-order": bound(
    ({ server }: TextOf<"server">) =>
      `no statement overtakes one that has got its lock in ${server}`,
  ),
  "id-order": open(
    ({ server }: TextOf<"server">) =>
      `no insert in ${server} is overtaken between taking its serial id and its transaction id (xmin)`,
  ),
  "skipped-grants": open(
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
  "uncaught-lock-errors": open(() => "no PL/pgSQL handler catches a deadlock or a lock timeout"),
  "unknown-timeout": open(
    ({ statement }: TextOf<"statement">) => `no timeout expires that is set by: ${statement}`,
  ),
  "uncontrolled-sql": open(
    ({ name, statement }: TextOf<"name" | "statement">) =>
      `${name} needs no simulation in: ${statement}`,
  ),
  "ascii-case": open(() => "only ASCII letters have a case, as in the locale C"),
  "icu-locale": open(({ tag, locale }: TextOf<"tag" | "locale">) => [
    `ICU's locale ${tag} sorts like ${locale}, which the server lacks`,
    `install that locale, or set locale: "${tag}"`,
  ]),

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
  "rejected-command": open(
    ({ command, reason }: TextOf<"command" | "reason">) =>
      `your server rejects Redis's ${command} too (${reason})`,
  ),
  "uncontrolled-lua": open(
    ({ name }: TextOf<"name">) => `${name} in a script of Redis needs no simulation`,
  ),
  "partial-info": open(() => "nothing depends on the statistics that Redis's INFO leaves out"),
  "no-repeated-keys": bound(() => "no scan of Redis returns a key or member twice"),

  // Only the runs of replay tokens before version 6 have these.
  "uncut-replies": detail(
    ({ server }: TextOf<"server">) => `TCP does not cut a reply of ${server}`,
  ),
  "no-transaction-timeout": bound(() => "no transaction reaches its transaction_timeout"),
  "c-locale": bound(() => [
    "PostgreSQL knows only ASCII letters, as in the locale C",
    'for others, set locale: "C.UTF-8"',
  ]),
  "key-order": bound(
    () => "nothing depends on the order of keys or members, and no scan repeats one",
  ),
} satisfies WorldCaveatTable;
