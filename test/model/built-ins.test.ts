/** The checker's table and guards cover every built-in method of collections, and each clock. */
import * as fc from "fast-check";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { check } from "../../checks/index.ts";
import { asModelCode } from "../../checks/model/apply.ts";
import { deepFreeze } from "../../checks/model/freeze.ts";
import {
  type MethodHolder,
  MUTATING_METHODS,
  nativeMethodsOf,
} from "../../checks/model/functions/native-methods.ts";
import { MergedVotes, mergeWatch } from "../../models/language/merged-votes.ts";
import {
  add,
  always,
  atLeast,
  become,
  equal,
  int,
  Schema as S,
  vocabulary,
} from "../../models/language/protocol.ts";
import type { Any } from "../laws/table-models.ts";
import { forwarding, isB, type Test } from "./forwarding.ts";

const Item = S.Struct({ id: int(0, 3) });
const State = S.Struct({
  isDone: S.Boolean,
  seen: S.ReadonlySet(Item),
  counts: S.ReadonlyMap({ key: Item, value: int(0, 9) }),
});
const { model, observe } = vocabulary({
  parameters: S.Struct({}),
  roles: { node: { state: State, requests: { Go: {} } } },
});

const records = (...ids: readonly number[]) => new Set(ids.map((id) => ({ id })));
const inModel = <T>(run: () => T): T => asModelCode("a test", run);

/** Checks a model whose invariant is violated if the guard is true of the initial state. */
const checkGuard = (guard: (node: Any) => boolean) =>
  check(
    model({
      name: "guard",
      source: "a test",
      population: () => ({ node: 1 }),
      initial: {
        node: () => [
          become({ isDone: false, seen: records(1, 2), counts: new Map([[{ id: 1 }, 5]]) }),
        ],
      },
      rules: { node: { Go: (node) => become({ ...node, isDone: guard(node) }) } },
      properties: {
        safe: always(observe({ node: ({ isDone }) => isDone }), ({ node }) => !node[0]),
      },
      scenarios: { only: { parameters: {} } },
    }),
  );

const ALGEBRA = [
  "union",
  "intersection",
  "difference",
  "symmetricDifference",
  "isSubsetOf",
  "isSupersetOf",
  "isDisjointFrom",
] as const;
const UPSERTS = ["getOrInsert", "getOrInsertComputed"];
const LISTING = ["constructor", "size", "entries", "keys", "values", "forEach"];
const NOW: Any = Reflect.get(globalThis, "Temporal").Now;
const CLOCKS = ["instant", "plainDateISO", "plainTimeISO", "plainDateTimeISO", "zonedDateTimeISO"];

