/** The interpreter of lemmas follows the methods of arrays, sets, maps and iterators as Node runs them. */
/* oxlint-disable no-array-sort, no-array-reverse, no-array-for-each -- These methods are the subject. */
import { describe, expect, it } from "vitest";
import { nativeMethodsOf } from "../../../../checks/model/functions/native-methods.ts";
import { int, list, Schema as S } from "../../../../models/language/protocol.ts";
import type { Any } from "../../../laws/table-models.ts";
import { compareOnAllInputs, type Program } from "./all-inputs.ts";

const Small = S.ReadonlySet(int(0, 2));
const FIELDS = {
  array: { log: list(int(0, 1), 3), at: int(-4, 4), count: int(-1, 2) },
  set: { one: Small, other: Small, log: list(int(0, 2), 2) },
  map: {
    map: S.ReadonlyMap({ key: int(0, 2), value: int(0, 1) }),
    at: int(0, 2),
    count: int(0, 1),
  },
  iterator: { one: Small, at: int(-1, 3) },
};

/** Changes a copy for some inputs only, and returns the method's result with the copy. */
const changed = (copy: Any, isChanged: boolean, change: (copy: Any) => unknown) => {
  const result = isChanged ? change(copy) : null;
  return [result === undefined ? "nothing" : result, [...copy].join()];
};
const edited = ({ log, count }: Any, change: (copy: Any) => unknown) =>
  changed([...log], count !== 0, change);
/** A text shows the order of the members, which a comparison of sets ignores. */
const inOrder = (members: Any): string => [...members].join();
const isOdd = (item: number): boolean => item % 2 === 1;
const appended = (text: string, item: number, at: number): string => `${text} ${at}:${item}`;
const sumOf = (members: Any): number => [...members].reduce((sum, member) => sum + member + 1, 0);

const visited = (collection: Any): string => {
  let text = "";
  collection.forEach((value: number, key: number) => (text += ` ${key}:${value}`));
  return text;
};

/** Combines stored sets, sets in an order of their own, and results of the same method. */
const combined =
  (name: string): Program =>
  ({ one, other, log }) =>
    [
      one[name](other),
      one[name](new Set(log)),
      new Set(log)[name as "union"](one),
      new Set(log)[name as "union"](new Set([2, 0])),
      one[name](new Set(log))[name](other),
      other[name](one[name](new Set(log))),
      one[name](new Map(log.map((key: number) => [key, 0]))),
    ].map((result) => inOrder(result));

const compared =
  (name: string): Program =>
  ({ one, other, log }) => [one[name](other), one[name](new Set(log))];

