import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { within } from "../../../checks/sim/kernel/context.ts";
import { hostOutputText } from "../../../checks/reports/world/output-text.ts";
import { simulate, world } from "../../../checks/sim.ts";
import { entryOf, project } from "../modules/project.ts";
import { call, serving } from "./apps.ts";

test.for(["3000", "0", "80", '8080, "localhost"', '8080, "::1"', '8080, "0.0.0.0"'])(
  "clients wait for an application that calls listen(%s)",
  async (address) => {
    const main = `setTimeout(() => { ${serving("7", address)} }, 30_000)`;
    expect((await call(project({ "main.cjs": main }))).result).toBe(7);
  },
);

test("a request names the host as it would in development", async () => {
  const folder = project({ "main.cjs": serving("request.headers.host", "4000") });
  expect((await call(folder)).result).toBe("localhost:4000");
});

test("`port` chooses among several servers", async () => {
  const folder = project({ "main.cjs": serving("1", "9000") + serving("2") });
  expect((await call(folder)).warnings.join()).toContain("`port: 3000`");
  expect((await call(folder, () => ({ port: 3000 }))).result).toBe(2);
});

test.for([
  ["main.cjs", "require.main === module && !module.parent"],
  ["main.ts", "require.main === module"],
  ["main.mjs", "import.meta.main && process.argv[1] === import.meta.filename"],
] as const)("%s is the main module", async ([name, isMain]) => {
  const head = name === "main.cjs" ? 'const http = require("http")' : 'import http from "http"';
  const entry = entryOf({ [name]: `${head}; if (${isMain}) http.createServer().listen(1)` });
  expect(
    (
      await simulate(
        world((w) => void w.app(entry)),
        { replay: "1" },
      )
    ).problem,
  ).toBeNull();
});

test.for([
  ["main.ts", true],
  ["main.js", false],
] as const)("%s tells packages whether TypeScript can be loaded", async ([name, expected]) => {
  const mark = 'Symbol.for("ts-node.register.instance") in process';
  const entry = entryOf({ [name]: `console.log(${mark})` });
  const { output } = await simulate(
    world((w) => void w.app(entry)),
    { replay: "1" },
  );
  expect(output).toMatchObject([{ text: String(expected) }]);
});

test("an application reads its folder, and changes only a copy", async () => {
  const main = `const fs = require("node:fs");
    process.chdir(__dirname);
    process.loadEnvFile();
    fs.appendFileSync("data/log", "new");
    fs.renameSync("data", "moved");
    fs.unlinkSync("moved/gone");
    fs.mkdirSync("moved/a/b", { recursive: true });
    ${serving(`[process.env, require("node:path").resolve(), fs.existsSync(__dirname + "/data"),
      fs.readdirSync("moved"), await fs.promises.readFile("moved/log", "utf8")]`)}`;
  const files = { ".env": "A=1\nB=1\nC=1", more: "B=2\nC=2", "data/log": "old", "data/gone": "" };
  const folder = project({ "main.cjs": main, ...files });
  const { result } = await call(folder, () => ({ envFile: "more", env: { C: "3" } }));
  expect(result).toEqual([{ A: "1", B: "2", C: "3" }, folder, false, ["a", "log"], "oldnew"]);
  expect(readdirSync(join(folder, "data"))).toEqual(["gone", "log"]);
  expect(readFileSync(join(folder, "data/log"), "utf8")).toBe("old");
});

test("watchers never fire, which the verdict says", async () => {
  const main = `const fs = require("node:fs");
    fs.watch(".", () => {}).unref().close();
    fs.watchFile("absent", () => {});
    fs.unwatchFile("absent");
    const end = (path) =>
      fs.promises.watch(path, { signal: AbortSignal.timeout(5) }).next().catch(({ code }) => code);
    ${serving('[await end("."), await end("absent")]')}`;
  const { result, assumptions } = await call(project({ "main.cjs": main }));
  expect(result).toEqual(["ABORT_ERR", "ENOENT"]);
  expect(assumptions.join()).toContain("its watchers never fire");
});

test.for([
  ["process.exit(1)", "app exits during set-up"],
  ["throw new Error('no')", "app throws during set-up: Error: no"],
  ["throw new Error('a\\n  b')", "app throws during set-up: Error: a b"],
  ["setInterval(() => {}, 1000)", "app does not listen for HTTP"],
  ["require('net').connect(6379).on('error', () => {})", "app finds nothing at localhost:6379"],
] as const)("a start-up that ends in %s is reported with its output", async ([code, message]) => {
  const { problem, output } = await call(
    project({ "main.cjs": `console.error("KEY is unset"); ${code}` }),
  );
  expect(problem?.message).toContain(message);
  expect(output?.[0]?.text).toBe("KEY is unset");
});

test("the client sends bodies and headers, and reads cookies and failures", async () => {
  const main = serving(`(request.url === "/break" && request.destroy(),
    response.setHeader("set-cookie", ["a=1; Path=/", "b=2"]),
    [request.method, request.headers["content-type"], (await request.toArray().catch(() => [])).join("")])`);
  const { result } = await call(project({ "main.cjs": main }), undefined, async (client) => [
    (await client.post("/", { a: 1 })).body,
    (await client.delete("/", { body: "x", headers: { "Content-Type": "text/csv" } })).body,
    (await client.get("/")).cookie,
    (await client.put("/break")).status,
  ]);
  expect(result).toEqual([
    ["POST", "application/json", '{"a":1}'],
    ["DELETE", "text/csv", "x"],
    "a=1; b=2",
    0,
  ]);
});

