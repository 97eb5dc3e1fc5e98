import { expect, it } from "vitest";
import { root } from "../cli/strategos.ts";
import { NODE_FLAGS } from "../support/node-flags.mjs";
import { runNode } from "../support/processes.ts";

/** The watchdog takes long to inspect a deep stack, so some timeouts would expire meanwhile. */
const PROGRAM = `
  import { callUser, runAtMost, watchCalls } from "./checks/base/host/host.ts";

  const loopBelow = (depth) => {
    if (depth > 0) return loopBelow(depth - 1) + 1;
    for (;;);
  };
  watchCalls({ timeout: 3600, onStuck: () => process.exit(1) });
  for (let round = 0; round < 40; round++)
    callUser(() => runAtMost(0.25, () => loopBelow(900)), { rule: "a predicate" });
`;

it("runAtMost ends an endless loop while the watchdog is running", async () => {
  const args = [...NODE_FLAGS, "--input-type=module", "--eval", PROGRAM];
  expect(await runNode(args, { cwd: root })).toMatchObject({ status: 0 });
});
