import { readdirSync } from "node:fs";
import { describe, expect, inject, it, vi } from "vitest";
import { temporaryFolder } from "../../../../cli/strategos.ts";
import { GoProject } from "./project.ts";

const PATIENTLY = { timeout: 120_000, interval: 100 };

it("gives Go's tools the same results with the packed package installed", async () => {
  const project = await GoProject.init();
  const tools =
    "(go list ./... && go vet -trimpath ./... && go mod tidy && go work init && go work use -r . && cat go.work && rm go.work)";
  const before = await project.run(tools);

  const pack = `npm pack --silent --ignore-scripts --pack-destination "$PWD" '${inject("installed")}'`;
  const unpack =
    "mkdir -p node_modules && tar -xzf *.tgz -C node_modules && find node_modules -name '*.go'";
  expect((await project.run(`${pack} && ${unpack}`)).text).toContain("stepped/run.go");
  expect(await project.run(tools)).toEqual({ ...before, status: 0 });
});

describe("a search", { timeout: 600_000 }, () => {
  const leftIn = (folder: string) =>
    readdirSync(folder).filter((name) => /^(?:strategos|go)-/.test(name));

  it("builds once for all its workers, and leaves no folder", async () => {
    const project = await GoProject.init();
    const folder = temporaryFolder();
    const path = await project.wrapGo('echo "$1" >>"$0.calls"');
    const report = await project.simulate("--runs 150 --jobs 2", `${path} TMPDIR='${folder}'`);

    expect(report.verdict).toBe("nothing-found");
    expect((await project.run("cat wrapped/go.calls")).text).toBe("build\n");
    await vi.waitFor(() => expect(leftIn(folder)).toEqual([]), PATIENTLY);
  });

  it("leaves no folder if it is killed during the build", async () => {
    const project = await GoProject.init();
    const folder = temporaryFolder();
    const path = await project.wrapGo('ls "$TMPDIR" >"$0.seen"; kill -s KILL "$PPID"; sleep 600');
    await project.run(`${path} TMPDIR='${folder}' strategos simulate sim/raft.world.js`);

    expect((await project.run("cat wrapped/go.seen")).text).toContain("strategos-go-");
    await vi.waitFor(() => expect(leftIn(folder)).toEqual([]), PATIENTLY);
  });
});

describe("unexported code", { timeout: 600_000 }, () => {
  const libraryProject = async (go: string, call = "RunTest(t, start)"): Promise<GoProject> => {
    const project = await GoProject.init();
    await project.run("mkdir raft && mv sim/main.go raft/raft.go");
    project.edit("raft/raft.go", "package main", "package raft");
    project.write(
      "raft/sim_test.go",
      `package raft
       import ("testing"; "example.org/app/sim/stepped")
       func TestStepped(t *testing.T) { stepped.${call} }
       func TestOther(*testing.T) { println("the other test") }`,
    );
    project.edit("sim/raft.world.js", 'go: "."', `go: "${go}"`);
    return project;
  };

  it("is connected by a _test.go file, which does not disturb go test", async () => {
    const project = await libraryProject("../raft/sim_test.go");
    expect(await project.simulate("--runs 30")).toMatchObject({ verdict: "nothing-found" });
    expect(await project.run("go test -trimpath -vet=off -v ./raft")).toEqual({
      text: expect.stringMatching(/PASS: TestStepped[^]*the other test/),
      status: 0,
    });
  });

  it.for([
    ["Errorf", false],
    ["Fatalf", false],
    ["Fatalf", true],
  ] as const)("fails by t.%s; with goroutines: %s", async ([method, goroutines]) => {
    const project = await libraryProject(
      "../raft/sim_test.go",
      `RunTest(t, func(node *stepped.Node) stepped.Replica {
         if node.ID == "n2" { t.${method}("broken") }
         return start(node)
       })`,
    );
    project.edit("sim/raft.world.js", "go: ", `goroutines: ${goroutines}, go: `);
    expect((await project.violation()).reason).toMatch(/^n2 .*sim_test.go:\d+: broken$/);
  });

  it("is refused if a failure of the test would go unnoticed", async () => {
    const project = await libraryProject("../raft/sim_test.go", "Run(start)");
    expect((await project.simulate("")).problem?.message).toContain("must call stepped.RunTest");
  });

  it.for([
    ["../raft", "it is no main package; to test it from inside, give `go` a _test.go file"],
    ["../raft/other_test.go", "there is no such file"],
  ] as const)("is not connected by %s", async ([go, message]) => {
    const project = await libraryProject(go);
    expect((await project.simulate("")).problem?.message).toContain(message);
  });
});