describe("the table of built-in methods", () => {
  const methodNamesOf = (holder: object): readonly string[] =>
    Object.entries(Object.getOwnPropertyDescriptors(holder)).flatMap(([name, { value }]) =>
      typeof value === "function" && name !== "constructor" ? [name] : [],
    );
  const iterators = [[].values(), new Set().values(), new Map().values(), [].values().take(1)];

  it.each<[MethodHolder, object[]]>([
    ["array", [Array.prototype]],
    ["set", [Set.prototype]],
    ["map", [Map.prototype]],
    ["iterator", [Iterator.prototype, ...iterators.map(Object.getPrototypeOf)]],
    ["Math", [Math]],
    ["Number", [Number]],
  ])("has one row for each method of %s in this Node", (holder, objects) => {
    const listed = nativeMethodsOf(holder).map(({ name }) => name);
    expect(listed.toSorted()).toEqual([...new Set(objects.flatMap(methodNamesOf))].toSorted());
  });

  const ITEMS = [30, 10, 20];
  const RECEIVERS = {
    array: (items: readonly number[]): Any => [...items],
    set: (items: readonly number[]): Any => new Set(items),
    map: (items: readonly number[]): Any => new Map(items.map((item) => [item, item])),
    iterator: (items: readonly number[]): Any => items.values().take(items.length),
  };
  const HOLDERS = Object.keys(RECEIVERS) as (keyof typeof RECEIVERS)[];

  /** Calls a method with several kinds of arguments, and describes each call that returns. */
  const callsOf = (holder: keyof typeof RECEIVERS, name: string, items = ITEMS) => {
    const results = [
      () => true,
      () => false,
      (item: number) => [item],
      (item: number) => item > 15,
    ];
    return results.flatMap((resultFor) => {
      const visited: unknown[][] = [];
      const callback = (...given: [number]) => (visited.push(given), resultFor(given[0]));
      const set = new Set([10, 7]);
      return [[], [1], [10], [0, 1], [set], [callback], [7, callback]].flatMap((given) => {
        const receiver = RECEIVERS[holder](items);
        try {
          const result = receiver[name](...given);
          const content = result?.[Symbol.iterator] && !result.trim ? [...result] : result;
          const isChanged = String([...receiver]) !== String([...RECEIVERS[holder](items)]);
          return [{ receiver, result, content, isChanged, visits: visited.splice(0) }];
        } catch {
          // Most methods do not take these arguments.
          visited.length = 0;
          return [];
        }
      });
    });
  };

  const kindOf = ({ receiver, result }: { receiver: unknown; result: unknown }) => {
    if (result === receiver) return "receiver";
    if (result instanceof Iterator) return "iterator";
    return Array.isArray(result) || result instanceof Set ? "new" : undefined;
  };

  it.each(HOLDERS)("says what the methods of %s change, call and return", (holder) => {
    for (const { name, mutates, callback, stopsEarly, returns } of nativeMethodsOf(holder)) {
      const calls = callsOf(holder, name);
      const visits = calls.map((call) => call.visits).filter(({ length }) => length > 0);
      const kinds = new Set(calls.map(kindOf));
      expect({
        name,
        mutates: calls.some(({ isChanged }) => isChanged),
        callsBack: visits.length > 0,
        stopsEarly: callback !== "compute" && visits.some(({ length }) => length === 1),
        // A fold returns whatever its callback does, so its results are of several kinds.
        returns: kinds.size === 1 ? [...kinds][0] : undefined,
      }).toEqual({
        name,
        mutates: !!mutates,
        callsBack: !!callback,
        stopsEarly: !!stopsEarly,
        returns,
      });
    }
  });

  it.each(["array", "set", "map"] as const)(
    "is right that methods of %s ignore the order",
    (holder) => {
      const resultsOf = (name: string, items: number[]) =>
        callsOf(holder, name, items).map(({ content }) =>
          Array.isArray(content) ? content.map(String).toSorted() : content,
        );
      for (const { name } of nativeMethodsOf(holder).filter(({ ignoresOrder }) => ignoresOrder))
        expect([name, resultsOf(name, [10, 20, 30])]).toEqual([name, resultsOf(name, ITEMS)]);
    },
  );
});

