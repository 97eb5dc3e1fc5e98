/** What a store shows of its past, and forgets of it: compactions, lagging members, aged values. */
import { describe, expect, it } from "vitest";
import { check } from "../../../checks/index.ts";
import { mayDifferFromRevision1 } from "../../../checks/model/faults/store-revision.ts";
import { instanceOf } from "../../../checks/model/instance.ts";
import {
  always,
  become,
  countdown,
  eventuallyAlways,
  int,
  Schema as S,
  StoreVersion,
  vocabulary,
} from "../../../models/language/protocol.ts";
import cache from "../../../models/recipes/cache-invalidation.ts";
import listAndWatch from "../../../models/recipes/list-and-watch.ts";
import { withScenario } from "../../engine/checkpoint/resumed.ts";
import saver from "./released-store/saver.ts";
import { db, endsOf } from "./store-scripts.ts";

const HOLDS = "holds-within-bounds";

describe("a compaction", () => {
  const { model, observe, stores } = vocabulary({
    parameters: S.Struct({}),
    stores: { api: { key: S.Literal("k"), value: int(0, 1) } },
    roles: { client: { state: S.Struct({ cached: int(0, 1), revision: StoreVersion }) } },
  });
  const { api } = stores;
  const seen = observe({ client: ({ cached }) => cached, api: ({ values }) => values.get("k")! });

  /** The client makes one change, before or after its watch has opened. */
  const controller = (writes: "before" | "after", listsAgain: boolean, faults: object) =>
    model({
      name: "controller",
      source: "a test",
      population: () => ({ client: 1 }),
      initial: {
        api: () => [["k", 0]],
        client: () => [become({ cached: 0, revision: 0 }, api.list())],
      },
      rules: {
        client: {
          ApiListed: (node, { values, revision }) =>
            become(
              { cached: values.get("k")!, revision },
              writes === "before" && node.revision === 0
                ? api.write("k", 1)
                : api.watch({ after: revision }),
            ),
          ApiWritten: (node) => become(node, api.watch({ after: node.revision })),
          ApiWatching: (node) =>
            writes === "after"
              ? become(node, api.withoutReply.compareAndSwap("k", 1, 1))
              : become(node),
          ApiChanged: (_, { changes: [{ value }], revision }) =>
            become({ cached: value!, revision }),
          ApiWatchBroken: (node) =>
            become(node, listsAgain ? api.list() : api.watch({ after: node.revision })),
        },
      },
      properties: { converges: eventuallyAlways(seen, (all) => all.client[0] === all.api[0]) },
      scenarios: { only: { parameters: {}, faults: { brokenWatch: 1, ...faults } } },
    });

  it.for([
    ["before", {}],
    ["after", {}],
    ["before", { staleList: 1 }],
  ] as const)(
    "%s a watch opens defeats all but a new listing, with %o",
    async ([writes, faults]) => {
      expect((await check(controller(writes, false, faults))).verdict).toBe("violated");
      expect((await check(controller(writes, true, faults))).verdict).toBe(HOLDS);
    },
  );
});

describe("a compaction of an expiry", () => {
  const Key = S.Literal("k");
  const { model, observe, stores } = vocabulary({
    parameters: S.Struct({}),
    stores: { api: { key: Key, value: S.Boolean, expiring: Key } },
    roles: { client: { state: S.Struct({ isHeld: S.Boolean, revision: StoreVersion }) } },
  });
  const { api } = stores;
  const held = observe({ client: ({ isHeld }) => isHeld });

  it.for([
    [false, {}],
    [true, {}],
    [true, { staleList: 1 }],
  ] as const)("is survived only by a new listing: %s, with %o", async ([listsAgain, faults]) => {
    const standby = model({
      name: "standby",
      source: "a test",
      population: () => ({ client: 1 }),
      initial: {
        api: () => [],
        client: () => [
          become(
            { isHeld: false, revision: 0 },
            api.watch(),
            api.write("k", true, { expires: true }),
          ),
        ],
      },
      rules: {
        client: {
          ApiWritten: (node) => become(node),
          ApiListed: (_, { values, revision }) =>
            become({ isHeld: values.has("k"), revision }, api.watch({ after: revision })),
          ApiChanged: (_, { changes: [{ value = false }], revision }) =>
            become({ isHeld: value, revision }),
          ApiWatchBroken: (node) =>
            become(
              node,
              listsAgain || !node.isHeld ? api.list() : api.watch({ after: node.revision }),
            ),
        },
      },
      properties: { freed: eventuallyAlways(held, ({ client }) => !client[0]) },
      scenarios: { only: { parameters: {}, faults: { brokenWatch: 1, ...faults } } },
    });
    expect((await check(standby)).verdict).toBe(listsAgain ? HOLDS : "violated");
  });
});

