import { describe, expect, it } from "vitest";
import type { MessageBody } from "../../../checks/harness/maelstrom/message.ts";
import { Random } from "../../../checks/base/random.ts";
import { WORKLOAD_NAMES, type WorkloadName } from "../../../checks/harness/maelstrom/names.ts";
import {
  MAELSTROM_WORKLOADS,
  MalformedReply,
} from "../../../checks/harness/maelstrom/workloads.ts";
import { Failed, type Request } from "../../../checks/harness/run/recorder.ts";

const nodes = ["n0", "n1", "n2"];
const wireOf = (name: WorkloadName) => MAELSTROM_WORKLOADS[name]({ nodes });

/** The types in a message, as a strictly typed node must declare them. */
const typesOf = (value: unknown): string[] => {
  if (Number.isInteger(value)) return ["int"];
  if (value === null || typeof value !== "object") return [value === null ? "null" : typeof value];
  const parts = Object.values(value).flatMap(typesOf);
  return parts.map((part) => (Array.isArray(value) ? `[${part}]` : `{${part}}`));
};

const GET = { do: "get", key: 1 };
const PUT = { do: "put", key: 1, value: 2 };
const CAS = { do: "compare-and-set", key: 1, from: 2, to: 3 };
const READ = { do: "read" };
const POLL = { do: "poll", offsets: { 1: 0 } };
const LIST = { do: "list-committed-offsets", keys: ["1"] };
const txnOf = (write: string): Request => ({
  do: "txn",
  value: [
    ["r", 1, null],
    [write, 1, 2],
  ],
});
const [APPEND, WRITE] = [txnOf("append"), txnOf("w")];

describe("the requests of a workload", () => {
  const TXN = ["txn txn:[[string]]", "txn txn:[[int]]", "txn txn:[[null]]"];
  const FIELDS: Record<WorkloadName, readonly string[]> = {
    echo: ["echo echo:string"],
    "unique-ids": ["generate"],
    broadcast: ["broadcast message:int", "read"],
    "g-set": ["add element:int", "read"],
    "g-counter": ["add delta:int", "read"],
    "pn-counter": ["add delta:int", "read"],
    "lin-kv": [
      "read key:int",
      "write key:int",
      "write value:int",
      "cas key:int",
      "cas from:int",
      "cas to:int",
    ],
    "txn-list-append": TXN,
    "txn-rw-register": TXN,
    kafka: [
      "send key:string",
      "send msg:int",
      "poll offsets:{int}",
      "commit_offsets offsets:{int}",
      "list_committed_offsets keys:[string]",
    ],
  };

  it.each(WORKLOAD_NAMES)("have exactly the fields and types of the protocol: %s", (name) => {
    const { workload, bodyOf } = wireOf(name);
    const generator = workload.start(new Random(1));
    const requests = Array.from({ length: 200 }, () => {
      const request = generator.next("c1");
      const answer = request.do === "poll" ? { 0: [[0, 1]] } : null;
      generator.observe?.("c1", request, { outcome: "ok", answer });
      return request;
    });
    const fields = requests.map(bodyOf).flatMap(({ type, ...rest }) => {
      const typed = Object.entries(rest).flatMap(([field, value]) =>
        typesOf(value).map((kind) => `${type as string} ${field}:${kind}`),
      );
      return typed.length > 0 ? typed : [type];
    });
    expect(new Set(fields)).toEqual(new Set(FIELDS[name]));
    expect(workload.name).toBe(name);
  });

  it("follow a topology for broadcast", () => {
    expect(MAELSTROM_WORKLOADS.broadcast({ nodes, topology: "line" }).setup).toEqual([
      { type: "topology", topology: { n0: ["n1"], n1: ["n0", "n2"], n2: ["n1"] } },
    ]);
  });

  it("time out after 5 s, and in lin-kv after 1 s or ten latencies", () => {
    const slow = MAELSTROM_WORKLOADS["lin-kv"]({ nodes, latency: 300 });
    expect([wireOf("echo"), wireOf("lin-kv"), slow].map(({ timeout }) => timeout)).toEqual([
      5, 1, 3,
    ]);
  });

  it("must be strictly serializable, unless other levels are given", () => {
    const levels = ["read-committed"] as const;
    expect(wireOf("txn-list-append").workload.check).toEqual({ levels: ["strict-serializable"] });
    expect(MAELSTROM_WORKLOADS["txn-rw-register"]({ nodes, levels }).workload.check).toEqual({
      levels,
    });
  });
});

