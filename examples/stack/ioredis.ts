/** Counts from two hosts over TLS with `WATCH` and `MULTI`, and reads the count with a Lua script. */
import { world } from "strategos/sim";

export default world((w) => {
  const cache = w.redis();
  const counts: number[] = [];
  for (const name of ["app1", "app2"])
    w.host(name, async (host) => {
      const { Redis } = await host.import<typeof import("ioredis")>("ioredis");
      const redis = new Redis(cache.url, { tls: {} }).on("error", (error) => host.note(`${error}`));
      for (;;) {
        await redis.watch("count");
        const count = Number(await redis.eval("return redis.call('GET', KEYS[1])", 1, "count")) + 1;
        if ((await redis.multi().set("count", count).exec()) !== null) return counts.push(count);
      }
    });
  w.always("no increment is lost", () => Number(cache.query("GET", "count")) >= counts.length);
  w.sometimes("both have counted", () => counts.length === 2);
});