describe("the built-in methods", () => {
  // If a new version of JavaScript fails these tests, decide whether its method compares keys
  // (`by-value.ts`), changes its receiver (`freeze.ts`), reads a certificate
  // (`merged-votes.ts`), or reads the clock (`determinism.ts`).
  const HOLDERS: readonly [string, object, patched: string[], others: string[]][] = [
    ["sets", Set.prototype, ["has", "add", "delete", ...ALGEBRA], ["clear", ...LISTING]],
    ["maps", Map.prototype, ["has", "get", "set", "delete", ...UPSERTS], ["clear", ...LISTING]],
    ["Set", Set, [], ["length", "name", "prototype"]],
    ["Map", Map, ["groupBy"], ["length", "name", "prototype"]],
    ["Temporal.Now", NOW, CLOCKS, ["timeZoneId"]],
  ];

  it.each(HOLDERS)(
    "of %s are all classified, patched and restored",
    (_, holder, patched, others) => {
      const names = Object.getOwnPropertyNames(holder);
      expect(names.toSorted()).toEqual([...patched, ...others].toSorted());

      const fields = (): Any => Object.getOwnPropertyDescriptors(holder);
      const [before, during, after] = [fields(), inModel(fields), fields()];
      const changed = names.filter((name) => during[name].value !== before[name].value);
      expect(changed.toSorted()).toEqual(patched.toSorted());
      expect(names.filter((name) => after[name].value !== before[name].value)).toEqual([]);
    },
  );

  it.each<[string, () => Any]>([
    ["list", () => [3, 1, 2]],
    ["set", () => new Set([3, 1, 2])],
    ["map", () => new Map([3, 1, 2].map((key) => [key, key]))],
  ])("that change a %s are known as such, and throw on a frozen one", (_, create) => {
    const changes = (name: string, value: Any): boolean =>
      [[], [1], [0, 1], [7, () => 7]].some((given) => {
        try {
          inModel(() => value[name](...given));
        } catch {
          // Most methods do not take these arguments.
        }
        return JSON.stringify([...value]) !== JSON.stringify([...create()]);
      });
    const names = Object.getOwnPropertyNames(Object.getPrototypeOf(create()));
    const mutating = names.filter((name) => changes(name, create()));

    expect(mutating).toEqual(names.filter((name) => MUTATING_METHODS.has(name)));
    expect(mutating.filter((name) => changes(name, deepFreeze(create())))).toEqual([]);
  });

  it("keep a test's mock of the clock", () => {
    const mock = vi.spyOn(NOW, "instant");
    onTestFinished(() => mock.mockRestore());
    inModel(() => null);
    expect(NOW.instant).toBe(mock);
  });
});

