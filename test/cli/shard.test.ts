/** Tests interrupting one shard of `check --all`, which needs a real child process. */
import { describe, expect, it } from "vitest";
import { strategos } from "./strategos.ts";

describe("an interrupted shard", () => {
  it("prints its partial results, and marks them as interrupted", async () => {
    const args = ["check", "--all", "test/reference/two-phase.ts", "--shard", "5/6", "--json"];
    const { status, out } = await strategos(args, { isInterrupted: true });
    const document = JSON.parse(out);
    expect(status).toBe(3);
    expect(document).toMatchObject({ interrupted: true, shard: { index: 5, count: 6, checks: 6 } });
    expect(document.results).toMatchObject([{ scenario: "rms-9", stopped: "interrupt" }]);
  });
});
