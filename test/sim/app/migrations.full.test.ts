import { once } from "node:events";
import { existsSync, readdirSync, readFileSync, symlinkSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { join, resolve } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { simulate, world } from "../../../checks/sim.ts";
import { isAcceptedMigration } from "../../../checks/sim/app/migrator-forecast.ts";
import { type Files, project } from "../modules/project.ts";
import { call, serving } from "./apps.ts";

const POOL = 'const db = new (require("pg").Pool)({ connectionString: process.env.DB });';
const ROWS = serving('(await db.query("SELECT * FROM t")).rows');

const service = (files: Files, packages = "node_modules"): string => {
  const folder = project({ "main.cjs": POOL + ROWS, ...files });
  symlinkSync(resolve(packages), join(folder, "node_modules"));
  return folder;
};

const migrated = async (files: Files, migrate: string | string[]) =>
  (await call(service(files), (w) => ({ env: { DB: w.postgres().url }, migrate }))).result;

test("a command runs once, and every run starts from its result, even after a change of the schema", async () => {
  const folder = service({
    "package.json": '{ "scripts": { "migrate": "MODE=up node migrate.cjs 2>&1" } }',
    "migrate.cjs": `${POOL} require("node:fs").appendFileSync("count", "x");
      db.query("SELECT 1; CREATE TABLE t (n float, id uuid DEFAULT gen_random_uuid(), day text DEFAULT current_date)")
        .then(() => db.query("INSERT INTO t VALUES ($1)", [Math.random()])).then(() => db.end());`,
    "main.cjs": `${POOL} db.query("CREATE TABLE u ()").then(() => { ${ROWS} });`,
  });
  const seen = new Set<string>();
  const subject = world((w) =>
    w
      .app(join(folder, "main.cjs"), { env: { DB: w.postgres().url }, migrate: "npm run migrate" })
      .client("ann", async (client) => seen.add(JSON.stringify((await client.get("/")).body))),
  );
  expect((await simulate(subject, { runs: 2 })).problem).toBeNull();
  expect([...seen]).toEqual([expect.stringContaining('"day":"2024-01-01"')]);
  expect(existsSync(join(folder, "count"))).toBe(false);
});

test("the verdict names a relative time that a migrator passes as a parameter", async () => {
  const folder = service({
    "up.cjs": `${POOL} db.query("SELECT $1::date", ["today"]).then(() => db.end());`,
  });
  const subject = world((w) =>
    w.app(join(folder, "main.cjs"), { env: { DB: w.postgres().url }, migrate: "node up.cjs" }),
  );
  expect((await simulate(subject, { runs: 1 })).assumptions.join()).toContain("'today' needs");
});

test("an application's database knows all letters, and its clock advances in migrations", async () => {
  const sql = `CREATE TABLE t AS
    SELECT lower('É'), count(DISTINCT clock_timestamp()) FROM generate_series(1, 3)`;
  expect(await migrated({ "t.sql": sql }, "t.sql")).toEqual([{ lower: "é", count: "3" }]);
});

test("SQL files run in numeric order, without the parts that undo them", async () => {
  const files = {
    "db/9_a/migration.sql": "CREATE TABLE t (n int);\n-- migrate:down\nDROP TABLE t",
    "db/9_a/down.sql": "DROP TABLE t",
    "db/10_b.sql": "INSERT INTO t VALUES (1)",
    "seed.sql": "INSERT INTO t VALUES (2)",
  };
  expect(await migrated(files, ["db", "seed.sql"])).toEqual([{ n: 1 }, { n: 2 }]);
});

test("a migrator's failure is reported with its output", async () => {
  const { problem, output } = await call(service({}), (w) => ({
    env: { DB: w.postgres().url },
    migrate: "echo broken; exit 3",
  }));
  expect(problem?.message).toContain("it exits with 3");
  expect(output).toEqual([{ host: "migrator", time: 0, text: "broken" }]);
});

test("clients wait for the SQL that an application sends as it starts to listen", async () => {
  const main = `${POOL} ${ROWS}
    (async () => { for (let n = 0; n < 30; n++) await db.query("UPDATE t SET n = n + 1"); })();`;
  const files = { "main.cjs": main, "t.sql": "CREATE TABLE t AS SELECT 0 n" };
  expect(await migrated(files, "t.sql")).toEqual([{ n: 30 }]);
});

test("an application finds the world's database at localhost", async () => {
  const { result } = await call(service({}), (w) => {
    w.postgres({ schema: "CREATE TABLE t AS SELECT 1 n" });
    return { env: { DB: "postgres://me:secret@localhost/development" } };
  });
  expect(result).toEqual([{ n: 1 }]);
});

test.for([
  "node stray.cjs",
  "NODE_OPTIONS=--no-warnings node stray.cjs",
  `node -e 'child_process.fork("stray.cjs", { env: {}, execArgv: [] })'`,
  `node -e 'new worker_threads.Worker("./stray.cjs")'`,
  `node -e 'new worker_threads.Worker("./stray.cjs", { env: {} })'`,
])("a URL in .env does not take `%s` to a real server", async (command) => {
  let connections = 0;
  const real = createServer((socket) => {
    connections++;
    socket.destroy();
  });
  await once(real.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void real.close());
  const address = `127.0.0.1:${(real.address() as AddressInfo).port}`;

  const stray = `Object.assign(process.env, require("util").parseEnv(require("fs").readFileSync(".env", "utf8")));
    ${POOL} db.query("DROP TABLE t");`;
  const message = await migrated(
    { ".env": `DB=postgres://me@${address}/db`, "stray.cjs": stray },
    command,
  );
  expect(connections).toBe(0);
  expect(message).toContain(`it may not connect to ${address}`);
});

test.for([
  ["true && ls", "it may not run ls"],
  [`node -e 'child_process.spawn("ls")'`, "name a file or folder of SQL instead"],
  [`node -e 'require("./engine.node")'`, "it may not load the native add-on"],
  [`node -e 'dgram.createSocket("udp4").bind(0, "127.0.0.1").unref()'`, "it may not use UDP"],
  ["echo done", "it has sent no SQL to the world's database"],
  [`node -e '${POOL} db.query("CREATE DATABASE d")'`, "reaches beyond the world's database"],
] as const)("the migrator `%s` is refused", async ([command, message]) => {
  expect(await migrated({ "engine.node": "" }, command)).toContain(message);
});

test("a migrator that leaves its connection open is ended, but not during a slow statement", async () => {
  const folder = service({
    "open.cjs": `${POOL} db.connect().then(async (client) => {
      await client.query("DO $$ BEGIN EXECUTE 'SELECT pg_catalog.pg_' || 'sleep(3)'; END $$");
      await client.query("CREATE TABLE t (n int)");
    });`,
    "seed.cjs": `${POOL} db.query("INSERT INTO t VALUES (1)").then(() => db.end());`,
  });
  const migrate = "node open.cjs && node seed.cjs";
  const { result, assumptions } = await call(folder, (w) => ({
    env: { DB: w.postgres().url },
    migrate,
  }));
  expect(result).toEqual([{ n: 1 }]);
  expect(assumptions.join()).toContain("does not need to continue after 2 s");
});

test("a migrator changes no real file", async () => {
  const other = project({ kept: "old" });
  const folder = service({
    kept: "old",
    "tree/leaf": "",
    "write.cjs": `const fs = require("fs"), { execSync } = require("child_process");
      for (const to of [".", "link", ${JSON.stringify(other)}])
        for (const write of [
          () => fs.writeFileSync(to + "/kept", "new"),
          () => fs.promises.appendFile(to + "/kept", "new"),
          () => fs.appendFile(to + "/kept", "new", () => {}),
          () => fs.writeFile(require("url").pathToFileURL(to + "/kept"), "new", () => {}),
          () => fs.promises.cp("tree", to + "/tree-copy", { recursive: true }),
          () => fs.mkstempSync(to + "/temporary"),
          () => fs.mkdir(to + "/a/b", { recursive: true }, () => {}),
          () => fs.copyFileSync("main.cjs", to + "/copied"),
          () => execSync("echo 7 > " + to + "/built"),
          () => execSync("cd " + to + " && rm kept"),
        ]) (async () => write())().catch(() => {});
      ${POOL} db.query("CREATE TABLE t AS SELECT " + fs.readFileSync("built") + " n").then(() => db.end());`,
  });
  symlinkSync(other, join(folder, "link"));
  const contents = () =>
    [folder, other].map((path) => [readdirSync(path), readFileSync(join(path, "kept"), "utf8")]);
  const before = contents();

  const { result, assumptions } = await call(folder, (w) => ({
    env: { DB: w.postgres().url },
    migrate: "node write.cjs",
  }));
  expect(result).toEqual([{ n: 7 }]);
  expect(contents()).toEqual(before);
  expect(assumptions.join()).toContain("does not need to write link/kept");
});

test("`prisma migrate deploy` and `psql -f` stand for their SQL files", async () => {
  const files = {
    "package.json": '{ "scripts": { "db": "prisma generate && npx prisma migrate deploy" } }',
    "prisma/migrations/1/migration.sql": "CREATE TABLE t (n int)",
    "seed.sql": "INSERT INTO t VALUES (2)",
  };
  expect(await migrated(files, ["npm run db", 'psql "$DB" -f seed.sql'])).toEqual([{ n: 2 }]);
  expect(await migrated({ "prisma/schema.prisma": "" }, "prisma db push")).toContain(
    "--save-exact @prisma/schema-engine-wasm@",
  );
  expect(await migrated({}, "prisma db push")).toContain("prisma migrate diff --from-empty");
});

const hasPnpm = process.env["PATH"]!.split(":").some((folder) => existsSync(join(folder, "pnpm")));

test.skipIf(hasPnpm)("a script may call pnpm where it is not installed", async () => {
  const files = {
    "package.json": '{ "scripts": { "db": "node up.cjs" } }',
    "up.cjs": `${POOL} db.query("CREATE TABLE t AS SELECT " + process.argv[2] + " n").then(() => db.end());`,
  };
  expect(await migrated(files, "pnpm db 4")).toEqual([{ n: 4 }]);
});

test.for(['url = env("DB")', ""])(
  "`prisma db push` creates the tables of a schema (%s)",
  async (url) => {
    const files = {
      "prisma/schema.prisma": `datasource db {\n provider = "postgresql"\n ${url}\n}\nmodel t {\n n Int @id @default(5)\n}`,
      "seed.sql": "INSERT INTO t DEFAULT VALUES",
    };
    const { result } = await call(service(files, "examples/node_modules"), (w) => ({
      env: { DB: w.postgres().url },
      migrate: ["prisma db push", "seed.sql"],
    }));
    expect(result).toEqual([{ n: 5 }]);
  },
);

test.for([
  ["MODE=up npm run up", true],
  ["psql -f up.sql", true],
  ["psql -f missing.sql", false],
  ["undone", false],
  ["sh up.sh", false],
  ["./up.sh", false],
  ["no-such-migrator up", false],
  ["node up.cjs $(echo)", false],
  ["npm run hooked", false],
  ["npm run nested", false],
  ["node spawn.cjs", false],
] as const)("init foresees whether migrate accepts `%s`: %s", async ([migrate, isAccepted]) => {
  const up = "node up.cjs";
  const scripts = {
    up,
    hooked: up,
    prehooked: "sh up.sh",
    nested: "npm run prehooked && npm run up",
  };
  const sql = "CREATE TABLE t (at timestamptz DEFAULT 'now()'); INSERT INTO t DEFAULT VALUES";
  const folder = service({
    "package.json": JSON.stringify({ scripts }),
    "up.cjs": `${POOL} db.query("${sql}").then(() => db.end());`,
    "up.sql": sql,
    "up.sh": `#!/bin/sh\n${up}`,
    "spawn.cjs": 'require("node:child_process").execSync("sh up.sh")',
    "undone/down.sql": "",
  });

  expect(isAcceptedMigration(migrate, folder)).toBe(isAccepted);
  const { result } = await call(folder, (w) => ({ env: { DB: w.postgres().url }, migrate }));
  expect(result).toEqual(
    isAccepted ? [{ at: "2024-01-01T00:00:00.000Z" }] : expect.stringMatching(/^migrate: /),
  );
});
