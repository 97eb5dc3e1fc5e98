/**
 * The RedlockSemaphore of redis-semaphore 6.0.0 admits whoever gets a place on a majority of the
 * servers. But three servers with two places each have six, which are a majority for three clients.
 */
import { redis, world } from "strategos/sim";

const LIMIT = 2;

const limiting = (servers: readonly string[]) =>
  world(
    (w) => {
      const holders = new Set<string>();
      let served = 0;
      for (const server of servers) w.host(server, redis);
      for (const name of ["a", "b", "c"])
        w.host(name, { start: 100 }, async (host) => {
          const { Redis } = await host.import("ioredis");
          const { RedlockSemaphore } = await host.import("redis-semaphore");
          const clients = servers.map((server) => new Redis(6379, server));
          const semaphore = new RedlockSemaphore(clients, "job", LIMIT, { retryInterval: 500 });
          await semaphore.acquire();
          host.note("holds a place");
          holders.add(name);
          await host.sleep(400);
          holders.delete(name);
          await semaphore.release();
          served++;
        });
      w.always("at most two holders", () => holders.size <= LIMIT);
      w.sometimes("all are served", () => served === 3);
    },
    // The network is fast, so that no place expires.
    { delays: [5, 40] },
  );

export default limiting(["redis1", "redis2", "redis3"]);

export const withOneServer = limiting(["redis"]);
