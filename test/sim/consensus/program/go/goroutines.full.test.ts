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

it("refuses another version of Go in one sentence", async () => {
  const project = await primaryProject({ goroutines: true });
  project.write("old/go", `#!/bin/sh\necho '{"GOVERSION":"go1.24.3"}'\n`);
  await project.run("chmod +x old/go");
  expect((await project.simulate("", 'PATH="$PWD/old:$PATH"')).problem?.message).toMatch(
    /`goroutines` needs Go 1.25 or 1.26, and not go1.24.3, so install/,
  );
});
