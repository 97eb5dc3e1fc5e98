/** When the build refuses to run: here in a clone without the packages for development. */
import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, it } from "vitest";
import { root, temporaryFolder } from "../cli/strategos.ts";

const FOLDERS = ["models", "checks", "impl", "pages"];
const FILES = ["package.json", "package-lock.json", "tsconfig.json", "tsconfig.build.json"];
const SCRIPTS = ["scripts/build.mjs", "scripts/bundle.mjs"];

/** @param models the paths of empty modules. */
const build = (command: string, models: readonly string[] = []) => {
  const folder = temporaryFolder();
  for (const name of [...FOLDERS, ...[...SCRIPTS, ...models].map(dirname)])
    mkdirSync(join(folder, name), { recursive: true });
  for (const name of [...FILES, ...SCRIPTS]) cpSync(join(root, name), join(folder, name));
  for (const name of models) writeFileSync(join(folder, name), "");
  const { status, stderr } = spawnSync(process.execPath, ["scripts/build.mjs"], {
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
])("leaves the clone as it is, and says so: npm %s ends with %i", (command, status) => {
  expect(build(command)).toEqual({
    status,
    err: "strategos is not built: npm ci, without --omit=dev, installs what that needs\n",
    isBuilt: false,
  });
});

it.each([
  ["models/commit/ping.ts", "models/consensus/ping.ts"],
  ["models/commit/ping.ts", "models/ping.ts"],
  ["models/commit/shared/ping.ts", "models/consensus/shared/ping.ts"],
])("refuses two modules that would be imported by one name: %s, %s", (one, other) => {
  expect(build("ci", [one, other])).toEqual({
    status: 1,
    err: `${one} and ${other} would both be strategos/models/ping: rename one\n`,
    isBuilt: false,
  });
});
