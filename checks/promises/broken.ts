/** Tells how a promise is broken. The run is judged on plain values before it is shown. */
import { follow } from "../counterexamples/counterexample.ts";
import { breaksPromise, canReach, endlessTrace } from "../counterexamples/endless.ts";
import { Interpreter } from "../counterexamples/interpreter.ts";
import { withoutShadows, withShadows } from "../counterexamples/shadows.ts";
import { continued, pathText, type Path } from "../exploration/path.ts";
import { stepBetween } from "../exploration/taken.ts";
import { readsHistory, type Claim } from "../properties/claims.ts";
import type { Counterexample } from "../results/trace.ts";
import type { Search } from "../search/search.ts";
import type { Lasso, Violated } from "./answer.ts";
import { trapOf } from "./trap-story.ts";

/** The most worlds that are looked at again, to see that a trap is one. */
const MAX_WORLDS = 1_000;

/** @throws Error if the run does not break the promise on plain values: that is an engine bug. */
export const brokenPromise = (
  search: Search,
  claims: readonly Claim[],
  claim: Claim,
  { row, lasso }: Violated,
): Counterexample => {
  const { tables, found } = search;
  const { instance, envelopes } = tables;
  const interpreter = new Interpreter(instance, readsHistory(instance, claims), envelopes);
  const stem = lasso === undefined ? found.pathTo(row) : pathAlong(search, lasso);
  const loop = stem.actions.length;
  const path = lasso === undefined ? stem : continued(stem, lasso.loop);
  const worlds = follow(interpreter, path).map(({ world }) => world);
  const isBroken =
    lasso === undefined
      ? canReach(interpreter, claim, worlds.at(-1)!, MAX_WORLDS) !== true
      : breaksPromise(interpreter, claim, { worlds, actions: path.actions, loop });
  if (!isBroken)
    throw new Error(`the run found for "${claim.name}" does not bear it out when it is run again`);
  const ending =
    lasso === undefined ? { trap: trapOf(search, claim, interpreter, path) } : { loop };
  // With traitors, a typed path has the steps of their shadows, too.
  const typed = instance.traitors === 0 ? path : withShadows(tables, path);
  const shown = withoutShadows(tables, typed ?? path);
  return {
    ...endlessTrace(interpreter, shown, { claim, claims }, ending, !search.goesOn),
    minimal: lasso === undefined && !search.goesOn && instance.traitors === 0,
    path: typed === null || search.goesOn ? null : pathText(typed),
  };
};

const pathAlong = ({ found, tables }: Search, { stem }: Lasso): Path => {
  const steps = stem
    .slice(1)
    .map((row, at) => stepBetween(tables, found.columns(stem[at]!), found.columns(row)));
  return continued(found.pathTo(stem[0]!), steps);
};
