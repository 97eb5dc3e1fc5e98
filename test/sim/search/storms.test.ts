import { describe, expect, it } from "vitest";
import { simulate, world } from "../../../checks/sim.ts";

/** `a` has a notable step in every 25. The bug needs `b` to crash right after three of them. */
const fragile = (kind: string | null) =>
  world(
    (w) => {
      let ticks = 0;
      const hits = new Set<number>();
      w.host("a", (host) => {
        setInterval(() => ++ticks % 25 === 0 && kind !== null && host.mark(kind), 2);
      });
      w.host("b", (host) => host.onCrash(() => ticks > 0 && ticks % 25 === 0 && hits.add(ticks)));
      w.always("survives", () => hits.size < 3);
    },
    { faults: { crash: { b: 5 } }, duration: 560, outages: [80] },
  );

describe("storms", () => {
  it("aim at marks, and shrink to a token that replays", async () => {
    const { schedule } = await simulate(fragile("vote"), { runs: 40 });
    expect(schedule?.token).toMatch(/^v6; \d+(?:; aim a #\d+=crash \d+ b){3}$/);
    expect((await simulate(fragile("vote"), { replay: schedule!.token })).verdict).toBe("violated");
    expect((await simulate(fragile(null), { runs: 40 })).schedule).toBeNull();
  });

  it("save a budget of one for a mark that comes late", async () => {
    const subject = world((w) => {
      let ticks = 0;
      let crashedAt = 0;
      w.host("a", (host) => void setInterval(() => ++ticks === 180 && host.mark("commit"), 5));
      w.host("b", (host) => host.onCrash(() => (crashedAt = ticks)));
      w.always("survives", () => crashedAt !== 180);
    });
    const options = { faults: { crash: { b: 1 } }, duration: 1_000, outages: [10], runs: 300 };
    expect((await simulate(subject, options)).verdict).toBe("violated");
  });

  it("need a kind of mark that is one word", async () => {
    expect((await simulate(fragile("a vote"))).problem?.message).toContain("expected one word");
  });
});
