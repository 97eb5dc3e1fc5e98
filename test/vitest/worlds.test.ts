import { describe, expect, it, vi } from "vitest";
import { world } from "../../checks/sim.ts";
import "../../checks/vitest.ts";
import { shop } from "../support/example-worlds.ts";

const few = { runs: 30 };
const [racy, atomic] = [shop("racy"), shop("atomic")];

const throwing = world((w) => {
  w.host("a", async (host) => {
    await host.sleep(1);
    throw new TypeError("a typo");
  });
  w.always("fine", () => true);
});

describe("toHold on a world", () => {
  it("passes if no run violates a property, and then fails when negated", async () => {
    await expect(atomic).toHold(few);
    await expect(expect(atomic).not.toHold(few)).rejects.toThrow(
      /^expected shop not to hold: .*FAIL.*contrary to the test, no violation/s,
    );
  });

  it("fails with options that replay the violation under the same bounds", async () => {
    const failure = expect(racy).toHold({ ...few, duration: 500 });
    const { message } = await failure.then(
      () => new Error("passed"),
      (error: Error) => error,
    );
    expect(message).toMatch(/^expected shop to hold: it violates "never oversold" in run \d+\n/);
    const [, replay] = /\n +toHold\(\{ replay: "(.*)", duration: 500 \}\)$/.exec(message)!;
    await expect(racy).toViolate("never oversold", { replay: replay!, duration: 500 });
  });

  it.each([
    ["vacuous", world((w) => w.host("a", () => {})), {}, "the search is vacuous: nothing happened"],
    ["invalid", world((w) => w.host("a b", () => {})), {}, "it cannot be simulated: "],
    ["stopped", atomic, { signal: AbortSignal.abort() }, "unknown, since an interrupt"],
    ["ended by an uncaught error", throwing, {}, "it has an uncaught error in run 1: a throws"],
  ])("fails with and without not if the search is %s", async (_, subject, more, text) => {
    const options = { runs: 3, ...more };
    await expect(expect(subject).toHold(options)).rejects.toThrow(text);
    await expect(expect(subject).not.toHold(options)).rejects.toThrow(text);
    await expect(expect(subject).toViolate(options)).rejects.toThrow(text);
    await expect(expect(subject).not.toViolate(options)).rejects.toThrow(text);
  });

  it("prints accepted warnings when it passes", async () => {
    const waiting = world((w) => {
      w.host("a", (host) => host.sleep(1));
      w.host("b", () => new Promise(() => {}));
    });
    const write = vi.spyOn(process.stderr, "write").mockReturnValue(true);
    try {
      await expect(waiting).toHold({ runs: 2, accepts: ["unfinished-host"] });
      expect(write.mock.calls.join("")).toContain("worlds: warning: the function of b ");
    } finally {
      write.mockRestore();
    }
  });
});

describe("toViolate on a world", () => {
  it("passes for the violated property, and checks no other", async () => {
    await expect(racy).toViolate(few);
    await expect(racy).toViolate("never oversold", few);
    await expect(racy).not.toViolate("stock is not negative", few);
  });

  it("accepts an uncaught error only by its name", async () => {
    await expect(expect(throwing).toViolate("fine")).rejects.toThrow("TypeError: a typo");
    await expect(throwing).toViolate("no uncaught error");
  });

  it("refuses what only a model has", async () => {
    const untyped = expect(racy) as unknown as Record<string, (...words: unknown[]) => unknown>;
    await expect(untyped["toViolate"]!({ within: 3 })).rejects.toThrow(/^within: /);
    await expect(untyped["toReach"]!("sells")).rejects.toThrow("for a world use toHold");
    await expect(expect(atomic).toViolate("sells", few)).rejects.toThrow("is a witness");
  });
});
