/**
 * Makes the verdict say when row-level security was not in force. A host that does not log in as a
 * role of the schema gets the driver's own user, a superuser or the owner of the tables. Policies
 * that bind the application in production may not bind that user, which can hide or cause a bug.
 */
import type { BuiltInServerHost } from "../servers/driver.ts";
import type { Backend } from "./backend.ts";

const BYPASSED_TABLES = `SELECT oid::regclass::text FROM pg_class
  WHERE relrowsecurity AND NOT row_security_active(oid) ORDER BY 1`;

/** Lists the tables that have row-level security, but not for the user of a connection. */
export const readBypassedTables = async (backend: Backend): Promise<string[]> =>
  (await backend.query(BYPASSED_TABLES)).map(([name]) => name!);

/**
 * Makes a run's verdict say that row-level security was bypassed. The verdict names a table once
 * two things have happened, in either order: a simulated client has logged in as the simulator's
 * own privileged database user, and the table has got policies that do not bind this user.
 */
export class RowSecurityAssumption {
  readonly #host: BuiltInServerHost;
  readonly #namedTables = new Set<string>();
  #bypassedTables: readonly string[] = [];
  #hasDriverLogin = false;

  constructor(host: BuiltInServerHost) {
    this.#host = host;
  }

  /**
   * Records that a simulated client has logged in as the simulator's own privileged database user.
   */
  recordDriverLogin(): void {
    this.#hasDriverLogin = true;
    this.#nameNewTables();
  }

  /**
   * Records the tables whose row-level security the driver's database user currently bypasses. Once
   * a client has logged in as that user, the verdict names these tables in an assumption.
   */
  recordBypassedTables(tables: readonly string[]): void {
    this.#bypassedTables = tables;
    this.#nameNewTables();
  }

  #nameNewTables(): void {
    const tables = this.#bypassedTables.filter((table) => !this.#namedTables.has(table));
    if (!this.#hasDriverLogin || tables.length === 0) return;

    for (const table of tables) this.#namedTables.add(table);
    this.#host.assume({ kind: "row-security", tables });
  }
}
