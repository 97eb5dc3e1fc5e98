/** A form is sent twice. Only a unique index keeps an email address unique. */
import { world } from "strategos/sim";
import type { Database } from "./database.ts";

const TABLE = "CREATE TABLE users (id serial PRIMARY KEY, email text)";
const INDEX = "CREATE UNIQUE INDEX ON users (email)";

const checkThenInsert = async (db: Database, email: string) => {
  const found = await db.query("SELECT id FROM users WHERE email = $1", [email]);
  if (found.rowCount !== 0) return false;
  await db.query("INSERT INTO users (email) VALUES ($1)", [email]);
  return true;
};

/** Still wrong: even a single statement does not see a row that is not committed yet. */
const insertIfAbsent = async (db: Database, email: string) => {
  const { rowCount } = await db.query(
    "INSERT INTO users (email) SELECT $1 WHERE NOT EXISTS (SELECT FROM users WHERE email = $1)",
    [email],
  );
  return rowCount === 1;
};

const insertOrSkip = async (db: Database, email: string) => {
  const { rowCount } = await db.query(
    "INSERT INTO users (email) VALUES ($1) ON CONFLICT (email) DO NOTHING",
    [email],
  );
  return rowCount === 1;
};

const signingUp = (schema: readonly string[], signUp: typeof checkThenInsert) =>
  world((w) => {
    const db = w.postgres({ schema });
    let [created, refused] = [0, 0];
    for (const [name, start] of Object.entries({ app1: 0, app2: 30 }))
      w.host(name, { start }, async (host) => {
        const { Database } = await host.import<typeof import("./database.ts")>("./database.ts");
        if (await signUp(new Database(db.url), "ann@example.com")) created++;
        else refused++;
      });
    w.always("no address has two users", () => db.query("SELECT * FROM users").length <= 1);
    w.sometimes("one is created and one refused", () => created === 1 && refused === 1);
  });

export default signingUp([TABLE], checkThenInsert);

export const inOneStatement = signingUp([TABLE], insertIfAbsent);

export const fixed = signingUp([TABLE, INDEX], insertOrSkip);
