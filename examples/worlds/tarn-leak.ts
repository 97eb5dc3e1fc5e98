/**
 * tarn 3.0.1, the pool of Knex: if an acquire is aborted just as its connection passes validation,
 * that connection stays in use for ever. Here one timeout cancels two queries: the first releases
 * the connection, which goes to the second as that gives up.
 * https://github.com/Vincit/tarn.js/pull/67
 */
import { world } from "strategos/sim";

const pooling = (version: string) =>
  world(
    (w) => {
      let used = () => 0;
      let wasAborted = false;
      w.host("app", async (host) => {
        const { Pool } = await host.import(version);
        const db = host.remote("db", { connect: async () => ({ id: 1 }), query: async () => [] });
        const pool = new Pool({ min: 0, max: 1, create: () => db.connect(), destroy: () => {} });
        used = () => pool.numUsed();
        const timeout = AbortSignal.timeout(1_000);
        const query = async () => {
          const acquire = pool.acquire();
          let finish = () => acquire.abort();
          timeout.addEventListener("abort", () => finish());
          try {
            const connection = await acquire.promise;
            finish = () => {
              finish = () => {};
              pool.release(connection);
            };
            await db.query();
            finish();
          } catch (error) {
            wasAborted = true;
            host.note(`fails with ${String(error)}`);
          }
        };
        await Promise.all([query(), query()]);
      });
      w.eventually("no connection stays in use", () => used() === 0);
      w.sometimes("an acquire is aborted", () => wasAborted);
    },
    { duration: 2_000 },
  );

export default pooling("tarn-faulty");

/** Since 3.0.2 the connection returns to the pool. This is 3.1.2. */
export const fixed = pooling("tarn");
