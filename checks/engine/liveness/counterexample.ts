/** Builds the counterexample to a liveness property, and validates it in the interpreter. */
import { follow, withoutIn } from "../../semantics/traces/counterexample.ts";
import { violatesLiveness, canReach, livenessTrace } from "../../semantics/traces/lasso-check.ts";
import { Interpreter } from "../../semantics/interpreter/interpreter.ts";
import { withoutShadows, withShadows } from "../states/shadows.ts";
import { continued, pathText, type Path } from "../states/path.ts";
import { stepBetween } from "../states/taken.ts";
import { readsHistory, type CheckedProperty } from "../../model/properties/checked-property.ts";
import type { Counterexample } from "../../results/trace.ts";
import type { Search } from "../search/search.ts";
import type { Lasso, LivenessViolation } from "./result.ts";
import { explainUnreachableGoal } from "./explain-unreachable.ts";

/**
 * The maximum number of states that the interpreter explores to confirm that a goal is unreachable.
 * `checkAlwaysPossible` has already confirmed it on the whole state graph.
 */
const MAX_WORLDS = 1_000;

/** @throws Error if the replayed run does not violate the property, which is an engine bug. */
export const livenessCounterexample = (
  search: Search,
  properties: readonly CheckedProperty[],
  property: CheckedProperty,
  violated: LivenessViolation,
): Counterexample => {
  const { lasso } = violated;
  const { tables } = search;
  const { instance, envelopes } = tables;
  const interpreter = new Interpreter(instance, readsHistory(instance, properties), envelopes);
  const { path, loop = path.actions.length } = runOf(search, violated);
  const worlds = follow(interpreter, path).map(({ world }) => world);
  const isViolated =
    lasso === undefined
      ? canReach(interpreter, property, worlds.at(-1)!, MAX_WORLDS) !== true
      : violatesLiveness(interpreter, property, { worlds, actions: path.actions, loop });
  if (!isViolated)
    throw new Error(`the run found for "${property.name}" does not violate it on replay`);
  const ending =
    lasso === undefined
      ? { trap: explainUnreachableGoal(search, property, interpreter, path) }
      : { loop };
  // `replay --path` runs a correct copy of each traitor, to tell lies from truthful messages, so
  // the path must include the steps of those copies.
  const replayPath = instance.traitors === 0 ? path : withShadows(tables, path);
  const shown = withoutShadows(tables, replayPath ?? path);
  return {
    ...livenessTrace(interpreter, shown, { property, properties }, ending, !search.continuesTrace),
    minimal: lasso === undefined && !search.continuesTrace && instance.traitors === 0,
    path:
      replayPath === null || search.continuesTrace || withoutIn(instance).without
        ? null
        : pathText(replayPath),
  };
};

/** Returns the path of a violation; for a lasso, also the length of its prefix. */
export const runOf = (
  search: Search,
  { row, lasso }: LivenessViolation,
): { readonly path: Path; readonly loop?: number } => {
  if (lasso === undefined) return { path: search.found.pathTo(row) };
  const prefix = prefixPathOf(search, lasso);
  return { path: continued(prefix, lasso.loop), loop: prefix.actions.length };
};

const prefixPathOf = ({ found, tables }: Search, { prefix }: Lasso): Path => {
  const steps = prefix
    .slice(1)
    .map((row, at) => stepBetween(tables, found.columns(prefix[at]!), found.columns(row)));
  return continued(found.pathTo(prefix[0]!), steps);
};
