/**
 * Generates random functions of JavaScript, as text. Each gets a round, changes a few variables and
 * collections, and returns them. The grammar favours what an interpreter is likely to get wrong: the
 * order of side effects, iteration over a changing collection, and code that JavaScript calls by itself.
 */
import type { Random } from "../../../checks/base/random.ts";

/** The definitions that a generated function can use, as a model's rule uses those of its module. */
export const PRELUDE = `
class Lease {
  constructor(start) { this.age = start; }
  set age(value) { this.isOver = value >= 4; this.raw = value; }
  get age() { return this.raw + 1; }
  renewed(by) { return new Lease(this.raw + by); }
}
class Box {
  constructor(value) { this.value = value; return value; }
  valueOf() { return this.value; }
  toString() { return this.value > 2 ? "late" : "early"; }
}
class Backwards extends Array {
  *[Symbol.iterator]() { for (let at = this.length; at-- > 0; ) yield this[at]; }
}
const backwards = Backwards.of(1, 2, 3);
const doubled = new Proxy({ a: 1, b: 2 }, { get: (target, key) => 2 * (target[key] ?? 0) });
const tools = { offset: 2, shift(value) { return value + (this?.offset ?? 7); } };
function isLate() { return this.value > 3; }
`;

/** In a template, N is a number, B a condition, L a list, I an iterable, V a variable, and S a statement. */
const GRAMMAR: Readonly<Record<string, readonly string[]>> = {
  V: ["a", "b", "list[0]", "list[b++ & 1]", "list[b & 1]", "record.x", "record[key]", "lease.age"],
  N: [
    "(N + N)",
    "(N - N)",
    "(N * 2)",
    "(-N)",
    "(N % 3)",
    "(B ? N : N)",
    "(V = N)",
    "(V += N)",
    "(V ||= N)",
    "(V &&= N)",
    "(V++)",
    "(--V)",
    "(N, N)",
    "(N || N)",
    "(L[0] ?? N)",
    "(L.at(-1) ?? 0)",
    "L.length",
    "list.push(N)",
    "(list.shift() ?? 0)",
    "Math.max(N, N)",
    "Math.min(N, 3)",
    "L.reduce((sum, item) => sum + (item ?? 0) + N, 0)",
    "L.findIndex((item) => item > N)",
    "L.indexOf(N)",
    "new Lease(N).age",
    "new Box(N).value",
    "(+new Box(N))",
    "lease.renewed(N).raw",
    "tools.shift(N)",
    "tools.shift.call({ offset: N }, N)",
    "tools.shift.apply(undefined, [N])",
    "doubled.a",
    "doubled[key]",
    "set.size",
    "(map.get(1) ?? N)",
    "(new Map([[1, N]]).get(1))",
    "(cursor.length ?? 0)",
    "((first, second = a) => { var a = N; return first + second + a; })(N)",
    "((first = N, ...rest) => first + rest.length)(...L)",
    "((first, second) => 0).length",
    "(() => { S return N; })()",
    "(record.none?.x ?? N)",
    "(record.none?.x.y(N) ?? 1)",
    "`${list}${N}`.length",
  ],
  B: [
    "(N < N)",
    "(N >= N)",
    "(N === N)",
    "(N != N)",
    "(N == `${N}`)",
    "(!N)",
    "(B && B)",
    "(B || B)",
    "L.includes(N)",
    "L.includes(undefined)",
    "L.some((item) => item === N)",
    "L.every((item, at) => at < N)",
    "set.has(N)",
    "(key in record)",
    "new Lease(N).isOver",
    "Object.assign(new Lease(0), { age: N }).isOver",
    '(`${new Box(N)}` === "late")',
    "({ value: N, valueOf: isLate } > 0)",
    "({ value: N, [Symbol.toPrimitive]: isLate } > 0)",
    "Number.isInteger(N)",
    '(typeof N === "number")',
    '(() => { const pattern = /1/g; pattern.lastIndex = N; return pattern.test("0101"); })()',
  ],
  L: [
    "[N, N]",
    "[...I]",
    "[N, ...I, N]",
    "new Array(2)",
    "L.concat(L, N)",
    "L.map((item) => N)",
    "L.map(tools.shift, { offset: N })",
    "L.filter((item) => B)",
    "L.flatMap((item) => (N, list))",
    "L.slice(1)",
    "L.toSorted((one, other) => other - one)",
    "L.toReversed()",
    "Array.from(I, (item) => N)",
    "Array.from(set, (item) => (item < 5 && set.add(item + 1), item))",
    "Array.from([1], tools.shift, { offset: N })",
    "Object.values({ ...record, y: N })",
    "Object.assign([N, N, N], { length: N & 3 })",
    "Object.assign([1, 2, 3], { length: round })",
    "(([, ...rest]) => rest)(I)",
  ],
  I: ["L", "list", "set", "cursor", "map.values()", "set.values()", "backwards"],
  S: [
    "V = N;",
    "V -= N;",
    "key = B ? 'x' : 'y';",
    "out.push(N);",
    "out.push(B);",
    "out.push(L);",
    "set.add(N);",
    "set.delete(a);",
    "map.set(b & 3, 5);",
    "list.length = 1;",
    "S S",
    "if (B) { S } else { S }",
    "[V, V] = [N, N];",
    "[a = 0] = I;",
    "[list[b & 1] = N, b = 0] = [];",
    "({ x: V = N, none: V = N } = record);",
    "{ let a = 3; S out.push(a); }",
    "{ const { x, ...others } = record; out.push(others); }",
    "for (const item of I) { if (++fuel > 9) break; out.push(item); S }",
    "for (const item of I) { if (++fuel > 9 || B) break; }",
    "for (const item of set) { if (item < 5) set.add(item + 1); }",
    "for (const [at] of map) { map.delete(at + 1); out.push(at); }",
    "for (const at in list) { out.push(at); list.pop(); }",
    "set.forEach((item) => { if (++fuel < 9) { S } });",
    "for (let at = 0, get = () => at; at < 2; at++) { at++; S out.push(get()); }",
    "for (let at = 0; at < 2; at++) { if (B) continue; later.push(() => at); }",
    "for (let at = 0; at < round; at++) { if (at > 2) return at; }",
    "while (++fuel < 5 && B) { S }",
    "switch (N) { case 1: S case N: S break; default: S case 2: S }",
    "try { S } finally { S }",
    "try { T } catch { out.push('caught'); }",
    "if (B) return N;",
  ],
  /** Statements that throw. */
  T: [
    "const fixed = 1; fixed = N;",
    "Object.freeze(record).x = N;",
    "const {} = record.none;",
    "Object.keys(record.none);",
    "(record.none?.x).y;",
    "(record.none?.x)();",
    "[].map(record.none);",
    "early = 1; let early;",
    "Object.fromEntries(['ab']);",
    "new Map([N]);",
    "((one = other, other = 1) => one)();",
  ],
};