const EXAMPLES: Record<keyof typeof FIELDS, Record<string, Program>> = {
  array: {
    at: ({ log, at }) => log.at(at),
    concat: ({ log, at }) => log.concat(at, log),
    copyWithin: (input) => [
      edited(input, (copy) => copy.copyWithin(input.at, input.count)),
      edited(input, (copy) => copy.copyWithin(input.count, 0, input.at)),
    ],
    entries: ({ log }) => [...log.entries()],
    every: ({ log }) => log.every(isOdd),
    fill: (input) => [
      edited(input, (copy) => copy.fill(7)),
      edited(input, (copy) => copy.fill(7, input.at)),
      edited(input, (copy) => copy.fill(7, input.count, input.at)),
    ],
    filter: ({ log }) => log.filter(isOdd),
    find: ({ log, at }) => log.find((_: number, index: number) => index > at),
    findIndex: ({ log }) => log.findIndex(isOdd),
    findLast: ({ log, at }) => log.findLast((_: number, index: number) => index < at),
    findLastIndex: ({ log, at }) =>
      log.findLastIndex((item: number, index: number) => isOdd(item) && index !== at),
    flat: ({ log, at }) => [log, at, [log]].flat(),
    flatMap: ({ log }) => log.flatMap((item: number) => (isOdd(item) ? [item, 2] : [])),
    forEach: ({ log }) => visited(log),
    includes: ({ log, at }) => log.includes(at),
    indexOf: ({ log, at }) => log.indexOf(at),
    join: ({ log }) => log.join("-"),
    keys: ({ log }) => [...log.keys()],
    lastIndexOf: ({ log, at }) => log.lastIndexOf(at),
    map: ({ log }) => log.map(isOdd),
    pop: (input) => edited(input, (copy) => [copy.pop(), copy.pop()]),
    push: (input) => edited(input, (copy) => copy.push(7, ...input.log)),
    reduce: ({ log }) => log.reduce(appended),
    reduceRight: ({ log }) => [log.reduceRight(appended, ""), log.reduceRight(appended)],
    reverse: (input) => edited(input, (copy) => copy.reverse()),
    shift: (input) => edited(input, (copy) => [copy.shift(), copy.shift()]),
    slice: ({ log, at, count }) => [log.slice(at), log.slice(at, count), log.slice(count, at)],
    some: ({ log }) => log.some(isOdd),
    sort: ({ at, count }) => [at, 9, 5].filter((item) => item > 4 + count).sort((a, b) => a - b),
    splice: (input) => [
      edited(input, (copy) => copy.splice(input.at)),
      edited(input, (copy) => copy.splice(input.at, input.count, 7, 8)),
    ],
    toReversed: ({ log }) => log.toReversed(),
    toSorted: ({ log }) => log.toSorted((a: number, b: number) => b - a)[0],
    toSpliced: ({ log, at, count }) => [
      log.toSpliced(),
      log.toSpliced(at),
      log.toSpliced(at, undefined),
      log.toSpliced(at, count, 7),
    ],
    toString: ({ log }: Any) => log.toString(),
    unshift: (input) => edited(input, (copy) => copy.unshift(7, ...input.log)),
    values: ({ log }) => [...log.values()],
    with: ({ log, at }) => log.with(at, 7),
  },
  set: {
    add: ({ one, log }) => changed(new Set(one), log.length > 0, (copy) => copy.add(log[0])),
    clear: ({ one, log }) => changed(new Set(one), log.length > 0, (copy) => copy.clear()),
    delete: ({ one, log }) => changed(new Set(one), log.length > 1, (copy) => copy.delete(log[0])),
    difference: combined("difference"),
    entries: ({ one }) => inOrder(one.entries()),
    forEach: ({ one }) => visited(one),
    has: ({ one, log }) => one.has(log[0]),
    intersection: combined("intersection"),
    isDisjointFrom: compared("isDisjointFrom"),
    isSubsetOf: compared("isSubsetOf"),
    isSupersetOf: compared("isSupersetOf"),
    keys: ({ one }) => inOrder(one.keys()),
    symmetricDifference: combined("symmetricDifference"),
    union: combined("union"),
    values: ({ one }) => inOrder(one.values()),
  },
  map: {
    clear: ({ map, count }) => changed(new Map(map), count > 0, (copy) => copy.clear()),
    delete: ({ map, at, count }) => changed(new Map(map), count > 0, (copy) => copy.delete(at)),
    entries: ({ map }) => inOrder(map.entries()),
    forEach: ({ map }) => visited(map),
    get: ({ map, at }) => map.get(at),
    getOrInsert: ({ map, at, count }) =>
      changed(new Map(map), count > 0, (copy) => copy.getOrInsert(at, 7)),
    getOrInsertComputed: ({ map }) => {
      const groups = new Map<number, number[]>();
      let calls = 0;
      for (const [key, value] of map)
        groups.getOrInsertComputed(value, (own) => [own, calls++]).push(key);
      return [inOrder(groups), calls];
    },
    has: ({ map, at }) => map.has(at),
    keys: ({ map }) => inOrder(map.keys()),
    set: ({ map, at, count }) => changed(new Map(map), count > 0, (copy) => copy.set(at, 7)),
    values: ({ map }) => inOrder(map.values()),
  },
  iterator: {
    drop: ({ one, at }) => inOrder(one.values().drop(at)),
    every: ({ one }) => one.values().every(isOdd),
    filter: ({ one }) => inOrder(one.values().filter(isOdd)),
    find: ({ one }) => one.values().find(isOdd),
    flatMap: ({ one, at }) =>
      inOrder(one.values().flatMap((item: number) => (item === at ? one : [item, 7]))),
    forEach: ({ one }) => visited(one.values()),
    map: ({ one }) => inOrder(one.values().map(isOdd)),
    next: ({ one }) => one.values().filter(isOdd).next(),
    reduce: ({ one }) => one.values().reduce(appended, ""),
    some: ({ one }) => one.values().some(isOdd),
    take: ({ one, at }) => inOrder(one.values().take(at)),
    toArray: ({ one }) => one.values().toArray(),
  },
};

