/** Tests the order of events, where it is not that of the lines. */
import { describe, expect, it } from "vitest";
import { parseTime } from "../../../checks/histories/formats/order.ts";
import { readEvents } from "../../../checks/histories/formats/read-events.ts";
import { readHistory } from "../../../checks/histories/formats/read-history.ts";
import { jsonLines, verdictOf } from "./read.ts";

describe.each([
  ["numbers", (time: number) => time],
  ["nanoseconds since 1970", (time: number) => String(1_700_000_000_000_000_000n + BigInt(time))],
  ["dates", (time: number) => `2026-01-02T03:04:05.0000${time}Z`],
])("times that are %s", (_, written) => {
  const call = (client: string, rest: object, answer: unknown, start: number, end: number) => [
    { client, ...rest, time: written(start) },
    { client, answer, time: written(end) },
  ];
  const read = call("ann", { do: "read" }, 1, 30, 40);
  const write = call("bob", { do: "write", value: 1 }, null, 10, 20);

  it("order the concatenated logs of clients, with a warning", async () => {
    const text = jsonLines(...read, ...write);
    expect(await verdictOf(text)).toBe("yes");
    expect(readHistory(text).warnings).toEqual([
      expect.stringMatching(/^3: time runs backwards, so the events are ordered by time/),
    ]);
  });

  it("leave a shared log as it is, with a warning", async () => {
    const text = jsonLines(...read, ...write, ...call("ann", { do: "read" }, 1, 50, 60));
    expect(await verdictOf(text)).toBe("no");
    expect(readHistory(text).warnings).toEqual([
      "3: time runs backwards, but the order of the lines is used",
    ]);
    expect(readHistory(jsonLines(...write, ...read)).warnings).toEqual([]);
  });
});

it.each([
  ["2024-02-28T23:59:59.5Z", "2024-03-01T00:00:00Z"],
  ["2099-12-31T23:00:00-01:30", "2100-03-01T05:45:00.25+05:45"],
])("the time from %s to %s is that of the calendar", (from, to) => {
  const nanoseconds = BigInt(parseTime(to)!) - BigInt(parseTime(from)!);
  expect(Number(nanoseconds) / 1e6).toBe(Date.parse(to) - Date.parse(from));
});

describe("one line per call", () => {
  const write = { client: 0, do: "write", value: 1, start: 10, end: 20, answer: null };
  const read = (answer: unknown, start: number) => ({
    client: 1,
    do: "read",
    start,
    end: start + 5,
    answer,
  });

  it.each([
    ["a read before the write", "no", [write, read(1, 4)]],
    ["a read that ends when the write starts", "yes", [write, read(1, 5)]],
    ["a stale read", "no", [read(null, 21), write]],
    ["a read that starts when the write ends", "yes", [read(null, 20), write]],
    [
      "a write without an end",
      "yes",
      [{ client: 0, do: "write", value: 1, start: 1 }, read(null, 5), read(1, 50)],
    ],
    [
      "a write that timed out",
      "yes",
      [{ ...write, answer: undefined, outcome: "unknown" }, read(null, 30), read(1, 50)],
    ],
    [
      "a write that failed",
      "no",
      [{ ...write, answer: undefined, outcome: "failed" }, read(1, 50)],
    ],
    ["calls of one client that overlap", "yes", [write, { ...read(null, 12), client: 0 }]],
  ])("with %s has the verdict %s", async (_, verdict, calls) => {
    expect(await verdictOf(jsonLines(...calls))).toBe(verdict);
  });

  it.each([
    [{ ...write, end: 9 }, '2: expected a time as "end" that is not before "start"'],
    [{ ...write, end: undefined, answer: 1 }, '2: expected a time as "end"'],
    [{ ...write, end: undefined, answer: null }, '2: expected a time as "end"'],
    [{ ...write, answer: undefined }, "2: expected do, answer, or outcome"],
    [{ client: 0, answer: 1 }, '2: expected a call with a time as "start"'],
  ])("refuses %j", (line, message) => {
    expect(() => readHistory(jsonLines(write, line))).toThrow(message);
  });
});

