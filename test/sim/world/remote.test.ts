import { expect, it } from "vitest";
import { calmReport, inHost } from "../../support/worlds.ts";

it("copies arguments when the call is made, and results when it returns", async () => {
  const stored = await inHost(async (host) => {
    const rows = new Map<string, { tags: Set<string>; bytes: Buffer }>();
    const db = host.remote("db", rows);
    const row = { tags: new Set(["old"]), bytes: Buffer.from("old") };
    const saved = db.set("k", row);
    row.tags.add("late");
    row.bytes.fill(0);
    await saved;
    (await db.get("k"))!.tags.clear();
    return rows.get("k");
  });
  expect(stored).toEqual({ tags: new Set(["old"]), bytes: Buffer.from("old") });
});

it("keeps cycles and the class of an argument", async () => {
  class Order {
    self = this;
    total = () => 3;
    isOpen() {
      return true;
    }
  }
  const db = { check: (order: Order) => [order.self === order, order.isOpen()] };
  expect(await inHost((host) => host.remote("db", db).check(new Order()))).toEqual([true, true]);
});

it("rejects with an error of the same class and fields", async () => {
  class Conflict extends Error {
    code = "23505";
  }
  const db = { insert: () => Promise.reject(new Conflict("duplicate key")) };
  const error = await inHost((host) =>
    host
      .remote("db", db)
      .insert()
      .catch((thrown: unknown) => thrown),
  );
  expect(error).toBeInstanceOf(Conflict);
  expect(error).toMatchObject({ message: "duplicate key", code: "23505" });
});

it("calls nested objects, connections and callbacks remotely, 1 ms each way", async () => {
  class Connection {
    #rows = ["row"];
    async query() {
      return this.#rows;
    }
  }
  const pool = {
    users: { count: async () => 2 },
    transaction: async <T>(work: (connection: Connection) => Promise<T>) => work(new Connection()),
  };
  const result = await inHost(async (host) => {
    const db = host.remote("db", pool);
    return [await db.users.count(), await db.transaction((one) => one.query()), performance.now()];
  });
  expect(result).toEqual([2, ["row"], 8]);
});

it("warns that a result's synchronous methods become remote, and refuses assignments", async () => {
  class Account {
    balance = 5;
    isEmpty() {
      return this.balance === 0;
    }
  }
  const { warnings, problem } = await calmReport(async (host) => {
    const account = await host.remote("db", { load: () => new Account() }).load();
    account.balance--;
  });
  expect(warnings).toEqual([expect.stringContaining("db.load returns an instance of Account")]);
  expect(problem?.message).toBe("db.load.balance is remote, and cannot be assigned");
});
