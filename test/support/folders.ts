/**
 * Global test setup: creates one temporary folder for all tests, and removes it afterwards. The
 * package is copied into it once, as users install it: Vitest treats a symlinked package as project
 * source, and would recompile it each time.
 */
import {
  chmodSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  symlinkSync,
} from "node:fs";
import { rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import type { TestProject } from "vitest/node";
import { linkBaseTools } from "./bare-machine.mjs";

declare module "vitest" {
  interface ProvidedContext {
    folders: string;
    /** The path of the installed package, in a `node_modules` with its dependencies. */
    installed: string;
    /** The only folder on the `PATH` of the tests that need only Node. */
    baseTools: string;
  }
}

const PARTS = [
  "dist",
  "models",
  "impl",
  "checks/templates",
  "examples/cover",
  "examples/logs",
  "docs/schemas",
  "package.json",
];

export default ({ provide }: TestProject): (() => Promise<void>) => {
  const folders = mkdtempSync(join(tmpdir(), "strategos-"));
  const modules = join(folders, "installed/node_modules");
  const { dependencies } = JSON.parse(readFileSync("package.json", "utf8"));
  for (const name of [...Object.keys(dependencies), "vitest"]) {
    mkdirSync(dirname(join(modules, name)), { recursive: true });
    symlinkSync(resolve("node_modules", name), join(modules, name));
  }
  // Mutation tests run in a copy of the sources that has no `dist`.
  for (const part of PARTS.filter((name) => existsSync(name)))
    cpSync(part, join(modules, "strategos", part), { recursive: true });
  // Under root, servers run as another user, who must reach the base tools too.
  chmodSync(folders, 0o711);
  linkBaseTools(join(folders, "bin"));
  provide("baseTools", join(folders, "bin"));
  provide("folders", folders);
  provide("installed", join(modules, "strategos"));
  // Removing synced files can take long. If it blocked, Vitest would miss its last worker's exit.
  return () => rm(folders, { recursive: true, force: true });
};
