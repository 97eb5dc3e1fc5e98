/**
 * Confirms a trace found under the `countsVotes` reduction by delivering its votes one by one. The
 * reduction over-approximates: it never consumes a vote, and lets a traitor vote twice at a node.
 */
import { InvalidModel } from "../../base/errors.ts";
import { breaksPromise, canReach, MAX_FOLLOWING } from "../../semantics/traces/lasso-check.ts";
import { Interpreter } from "../../semantics/interpreter/interpreter.ts";
import { UnreducedRun } from "../../semantics/traces/unreduced.ts";
import { Impossible } from "../../semantics/interpreter/world.ts";
import type { Path } from "../states/path.ts";
import type { Tables } from "../states/tables.ts";
import { instanceWithout } from "../../model/instance.ts";
import { NotReducible } from "../../model/reductions.ts";
import { askedOf, type Claim } from "../../model/properties/claims.ts";
import { settles } from "../../model/properties/evaluate.ts";

/**
 * @param path ends where the property is violated or the witness is met.
 * @param loop for a lasso, the length of its prefix.
 * @throws NotReducible if the trace is spurious when votes are delivered one by one.
 */
export const confirmPath = (tables: Tables, claim: Claim, path: Path, loop?: number): void => {
  if (tables.instance.scenario.countsVotes !== true) return;
  try {
    if (isConfirmed(tables, claim, path, loop)) return;
  } catch (error) {
    if (!(error instanceof Impossible || error instanceof InvalidModel)) throw error;
  }
  const reason = `the run found for ${claim.name} is impossible if votes arrive one by one`;
  throw new NotReducible("countsVotes", reason);
};

const isConfirmed = (
  { instance, envelopes, history, ballots }: Tables,
  claim: Claim,
  path: Path,
  loop: number | undefined,
): boolean => {
  const plain = new Interpreter(instanceWithout(instance, ["countsVotes"]), history.isKept);
  const run = new UnreducedRun(new Interpreter(instance, history.isKept, envelopes), plain, path);
  run.advance(loop);
  const asked = askedOf(claim);
  if (asked !== "state" && asked !== "step") run.deliverVotes();
  if (asked !== "run") {
    const seen = run.worlds.map((world) => plain.snapshot(world));
    return seen.findLastIndex((snapshot, at) => settles(snapshot, claim, seen[at - 1])) >= 0;
  }
  if (loop === undefined) return canReach(plain, claim, run.world, MAX_FOLLOWING) === false;
  const repeated = path.actions.slice(loop);
  if (repeated.some(({ kind, subject }) => kind === "deliver" && ballots.of(subject) !== null))
    return false;
  const stem = run.actions.length;
  run.advance();
  return breaksPromise(plain, claim, { worlds: run.worlds, actions: run.actions, loop: stem });
};
