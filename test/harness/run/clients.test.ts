import { describe, expect, it } from "vitest";
import type { Invoke } from "../../../checks/harness/run/clients.ts";
import { Failed } from "../../../checks/harness/run/recorder.ts";
import { after, memory, never, READ, register, type RegisterCall, run } from "./systems.ts";

const nodes = ["n0", "n1", "n2"];

/** A correct register, of which one node never responds. */
const without = (dead: string): Invoke<RegisterCall> => {
  const invoke = memory();
  return (request, caller) => (caller.node === dead ? never() : invoke(request, caller));
};

describe("clients", () => {
  it("call at the given rate, spread over the nodes", async () => {
    const { report, calls } = await run({ nodes, rate: 200 });
    expect(report).toMatchObject({ verdict: "nothing-found", warnings: [], finalReads: { ok: 1 } });
    expect(Math.abs(report.calls.ok - 200)).toBeLessThan(25);
    expect(new Set(calls.map(({ node }) => node))).toEqual(new Set(nodes));
  });

  it("call without gaps at an infinite rate, one call at a time each", async () => {
    const { report } = await run({ rate: Infinity, seconds: 0.1, concurrency: 3 });
    // A call takes 2 ms, and a turn of the event loop at most 1 ms of virtual time.
    expect(report.calls.ok).toBeGreaterThanOrEqual(100);
    expect(report.calls.ok).toBeLessThanOrEqual(150);
    expect(report.bounds.rate).toBeNull();
  });

  it("make no call at the rate 0, which is no pass", async () => {
    const { report, ms } = await run({ rate: 0 });
    expect(report).toMatchObject({ verdict: "vacuous", reasons: ["no call was made"] });
    expect(ms).toBeGreaterThanOrEqual(1000);
  });

  it("get a new name after an unknown outcome, but not after a failure", async () => {
    const errors = [new Failed("no"), new Error("maybe"), new Failed("no")];
    const invoke = () => (errors.length > 0 ? Promise.reject(errors.shift()) : null);
    const { calls } = await run({ invoke, concurrency: 1 });
    expect(calls.slice(0, 4).map(({ client }) => client)).toEqual(["c1", "c1", "c2", "c2"]);
  });

  it("abort the signal of a call that timed out, and of no other", async () => {
    const [invoke, signals] = [without("n1"), [] as AbortSignal[]];
    const { calls } = await run({
      nodes,
      timeout: 0.2,
      invoke: (request, caller) => (signals.push(caller.signal), invoke(request, caller)),
    });
    expect(signals.map(({ aborted }) => aborted)).toEqual(calls.map(({ node }) => node === "n1"));
  });

  it("make the same calls with the same seed, however fast the system is", async () => {
    const workload = register();
    const writesWith = async (seed: number, ms: number) => {
      const { calls } = await run({
        seed,
        invoke: () => after(ms),
        workload: {
          ...workload,
          start: (random) => ({ next: () => ({ do: "write", value: random.below(1000) }) }),
        },
      });
      return calls.slice(0, 8).map(({ request }) => request);
    };
    expect(await writesWith(1, 400)).toEqual(await writesWith(1, 1));
    expect(await writesWith(2, 1)).not.toEqual(await writesWith(1, 1));
  });

  it("leave a pass open if a node answered nothing", async () => {
    const { report } = await run({ nodes, invoke: without("n1") });
    expect(report.refused).toMatchObject([{ kind: "silent-node", conclusion: "incomplete" }]);
  });
});

describe("final reads", () => {
  it("reveal a lost write that no other read saw", async () => {
    const workload = register({ next: () => ({ do: "write", value: 1 }) });
    const { report, calls } = await run({ workload, invoke: () => null });
    expect(report.verdict).toBe("violated");
    expect(report.conflict).toContain(calls.at(-1)!.start);
  });

  it("try every node before they give up, even if one uses up the time", async () => {
    const { report } = await run({ nodes, invoke: without("n0"), timeout: 2, recovery: 1 });
    expect(report).toMatchObject({ verdict: "nothing-found", finalReads: { ok: 1, unknown: 1 } });
  });

  it("are repeated while the system recovers, and no longer", async () => {
    const downFor = (ms: number): Invoke<RegisterCall> => {
      const invoke = memory();
      return (request, caller) => {
        const isDown = performance.now() >= 1000 && performance.now() < 1000 + ms;
        return isDown ? Promise.reject(new Failed("down")) : invoke(request, caller);
      };
    };
    expect((await run({ invoke: downFor(500), recovery: 1 })).report.verdict).toBe("nothing-found");
    expect((await run({ invoke: downFor(1500), recovery: 1 })).report).toMatchObject({
      verdict: "budget-exceeded",
      reasons: ["a final read got no response from any node"],
    });
  });

  it("go to every node after the time to recover, if replicas only converge", async () => {
    const workload = { ...register(), isEventual: true };
    const { report, calls } = await run({ workload, nodes, invoke: without("n2"), recovery: 3 });
    const finals = calls.filter(({ isFinal }) => isFinal);
    expect(finals.map(({ node }) => node)).toEqual(nodes);
    expect(finals[0]!.invokedAt).toBeGreaterThanOrEqual(4000);
    expect(report).toMatchObject({
      verdict: "budget-exceeded",
      reasons: ["a final read got no response from n2"],
    });
  });

  it("end without a pass if their sequence never does", async () => {
    function* forever() {
      for (;;) yield READ;
    }
    const workload = register({ finalReads: () => [forever()] });
    const { report } = await run({ workload, invoke: () => null, rate: 0 });
    expect(report.reasons).toContain("the final reads had not ended after 1000 responses");
  });
});
