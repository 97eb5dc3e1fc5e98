/**
 * One folder for all that the tests write, which is removed when all of them have ended. In it the
 * package is installed once, as users have it: Vitest takes what a link leads to for a source of
 * theirs, and would compile it each time.
 */
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import type { TestProject } from "vitest/node";

declare module "vitest" {
  interface ProvidedContext {
    folders: string;
    /** The folder of the package among those that it needs. */
    installed: string;
  }
}

const PARTS = ["dist", "models", "impl", "templates", "docs/schemas", "package.json"];

export default ({ provide }: TestProject): (() => void) => {
  const folders = mkdtempSync(join(tmpdir(), "strategos-"));
  const modules = join(folders, "installed/node_modules");
  const { dependencies } = JSON.parse(readFileSync("package.json", "utf8"));
  for (const name of [...Object.keys(dependencies), "vitest"]) {
    mkdirSync(dirname(join(modules, name)), { recursive: true });
    symlinkSync(resolve("node_modules", name), join(modules, name));
  }
  // Where a mistake is tried in a copy of the sources, nothing was built.
  for (const part of PARTS.filter((name) => existsSync(name)))
    cpSync(part, join(modules, "strategos", part), { recursive: true });
  provide("folders", folders);
  provide("installed", join(modules, "strategos"));
  return () => rmSync(folders, { recursive: true, force: true });
};
