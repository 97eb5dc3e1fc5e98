/** Hands two entries of a stream to a group of two consumers, which block in `XREADGROUP`. */
import { type Host, world } from "strategos/sim";

export default world((w) => {
  const cache = w.redis();
  const taken: string[] = [];
  const connect = async (host: Host) => {
    const { createClient } = await host.import("redis");
    return createClient({ url: cache.url })
      .on("error", (error: Error) => host.note(`${error}`))
      .connect();
  };
  w.host("producer", async (host) => {
    const redis = await connect(host);
    await redis.xGroupCreate("jobs", "workers", "0", { MKSTREAM: true });
    await host.sleep(100);
    for (const job of ["a", "b"]) await redis.xAdd("jobs", "*", { job });
  });
  for (const name of ["worker1", "worker2"])
    w.host(name, { start: 50 }, async (host) => {
      const redis = await connect(host);
      try {
        const options = { COUNT: 1, BLOCK: 1_000 };
        const streams = await redis.xReadGroup("workers", name, { key: "jobs", id: ">" }, options);
        if (streams !== null) taken.push(streams[0].messages[0].message.job);
      } catch (error) {
        // After a long delay, the group does not exist yet.
        host.note(`fails with ${String(error)}`);
      }
    });
  w.always("no job is taken twice", () => new Set(taken).size === taken.length);
  w.sometimes("both are taken", () => taken.length === 2);
});