it("keeps a client's own order at an instant, but orders no two clients by chance", async () => {
  const calls = (client: string, first: object, time: number) => [
    { client, ...first, time },
    { client, answer: null, time: 6 },
    { client, do: "read", time: 6 },
  ];
  const writer = calls("ann", { do: "write", value: 1 }, 5);
  const early = [
    { client: "bob", do: "read", time: 1 },
    { client: "bob", answer: null, time: 2 },
  ];
  const read = (client: string, answer: number | null) => ({ client, answer, time: 7 });
  expect(await verdictOf(jsonLines(...writer, read("ann", null), ...early))).toBe("no");
  const reader = [...calls("bob", { do: "read" }, 1), read("bob", null)];
  expect(await verdictOf(jsonLines(...writer, read("ann", 1), ...reader))).toBe("yes");
});

describe("transactions", () => {
  const read = (...lines: readonly string[]) => {
    let passes = 0;
    const chunks = () => {
      passes++;
      return lines.map((line) => `${line}\n`);
    };
    const { result, ignored } = readEvents(chunks, "transactions", (events) =>
      Array.from(events, ({ index, kind }) => `${index} ${kind}`),
    );
    return { events: result, ignored, passes };
  };
  const op = (index: number | null, type: string, rest = ":f :txn :value [[:append :x 1]]") =>
    `{${index === null ? "" : `:index ${index}`} :type :${type} :process 0 ${rest}}`;

  it("are numbered by their index, and read once if they are sorted", () => {
    const nemesis = '{:type :info :value [:cut {"n1" #{"n2"}}] :process :nemesis :index 8}';
    expect(read(op(7, "invoke"), nemesis, op(9, "ok"))).toEqual({
      events: ["7 call", "9 answered"],
      ignored: { "nemesis event": 1 },
      passes: 1,
    });
  });

  it("are sorted by their index, unless one is repeated or missing", () => {
    expect(read(op(9, "ok"), op(7, "invoke")).events).toEqual(["7 call", "9 answered"]);
    for (const index of [9, null])
      expect(read(op(9, "invoke"), op(7, "ok"), op(index, "invoke")).events).toEqual([
        "0 call",
        "1 answered",
        "2 call",
      ]);
  });

  it("are all operations with steps, and the others are counted", () => {
    const [init, steps] = [":f :init", ":f :read :value [[:r :x nil]]"];
    expect(
      read(
        op(0, "invoke", init),
        op(1, "ok", init),
        op(2, "invoke", steps),
        op(3, "info", ":f :read"),
      ),
    ).toMatchObject({
      events: ["2 call", "3 unknown"],
      ignored: { "init call": 1 },
    });
  });

  it.each(["[[:r :x nil] [:incr :y 1]]", "[5 [[:r :x nil]]]"])(
    "are not skipped for %s",
    (value) => {
      expect(read(op(0, "invoke", `:f :read :value ${value}`)).events).toEqual(["0 call"]);
    },
  );

  it("have no key beside their steps", () => {
    const line = jsonLines({ client: 0, do: "txn", key: "a", value: [] });
    expect(() => read(line)).toThrow('without "key"');
  });

  it("are read from history.txt and from the native format", () => {
    const events = ["0 call", "1 failed"];
    expect(
      read("0\t:invoke\t:txn\t[[:append 1 1]]", "0\t:fail\t:txn\t[[:append 1 1]]\t:conflict")
        .events,
    ).toEqual(events);
    const native = jsonLines(
      { client: 0, do: "txn", value: [] },
      { client: 0, outcome: "failed" },
      { client: 0, do: "read" },
      { client: 0, answer: 1 },
    );
    expect(read(native)).toMatchObject({ events, ignored: { "read call": 1 } });
  });
});
