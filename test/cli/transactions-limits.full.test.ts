/** `transactions` as a process of its own: memory limits and Ctrl-C. */
import { expect, it } from "vitest";
import { simulated } from "../histories/transactions/simulated.ts";
import { type Conditions, strategos, temporaryFolder, write } from "./strategos.ts";

const history = simulated({ writes: "w", store: "serial", transactions: 40_000 });
const lines = Array.from(history, (record) => JSON.stringify(record));
const file = write(temporaryFolder(), "long.jsonl", lines.join("\n"));

it.each<[string, readonly string[], Conditions]>([
  ["memory limit of 1 MiB", ["--max-memory", "1"], {}],
  ["out of memory", [], { freeMemory: 1 }],
  ["interrupted", [], { isInterrupted: true }],
])("a correct history is unknown with the reason: %s", async (reason, flags, conditions) => {
  const { status, out } = await strategos(["transactions", file, ...flags], conditions);
  expect([status, out]).toEqual([3, expect.stringContaining(reason)]);
  expect(out).toMatch(/^INCOMPLETE .*unknown/ms);
});

it("a history that outgrows the heap is unknown, and no crash", async () => {
  const records = Array.from({ length: 400 }, (_, at) => ({
    type: "ok",
    value: Array.from({ length: 1000 }, (_, step) => ["w", `${at}.${step}`, 1]),
  }));
  const large = write(temporaryFolder(), "keys.json", JSON.stringify(records));
  const env = { NODE_OPTIONS: "--max-old-space-size=64" };
  const { status, out } = await strategos(["transactions", large], { env });
  expect([status, out]).toEqual([3, expect.stringContaining("heap")]);
});
