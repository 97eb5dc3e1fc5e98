/** Tests that every supported history file format parses to the same operations. */
import { describe, expect, it } from "vitest";
import { readHistory } from "../../../checks/histories/formats/read-history.ts";
import { operationsIn } from "./read.ts";

/** One write, a read that overlaps it, and a compare-and-set that fails. */
const own = [
  '{"client": "0", "do": "write", "value": 3}',
  '{"client": "1", "do": "read"}',
  '{"client": "0", "answer": null}',
  '{"client": "1", "answer": 3}',
  '{"client": "0", "do": "compare-and-set", "from": 1, "to": 2}',
  '{"client": "0", "outcome": "failed"}',
];

const edn = [
  "{:process 0, :type :invoke, :f :write, :value 3}",
  "{:process 1, :type :invoke, :f :read, :value nil}",
  "{:process 0, :type :ok, :f :write, :value 3}",
  "{:process 1, :type :ok, :f :read, :value 3}",
  "{:process 0, :type :invoke, :f :cas, :value [1 2]}",
  "{:process 0, :type :fail, :f :cas, :value [1 2]}",
];

/** The example history, in the format of a Jepsen log. */
const log = edn.map((map) => {
  const [, process, type, f, value] =
    /:process (\d), :type (\S+), :f (\S+), :value (.*)\}/.exec(map) ?? [];
  return `INFO  jepsen.util - ${process}\t${type}\t${f}\t${value}`;
});

const json = edn.map((map) =>
  map
    .replaceAll(/:(process|type|f|value) /g, '"$1": ')
    .replaceAll(/: :(\w+)/g, ': "$1"')
    .replace("nil", "null")
    .replace("[1 2]", "[1, 2]"),
);

const timeline = [
  '<div class="ops">',
  '<div class="op ok" style="width:100;left:0;top:0;height:32" title="5 ms">0 :write 3</div>',
  '<div class="op ok" style="width:100;left:106;top:16;height:32" title="1 ms">1 :read 3</div>',
  '<div class="op fail" style="width:100;left:0;top:64;height:16" title="1 ms">0 :cas [1 2]</div>',
];

const write = { client: "0", key: null, call: { do: "write", value: 3 }, answer: null };
const read = { client: "1", key: null, call: { do: "read" }, answer: 3 };
const failed = {
  client: "0",
  key: null,
  call: { do: "compare-and-set", from: 1, to: 2 },
  answer: false,
};

describe("the same history", () => {
  it.each([
    ["in the native format", own],
    ["in JSON with Jepsen's names", json],
    ["in a JSON array", ["[", json.join(",\n"), "]"]],
    ["in EDN", edn],
    [
      "in an EDN list, with comments and tags",
      ["; begins", "(", ...edn.map((map) => `#op${map}`), ")"],
    ],
    ["in capital letters", edn.map((map) => map.toUpperCase().replace("NIL", "nil"))],
    ["in a timeline", timeline],
  ])("is parsed %s", (_, lines) => {
    for (const end of ["\n", "\r\n", "\r"]) {
      const operations = operationsIn(lines.join(end));
      expect(operations).toMatchObject([write, read]);
      expect(operations.map(({ start, end: ended }) => [start, ended])).toEqual([
        [0, 2],
        [1, 3],
      ]);
    }
  });

  it("keeps a failed compare-and-set by default only in a Jepsen log", () => {
    expect(operationsIn(["started", ...log, "ended"].join("\n"))).toMatchObject([
      { ...write, line: 2 },
      { ...read, line: 3 },
      { ...failed, line: 6 },
    ]);
    expect(operationsIn(log.join("\n"), { failedCas: "skipped" })).toMatchObject([write, read]);
    expect(operationsIn(edn.join("\n"), { failedCas: "observed" })).toMatchObject([
      write,
      read,
      failed,
    ]);
  });
});

