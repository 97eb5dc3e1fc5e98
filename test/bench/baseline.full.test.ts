import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { baselineFolder, commitOf } from "../../bench/baseline.ts";
import { temporaryFolder, write } from "../cli/strategos.ts";

/** A repository in which `checks/index.ts` has changed since its only commit. */
const repository = (): string => {
  const root = temporaryFolder();
  const git = (...args: readonly string[]) =>
    execFileSync("git", args, { cwd: root, stdio: "pipe" });
  for (const folder of ["checks", "models", "impl"]) {
    mkdirSync(join(root, folder));
    write(root, `${folder}/index.ts`, 'export const age: string = "old";');
  }
  write(root, "package.json", '{ "type": "module" }');
  write(root, "tsconfig.json", '{ "compilerOptions": { "module": "nodenext" } }');
  git("init");
  git("add", ".");
  git(
    "-c",
    "user.name=a",
    "-c",
    "user.email=a@example.com",
    "commit",
    "--no-gpg-sign",
    "-m",
    "old",
  );
  write(root, "checks/index.ts", 'export const age: string = "new";');
  return root;
};

it("a revision that the clone lacks has no commit", async () => {
  const root = repository();
  expect([await commitOf(root, "8442776"), await commitOf(root, "--all")]).toEqual([null, null]);
});

it("the baseline has the engine of its commit, compiled once, and today's benchmarks", async () => {
  const root = repository();
  const commit = (await commitOf(root, "HEAD"))!;
  const compiled = join(temporaryFolder(), "compiled");
  for (const part of ["bench", "test"]) mkdirSync(join(compiled, part), { recursive: true });
  write(compiled, "bench/measure.js", "yesterday");
  await baselineFolder(root, commit, compiled);
  rmSync(join(root, ".git"), { recursive: true });
  write(compiled, "bench/measure.js", "today");
  const folder = await baselineFolder(root, commit, compiled);
  expect(
    ["checks/index.js", "bench/measure.js"].map((file) => readFileSync(join(folder, file), "utf8")),
  ).toEqual(['export const age = "old";\n', "today\n"]);
});
