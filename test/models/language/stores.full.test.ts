/** The stores in `stores`, against tables of outcomes that were worked out by hand. */
import { describe, expect, it } from "vitest";
import { check } from "../../../checks/analyses/check/check.ts";
import { boundsOf, scopeOf } from "../../../checks/reports/check/bounds-text.ts";
import { passRemedies } from "../../../checks/reports/check/pass-remedies.ts";
import {
  always,
  atQuiescence,
  become,
  int,
  type Model,
  type Scenario,
  Schema as S,
  sometimes,
  vocabulary,
} from "../../../models/language/protocol.ts";
import { compareKeys } from "../../../models/language/store-keys.ts";
import collector from "./store-collector.ts";
import controller from "./store-controller.ts";
import { db, endsOf } from "./store-scripts.ts";

const HOLDS = "holds-within-bounds";
const sorted = (...ends: readonly string[]) => ends.toSorted();
const after = (revision: number) => db.watch({ after: revision });
const withScenario = (model: Model, scenario: Scenario): Model => ({
  ...model,
  scenarios: { only: scenario },
  bugs: {},
});

describe("a listing", () => {
  const rename = db.transact({ put: [["a", 1]], delete: ["b"] });
  const renaming = { initial: [["b", 1] as const], reader: [db.list()], writer: [rename] };

  it("is a snapshot", async () => {
    expect(await endsOf(renaming)).toEqual(["[a=1]", "[b=1]"]);
  });

  it("can miss a key that is renamed between its pages, or show it twice", async () => {
    const paged = { faults: { pagedList: 1 } };
    expect(await endsOf(renaming, paged)).toEqual(sorted("[a=1]", "[b=1]", "[]"));
    const forward = { ...renaming, writer: [db.transact({ put: [["c", 1]], delete: ["b"] })] };
    expect(await endsOf(forward, paged)).toEqual(sorted("[b=1]", "[c=1]", "[b=1,c=1]"));
  });

  it("can be stale by as many changes as the scenario says, even the client's own", async () => {
    const reader = [db.write("a", 1), db.write("b", 2), db.delete("a"), db.list()];
    const ends = await endsOf({ reader }, { faults: { staleList: { times: 1, behind: 2 } } });
    expect(ends.map((end) => end.split("; ").at(-1))).toEqual(["[a=1,b=2]", "[a=1]", "[b=2]"]);
  });

  it("can end a page between two keys that differ only in the names of their fields", () => {
    expect(compareKeys({ blob: 1 }, { manifest: 1 })).toBeLessThan(0);
    expect(compareKeys({ row: 10 }, { row: 9 })).toBeGreaterThan(0);
  });

  it("selects by the leading items of tuples and by the fields of structs", async () => {
    const { model, observe, stores } = vocabulary({
      parameters: S.Struct({}),
      stores: {
        pairs: { key: S.Tuple(S.Literal("x", "y"), int(1, 2)), value: int(0, 9) },
        rows: { key: S.Struct({ table: S.Literal("x", "y"), row: int(1, 2) }), value: int(0, 9) },
      },
      roles: { client: { state: S.Struct({ pairs: S.String, rows: S.String }) } },
    });
    const lists = [stores.pairs.list(["x"]), stores.rows.list({ table: "y" })];
    const found = observe({ client: ({ pairs, rows }) => `${pairs} ${rows}` });
    const keys = [
      ["x", 1],
      ["x", 2],
      ["y", 1],
    ] as const;
    const report = await check(
      model({
        name: "typed",
        source: "a test",
        population: () => ({ client: 1 }),
        initial: {
          client: () => [become({ pairs: "", rows: "" }, ...lists)],
          pairs: () => keys.map((key, at) => [key, at] as const),
          rows: () => keys.map(([table, row], at) => [{ table, row }, at] as const),
        },
        rules: {
          client: {
            PairsListed: (node, { values }) =>
              become({ ...node, pairs: [...values.values()].join() }),
            RowsListed: (node, { values }) =>
              become({ ...node, rows: [...values.values()].join() }),
          },
        },
        properties: { selects: atQuiescence(found, ({ client }) => client[0] === "0,1 2") },
        scenarios: { only: { parameters: {}, faults: { pagedList: 2 } } },
      }),
    );
    expect(report.verdict).toBe(HOLDS);
  });
});