/** What ends the recursion. */
const LEAVES: Readonly<Record<string, readonly string[]>> = {
  N: ["0", "1", "2", "4", "a", "b", "round"],
  B: ["true", "(round >= 4)", "(a < b)"],
  L: ["list", "[1, 2]"],
  I: ["list", "set", "cursor"],
  S: ["a++;", "out.push(b);"],
};

const expand = (random: Random, symbol: string, depth: number): string => {
  const isLeaf = depth <= 0 || random.below(4) === 0;
  const template = random.pick((isLeaf && LEAVES[symbol]) || GRAMMAR[symbol]!)!;
  return template.replaceAll(/\b[NBLIVST]\b/g, (inner) => expand(random, inner, depth - 1));
};

export const randomFunction = (random: Random): string => `(round) => {
  let a = 1, b = 2, key = "x", fuel = 0;
  const list = [3, 1, 2], set = new Set([1, 2]), map = new Map([[1, 2], [2, 3]]);
  const record = { x: 1, y: 0 }, lease = new Lease(0), cursor = list.values(), out = [], later = [];
  ${expand(random, "S", 3)}
  ${expand(random, "S", 2)}
  out.push(${expand(random, random.pick(["N", "B", "L"]), 2)});
  return [a, b, list, [...set], [...map], record, { ...lease }, [...cursor], out, later.map((get) => get())];
}`;
