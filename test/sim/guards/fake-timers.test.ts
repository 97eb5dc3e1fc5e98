import { afterEach, describe, expect, it, vi } from "vitest";
import { UsageError } from "../../../checks/base/errors.ts";
import { simulate, world } from "../../../checks/sim.ts";
import { faultFreeReport } from "../../support/worlds.ts";

afterEach(() => void vi.useRealTimers());

describe.each<[string, () => unknown]>([
  ["vi.useFakeTimers", () => vi.useFakeTimers()],
  ["a fake Date alone", () => vi.useFakeTimers({ toFake: ["Date"] })],
  ["vi.setSystemTime", () => vi.setSystemTime(0)],
])("%s", (_, install) => {
  it("before a search is a usage error", async () => {
    install();
    const search = faultFreeReport(() => {});
    await expect(search).rejects.toThrow(UsageError);
    await expect(search).rejects.toThrow("fake timers replace");
  });

  it("in a host is a problem, and changes no global", async () => {
    const before = [setTimeout, Date];
    expect((await faultFreeReport(install)).problem).toMatchObject({
      message: expect.stringContaining("fake timers replace"),
      source: expect.stringContaining("fake-timers.test.ts"),
    });
    vi.useRealTimers();
    expect([setTimeout, Date]).toEqual(before);
  });
});

it("hides from hosts the fake timers that another test installs during a search", async () => {
  const ticking = world((w) => {
    let isDone = false;
    w.host("a", () => setTimeout(() => (isDone = true), 5));
    w.eventually("done", () => isDone);
  });
  const real = setTimeout;
  let fake: unknown;
  const onRuns = () => (fake ??= (vi.useFakeTimers({ toFake: ["setTimeout"] }), setTimeout));
  const { verdict } = await simulate(ticking, { runs: 30, onRuns });
  const after = setTimeout;
  vi.useRealTimers();
  // Vitest puts back what it found, which is the search's wrapper of the real function.
  globalThis.setTimeout = real;
  expect([verdict, after]).toEqual(["holds-within-bounds", fake]);
});
