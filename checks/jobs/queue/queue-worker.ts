/**
 * `strategos worker`: polls a queue for *runs* (the jobs of one command each), and takes jobs from
 * the runs whose sources equal this machine's. Child processes execute the jobs, which leaves this
 * process free to renew their leases. A job is acknowledged only after its result is stored, so if
 * a worker dies, the server delivers the job to another worker.
 */
import { setMaxListeners } from "node:events";
import { hostname } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import type { ConsumerInfo, JsMsg } from "@nats-io/jetstream";
import { splitReference } from "../../base/export-reference.ts";
import { host } from "../../base/host/host.ts";
import { printWarning } from "../../io/process/print-error.ts";
import { sanitize } from "../../base/text.ts";
import type { PortableJob } from "../job.ts";
import { titleOfRun, type Checkout, type VerifiedSources } from "./checkout.ts";
import { isFull, type QueueConnection } from "./connection.ts";
import { decodeMessage, hasOnlyAllowedOptions, type Manifest } from "./format.ts";
import { type JobAttempt, JobProcess } from "./job-process.ts";
import { hasJobs, listRuns, type RunStream } from "./run-stream.ts";
import { SharedLock } from "./shared-lock.ts";

/** A job whose worker has died this many times is abandoned, so that it cannot kill all workers. */
const MAX_DELIVERIES = 3;
/** The interval at which a worker polls the server for new batches of jobs, or retries a call. */
const POLL_SECONDS = 0.25;
/**
 * A worker refuses a command's jobs if its own source files differ from those of the command. After
 * this many seconds it compares the files again, since they may have been updated.
 */
const RECONSIDER_SECONDS = 5;
/**
 * Several commands may have queued jobs. A child process takes the jobs of one command for this
 * long, and then moves on to the next command.
 */
const SLICE_SECONDS = 30;

/** The queued jobs of one command, which this worker has agreed to serve. */
interface Run {
  readonly stream: RunStream;
  readonly title: string;
  /** Aborted when this worker stops taking the command's jobs. That kills the jobs in progress. */
  readonly closed: AbortController;
  readonly verified: VerifiedSources;
  consumer: ConsumerInfo;
}

/**
 * The reason with which jobs are aborted when the command that queued them has withdrawn them. Such
 * jobs are not returned to the queue.
 */
const GONE = "gone";

export const printWorkerStatus = (text: string): void =>
  void process.stdout.write(`${sanitize(text)}\n`);

const pause = (): Promise<void> => sleep(POLL_SECONDS * 1_000);

export class QueueWorker {
  readonly #connection: QueueConnection;
  readonly #checkout: Checkout;
  readonly #processes: readonly JobProcess[];
  /** Each job holds this lock in shared mode. A job that needs all memory holds it exclusively. */
  readonly #memoryLock = new SharedLock();
  readonly #runs = new Map<string, Run>();
  readonly #refusals = new Map<string, { readonly why: string; readonly at: number }>();
  #isStopped = false;

  constructor(connection: QueueConnection, checkout: Checkout, processes: number) {
    this.#connection = connection;
    this.#checkout = checkout;
    this.#processes = Array.from({ length: processes }, () => new JobProcess());
  }

