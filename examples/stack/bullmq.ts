/** Adds a job and a delayed one to a queue with two workers. */
import { world } from "strategos/sim";

export default world(
  (w) => {
    const cache = w.redis();
    const connection = { url: cache.url };
    const done: string[] = [];
    let isEarly = false;
    w.host("producer", async (host) => {
      const { Queue } = await host.import<typeof import("bullmq")>("bullmq");
      const queue = new Queue("mail", { connection });
      await queue.add("now", {});
      await queue.add("later", {}, { delay: 200 });
    });
    for (const name of ["worker1", "worker2"])
      w.host(name, async (host) => {
        const { Worker } = await host.import<typeof import("bullmq")>("bullmq");
        const work = async (job: { name: string }) => {
          isEarly ||= job.name === "later" && w.now < 200;
          done.push(job.name);
        };
        new Worker("mail", work, { connection }).on("error", (error) => host.note(`${error}`));
      });
    w.always("no job runs twice", () => new Set(done).size === done.length);
    w.always("no job runs early", () => !isEarly);
    w.sometimes("both have run", () => done.length === 2);
  },
  // A longer delay would outlast a job's lock, after which it rightly runs again.
  { duration: 1_000, delays: [5, 40] },
);
