/** `init --ci` writes only a workflow that can install Strategos from a fresh checkout. */
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { unwrapped } from "../support/unwrapped.ts";
import { strategosHere, temporaryFolder, write } from "./strategos.ts";

/** A repository with a model, and with a tarball in it and another beside it. */
const repositoryWith = async (specifierIn: (cwd: string) => string | undefined) => {
  const cwd = join(temporaryFolder(), "app");
  mkdirSync(cwd);
  execFileSync("git", ["init", "--quiet"], { cwd });
  for (const file of ["s.tgz", "../s.tgz"]) writeFileSync(join(cwd, file), "");
  write(cwd, "package.json", JSON.stringify({ devDependencies: { strategos: specifierIn(cwd) } }));
  await strategosHere(["init"], { cwd });
  return { cwd };
};

it.for([
  ["file:../s.tgz", "is outside the repository"],
  ["../s.tgz", "is outside the repository"],
  ["link:..", "is outside the repository"],
  ["file:HERE/s.tgz", "is a path on this machine"],
  ["file:gone.tgz", "does not exist"],
] as const)("refuses %s, which %s, and says how to commit the tarball", async ([path, problem]) => {
  const project = await repositoryWith((cwd) => path.replace("HERE", cwd));
  const { status, err } = await strategosHere(["init", "--ci"], project);

  expect(status).toBe(2);
  expect(unwrapped(err)).toContain(`which ${problem}; copy the tarball into the project`);
  expect(existsSync(join(project.cwd, ".github"))).toBe(false);
});

it("refuses a tarball that git ignores, until it is added", async () => {
  const project = await repositoryWith(() => "file:s.tgz");
  write(project.cwd, ".gitignore", "*.tgz");
  const { status, err } = await strategosHere(["init", "--ci"], project);
  expect([status, err]).toEqual([2, expect.stringContaining("git add --force s.tgz")]);

  execFileSync("git", ["add", "--force", "s.tgz"], project);
  expect((await strategosHere(["init", "--ci"], project)).status).toBe(0);
});

it.for([
  ["file:s.tgz", /git add \S+\.yml s\.tgz\n/],
  ["git+https://example.com/strategos.git", /git add \S+\.yml\n/],
  [undefined, /npm install --save-dev \.\/(strategos-\S+)\n +git add \S+\.yml \1\n/],
] as const)("says what to commit for the dependency %s", async ([specifier, next]) => {
  const { status, out } = await strategosHere(
    ["init", "--ci"],
    await repositoryWith(() => specifier),
  );
  expect([status, out]).toEqual([0, expect.stringMatching(next)]);
});