  /** Runs jobs until the signal is aborted, and then returns unfinished jobs to the queue. */
  async work(signal: AbortSignal): Promise<void> {
    const stop = (): void => {
      this.#isStopped = true;
      for (const run of this.#runs.values()) this.#close(run);
    };
    signal.addEventListener("abort", stop);

    const loops = [
      this.#watchRuns(),
      ...this.#processes.map((child, at) => this.#keepBusy(child, at)),
    ];
    await Promise.allSettled(loops.map((loop) => loop.finally(stop)));
    await Promise.all(loops);
  }

  async #watchRuns(): Promise<void> {
    for (; !this.#isStopped; await pause())
      await this.#connection.attempt(() => this.#refreshRuns());
  }

  async #refreshRuns(): Promise<void> {
    const open = new Set<string>();
    for (const { run: stream, manifest } of await listRuns(this.#connection)) {
      const consumer = await stream.consumer();
      if (consumer === null || this.#isStopped) continue;
      open.add(stream.id);
      const run = this.#runs.get(stream.id);
      if (run !== undefined) run.consumer = consumer;
      else if (hasJobs(consumer)) this.#acceptOrRefuse(stream, manifest, consumer);
    }

    for (const [id, run] of this.#runs) if (!open.has(id)) this.#close(run, GONE);
    for (const id of this.#refusals.keys()) if (!open.has(id)) this.#refusals.delete(id);
  }

  #acceptOrRefuse(stream: RunStream, manifest: Partial<Manifest>, consumer: ConsumerInfo): void {
    const title = titleOfRun(manifest);
    const refusal = this.#refusals.get(stream.id);
    if (refusal !== undefined && host.now() - refusal.at < RECONSIDER_SECONDS) return;

    const verified = this.#checkout.verify(manifest);
    if (typeof verified === "string") return this.#refuse({ stream, title }, verified);
    this.#runs.set(stream.id, { stream, title, consumer, verified, closed: new AbortController() });
    if (refusal === undefined) printWorkerStatus(`takes jobs of ${title}`);
  }

  #refuse({ stream, title }: Pick<Run, "stream" | "title">, why: string): void {
    if (this.#refusals.get(stream.id)?.why !== why)
      printWarning(`this worker refuses ${title}: ${why}`);
    this.#refusals.set(stream.id, { why, at: host.now() });
    stream.announce({ kind: "refusal", worker: hostname(), why });
  }

  #close(run: Run, reason?: typeof GONE): void {
    if (this.#runs.get(run.stream.id) === run) this.#runs.delete(run.stream.id);
    run.closed.abort(reason);
  }

  /**
   * Feeds one child process with jobs, in round-robin order among the commands that have jobs in
   * the queue. Each child starts with a different command (`first`), so that commands are served in
   * parallel.
   */
  async #keepBusy(child: JobProcess, first: number): Promise<void> {
    const runsWithJobs = (): readonly Run[] =>
      [...this.#runs.values()].filter(({ consumer }) => hasJobs(consumer));
    for (let slice = first; !this.#isStopped; slice++) {
      while (runsWithJobs().length === 0 && !this.#isStopped) await pause();
      const runs = runsWithJobs();
      const run = runs[slice % runs.length];
      const since = host.now();
      const isSliceOver = (): boolean =>
        host.now() - since > SLICE_SECONDS && runsWithJobs().length > 1;
      if (run !== undefined) await this.#serve(run, child, isSliceOver);
    }
  }

  async #serve(run: Run, child: JobProcess, isSliceOver: () => boolean): Promise<void> {
    const { signal } = run.closed;
    const end = (): void => child.end();
    setMaxListeners(0, signal);
    signal.addEventListener("abort", end);

    try {
      while (!signal.aborted && !isSliceOver()) {
        // Take no job while another job has, or is waiting for, all of the memory.
        await this.#memoryLock.shared(async () => {});
        const message = await this.#connection.attempt(() => run.stream.next(run.consumer));
        if (message === undefined) await pause();
        if (!message) return;
        await this.#withLease(run, message, child);
      }
    } finally {
      signal.removeEventListener("abort", end);
      end();
    }
  }

  async #withLease(run: Run, message: JsMsg, child: JobProcess): Promise<void> {
    const index = Number(message.subject.split(".").at(-1));
    const announce = (): void => run.stream.announce({ kind: "working", index });
    const renew = (): void => {
      if (!this.#connection.nats.isClosed()) message.working();
      announce();
    };

    // Renew the job's lease at least four times within its duration, so that the server does not
    // give the job to another worker. `ack_wait` is that duration in nanoseconds.
    const renewing = setInterval(renew, Math.min(1_000, run.consumer.config.ack_wait! / 4e6));
    announce();
    await this.#handle(run, message, index, child).finally(() => clearInterval(renewing));
  }

  async #handle(run: Run, message: JsMsg, index: number, child: JobProcess): Promise<void> {
    const { stream, closed } = run;
    const { attempt: tryTo } = this.#connection;
    // The job may already have a result: a worker may have died between storing the result and
    // acknowledging the job, or a starting coordinator may have requeued the job just as it
    // finished.
    const stored = await tryTo(() => stream.hasResult(index));
    const attempt = stored ? null : await this.#attempt(run, message, index, child);

    if (attempt?.kind === "refused") this.#refuse(run, attempt.why);
    if (attempt?.kind === "refused" || !run.verified.isUnchanged()) this.#close(run);
    if (closed.signal.reason === GONE) return;
    if (closed.signal.aborted) return tryTo(() => stream.release(message));
    if (attempt?.kind === "killed") {
      printWarning(`job ${index + 1} of ${run.title}: its process was killed by ${attempt.signal}`);
      return tryTo(async () => message.nak());
    }

    if (attempt?.kind === "result" && !(await this.#store(run, index, attempt))) return;
    await tryTo(async () => message.ack());
    stream.announce({ kind: "stored", index });
  }

  async #attempt(run: Run, message: JsMsg, index: number, child: JobProcess): Promise<JobAttempt> {
    const job = decodeMessage(message.string()) as PortableJob | null;
    if (job === null || !run.verified.names.includes(splitReference(job.model).file))
      return lostAttempt("its job names nothing that the worker serves in this run");
    if (!hasOnlyAllowedOptions(job))
      return lostAttempt("its job has an option that workers do not take");
    if (message.info.deliveryCount > MAX_DELIVERIES)
      return lostAttempt(`${MAX_DELIVERIES} worker processes died while they ran it`);

    const runAmong = async (processes: number): Promise<JobAttempt> =>
      run.closed.signal.aborted || !run.verified.isUnchanged()
        ? lostAttempt("the run is closed")
        : child.run(job, {
            processes,
            onPile: (pile) => run.stream.announce({ kind: "pile", index, pile }),
          });
    const attempt = await this.#memoryLock.shared(() => runAmong(this.#processes.length));
    if (attempt.kind !== "oversized") return attempt;

    return this.#memoryLock.exclusive(() => {
      for (const other of this.#processes) other.end();
      return runAmong(1).finally(() => child.end());
    });
  }

  /**
   * Stores a job's result, and retries while the server is unreachable. Returns false if the server
   * refuses the result, or if this worker first stops serving the command that queued the job.
   */
  async #store(
    run: Run,
    index: number,
    { result, isLasting = false }: JobAttempt & { kind: "result" },
  ): Promise<boolean> {
    const store = (): Promise<boolean> =>
      run.stream.store(index, result, isLasting).then(() => true);
    try {
      for (; !run.closed.signal.aborted; await pause())
        if (await this.#connection.attempt(store)) return true;
    } catch (error) {
      if (isFull(error)) run.stream.announce({ kind: "full" });
      this.#refuse(run, `it cannot store a result: ${(error as Error).message}`);
      this.#close(run);
    }
    return false;
  }
}

const lostAttempt = (why: string): JobAttempt => ({
  kind: "result",
  result: { kind: "lost", why },
});
