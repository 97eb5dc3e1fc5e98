/** Tests what the operations of Jepsen's and Maelstrom's workloads mean, in all their formats. */
import { describe, expect, it } from "vitest";
import { readHistory } from "../../../checks/histories/formats/read-history.ts";
import { edn, jsonLines, log, type Op, operationsIn, table, timeline, verdictOf } from "./read.ts";

const lost = (f: string, value: string, error: string): Op => [f, value, value, "fail", error];
const send = (offset: number, value: number): Op => [
  "send",
  `[[:send "k" ${value}]]`,
  `[[:send "k" [${offset} ${value}]]]`,
];
const poll = (messages: string): Op => ["poll", "[[:poll]]", `[[:poll {"k" [${messages}]}]]`];
const sent = [send(0, 10), send(1, 11), send(2, 12)];
const assign: Op = ["assign", '["k"]'];
const transfer: Op = ["transfer", "{:from 0, :to 1, :amount 2}"];
const balances: Op = ["read", "nil", "{0 5, 1 5}"];

const RUNS: readonly (readonly [title: string, object: string, verdict: string, ...Op[]])[] = [
  [
    "a server that never compared",
    "store",
    "yes",
    ["write", "[0 1]"],
    lost("cas", "[0 [1 2]]", '[:temporarily-unavailable "key not found"]'),
  ],
  [
    "a node that is not found",
    "register",
    "yes",
    ["write", "1"],
    lost("cas", "[1 2]", ":node-not-found"),
  ],
  ["an unknown error", "register", "yes", ["write", "1"], lost("cas", "[1 2]", '"no idea"')],
  [
    "a false mismatch",
    "register",
    "no",
    ["write", "1"],
    lost("cas", "[1 2]", '[:precondition-failed "had 3"]'),
  ],
  [
    "a true mismatch",
    "register",
    "yes",
    ["write", "3"],
    lost("cas", "[1 2]", ":precondition-failed"),
  ],
  ["a key that went missing", "register", "no", ["write", "1"], lost("cas", "[1 2]", ":not-found")],
  [
    "a swap of a missing key",
    "register",
    "yes",
    lost("cas", "[nil 2]", ":not-found"),
    ["write", "1"],
  ],
  [
    "an error in place of the value",
    "register",
    "yes",
    ["write", "1"],
    ["cas", "[1 2]", ":timed-out", "fail"],
  ],
  ["only failures", "register", "vacuous", lost("write", "1", ":refused")],
  [
    "a stale string",
    "register",
    "no",
    ["write", '"value one"'],
    ["write", '"value two"'],
    ["read", "nil", '"value one"'],
  ],
  [
    "a string that is no EDN",
    "register",
    "yes",
    ["write", '"1st [try"'],
    ["read", "nil", '"1st [try"'],
  ],
  [
    "a call after an unknown outcome",
    "register",
    "yes",
    ["write", "1", "1", "info"],
    ["read", "nil", "1"],
  ],
  [
    "an argument in the completion",
    "register",
    "yes",
    ["write", "nil", "3"],
    ["cas", "nil", "[3 4]"],
    ["read", "nil", "4"],
  ],
  [
    "another argument in the completion",
    "register",
    "yes",
    ["write", "1", "3"],
    ["read", "nil", "3"],
  ],
  [
    "an acknowledgement in the completion",
    "register",
    "yes",
    ["write", '"a"', '"OK"'],
    ["read", "nil", '"a"'],
  ],
  [
    "an element in the completion",
    "queue",
    "yes",
    ["enqueue", "nil", "3"],
    ["dequeue", "nil", "3"],
  ],
  [
    "a reply to a swap",
    "register",
    "yes",
    ["write", "1"],
    ["cas", "[1 2]", "{:old 1}"],
    ["read", "nil", "2"],
  ],
  [
    "a swap that returns false",
    "register",
    "no",
    ["write", "1"],
    ["cas", "[1 2]", "false"],
    ["read", "nil", "2"],
  ],
  [
    "a completion without its key",
    "store",
    "yes",
    ["write", "[7 1]"],
    ["cas", "[7 [1 2]]", "[1 2]"],
  ],
  ["an increment after a swap of nil", "register", "yes", ["cas", "[nil 1]"], ["incr", "1", "2"]],
  ["two locks", "lock", "yes", ["acquire", "[0 nil]"], ["acquire", "[1 nil]"]],
  ["one lock with a key", "lock", "no", ["acquire", "[0 nil]"], ["acquire", "[0 nil]"]],
  [
    "two queues",
    "queue",
    "yes",
    ["enqueue", "[0 1]"],
    ["enqueue", "[1 2]"],
    ["dequeue", "[1 nil]", "[1 2]"],
  ],
  [
    "two counters",
    "counter",
    "yes",
    ["add", "[0 1]"],
    ["add", "[1 2]"],
    ["read", "[1 nil]", "[1 2]"],
  ],
  ["get and put with keys", "store", "yes", ["put", '["a" 1]'], ["get", '["a" nil]', '["a" 1]']],
  [
    "a value after its deletion",
    "store",
    "no",
    ["write", "[0 1]"],
    ["delete", "[0 nil]"],
    ["read", "[0 nil]", "[0 1]"],
  ],
  ["increments", "register", "yes", ["incr", "nil", "1"], ["incr", "2", "3"]],
  ["a lost increment", "register", "no", ["incr", "nil", "1"], ["incr", "nil", "1"]],
  ["a set", "set", "yes", ["add", "1"], ["add", "2"], ["read", "nil", "#{2 1}"]],
  ["a lost broadcast", "set", "no", ["broadcast", "1"], ["broadcast", "2"], ["read", "nil", "[2]"]],
  ["pairs that are no keys", "set", "no", ["add", "[0 1]"], ["read", "[0 nil]", "[1]"]],
  ["a bank", "bank", "yes", balances, transfer, ["read", "nil", "{0 3, 1 7}"]],
  ["a bank that loses money", "bank", "no", balances, transfer, ["read", "nil", "{0 3, 1 5}"]],
  ["a bank without transfers", "bank", "yes", balances],
  ["an echo", "echo", "yes", ["echo", '"echo"', '{:type "echo_ok", :echo "echo"}']],
  ["a wrong echo", "echo", "no", ["echo", '"a"', '{:type "echo_ok", :echo "b"}']],
  ["an id twice", "ids", "no", ["generate", "nil", "7"], ["generate", "nil", "7"]],
  [
    "registers",
    "multi-register",
    "yes",
    ["txn", "[[:write :x 1] [:w :y 2]]"],
    ["txn", "[[:read :y nil]]", "[[:read :y 2]]"],
  ],
  [
    "registers with keys",
    "multi-register",
    "no",
    ["txn", "[0 [[:w :x 1]]]"],
    ["txn", "[1 [[:r :x nil]]]", "[1 [[:r :x 1]]]"],
  ],
  [
    "a log",
    "log",
    "yes",
    assign,
    ...sent,
    poll("[0 10]"),
    poll("[1 11] [2 12]"),
    assign,
    poll("[1 11]"),
  ],
  [
    "a poll that skips",
    "log",
    "no",
    ...sent,
    poll("[1 11]"),
    assign,
    poll("[0 10]"),
    poll("[2 12]"),
  ],
  [
    "a message before the first poll that nobody polls",
    "log",
    "no",
    ...sent,
    poll("[1 11] [2 12]"),
  ],
  ["a poll that goes back", "log", "no", ...sent, poll("[0 10] [1 11]"), poll("[1 11]")],
  [
    "a poll after one that timed out",
    "log",
    "yes",
    ...sent,
    poll("[0 10] [1 11]"),
    ["poll", "[[:poll]]", "[[:poll]]", "info"],
    poll("[1 11]"),
  ],
];

