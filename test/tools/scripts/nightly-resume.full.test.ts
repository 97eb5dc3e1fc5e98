/** Runs the nightly runner in a small repository, whose two stages print their names. */
import { execFileSync } from "node:child_process";
import { cpSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { root, temporaryFolder, write } from "../../cli/strategos.ts";
import { runNode } from "../../support/processes.ts";

const STAGES = `const stage = (name) => ({
  args: ["-e", \`console.log("ran \${name}"); process.exit(+(process.env.FAILS === "\${name}"))\`],
  smoke: [],
  shard: () => [],
});
export const STAGES = { a: stage("a"), b: stage("b") };`;

const repository = () => {
  const cwd = temporaryFolder();
  for (const file of [
    ".gitignore",
    "tools/scripts/nightly.mjs",
    "tools/scripts/nightly-records.mjs",
  ])
    cpSync(join(root, file), join(cwd, file));
  write(cwd, "tools/scripts/nightly-stages.mjs", STAGES);
  const settings = ["user.name=test", "user.email=test@example.com", "commit.gpgsign=false"];
  const git = (...args: string[]) =>
    execFileSync("git", [...settings.flatMap((setting) => ["-c", setting]), ...args], { cwd });
  const commit = (): string => {
    git("add", ".");
    git("commit", "--message=change");
    return git("rev-parse", "--short=8", "HEAD").toString().trim();
  };
  const nightly = async (args: readonly string[] = [], FAILS = "") => {
    const env = { ...process.env, FAILS };
    const { status, out } = await runNode(["tools/scripts/nightly.mjs", ...args], { cwd, env });
    return { status, out, ran: out.match(/(?<=^ran )\w/gm) ?? [] };
  };
  git("init", "--quiet");
  return { cwd, commit, nightly, first: commit() };
};

it("resumes with the parts that have not passed, and ends in one summary", async () => {
  const { nightly, first } = repository();
  expect(await nightly([], "b")).toMatchObject({ status: 1, ran: ["a", "b"] });
  expect((await nightly(["--summary"])).out).toContain(`FAILED (exit status 1) on ${first}`);

  const resumed = await nightly();
  expect(resumed).toMatchObject({ status: 0, ran: ["b"] });
  expect(resumed.out).toMatch(
    new RegExp(`a +passed on ${first}.*\nb +passed on ${first}.*\n.*2 of 2`),
  );
  expect(await nightly(["--again", "a"])).toMatchObject({ status: 0, ran: ["a"] });
});

it("does not count a pass on other sources", async () => {
  const { cwd, commit, nightly } = repository();
  await nightly();
  write(cwd, "new.txt");
  expect(await nightly(["a"])).toMatchObject({ status: 0, ran: ["a"] });
  expect(await nightly(["a"])).toMatchObject({ status: 0, ran: ["a"] });

  commit();
  expect(await nightly(["--summary", "b"])).toMatchObject({ status: 1, ran: [] });
  expect((await nightly()).ran).toEqual(["a", "b"]);
});

it.for(["--smoke", "--shard=1/2"])("does not take %s for a whole stage", async (flag) => {
  const { nightly } = repository();
  expect((await nightly([flag])).status).toBe(0);
  expect((await nightly()).ran).toEqual(["a", "b"]);
});

it("credits no part to a commit that was made during the run", async () => {
  const { cwd, commit, nightly } = repository();
  const commits =
    "git -c user.name=test -c user.email=test@example.com commit --no-gpg-sign --allow-empty -m later";
  const stage = JSON.stringify({ args: ["-e", `child_process.execSync("${commits}")`] });
  write(cwd, "tools/scripts/nightly-stages.mjs", STAGES.replace('stage("a")', stage));
  commit();

  await nightly();
  expect((await nightly(["b"])).ran).toEqual(["b"]);
});