test("clients take the replicas in turn, get the result of `prepare`, and never crash", async () => {
  const entry = entryOf({ "main.cjs": serving('require("node:os").hostname()') });
  const seen = new Set<string>();
  const subject = world((w) => {
    const app = w.app(entry, {
      replicas: 2,
      prepare: async (client) => (await client.get("/")).body,
    });
    let starts = 0;
    for (const name of ["ann", "bob"])
      app.client(name, async (client, first) => {
        starts++;
        const { status, body } = await client.get("/");
        seen.add(status === 0 ? "failed" : `${first} ${name} ${body}`);
      });
    w.always("started once", () => starts <= 2);
  });
  expect((await simulate(subject, { runs: 60, faults: { crash: 1 } })).reason).toBeNull();
  expect(seen).toEqual(new Set(["app1 ann app1", "app1 bob app2", "failed"]));
});

test("set-up is quiet unless it is to be explored", async () => {
  const main = `const timer = setTimeout(() => process.exit(1), 20);
    require("node:fs").stat(".", () => { clearTimeout(timer); ${serving("1")} });`;
  const entry = entryOf({ "main.cjs": main });
  const search = (exploreSetUp: boolean) =>
    simulate(
      world((w) => w.app(entry, { exploreSetUp }).client("ann", (client) => client.get("/"))),
      { deviations: 1 },
    );
  const quiet = await search(false);
  expect(quiet.verdict).toBe("holds-within-bounds");
  expect(quiet.assumptions.join()).toContain("during set-up");
  expect((await search(true)).verdict).toBe("violated");
});

test("a reply to an application can still come after its timeout", async () => {
  const late = 'new Promise((done) => setTimeout(done, 30_000, "late"))';
  const entry = entryOf({ "main.cjs": serving(`Promise.race([fetch("http://pay"), ${late}])`) });
  const subject = world((w) => {
    let body: unknown;
    w.service("pay", () => {});
    w.app(entry).client("ann", async (client) => ({ body } = await client.get("/")));
    w.always("in time", () => body !== "late");
  });
  expect((await simulate(subject, { deviations: 1 })).property).toBe("in time");
});

test("a function answers for an outside API", async () => {
  const charge = `fetch("https://pay.test/charges?n=2", { method: "POST", body: "x" })
    .then(async (reply) => [reply.status, await reply.json()], () => null)`;
  const folder = project({ "main.cjs": serving(charge) });
  expect((await call(folder)).warnings.join()).toContain('w.service("pay.test", () =>');

  const { result, assumptions } = await call(folder, (w) => {
    w.service("pay.test", ({ path, query, body }) => ({ status: 201, body: [path, query, body] }));
    return {};
  });
  expect(result).toEqual([201, ["/charges", { n: "2" }, "x"]]);
  expect(assumptions).toContain("pay.test behaves like the function that answers for it");
});

test.for(["http", "https"])(
  "fetch times out while connecting by %s only if asked for",
  async (scheme) => {
    const fetching = (timeout: number | null) =>
      world((w) => {
        w.service("api", () => void setTimeout(() => {}, 10_000));
        w.host("ann", () =>
          fetch(`${scheme}://api`, timeout ? { signal: AbortSignal.timeout(timeout) } : {}),
        );
      });
    const { verdict, assumptions } = await simulate(fetching(null), { deviations: 1 });
    expect(verdict).toBe("holds-within-bounds");
    expect(assumptions.join()).toContain("a timeout of the platform");
    for (const options of [
      { delays: [11_000] },
      { faults: { partition: 1 } },
      { replay: "v2; 1; net ann>api #1=11000" },
    ])
      expect((await simulate(fetching(null), options)).verdict).toBe("violated");
    expect((await simulate(fetching(5_000), { deviations: 1 })).verdict).toBe("violated");
  },
);

test("a failed start-up shows the application's message and what to try, with one stack frame", async () => {
  const folder = project({
    "main.cjs":
      'try { require("check")() } catch (error) { console.error(error.stack); process.exit(1) }',
    "node_modules/check/index.js":
      'module.exports = () => { throw Error("API_KEY and DB_URL are required") }',
  });
  const report = await call(folder, () => ({ env: { DB_URL: "set" } }));
  expect(report.result).toContain('after printing "Error: API_KEY and DB_URL are required"');
  expect(report.result).toContain('env: { API_KEY: "…" }');
  expect(hostOutputText(report).slice(2)).toEqual([expect.stringContaining("main.cjs:1")]);
});

test("each search reads `envFile` once", async () => {
  const folder = project({ "main.cjs": serving("process.env.A"), vars: "A=1" });
  const seen = new Set<string>();
  const subject = world((w) => {
    const app = w.app(join(folder, "main.cjs"), { envFile: "vars" });
    app.client("ann", async (client) => seen.add((await client.get("/")).body));
    within(null, () => writeFileSync(join(folder, "vars"), "A=2"));
  });
  await simulate(subject, { runs: 3 });
  expect([...seen]).toEqual(["1"]);
  await simulate(subject, { runs: 1 });
  expect([...seen]).toEqual(["1", "2"]);
});