describe("a watch", () => {
  const writer = [db.write("a", 1), db.write("a", 2)];

  it("misses nothing after a listing, even a stale one", async () => {
    const all = sorted("[]; a=1; a=2", "[a=1]; a=2", "[a=2]");
    const scripts = { reader: [db.list(), after], writer };
    expect(await endsOf(scripts)).toEqual(all);
    expect(await endsOf(scripts, { faults: { staleList: 1 } })).toEqual(all);
  });

  it("leaves a gap if it starts from now", async () => {
    expect(await endsOf({ reader: [db.list(), db.watch()], writer })).toEqual(
      sorted("[]; a=1; a=2", "[]; a=2", "[]", "[a=1]; a=2", "[a=1]", "[a=2]"),
    );
  });

  it("breaks after any prefix of its events, and need not break", async () => {
    const scripts = { reader: [after.bind(null, 1)], writer };
    expect(await endsOf(scripts, { faults: { brokenWatch: 1 } })).toEqual(
      sorted("broken", "a=1; broken", "a=1; a=2; broken", "a=1; a=2"),
    );
  });

  it("breaks at once if the store no longer has the changes since its start", async () => {
    const scripts = { reader: [after(1)], writer: [...writer, db.write("a", 3)] };
    expect(await endsOf(scripts)).toEqual(["a=1; a=2; a=3", "broken"]);
  });

  it("is refused after a revision that the store has not reached", async () => {
    const reader = [db.list(), (revision: number) => after(revision + 1)];
    await expect(endsOf({ reader })).rejects.toThrow("a revision that it has not reached");
  });

  it("loses and repeats no event if the network drops messages", async () => {
    const ends = await endsOf({ reader: [after(1)], writer }, { faults: { drop: 1 } });
    expect(ends).toEqual(sorted("a=1; a=2", "a=1", "a=2", "watch failed"));
  });

  it("ends with its client's crash, and no earlier request replaces the next", async () => {
    const faults = { crash: { reader: 1 }, restart: 1 };
    const scripts = { reader: [after(1)], writer: [db.write("a", 1)] };
    expect(await endsOf(scripts, { faults })).toEqual(["a=1", "a=1; restart", "restart"]);
    expect(await endsOf({ ...scripts, restart: [after(1)] }, { faults })).toEqual(
      sorted("a=1", "a=1; restart; a=1", "restart; a=1"),
    );
  });

  it("ends when its client asks", async () => {
    const scripts = { reader: [after(1), db.unwatch()], writer };
    expect(await endsOf(scripts)).toEqual(["", "a=1", "a=1; a=2"]);
  });

  it("has finitely many states beside a writer that never stops", async () => {
    const { model, observe, stores } = vocabulary({
      parameters: S.Struct({}),
      stores: { flags: { key: S.Literal("k"), value: int(0, 1), compare: "value" } },
      roles: { client: { state: S.Struct({ seen: int(0, 1) }) } },
    });
    const { flags } = stores;
    const seen = observe({ client: (node) => node.seen, flags: (_, { inboxEmpty }) => inboxEmpty });
    const report = await check(
      model({
        name: "toggles",
        source: "a test",
        population: () => ({ client: 1 }),
        initial: { client: () => [become({ seen: 0 }, flags.watch(), flags.write("k", 0))] },
        rules: {
          client: {
            FlagsWritten: (node, { value }) => become(node, flags.write("k", 1 - value)),
            FlagsChanged: (_, { changes: [{ value = 0 }] }) => become({ seen: value }),
            FlagsWatchBroken: (node) => become(node, flags.watch()),
          },
        },
        properties: {
          bit: always(seen, ({ client }) => client[0]! <= 1),
          sees: sometimes(seen, ({ client }) => client[0] === 1),
        },
        scenarios: { only: { parameters: {}, faults: { brokenWatch: 2 }, caps: { events: 2 } } },
      }),
      { maxStates: 20_000 },
    );
    expect(report.verdict).toBe(HOLDS);
  });

  it("leaves the store's inbox empty while it may break", async () => {
    const observation = {
      pods: (_: unknown, { inboxEmpty }: { inboxEmpty: boolean }) => inboxEmpty,
    };
    const idle = atQuiescence(observation, ({ pods }) => pods[0] === true);
    const report = await check(
      { ...controller, properties: { idle }, bugs: {} },
      { scenario: "broken" },
    );
    expect(report.verdict).toBe(HOLDS);
  });
});

