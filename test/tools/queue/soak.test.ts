/** Runs the soak's scheduler on small jobs. No test needs a job to end within a given time. */
import { existsSync } from "node:fs";
import { expect, it } from "vitest";
import type { Job, JobRun } from "../../../tools/queue/job.ts";
import { soak } from "../../../tools/queue/soak/schedule.ts";

const HOUR_MS = 3_600_000;

const job = (name: string, script: string): Job => ({ name, command: ["sh", "-c", script] });

const runsOf = async (kinds: readonly Iterable<Job>[], milliseconds: number, lanes = 1) => {
  const runs: JobRun[] = [];
  await soak(kinds, { milliseconds, lanes, onRun: (run) => runs.push(run) });
  return runs;
};

it("starts a job of each kind before it repeats a kind, and runs all jobs if there is time", async () => {
  const kinds = ["a", "b", "c"].map((kind) => [1, 2].map((at) => job(kind + at, "true")));
  const names = (await runsOf(kinds, HOUR_MS)).map(({ result }) => result.name);
  expect(names.slice(0, 3)).toEqual(["a1", "b1", "c1"]);
  expect(names.slice(3).toSorted()).toEqual(["a2", "b2", "c2"]);
});

it("fails a job that exits with an error or is killed, with its output and its command", async () => {
  const jobs = [job("wrong", "echo it differs >&2; exit 1"), job("killed", "kill -9 0")];
  const [wrong, killed] = await runsOf([jobs], HOUR_MS);
  expect(wrong).toMatchObject({
    output: "it differs\n",
    result: { outcome: "failed", failures: ["to repeat it: sh -c 'echo it differs >&2; exit 1'"] },
  });
  expect(killed?.result.outcome).toBe("failed");
});

it("defers the jobs that the deadline stops, and ends although jobs are left", async () => {
  const endless = Array.from({ length: 99 }, () => job("endless", "sleep 9999"));
  const runs = await runsOf([endless, endless], 500, 2);
  expect(new Set(runs.map(({ result }) => result.outcome))).toEqual(new Set(["deferred"]));
  expect(runs.length).toBeLessThanOrEqual(6);
});

it("removes a job's temporary files", async () => {
  const [run] = await runsOf([[job("untidy", 'touch "$TMPDIR/file" && echo "$TMPDIR"')]], HOUR_MS);
  expect(run?.result.outcome).toBe("passed");
  expect(existsSync(run!.output.trim())).toBe(false);
});
