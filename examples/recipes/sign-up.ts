/** A form is sent twice. Only a unique index keeps an email address unique. */
import { world } from "strategos/sim";
import type { Sql } from "./database.ts";

const TABLE = "CREATE TABLE users (id serial PRIMARY KEY, email text)";
const INDEX = "CREATE UNIQUE INDEX ON users (email)";

const checkThenInsert = async (sql: Sql, email: string) => {
  const found = await sql("SELECT id FROM users WHERE email = $1", email);
  return found.length > 0 ? [] : sql("INSERT INTO users (email) VALUES ($1) RETURNING id", email);
};

/** Still wrong: even a single statement does not see a row that is not committed yet. */
const insertIfAbsent = (sql: Sql, email: string) =>
  sql(
    `INSERT INTO users (email) SELECT $1
      WHERE NOT EXISTS (SELECT FROM users WHERE email = $1) RETURNING id`,
    email,
  );

const insertOrSkip = (sql: Sql, email: string) =>
  sql("INSERT INTO users (email) VALUES ($1) ON CONFLICT (email) DO NOTHING RETURNING id", email);

const signingUp = (schema: readonly string[], signUp: typeof checkThenInsert) =>
  world((w) => {
    const db = w.postgres({ schema });
    let [created, refused] = [0, 0];
    for (const [name, start] of Object.entries({ app1: 0, app2: 30 }))
      w.host(name, { start }, async (host) => {
        const { connect } = await host.import<typeof import("./database.ts")>("./database.ts");
        const rows = await signUp(connect(db.url).sql, "ann@example.com");
        if (rows.length > 0) created++;
        else refused++;
      });
    w.always("no address has two users", () => db.query("SELECT * FROM users").length <= 1);
    w.sometimes("one is created and one refused", () => created === 1 && refused === 1);
  });

export default signingUp([TABLE], checkThenInsert);

export const inOneStatement = signingUp([TABLE], insertIfAbsent);

export const fixed = signingUp([TABLE, INDEX], insertOrSkip);
