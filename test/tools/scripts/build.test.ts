/** Tests the build's error exits, in a clone without dev dependencies. */
import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, it } from "vitest";
import { root, temporaryFolder } from "../../cli/strategos.ts";

const FOLDERS = ["models", "checks", "impl"];
const FILES = ["package.json", "package-lock.json", "tsconfig.json", "tsconfig.build.json"];
const SCRIPTS = [
  "tools/scripts/build.mjs",
  "tools/scripts/bundle.mjs",
  "tools/scripts/bundle-checker.mjs",
  "tools/scripts/declarations.mjs",
  "tools/scripts/json-schemas.ts",
  "tools/scripts/licences.mjs",
];

/** @param models paths at which to create empty model files. */
const build = (command: string, models: readonly string[] = []) => {
  const folder = temporaryFolder();
  for (const name of [...FOLDERS, ...[...SCRIPTS, ...models].map(dirname)])
    mkdirSync(join(folder, name), { recursive: true });
  for (const name of [...FILES, ...SCRIPTS]) cpSync(join(root, name), join(folder, name));
  for (const name of models) writeFileSync(join(folder, name), "");
  const { status, stderr } = spawnSync(process.execPath, ["tools/scripts/build.mjs"], {
    cwd: folder,
    encoding: "utf8",
    env: { ...process.env, npm_command: command },
  });
  return { status, err: stderr, isBuilt: readdirSync(folder).includes("dist") };
};

it.each([
  ["ci", 0],
  ["install", 0],
  ["pack", 1],
  ["run-script", 1],
])(
  "builds nothing without dev dependencies, and reports it: npm %s exits with %i",
  (command, status) => {
    expect(build(command)).toEqual({
      status,
      err: "strategos is not built: run npm ci without --omit=dev to install the build tools\n",
      isBuilt: false,
    });
  },
);

it.each([
  ["models/commit/ping.ts", "models/consensus/ping.ts"],
  ["models/commit/ping.ts", "models/ping.ts"],
  ["models/commit/shared/ping.ts", "models/consensus/shared/ping.ts"],
])("rejects two modules with the same import name: %s, %s", (one, other) => {
  expect(build("ci", [one, other])).toEqual({
    status: 1,
    err: `${one} and ${other} would both be strategos/models/ping: rename one\n`,
    isBuilt: false,
  });
});
