import { existsSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { Project } from "../docs/project.ts";
import { strategosHere } from "./strategos.ts";

const init = async (goMod: string | null, flags = "--consensus --go") => {
  const project = new Project();
  if (goMod !== null) project.write("go.mod", goMod);
  const result = await strategosHere(["init", ...flags.split(" ")], { cwd: project.folder });
  const has = (file: string): boolean => existsSync(join(project.folder, "sim", file));
  return { ...result, has, read: (file: string) => project.read(`sim/${file}`) };
};

it("writes a module if there is none, and says to download the chosen library", async () => {
  const { out, read } = await init(null, "--consensus --go --library etcd");
  expect(read("go.mod")).toMatch(/^module example.com\/sim\n/);
  expect(read("main.go")).toContain('"go.etcd.io/raft/v3"');
  expect(out).toContain("go -C sim mod tidy");
});

it.for([
  ['require "go.etcd.io/raft/v3" v3.6.0', '"go.etcd.io/raft/v3"'],
  ["require (\r\n\tgo.etcd.io/etcd/raft/v3 v3.5.9\r\n)", '"go.etcd.io/etcd/raft/v3"'],
  [
    "require github.com/hashicorp/raft v1.7.3 // a comment",
    '"example.org/kv/sim/stepped/hashiraft"',
  ],
  ["require github.com/hashicorp/raft v1.7.3 // indirect", "a small Raft"],
  ["require go.etcd.io/etcd v3.3.27+incompatible", "a small Raft"],
])("follows a go.mod with %j", async ([line, text]) => {
  const { out, has, read } = await init(`\uFEFFmodule example.org/kv\r\ngo 1.21\r\n${line}`);
  expect(read("main.go")).toContain(text);
  expect(has("go.mod")).toBe(false);
  expect(out).not.toContain("mod tidy");
});

it.for([
  ["v1.6.1", false],
  ["v1.7.0", true],
  ["v1.10.0", true],
] as const)("gives hashicorp/raft %s pre-votes: %s", async ([version, hasPreVote]) => {
  const { has } = await init(
    `module kv\ngo 1.25.0\nrequire github.com/hashicorp/raft ${version}\nexclude (\n\tgithub.com/hashicorp/raft v1.3.0\n)`,
  );
  expect(has("stepped/hashiraft/prevote.go")).toBe(hasPreVote);
});

it.for([
  [null, "--go", "--go needs --consensus"],
  [null, "--consensus --go --python", "--python and --go are mutually exclusive"],
  [null, "--consensus --library etcd", "--library needs --go"],
  [null, "--consensus --go --library tikv", "one of etcd, hashicorp, none"],
  ["module kv\ngo 1.20", "--consensus --go", 'needs a line "go 1.21" or later'],
  ["go 1.22", "--consensus --go", "go.mod: expected a line that begins with module"],
] as const)("with the go.mod %j, init %s is refused", async ([goMod, flags, message]) => {
  const { status, err, has } = await init(goMod, flags);
  expect({ status, wrote: has("") }).toEqual({ status: 2, wrote: false });
  expect(err).toContain(message);
});