describe("a transaction whose reply is lost", () => {
  it("takes effect now, later or never, and its watchers get one event if it does", async () => {
    const both = db.transact({
      put: [
        ["a", 1],
        ["b", 2],
      ],
    });
    const reader = [db.watch(), both, db.transact({ read: ["a", "b"] })];
    const ends = await endsOf({ reader }, { faults: { lostReply: 1 } });
    const failed = ends.filter((end) => /^(a=1,b=2; )?transact failed/.test(end));
    expect(failed).toEqual(
      sorted(
        "a=1,b=2; transact failed; committed[a=1,b=2]",
        "transact failed; a=1,b=2; committed[a=1,b=2]",
        "transact failed; committed[a=1,b=2]; a=1,b=2",
        "transact failed; a=1,b=2; committed[]",
        "transact failed; committed[]; a=1,b=2",
        "transact failed; committed[]",
      ),
    );
  });
});

describe("a condition on version 0", () => {
  it.each([
    db.transact({ if: [{ key: "a", version: 0 }] }),
    db.compareAndSwap("a", 0, 1),
    db.delete("a", 0),
  ])("is refused in $tag, since in etcd it would hold for an absent key", async (request) => {
    await expect(endsOf({ reader: [request] })).rejects.toThrow("no key has version 0");
  });
});

describe("a reply", () => {
  it("names its operation and echoes its id", async () => {
    const reader = [db.withId(1).read("a"), db.withId(2).putIfAbsent("a", 1)];
    expect(await endsOf({ reader }, { faults: { lostReply: { db: 1 } } })).toEqual([
      "read1 failed; putIfAbsent2 written",
      "read1 missing; putIfAbsent2 failed",
      "read1 missing; putIfAbsent2 written",
    ]);
  });
});

describe.each([controller, collector])("the $name", (model) => {
  it.each(Object.keys(model.scenarios))("holds in the scenario %s", async (scenario) => {
    expect((await check(model, { scenario })).verdict).toBe(HOLDS);
  });

  it.each(Object.entries(model.bugs))("is broken by the bug %s", async (bug, { length }) => {
    const { verdict, counterexample } = await check(model, { bug });
    expect([verdict, counterexample?.steps.length]).toEqual(["violated", length]);
  });
});

