/** Which uses of versions are verified, which are refused, and which are assumed. */
import { match, P } from "ts-pattern";
import { describe, expect, it } from "vitest";
import { check } from "../../../checks/analyses/check/check.ts";
import type { InternalCheckOptions } from "../../../checks/analyses/check/options.ts";
import {
  add,
  always,
  become,
  consistent,
  equal,
  facts,
  type Model,
  oneOf,
  put,
  Schema as S,
  StoreVersion,
  vocabulary,
} from "../../../models/language/protocol.ts";
import { sampler } from "./sampler.ts";

/** Gets two versions with `a <= b`, and is true at least while both are small. */
type Use = (a: number, b: number) => unknown;

const options: InternalCheckOptions = { versions: "normalised", maxStates: 150 };
const checked = (use: Use) =>
  check(
    sampler(({ last }, version) => last === 0 || Boolean(use(last, version))),
    options,
  );

const FAR = 4321;
const TABLE: Record<number, boolean> = { [FAR]: true };
const distance = (a: number, b: number): number => b - a;
const isNear = (version: number): boolean => version !== FAR;
const boundIsNear = isNear.bind(null);
const helpers = {
  far: FAR,
  isNear(version: number): boolean {
    return version !== this.far;
  },
};
const memoised = (compute: (version: number) => boolean) => {
  const cache = new Map<number, boolean>();
  return (version: number): boolean => {
    if (!cache.has(version)) cache.set(version, compute(version));
    return cache.get(version)!;
  };
};
const cachedIsIssued = memoised((version) => version > 0);
const cachedIsNear = memoised(isNear);
const byText: Record<string, boolean> = {};
const latest = { version: 0, isNear: true };
const boundDistance = distance.bind(null);
const insist = (isTrue: boolean, message: string): true => {
  if (!isTrue) throw new Error(message);
  return true;
};
const SENTINEL = 2 ** 31;
const coverage = { path: "model.ts", statementMap: {}, s: { 0: 0 } };

class Token {
  declare readonly version: number;
  constructor(version: number) {
    this.version = version;
  }
  get isNear(): boolean {
    return this.version !== FAR;
  }
}

