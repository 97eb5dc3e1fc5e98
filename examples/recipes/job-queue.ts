/** Two workers take jobs from a table, each with a single statement. */
import { world } from "strategos/sim";

const schema = `CREATE TABLE jobs (id int PRIMARY KEY, worker text);
  INSERT INTO jobs VALUES (1), (2)`;

/** An update that has waited for the row's lock does not run its subquery again. */
const CLAIM = `UPDATE jobs SET worker = $1
  WHERE id = (SELECT id FROM jobs WHERE worker IS NULL ORDER BY id LIMIT 1) RETURNING id`;

const CLAIM_SKIPPING = `UPDATE jobs SET worker = $1
  WHERE id = (SELECT id FROM jobs WHERE worker IS NULL ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED)
  RETURNING id`;

const working = (claim: string) =>
  world((w) => {
    const db = w.postgres({ schema });
    const done: number[] = [];
    for (const [name, start] of Object.entries({ worker1: 0, worker2: 30 }))
      w.host(name, { start }, async (host) => {
        const { Database } = await host.import<typeof import("./database.ts")>("./database.ts");
        const database = new Database(db.url);
        for (;;) {
          const { rows } = await database.query(claim, [name]);
          if (rows.length === 0) break;
          done.push(rows[0].id);
        }
      });
    w.always("no job runs twice", () => new Set(done).size === done.length);
    w.eventually("all jobs run", () => done.length === 2);
    w.sometimes(
      "both workers get a job",
      () => db.query("SELECT DISTINCT worker FROM jobs WHERE worker IS NOT NULL").length === 2,
    );
  });

export default working(CLAIM);

export const fixed = working(CLAIM_SKIPPING);
