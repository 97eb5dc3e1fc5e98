import { describe, expect, it } from "vitest";
import { primaryProject } from "./primary.ts";

const PASS = { problem: null, reason: null, verdict: "nothing-found" };
const projectOf = (options: object = {}) =>
  primaryProject({
    goroutines: true,
    faults: { crash: 0, partition: 0, drop: 0, duplicate: 0 },
    ...options,
  });

describe("a stall of a goroutine", { timeout: 600_000 }, () => {
  it.for<[string, RegExp, RegExp]>([
    [
      "stale-check",
      /the count has changed/,
      /^a goroutine of n1 stalls for [\d,]+ ms before the lock at main.go:\d+$/,
    ],
    [
      "stale-select",
      /the count has changed/,
      /^a goroutine of n1 stalls for [\d,]+ ms after the select at main.go:\d+$/,
    ],
    ["lock-order", /deadlock/, /before the lock/],
  ])("shows the bug %s, and is named in the token", async ([variant, reason, deviation]) => {
    const found = await (await projectOf()).violation(`VARIANT=${variant}`);
    expect(found.reason).toMatch(reason);
    expect(found.schedule!.deviations).toEqual([expect.stringMatching(deviation)]);
    expect(found.schedule!.token).toMatch(/; stall n1 #\d+=\d+ main.go:[\d/]+ \d+$/);
  });

  it("needs a budget for pauses, and a pass says so", async () => {
    const project = await primaryProject({ goroutines: true });
    const report = await project.simulate("--runs 30", "VARIANT=stale-check");
    expect(report).toMatchObject(PASS);
    expect(report.assumptions.join()).toContain("no goroutine stalls");
  });

  // Runs 2, 8 and 32 are repeated in a new process, whose caches are empty.
  it.for(["contends", "lazy-locks"])("raises no alarm for %s", async (variant) => {
    const report = await (await projectOf()).simulate("--runs 60", `VARIANT=${variant}`);
    expect(report).toMatchObject(PASS);
    expect(report.coverage.consensus!.stalls).toBeGreaterThan(10);
  });

  it("occurs only in those required modules that run goroutines", async () => {
    const project = await projectOf();
    project.write("cache/go.mod", "module example.org/cache\n");
    project.write(
      "cache/cache.go",
      `package cache
       import "sync"
       var outer, inner sync.Mutex
       func Use() { outer.Lock(); inner.Lock(); inner.Unlock(); outer.Unlock() }
       func Serve() { go func() { <-make(chan bool) }() }`,
    );
    project.edit(
      "go.mod",
      /$/,
      "require example.org/cache v0.0.0\nreplace example.org/cache => ./cache\n",
    );
    project.write(
      "sim/cached.go",
      `package main
       import "example.org/cache"
       func init() {
         variants["cache"] = func(*replica) { cache.Use() }
         variants["server"] = func(*replica) { cache.Serve(); cache.Use() }
       }`,
    );

    const stallsOf = async (variant: string) =>
      (await project.simulate("--runs 30", `VARIANT=${variant}`)).coverage.consensus!.stalls ?? 0;
    expect(await stallsOf("cache")).toBe(0);
    expect(await stallsOf("server")).toBeGreaterThan(0);
  });

  it.for(["needs-order", "needs-order-at-gate"])(
    "reorders no messages of %s on ordered links",
    async (variant) => {
      const project = await projectOf({ links: "reliable" });
      const report = await project.simulate("--runs 60", `VARIANT=${variant}`);
      expect(report).toMatchObject(PASS);
      expect(report.coverage.consensus!.stalls).toBeGreaterThan(2);
    },
  );
});
