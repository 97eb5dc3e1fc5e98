/** `runners.full.test.ts` also ends a loop under each pool of a child Vitest. */
import { beforeAll, describe, expect, it } from "vitest";
import { callInChild } from "../../support/child-call.ts";
import { blockThread, LOOPS, outlastTimeout, searchLoops } from "./endless-steps.ts";

const SEARCHES = new URL("endless-steps.ts", import.meta.url);

describe("an infinite loop is a problem with its place, and later searches work", () => {
  let results: Record<string, object>;
  beforeAll(async () => {
    results = await callInChild(SEARCHES, searchLoops);
  });

  it.each(LOOPS)("%s", (name, host) => {
    expect(results[name]).toMatchObject({
      verdict: "invalid-model",
      problem: {
        message: expect.stringContaining("a step has not ended after 1 s"),
        source: expect.stringMatching(/endless-steps.ts:\d+$/),
        host,
      },
      runs: 1,
      later: "works",
      audit: expect.stringContaining("a real immediate"),
    });
  });
});

it("stops a step that outlasts the timeout, however high its own limit is", async () => {
  const report = await callInChild(SEARCHES, outlastTimeout);

  expect(report).toMatchObject({ verdict: "budget-exceeded", stopped: "time", problem: null });
  expect(report.warnings.join()).toMatch(/endless-steps.ts:\d+: one step took longer/);
});

it("does not count the time for which the thread is stopped, as at a breakpoint", async () => {
  expect((await callInChild(SEARCHES, blockThread)).problem).toBeNull();
});
