/** Worlds whose hosts each talk to PostgreSQL with `pg`. */
import { resolve } from "node:path";
import type * as Pg from "pg";
import { expect } from "vitest";
import type { Host, Postgres, PostgresOptions } from "../../../checks/sim.ts";
import { world, type WorldBuilder, type WorldOptions } from "../../../checks/sim.ts";
import { type JobRunner, simulate } from "../../../checks/sim/search/simulate.ts";

export const ROWS =
  "CREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t VALUES (1, 0), (2, 0)";

export interface Script {
  readonly host: Host;
  readonly client: Pg.Client;
  /** The first value of the first row, or else the command; for an error, its code. */
  readonly sql: (text: string, values?: unknown[]) => Promise<unknown>;
  /** Records a value with the host's name and the time. */
  readonly see: (value: unknown) => void;
}

/** Runs statements, and records the result of each. */
export const saying =
  (...texts: string[]) =>
  async ({ sql, see }: Script) => {
    for (const text of texts) see(await sql(text));
  };

export interface Scene extends PostgresOptions {
  readonly defaults?: Parameters<typeof world>[1];
  readonly config?: Pg.ClientConfig;
  /** Each starts 100 ms after the one before. */
  readonly hosts: Record<string, (script: Script) => unknown>;
  readonly properties?: (w: WorldBuilder, db: Postgres, seen: readonly string[]) => void;
}

export const search = async (scene: Scene, options: WorldOptions, runner?: JobRunner) => {
  const { hosts, properties, config, defaults, ...server } = scene;
  let seen: string[] = [];
  const subject = world((w) => {
    const db = w.postgres({ schema: ROWS, ...server });
    seen = [];
    for (const [at, [name, script]] of Object.entries(hosts).entries())
      w.host(name, { start: 100 * at }, async (host) => {
        const { Client } = await host.import<typeof Pg>("pg");
        const client = new Client({ connectionString: db.url, ...config });
        const see = (value: unknown) =>
          void seen.push(`${name} ${Math.floor(w.now)} ${String(value)}`);
        client.on("error", (error: Error & { code?: string }) => see(error.code ?? "closed"));
        const sql: Script["sql"] = (text, values) =>
          client.query({ text, values: values ?? [], rowMode: "array" }).then(
            (results) =>
              [results]
                .flat()
                .map((result) => result.rows[0]?.[0] ?? result.command)
                .at(-1),
            (error) => error.code ?? "closed",
          );
        if (await client.connect().catch(() => null)) await script({ host, client, sql, see });
      });
    properties?.(w, db, seen);
  }, defaults);
  // The examples have PGlite.
  const file = server.embedded ? resolve("examples/world.ts") : subject.file;
  const report = await simulate({ ...subject, file }, options, runner);
  return { ...report, seen, subject };
};

/** What the hosts see in the fault-free run, or in that of a token. */
export const seenIn = async (scene: Scene, options: WorldOptions = {}): Promise<string[]> => {
  const { problem, reason, seen } = await search(scene, { replay: "1", ...options });
  expect([problem, reason]).toEqual([null, null]);
  return seen;
};