describe("a read of nil", () => {
  const event = (type: string, f: string, value: string): string =>
    `{:process 0, :type ${type}, :f ${f}, :value ${value}}`;
  const nothing = [event(":invoke", ":read", "nil"), event(":ok", ":read", "nil")];

  it("is skipped by default in a Jepsen history file", () => {
    const written = [event(":invoke", ":write", "1"), event(":ok", ":write", "1"), ...nothing];
    expect(operationsIn(written.join("\n"))).toMatchObject([{ call: { do: "write" } }]);
    const all = operationsIn(written.join("\n"), { readsOfNil: "observed" });
    expect(all).toMatchObject([{ call: { do: "write" } }, { call: { do: "read" }, answer: null }]);
  });

  it("is kept in the native JSON format", () => {
    const lines = ['{"client": "ann", "do": "read"}', '{"client": "ann", "answer": null}'];
    expect(operationsIn(lines.join("\n"), { failedCas: "skipped" })).toMatchObject([
      { answer: null },
    ]);
  });
});

describe("the order of events", () => {
  const indexed = edn.map((map, index) => map.replace("{", `{:index ${index}, :time 7, `));

  it("follows their indices if these are distinct", () => {
    const joined = [...indexed.slice(3), ...indexed.slice(0, 3)];
    expect(operationsIn(joined.join("\n"))).toMatchObject([
      { ...write, start: 0, end: 2, line: 4 },
      { ...read, start: 1, end: 3, line: 5 },
    ]);
  });

  it("follows the lines if an index is duplicated", () => {
    const twice = [...indexed, ...indexed].join("\n");
    expect(operationsIn(twice).map(({ line }) => line)).toEqual([1, 2, 7, 8]);
  });
});

describe("a pending operation", () => {
  it("never completes, and its client may invoke again", () => {
    const lines = [own[0]!, '{"client": "0", "outcome": "unknown"}', own[0]!, own[1]!];
    const operations = operationsIn(lines.join("\n"));
    expect(operations.map(({ answer, end }) => [answer, end])).toEqual([
      [undefined, null],
      [undefined, null],
      [undefined, null],
    ]);
  });

  it("is not created for nemesis events", () => {
    const nemesis = "{:process :nemesis, :type :info, :f :partition, :value nil}";
    expect(operationsIn(`[${nemesis} ${nemesis}]`)).toEqual([]);
    const invoked = nemesis.replace(":info", ":invoke");
    expect(operationsIn([invoked, ...edn.slice(0, 4), nemesis].join("\n"))).toHaveLength(2);
  });
});

describe("keys", () => {
  it("are read from a key field, or from Jepsen's [key value] tuples", () => {
    const put = { key: "7", call: { do: "put", value: 1 } };
    const get = { key: "7", call: { do: "get" }, answer: 1 };
    const event = (type: string, f: string, rest: string): string =>
      `{:process 0, :type :${type}, :f :${f}, ${rest}}`;
    const independent = [
      event("invoke", "write", ":value [7 1]"),
      event("ok", "write", ":value [7 1]"),
      event("invoke", "read", ":value [7 nil]"),
      event("ok", "read", ":value [7 1]"),
    ];
    const beside = [
      event("invoke", "put", ':key "7", :value 1'),
      event("ok", "put", ':key "7", :value 1'),
      event("invoke", "get", ':key "7", :value nil'),
      event("ok", "get", ':key "7", :value 1'),
    ];
    for (const lines of [independent, beside])
      expect(operationsIn(lines.join("\n"))).toMatchObject([put, get]);
    // Even without a read, a compare-and-set of `[KEY [FROM TO]]` reveals that values have keys.
    const set = [
      event("invoke", "cas", ":value [7 [1 2]]"),
      event("ok", "cas", ":value [7 [1 2]]"),
    ];
    expect(operationsIn([...independent.slice(0, 2), ...set].join("\n"))).toMatchObject([
      put,
      { key: "7", call: { do: "compare-and-set", from: 1, to: 2 }, answer: true },
    ]);
  });
});

describe("values", () => {
  it("stay distinct beyond the range of safe integers", () => {
    const valueIn = (value: string): unknown =>
      operationsIn(`{"client": 1, "do": "write", "value": ${value}}`)[0]?.call["value"];
    expect(valueIn("9007199254740993")).toBe("9007199254740993");
    expect(valueIn("[9007199254740992, -12345678901234567890]")).toEqual([
      "9007199254740992",
      "-12345678901234567890",
    ]);
    expect(valueIn("0.1250000000000000000000")).toBe(0.125);
    expect(valueIn('"x 12345678901234567890 {"')).toBe("x 12345678901234567890 {");
  });
});

