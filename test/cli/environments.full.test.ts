/** The built program in surroundings that differ from this repository's. */
import {
  cpSync,
  existsSync,
  readFileSync,
  rmSync,
  symlinkSync,
  truncateSync,
  utimesSync,
} from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { Project } from "../docs/project.ts";
import { runNode } from "../support/processes.ts";
import { main, root } from "./strategos.ts";

const worldOf = (body: string) =>
  `import { world } from "strategos/sim"; export default world((w) => { ${body} });`;

it("Z3 loads if the path of the main script is not Latin-1", async () => {
  const link = join(new Project({ isEmpty: true }).folder, "项目.js");
  symlinkSync(main, link);
  expect(await runNode([link, "prove", "paxos", "--quorums"])).toMatchObject({
    status: 0,
    err: "",
  });
});

describe("Node, posing as another platform,", () => {
  const POSES = {
    Bun: 'process.versions.bun = "1"',
    Deno: 'process.versions.deno = "2"',
    // Node's own modules must not see the pose, or they would write paths with backslashes. The brackets
    // keep the pattern from matching its own source, which is in the stack as a URL.
    Windows: `const { platform } = process; Object.defineProperty(process, "platform", {
      get: () => (/at runs[O]n/.test(new Error().stack) && "win32") || platform })`,
  };
  const runAs = (pose: string, command: string) => {
    const project = new Project({ isEmpty: true });
    project.write("a.mjs", worldOf("w.redis();"));
    const args = ["--import", `data:text/javascript,${pose}`, main, ...command.split(" ")];
    return runNode(args, { cwd: project.folder });
  };

  it.for([
    ["Bun", "simulate a.mjs", "the simulator: use Node"],
    ["Deno", "simulate a.mjs", "the simulator: use Node"],
    ["Deno", "cluster raft --chaos 1", "a cluster under faults: use Node"],
    ["Windows", "cluster raft", "a local cluster: use WSL"],
    ["Windows", "test -w echo --bin cat", "the test of a program: use WSL"],
    ["Windows", "simulate a.mjs", "a temporary server: use WSL"],
  ] as const)("says that %s cannot run %s", async ([platform, command, rest]) => {
    const { status, err } = await runAs(POSES[platform], command);
    expect(err).toContain(`${platform} cannot run ${rest}`);
    expect(status).toBe(2);
  });

  it("blames a missing API on that platform, but on Node reports a bug", async () => {
    const lacks = "process.memoryUsage.rss = undefined";
    expect((await runAs(lacks, "check two-generals")).status).toBe(70);
    expect(await runAs(`${POSES.Bun}; ${lacks}`, "check two-generals")).toMatchObject({
      status: 2,
      err: expect.stringMatching(/^strategos: Bun cannot run this command \(.+\): use Node\n$/),
    });
  });
});

it("the compile caches lose their oldest files above 256 MiB in all", async () => {
  const project = new Project();
  const installed = join(project.folder, "node_modules/strategos");
  rmSync(installed);
  for (const part of ["dist", "package.json"])
    cpSync(join(root, part), join(installed, part), { recursive: true });
  const names = [
    "other/a",
    "strategos/sim/a",
    "strategos/a.mjs",
    "strategos/outlines/a",
    "strategos/b.mjs",
  ];
  const files = names.map((name, index) => {
    project.write(`node_modules/.cache/${name}`, "");
    const file = join(project.folder, "node_modules/.cache", name);
    truncateSync(file, 100 * 2 ** 20);
    utimesSync(file, index, index);
    return file;
  });

  expect((await runNode([join(installed, "dist/checks/cli/main.js"), "list"])).status).toBe(0);
  expect(files.map((file) => existsSync(file))).toEqual([true, false, false, true, true]);
});

it("a cache that cannot be created warns once, and changes no verdict", async () => {
  const { status, err } = await runNode([
    main,
    "check",
    "--all",
    "two-generals",
    "--json",
    "--cache",
    "/proc/none",
  ]);
  expect(err).toMatch(/^strategos: warning: --cache: cannot write to \/proc\/none: .*\n$/);
  expect(status).toBe(0);
});

it("users get the version of jiti, and so of its parser, that the tests run", () => {
  const read = (file: string) => JSON.parse(readFileSync(join(root, file), "utf8"));
  expect(read("package.json").dependencies.jiti).toBe(
    read("node_modules/jiti/package.json").version,
  );
});

it("every entry point has types for a compiler that ignores `exports`", () => {
  const { types, typesVersions, exports } = JSON.parse(
    readFileSync(join(root, "package.json"), "utf8"),
  );
  for (const [name, entry] of Object.entries<{ types?: string }>(exports))
    expect(name === "." ? types : typesVersions["*"][name.slice(2)]?.[0]).toBe(entry.types);
});