describe("in a model", () => {
  const ids = fc.uniqueArray(fc.nat(5));

  it.each(ALGEBRA)("%s does with records what JavaScript does with numbers", async (name) => {
    const listed = (result: boolean | Set<Any>) =>
      typeof result === "boolean" ? result : [...result].map((member) => member.id ?? member);
    await fc.assert(
      fc.property(ids, ids, (left, right) => {
        const expected = listed(new Set(left)[name](new Set(right)));
        const table = new Map(right.map((id) => [{ id }, null]));
        for (const other of [records(...right), table])
          expect(listed(inModel(() => records(...left)[name](other)))).toEqual(expected);
      }),
    );
  });

  it.each(ALGEBRA)("%s refuses a list, as in JavaScript", (name) => {
    for (const set of [records(), records(1, 2)])
      expect(() => inModel(() => set[name]([{ id: 1 }] as Any))).toThrow(TypeError);
  });

  it.each<[string, (node: Any) => boolean]>([
    ["union", ({ seen }) => seen.union(records(2)).size === 2],
    ["intersection", ({ seen }) => seen.intersection(records(2)).size === 1],
    ["difference", ({ seen }) => seen.difference(records(2)).size === 1],
    ["symmetricDifference", ({ seen }) => seen.symmetricDifference(records(2, 3)).size === 2],
    ["isSubsetOf", ({ seen }) => seen.isSubsetOf(records(1, 2, 3))],
    ["isSupersetOf", ({ seen }) => seen.isSupersetOf(records(1))],
    ["isDisjointFrom", ({ seen }) => !seen.isDisjointFrom(records(1))],
    [
      "Map.groupBy",
      ({ seen }) => Map.groupBy(seen, () => ({ term: 1 })).get({ term: 1 })?.length === 2,
    ],
    ["getOrInsert", ({ counts }) => (new Map(counts) as Any).getOrInsert({ id: 1 }, 0) === 5],
    [
      "getOrInsertComputed",
      ({ counts }) => (new Map(counts) as Any).getOrInsertComputed({ id: 1 }, () => 0) === 5,
    ],
    ["add on an iterator", ({ seen }) => add(seen.values().drop(1), { id: 3 }).size === 2],
  ])("a violation behind %s is found", async (_, guard) => {
    expect((await checkGuard(guard)).verdict).toBe("violated");
  });

  it.each(UPSERTS)("%s on the state is refused", async (name) => {
    const value = name === "getOrInsert" ? 0 : () => 0;
    const { problem } = await checkGuard(({ counts }) => counts[name]({ id: 2 }, value) > 0);
    expect(problem).toMatchObject({ rule: "node.Go", field: "state.counts" });
    expect(problem?.message).toMatch(/^it mutates its input/);
  });

  it.each(CLOCKS)("a rule that depends on Temporal.Now.%s is refused", async (name) => {
    const start = String(NOW[name]());
    const prefix = start.slice(0, name === "plainTimeISO" ? 2 : 10);
    const { problem } = await checkGuard(() => !String(NOW[name]()).startsWith(prefix));
    expect(problem?.message).toMatch(/depends on the clock$/);
  });

  it("a rule may log the time in any zone", async () => {
    const log: Any[] = [];
    const report = await checkGuard(() => log.push(NOW.zonedDateTimeISO("Asia/Tokyo")) < 0);
    expect([report.verdict, log[0].timeZoneId]).toEqual(["holds-within-bounds", "Asia/Tokyo"]);
  });

  it.each<[string, string, (node: Any) => boolean]>([
    ["iterators", "iterator", ({ seen }) => !equal(seen.values().take(1), seen.values().drop(1))],
    ["an iterator and a list", "iterator", ({ seen }) => equal([{ id: 1 }], seen.values().take(1))],
    ["dates", "Date", () => !equal(new Date(0), new Date(1))],
    [
      "instants",
      "Temporal.Instant",
      () => !equal(...([0, 1].map((ms) => (new Date(ms) as Any).toTemporalInstant()) as [0, 0])),
    ],
  ])("equal refuses %s", async (_, kind, guard) => {
    expect((await checkGuard(guard)).problem?.message).toContain(`to compare, and no ${kind}`);
  });
});

describe("a certificate", () => {
  it.each(ALGEBRA)("notices that %s reads its members", (name) => {
    const proof = new MergedVotes([{ id: 1 }], 1, false);
    const { reads } = mergeWatch;
    inModel(() => proof[name](records(1, 2)));
    expect(mergeWatch.reads).toBeGreaterThan(reads);
  });

  const votes = (...values: readonly string[]) => new Set(values.map((value) => ({ value })));
  const checkMerging = (test: Test) => check(forwarding(test, { countsInCertificates: false }));

  it.each<[string, Test]>([
    ["union", (proof) => proof.union(votes()).size >= 3],
    ["union, as the argument", (proof) => votes("a").union(proof).size >= 3],
    ["difference", (proof) => atLeast(2, proof.difference(votes("a")), isB)],
    [
      "Map.groupBy",
      (proof) => Map.groupBy(proof, (vote) => vote).get({ value: "b" })?.length === 3,
    ],
    ["Object.groupBy", (proof) => Object.groupBy(proof, ({ value }) => value)["b"]?.length === 3],
    ["an iterator", (proof) => proof.values().filter(isB).toArray().length === 3],
  ])("without counts cannot be counted by %s", async (_, test) => {
    expect((await checkMerging(test)).problem?.message).toMatch(/^it counts the members/);
  });

  it.each<[string, Test]>([
    ["isSubsetOf", (proof) => proof.isSubsetOf(votes("b"))],
    ["isSupersetOf", (proof) => votes("b").isSupersetOf(proof)],
    ["isDisjointFrom", (proof) => !proof.isDisjointFrom(votes("b"))],
  ])("without counts may be tested by %s", async (_, test) => {
    expect((await checkMerging(test)).verdict).toBe("violated");
  });
});