describe("a reply", () => {
  it.each<[WorkloadName, Request, MessageBody, unknown]>([
    ["echo", { do: "echo", value: "a" }, { type: "echo_ok", echo: "b", extra: 1 }, "b"],
    ["unique-ids", { do: "generate" }, { type: "generate_ok", id: ["n0", 1] }, ["n0", 1]],
    ["broadcast", READ, { type: "read_ok", messages: [2, 1] }, [2, 1]],
    ["broadcast", READ, { type: "read_ok", messages: null }, []],
    ["g-set", READ, { type: "read_ok", value: [1] }, [1]],
    ["pn-counter", READ, { type: "read_ok", value: -1 }, -1],
    ["lin-kv", GET, { type: "read_ok", value: 0 }, 0],
    ["lin-kv", GET, { type: "error", code: 20 }, null],
    ["lin-kv", CAS, { type: "cas_ok" }, true],
    ["lin-kv", CAS, { type: "error", code: 20 }, "absent"],
    ["lin-kv", CAS, { type: "error", code: 22 }, "mismatch"],
    [
      "txn-list-append",
      APPEND,
      { type: "txn_ok", txn: APPEND["value"]! },
      [
        ["r", 1, []],
        ["append", 1, 2],
      ],
    ],
    ["txn-rw-register", WRITE, { type: "txn_ok", txn: WRITE["value"]! }, WRITE["value"]],
    ["kafka", { do: "send", key: "1", value: 1 }, { type: "send_ok", offset: 0 }, 0],
    ["kafka", POLL, { type: "poll_ok", msgs: { 1: [[0, 9]], 2: null } }, { 1: [[0, 9]], 2: [] }],
    ["kafka", POLL, { type: "poll_ok", msgs: null }, {}],
    ["kafka", LIST, { type: "list_committed_offsets_ok", offsets: { 1: 0 } }, { 1: 0 }],
  ])("of %s to %j is understood: %j", (name, request, reply, answer) => {
    expect(wireOf(name).answerOf(request, reply)).toEqual(answer);
  });

  it.each<[WorkloadName, Request, MessageBody, string]>([
    [
      "lin-kv",
      PUT,
      { type: "write" },
      '"type" of the reply to write is "write": expected "write_ok" or "error"',
    ],
    ["lin-kv", GET, { type: "read_ok" }, '"value" of read_ok is missing: expected a value'],
    ["lin-kv", GET, { type: "error", code: "20" }, '"code" of error is "20": expected an integer'],
    ["broadcast", READ, { type: "read_ok", value: [] }, '"messages" of read_ok is missing'],
    ["g-set", READ, { type: "read_ok", value: {} }, "expected a list"],
    ["g-counter", READ, { type: "read_ok", value: 1.5 }, "expected an integer"],
    ["kafka", POLL, { type: "poll_ok", msgs: [] }, "expected an object"],
    ["kafka", POLL, { type: "poll_ok", msgs: { 1: [9] } }, "a list of [offset, message]"],
    ["kafka", LIST, { type: "list_committed_offsets_ok", offsets: { 1: null } }, "an integer"],
  ])("of %s to %j is malformed: %j", (name, request, reply, message) => {
    const answer = () => wireOf(name).answerOf(request, reply);
    expect(answer).toThrow(MalformedReply);
    expect(answer).toThrow(message);
  });

  it.each([
    '[["r", 1, 1]]',
    '[["w", 1, 2], ["r", 1, 1]]',
    '[["r", "1", 1], ["w", 1, 2]]',
    '[["r", 1, 1], ["w", 1, 3]]',
    '[["r", 1, [1]], ["w", 1, 2]]',
    '[["r", 1], ["w", 1, 2]]',
  ])("must be of the transaction that was asked for, unlike %s", (txn) => {
    const reply = { type: "txn_ok", txn: JSON.parse(txn) };
    expect(() => wireOf("txn-rw-register").answerOf(WRITE, reply)).toThrow(MalformedReply);
  });

  it("is a definite failure only for the error codes that promise it", () => {
    const errorOf = (code: number): unknown => {
      try {
        return wireOf("lin-kv").answerOf(PUT, { type: "error", code, text: "why" });
      } catch (error) {
        return error;
      }
    };
    const codes = Array.from({ length: 1002 }, (_, code) => code);
    expect(codes.filter((code) => errorOf(code) instanceof Failed)).toEqual([
      1, 10, 11, 12, 14, 20, 21, 22, 30,
    ]);
    expect([11, 13, 1000].map(errorOf).map(String)).toEqual([
      "Failed: temporarily-unavailable (11): why",
      "Error: crash (13): why",
      "Error: error (1000): why",
    ]);
  });
});
