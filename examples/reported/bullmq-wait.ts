/**
 * BullMQ 6.9.14: a quick job with `removeOnComplete` is gone before `waitUntilFinished` asks for it,
 * which then fails with "Missing key for job", although the job has succeeded.
 * https://github.com/taskforcesh/bullmq/issues/801
 */
import type { JobsOptions } from "bullmq";
import { world } from "strategos/sim";

const waiting = (options: JobsOptions) =>
  world(
    (w) => {
      const connection = { url: w.redis().url };
      let outcome = "";
      w.host("worker", async (host) => {
        const { Worker } = await host.import<typeof import("bullmq")>("bullmq");
        new Worker("mail", async () => "sent", { connection }).on("error", () => {});
      });
      w.host("app", { start: 100 }, async (host) => {
        const { Queue, QueueEvents } = await host.import<typeof import("bullmq")>("bullmq");
        const events = new QueueEvents("mail", { connection });
        const queue = new Queue("mail", { connection });
        await events.waitUntilReady();
        const job = await queue.add("welcome", {}, options);
        outcome = await job.waitUntilFinished(events).catch((error) => {
          host.note(`fails with ${String(error)}`);
          return "failed";
        });
      });
      w.always("a job that succeeds is not reported as failed", () => outcome !== "failed");
      w.sometimes("the result arrives", () => outcome === "sent");
    },
    // A long delay would outlast the job's lock, or the time for which it is kept.
    { delays: [5, 40], duration: 1_000 },
  );

export default waiting({ removeOnComplete: true });

/** The remedy of an application: https://github.com/activepieces/activepieces/pull/11835 */
export const withAge = waiting({ removeOnComplete: { age: 300 } });
