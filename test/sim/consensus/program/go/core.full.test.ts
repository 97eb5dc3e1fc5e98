import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { root } from "../../../../cli/strategos.ts";
import { primaryProject } from "./primary.ts";
import { GoProject } from "./project.ts";

describe("the starter", () => {
  it("satisfies gofmt and go vet", async () => {
    const project = await GoProject.init();
    const sources = `"${join(root, "checks/templates")}" "${import.meta.dirname}"`;
    expect(await project.run(`gofmt -l ${sources} && go vet -trimpath ./...`)).toEqual({
      text: "",
      status: 0,
    });
  });

  it("passes, and fails with the bug that its comment suggests", async () => {
    const project = await GoProject.init();
    expect(await project.simulate("--runs 30")).toMatchObject({
      verdict: "nothing-found",
      properties: expect.arrayContaining([expect.objectContaining({ name: "linearizable reads" })]),
    });

    project.edit("sim/main.go", "(len(stored)-1)/2", "len(stored)-1");
    expect((await project.violation()).property).not.toBe("progress");
  });

  it("quotes an error of the compiler", async () => {
    const project = await GoProject.init();
    project.edit("sim/main.go", "stepped.Run(start)", "stepped.Run(begin)");
    expect((await project.simulate("")).problem?.message).toMatch(
      /^the Go program `.` cannot be started: `go build` failed: .*main.go:\d+:\d+: undefined: begin$/,
    );
  });
});

describe("a core without goroutines", () => {
  it("may print to stdout, and its pass says that time is real", async () => {
    const project = await primaryProject({});
    const { verdict, assumptions } = await project.simulate("--runs 3", "VARIANT=prints");
    expect(verdict).toBe("nothing-found");
    expect(assumptions).toContainEqual(expect.stringMatching(/package time, which are real/));
  });

  it.for<[string, RegExp]>([
    ["panics", /^n1 throws panic: runtime error: index out of range .* \(main.go:\d+\)$/],
    ["exits", /^n1 throws an error with which the program exited with status 1: giving up$/],
    ["unlocks", /status 2: fatal error: sync: unlock of unlocked mutex$/],
    ["diverges", /the state machines diverge: after the commands \[c1\], n1 had the state n1/],
  ])("has a counterexample if it %s", async ([variant, reason]) => {
    const project = await primaryProject({});
    expect((await project.violation(`VARIANT=${variant}`)).reason).toMatch(reason);
  });

  it("may panic with the error of a failed write, but not with another", async () => {
    const project = await primaryProject({ progress: "none" });
    const flags = "--runs 30 --fault diskError=1 --fault restart=0";
    const stopped = await project.simulate(flags, "VARIANT=stops-at-failed-write");
    expect(stopped).toMatchObject({ problem: null, reason: null });
    const { reason } = await project.simulate(flags, "VARIANT=panics-after-failed-write");
    expect(reason).toMatch(/a bug of its own/);
  });

  it.for<[string, RegExp]>([
    ["goroutine", /n1 has started a goroutine, so set `goroutines: true`/],
    ["clock", /is not deterministic.*set `goroutines: true`/],
    ["value", /the method Compact has a pointer receiver/],
    ["signature", /the method Read of main.misdeclared must be a func\(\*stepped.Request\)/],
  ])("is refused: %s", async ([variant, message]) => {
    const project = await primaryProject({});
    const { verdict, problem } = await project.simulate("--runs 3", `VARIANT=${variant}`);
    expect(problem?.message).toMatch(message);
    expect(verdict).toBe("invalid-model");
  });
});
