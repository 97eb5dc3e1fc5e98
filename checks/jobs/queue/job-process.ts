/** Runs jobs from the queue in a forked process, the same that the local pool uses. */
import { describeRead, type Reads } from "../../io/modules/reads.ts";
import type { Listener, PortableJob, Share } from "../job.ts";
import { type Reply, WorkerProcess } from "../worker-process.ts";
import type { StoredResult } from "./format.ts";

export type Attempt =
  | { readonly kind: "result"; readonly result: StoredResult; readonly isLasting: boolean }
  /** The job needs more than its share of the machine's memory. */
  | { readonly kind: "oversized" }
  | { readonly kind: "killed"; readonly signal: string }
  /** The job would not give the coordinator's result here. */
  | { readonly kind: "refused"; readonly why: string };

/** A process serves the jobs of one run, since it keeps their modules and settings. */
export class JobProcess {
  #worker: WorkerProcess | null = null;

  end(): void {
    this.#worker?.end();
    this.#worker = null;
  }

  async run(job: PortableJob, context: Share & Listener): Promise<Attempt> {
    const isNew = this.#worker === null;
    const worker = (this.#worker ??= new WorkerProcess());
    const failure = isNew ? failureOfLoading(job, await worker.load(job)) : null;
    const attempt = failure ?? attemptOf(await worker.run(job, context));
    if (attempt.kind !== "result" || attempt.result.kind !== "done") this.end();
    return attempt;
  }
}

const failureOfLoading = ({ reads = {} }: PortableJob, reply: Reply): Attempt | null => {
  // Compares only what both sides have read: no name from the queue is looked up.
  const own: Reads = reply.reads ?? {};
  const key = Object.keys(own).find((one) => (reads[one] ?? own[one]) !== own[one]);
  if (key !== undefined) return refused(`${describeRead(key).replace("the", "its")} differs`);
  if (reply.kind === "ended" && reply.signal === null)
    return refused("it cannot load the module; run the command there to see why");
  return reply.kind === "ready" ? null : attemptOf(reply);
};

const attemptOf = (reply: Reply): Attempt => {
  if (reply.kind === "done") {
    const { value, files, reads = {}, isLasting } = reply;
    const paths = files.map(([path]) => path);
    return { kind: "result", result: { kind: "done", value, paths, reads }, isLasting };
  }
  if (reply.kind === "oversized") return reply;
  if (reply.kind === "different")
    return refused("the same sources give another model or world there, as by an option of Node");
  if (reply.kind === "ended" && reply.signal !== null)
    return { kind: "killed", signal: reply.signal };
  return { kind: "result", result: { kind: "failed" }, isLasting: false };
};

const refused = (why: string): Attempt => ({ kind: "refused", why });
