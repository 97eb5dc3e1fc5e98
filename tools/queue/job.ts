/** A job: a command that passes or fails as a whole, such as the linter or a run of the fuzzer. */
import { chmodSync, mkdtempSync } from "node:fs";
import { rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { quoted } from "../../checks/base/text.ts";
import { runChild } from "./child.ts";
import { deferred, finished, type Result } from "./journal.ts";

export interface Job {
  readonly name: string;
  /** The program and its arguments, as a contributor types them in the repository's root. */
  readonly command: readonly string[];
}

export const commandOf = ({ command }: Job): string => command.map(quoted).join(" ");

export interface JobRun {
  readonly job: Job;
  readonly result: Result;
  /** Standard output and standard error, interleaved. */
  readonly output: string;
  readonly seconds: number;
}

/** A timer may fire slightly early, since it counts from the start of the event loop's turn. */
const TIMER_SLACK_MS = 100;

/** Runs a job. If it has not ended after `timeout` milliseconds, it is killed and deferred. */
export const runJob = async (job: Job, timeout = Infinity): Promise<JobRun> => {
  // A killed job cannot remove its temporary files, so it gets a folder of its own for them.
  const folder = mkdtempSync(join(tmpdir(), "job-"));
  // Under root, the job's servers run as another user, who must reach the folder too.
  chmodSync(folder, 0o1777);
  const since = performance.now();
  const { status, out: output } = await runChild("sh", ["-c", `${commandOf(job)} 2>&1`], {
    env: { ...process.env, TMPDIR: folder },
    stdio: ["ignore", "pipe", "inherit"],
    timeout,
  });
  const seconds = (performance.now() - since) / 1_000;
  await rm(folder, { recursive: true, force: true, maxRetries: 9 });

  const failure = status === 0 ? null : `to repeat it: ${commandOf(job)}`;
  const isStopped = status === null && seconds * 1_000 >= timeout - TIMER_SLACK_MS;
  const result = isStopped ? deferred(job.name) : finished(job.name, failure);
  return { job, result, output, seconds };
};

/** The line that reports a job, as in `passed   12 s  format`. */
const jobLine = ({ result, seconds }: JobRun): string =>
  `${result.outcome.padEnd(8)} ${seconds.toFixed(0).padStart(4)} s  ${result.name}`;

/** A job that has not passed shows its command and its output too. A deferred job may have hung. */
export const jobText = (run: JobRun): string =>
  run.result.outcome === "passed"
    ? jobLine(run)
    : [`$ ${commandOf(run.job)}`, run.output.trim(), jobLine(run)].join("\n");
