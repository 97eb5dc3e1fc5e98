/** Turns the violation that a guided search found into a shrunk and replayed counterexample. */
import { StateChecker } from "../../../engine/evaluation/state-checker.ts";
import { counterexampleAlong } from "../../../engine/liveness/counterexample.ts";
import { replayerOf } from "../../../engine/states/path-replayer.ts";
import { pathArgument } from "../../../engine/states/path.ts";
import { withShadows } from "../../../engine/states/shadows.ts";
import type { Counterexample } from "../../../results/report.ts";
import { counterexampleOf } from "../../../semantics/traces/replayer.ts";
import { isLiveness } from "../liveness.ts";
import { minimised } from "../minimise.ts";
import { walk, type PickMove } from "../walk.ts";
import { PathWalker } from "../walker.ts";
import type { Explorer } from "./explorer.ts";
import type { Found } from "./search.ts";
import { shrunk } from "./shrink.ts";

interface Explained {
  readonly property: string;
  readonly counterexample: Counterexample;
}

/** @throws Error if the replayed run does not violate the property, which is an engine bug. */
export const explained = (explorer: Explorer, found: Found): Explained =>
  explorer.tables.instance.inRounds ? inRounds(explorer, found) : byActions(explorer, found);

const byActions = (explorer: Explorer, found: Found): Explained => {
  const { tables, properties } = explorer;
  const { property, ...run } = shrunk(explorer, found);
  if (isLiveness(property)) {
    const bounds = new StateChecker(tables, []);
    const mayExpand = (columns: readonly number[]): boolean => !bounds.isOutside(columns);
    const explored = { tables, has: () => true, mayExpand };
    const trace = counterexampleAlong(explored, properties, property, run);
    return { property: property.name, counterexample: { ...trace, minimal: false } };
  }
  // `replay --path` runs a loyal copy of each traitor, whose steps the path must include.
  const path = tables.instance.traitors === 0 ? run.path : withShadows(tables, run.path);
  const { traceOf, snapshots } = replayerOf(tables, properties);
  const options = { property, properties, minimal: false };
  const trace = counterexampleOf({ traceOf, snapshots }, path ?? run.path, options);
  return {
    property: property.name,
    counterexample: { ...trace, path: path && pathArgument(path) },
  };
};

const inRounds = ({ tables, properties }: Explorer, found: Found): Explained => {
  const walker = new PathWalker(tables.instance, properties);
  const stateChecker = new StateChecker(walker.tables, properties);
  const property = properties.find(({ name }) => name === found.property)!;
  const [initial = 0, ...numbers] = found.numbers;
  const picks = numbers.map(
    (number): PickMove =>
      (possible) =>
        possible[number]!,
  );
  const path = walk(walker, stateChecker, { initial, picks }, () => false);
  const shortest = minimised(walker, stateChecker, path, property);
  return { property: property.name, counterexample: walker.counterexampleOf(shortest, property) };
};
