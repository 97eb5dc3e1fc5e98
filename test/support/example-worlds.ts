/** Small worlds for the tests of matchers and reports. */
import { type World, world } from "../../checks/sim.ts";

/** Two buyers and one item. If `racy`, each reads the stock and then writes it. */
export const shop = (kind: "racy" | "atomic"): World =>
  world(
    (w) => {
      const rows = { stock: 1 };
      const database = {
        get: () => rows.stock,
        set: (stock: number) => void (rows.stock = stock),
        take: () => rows.stock > 0 && rows.stock-- > 0,
      };
      const sold = new Set<string>();
      for (const [name, start] of Object.entries({ ann: 0, bob: 4 }))
        w.host(name, { start }, async (host) => {
          const db = host.remote("db", database);
          if (kind === "atomic") return (await db.take()) && sold.add(name);
          const stock = await db.get();
          if (stock === 0) return false;
          await db.set(stock - 1);
          return sold.add(name);
        });
      w.always("never oversold", () => sold.size <= 1);
      w.always("stock is not negative", () => rows.stock >= 0);
      w.sometimes("sells", () => sold.size === 1);
    },
    { name: "shop" },
  );

/** A host that puts a text into its property's name, a note, a message, a variable and a key. */
export const echoing = (text: string): World =>
  world(
    (w) => {
      const seen = new Map<string, string>();
      w.host("a", async (host) => {
        host.note(text);
        const remote = host.remote("b", { [`.${text}`]: () => text });
        seen.set(text, await remote[`.${text}`]!());
      });
      w.always(text, () => seen.size === 0);
    },
    { name: text },
  );
