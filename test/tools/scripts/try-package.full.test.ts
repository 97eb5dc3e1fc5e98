import { expect, it } from "vitest";
import { runNode } from "../../support/processes.ts";

// The other parts of `npm run try:package` need the npm registry, so only the hosted workflow runs them.
it("the package can be packed, and is within its size limit", async () => {
  const { status, out, err } = await runNode(["tools/scripts/try-package.mjs", "--pack-only"]);
  expect(status, out + err).toBe(0);
});
