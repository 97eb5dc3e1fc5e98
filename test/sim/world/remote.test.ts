import { describe, expect, it } from "vitest";
import { simulate, world } from "../../../checks/sim.ts";
import { faultFreeReport, inHost } from "../../support/worlds.ts";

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
    return [
      await db.users.count(),
      await db.transaction((transaction) => transaction.query()),
      performance.now(),
    ];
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
  const { warnings, problem } = await faultFreeReport(async (host) => {
    const account = await host.remote("db", { load: () => new Account() }).load();
    account.balance--;
  });
  expect(warnings).toEqual([expect.stringContaining("db.load returns an instance of Account")]);
  expect(problem?.message).toBe("db.load.balance is remote, and cannot be assigned");
});

it("keeps symbol keys, and the cause of an error", async () => {
  const atLeast = Symbol("at least");
  const db = {
    find: (where: { [atLeast]: number }) => Promise.reject(new Error("no", { cause: where })),
  };
  const error = await inHost((host) =>
    host
      .remote("db", db)
      .find({ [atLeast]: 3 })
      .catch((thrown: Error) => thrown),
  );
  expect(error.cause).toEqual({ [atLeast]: 3 });
});

it("gives a handle back to its owner as itself, and a listener as the same one", async () => {
  class Transaction {
    isOpen = true;
    async commit() {}
  }
  const seen = await inHost(async (host) => {
    const [open, listener] = [new Transaction(), () => {}];
    const db = host.remote("db", {
      begin: () => open,
      abort: (given: Transaction) => ((given.isOpen = false), given === open),
    });
    const listeners = host.remote("bus", new Set<unknown>());
    const transaction = await db.begin();
    await listeners.add(listener);
    return [await db.abort(transaction), transaction.isOpen, await listeners.delete(listener)];
  });
  expect(seen).toEqual([true, false, true]);
});

it("shows a returned instance as of its latest call, and not the writes of others", async () => {
  class Seat {
    isFree = true;
    async book() {
      this.isFree = false;
    }
  }
  const seen = await inHost(async (host) => {
    const seat = new Seat();
    const db = host.remote("db", { find: () => seat });
    const [mine, theirs] = [await db.find(), await db.find()];
    await theirs.book();
    return [mine.isFree, theirs.isFree];
  });
  expect(seen).toEqual([true, false]);
});

it("reads a cursor with for await", async () => {
  const db = {
    async *scan() {
      yield* [1, 2];
    },
  };
  const rows = await inHost(async (host) => {
    const all: number[] = [];
    for await (const row of await host.remote("db", db).scan()) all.push(row);
    return all;
  });
  expect(rows).toEqual([1, 2]);
});

describe("refuses what it cannot copy, even if the host catches the error", () => {
  class Money {
    readonly #cents = 5;
    get cents() {
      return this.#cents;
    }
  }
  it.each<[string, () => unknown]>([
    ["an instance of Money has private state", () => new Money()],
    ["an instance of URL has private state", () => new URL("http://db/")],
    ["an instance of AbortSignal has private state", () => new AbortController().signal],
    ["a promise cannot be sent", async () => 1],
  ])("%s", async (message, create) => {
    const { problem } = await faultFreeReport((host) =>
      host
        .remote("db", new Set<unknown>())
        .add({ value: create() })
        .catch(() => {}),
    );
    expect(problem?.message).toContain(message);
  });
});

describe("a callback into a host that crashes", () => {
  const options = { faults: { crash: { a: 1 } }, deviations: 1 };

  it("fails, so that a transaction releases its lock", async () => {
    const subject = world((w) => {
      let open = 0;
      const db = {
        transaction: (work: () => Promise<void>) => (open++, work().finally(() => open--)),
      };
      w.host("a", (host) => host.remote("db", db).transaction(() => host.sleep(10)));
      w.eventually("released", () => open === 0);
    });
    expect((await simulate(subject, options)).verdict).toBe("holds-within-bounds");
  });

  it("is no uncaught error of an emitter", async () => {
    const subject = world((w) => {
      const listeners: (() => void)[] = [];
      const bus = {
        on: (listener: () => void) => listeners.push(listener),
        emit: () => listeners.forEach((listener) => listener()),
      };
      w.host("a", (host) => host.remote("bus", bus).on(() => {}));
      w.host("b", { start: 50 }, (host) => host.remote("bus", bus).emit());
    });
    expect((await simulate(subject, options)).verdict).toBe("holds-within-bounds");
  });
});

it.for([
  ["is open if its caller takes the promise for the value", false, ["unawaited-result"]],
  ["leaves nothing open if it is awaited", true, undefined],
] as const)("a synchronous method of a remote instance %s", async ([, awaits, kinds]) => {
  class Money {
    isZero() {
      return false;
    }
    release() {}
  }
  const subject = world((w) =>
    w.host("a", async (host) => {
      const money: Money = await host.remote("db", { balance: () => new Money() }).balance();
      money.release();
      const isZero = money.isZero();
      if (awaits) await Promise.resolve(isZero);
    }),
  );
  const { refused } = await simulate(subject, { runs: 3 });
  expect(refused?.map(({ kind }) => kind)).toEqual(kinds);
});
