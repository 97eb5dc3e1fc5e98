import { describe, expect, it } from "vitest";
import { edited, WEBHOOK } from "./designs.ts";
import { runOn } from "./load.ts";
import { type Ending, MISTAKES } from "./table.ts";

const LIMITS = ["--threads", "1", "--max-states", "20000"];

const endingOf = ({ status, out }: Awaited<ReturnType<typeof runOn>>): Ending => {
  if (status === 2) return "refused";
  if (status === 0) return "passes";
  return /\(vacuous\)/.test(out) ? "vacuous" : "violated";
};

describe("a beginner's mistake beside a real bug is never a plain pass", () => {
  it("finds the bug of each design without a mistake", async () => {
    for (const design of new Set(MISTAKES.map(({ design }) => design)))
      expect((await runOn(design, "check", ...LIMITS)).out).toMatch(/^FAIL.* is violated/m);
  });

  it("has nothing to say about a correct design", async () => {
    const { status, text } = await runOn(WEBHOOK, "check", ...LIMITS);
    expect(status).toBe(0);
    expect(text).not.toMatch(/warning|assumed|never fired/);
    expect(text).toContain("not covered larger bounds;");
  });

  it.each(MISTAKES)("$name", async ({ design, edits, ending, cause }) => {
    const result = await runOn(edited(design, ...edits), "check", ...LIMITS);
    expect(result.text).toContain(cause);
    expect(endingOf(result), result.text).toBe(ending);
  });
});
