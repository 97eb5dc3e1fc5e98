/** Tests that the digest of a value changes with all that its functions can read, and no more. */
import { createRequire } from "node:module";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { reachableDigestOf } from "../../checks/io/modules/reachable-digest.ts";
import { project } from "../jobs/cache/project.ts";

/** Loads a module natively, in which `N` stands for a number, and returns its export `rule`. */
const ruleOf = (source: string, number: number): object => {
  const fill = (text: string): string => text.replaceAll(/\bN\b/g, String(number));
  const folder = project({
    "main.mjs": fill(source),
    "other.mjs": fill(
      "export const LIMIT = N, FIXED = 1; export function own() { return this.LIMIT; }",
    ),
  });
  return createRequire(import.meta.url)(join(folder, "main.mjs")).rule;
};

const digestOf = (source: string, number: number) => reachableDigestOf(ruleOf(source, number));

/** Loads a case before any test runs, since a digest lists all scripts again if it meets a new one. */
const withRules = ([name, source]: readonly string[]) =>
  [name, ruleOf(source!, 1), ruleOf(source!, 2)] as const;

describe("the digest of a function", () => {
  it.each(
    [
      ["its code", "export const rule = () => N;"],
      ["a constant", "const limit = N; export const rule = () => limit;"],
      ["a helper's constant", "const a = N, b = () => a; export const rule = () => b();"],
      ["an import", 'import { LIMIT as a } from "./other.mjs"; export const rule = () => a;'],
      ["a namespace", 'import * as o from "./other.mjs"; export const rule = () => o.LIMIT;'],
      [
        "a method's module",
        'import * as o from "./other.mjs"; export const rule = () => o.own ();',
      ],
      ["a factory's argument", "export const rule = ((limit) => () => limit)(N);"],
      ["a default argument", "const limit = N; export const rule = (a = limit) => a;"],
      ["a spread list", "const all = [N]; export const rule = () => [...all];"],
      ["a later assignment", "let limit = 0; export const rule = () => limit; limit = N;"],
      ["a map of sets", "const a = new Map([[0, new Set([N])]]); export const rule = () => a;"],
      ["a getter", "const a = N, b = { get c() { return a; } }; export const rule = () => b.c;"],
      ["a prototype", "const a = Object.create({ b: N }); export const rule = () => a.b;"],
      ["a class", "const a = N; class B { c = a; } export const rule = () => new B().c;"],
      ["a regular expression", "const a = /N/; export const rule = () => a;"],
      ["a variable in a template", "const a = N; export const rule = () => `'${a}'`;"],
      ["what looks like a comment", "export const rule = () => [/[//]/, N];"],
      ["what looks like a string", "const a = N; export const rule = () => [/'/, a, /'/];"],
      ["a name beyond ASCII", "const é = N; export const rule = () => é;"],
    ].map(withRules),
  )("changes with %s", (_, first, second) => {
    const digests = [first, second].map(reachableDigestOf);

    expect(digests).not.toContain(null);
    expect(digests[0]).not.toBe(digests[1]);
  });

  it.each([
    ["a global", "globalThis.digestedLimit = N; export const rule = () => digestedLimit;"],
    ["an addition to a built-in", "Math.digestedLimit = N; export const rule = () => 0;"],
  ])("changes with %s", (_, source) => {
    const digests = [1, 2].map((number) => digestOf(source, number));
    for (const holder of [globalThis, Math]) Reflect.deleteProperty(holder, "digestedLimit");

    expect(digests[0]).not.toBe(digests[1]);
  });

  it.each(
    [
      ["a comment", "export const rule = () => /* N */ 0;"],
      ["another function's variable", "const a = N; export const b = () => a, rule = () => 'a';"],
      ["another export", 'import * as o from "./other.mjs"; export const rule = () => [o.FIXED];'],
    ].map(withRules),
  )("ignores %s", (_, first, second) => {
    const digest = reachableDigestOf(first);

    expect(digest).not.toBeNull();
    expect(reachableDigestOf(second)).toBe(digest);
  });

  it.each(
    [
      ["a bound function", "export const rule = ((a) => a).bind(null, N);"],
      ["a proxy", "const a = new Proxy({}, { get: () => N }); export const rule = () => a.b;"],
      ["a weak map", "const a = new WeakMap([[Math, N]]); export const rule = () => a;"],
      ["a date", "const a = new Date(N); export const rule = () => a;"],
      ["a boxed number", "const a = Object(N); export const rule = () => a + 0;"],
      [
        "a private field",
        "const a = new (class { #b = N; c() { return this.#b; } })(); export const rule = () => a.c();",
      ],
      [
        "a captured this",
        "export const rule = function () { return () => this.a; }.call({ a: N });",
      ],
      ["eval", "const a = N; export const rule = () => eval('a');"],
      ["the environment", "export const rule = () => process.env.LIMIT;"],
    ].map(withRules),
  )("is unknown if it reaches %s", (_, rule) => {
    expect(reachableDigestOf(rule)).toBeNull();
  });
});
