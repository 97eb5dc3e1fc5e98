/** Messages that must not guess, and must not show compiled code. */
import { expect, it } from "vitest";
import { proofExtentText } from "../../checks/reports/prove/extent-text.ts";
import type { FamilyReport } from "../../checks/results/prove-report.ts";
import { strategosHere, temporaryFolder, write } from "../cli/strategos.ts";
import { CLOCK } from "../pages/clock-draft.ts";

it.for([
  [{ retries: 1 }, "retries = 1"],
  [{ retries: 2 }, "2 retries"],
  [{ views: 1 }, "1 view"],
] as const)("words the rounds %o of a proof as %s", ([rounds, text]) => {
  const extent = proofExtentText({ rounds } as unknown as FamilyReport);
  expect(extent.replaceAll(/\s/g, " ")).toBe(`, for ${text}`);
});

it.for([
  ["boolean", "S.Boolean"],
  ["object", "S.Struct({ ... })"],
])("answers Zod's S.%s() with %s", async ([name, meant]) => {
  const cwd = temporaryFolder();
  write(cwd, `${name}.ts`, CLOCK.replace("int(0, 3)", `S.${name}()`));
  const { status, err } = await strategosHere(["check", `${name}.ts`], { cwd });
  expect(err).toContain(`Schema has no ${name}; use ${meant}`);
  expect(status).toBe(2);
});
