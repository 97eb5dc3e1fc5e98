import { expect, it } from "vitest";
import { VisitedConfigurations } from "../../../checks/histories/linearizability/visited.ts";

it.each([
  [[1, 1], true],
  [[2, 1], true],
  [[0, 1], false],
  [[2, 0], false],
])("after the pending counts [1, 1], a configuration with %j is skipped: %s", (used, isSkipped) => {
  const visited = new VisitedConfigurations(2);
  const key = Uint8Array.of(7);
  expect(visited.checkAndAdd(key, Int32Array.of(1, 1))).toBe(false);
  expect(visited.checkAndAdd(key, Int32Array.from(used))).toBe(isSkipped);
});
