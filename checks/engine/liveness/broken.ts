/** Builds the counterexample to a liveness property, and validates it in the interpreter. */
import { follow, withoutIn } from "../../semantics/traces/counterexample.ts";
import { breaksPromise, canReach, endlessTrace } from "../../semantics/traces/lasso-check.ts";
import { Interpreter } from "../../semantics/interpreter/interpreter.ts";
import { withoutShadows, withShadows } from "../states/shadows.ts";
import { continued, pathText, type Path } from "../states/path.ts";
import { stepBetween } from "../states/taken.ts";
import { readsHistory, type Claim } from "../../model/properties/claims.ts";
import type { Counterexample } from "../../results/trace.ts";
import type { Search } from "../search/search.ts";
import type { Lasso, Violated } from "./answer.ts";
import { trapOf } from "./trap-story.ts";

/**
 * The maximum number of states that the interpreter explores to confirm that a goal is unreachable.
 * `checkAlwaysPossible` has already confirmed it on the whole state graph.
 */
const MAX_WORLDS = 1_000;

/** @throws Error if the replayed run does not violate the property, which is an engine bug. */
export const brokenPromise = (
  search: Search,
  claims: readonly Claim[],
  claim: Claim,
  violated: Violated,
): Counterexample => {
  const { lasso } = violated;
  const { tables } = search;
  const { instance, envelopes } = tables;
  const interpreter = new Interpreter(instance, readsHistory(instance, claims), envelopes);
  const { path, loop = path.actions.length } = runOf(search, violated);
  const worlds = follow(interpreter, path).map(({ world }) => world);
  const isBroken =
    lasso === undefined
      ? canReach(interpreter, claim, worlds.at(-1)!, MAX_WORLDS) !== true
      : breaksPromise(interpreter, claim, { worlds, actions: path.actions, loop });
  if (!isBroken) throw new Error(`the run found for "${claim.name}" does not violate it on replay`);
  const ending =
    lasso === undefined ? { trap: trapOf(search, claim, interpreter, path) } : { loop };
  // With traitors, a path for `replay --path` includes the steps of their loyal shadow copies.
  const typed = instance.traitors === 0 ? path : withShadows(tables, path);
  const shown = withoutShadows(tables, typed ?? path);
  return {
    ...endlessTrace(interpreter, shown, { claim, claims }, ending, !search.goesOn),
    minimal: lasso === undefined && !search.goesOn && instance.traitors === 0,
    path: typed === null || search.goesOn || withoutIn(instance).without ? null : pathText(typed),
  };
};

/** Returns the path of a violation; for a lasso, also the length of its prefix. */
export const runOf = (
  search: Search,
  { row, lasso }: Violated,
): { readonly path: Path; readonly loop?: number } => {
  if (lasso === undefined) return { path: search.found.pathTo(row) };
  const stem = pathAlong(search, lasso);
  return { path: continued(stem, lasso.loop), loop: stem.actions.length };
};

const pathAlong = ({ found, tables }: Search, { stem }: Lasso): Path => {
  const steps = stem
    .slice(1)
    .map((row, at) => stepBetween(tables, found.columns(stem[at]!), found.columns(row)));
  return continued(found.pathTo(stem[0]!), steps);
};
