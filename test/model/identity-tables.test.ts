/** Sets and maps compare by value in a model, which must never silently join two copies. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { check } from "../../checks/index.ts";
import { callModel } from "../../checks/model/apply.ts";
import { deepFreeze } from "../../checks/model/freeze.ts";
import { always, become, list, Schema as S, vocabulary } from "../../models/language/protocol.ts";

const inModel = <T>(call: () => T): T => callModel(call, { rule: "test" });
const isObject = (value: unknown): value is object => typeof value === "object" && value !== null;
const emptyLike = (value: object): object => (Array.isArray(value) ? [] : {});

type Copy = (value: unknown, copies?: Map<object, object>) => unknown;

const parentFirst: Copy = (value, copies = new Map()) => {
  if (!isObject(value)) return value;
  if (copies.has(value)) return copies.get(value);
  const copy = emptyLike(value);
  copies.set(value, copy);
  for (const [name, part] of Object.entries(value))
    Reflect.set(copy, name, parentFirst(part, copies));
  return copy;
};

const parentLast: Copy = (value, copies = new Map()) =>
  isObject(value)
    ? copies.getOrInsertComputed(value, () => {
        const parts = Object.entries(value).map(([name, part]) => [name, parentLast(part, copies)]);
        return Object.assign(emptyLike(value), Object.fromEntries(parts));
      })
    : value;

const withWorklist: Copy = (root, copies = new Map()) => {
  if (!isObject(root)) return root;
  copies.set(root, emptyLike(root));
  for (const [value, copy] of copies)
    for (const [name, part] of Object.entries(value))
      Reflect.set(copy, name, isObject(part) ? copies.getOrInsert(part, emptyLike(part)) : part);
  return copies.get(root);
};

const withDrafts: Copy = (node, copies = new Map()) => ({
  mirrors: (node as { mirrors: object[] }).mirrors.map((mirror) =>
    copies.getOrInsertComputed(mirror, () => ({ ...mirror })),
  ),
});

const objectsIn = (value: unknown): readonly object[] =>
  isObject(value) ? [value, ...Object.values(value).flatMap(objectsIn)] : [];

/** Checks a primary that writes to some of its two mirrors, in a copy of its state. */
const checkMirrors = (copyOf: Copy, written: readonly number[]) => {
  const Primary = S.Struct({ mirrors: list(S.Struct({ version: S.Literal(0, 1) }), 2) });
  const { model, observe, rules } = vocabulary({
    roles: { primary: { state: Primary, requests: { Write: {} } } },
  });
  const versions = observe({ primary: ({ mirrors }) => mirrors.map(({ version }) => version) });
  const primary = rules.primary({
    Write: (node) => {
      const next = copyOf(node) as { mirrors: { version: 0 | 1 }[] };
      for (const at of written) next.mirrors[at]!.version = 1;
      return become(next);
    },
  });
  return check(
    model({
      name: "mirrors",
      population: () => ({ primary: 1 }),
      initial: { primary: () => [become({ mirrors: [{ version: 0 }, { version: 0 }] })] },
      rules: { primary },
      properties: { same: always(versions, (seen) => new Set(seen.primary[0]).size === 1) },
      scenarios: { only: {} },
    }),
  );
};

describe("a deep copy that notes a parent first", () => {
  it.each([
    [{ mirrors: [{ isWritten: false }, { isWritten: false }] }],
    [{ left: { count: 0 }, right: { count: 0 } }],
    [{ sent: [], received: [] }],
    [[[0], [0]]],
    [{ left: { log: [{ term: 1 }] }, right: { log: [{ term: 1 }], size: 1 } }],
  ])("keeps the equal parts of %j apart", (value) => {
    const copy = inModel(() => parentFirst(deepFreeze(value)));
    expect(copy).toEqual(value);
    expect(new Set(objectsIn(copy)).size).toBe(objectsIn(value).length);
  });

  it("does not hide a write that is missing", async () => {
    expect((await checkMirrors(parentFirst, [0])).verdict).toBe("violated");
    expect((await checkMirrors(parentFirst, [0, 1])).verdict).toBe("holds-within-bounds");
  });

  it("is refused if it does not insert the key that it has missed", () => {
    const chain = { height: 1, parent: { height: 0 } };
    const lookUp = () => {
      const blocks = [{ height: 0 }, chain];
      const headers = new Map(blocks.map((block) => [block, { height: block.height }]));
      return headers.has(chain.parent);
    };
    expect(() => inModel(lookUp)).toThrow("use a WeakMap");
  });
});

describe.each<[string, Copy]>([
  ["notes a parent last", parentLast],
  ["has a worklist", withWorklist],
  ["holds drafts", withDrafts],
])("a table of copies that %s", (_, copyOf) => {
  it("is refused if a shared copy changes the result", async () => {
    expect((await checkMirrors(copyOf, [0])).problem?.message).toContain("use a WeakMap");
  });

  it("passes if both meanings agree", async () => {
    expect((await checkMirrors(copyOf, [0, 1])).verdict).toBe("holds-within-bounds");
  });
});

it("refuses a draft that is changed before an equal record asks for its own", () => {
  const records = deepFreeze([{ version: 0 }, { version: 0 }]);
  const edit = () => {
    const drafts = new Map();
    const draftOf = (record: object) => drafts.getOrInsertComputed(record, () => ({ ...record }));
    Reflect.set(draftOf(records[0]!), "version", 1);
    return records.map(draftOf);
  };
  expect(() => inModel(edit)).toThrow("use a WeakMap");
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

  it("if it lists the copies that it has made on demand", () => {
    const tally = inModel(() => {
      const table = new Map();
      for (const vote of votes) (table.getOrInsert(vote, { ...vote }) as typeof vote).count++;
      return [...table.values()];
    });
    expect(tally).toEqual([{ value: 1, count: 2 }]);
  });

  it("if it expects to find a copy under an equal key", () => {
    const count = inModel(() => {
      const table = new Map([[votes[0]!, { ...votes[0]! }]]);
      for (const vote of votes) if (table.has(vote)) table.get(vote)!.count++;
      return table.get(votes[0]!)!.count;
    });
    expect(count).toBe(2);
  });

  it("if it interns records", () => {
    const table = new Map();
    const [first, second] = inModel(() =>
      votes.map((vote) => table.getOrInsert(vote, { ...vote })),
    );
    expect(first).toBe(second);
  });

  it("if it holds a list and the records in it", () => {
    const batch = [votes[0]!];
    expect(inModel(() => new Set([batch, ...batch]).has(votes[1]!))).toBe(true);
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

it("compares by value in an installed package too", () => {
  const folder = mkdtempSync(join(tmpdir(), "strategos-libraries-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const root = join(folder, "node_modules", "lists");
  mkdirSync(root, { recursive: true });
  writeFileSync(join(root, "package.json"), '{ "name": "lists" }');
  writeFileSync(join(root, "index.js"), "module.exports = (items) => [...new Set(items)];");

  const uniq = createRequire(import.meta.url)(root) as (items: object[]) => object[];
  expect(inModel(() => uniq([{ id: 1 }, { id: 1 }]))).toHaveLength(1);
});
