import { describe, expect, it } from "vitest";
import { check, checkAll, conform, replay, simulate, validate } from "../../../checks/index.ts";
import type { Adapter, RunningNode } from "../../../impl/adapter.ts";
import type { LogLine, Model, NodeId } from "../../../models/language/protocol.ts";
import manifest from "../../reference/fenced-manifest.ts";
import election from "../../reference/lease-election.ts";

const inScenario = (name: string, more: object): Model => ({
  ...manifest,
  scenarios: { ...manifest.scenarios, [name]: { ...manifest.scenarios[name]!, ...more } },
});

describe("designs on a store", () => {
  it.for([manifest, election])("hold, and their bugs are found: $name", async (model) => {
    const { results } = await checkAll([model]);
    expect(results.filter(({ ok }) => !ok)).toEqual([]);
  });

  it.for([
    ["commits-twice", "lost-reply", { staleRead: 1 }],
    ["trusts-its-read", "lost-and-stale", { lostReply: 1 }],
  ] as const)("show the bug %s only under its fault", async ([bug, scenario, faults]) => {
    const { verdict } = await check(inScenario(scenario, { faults }), { bug });
    expect(verdict).toBe("holds-within-bounds");
  });

  it.for(["symmetric", "reduce"])("keep their verdicts with %s, in fewer states", async (name) => {
    const properties = ["ordered", "once", "truthful"];
    const reduced = inScenario("lost-reply", { [name]: true });
    const plain = await check(manifest, { scenario: "lost-reply", properties });
    const report = await check(reduced, { scenario: "lost-reply", properties });
    expect(report.verdict).toBe("holds-within-bounds");
    expect(report.states).toBeLessThan(plain.states);
    expect((await check(reduced, { bug: "commits-twice" })).property).toBe("once");
  });
});

/** The writer of `fenced-manifest`, as code. The bug forgets to look for its own commit. */
const writerOf = (isBuggy: boolean): RunningNode => {
  const send = (tag: string, fields = {}) => [
    { to: ["store" as NodeId], tag, payload: { key: "manifest", ...fields } },
  ];
  const state = { mine: 0, end: null as string | null };
  const end = (how: string) => ((state.end = how), []);
  return {
    sent: send("Read"),
    state: () => ({ ...state }),
    restarted: () => writerOf(isBuggy),
    take: ({ tag, fields }) => {
      if (tag === "Conflict" || tag === "Failed") return send("Read");
      const { epoch, log } = fields["value"] as { epoch: number; log: number[] };
      const { mine } = state;
      if (tag === "Written") return mine > 0 ? end("done") : ((state.mine = epoch), send("Read"));
      if (!isBuggy && log.includes(mine)) return end("done");
      if (mine > 0 && epoch > mine) return end("fenced");
      const value = mine === 0 ? { epoch: epoch + 1, log } : { epoch, log: [...log, mine] };
      return send("CompareAndSwap", { expected: fields["version"], value });
    },
  };
};

describe("a model with a store", () => {
  const scenario = "lost-and-stale";

  it("is simulated, and its trace is replayed", async () => {
    const bug = "trusts-its-read";
    expect((await simulate(manifest, { guided: false, bug, seed: 1, runs: 2000 })).verdict).toBe(
      "violated",
    );
    const { counterexample, ...report } = await check(manifest, { bug });
    const trace = { ...report, counterexample: counterexample! };
    expect(replay(manifest, trace).outcome).toBe("violates");
  });

  it("is compared with code, with the store left to the model", async () => {
    const verdictOf = async (isBuggy: boolean, scenario: string) => {
      const adapter: Adapter = { roles: { store: "model", writer: () => writerOf(isBuggy) } };
      return (await conform(manifest, adapter, { scenario, parameters: { writers: 1 } })).verdict;
    };
    expect(await verdictOf(false, scenario)).toBe("conforms-within-bounds");
    expect(await verdictOf(false, "restart")).toBe("conforms-within-bounds");
    expect(await verdictOf(true, scenario)).toBe("differs");
  });

  it("explains the log of a client alone", async () => {
    const found = (version: number) => ({ node: "writer", on: "Found", fields: { version } });
    const verdictOf = async (...lines: readonly LogLine[]) =>
      (
        await validate(manifest, [lines], {
          scenario,
          unlogged: ["Read", "CompareAndSwap"],
          maxUnlogged: 8,
        })
      ).verdict;
    const failed = { node: "writer", on: "Failed" };
    expect(await verdictOf(found(1), failed, found(2))).toBe("explained");
    expect(await verdictOf(found(1), failed, found(3))).not.toBe("explained");
  });
});
