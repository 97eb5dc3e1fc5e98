/** Smoke tests for every nightly stage and every benchmark. */
import { expect, it } from "vitest";
import { STAGES } from "../../scripts/nightly-stages.mjs";
import { root } from "../cli/strategos.ts";
import { runNode } from "../support/processes.ts";

const nightly = (...args: readonly string[]) =>
  runNode(["scripts/nightly.mjs", ...args], { cwd: root });

it.concurrent.each(Object.keys(STAGES))("the stage %s passes at a tiny size", async (name) => {
  const { status, out, err } = await nightly("--smoke", name);
  expect(`${out}${err}`).toContain("nightly: 1 of 1 passed");
  expect(status).toBe(0);
});

it("rejects an unknown stage", async () => {
  expect(await nightly("fuss")).toEqual({
    status: 2,
    out: "",
    err: expect.stringMatching(/^nightly: expected --smoke or a stage \(.*fuzz.*\), actual "fuss"/),
  });
});