it.for(RUNS)("%s (%s) has the verdict %s in every format", async ([, object, verdict, ...ops]) => {
  for (const text of [edn, table, log, timeline].map((format) => format(...ops)))
    expect([readHistory(text).object, await verdictOf(text)], text).toEqual([object, verdict]);
});

describe("a failed compare-and-set", () => {
  const verdicts = (error: string) =>
    Promise.all(
      (["observed", "skipped"] as const).map((failedCas) =>
        verdictOf(edn(["write", "1"], lost("cas", "[1 2]", error)), { failedCas }),
      ),
    );

  it("follows the option, unless the server never compared", async () => {
    expect(await verdicts(":precondition-failed")).toEqual(["no", "yes"]);
    expect(await verdicts(":wrong-version")).toEqual(["no", "yes"]);
    expect(await verdicts(":no-leader")).toEqual(["yes", "yes"]);
  });

  it("did not happen in the native format", () => {
    const text = jsonLines(
      { client: "a", do: "compare-and-set", from: null, to: 1 },
      { client: "a", outcome: "failed" },
    );
    expect(readHistory(text, { failedCas: "observed" })).toMatchObject({
      operations: [],
      skipped: 0,
      ignored: { "failed call": 1 },
    });
  });
});

it("a read of nil among the steps of a transaction is ambiguous", async () => {
  const text = edn(["txn", "[[:w :x 1]]"], ["txn", "[[:r :x nil] [:w :y 1]]"]);
  expect([readHistory(text).skipped, await verdictOf(text)]).toEqual([1, "yes"]);
  expect(await verdictOf(text, { readsOfNil: "observed" })).toBe("no");
});

