import { describe, expect, it } from "vitest";
import type { WorldBuilder } from "../../../../checks/sim.ts";
import { FAULTLESS, primary, searchProgram, shell } from "./programs.ts";
import { runs } from "../../../support/tiers.ts";

describe("a node of a program", () => {
  it.for<[string, number]>([
    ["correct", runs({ usual: 30, nightly: 100 })],
    ["refuses", 10],
    ["slow-writes", 10],
    ["pulls", 10],
    ["large", 2],
  ])("passes: %s", async ([variant, count]) => {
    const report = await searchProgram(primary(variant), variant === "correct" ? {} : FAULTLESS, {
      runs: count,
    });
    expect(report).toMatchObject({ problem: null, reason: null, verdict: "nothing-found" });
  });

  it("has a violation if its process dies, and no pass with twins", async () => {
    const program = primary("dies");
    expect(await searchProgram(program)).toMatchObject({
      reason: "n1 throws an error with which the program exited with status 3: out of luck",
      schedule: { deviations: [] },
    });
    const { verdict, refused } = await searchProgram(program, { twins: 1 });
    expect(verdict !== "nothing-found" || refused !== undefined).toBe(true);
  });

  it("is open if its test allows jumps of the wall clock, which it lacks", async () => {
    const { refused } = await searchProgram(primary(), {
      faults: { ...FAULTLESS.faults, clockJump: 1 },
    });
    expect(refused?.map(({ kind }) => kind)).toContain("monotonic-program");
  });

  it("has its reason for a refusal quoted", async () => {
    const { vacuity } = await searchProgram(primary("refuses-all"), { settle: 500 });
    expect(vacuity).toContainEqual(expect.stringMatching(/`propose` failed with the disk is full/));
  });

  it("is restarted after `exit` by a supervisor", async () => {
    const report = await searchProgram(primary("exits"), { ...FAULTLESS, supervised: true });
    expect(report).toMatchObject({ problem: null, reason: null, verdict: "nothing-found" });
    expect(report.assumptions).toContain("a supervisor restarts a node that exits");
  });

  it("may fill its stderr", async () => {
    const report = await searchProgram(
      shell('head -c 999999 /dev/zero >&2; exec "$@"', ...primary()),
      FAULTLESS,
    );
    expect(report.verdict).toBe("nothing-found");
  });

  it.for<[string, object, RegExp]>([
    ["throws", {}, /^n1 throws KeyError: 7$/],
    ["stale", {}, /read/],
    ["replies-first", {}, /^n1 acknowledged c\d+/],
    ["ignores-spares", { spares: 1, settle: 1_000 }, /n4 has applied only 0/],
    ["dies-in-shrinking", {}, /cannot recover/],
    ["slow-writes", { faults: { diskError: 50 } }, /at index|without it|missed it/],
    ["exits", { settle: 500 }, /n1 has exited/],
    ["sends-first", {}, /at index/],
    ["correct", { twins: 1 }, /at index/],
  ])("has a violation that replays: %s %j", async ([variant, options, reason]) => {
    const found = await searchProgram(primary(variant), options, { runs: 2_000 });
    expect(found).toMatchObject({ problem: null, reason: expect.stringMatching(reason) });

    const replayed = await searchProgram(primary(variant), options, {
      replay: found.schedule!.token,
    });
    expect(replayed.reason).toBe(found.reason);
  });

  it("prints lines for w.logs", async () => {
    const lines: unknown[] = [];
    const setup = (w: WorldBuilder): void =>
      w.logs("logged", {
        run: async (logs) => {
          lines.push(...logs.find(({ host }) => host === "n1")!.lines);
          return { verdict: "yes", reason: null, at: null, lines: 1, rules: [] };
        },
      });
    await searchProgram(primary(), { setup });
    expect(lines).toContain("stored c1");
  });
});

describe("a faulty program", () => {
  it.for<[string, string[], RegExp]>([
    ["is missing", ["no-such-program"], /`no-such-program` was not found/],
    ["is not executable", ["./programs.ts"], /is not executable/],
    ["ends at once", ["true"], /exited with status 0/],
    [
      "rejects the test",
      primary("rejects"),
      /exited with status 64.*"propose".*stderr: no quorum$/,
    ],
    ["dies in its second run", primary("dies-in-second-run"), /exited with status 4.*"reset"/],
    ["dies before its child", shell("sleep 600 & kill -s KILL $$"), /was killed by signal 9/],
    ["prints garbage", primary("garbage"), /printed `proposing` \(it is no JSON object/],
    ["prints without end", ["cat", "/dev/zero"], /more than 16 MiB/],
    ["ends a step twice", primary("two-dones"), /"done"/],
    ["answers no request", primary("wrong-reply"), /no such request with msg_id 999/],
    ["ignores init", primary("no-init"), /did not print "init_ok"/],
    ["misspells a field", primary("typo"), /unknown field "isLeader"/],
    ["differs between processes", primary("pid"), /is not deterministic/],
    ["keeps state after a run", primary("leaks"), /is not deterministic.*again/],
    ["keeps state after several runs", primary("leaks-late"), /is not deterministic.*again/],
  ])("is invalid if it %s", async ([, program, message]) => {
    const { verdict, problem } = await searchProgram(program, {}, { runs: 10, stepTimeout: 120 });
    expect(problem?.message).toMatch(message);
    expect(verdict).toBe("invalid-model");
  });

  it("is invalid if it never ends its line", async () => {
    const { problem } = await searchProgram(shell("printf {; sleep 600"), {}, { stepTimeout: 1 });
    expect(problem?.message).toMatch(/did not print "done" within 1 s.*flush stdout/);
  });
});