/** The result of the first depends on the locale, and the second only serves a generator. */
const REFUSED = new Set(["array toLocaleString", "iterator return"]);

describe.each(["array", "set", "map", "iterator"] as const)("of each %s", (holder) => {
  const names = nativeMethodsOf(holder).map(({ name }) => name);
  const isRefused = (name: string): boolean => REFUSED.has(`${holder} ${name}`);

  it("every method of the shared table has an example, or is listed as refused", () => {
    expect([...Object.keys(EXAMPLES[holder]), ...names.filter(isRefused)].toSorted()).toEqual(
      names.toSorted(),
    );
  });

  it.each(Object.entries(EXAMPLES[holder]))("%s gives exactly what Node gives", (_, program) => {
    expect(compareOnAllInputs(FIELDS[holder], program)).toBe("exact");
  });
});

describe.each(["union", "intersection", "difference", "symmetricDifference"])("over %s", (name) => {
  it.each<readonly [string, (members: Any) => unknown]>([
    ["a sum", sumOf],
    ["a count", (members) => [members.size, [...members].filter(isOdd).length]],
    ["the extremes", (members) => [Math.max(...members), Math.min(...members)]],
    [
      "a maximum by reduce",
      (members) => members.values().reduce((a: Any, b: Any) => Math.max(a, b)),
    ],
    ["every and some", (members) => [[...members].every(isOdd), members.values().some(isOdd)]],
    [
      "a sum in a loop",
      (members) => {
        let sum = 0;
        for (const member of members) sum += member;
        return sum;
      },
    ],
  ])("%s is exact", (_, fold) => {
    expect(compareOnAllInputs(FIELDS.set, ({ one, other }) => fold(one[name](other)))).toBe(
      "exact",
    );
  });
});

it("an intersection keeps its order if its sets change afterwards", () => {
  const program: Program = ({ one, log }) => {
    const sets = [new Set(one), new Set(log)] as const;
    const shared = sets[0].intersection(sets[1]);
    for (const set of sets) set.clear();
    return inOrder(shared);
  };
  expect(compareOnAllInputs(FIELDS.set, program)).toBe("exact");
});

it.each<readonly [string, Program]>([
  ["next", ({ one }) => one.values().next().value],
  ["pop", ({ one }) => changed([...one], true, (copy) => copy.pop())],
  ["shift", ({ one }) => changed([...one], true, (copy) => copy.shift())],
  ["an index", ({ one, other }) => [...one.union(other)][0]],
])("%s may give any member of a stored set", (_, program) => {
  expect(compareOnAllInputs(FIELDS.set, program)).toBe("one of several");
});

it("a loop that pops all members of a set gets each once", () => {
  const program: Program = ({ one }) => {
    const open = [...one];
    let sum = 0;
    while (open.length > 0) sum += 2 ** open.pop();
    return sum;
  };
  expect(compareOnAllInputs(FIELDS.set, program)).toBe("exact");
});

it.each<readonly [string, Program, string]>([
  ["toLocaleString", ({ log }) => log.toLocaleString(), "it uses toLocaleString"],
  ["return of an iterator", ({ log }) => log.values().return(), "it uses return"],
  [
    "a change of the state",
    ({ log }) => log.pop(),
    "it changes a value that it has not just created",
  ],
  ["a position that is no whole number", ({ log }) => log.with(0.5, 1), "no whole number"],
  ["a start for a search", ({ log }) => log.lastIndexOf(1, 0), "a further argument"],
  [
    "a second item of an iterator",
    ({ one }) => {
      const members = one.values();
      return [members.next(), members.next()];
    },
    "it keeps an iterator",
  ],
  [
    "a change of a set during a loop over it",
    ({ one }) => {
      const copy = new Set(one);
      copy.forEach(() => copy.clear());
    },
    "while it loops over that",
  ],
  [
    "a fold over a union with a set whose order is not known",
    ({ one, log }) => inOrder(one.union(new Set(log.toSorted((a: Any, b: Any) => a - b)))),
    "it depends on the order",
  ],
])("the interpreter gives up on %s", (_, program, reason) => {
  expect(() => compareOnAllInputs(FIELDS.set, program)).toThrow(reason);
});
