import { expect, it } from "vitest";
import { check } from "../../../checks/index.ts";
import twoPhaseCommit from "../../../models/commit/two-phase-commit.ts";
import { traceBlock } from "../../../tools/scripts/protocol-page/counterexample.ts";

it("a trace on a page names file and rule, and reads the same if the rules move down", async () => {
  const { counterexample } = await check(twoPhaseCommit, { scenario: "coordinator-crashes" });
  const json = JSON.stringify(counterexample);
  const moved = json.replaceAll(/(?<=\.ts:)\d+/g, (line) => `1000${line}`);
  expect(moved).not.toBe(json);
  const textOf = (trace: string): string =>
    traceBlock(JSON.parse(trace), { title: "counterexample", end: "violates" }, false).join("\n");
  expect(textOf(moved)).toBe(textOf(json));
  expect(textOf(json)).toMatch(
    /rules in models.commit.two-phase-commit\.ts\n.* coordinator\.Begin /s,
  );
});
