/** Compares the interpreter of symbolic execution with V8, on plain values. */
import { describe, expect, it } from "vitest";
import { executeSymbolically } from "../../../checks/proofs/prove/symbolic/evaluator.ts";
import { giveUp } from "../../../checks/model/functions/syntax/unsupported.ts";
import { Sources } from "../../../checks/model/functions/syntax/sources.ts";
import { functionOf } from "../../model/functions/compiled.ts";

interface Input {
  readonly items: readonly number[];
  readonly name: string;
  readonly inner?: { readonly value: number };
}

const INPUTS: readonly Input[] = [
  { items: [], name: "" },
  { items: [3, 0, 2, 2], name: "a1", inner: { value: 0 } },
];

const ORACLE = { ask: () => giveUp("it asks"), callBuiltIn: () => giveUp("it calls") };
const sources = new Sources();
const interpret = (callee: unknown, input: Input): unknown =>
  executeSymbolically(sources, ORACLE, callee, [input]);

const log: string[] = [];
const [DIGIT, DIGITS, NEXT] = [/\d/, /\d/g, /./y];
const tools = {
  offset: 2,
  shift(value: number): number {
    return value + this.offset;
  },
};

describe("the interpreter", () => {
  it.each<[string, (input: Input) => unknown]>([
    ["patterns", ({ items: [first = 7, , ...rest], ...others }) => [first, rest, others]],
    ["optional chains", ({ inner }) => [inner?.value.toFixed(1).length, inner?.value ?? -1]],
    ["texts", ({ name, items }) => `${name.slice(1)}\n${items.join("-")}${+name}`],
    ["methods", ({ items }) => items.flatMap((item) => (item ? [tools.shift(item)] : []))],
    [
      "records",
      ({ name }) => Object.entries({ z: 1, ...tools, [name]: 2, z2: 3 }).map(([key]) => key),
    ],
    ["sets", ({ items }) => [...new Set(items)].toSorted((left, right) => left - right)],
    [
      "the algebra of sets",
      ({ items }) => {
        const [set, other] = [new Set(items), new Set([2, 5])];
        const shared = set.intersection(other).add(7);
        return [set.union(other), shared, set.difference(other), set.isDisjointFrom(other)];
      },
    ],
    [
      "patterns of text",
      ({ name }) => [DIGIT.test(name), name.replace(DIGITS, "x"), /^(a)/g.exec(name)?.[1]],
    ],
    [
      "clones",
      (input) => {
        const copy = structuredClone({ input, added: [0] });
        copy.added.push(1);
        return copy;
      },
    ],
    [
      "loops and closures",
      ({ items }) => {
        const getters = [];
        for (let index = 0; index < items.length; index++) {
          if (items[index] === 0) continue;
          getters.push(() => index);
          if (index > 1) break;
        }
        return getters.map((getter) => getter());
      },
    ],
    [
      "switches and assignments",
      ({ items }) => {
        const counts: Record<string, number> = {};
        for (const item of items)
          switch (item) {
            case 0:
              break;
            default:
            case 2:
              counts["first"] ??= item;
              counts["all"] = (counts["all"] ?? 0) + 1;
              counts["all"] *= 2;
          }
        return counts;
      },
    ],
  ])("computes what V8 does with %s", (_, callee) => {
    expect(INPUTS.map((input) => interpret(callee, input))).toEqual(INPUTS.map(callee));
  });

  it.each<[string, (input: Input) => unknown]>([
    ["outlives the call", ({ name }) => log.push(name)],
    ["outlives the call", () => tools.offset++],
    ["outlives the call", ({ name }) => DIGITS.test(name)],
    ["outlives the call", ({ name }) => name.replace(NEXT, "")],
    ["source cannot be read", () => Math.random()],
    ["source cannot be read", tools.shift.bind(tools, 1)],
  ])("stops at hidden state: %s", (reason, callee) => {
    expect(() => interpret(callee, INPUTS[1]!)).toThrow(reason);
    expect([log, tools.offset]).toEqual([[], 2]);
  });

  it.each([
    ["outlives the call", "() => counts.getOrInsert(1, 0)"],
    ["using", "() => { let n = 0; { using it = { [Symbol.dispose]: () => n++ }; } return n; }"],
    [
      "using",
      "() => { let n = 0; for (using it of [{ [Symbol.dispose]: () => n++ }]); return n; }",
    ],
    ["calls groupBy", "({ items }) => Map.groupBy(items, Boolean)"],
    ["source cannot be read", "({ items }) => items.values().some(Boolean)"],
    ["source cannot be read", "() => Temporal.Now.instant()"],
  ])("stops with %s at %s", (reason, text) => {
    const callee = functionOf(text, "const counts = new Map()");
    expect(() => interpret(callee, INPUTS[1]!)).toThrow(reason);
  });
});
