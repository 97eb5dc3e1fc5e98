/**
 * redlock 5.0.0-beta.2: `acquire` counts a lock's time from its first attempt, so after retries it
 * returns a lock that has already expired (mike-marcacci/node-redlock#296).
 */
import { redis, world } from "strategos/sim";

const SERVERS = ["redis1", "redis2", "redis3"];

const locking = (library: string) =>
  world((w) => {
    const timesLeft: number[] = [];
    for (const server of SERVERS) w.host(server, redis);
    for (const name of ["a", "b"])
      w.host(name, { start: 100 }, async (host) => {
        const { Redis } = await host.import("ioredis-5");
        const { default: Redlock } = await host.import(library);
        const redlock = new Redlock(SERVERS.map((server) => new Redis(6379, server)));
        const lock = await redlock.acquire(["job"], 1_000).catch(() => null);
        if (lock === null) return;
        timesLeft.push(lock.expiration - Date.now());
        host.note(`holds the lock for ${timesLeft.at(-1)} ms`);
        await host.sleep(900);
        await lock.release().catch(() => {});
      });
    w.always("a new lock has not expired", () => timesLeft.every((time) => time > 0));
    w.sometimes("both get the lock", () => timesLeft.length === 2);
  });

export default locking("redlock");

/**
 * This fork counts from the last attempt. But like the original it does not check the time left, so
 * one response that takes longer than the lock lasts still gives an expired lock.
 */
export const withFix = locking("redlock-temp-fix");
