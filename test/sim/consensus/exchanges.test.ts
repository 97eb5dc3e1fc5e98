/** Nodes that answer each other without end. */
import { expect, it } from "vitest";
import { type Change, searchPrimary } from "./primary.ts";

const FAULT_FREE = { replay: "v5; 1" };

/** Beside a correct log, n2 starts an exchange in which `answer` gives each next message. */
const chatting =
  (
    answer: (count: number) => number | null,
    { every = 1e6, to = (from: string) => [from] } = {},
  ): Change =>
  (node, base) => {
    const begin = () => node.send("n3", { count: 0 });
    if (node.id === "n2") setTimeout(() => (begin(), setInterval(begin, every)), 10);
    return {
      async receive(from, message) {
        if (Array.isArray(message)) return base.receive(from, message);
        const count = await node.slow(answer)(message.count);
        if (count !== null) for (const peer of to(from)) node.send(peer, { count });
      },
    };
  };

it("a cycle of two messages violates progress, although commands are committed", async () => {
  const { property, reason } = await searchPrimary(
    chatting((count) => 1 - count),
    {},
    FAULT_FREE,
  );

  expect(property).toBe("progress");
  expect(reason).toMatch(
    /^n2 and n3 answer each other for ever: n. → n.: \{ count: . \}, then n. → n.: \{ count: . \}$/,
  );
});

it("neither a long election timeout nor a timer of 0 ms hides such a cycle", async () => {
  const times = { electionTimeout: 50_000, duration: 1e6, settle: 1e7 };
  const change: Change = (node) => {
    if (node.id === "n2") node.send("n3", "ping");
    return {
      receive: (from, message) => message === "ping" && setTimeout(node.send, 0, from, message),
    };
  };
  const { reason, coverage } = await searchPrimary(change, times, FAULT_FREE);

  expect(reason).toContain("for ever");
  expect(coverage.steps).toBeLessThan(20_000);
});

it("exchanges that pile up are a livelock, although no message recurs", async () => {
  const change = chatting((count) => count + 1, { every: 50 });
  expect((await searchPrimary(change, {}, FAULT_FREE)).reason).toContain("for ever");
});

it("messages that multiply are a livelock", async () => {
  const change = chatting((count) => count + 1, { to: (from) => [from, from] });
  expect((await searchPrimary(change, {}, FAULT_FREE)).reason).toMatch(/^the messages multiply/);
});

it.for<[string, (count: number) => number | null]>([
  ["whose messages differ", (count) => count + 1],
  ["that ends", () => (performance.now() < 800 ? 0 : null)],
])("one long exchange %s is only named", async ([, answer]) => {
  const { verdict, assumptions } = await searchPrimary(chatting(answer), {}, FAULT_FREE);

  expect(verdict).toBe("nothing-found");
  expect(assumptions.join()).toContain("keep answering each other");
});
