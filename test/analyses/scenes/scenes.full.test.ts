import { describe, expect, it } from "vitest";
import { scenes, UsageError, type Scene, type ScenesReport } from "../../../checks/index.ts";
import model from "../../../models/traitors/oral-messages.ts";
import twoPhaseCommit from "../../../models/commit/two-phase-commit.ts";
import { referenceCounts } from "./reference.ts";
import { runs } from "../../support/tiers.ts";
import signals from "./signals.ts";

const of = (nodes: number, traitors: number, m: number = traitors): Promise<ScenesReport> =>
  scenes(model, { parameters: { nodes, traitors, m } });

describe("the scenes (abstracted final states) of oral-messages", () => {
  it.each([
    [3, 1, 1, 12, 8, 3],
    [4, 1, 1, 32, 24, null],
    [7, 2, 1, 13_824, 384, 4] as const,
    [4, 1, 2, 104, 78, null],
    ...runs({ usual: [], nightly: [[5, 2, 2, 65_536, 3_880, 3] as const] }),
  ] as const)(
    "%i nodes, %i traitors and m = %i give %i scenes, %i views and a chain of length %j",
    async (nodes, traitors, m, count, views, length) => {
      const report = await of(nodes, traitors, m);
      const { outcome, chain } = report;
      expect([report.scenes, report.views, chain?.length ?? null]).toEqual([count, views, length]);
      expect(outcome).toBe(length === null ? "no-chain" : "chain");
      if (chain !== null) expectChain(chain);
    },
  );

  it.each([
    [3, 1],
    [4, 1],
    [4, 2],
    [5, 1],
    [5, 2],
    [5, 3],
    [6, 2],
  ])(
    "match an independent enumeration for %i nodes, %i traitors and m = 1",
    async (nodes, traitors) => {
      const report = await of(nodes, traitors, 1);
      const found = {
        scenes: report.scenes,
        views: report.views,
        chain: report.chain?.length ?? null,
      };
      expect(found).toEqual(referenceCounts(nodes, traitors));
    },
  );

  it("form the paper's three-scene chain for three generals, with one lie in each", async () => {
    const { chain, minimal, verdict, failing } = await of(3, 1);
    const seen = chain?.map(({ traitors, order, lies, shared }) => [traitors, order, lies, shared]);
    expect(seen).toEqual([
      [["lieutenant1"], "attack", 1, "lieutenant2"],
      [["commander"], null, 1, "lieutenant1"],
      [["lieutenant2"], "retreat", 1, null],
    ]);
    expect(chain?.[0]?.views).toEqual({
      lieutenant2: ["commander: attack", "lieutenant1 says: commander: retreat"],
    });
    expect(chain?.[0]?.told).toEqual([
      {
        round: 2,
        from: "lieutenant1",
        to: "lieutenant2",
        message: { tag: "Report", payload: { path: ["lieutenant1"], order: "retreat" } },
        truth: { tag: "Report", payload: { path: ["lieutenant1"], order: "attack" } },
      },
    ]);
    expect({ minimal, verdict, failing }).toEqual({
      minimal: true,
      verdict: "violated",
      failing: ["ic2"],
    });
  });

  it("distinguish a wrong decision rule from an unsolvable problem", async () => {
    const solved = await of(4, 1, 1);
    const spoilt = await of(4, 1, 2);
    expect([solved.outcome, solved.verdict]).toEqual(["no-chain", "holds-within-bounds"]);
    expect([spoilt.outcome, spoilt.verdict]).toEqual(["no-chain", "violated"]);
    expect(spoilt.failing).toEqual(["ic1", "ic2"]);
  });

  it("number one per order if there are no traitors, and form no chain", async () => {
    const report = await of(4, 0);
    expect([report.scenes, report.views, report.outcome]).toEqual([2, 6, "no-chain"]);
  });

  it("give the verdict vacuous with only one loyal node", async () => {
    const report = await of(3, 2);
    expect([report.outcome, report.scenes, report.views]).toEqual(["vacuous", 0, 0]);
  });

  it("are deterministic", async () => {
    const timeless = async () => ({
      ...(await of(runs({ usual: 5, nightly: 7 }), 2, 1)),
      seconds: 0,
    });
    expect(await timeless()).toEqual(await timeless());
  });
});

describe("the scenes analysis under resource limits", () => {
  it("is inconclusive if there are too many adversary strategies", async () => {
    const report = await of(6, 2);
    expect([report.outcome, report.stopped, report.chain]).toEqual([
      "budget-exceeded",
      "strategies",
      null,
    ]);
    const few = await scenes(model, { maxStrategies: 11 });
    expect(few.stopped).toBe("strategies");
  });

  it("is inconclusive if the search was stopped, regardless of partial results", async () => {
    const report = await scenes(model, { maxStates: 70 });
    expect([report.outcome, report.verdict, report.stopped]).toEqual([
      "budget-exceeded",
      "budget-exceeded",
      "states",
    ]);
    expect(report.chain).toBeNull();
  });

  it("returns a shortest chain, not marked minimal, if minimisation is aborted", async () => {
    const controller = new AbortController();
    // The BFS reports an empty queue at most twice, on any machine. The third such report comes
    // from minimising the number of lies in the counterexample.
    let ends = 0;
    const onProgress = ({ frontier, states }: { frontier: number; states: number }): void => {
      if (frontier === 0 && states > 0 && ++ends === 3) controller.abort();
    };
    const parameters = { nodes: 7, traitors: 2, m: 1 };
    const { chain, minimal } = await scenes(model, {
      parameters,
      onProgress,
      signal: controller.signal,
    });
    expect(minimal).toBe(false);
    expect(chain).toHaveLength(4);
    expectChain(chain!);
  });
});

describe("the scenes analysis of other synchronous models", () => {
  it("supports other role names and more than two order values", async () => {
    const { chain, givers, readers, scenes: count } = await scenes(signals);
    expect([givers, readers]).toEqual([["lamp"], ["watcher1", "watcher2"]]);
    // The traitor is one of 2 receivers (the sender has 3 values), or it is the sender, and sends
    // each receiver one of 3 values or none.
    expect(count).toBe(2 * 3 + 4 ** 2);
    expect(chain?.map(({ order }) => order)).toEqual(["red", null, "amber"]);
    expect(chain?.[1]?.views).toEqual({ watcher1: { saw: "amber" }, watcher2: { saw: "red" } });
    expectChain(chain!);
  });

  it("is rejected for a model that does not declare scenes", async () => {
    await expect(scenes(twoPhaseCommit)).rejects.toThrow(UsageError);
  });

  it("is rejected for a model that observes an unknown role", async () => {
    const odd = { ...model, scenes: { ...model.scenes!, views: { general: () => 1 } } };
    await expect(scenes(odd)).rejects.toThrow('it observes "general"');
  });
});

/**
 * Asserts that an indistinguishability chain is valid: the commander's orders at its ends differ,
 * and adjacent runs look the same to some loyal node.
 */
const expectChain = (chain: readonly Scene[]): void => {
  const orders = chain.map(({ order }) => order);
  expect(orders[0]).not.toBeNull();
  expect(orders.at(-1)).not.toBeNull();
  expect(orders.at(-1)).not.toBe(orders[0]);
  chain.slice(0, -1).forEach(({ shared, views }, at) => {
    expect(views[shared!]).toBeDefined();
    expect(chain[at + 1]!.views[shared!]).toEqual(views[shared!]);
  });
  for (const { traitors, views, lies, told } of chain) {
    expect(Object.keys(views).filter((node) => traitors.includes(node))).toEqual([]);
    expect(told).toHaveLength(lies);
  }
};
