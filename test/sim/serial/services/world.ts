import { type RaceOptions, world } from "../../../../checks/sim.ts";

const schema = `
  CREATE TABLE accounts (id int PRIMARY KEY, done bool DEFAULT false, n int DEFAULT 0,
    notes text DEFAULT '', until bigint, seen timestamptz);
  CREATE TABLE orders (id serial PRIMARY KEY, who text);
  CREATE TABLE seats (id serial PRIMARY KEY, who text);
  CREATE TABLE users (id serial PRIMARY KEY, who text);
  CREATE TABLE log (id serial PRIMARY KEY, who text, entity text, entity_id int);
  INSERT INTO accounts (id) VALUES (1), (2)`;

/** Races the requests `a` and `b` of one of the small services. */
export const serviceWorld = (name: string, options: RaceOptions = {}, redisHost = "redis") =>
  world((w) => {
    const db = w.postgres({ schema });
    w.redis({ name: redisHost });
    let calls = 0;
    w.service("api.test", ({ path, body }) => {
      calls++;
      if (path === "/checks") return { status: 201 };
      if (path === "/echo") return { body };
      return { status: path === "/unique" && calls > 1 ? 409 : 200, body: `id_${calls}` };
    });
    const app = w.app("./main.ts", {
      env: { DATABASE_URL: db.url, SERVICE: name, REDIS_HOST: redisHost },
    });
    w.races(
      app,
      { a: (client) => client.post("/a"), b: (client) => client.post("/b") },
      { pairs: [["a", "b"]], ...options },
    );
  });
