/** `init --ci` after each other kind of `init`, and in projects with worlds of their own. */
import { expect, it } from "vitest";
import { Project } from "../docs/project.ts";
import { strategosHere } from "./strategos.ts";

const VITEST = "npx vitest run";
const CHECK = "npx strategos check --all . --strict --cache .strategos-cache --format github";
const installing = (packages: string): string =>
  `sudo apt-get update && sudo apt-get install -y ${packages}`;

/** Writes the workflow, and returns its commands other than `npm ci`. */
const commandsIn = async (project: Project): Promise<readonly string[]> => {
  const { status, err } = await strategosHere(["init", "--ci"], { cwd: project.folder });
  expect({ status, err }).toEqual({ status: 0, err: "" });

  const workflow = project.read(".github/workflows/strategos.yml");
  expect(workflow).toMatch(/^ {4}timeout-minutes: \d+$/m);
  return [...workflow.matchAll(/- run: (.*)/g)]
    .map(([, scalar = ""]): string => (scalar.startsWith('"') ? JSON.parse(scalar) : scalar))
    .filter((command) => command !== "npm ci");
};

it.for<[string[], string[]]>([
  [["--sim"], [VITEST]],
  [["--postgres"], [installing("postgresql"), VITEST]],
  [["--adapter two-generals"], [VITEST]],
  [
    ["--js", "--sim", "--postgres"],
    [installing("postgresql"), CHECK, VITEST],
  ],
])("after init %j the workflow runs all that it wrote", async ([starters, commands]) => {
  const project = new Project();
  for (const flags of starters)
    await strategosHere(["init", ...flags.split(" ")], { cwd: project.folder });

  expect(await commandsIn(project)).toEqual(commands);
});

it("a world without a test is simulated, and tests of another runner are run by npm", async () => {
  const project = new Project();
  const header = 'import { world } from "strategos/sim";\n';
  project.write("src/queue.world.js", `${header}export default world((w) => w.redis());`);
  project.write("src/shop.test.js", `${header}test("sells", () => {});`);
  project.write("dist/old.world.js", `${header}export default world((w) => w.postgres());`);

  expect(await commandsIn(project)).toEqual([
    installing("redis-server"),
    "npx strategos simulate src/queue.world.js",
    "npm test",
  ]);
});

/** The workflow's commands after `init --app`, without the installation of PostgreSQL. */
const commandsForApp = async (manifest: object, files: Record<string, string> = {}) => {
  const project = new Project();
  project.write(".git/HEAD", "");
  project.write("package.json", JSON.stringify(manifest));
  for (const [name, text] of Object.entries(files)) project.write(name, text);
  await strategosHere(["init", "--app"], { cwd: project.folder });
  return (await commandsIn(project)).filter((command) => command !== installing("postgresql"));
};

it.for<[string, object, string]>([
  ["mocha", { test: "mocha spec" }, "npm run test:races"],
  ["jest", { test: "jest" }, "npm run test:races"],
  ["vitest", {}, VITEST],
  ["mocha", { "test:races": "mocha horses" }, "node --test test/races.test.mjs"],
  ["mocha", { lint: "eslint test/races.test.mjs" }, "npm run test:races"],
  ["mocha", { dev: "node --test --watch test/races.test.mjs" }, "npm run test:races"],
  ["mocha", { try: "node --test test/races.test.mjs || true" }, "npm run test:races"],
])("the race test runs beside %s with the scripts %j", async ([runner, scripts, command]) => {
  expect(await commandsForApp({ scripts, devDependencies: { [runner]: "*" } })).toEqual([command]);
});

it("a Next.js application is built before its race test", async () => {
  const manifest = { scripts: { start: "next start" }, dependencies: { next: "*" } };
  expect(await commandsForApp(manifest)).toEqual(["npx next build", "npm run test:races"]);
});

it("the race test runs by its path if Vitest's configuration may exclude it", async () => {
  const commands = await commandsForApp(
    { devDependencies: { vitest: "*" } },
    { "vitest.config.js": "" },
  );
  expect(commands).toEqual([VITEST, "npm run test:races -- --passWithNoTests=false"]);
});

it.for<[string | undefined, Record<string, string>, string, string]>([
  ["pnpm@9.1.0+sha512.abc", { "yarn.lock": "" }, "pnpm@9.1.0", "pnpm install --frozen-lockfile"],
  [
    undefined,
    { "pnpm-lock.yaml": "lockfileVersion: '6.0'" },
    "pnpm@8",
    "pnpm install --frozen-lockfile",
  ],
  [
    undefined,
    { "pnpm-lock.yaml": "lockfileVersion: '9.0'" },
    "pnpm@12",
    "pnpm install --frozen-lockfile",
  ],
  [undefined, { "yarn.lock": "# yarn lockfile v1" }, "yarn@1", "yarn install --frozen-lockfile"],
  [undefined, { "yarn.lock": "__metadata:" }, "@yarnpkg/cli-dist", "yarn install --immutable"],
  ["yarn@4.5.0", {}, "corepack", "yarn install --immutable"],
  [undefined, { "bun.lock": "" }, "bun@1", "bun install --frozen-lockfile"],
])("the workflow installs with %s and %j", async ([packageManager, files, provider, install]) => {
  expect(await commandsForApp({ packageManager }, files)).toEqual([
    expect.stringContaining(provider),
    install,
    `${install.split(" ")[0]} run test:races`,
  ]);
});

it("a package of a workspace uses the package manager of the workspace", async () => {
  const project = new Project();
  project.write("pnpm-lock.yaml", "");
  project.write("shop/package.json", "{}");
  const { out } = await strategosHere(["init", "--postgres"], { cwd: `${project.folder}/shop` });
  expect(out).toContain("  pnpm add pg\n  pnpm exec vitest run\n");
});

it("a test that reaches Strategos through helpers is run", async () => {
  const commands = await commandsForApp(
    { scripts: { test: "mocha spec" } },
    {
      "spec/worlds/index.js": 'export * from "strategos/sim";',
      "spec/index.js": 'export * from "@/worlds";',
      "e2e/other.test.js": 'import "./index.js"; import "node:test";',
      "spec/sign-up.js": 'require(".");\nit("signs up", () => {});',
    },
  );
  expect(commands).toEqual(["npm run test:races", "npm test"]);
});

it("a test for Node's runner that no script names runs after the script `test`", async () => {
  const commands = await commandsForApp(
    { scripts: { test: "tsc && node --test src/*.test.js" } },
    {
      "test/orders.test.mjs": 'import "strategos/sim"; import "node:test";',
    },
  );
  expect(commands).toEqual(["npm test", "node --test test/orders.test.mjs", "npm run test:races"]);
});

it("a world is simulated if a test only loads it", async () => {
  const commands = await commandsForApp(
    {},
    {
      "shop.world.js": 'import { world } from "strategos/sim";\nexport default world(() => {});',
      "loads.test.js": 'import "./shop.world.js";',
    },
  );
  expect(commands).toContain("npx strategos simulate shop.world.js");
});
