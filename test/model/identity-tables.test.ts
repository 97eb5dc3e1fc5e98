/** Sets and maps compare by value in a model, but the tables of libraries and deep copies do not. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { check } from "../../checks/index.ts";
import { callModel } from "../../checks/model/apply.ts";
import { deepFreeze } from "../../checks/model/freeze.ts";
import { always, become, list, Schema as S, vocabulary } from "../../models/language/protocol.ts";

const inModel = <T>(call: () => T): T => callModel(call, { rule: "test" });
const isObject = (value: unknown): value is object => typeof value === "object" && value !== null;
const emptyLike = (value: object): object => (Array.isArray(value) ? [] : {});

interface Copies extends Map<object, object> {
  getOrInsert(key: object, copy: object): object;
  getOrInsertComputed(key: object, copy: () => object): object;
}
type Copy = (value: unknown, copies?: Copies) => unknown;

const parentFirst: Copy = (value, copies = new Map() as Copies) => {
  if (!isObject(value)) return value;
  if (copies.has(value)) return copies.get(value);
  const copy = emptyLike(value);
  copies.set(value, copy);
  for (const [name, part] of Object.entries(value))
    Reflect.set(copy, name, parentFirst(part, copies));
  return copy;
};

const parentLast: Copy = (value, copies = new Map() as Copies) =>
  isObject(value)
    ? copies.getOrInsertComputed(value, () => {
        const parts = Object.entries(value).map(([name, part]) => [name, parentLast(part, copies)]);
        return Object.assign(emptyLike(value), Object.fromEntries(parts));
      })
    : value;

const withWorklist: Copy = (root, copies = new Map() as Copies) => {
  if (!isObject(root)) return root;
  copies.set(root, emptyLike(root));
  for (const [value, copy] of copies)
    for (const [name, part] of Object.entries(value))
      Reflect.set(copy, name, isObject(part) ? copies.getOrInsert(part, emptyLike(part)) : part);
  return copies.get(root);
};

const objectsIn = (value: unknown): readonly object[] =>
  isObject(value) ? [value, ...Object.values(value).flatMap(objectsIn)] : [];

describe.each<[string, Copy]>([
  ["notes a parent first", parentFirst],
  ["notes a parent last", parentLast],
  ["has a worklist", withWorklist],
])("a deep copy that %s", (_, copyOf) => {
  it.each([
    [{ mirrors: [{ isWritten: false }, { isWritten: false }] }],
    [{ left: { count: 0 }, right: { count: 0 } }],
    [{ sent: [], received: [] }],
    [[[0], [0]]],
    [{ left: { log: [{ term: 1 }] }, right: { log: [{ term: 1 }], size: 1 } }],
  ])("keeps the equal parts of %j apart", (value) => {
    const copy = inModel(() => copyOf(deepFreeze(value)));
    expect(copy).toEqual(value);
    expect(new Set(objectsIn(copy)).size).toBe(objectsIn(value).length);
  });

  it("does not hide a write that is missing", async () => {
    const Primary = S.Struct({ mirrors: list(S.Struct({ version: S.Literal(0, 1) }), 2) });
    const { model, observe, rules } = vocabulary({
      roles: { primary: { state: Primary, requests: { Write: {} } } },
    });
    const versions = observe({ primary: ({ mirrors }) => mirrors.map(({ version }) => version) });
    const primary = rules.primary({
      Write: (node) => {
        const next = copyOf(node) as { mirrors: { version: 0 | 1 }[] };
        next.mirrors[0]!.version = 1;
        return become(next);
      },
    });
    const report = await check(
      model({
        name: "mirrors",
        population: () => ({ primary: 1 }),
        initial: { primary: () => [become({ mirrors: [{ version: 0 }, { version: 0 }] })] },
        rules: { primary },
        properties: { same: always(versions, (seen) => new Set(seen.primary[0]).size === 1) },
        scenarios: { only: {} },
      }),
    );
    expect(report.verdict).toBe("violated");
  });
});

it("lets a walk over any data visit equal parts", () => {
  const countIn = (value: unknown, visited = new Set<object>()): number => {
    if (!isObject(value)) return 1;
    if (visited.has(value)) return 0;
    visited.add(value);
    return Object.values(value).reduce((sum: number, part) => sum + countIn(part, visited), 0);
  };
  expect(inModel(() => countIn({ votes: [{ value: 1 }, { value: 1 }] }))).toBe(2);
});

describe("a model's own table compares by value", () => {
  const votes = deepFreeze([
    { value: 1, count: 0 },
    { value: 1, count: 0 },
  ]);

  it("if it maps keys to copies of them", () => {
    const drafts = inModel(() => {
      const table = new Map<object, { count: number }>();
      for (const vote of votes) if (!table.has(vote)) table.set(vote, { ...vote });
      table.get({ value: 1, count: 0 })!.count++;
      return [...table.values()];
    });
    expect(drafts).toEqual([{ value: 1, count: 1 }]);
  });

  it("if a recursion fills it with messages and the messages within them", () => {
    interface Message {
      readonly proofs: readonly Message[];
    }
    const collect = (message: Message, all: Set<Message>): Set<Message> =>
      message.proofs.reduce((found, proof) => collect(proof, found), all.add(message));
    const message = { proofs: [{ proofs: [] }, { proofs: [] }] };
    expect(inModel(() => collect(message, new Set()).size)).toBe(2);
  });
});

describe("an installed package", () => {
  const folder = mkdtempSync(join(tmpdir(), "strategos-libraries-"));
  afterAll(() => rmSync(folder, { recursive: true }));

  interface Library {
    readonly uniq: (items: readonly object[]) => Set<object>;
    readonly groups: (items: readonly object[]) => Map<object, object[]>;
    readonly has: (set: ReadonlySet<object>, item: object) => boolean;
  }
  const install = (name: string, peerDependencies: object): Library => {
    const root = join(folder, "node_modules", name);
    mkdirSync(root, { recursive: true });
    writeFileSync(join(root, "package.json"), JSON.stringify({ name, peerDependencies }));
    writeFileSync(
      join(root, "index.js"),
      `exports.uniq = (items) => new Set(items);
       exports.groups = (items) => Map.groupBy(items, (item) => item);
       exports.has = (set, item) => set.has(item);`,
    );
    return createRequire(import.meta.url)(root) as Library;
  };
  const twins = [{ id: 1 }, { id: 1 }];

  it("computes what it does outside a model", () => {
    const { uniq, groups } = install("@tools/lists", {});
    expect(inModel(() => [uniq(twins).size, groups(twins).size])).toEqual([2, 2]);
  });

  it("leaves the model's lookups, and those in a state, by value", () => {
    const { uniq, has } = install("lookups", {});
    const seen = deepFreeze(new Set([{ id: 1 }]));
    expect(inModel(() => [uniq(twins).has({ id: 1 }), has(seen, { id: 1 })])).toEqual([true, true]);
  });

  it("compares by value if it depends on Strategos", () => {
    const { uniq } = install("shared-models", { strategos: "*" });
    expect(inModel(() => uniq(twins).size)).toBe(1);
  });
});
