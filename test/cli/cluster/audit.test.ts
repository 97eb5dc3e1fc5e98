import { expect, it } from "vitest";
import { audited } from "../../../checks/cli/cluster/chaos/audit.ts";
import { checkRun } from "../../../checks/harness/run/check-run.ts";
import { Failed, Recorder } from "../../../checks/harness/run/recorder.ts";
import { bank } from "../../../checks/harness/workloads/bank.ts";
import { runText } from "../../../checks/reports/harness/run-text.ts";

/** The text of a run in which the first of two accounts of 20 ends with this balance. */
const textWith = async (balance: number): Promise<string> => {
  const recorder = new Recorder();
  const transfer = (amount: number, error?: Error) =>
    recorder.record(`c${amount}`, { do: "transfer", from: 0, to: 1, amount }, () =>
      error ? Promise.reject(error) : null,
    );
  await transfer(5);
  await transfer(2, new Error("timeout"));
  await transfer(1, new Failed("conflict"));
  const balances = { 0: balance, 1: 40 - balance };
  await recorder.record("c0", { do: "read" }, () => balances, { isFinal: true });
  const checked = await checkRun(recorder, { workload: bank({ accounts: 2 }) }, []);
  const bounds = {
    seed: 1,
    seconds: 1,
    rate: 1,
    concurrency: 1,
    nodes: [],
    faults: [],
    interval: 1,
  };
  const rest = { version: 1, workload: "bank", warnings: [], faults: [], bounds } as const;
  const { calls } = recorder;
  return runText({ report: audited({ ...checked, ...rest }, calls), calls });
};

it.each([13, 15])("a transfer with an unknown outcome may count or not: %i", async (balance) => {
  expect(await textWith(balance)).toContain("nothing found");
});

it.each([
  ["lost", 18],
  ["applied twice", 10],
  ["applied although it failed", 12],
])("a transfer that both banks have %s is a violation", async (_, balance) => {
  const text = await textWith(balance);
  expect(text).toMatch(/violated: .*\(wrong-balance\)/);
  expect(text).toContain(`ends with ${balance}, but its transfers leave 13 to 15`);
});
