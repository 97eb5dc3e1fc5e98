/** Runs the scripts of a world's schema, one statement at a time, as psql does. */
import type { RoleSpec } from "libpg-query";
import type { WorldAssumption } from "../kernel/caveats.ts";
import type { Backend } from "./backend.ts";
import type { DatabaseServer } from "./cluster.ts";
import { parseSqlNodes } from "./parser.ts";
import { sqlLabel } from "./labels.ts";
import { isRelativeTime, timeCandidatesInCopy } from "./relative-times.ts";
import { readScript, type ScriptStatement } from "./script.ts";
import { COMMIT_GUARD } from "./shared-catalogs.ts";
import { isControl, type Statement } from "./statement.ts";

/**
 * Pairs a statement with `COMMIT_GUARD`, an SQL check that fails if the transaction has changed
 * server-wide objects such as roles. This protects the user's own server. The check must run before
 * the commit: ahead of a statement such as `COMMIT`, but after any other statement, which commits
 * implicitly.
 */
const withCommitGuard = ({ sql, commits }: Statement): readonly string[] =>
  commits ? [COMMIT_GUARD, sql] : [sql, COMMIT_GUARD];

/** Matches the statements that only set an owner or a privilege. */
const SETS_RIGHTS =
  /^(?:grant|revoke|alter\s+default\s+privileges)\b|^alter\b(?:[^,(]|\(.*\))*\sowner\s+to\s[^,]*$/is;
const CREATES_POLICY = /^create\s+policy\b/i;

/** Returns no row if the role $1 is missing, and else whether the session may act as that role. */
const MEMBERSHIP = "SELECT pg_has_role(oid, 'MEMBER') FROM pg_roles WHERE rolname = $1";

const rolesIn = (sql: string): string[] =>
  (parseSqlNodes(sql) ?? []).flatMap((node) => (node as RoleSpec).rolename ?? []);

export class SchemaLoader {
  /** What the verdict must assume about relative times, and roles that the scripts do not create. */
  readonly assumptions: WorldAssumption[] = [];
  /** The roles for which an owner or a grant was skipped. */
  readonly skippedRoles = new Set<string>();
  readonly #server: DatabaseServer;
  readonly #backend: Backend;
  readonly #analyse: (sql: string) => Promise<Statement>;

  /** @param analyse rewrites a statement, or throws to refuse it. */
  constructor(
    server: DatabaseServer,
    backend: Backend,
    analyse: (sql: string) => Promise<Statement>,
  ) {
    this.#server = server;
    this.#backend = backend;
    this.#analyse = analyse;
  }

  async load(scripts: readonly string[]): Promise<void> {
    for (const [index, script] of scripts.entries()) {
      const part = scripts.length > 1 ? ` of script ${index + 1}` : "";
      for (const statement of readScript(script))
        await this.#run(statement).catch((cause: Error) => {
          const place = `line ${statement.line}${part}`;
          throw new Error(`the schema fails at ${place}: ${cause.message}`, { cause });
        });

      await this.#backend.run(`${COMMIT_GUARD}; COMMIT`);
      await this.#undoDumpSettings();
    }
  }

  /** Adds an assumption for each value, such as `now`, that makes the server read its real clock. */
  nameTimes(values: readonly string[], text: string): void {
    for (const value of values.filter(isRelativeTime))
      this.assumptions.push({
        kind: "uncontrolled-sql",
        name: `'${value}'`,
        statement: sqlLabel(text),
      });
  }

  async #run({ sql, rows, followsDump }: ScriptStatement): Promise<void> {
    if (followsDump) await this.#undoDumpSettings();
    if (sql.startsWith("\\"))
      throw new Error(`${sql.split(/\s/)[0]} is a command of psql, and not SQL`);

    const statement = await this.#analyse(sql);
    if (!(await this.#provideRoles(statement))) return;

    this.nameTimes(timeCandidatesInCopy(rows ?? ""), statement.text);
    if (rows !== null) await this.#server.copyIn(this.#backend, statement.sql, rows);
    else if (this.#server.kind === "named" && (statement.commits || !isControl(statement)))
      await this.#backend.runTogether(withCommitGuard(statement));
    else await this.#backend.run(statement.sql);
  }

  /**
   * A dump empties `search_path`, so a seed script after it would find no table. A path that a
   * script has chosen stays in effect for the next.
   */
  async #undoDumpSettings(): Promise<void> {
    const [path] = (await this.#backend.run("SHOW search_path"))[0]!;
    if (path === "" || path === '""')
      await this.#backend.run("RESET search_path; RESET row_security");
  }

  /**
   * A dump names owners and grantees, but does not create them. This creates them on the temporary
   * server. Elsewhere no role may be created, so it returns false for a statement to be skipped.
   */
  async #provideRoles({ text, verb }: Statement): Promise<boolean> {
    const canCreate = this.#server.kind === "temporary";
    if (!SETS_RIGHTS.test(text) && !(canCreate && CREATES_POLICY.test(text))) return true;

    const actsAsRole = verb === "alter" && /\b(?:owner\s+to|for\s+role)\b/i.test(text);
    for (const role of rolesIn(text)) {
      const [isMember] = (await this.#backend.query(MEMBERSHIP, [role]))[0] ?? [];
      if (isMember === "t" || (isMember === "f" && (canCreate || !actsAsRole))) continue;

      if (!canCreate) {
        this.skippedRoles.add(role);
        return false;
      }
      await this.#backend.run(`CREATE ROLE "${role.replaceAll('"', '""')}" LOGIN`);
      this.assumptions.push({ kind: "created-role", role });
    }
    return true;
  }
}
