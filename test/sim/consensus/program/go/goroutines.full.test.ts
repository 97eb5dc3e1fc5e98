import { dirname } from "node:path";
import { describe, expect, it } from "vitest";
import { GO_ROOTS } from "../../../../support/go.ts";
import { primaryProject } from "./primary.ts";

describe.for(GO_ROOTS)("with the runtime of %s", { timeout: 600_000 }, (goroot) => {
  const projectOf = () => primaryProject({ goroutines: true }, goroot);

  // The first run, and runs 2, 8 and 32, are compared with a new process.
  it("select, timers, wake-ups, large maps and random numbers are deterministic", async () => {
    const report = await (await projectOf()).simulate("--runs 40", "VARIANT=chance");
    expect(report).toMatchObject({ problem: null, verdict: "nothing-found" });
    expect(report.assumptions).toContainEqual(
      expect.stringMatching(/^no goroutine is interrupted between two statements/),
    );
  });

  it("a busy mutex is no deadlock", async () => {
    const report = await (await projectOf()).simulate("--runs 30", "VARIANT=contends");
    expect(report).toMatchObject({ problem: null, reason: null, verdict: "nothing-found" });
  });

  it.for<[string, RegExp]>([
    ["select", /the second case has won/],
    ["wake-up", /the first goroutine has run last/],
    ["panics-later", /^n1 throws panic: too late \(main.go:\d+\)$/],
    ["blocked-status", /^n2 throws deadlock: Status does not return$/],
    ["deadlocks", /^n1 throws deadlock: .* \(main.go:\d+\)$/],
  ])("has a counterexample: %s", async ([variant, reason]) => {
    expect((await (await projectOf()).violation(`VARIANT=${variant}`)).reason).toMatch(reason);
  });
});

it("refuses nodes that share a channel", { timeout: 600_000 }, async () => {
  const project = await primaryProject({ goroutines: true });
  const { problem } = await project.simulate("--runs 2", "VARIANT=shares");
  expect(problem?.message).toMatch(/has nodes that share a channel/);
});

it("patches a toolchain that Go has downloaded", { timeout: 600_000 }, async () => {
  const project = await primaryProject({ goroutines: true });
  const variables = `VARIANT=chance GOMODCACHE="${dirname(GO_ROOTS.at(-1)!)}"`;
  expect(await project.simulate("--runs 2", variables)).toMatchObject({ problem: null });
});

describe("a release of Go that is not tested", { timeout: 600_000 }, () => {
  const searchWith = async (script: string) => {
    const project = await primaryProject({ goroutines: true });
    const renamed = `if [ "$1" = env ]; then go "$@" | sed 's/"go1[.][0-9.]*"/"go1.99.0"/'; exit; fi`;
    return project.simulate("--runs 2", await project.wrapGo(`${renamed}\n${script}`));
  };

  it("is used if it passes the self-test", async () => {
    expect(await searchWith("")).toMatchObject({ problem: null, verdict: "nothing-found" });
  });

  it("is refused in one sentence if its select stays random", async () => {
    const unpatch = `sed -i.old 's/steppedOrder(getg()) %/cheaprand() %/' "$GOTMPDIR/runtime-select.go"`;
    expect((await searchWith(unpatch)).problem?.message).toMatch(
      /cannot make go1.99.0 deterministic \(.*one seed gives different selects\), so install Go 1.25 or 1.26/,
    );
  });
});
