/**
 * `verify` of cacache 21.0.2, the cache of npm, empties each file of the index and then writes its
 * entries again. A crash in between loses an intact entry, and a reader in between misses it.
 */
import { world, type WorldFaults } from "strategos/sim";

type Upkeep = (verify: () => Promise<unknown>) => unknown;

const caching = (upkeep: Upkeep, faults: WorldFaults) =>
  world(
    (w) => {
      let isStored = false;
      let found: string | undefined;
      w.host("app", async (host) => {
        const { default: cacache } = await host.import("cacache");
        if (!isStored) {
          await cacache.put("/cache", "key", "value");
          isStored = true;
          await upkeep(() => cacache.verify("/cache"));
        }
        try {
          found = String((await cacache.get("/cache", "key")).data);
        } catch (error) {
          found = "nothing";
          host.note(`fails with ${String(error)}`);
        }
      });
      w.always("a stored entry is found", () => found === undefined || found === "value");
      w.sometimes("it is read", () => found !== undefined);
    },
    { faults },
  );

export default caching((verify) => verify(), { crash: 1 });

/** This race is rare: search with `--runs 2000`. */
export const inBackground = caching((verify) => void verify(), {});

export const withoutVerify = caching(() => {}, { crash: 2 });
