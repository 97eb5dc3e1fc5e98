import { describe, expect, it } from "vitest";
import { readTransactionRecords } from "../../../checks/histories/formats/read-events.ts";
import { LimitedCheck } from "../../../checks/histories/transactions/check-transactions.ts";
import { transactions } from "../../../checks/index.ts";
import { parseLevel } from "../../../checks/results/levels.ts";
import { committed, inSession, inTurn, operation } from "./notation.ts";

describe("levels", () => {
  const skewedAndStale = [...committed("a= b+1", "b= a+1"), ...inSession("x+1", "x=")];

  it("are partially ordered, and the anomaly that excludes the checked one comes first", () => {
    const namesAt = (level: "serializable" | "strong-session-snapshot-isolation") =>
      transactions(skewedAndStale, { level }).anomalies.map(({ name }) => name);
    expect(namesAt("serializable")).toEqual(["write-skew"]);
    expect(namesAt("strong-session-snapshot-isolation")).toEqual(["session", "write-skew"]);
    expect(transactions(inSession("x+1", "x=")).possible).toContain("serializable");
  });

  it.each([
    ["strong-session-read-uncommitted", [...inSession("x+1", "x+2"), ...committed("x=21")]],
    ["strong-session-read-committed", inSession("x=1", "x+1")],
    ["strong-read-uncommitted", inTurn("x+1", "x+2", "x=21")],
    ["strong-read-committed", inTurn("x=1", "x+1")],
    ["strong-session-serializable", [...inSession("x+1", "y="), ...committed("y+1 x=")]],
  ])("include %s", (weakest, history) => {
    expect(transactions(history, { level: parseLevel(weakest) }).excluded[0]).toBe(weakest);
    expect(transactions(history).excluded).toEqual(["strict-serializable"]);
  });

  it("show one cycle for a stale read of a process, and list the other levels apart", () => {
    const history = ["x+1", "x="].flatMap((text) => [operation(text, "invoke"), operation(text)]);
    expect(transactions(history)).toMatchObject({
      excluded: ["strict-serializable"],
      alsoExcluded: [
        "strong-session-snapshot-isolation",
        "strong-snapshot-isolation",
        "strong-session-serializable",
      ],
      anomalies: [{ name: "real-time" }],
    });
  });

  it("say which order a history does not record", () => {
    const history = [
      { type: "ok", value: [["append", "x", 1]] },
      { type: "ok", value: [["r", "x", [1]]] },
    ];
    const assumedAt = (level: string) =>
      transactions(history, { level: parseLevel(level) }).assumptions;
    expect(assumedAt("serializable")).toBeUndefined();
    expect(assumedAt("strict-serializable")).toEqual([
      expect.stringContaining("without an invocation"),
    ]);
    expect(assumedAt("strong-session-PL-2")).toEqual([
      expect.stringContaining("without a process"),
    ]);
  });

  it("are neither possible nor excluded if nothing committed", () => {
    const report = transactions([operation("x+1", "fail"), operation("x+2", "info")]);
    expect(report).toMatchObject({ verdict: "vacuous", possible: [], excluded: [] });
  });

  it("are not possible if every read failed", () => {
    expect(transactions([operation("x+1"), operation("x=", "fail")])).toMatchObject({
      verdict: "vacuous",
      possible: [],
    });
  });

  it("are not possible if a limit has stopped the check", async () => {
    // Limits are polled only after some thousand steps. By then, 0 seconds have always passed.
    const history = committed(...Array.from({ length: 5_000 }, (_, at) => `y= x+${at}`));
    const check = new LimitedCheck({ seconds: 0 });
    await check.read((consume) => readTransactionRecords(history, consume));
    await check.analyse();
    expect(check.reportFor("serializable")).toMatchObject({
      verdict: "unknown",
      reason: expect.stringContaining("time limit"),
      possible: [],
    });
  });

  it("are left open if a completion omits a step of its invocation", () => {
    const history = [operation("x+1 y=", "invoke"), operation("y="), ...inTurn("x=")];
    expect(transactions(history).refused).toContainEqual(
      expect.objectContaining({ kind: "altered-steps" }),
    );
  });

  it("have Elle's names too, and its other models are called unsupported", () => {
    expect([":PL-2.99", "strong-serializable"].map(parseLevel)).toEqual([
      "repeatable-read",
      "strict-serializable",
    ]);
    expect(() => parseLevel("read-atomic")).toThrow('the level "read-atomic" is not supported');
    expect(() => parseLevel("serialisable")).toThrow('did you mean "serializable"');
  });
});
