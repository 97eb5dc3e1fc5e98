/** Worlds that race the handlers of `shop.ts`. A request is named after its path. */
import { type RaceOptions, type RaceRequest, world } from "../../../checks/sim.ts";

const schema = `
  CREATE TABLE users (id serial PRIMARY KEY, email text, hash text, at timestamptz DEFAULT now());
  CREATE TABLE members (id serial PRIMARY KEY, email text UNIQUE, hash text);
  CREATE TABLE accounts (id serial PRIMARY KEY, balance int);
  CREATE TABLE orders (id serial PRIMARY KEY, uuid uuid DEFAULT gen_random_uuid(), name text);
  CREATE TABLE items (id serial, name text, parent int REFERENCES orders, uuid uuid, meta jsonb);
  CREATE TABLE carts (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), item int);
  CREATE TABLE wallets AS SELECT 100::numeric(30, 20) AS coins;
  CREATE TABLE keys (key text PRIMARY KEY);
  INSERT INTO accounts (balance) VALUES (100)`;

/** Only `book` needs this. With a volatile routine, the catalogs are compared after every run. */
const SEATS = `
  CREATE TABLE seats (n int);
  CREATE FUNCTION one_seat() RETURNS trigger LANGUAGE plpgsql
    AS 'BEGIN ASSERT (SELECT count(*) FROM seats) = 1; RETURN NULL; END';
  CREATE CONSTRAINT TRIGGER one_seat AFTER INSERT ON seats INITIALLY DEFERRED
    FOR EACH ROW EXECUTE FUNCTION one_seat()`;

export const shop = (
  names: readonly string[],
  options: RaceOptions = {},
  first = "read",
  replicas = 1,
) =>
  world((w) => {
    const db = w.postgres({ schema: names.includes("book") ? [schema, SEATS] : schema });
    const app = w.app("./shop.ts", {
      env: { DATABASE_URL: db.url },
      replicas,
      prepare: (client) => client.post(`/${first}`).then(() => "/"),
    });
    const requestOf =
      (name: string): RaceRequest<string> =>
      (client, root) =>
        client.post(root + name);
    w.races(app, Object.fromEntries(names.map((name) => [name, requestOf(name)])), options);
  });
