import { describe, expect, it } from "vitest";
import { Failed } from "../../../checks/harness/run/recorder.ts";
import type { RunProgress } from "../../../checks/harness/run/run-workload.ts";
import { memory, never, READ, register, run } from "./systems.ts";

describe("a run", () => {
  it("finds a stale read", async () => {
    const replicas = { n0: memory(), n1: memory() };
    const { report } = await run({
      nodes: ["n0", "n1"],
      concurrency: 3,
      invoke: (request, caller) => replicas[caller.node as "n0" | "n1"](request, caller),
    });
    expect(report).toMatchObject({ verdict: "violated", history: { verdict: "no" } });
  });

  it("finds a write that took effect although it was said to fail", async () => {
    const invoke = memory();
    const { report } = await run({
      invoke: async (request, caller) => {
        const answer = await invoke(request, caller);
        if (request.do === "write" && request.value === 5) throw new Failed("aborted");
        return answer;
      },
    });
    expect(report.verdict).toBe("violated");
  });

  it("is vacuous if a kind of call never succeeds", async () => {
    const { report } = await run({
      invoke: (request) => (request.do === "read" ? null : Promise.reject(new Failed("read-only"))),
    });
    expect(report).toMatchObject({
      verdict: "vacuous",
      reasons: ["no write succeeded"],
      errors: [{ error: "read-only", count: report.calls.failed }],
    });
  });

  it("reports its phases, its fault and its counts while it runs", async () => {
    const seen: RunProgress[] = [];
    const { report } = await run({
      workload: { ...register(), isEventual: true },
      faults: { f: () => () => {} },
      seconds: 2,
      recovery: 1,
      onProgress: (progress) => seen.push(progress),
    });
    expect(seen).toContainEqual(expect.objectContaining({ phase: "calls", fault: "f" }));
    expect(seen.at(-2)).toMatchObject({ phase: "recovery", fault: null, ok: report.calls.ok });
  });

  it("stops all final reads when their generator throws", async () => {
    function* broken() {
      yield READ;
      throw new Error("broken");
    }
    const workload = register({ finalReads: () => [broken(), [READ]] });
    const running = run({ workload, rate: 0, invoke: (_, { worker }) => worker === 0 || never() });
    await expect(running).rejects.toThrow("broken");
  });
});

describe("an interrupted run", () => {
  it.each(["calls", "recovery", "final reads"])(
    "ends at once in the phase %s, healed, and is no pass",
    async (phase) => {
      const [stop, invoke] = [new AbortController(), memory()];
      const state = { isFaulty: false, abortedAt: 0 };
      const { report, calls, ms } = await run({
        workload: { ...register(), isEventual: true },
        invoke: (request, caller) => (performance.now() > 400 ? never() : invoke(request, caller)),
        faults: { f: () => ((state.isFaulty = true), () => (state.isFaulty = false)) },
        seconds: 3,
        recovery: 1,
        signal: stop.signal,
        onProgress: (progress) => {
          if (progress.phase !== phase || (phase === "calls" && !state.isFaulty)) return;
          state.abortedAt = performance.now();
          stop.abort();
        },
      });
      expect(report).toMatchObject({
        verdict: "budget-exceeded",
        reasons: ["the run was interrupted"],
      });
      expect(ms - state.abortedAt).toBeLessThan(10);
      expect(state.isFaulty).toBe(false);
      expect(calls.filter(({ completion }) => completion === null)).toEqual([]);
    },
  );

  it("makes no call if it was interrupted before it began", async () => {
    const { report, calls } = await run({ signal: AbortSignal.abort() });
    expect([report.verdict, calls]).toEqual(["budget-exceeded", []]);
  });

  it("still reports a violation", async () => {
    const stop = new AbortController();
    const { report } = await run({
      invoke: () => 0,
      signal: stop.signal,
      onProgress: () => stop.abort(),
    });
    expect(report.verdict).toBe("violated");
  });
});
