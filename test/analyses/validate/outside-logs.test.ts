import { describe, expect, it } from "vitest";
import { put, register, validateNodes, write } from "./logs.ts";

const verdictOf = async (logs: Record<string, readonly object[]>) =>
  (await validateNodes(register, logs)).verdict;

describe("a discarded message", () => {
  const discarded = (value: number) => put(value, { discarded: true, state: { value: 0 } });

  it("changes nothing, but must have been sent", async () => {
    expect(await verdictOf({ writer: [write], store: [discarded(1)] })).toBe("explained");
    expect(await verdictOf({ writer: [write], store: [discarded(2)] })).toBe("not-explained");
  });

  it("cannot be a request", async () => {
    const logs = { writer: [{ ...write, discarded: true }] };
    await expect(verdictOf(logs)).rejects.toThrow("writer:1: discarded: Write is not a message");
  });
});

describe("an initial state in the log", () => {
  const initial = { initial: { sent: 40 }, state: { sent: 40 } };

  it("is where the node's run begins", async () => {
    expect(await verdictOf({ writer: [initial, write], store: [put(41)] })).toBe("explained");
  });

  it("cannot follow an event", async () => {
    await expect(verdictOf({ writer: [write, initial] })).rejects.toThrow(
      "writer:2: initial must precede the first event",
    );
  });
});

it("an ordered mapping refuses several files, whose lines have no common order", async () => {
  const logs = { writer: [write], store: [put(1)] };
  await expect(validateNodes(register, logs, { mapping: { ordered: true } })).rejects.toThrow(
    "expected one log, actual 2",
  );
});
