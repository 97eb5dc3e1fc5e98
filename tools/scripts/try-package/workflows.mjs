// Runs the commands of the workflow that `init --ci` writes after `init --app`, for each package
// manager and test runner. They must fail while the service has a race, and pass once it is fixed.
// PostgreSQL must be installed.
import { copyFileSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { expectIn, runExpecting, work, writeFiles } from "./projects.mjs";

/** Two sign-ups can both find the address unused, unless the column is unique. */
const SERVICE = `const db = new (require("pg").Pool)({ connectionString: process.env.DATABASE_URL });
const signUp = async () => {
  if ((await db.query("SELECT 1 FROM users WHERE email = 'ann'")).rowCount > 0) return 409;
  const { rowCount } = await db.query("INSERT INTO users VALUES ('ann') ON CONFLICT DO NOTHING");
  return rowCount > 0 ? 201 : 409;
};
require("node:http")
  .createServer(async (_, response) => response.writeHead(await signUp()).end())
  .listen(3000);`;

const RUNNERS = {
  mocha: { version: "^12", script: "mocha spec" },
  jest: { version: "^30", script: "jest" },
  vitest: { version: "^5", script: "vitest run" },
};

/** `provider` is the npm package with the manager's program. */
const PROJECTS = /** @type {const} */ ([
  { manager: "npm", provider: null, exec: "npx", runner: "mocha" },
  { manager: "npm", provider: null, exec: "npx", runner: "jest" },
  { manager: "pnpm", provider: "pnpm@12", exec: "pnpm exec", runner: "vitest" },
  { manager: "yarn", provider: "yarn@1", exec: "yarn run", runner: "mocha" },
  { manager: "yarn", provider: "@yarnpkg/cli-dist", exec: "yarn run", runner: "jest" },
]);

/** @param {string} tarball */
export function tryWorkflows(tarball) {
  for (const [index, setting] of PROJECTS.entries())
    tryWorkflow(tarball, join(work, `service-${index}`), setting);
  console.log("the workflow finds a race with npm, pnpm and Yarn, beside Mocha, Jest and Vitest");
}

/**
 * @param {string} tarball
 * @param {string} project
 * @param {(typeof PROJECTS)[number]} setting
 */
function tryWorkflow(tarball, project, { manager, provider, exec, runner }) {
  const { version, script } = RUNNERS[runner];
  writeFiles(project, {
    "package.json": {
      private: true,
      scripts: { test: script },
      dependencies: { pg: "^8", strategos: "file:./strategos.tgz", [runner]: version },
    },
    ".yarnrc.yml": "enableImmutableInstalls: false\nenableTelemetry: false\n",
    "src/main.js": SERVICE,
    "migrations/1.sql": "CREATE TABLE users (email text)",
    ...(runner !== "vitest" && { "spec/other.spec.js": 'it("passes", () => {});' }),
  });
  // `init --ci` refuses a tarball that a checkout of the project would not have.
  copyFileSync(tarball, join(project, "strategos.tgz"));
  // Global installations go to a folder of their own, and Yarn uses the registry that npm uses.
  const prefix = `${project}-global`;
  const registry = provider === "yarn@1" ? "YARN_REGISTRY" : "YARN_NPM_REGISTRY_SERVER";
  const setUp = `export npm_config_prefix="$1" PATH="$1/bin:$PATH" YARN_CACHE_FOLDER="$1/cache"
    export ${registry}="$(npm config get registry)"; exec 2>&1`;
  /** @type {(status: number, ...lines: string[]) => string} */
  const shell = (status, ...lines) =>
    runExpecting(status, project, "sh", ["-ec", [setUp, ...lines].join("\n"), "sh", prefix]);

  if (provider !== null) shell(0, `npm install --global ${provider}`);
  shell(0, `${manager} install`, `${exec} strategos init --recipe saga`);
  shell(0, `${exec} strategos init --app`, `${exec} strategos init --ci`);
  for (const folder of [prefix, join(project, "node_modules"), join(project, ".pnp.cjs")])
    rmSync(folder, { recursive: true, force: true });

  const workflow = readFileSync(join(project, ".github/workflows/strategos.yml"), "utf8");
  const commands = (workflow.match(/(?<=- run: ).*/g) ?? [])
    .map((scalar) => (scalar.startsWith('"') ? JSON.parse(scalar) : scalar))
    .filter((command) => !command.startsWith("sudo apt-get"));
  expectIn(shell(1, ...commands), /INSERT INTO users[^]*violat/);

  writeFiles(project, { "migrations/1.sql": "CREATE TABLE users (email text UNIQUE)" });
  shell(0, ...commands);
}
