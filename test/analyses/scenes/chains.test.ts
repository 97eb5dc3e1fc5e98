/** Tests the choice of the cheapest indistinguishability chain, on small fixed examples. */
import { describe, expect, it } from "vitest";
import { cheapestChain } from "../../../checks/analyses/scenes/chains.ts";
import type { SceneTable } from "../../../checks/analyses/scenes/scene-table.ts";

/**
 * Builds a stub table of runs. A run is a pair of ids, one per node, that identify the messages the
 * node received; -1 means that the node is a traitor.
 */
const tableOf = (views: readonly (readonly number[])[]): SceneTable =>
  ({ of: (scene: number) => ({ views: views[scene]! }) }) as unknown as SceneTable;

describe("the cheapest indistinguishability chain", () => {
  // Two disjoint chains of indistinguishable runs: 0, 2, 4 and 1, 3, 5.
  const table = tableOf([
    [0, -1],
    [1, -1],
    [0, 4],
    [1, 5],
    [-1, 4],
    [-1, 5],
  ]);
  const layers = [
    [0, 1],
    [2, 3],
    [4, 5],
  ];

  it.each([
    ["all cost the same, and the first wins", [1, 1, 1, 1, 1, 1], [0, 2, 4]],
    ["its first scene is cheap", [1, 0, 1, 1, 1, 1], [1, 3, 5]],
    ["its second scene is cheap", [1, 1, 1, 0, 1, 1], [1, 3, 5]],
    ["its last scene is cheap", [1, 1, 1, 1, 1, 0], [1, 3, 5]],
    ["its sum is less, whatever its last scene costs", [1, 0, 2, 0, 0, 2], [1, 3, 5]],
    ["it is the only one whose scenes all have a cost", [0, 9, undefined, 9, 0, 9], [1, 3, 5]],
  ])("is found when %s", (_, costs: readonly (number | undefined)[], chain) => {
    expect(cheapestChain(table, layers, (scene) => costs[scene])).toEqual(chain);
  });

  it("is null if every chain contains a scene without a cost", () => {
    expect(cheapestChain(table, layers, (scene) => (scene === 2 ? undefined : scene))).toEqual([
      1, 3, 5,
    ]);
    expect(cheapestChain(table, layers, (scene) => ([2, 5].includes(scene) ? undefined : 1))).toBe(
      null,
    );
  });
});
