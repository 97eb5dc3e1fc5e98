/**
 * Confirms a trace found under the `countsVotes` reduction by delivering its votes one by one. The
 * reduction over-approximates: it never consumes a vote, and lets a traitor vote twice at a node.
 */
import { InvalidModel } from "../../base/errors.ts";
import { violatesLiveness, canReach, MAX_FOLLOWING } from "../../semantics/traces/lasso-check.ts";
import { Interpreter } from "../../semantics/interpreter/interpreter.ts";
import { UnreducedRun } from "../../semantics/traces/unreduced.ts";
import { Impossible } from "../../semantics/interpreter/world.ts";
import type { Path } from "../states/path.ts";
import type { Tables } from "../states/tables.ts";
import { instanceWithout } from "../../model/instance.ts";
import { NotReducible } from "../../model/reductions.ts";
import { propertyScope, type CheckedProperty } from "../../model/properties/checked-property.ts";
import { settles } from "../../model/properties/evaluate.ts";

/**
 * @param path ends where the property is violated or the reachability goal is satisfied.
 * @param loop for a lasso, the length of its prefix.
 * @throws NotReducible if the trace is spurious when votes are delivered one by one.
 */
export const confirmPath = (
  tables: Tables,
  property: CheckedProperty,
  path: Path,
  loop?: number,
): void => {
  if (tables.instance.scenario.countsVotes !== true) return;
  try {
    if (isConfirmed(tables, property, path, loop)) return;
  } catch (error) {
    if (!(error instanceof Impossible || error instanceof InvalidModel)) throw error;
  }
  const reason = `the run found for ${property.name} is impossible if votes arrive one by one`;
  throw new NotReducible("countsVotes", reason);
};

const isConfirmed = (
  { instance, envelopes, history, voteGroups }: Tables,
  property: CheckedProperty,
  path: Path,
  loop: number | undefined,
): boolean => {
  const plain = new Interpreter(instanceWithout(instance, ["countsVotes"]), history.isKept);
  const run = new UnreducedRun(new Interpreter(instance, history.isKept, envelopes), plain, path);
  run.advance(loop);
  const scope = propertyScope(property);
  if (scope !== "state" && scope !== "step") run.deliverVotes();
  if (scope !== "run") {
    const seen = run.worlds.map((world) => plain.snapshot(world));
    return seen.findLastIndex((snapshot, at) => settles(snapshot, property, seen[at - 1])) >= 0;
  }
  if (loop === undefined) return canReach(plain, property, run.world, MAX_FOLLOWING) === false;
  const repeated = path.actions.slice(loop);
  if (repeated.some(({ kind, subject }) => kind === "deliver" && voteGroups.of(subject) !== null))
    return false;
  const prefixLength = run.actions.length;
  run.advance();
  return violatesLiveness(plain, property, {
    worlds: run.worlds,
    actions: run.actions,
    loop: prefixLength,
  });
};
