/** Random temporal formulas, and an oracle that tries them on all short fair lassos of a graph. */
import { type Model, type Property, temporal } from "../../../models/language/protocol.ts";
import type { Engine } from "../compare.ts";
import { SCENARIO } from "../names.ts";
import type { Prng } from "../prng.ts";
import { systemOf, withDrops } from "../semantics.ts";
import { isStrong, obligationsOf, type UnlabelledVertex } from "./brute-force.ts";
import { statesOf } from "./graph.ts";
import { isIn, randomGraph, seen } from "./graphs.ts";

/** A predicate's name, or an operator and its operands. */
type Tree = string | readonly [string, Tree] | readonly [string, Tree, Tree];

const UNARY = ["!", "[]", "<>", "[]", "<>"];
const BINARY = ["&&", "||", "=>", "=>", "~>", "U", "W"];

export const randomTree = (prng: Prng, names: readonly string[], depth = 3): Tree => {
  if (depth === 0 || (depth < 3 && prng.chance(0.15))) return prng.pick(names);
  const operand = (): Tree => randomTree(prng, names, depth - 1);
  if (prng.chance(0.15))
    return prng.chance(0.5) ? ["[]", ["<>", operand()]] : ["<>", ["[]", operand()]];
  return prng.chance(0.4)
    ? [prng.pick(UNARY), operand()]
    : [prng.pick(BINARY), operand(), operand()];
};

export const treeText = (tree: Tree): string => {
  if (typeof tree === "string") return tree;
  const [op, left, right] = tree;
  return right === undefined ? op + treeText(left) : `(${treeText(left)} ${op} ${treeText(right)})`;
};

type Predicates = Readonly<Record<string, (seen: never) => boolean>>;

/** The property with a formula, and those of the predicates that it names. */
export const formulaOver = (
  observation: Property["observation"],
  text: string,
  all: Predicates,
) => {
  const used = Object.entries(all).filter(([name]) => text.includes(name));
  return temporal(observation, text, Object.fromEntries(used) as never);
};

/**
 * The textbook semantics, on the word `prefix cycle cycle ...`.
 * @param word the names of the true predicates in each state; the cycle begins at `loop`.
 */
const satisfies = (tree: Tree, word: readonly string[], loop: number, at = 0): boolean => {
  if (typeof tree === "string") return word[at]!.includes(tree);
  const [op, left, right = left] = tree;
  const [p, q] = [left, right].map((operand) => (to: number) => satisfies(operand, word, loop, to));
  const all = [...word.keys()];
  const future = [...all.slice(at), ...all.slice(loop)];
  const release = (): number | undefined => future.find((to) => q!(to) || !p!(to));
  const operators: Readonly<Record<string, () => boolean>> = {
    "!": () => !p!(at),
    "&&": () => p!(at) && q!(at),
    "||": () => p!(at) || q!(at),
    "=>": () => !p!(at) || q!(at),
    "[]": () => future.every(p!),
    "<>": () => future.some(p!),
    "~>": () => satisfies(["[]", ["=>", left, ["<>", right]]], word, loop, at),
    U: () => release() !== undefined && q!(release()!),
    W: () => release() === undefined || q!(release()!),
  };
  return operators[op]!();
};

/** The oracle lengthens its paths until they are more than this, or have this many steps. */
const [MAX_PATHS, MAX_STEPS] = [500, 9];

interface Walk {
  readonly states: readonly number[];
  /** The fairness classes of each step. */
  readonly taken: readonly (readonly string[])[];
}

/** Lists all fair lassos of up to `length` steps. */
const fairLassos = (graph: readonly (UnlabelledVertex & { readonly isInitial: boolean })[]) => {
  const lassos: { readonly states: readonly number[]; readonly loop: number }[] = [];
  let walks: Walk[] = graph.flatMap((one, at) =>
    one.isInitial ? { states: [at], taken: [] } : [],
  );
  for (let length = 0; ; length++) {
    for (const { states, taken } of walks)
      for (const [loop, state] of states.entries()) {
        if (state !== states.at(-1) || graph[state]!.isOutside) continue;
        const enabled = states.slice(loop).map((at) => obligationsOf(graph[at]!, true));
        const served = new Set(taken.slice(loop).flat());
        const isStarved = (name: string): boolean =>
          !served.has(name) && (isStrong(name) || enabled.every((names) => names.includes(name)));
        if (!enabled.flat().some(isStarved)) lassos.push({ states, loop });
      }
    walks = walks.flatMap(({ states, taken }) =>
      graph[states.at(-1)!]!.edges.map(({ to, fairnessClasses }) => ({
        states: [...states, to],
        taken: [...taken, fairnessClasses],
      })),
    );
    if (walks.length > MAX_PATHS || length === MAX_STEPS) return { lassos, length };
  }
};

const NAMES = ["p", "q", "r"];

/** Checks random formulas on a random graph, with the engine and on its lassos. */
export const compareFormulas = async (prng: Prng, engine: Engine) => {
  const walk = randomGraph(prng);
  const places = [0, 1, 2, 3, 4, 5, 6];
  const predicates = Object.fromEntries(
    NAMES.map((name) => [name, isIn(...prng.some(places, 0.5))]),
  );
  const trees = Array.from({ length: 6 }, () => randomTree(prng, NAMES));
  const properties = Object.fromEntries(
    trees.map((tree, at) => [`f${at}`, formulaOver(seen, treeText(tree), predicates)]),
  );
  const model: Model = { ...walk, properties };
  const scenario = withDrops(model.scenarios[SCENARIO]!, model);
  const system = systemOf(model, scenario, [properties["f0"]!]);
  const graph = statesOf(system, scenario, 200);
  if (graph === null) return null;
  const letters = graph.map(({ world }) =>
    NAMES.filter((name) => predicates[name]!(system.see(seen, world) as never)).join(""),
  );
  const { lassos, length } = fairLassos(graph);
  const words = new Map(
    lassos.map(({ states, loop }) => {
      const word = states.map((at) => letters[at]!);
      return [`${word.join()} ${loop}`, { word, loop }];
    }),
  );
  const someRun = (tree: Tree): boolean =>
    [...words.values()].some(({ word, loop }) => satisfies(tree, word, loop));
  const isBounded = graph.some(({ isOutside, limited }) => isOutside || limited.length > 0);
  const [features, differences]: [string[], string[]] = [[], []];
  for (const [at, tree] of trees.entries()) {
    const report = await engine(model, { properties: [`f${at}`] });
    const { status, lasso } = report.properties[0]!;
    const isVacuous = report.vacuity.some((reason) => reason.includes("is never triggered"));
    const [op, premise, conclusion] = tree;
    const isPlain = op === "=>" && !/[=~]>/.test(treeText(conclusion!));
    const faults = {
      "misses a violation": status !== "violated" && someRun(["!", tree]),
      "has a false lasso": lasso !== undefined && lasso.length <= length && !someRun(["!", tree]),
      "is undecided without a bound": status === "undecided" && !isBounded,
      "misses a run with its premise": isPlain && isVacuous && someRun(premise!),
    };
    for (const [fault, isThere] of Object.entries(faults))
      if (isThere) differences.push(`${treeText(tree)} ${fault}`);
    const shape = lasso === undefined ? "prefix" : lasso.loop < lasso.length ? "cycle" : "end";
    features.push(isVacuous ? "vacuous" : status === "violated" ? shape : status);
  }
  return { recipe: model, features, differences };
};
