/** Where the server comes from, and what is left of it afterwards. */
import { once } from "node:events";
import { chmodSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { Backend } from "../../../checks/sim/postgres/backend.ts";
import { Cluster } from "../../../checks/sim/postgres/cluster.ts";
import { runNode, start } from "../../support/processes.ts";
import { saying, search, seenIn } from "./clients.ts";

describe("a server with a URL", () => {
  let [cluster, admin] = [] as unknown as [Cluster, Backend];
  const urlOf = (login: string) =>
    `postgresql://${login}@/shop?host=${cluster.scratch.host}&port=5432`;
  const databases = async () =>
    (await admin.run("SELECT datname FROM pg_database ORDER BY 1")).flat();
  const allow = (rules: string) => {
    writeFileSync(join(cluster.scratch.host, "data/pg_hba.conf"), `${rules}local all all trust\n`);
    return admin.run("SELECT pg_reload_conf()");
  };
  const problemAs = async (login: string, sql = "SELECT 1") =>
    (await search({ url: urlOf(login), hosts: { a: saying(sql) } }, { replay: "1" })).problem
      ?.message;

  beforeAll(async () => {
    cluster = await Cluster.open(null);
    admin = await Backend.connect({ ...cluster.scratch, database: "postgres" });
    await admin.run("CREATE DATABASE shop");
    await admin.run(`CREATE ROLE scram LOGIN CREATEDB PASSWORD 'p@ss'; CREATE ROLE reader LOGIN;
      SET password_encryption = md5; CREATE ROLE old LOGIN CREATEDB PASSWORD 'p@ss'`);
    await allow("local all scram,old md5\n");
    const wrong = { ...cluster.scratch, database: "shop", user: "scram" };
    const isRefused = () =>
      Backend.connect(wrong).then(
        (backend) => backend.close(),
        () => true,
      );
    await vi.waitUntil(isRefused, { timeout: 60_000 });
  });

  afterAll(async () => {
    await allow("");
    await admin.run("DROP DATABASE shop WITH (FORCE)");
    admin.close();
    await cluster.close();
  });

  it.for(["scram", "old"])(
    "lends a scratch database to the plain user %s, and drops it",
    async (user) => {
      const before = await databases();
      const config = { connectionString: "postgres://postgres@postgres/shop" };
      const a = saying("SELECT current_database() || current_user || count(now()) FROM t");
      const seen = await seenIn({ url: urlOf(`${user}:p%40ss`), config, hosts: { a } });
      expect(seen).toEqual([expect.stringMatching(`^a 6 strategos_scratch_\\w{24}${user}2$`)]);
      expect(await databases()).toEqual(before);
    },
  );

  it("drops what a killed process has left, but no database in use and no other", async () => {
    const [left, used] = ["0", "1"].map((digit) => `strategos_scratch_${digit.repeat(24)}`);
    const kept = [used!, "strategos_scratch_mine"];
    for (const name of [left, ...kept]) await admin.run(`CREATE DATABASE ${name} OWNER scram`);
    const login = { ...cluster.scratch, database: "shop", user: "scram", password: "p@ss" };
    const user = await Backend.connect(login, { application_name: used! });
    expect(await problemAs("scram:p%40ss")).toBeUndefined();
    const after = await databases();
    user.close();
    for (const name of kept) await admin.run(`DROP DATABASE IF EXISTS ${name}`);
    expect(after.filter((name) => name!.startsWith("strategos"))).toEqual(kept);
  });

  it("explains a refusal, without the password", async () => {
    expect(await problemAs("scram:wrong")).toMatch(
      /^cannot connect to PostgreSQL at \S+: password authentication failed for user "scram"$/,
    );
    expect(await problemAs("reader")).toBe("permission denied to create database");
    expect(await problemAs("postgres", "CREATE ROLE more")).toContain("reaches beyond");
    const { problem } = await search({ url: "mysql://a:secret@b", hosts: {} }, {});
    expect(problem?.message).toMatch(/^the URL of PostgreSQL must look like [^ ]*$/);
  });
});

it("a temporary server is gone after its process is killed", async () => {
  const folder = mkdtempSync(join(tmpdir(), "strategos-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  chmodSync(folder, 0o777);
  const program = `const { simulate, world } = await import(${JSON.stringify(resolve("dist/checks/sim.js"))});
    await simulate(world((w) => void w.postgres()), { replay: "1" });
    console.log("searched");
    setInterval(() => {}, 1000);`;
  const env = { ...process.env, TMPDIR: folder };
  const child = start(process.execPath, ["--input-type=module", "-e", program], { env });
  await once(child.stdout!, "data");
  expect(readdirSync(folder)).toEqual([expect.stringMatching(/^strategos-server-/)]);
  child.kill("SIGKILL");
  await expect.poll(() => readdirSync(folder), { timeout: 120_000 }).toEqual([]);
});

it("the CommonJS build loads the SQL parser, and only for a world that needs it", async () => {
  const program = `const { simulate, world } = require(${JSON.stringify(resolve("dist/cjs/checks/sim.cjs"))});
    const isLoaded = () => Object.keys(require.cache).some((file) => file.includes("libpg-query"));
    const before = isLoaded();
    simulate(world((w) => void w.postgres({ schema: "SELECT now()" })), { replay: "1" })
      .then(({ problem }) => console.log(JSON.stringify([before, isLoaded(), problem])));`;

  const { out, err } = await runNode(["-e", program]);

  expect(out, err).toBe("[false,true,null]\n");
});