describe("the inferred object type", () => {
  it.each([
    ["register", ["read", "write"]],
    ["store", ["get", "append"]],
    ["queue", ["enqueue", "dequeue"]],
    ["lock", ["acquire", "release"]],
    ["counter", ["read", "add"]],
  ])("is %s for the operations %j", (object, calls) => {
    const lines = calls.map((name, client) => JSON.stringify({ client, do: name }));
    expect(readHistory(lines.join("\n")).object).toBe(object);
  });

  it("is store for an unknown operation with a key, otherwise register", () => {
    expect(readHistory('{"client": 1, "do": "set", "key": "x"}').object).toBe("store");
    expect(readHistory('{"client": 1, "do": "set"}').object).toBe("register");
  });
});

describe("a malformed history is rejected with the line number and the expected input", () => {
  it.each([
    ["", "1: expected a history of calls: Jepsen's EDN, log or timeline, or JSON; actual nothing"],
    ["name,value\n1,2", "actual name,value 1,2"],
    ["<html></html>", "1: expected a history of calls"],
    ['\n{"client": 1, "do": "read"', "2: this object is never closed"],
    ['{"client": 1, "do": "read",}', '1: not JSON: {"client": 1, "do": "read",}'],
    [
      '{"client": 1}',
      '1: expected do, answer, or outcome (failed or unknown) beside client; actual {"',
    ],
    ['{"process": 1}', "1: expected process, type (invoke, ok, fail or info), f and value"],
    [
      '{"clientId": 4, "op": "PUT"}',
      '1: expected {"client": "ann", "do": "write", "value": 1}, then ' +
        '{"client": "ann", "answer": null}, or a history of Jepsen; ' +
        'actual {"clientId":4,"op":"PUT"}',
    ],
    [`${own[0]}\n{"cleint": "0", "answer": null}`, "2: expected do, answer, or outcome"],
    ['{"client": 4, "Result": "ok"}', 'beside client; actual {"client":4,"Result":"ok"}'],
    ["{:process 1", "1:1: { is never closed"],
    ["[3 {:a 1}]", "1: expected a map, actual 3"],
    [
      `${own[0]}\n${own[0]}`,
      "2: client 0 calls again, but its write of line 1 has no outcome: " +
        'if it is unknown, record that first ("outcome": "unknown"; for Jepsen, type info)',
    ],
    [own[2]!, "1: client 0 has a response without an invocation"],
    [edn[0]!.replace(":write", ":scan"), "1: expected one of the calls read, write, cas"],
    [`[\n${edn[0]}\n${edn[1]!.replace(":read", ":scan")}]`, "3: expected one of the calls read"],
    [edn[4]!.replace("[1 2]", "5"), "1: expected [FROM, TO] of a compare-and-set; actual 5"],
    ['0 :invoke :write "abc', "1: this string is never closed"],
  ])("%j", (text, message) => {
    expect(() => operationsIn(text)).toThrow(message);
  });
});

describe("a history in EDN", () => {
  const read = "{:process 1, :type :ok, :f :read, :value 7}";
  const call = "{:process 1, :type :invoke, :f :read, :value nil}";

  it.each([
    ["; 3 :info :read timed out"],
    ['{:process 2, :type :info, :f :kill, :error "0 :info :write timed out"}'],
  ])("is not mistaken for a log because of a string or comment: %s", (line) => {
    expect(operationsIn([line, call, read].join("\n"))).toMatchObject([{ answer: 7 }]);
  });
});

it("keys that differ by a space are distinct, and counters may have keys", () => {
  const add = (key: string) => [
    JSON.stringify({ client: "a", do: "add", key, amount: 1 }),
    '{"client": "a", "answer": null}',
  ];
  const history = [...add("x"), ...add("x "), '{"client": "a", "do": "read", "key": "x"}'];
  const operations = operationsIn(history.join("\n"));
  expect(operations.map(({ key, call }) => [key, call.do])).toEqual([
    ["x", "add"],
    ["x ", "add"],
    ["x", "read"],
  ]);
});