describe("a scenario with stores", () => {
  it("names each budget and assumption in its bounds", () => {
    expect(boundsOf(controller, { scenario: "faulty" }).join("; ")).toContain(
      "at most 1 lost reply of a store; at most 1 stale listing, up to 2 changes behind; at most 1 broken watch",
    );
    const { bounds, assumed, notes } = scopeOf(controller, { scenario: "calm" });
    expect(bounds.slice(-2)).toEqual([
      "pods keeps 4 changes for watches",
      "at most 6 watch events in flight to a node",
    ]);
    expect(notes).toEqual(["atQuiescence ignores runs that never end"]);
    expect(assumed).toEqual([
      "versions never recur",
      "transactions are serializable",
      "a write of the same value is a change",
      "listings of pods are snapshots",
      "a store's events reach a node once and in order",
      "a new watch ends the old one of its prefix",
    ]);
    expect(boundsOf(collector, { scenario: "faulty" })).toContain("at most 1 lost reply of table");
  });

  it.each<[NonNullable<Scenario["faults"]>, string, string]>([
    [{}, "listings: if their pages are separate reads", "outlives"],
    [{}, "add faults: { brokenWatch: 1 }", "Disconnected"],
    [{}, "writes: if your store ignores a write of the same value", "expiry"],
    [{}, "events: if yours repeat or overtake each other", "normalised"],
    [{}, "events: raise the scenario's caps.events", "order:"],
    [{}, "watches: make sure that your code cancels the old watch", "page break"],
    [{ disconnect: 1 }, "watch again after Disconnected", "no faults"],
    [{ brokenWatch: 1 }, "caps.events", "brokenWatch: 1"],
    [{ pagedList: { pods: 0 } }, "listings of pods are snapshots", "page break"],
    [{ pagedList: 1 }, "within 8 keys in ascending order", "snapshots"],
    [{ pagedList: { pods: 1 } }, "page break of pods", "listings"],
    [{ disconnect: 1 }, "a watch outlives a broken connection", "no faults"],
  ])("says what a pass with the faults %o leaves out: %s", (faults, said, unsaid) => {
    const pass = { scenario: "only", parameters: { controllers: 1 } };
    const model = withScenario(controller, { parameters: pass.parameters, faults });
    const remedies = passRemedies(model, pass).map((row) => row.join(": "));
    const text = [...boundsOf(model, pass), ...remedies].join("\n");
    expect(text).toContain(said);
    expect(text).not.toContain(unsaid);
  });

  it("has fewer states with symmetry, and the same verdict", async () => {
    const two = {
      parameters: { controllers: 2 },
      limits: { Remove: 0, Create: 1 },
      faults: { brokenWatch: 1 },
    };
    const plain = await check(withScenario(controller, two));
    const reduced = await check(withScenario(controller, { ...two, symmetric: true }));
    expect([plain.verdict, reduced.verdict, reduced.fallbacks ?? []]).toEqual([HOLDS, HOLDS, []]);
    expect(reduced.states).toBeLessThan(plain.states);
  });

  it.each([
    [controller, "merges-the-listing"],
    [collector, "does-not-fence"],
  ] as const)("finds a bug with --reduce too", async (model, bug) => {
    expect((await check(model, { bug, reduce: true })).verdict).toBe("violated");
  });

  it.each<[Partial<Scenario>, string]>([
    [{ faults: { lostReply: { pod: 1 } } }, "faults.lostReply"],
    [{ faults: { staleList: { times: 1, behind: 9 } } }, "from 1 to 8"],
    [{ faults: { drop: { PodsChanged: 1 } } }, "PodsChanged"],
    [{ lossy: true }, "a watch loses no event"],
    [{ network: { PodsChanged: "bag" } }, "always in a queue"],
    [{ down: ["pods"] }, "the store never stops"],
  ])("is refused with %o", async (wrong, message) => {
    const model = withScenario(controller, { parameters: { controllers: 1 }, ...wrong });
    await expect(check(model)).rejects.toThrow(message);
  });
});

describe("a wrong call", () => {
  const declared = { key: S.Literal("pods/a"), value: int(0, 1) };
  const roles = { client: { state: S.Struct({}) } };
  const parameters = S.Struct({});
  const { store, stores } = vocabulary({
    parameters,
    store: declared,
    stores: { db: declared },
    roles,
  });

  it.each<[object, string, readonly unknown[], string]>([
    [store, "list", [], "write stores: { store: { key, value } }"],
    [stores.db, "list", ["pod/"], 'no key of db has the prefix "pod/"'],
    [stores.db, "watch", [{ after: undefined }], "a value as after"],
    [stores.db, "watch", ["pods/"], "write db.watch({ prefix, after })"],
    [stores.db, "withId", [1], "the schema of ids"],
    [db, "transact", [{ puts: [] }], "but not puts"],
    [db, "transact", [{ if: [{ key: "a" }] }], "one of version, value, absent"],
    [db, "transact", [{ if: [{ key: "a", version: undefined }] }], "a value as version"],
    [db, "transact", [{ put: [["a", 1]], delete: ["a"] }], 'changes the key "a" twice'],
  ])("says what to write: %#", (operations, name, given, message) => {
    expect(() => Reflect.get(operations, name)(...given)).toThrow(message);
  });

  it("refuses a history that no watch can use", () => {
    const flags = { ...declared, compare: "value", history: 2 } as const;
    expect(() => vocabulary({ parameters, stores: { flags }, roles })).toThrow("only from now");
  });

  it("refuses a store with the name of a role", () => {
    expect(() => vocabulary({ parameters, stores: { client: declared }, roles })).toThrow("taken");
  });
});
