/**
 * ioredis 5.3.0 keeps unanswered commands, to send them again after a reconnect. If the new
 * connection closes during its handshake, it forgets them, and their promises never settle.
 * https://github.com/redis/ioredis/issues/1718
 */
import { redis, world } from "strategos/sim";

const reconnecting = (version: string) =>
  world(
    (w) => {
      let connections = 0;
      let settledAfter: number | null = null;
      w.host("redis", redis);
      w.host("app", { start: 100 }, async (host) => {
        const { default: Redis } = await host.import(version);
        const client = new Redis(6379, "redis").on("error", () => {});
        client.on("connect", () => host.note(`has connection ${++connections}`));
        await client.set("k", "v").catch(() => {});
        settledAfter = connections;
      });
      w.eventually("the command settles", () => settledAfter !== null);
      w.sometimes("it settles after two reconnects", () => settledAfter === 3);
    },
    { faults: { crash: { redis: 2 } }, outages: [100] },
  );

export default reconnecting("ioredis-faulty");

/** 5.3.1 has fixed that. This is 6.2.0. */
export const fixed = reconnecting("ioredis");