it("whatever is left out is counted", () => {
  const events = ":nemesis :info :start nil\n:nemesis :info :start :done\n5 :info :partition nil\n";
  expect(readHistory(log(lost("write", "1", ":refused"), assign) + events).ignored).toEqual({
    "failed call": 1,
    "assign call": 1,
    "nemesis event": 2,
    "other line": 2,
    "unpaired outcome": 1,
  });
});

it("a final read and its node are marked", () => {
  const marked = [{ node: "n1", isFinal: true }];
  expect(operationsIn('{:process 0 :type :invoke :f :read :final? true :node "n1"}')).toMatchObject(
    marked,
  );
  expect(operationsIn(jsonLines({ client: 0, do: "read", final: true, node: "n1" }))).toMatchObject(
    marked,
  );
});

it("a timeline has keys in its tooltips, and may end with a call in progress", () => {
  const title = "Op:\n{:process 0\n :f :put\n :key &quot;k&quot;\n :value a b}";
  const box = `<div class="op invoke" style="top:0;height:16" title="${title}">0 put a b<br /></div>`;
  expect(operationsIn(box)).toMatchObject([{ key: "k", call: { value: "a b" }, end: null }]);
});

it("an object of the user's own gets calls of any name, with all their fields", () => {
  const object = { initial: null, apply: () => null };
  const native = jsonLines({ client: 0, do: "pushAll", someItems: [1], time: 3 });
  expect(operationsIn(native, { object })[0]!.call).toEqual({ do: "pushAll", someItems: [1] });
  expect(operationsIn(edn(["swap", "1", "2"]), { object })).toMatchObject([
    { call: { do: "swap", value: 1 }, answer: 2 },
  ]);
  for (const name of ["add", "delete", "get"])
    expect(operationsIn(edn([name, "1", "true"]), { object })).toMatchObject([
      { call: { do: name, value: 1 }, answer: true },
    ]);
});

it.each([table, timeline])("%o keeps strings without quotes apart", async (format) => {
  const words = format === table ? ["value one", "value two"] : [";a", ";b"];
  const writes = words.map((word): Op => ["write", word]);
  expect(await verdictOf(format(...writes, ["read", "nil", words[0]!]))).toBe("no");
});

it.each([
  [edn(["acquire", ":a"]), "1: the value of acquire is ignored"],
  [edn(["add", "1", "5"]), "2: a completion has another value than its invocation, and is not"],
  [`[${jsonLines({ client: 0, do: "read" })}`, "2: the file ends inside an array"],
])("warns of what it cannot check: %#", (text, warning) => {
  expect(readHistory(text).warnings).toEqual([expect.stringContaining(warning)]);
});

it("skips no write of a transaction for a read of nil in its response", async () => {
  const text = edn(["txn", "[[:w :x 1] [:w :y 2]]", "[[:w :x 1] [:r :y nil]]"]);
  await expect(verdictOf(text)).rejects.toThrow("txn returned other steps");
});

const page = timeline(["write", "1"], ["read", "nil", "2"]);

it.each([
  [
    page.replace("<body>", '<body><div class="truncation-warning">Showing only 2 of 3</div>'),
    "only a part",
  ],
  [page.slice(0, page.lastIndexOf("<div")), "only a part"],
  [page.replace("top:32", "top:"), "3: expected the box of an operation"],
  ["0 :invoke :read nil1 :ok :read 2", "1: expected one operation on a line"],
  [log(), "this log has no calls"],
  [edn(["drain", "nil"]), "actual drain, which is not supported"],
  [
    edn(["txn", "[[:send 1 2] [:poll]]"]),
    "1: transactions of several sends or polls are not supported",
  ],
  [
    edn(["txn", "[[:append 1 2]]"]),
    "1: this is a transaction, which strategos transactions checks",
  ],
  [edn(["read", "[0 nil]", "[1 5]"]), "2: expected a response for the key 0"],
  ["0 :invoke :write 1\n0 :ok :read 1", "2: expected the response to the write of process 0"],
])("what cannot be checked is refused (%#)", (text, message) => {
  expect(() => readHistory(text)).toThrow(message);
});
