/** Tests PBFT: state counts for each choice of traitor, and the effect of the quorum size. */
import { describe, expect, it } from "vitest";
import { host } from "../../checks/base/host/host.ts";
import { bounds, check } from "../../checks/index.ts";
import { instanceOf } from "../../checks/model/instance.ts";
import { CheckingSearch } from "../../checks/engine/search/checking-search.ts";
import { limitsOf } from "../../checks/engine/search/limits.ts";
import pbft from "../../models/traitors/pbft.ts";
import { countOf, type Place, start } from "../../models/traitors/shared/replica.ts";
import {
  type Choose,
  restored,
  settle,
  viewChange,
} from "../../models/traitors/shared/view-changes.ts";
import { leaderOf } from "../../models/traitors/shared/views.ts";

/** The number of states in one PBFT view, keyed by the traitor's index; -1 means no traitor. */
const statesBy = async (traitors: number): Promise<Readonly<Record<number, number>>> => {
  const instance = instanceOf(pbft, { scenario: "one-view", parameters: { traitors } });
  const search = new CheckingSearch(instance, [], limitsOf({}, host), host);
  await search.run({});
  const { cells, coalitions } = search.tables;
  const counts: Record<number, number> = {};
  for (let row = 0; row < search.found.size; row++) {
    const [first] = search.found.columns(row);
    const [traitor = -1] = coalitions[cells[0]!.coalition(first!)]!;
    counts[traitor] = (counts[traitor] ?? 0) + 1;
  }
  return counts;
};

describe("PBFT", () => {
  it("has the expected number of states in one view, for each choice of traitor", async () => {
    expect(await statesBy(0)).toEqual({ "-1": 217 });
    expect(await statesBy(1)).toEqual({ 0: 145, 1: 79, 2: 79, 3: 79 });
  });

  it("loses agreement or progress among three replicas, depending on the quorum", async () => {
    const { cells } = await bounds(pbft, { nodes: 3, traitors: 1, axes: { quorum: "2..3" } });
    expect(cells.map(({ property }) => property)).toEqual(["agreement", "progress"]);
  });
});

describe("the shared modules, from which users derive models", () => {
  it("count votes and name leaders", () => {
    const votes = new Set([1, 2].map((slot) => ({ slot, request: "a" as const })));
    expect(countOf(votes, { slot: 2, request: "a" })).toBe(1);
    expect(leaderOf(5, instanceOf(pbft, {}).setting.everyone)).toBe("replica2");
  });

  it("let a lagging replica restore its state from a checkpoint in another way", () => {
    const context = instanceOf(pbft, {}).nodes[0]!.context as unknown as Place;
    const stable = { slot: 1, state: ["a" as const] };
    const current = { ...start, executed: stable.state };
    expect(settle(start, stable, context, restored).state.executed).toEqual(["a"]);
    expect(settle(start, stable, context, () => ["b"]).state.executed).toEqual(["b"]);
    expect(settle(current, stable, context, () => ["b"]).state.executed).toEqual(["a"]);
  });

  it("let a view change choose among certificates", async () => {
    const statesWith = async (choose: Choose) => {
      const replica = { ...pbft.rules["replica"], ...viewChange({ choose }) };
      const rules = { ...pbft.rules, replica };
      const model = { ...pbft, rules } as typeof pbft;
      return (await check(model, { scenario: "single-votes", properties: ["agreement"] })).states;
    };
    expect(await statesWith((fields) => fields)).toBe(6_463);
    expect(await statesWith((fields) => ({ ...fields, request: "null" }))).not.toBe(6_463);
  });
});
