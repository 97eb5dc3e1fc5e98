import { expect, it } from "vitest";
import { messagesBehind } from "../../../checks/harness/maelstrom/evidence.ts";
import { MessageJournal } from "../../../checks/harness/maelstrom/journal.ts";
import type { RecordedCall, Request } from "../../../checks/harness/run/recorder.ts";
import { newFolder } from "./programs.ts";

type Sent = readonly [at: number, from: string, to: string, body: object, lost?: "lost"];

const callOf = (client: string, node: string, request: Request, at: number): RecordedCall => ({
  client,
  node,
  request,
  completion: { outcome: "ok", answer: null },
  isFinal: false,
  start: at,
  end: at + 2,
  invokedAt: at,
  completedAt: at + 2,
});

/** A write to n0 that a later read on n1 misses. */
const CONFLICT = [
  callOf("c1", "n0", { do: "put", key: 7, value: 42 }, 10),
  callOf("c2", "n1", { do: "get", key: 7 }, 500),
];
const CALLS: readonly Sent[] = [
  [10, "c1", "n0", { type: "write", key: 7, value: 42 }],
  [12, "n0", "c1", { type: "write_ok" }],
  [500, "c2", "n1", { type: "read", key: 7 }],
  [502, "n1", "c2", { type: "read_ok", value: 1 }],
];

const explain = async (others: readonly Sent[]) => {
  const folder = newFolder();
  const journal = new MessageJournal(folder);
  for (const [sentAt, from, to, body, lost] of [...others, ...CALLS]) {
    const line = JSON.stringify({ src: from, dest: to, body });
    journal.add({ from, to, line, sentAt }, lost ? null : sentAt);
  }
  journal.close();
  const { messages, omitted } = await messagesBehind(folder, CONFLICT);
  return { types: messages.map(({ body }) => body.type as string), messages, omitted };
};

it("picks the calls' own messages and the lost one that had the value, but no others", async () => {
  const { types, omitted } = await explain([
    [5, "n0", "n1", { type: "earlier", key: 7, value: 42 }],
    [20, "c1", "n0", { type: "next-call", key: 7, value: 42 }],
    [30, "n0", "n1", { type: "other-value", key: 7, value: 43, msg_id: 42 }],
    [40, "n0", "n1", { type: "replicate", state: { 7: 42 } }, "lost"],
    [50, "n0", "n2", { type: "copy", key: 7, value: 42, msg_id: 3 }],
    [51, "n2", "n0", { type: "other-reply", in_reply_to: 2 }],
    [52, "n2", "n0", { type: "copy_ok", in_reply_to: 3 }],
    [501, "n1", "lin-kv", { type: "lookup" }],
    [501, "n2", "n3", { type: "elsewhere" }],
    [600, "n0", "n1", { type: "later", key: 7, value: 42 }],
  ]);
  expect(types.join(" ")).toBe("write write_ok replicate copy copy_ok read lookup read_ok");
  expect(omitted).toBe(4);
});

it("keeps few of many retries, and the most relevant of many links", async () => {
  const body = { type: "gossip", pairs: [[7, 42]] };
  const { types, omitted } = await explain([
    ...Array.from({ length: 200 }, (_, at): Sent => [20 + at, `n${at + 2}`, "n999", body]),
    ...Array.from({ length: 200 }, (_, at): Sent => [
      250 + at,
      "n0",
      "n1",
      { ...body, type: "retry" },
      "lost",
    ]),
  ]);
  expect([types.length, omitted]).toEqual([60, 344]);
  expect(types.filter((type) => type !== "gossip").join(" ")).toBe(
    "write write_ok retry read read_ok",
  );
});

it("prefers the write of the value under another key to the node's other writes", async () => {
  const { messages } = await explain([
    [10.1, "n0", "lin-kv", { type: "write", key: "c2", value: 0, msg_id: 1 }],
    [10.2, "lin-kv", "n0", { type: "write_ok", in_reply_to: 1 }],
    [10.3, "n0", "lin-kv", { type: "write", key: "l7", value: [1, 42], msg_id: 2 }],
    [10.4, "lin-kv", "n0", { type: "write_ok", in_reply_to: 2 }],
    [10.5, "n0", "lin-kv", { type: "write", key: "c3", value: 0, msg_id: 3 }],
  ]);
  expect(messages.map(({ sentAt }) => sentAt)).toEqual([10, 10.3, 10.4, 12, 500, 502]);
});