describe("a search with normalised versions", () => {
  it.each<[string, Use]>([
    ["comparisons", (a, b) => a <= b && !(b < a) && a !== 0 && a >= 1 && b < Infinity],
    ["repeated infinities", (a) => Math.min(Infinity, Infinity, a) === a],
    ["extremes", (a, b) => Math.max(0, a, b) === b && Math.min(a, Number.MAX_SAFE_INTEGER) === a],
    ["sorting", (a, b) => [b, 0, a].toSorted((x, y) => x - y || 0).at(-1) === b],
    [
      "the sign of a distance",
      (a, b) => distance(a, b) >= 0 && (a === b || a + 1 <= b) && -b <= -a,
    ],
    ["collections", (a, b) => add(new Set([a]), b).has(a) && put(new Map(), { a }, b).has({ a })],
    ["a union", (a, b) => new Set([a]).union(new Set([b])).isSupersetOf(new Set([a]))],
    ["an iterator", (a, b) => [a].values().every((version) => version <= b)],
    ["deep equality", (a, b) => equal([{ a }], [{ a: b }]) === [a].includes(b)],
    [
      "patterns",
      (a, b) =>
        match({ a, b })
          .with({ a: 0 }, () => false)
          .with({ b: P.when((version) => version >= a) }, () => true)
          .otherwise(() => false),
    ],
    ["unused arithmetic", (a, b) => ({ shard: Math.sqrt(a % 7), isFine: a <= b }).isFine],
    ["a comparison without effect", (a, b) => b - a > FAR || a <= b],
    ["ballots that are made of versions", (a, b) => a * 1000 + 1 < b * 1000 + 2],
    ["coverage counters", (a, b) => (coverage.s[0]++, a <= b)],
    [
      "statements",
      (a, b) => {
        const found: { latest?: number; count: number; list?: number[] } = { count: 0 };
        for (let at = 0; at < 2; at++) found.latest ||= [b, a][found.count++]!;
        const { latest = 0, list } = found;
        return (
          latest === b && found.count === 1 && list?.[list.length - 1]?.toFixed() === undefined
        );
      },
    ],
  ])("assumes nothing for %s", async (_, use) => {
    const report = await checked(use);

    expect(report).toMatchObject({ verdict: "holds-within-bounds", normalisedVersions: true });
    expect(report.assumed).toBeUndefined();
  });

  it.each<[string, Use]>([
    ["a distance in a helper", (a, b) => distance(a, b) !== FAR],
    ["a sum", (a, b) => a + FAR !== b],
    ["a window", (a, b) => Math.abs(a - b) < FAR || Math.abs(a - b) > FAR + 1],
    ["the truth of a difference", (a, b) => (b - a - FAR ? 1 : 0)],
    ["the truth of a callback", (a) => [a].some((version) => version - FAR)],
    ["a remainder", (a) => a % FAR !== 0],
    ["a quotient", (a) => !Number.isInteger(a / FAR)],
    ["a rounded quotient", (a) => Math.floor(a / FAR) !== a / FAR],
    ["a capped distance", (a, b) => Math.min(b - a, FAR) !== FAR],
    ["two conditions", (a, b) => !(a > FAR && b - a === FAR)],
    ["a distance beside a sentinel", (a, b) => b - Math.min(a, SENTINEL) !== FAR],
    ["a cached comparison", (a) => cachedIsNear(a)],
    ["a comparison that is cached by a string", (a) => (byText[`v${a}`] ??= isNear(a))],
    [
      "a comparison whose last result is kept",
      (a) =>
        (latest.version === a ? latest : Object.assign(latest, { version: a, isNear: isNear(a) }))
          .isNear,
    ],
    ["a map", (a) => !new Map([[FAR, true]]).has(a)],
    ["a remainder in JSON", (a) => JSON.stringify([a % FAR]) !== "[0]"],
    ["a method", (a) => helpers.isNear(a)],
    ["a helper as a callback", (a) => [a].every(isNear)],
    ["a forwarded call", (a) => isNear.call(helpers, a)],
    ["a list of numbers", (a) => ![FAR].includes(a)],
    ["a set of records", (a) => new Set([{ a }, { a: FAR }]).size === 2],
    ["deep equality with a number", (a) => !equal({ a }, { a: FAR })],
    ["a subset", (a) => !new Set([a]).isSubsetOf(new Set([FAR]))],
    ["groups", (a) => Map.groupBy([a, FAR], (version) => version).size === 2],
    ["the truth of an iterator's callback", (a) => [a].values().some((version) => version - FAR)],
    ["a table", (a) => !TABLE[a]],
    [
      "a pattern",
      (a) =>
        match(a)
          .with(FAR, () => false)
          .otherwise(() => true),
    ],
    ["the digits of a distance", (a, b) => `${b - a}` !== "4321"],
    [
      "a switch after an update",
      (a, b) => {
        const lag = { versions: b };
        lag.versions -= a;
        switch (lag.versions) {
          case FAR:
            return false;
          default:
            return true;
        }
      },
    ],
  ])("is given up for %s", async (_, use) => {
    expect(await checked(use)).toMatchObject({
      verdict: "budget-exceeded",
      fallbacks: [{ reduction: "versions" }],
    });
  });

  it.each<[string, Use]>([
    ["a string", (a) => `v${a}` !== "v4321"],
    ["JSON", (a) => JSON.stringify({ a }) !== '{"a":4321}'],
    ["a function without source", (a) => boundIsNear(a)],
    ["a comparison with a sentinel", (a, b) => b < SENTINEL && Math.min(SENTINEL, a) === a],
    ["a cache", (a) => cachedIsIssued(a)],
    ["the message of an assertion", (a, b) => insist(a <= b, `went back by ${a - b}`)],
    ["a getter", (a) => new Token(a).isNear],
  ])("names its assumption if a version goes into %s", async (_, use) => {
    expect(await checked(use)).toMatchObject({
      verdict: "holds-within-bounds",
      assumed: [{ kind: "compared-versions", about: ["reader.Found"] }],
    });
  });

  it.each<[string, Use]>([
    ["a digit", (a) => !String(a).endsWith("7")],
    ["a number", (a) => `v${a}` !== "v211"],
    ["a distance", (a, b) => boundDistance(a, b) !== 101],
  ])("still finds %s by samples where it loses track", async (_, use) => {
    expect((await checked(use)).fallbacks).toMatchObject([{ reduction: "versions" }]);
  });

  it("follows versions through updates, transactions, choices, facts and observations", async () => {
    const report = await check(fenced(), { ...options, maxStates: 3000 });

    expect(report).toMatchObject({ verdict: "holds-within-bounds", normalisedVersions: true });
    expect(report.assumed?.filter(({ kind }) => kind === "compared-versions") ?? []).toEqual([]);
  });
});

const fenced = (): Model => {
  const Key = S.Literal("k");
  const { model, observe, stores } = vocabulary({
    parameters: S.Struct({}),
    stores: {
      db: {
        key: Key,
        value: StoreVersion,
        expiring: Key,
        updates: { Raise: { token: StoreVersion } },
      },
    },
    roles: { node: { state: S.Struct({ first: StoreVersion, last: StoreVersion }) } },
  });
  const { db } = stores;
  const restart = (node: { first: number; last: number }) => become(node, db.write("k", 0));
  return model({
    name: "fenced",
    source: "a test",
    population: () => ({ node: 1 }),
    initial: { node: () => [restart({ first: 0, last: 0 })] },
    rules: {
      db: { Raise: (value, { token }) => Math.max(value, token) },
      node: {
        DbWritten: ({ first }, { version }) => {
          const node = { first: first || version, last: Math.max(...new Set([first, version])) };
          return oneOf({
            raises: become(node, db.update("k", "Raise", { token: version })),
            leases: become(node, db.write("k", version, { expires: true })),
            deletes: become(node, db.transact({ if: [{ key: "k", version }], delete: ["k"] })),
          });
        },
        DbMissing: restart,
        DbCommitted: restart,
        DbAborted: restart,
      },
    },
    properties: {
      ahead: always(
        observe({ node: ({ first, last }) => last - first }),
        ({ node }) => node[0]! >= 0,
      ),
      oneFirst: consistent(
        facts(StoreVersion, observe({ node: ({ first }) => (first > 0 ? [first] : []) })),
        { conflict: (one, other) => one < other },
      ),
    },
    scenarios: { one: { parameters: {} } },
  });
};
