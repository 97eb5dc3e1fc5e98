import { match } from "ts-pattern";
import { expect, it } from "vitest";
import { seemsToHaveSideEffects } from "../../../checks/model/functions/syntax/effects-guess.ts";
import { findSideEffects } from "../../../checks/model/functions/syntax/side-effects.ts";
import { isStateMachineSafe } from "../../../models/consensus/shared/raft-invariants.ts";
import { functionOf } from "./compiled.ts";

const OUTER = `
  let count = 0;
  const seen = [];
  const isUp = (node) => node.up;
  const tick = () => count++;
  const viaTick = () => tick();
  const remember = (list, item) => list.push(item);
  const helpers = { isUp, tick, get next() { return count++; }, map: () => seen };
  const views = { slice: () => seen };
  const table = new Map([["a", tick]]);
  const counts = new Map();
  const bound = isUp.bind(null);
  const iterator = seen.values();
  const coverage = { path: "model.js", statementMap: {}, s: { 0: 0 } };
  function cov_1() { return coverage; }
  const own = { s: { 0: 0 } };
  function cov_2() { return own; }
`;
const effectsOf = (text: string) => findSideEffects(functionOf(text, OUTER));

it.each([
  "(nodes) => nodes.every(isUp) && nodes.some((node) => helpers.isUp(node))",
  "(nodes) => { let count = 0; for (const node of nodes) count += node; return count; }",
  "(nodes) => { const seen = new Set(); nodes.forEach((node) => seen.add(node)); return seen; }",
  "(nodes) => [...nodes.values()].sort().concat(nodes.map(Number).reverse())",
  "(nodes) => { let sum = 0; nodes.reduceRight((_, node) => (sum += node), 0); return sum; }",
  "(nodes) => nodes.with(0, 1).sort()",
  "(node) => Object.assign({}, node, { count: Math.max(node.tick, 1) })",
  "function depth(node) { return node ? depth(node.next) + 1 : 0; }",
  "(node) => { cov_1().s[0]++; return (cov_1().s[0]++, node); }",
])("%s has no side effects", (text) => expect(effectsOf(text)).toBe("none"));

it.each([
  "() => viaTick()",
  "() => helpers.tick()",
  "() => helpers.next",
  "(key) => table.get(key)()",
  "(node) => remember(seen, node)",
  "(node) => seen['push'](node)",
  "(node) => Object.assign(seen, node)",
  "(node) => delete seen[node]",
  "(nodes) => { for (count of nodes); }",
  "(nodes) => { [seen[0]] = nodes; }",
  "() => { { let count = 0; } count++; }",
  "(node) => console.log(node)",
  "(node) => counts.getOrInsert(node, counts.size)",
  "(node) => counts.getOrInsertComputed(node, () => counts.size)",
])("%s has a side effect", (text) => expect(effectsOf(text)).toBe("found"));

it.each([
  "(nodes) => { let sum = 0; return nodes.every((node) => (sum += node) < 3); }",
  "(nodes) => { const met = []; return nodes.every((node) => met.push(node) < 3); }",
  "(nodes) => { const rest = nodes.values(); return nodes.every(() => rest.next().value); }",
  "() => { const alias = seen; alias.pop(); }",
  "() => { let list = []; list = seen; list.pop(); }",
  "() => helpers.map().pop()",
  "() => { const alias = views; return alias.slice().pop(); }",
  "() => ({ sort: () => seen }).sort().pop()",
  "(nodes) => nodes.forEach(seen.push, seen)",
  "(key) => seen[key]()",
  "() => [...iterator]",
  "(nodes) => { let count = 0; return nodes.values().map(() => count++).some(Boolean); }",
  "(nodes) => { let count = 0; return Iterator.from(nodes).map(() => count++).some(Boolean); }",
  "() => Temporal.Now.instant()",
  "(node) => bound(node)",
  "(node) => eval(node)",
  "() => undeclared()",
  "() => Math.random()",
  "() => { cov_2().s[0]++; }",
  "(cov_1) => { cov_1().s[0]++; }",
  "() => (0, cov_1().s[0]++)",
])("%s may have a side effect", (text) => expect(effectsOf(text)).toBe("unknown"));

it("follows imports into the modelling language, and knows match", () => {
  const predicate = (logs: number[][]) =>
    match(logs)
      .with([], () => true)
      .otherwise(() => isStateMachineSafe(logs, []));
  expect(findSideEffects(predicate)).toBe("none");
});

it("the quick test distinguishes a coverage counter from a model's counter", () => {
  const functions = ["cov_1", "cov_2"].map((name) =>
    functionOf(`() => { ${name}().s[0]++; }`, OUTER),
  );
  expect(functions.map(seemsToHaveSideEffects)).toEqual([false, true]);
});

it("does not trust a borrowed native, or an own method with the name of a list's", () => {
  const borrows = (key: "push") => {
    const seen: number[] = [];
    return [1].every((item) => [item].map(seen[key] as never, seen));
  };
  const disguises = (list: number[]) => {
    let count = 0;
    return { map: (test: () => boolean) => list.every(test) }.map(() => count++ < 3);
  };
  expect([findSideEffects(borrows), findSideEffects(disguises)]).toEqual(["unknown", "unknown"]);
});

it("tells data with the name of a list's method from a method that is assigned later", () => {
  const assigns = (list: number[]) => {
    const holder: { map?: object } = {};
    holder.map = () => list.every(Boolean);
    return holder;
  };
  expect(findSideEffects(assigns)).toBe("unknown");
  expect(findSideEffects((list: number[]) => ({ split: list.length > 1 }))).toBe("none");
});
