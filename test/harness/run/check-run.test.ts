import { describe, expect, it } from "vitest";
import { checkRun } from "../../../checks/harness/run/check-run.ts";
import { Recorder } from "../../../checks/harness/run/recorder.ts";
import { listAppend } from "../../../checks/harness/workloads/transactions.ts";
import { committed, inSession, type Operation } from "../../histories/transactions/notation.ts";

const recorded = async (history: readonly Operation[]): Promise<Recorder> => {
  const recorder = new Recorder();
  for (const { process, value } of history)
    await recorder.record(`c${process}`, { do: "txn", value } as never, () => value);
  return recorder;
};

describe("a run of transactions", () => {
  it("has the conflict that excludes a required level, although another is more severe", async () => {
    const recorder = await recorded([...committed("a= b+1", "b= a+1"), ...inSession("x+1", "x=")]);
    const workload = listAppend({
      levels: ["read-committed", "strong-session-snapshot-isolation"],
    });
    const { verdict, conflict, transactions } = await checkRun(recorder, { workload }, []);
    expect([verdict, conflict]).toEqual(["violated", [4, 6]]);
    expect(transactions.map((report) => report.verdict)).toEqual(["possible", "excluded"]);
  });

  it.each([
    ["vacuous", ["x=", "y="]],
    ["vacuous", ["x+1 x=1", "x="]],
    ["nothing-found", ["x+1", "y+1 x=1"]],
  ])("is %s for %j: it passes only if one reads another's write", async (verdict, steps) => {
    const workload = listAppend({ levels: ["read-committed"] });
    const report = await checkRun(await recorded(committed(...steps)), { workload }, []);
    expect(report.verdict).toBe(verdict);
  });

  it("is open if it has an anomaly of any level, and states none", async () => {
    const recorder = await recorded(committed("x+1", "x+2", "x=1"));
    const { refused } = await checkRun(recorder, { workload: listAppend() }, []);
    expect(refused?.map(({ kind }) => kind)).toEqual(["unstated-level"]);
  });

  it("is no pass if the checker reaches its time limit", async () => {
    const reads = Array.from({ length: 5000 }, () => "x=").join(" ");
    const options = { workload: listAppend(), checkSeconds: 0 };
    expect(await checkRun(await recorded(committed(reads)), options, [])).toMatchObject({
      verdict: "budget-exceeded",
      reasons: [expect.stringContaining("time limit")],
    });
  });
});
