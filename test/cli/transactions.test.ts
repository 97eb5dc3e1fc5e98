import { describe, expect, it } from "vitest";
import { strategosHere as strategos, temporaryFolder, write } from "./strategos.ts";

const folder = temporaryFolder();
const skewed = write(
  folder,
  "skewed.edn",
  '{:type :ok, :f :txn, :process 0, :value [[:r "x" nil] [:append "y" 1]]}',
  "{:type :info, :f :start-partition, :process :nemesis, :value nil}",
  '{:type :ok, :f :txn, :process 1, :value [[:r "y" nil] [:append "x" 1]]}',
);

describe("transactions", () => {
  it.each([
    ["snapshot-isolation", 0],
    ["serializable", 1],
  ])(
    "exits with 1 only if the history violates the isolation level: %s",
    async (level, expected) => {
      const { status, out } = await strategos(["transactions", skewed, "--level", level]);
      expect(status).toBe(expected);
      expect(out).toContain("T1 before T2: T1 read [] in x, without 1, which T2 appended\n");
      expect(out).toMatch(/excluded {2}serializable, strict-serializable\n/);
    },
  );

  it("checks the other histories if one file is invalid", async () => {
    const wrong = write(folder, "wrong.edn", "{:type :ok, :f");
    const { status, out, err } = await strategos(["transactions", skewed, wrong]);
    expect([status, err]).toEqual([2, expect.stringContaining("wrong.edn:1")]);
    expect(out).toContain("excluded  serializable");
  });

  it("reads the same history as EDN, JSON lines and a JSON array", async () => {
    const operations = [
      {
        type: "ok",
        f: "txn",
        process: 0,
        value: [
          ["r", "x", null],
          ["append", "y", 1],
        ],
      },
      { type: "info", f: "start-partition", process: "nemesis", value: null },
      {
        type: "ok",
        f: "txn",
        process: 1,
        value: [
          ["r", "y", null],
          ["append", "x", 1],
        ],
      },
    ];
    const lines = write(folder, "lines.json", ...operations.map((one) => JSON.stringify(one)));
    const array = write(folder, "array.json", JSON.stringify(operations, null, 2));
    const { out } = await strategos(["transactions", skewed, lines, array, "--json"]);
    const [first, ...others] = JSON.parse(out).histories;
    expect(others).toEqual([
      { ...first, file: lines },
      { ...first, file: array },
    ]);
  });

  it("keeps integers above 2^53 distinct, and reads multi-line objects", async () => {
    const append = (element: string) => `{"type": "ok",\n "value": [["append", "x", ${element}]]}`;
    const appends = [append("9007199254740992"), append("9007199254740993")];
    const { status, err } = await strategos([
      "transactions",
      write(folder, "big.json", ...appends),
    ]);
    expect({ status, err }).toEqual({ status: 0, err: "" });
  });

  it.each([
    ["{:type :ok, :value [[:r 1 [1 2}", "1:31: }, but the [ of 1:27 needs ]"],
    ['{"type": "ok",\n"value": []', "1: this object is never closed"],
    ["{:type :ok, :value [[:w 1 2]]}", ' operation 0: expected ["append", LIST, ELEMENT]'],
    [
      "{:type :done, :value []}",
      ' operation 0: expected type invoke, ok, fail or info; actual "done"',
    ],
    ["{:type :ok, :f :read, :value 1}", " no transactions in this history"],
    ["", " no transactions in this history"],
    ["Not a history", ' operation 0: expected a map; actual "Not"'],
    [
      "{:type :ok, :value [[:append 1 2]]}\n{:type :ok, :value [[:append 1 2]]}",
      " operation 1: 2 is appended to 1 a second time",
    ],
  ])("reports what is wrong with a file: %j", async (text, message) => {
    const file = write(folder, "wrong.edn", text);
    const { status, out, err } = await strategos(["transactions", file]);
    expect([status, out]).toEqual([2, ""]);
    expect(err).toContain(`${file}:${message}`);
  });
});