describe("a lagging member", () => {
  const writes = [1, 2, 3].map((value) => db.write("a", value));
  const lastOf = async (
    reader: Parameters<typeof endsOf>[0]["reader"],
    faults: object = { staleRead: 1 },
  ) =>
    (await endsOf({ reader }, { faults })).map((end) => end.replaceAll(/write written(; )?/g, ""));
  const BOTH = ["aborted[]", "committed[]"];

  it.for([{ value: 1 }, { value: 3 }, { version: 3 }])("may judge %o by the past", async (test) => {
    expect(await lastOf([...writes, db.transact({ if: [{ key: "a", ...test }] })])).toEqual(BOTH);
  });

  it("lags no further than the scenario says", async () => {
    const reader = [...writes, db.transact({ if: [{ key: "a", absent: true }] })];
    expect(await lastOf(reader)).toEqual(["aborted[]"]);
    expect(await lastOf(reader, { staleRead: { times: 1, behind: 3 } })).toEqual(BOTH);
  });

  it.for([{ read: ["b"] }, { delete: ["b"] }, { put: [["b", 1] as const] }])(
    "answers no transaction with %o",
    async (part) => {
      const test = db.transact({ if: [{ key: "a", value: 1 }], ...part });
      expect(await lastOf([...writes, test])).toEqual(["aborted[]"]);
    },
  );

  it("shows only values that have existed together", async () => {
    const history = [db.write("a", 1), db.write("b", 1), db.write("a", 2), db.write("b", 2)];
    const test = (a: number, b: number) =>
      db.transact({
        if: [
          { key: "a", value: a },
          { key: "b", value: b },
        ],
      });
    expect(await lastOf([...history, test(2, 1)])).toEqual(BOTH);
    expect(await lastOf([...history, test(1, 2)])).toEqual(["aborted[]"]);
  });

  it("gives a revision after which a watch misses nothing", async () => {
    const test = db.transact({ if: [{ key: "a", absent: true }] });
    const ends = await lastOf([writes[0]!, test, (after) => db.watch({ after })]);
    expect(ends).toEqual(["aborted[]", "committed[]; a=1"]);
  });

  it.for([{ staleRead: 1 }, { staleList: 1 }])("starts a watch early under %o", async (faults) => {
    expect(await lastOf([...writes, db.watch()], faults)).toEqual(["", "a=2; a=3", "a=3"]);
    expect(await lastOf([...writes, db.watch({ after: 3 })], faults)).toEqual(["a=3"]);
  });
});

describe.for(["swap", "delete", "transact"] as const)(
  "a condition of %s on a countdown",
  (kind) => {
    const Lease = S.Struct({ owner: int(1, 2), left: countdown(2) });
    const { model, observe, stores } = vocabulary({
      parameters: S.Struct({}),
      stores: { store: { key: S.Literal("k"), value: Lease, compare: "value" } },
      roles: { client: { state: S.Struct({ result: S.NullOr(S.Boolean) }) } },
    });
    const { store } = stores;
    const result = observe({ client: (node) => node.result });
    const succeeds = () => become({ result: true });
    const fails = () => become({ result: false });

    it.for([
      ["always holds for the value that was written", { owner: 1, left: 2 }, false, HOLDS],
      ["never holds for another value", { owner: 2, left: 2 }, true, HOLDS],
      ["may fail for a value that has expired", { owner: 1, left: 0 }, false, "violated"],
    ] as const)("%s", async ([, value, excluded, verdict]) => {
      const call = {
        swap: store.compareAndSwap("k", value, value),
        delete: store.delete("k", value),
        transact: store.transact({ if: [{ key: "k", value }] }),
      }[kind];
      const report = await check(
        model({
          name: "lease",
          source: "a test",
          population: () => ({ client: 1 }),
          initial: {
            store: () => [["k", { owner: 1, left: 2 }]],
            client: () => [become({ result: null }, call)],
          },
          rules: {
            client: {
              Written: succeeds,
              Deleted: succeeds,
              Committed: succeeds,
              Conflict: fails,
              Aborted: fails,
            },
          },
          properties: { never: always(result, ({ client }) => client[0] !== excluded) },
          scenarios: { only: { parameters: {} } },
        }),
      );
      expect(report.verdict).toBe(verdict);
    });
  },
);

it.for([
  [{ lostReply: 1, staleRead: 1, crash: 1 }, false, cache],
  [{ duplicate: 1 }, true, cache],
  [{ drop: 1 }, true, cache],
  [{ brokenWatch: 1 }, true, listAndWatch],
  [{ lostReply: 1 }, false, listAndWatch],
  [{ lostReply: 1 }, false, saver],
] as const)("a scenario with %o may differ from revision 1: %s", ([faults, mayDiffer, model]) => {
  expect(mayDifferFromRevision1(instanceOf(withScenario(model, { faults }), {}))).toBe(mayDiffer);
});
