/** `strategos worker`: runs jobs from a queue until it is stopped. */
import { counted } from "../../base/text.ts";
import { stopSignal } from "../../io/process/interrupt.ts";
import { Checkout } from "../../jobs/queue/checkout.ts";
import { connect, type QueueAddress } from "../../jobs/queue/connection.ts";
import { QueueWorker, say } from "../../jobs/queue/queue-worker.ts";
import { jobsOf } from "../../jobs/start-worker.ts";
import type { ExitStatus } from "../execute.ts";

/** The flags of `worker`, as parsed by `commander`. */
export interface WorkerFlags {
  readonly queue: QueueAddress;
  readonly jobs?: number;
}

export const runWorker = async (
  modules: readonly string[],
  { queue, jobs }: WorkerFlags,
): Promise<ExitStatus> => {
  const checkout = await Checkout.of(modules);
  const connection = await connect(queue);
  const [processes, { signal }] = [jobsOf(jobs), stopSignal()];
  const served = ["the catalogue", ...checkout.modules].join(", ");
  say(`serves ${served} for ${queue.url}, ${counted(processes, "job")} at a time`);
  try {
    await new QueueWorker(connection, checkout, processes).work(signal);
  } finally {
    await connection.close();
  }
  return 0;
};
