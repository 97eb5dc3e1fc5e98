/** Runs jobs from the queue in a forked process, the same that the local pools use. */
import { isOutOfMemory } from "../../analyses/simulate/guided/searcher.ts";
import { host } from "../../base/host/host.ts";
import { partOfMemory } from "../../engine/search/limits.ts";
import { describeRead, type Reads } from "../../io/modules/reads.ts";
import type { CheckOptions } from "../../results/report.ts";
import type { Tally } from "../../sim/search/tally.ts";
import type { ModelRequest } from "../messages.ts";
import { startWorker, type Worker } from "../start-worker.ts";
import type { Job, Result } from "./format.ts";

export type Attempt =
  | { readonly kind: "result"; readonly result: Result; readonly isLasting: boolean }
  /** The job needs more than its share of the machine's memory. */
  | { readonly kind: "oversized" }
  | { readonly kind: "killed"; readonly signal: string }
  /** The job would not give the coordinator's result here. */
  | { readonly kind: "refused"; readonly why: string };

type Answer = Awaited<Worker["started"]>;

const DIFFERENT: Attempt = {
  kind: "refused",
  why: "the same sources give another model or world there, as by an option of Node",
};

/** A process serves the jobs of one run, since it keeps their modules and settings. */
export class JobProcess {
  #worker: Worker | null = null;

  end(): void {
    this.#worker?.end();
    this.#worker = null;
  }

  /** @param processes how many share the machine's memory. */
  async run(job: Job, processes: number, listener: Pick<CheckOptions, "onPile">): Promise<Attempt> {
    const worker = this.#worker ?? (await this.#start(job));
    const attempt = "kind" in worker ? worker : await runIn(worker, job, processes, listener);
    if (attempt.kind !== "result" || attempt.result.kind !== "done") this.end();
    return attempt;
  }

  async #start(job: Job): Promise<Worker | Attempt> {
    const worker = (this.#worker =
      job.kind === "world"
        ? startWorker("world-worker", job.model, job.exported)
        : startWorker("worker", job.model));
    let answer = await worker.started;
    if (answer.kind === "ready" && job.kind === "world")
      answer = await worker.run({ kind: "prepare", settings: job.settings });
    const refusal = refusalOf(job, readsIn(answer));
    if (refusal !== null) return refusal;
    if (answer.kind === "prepared" && answer.fingerprint !== job.digest) return DIFFERENT;
    if (answer.kind !== "ended") return worker;
    if (answer.signal !== null) return { kind: "killed", signal: answer.signal };
    return { kind: "refused", why: "it cannot load the module; run the command there to see why" };
  }
}

const readsIn = (answer: Answer): Reads => ("reads" in answer && answer.reads) || {};

/** Compares only what both sides have read: no name from the queue is looked up. */
const refusalOf = ({ reads = {} }: Job, own: Reads): Attempt | null => {
  const key = Object.keys(own).find((one) => (reads[one] ?? own[one]) !== own[one]);
  if (key === undefined) return null;
  return { kind: "refused", why: `${describeRead(key).replace("the", "its")} differs` };
};

const runIn = async (
  worker: Worker,
  job: Job,
  processes: number,
  listener: Pick<CheckOptions, "onPile">,
): Promise<Attempt> => {
  if (job.kind !== "world")
    return attemptOf(job, processes, await worker.run(requestOf(job, processes), listener));
  const tallies: Tally[] = [];
  let paths: readonly string[] = [];
  let reads: Reads = {};
  for (const one of job.jobs) {
    const answer = await worker.run({ kind: "job", job: one });
    if (answer.kind !== "tallied") return attemptOf(job, processes, answer);
    tallies.push(answer.tally);
    [paths, reads] = [pathsIn(answer), readsIn(answer)];
    if (answer.tally.found !== null) break;
  }
  // A problem or a stop may come from a time limit.
  const isLasting = tallies.every(({ found }) => found === null || found.kind === "violation");
  return { kind: "result", result: { kind: "done", value: tallies, paths, reads }, isLasting };
};

const pathsIn = (answer: Answer): readonly string[] =>
  "files" in answer ? answer.files.map(([path]) => path) : [];

const requestOf = (job: Exclude<Job, { kind: "world" }>, processes: number): ModelRequest => {
  if (job.kind === "simulate") return job;
  if (job.kind === "search")
    return { ...job, maxMemory: (job.maxMemory ?? partOfMemory(processes, host)) * 2 ** 20 };
  return { kind: "check", model: job.model, options: job.options, jobs: processes };
};

const attemptOf = (job: Job, processes: number, answer: Answer): Attempt => {
  const [paths, reads] = [pathsIn(answer), readsIn(answer)];
  const done = (value: unknown, digest: string, isLasting: boolean): Attempt =>
    digest === job.digest
      ? { kind: "result", result: { kind: "done", value, paths, reads }, isLasting }
      : DIFFERENT;
  if (answer.kind === "answer") {
    const { outcome } = answer;
    if (outcome === null) return { kind: "oversized" };
    return done(outcome, outcome.report.digest, outcome.isReproducible === true);
  }
  if (answer.kind === "searched") {
    const { searched, digest } = answer;
    const hasShare = processes > 1 && job.kind === "search" && job.maxMemory === null;
    if (hasShare && isOutOfMemory(searched)) return { kind: "oversized" };
    return done(searched, digest, searched.stopped === null);
  }
  if (answer.kind === "simulated")
    return done(answer.report, answer.report.digest, answer.report.stopped === null);
  if (answer.kind === "ended" && answer.signal !== null)
    return { kind: "killed", signal: answer.signal };
  return { kind: "result", result: { kind: "failed" }, isLasting: false };
};
