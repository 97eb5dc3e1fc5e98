/**
 * The limits of the Redlock algorithm, on redlock 5.0.0-beta.2: if one server of a bare majority
 * forgets a lock, by a restart or by a jump of its clock, a second client gets a majority too.
 */
import { redis, world, type WorldFaults } from "strategos/sim";

const SERVERS = ["redis1", "redis2", "redis3"];

const locking = (faults: WorldFaults) =>
  world(
    (w) => {
      const held = new Set<{ expiration: number }>();
      let acquired = 0;
      for (const server of SERVERS) w.host(server, redis);
      for (const name of ["a", "b"])
        w.host(name, { start: 100 }, async (host) => {
          const { Redis } = await host.import("ioredis-5");
          const { default: Redlock } = await host.import("redlock");
          const clients = SERVERS.map((server) => new Redis(6379, server).on("error", () => {}));
          const lock = await new Redlock(clients).acquire(["job"], 1_000).catch(() => null);
          if (lock === null) return;
          host.note("holds the lock");
          acquired++;
          held.add(lock);
          await host.sleep(900);
          held.delete(lock);
          await lock.release().catch(() => {});
        });
      const unexpired = () => [...held].filter(({ expiration }) => expiration > Date.now());
      w.always("one holder", () => unexpired().length <= 1);
      w.sometimes("both get the lock", () => acquired === 2);
    },
    { faults },
  );

export default locking({ crash: { redis: 1 } });

export const withClockJump = locking({ clockJump: { redis: 1 } });

export const withPartitions = locking({ partition: 2 });
