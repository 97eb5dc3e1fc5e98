/** Judges runs without end on plain values: whether they break a promise, and are fair. */
import type { Action } from "../exploration/actions.ts";
import { Fairness } from "../exploration/fairness.ts";
import { whyOf } from "../explanation/why.ts";
import type { Claim } from "../properties/claims.ts";
import { isDue, settles } from "../properties/evaluate.ts";
import type { Counterexample } from "../results/trace.ts";
import { actionReplayer, follow, traceOf, type PlainPath } from "./counterexample.ts";
import type { Interpreter } from "./interpreter.ts";
import { isSameWorld, keyOf, type World } from "./world.ts";

/** The most worlds after a trap that a replay looks at. */
export const MAX_FOLLOWING = 20_000;

/**
 * Returns the ending of a run that breaks a promise; null if it does not.
 * Undefined if too much can follow the run to say whether it ends in a trap.
 * @param loop the number of steps before those that repeat for ever; by default, any is tried.
 */
export const endingOf = (
  interpreter: Interpreter,
  claim: Claim,
  path: PlainPath,
  loop?: number,
): Ending | null | undefined => {
  const worlds = follow(interpreter, path).map(({ world }) => world);
  if (claim.property.kind === "alwaysPossible") {
    const isPossible = canReach(interpreter, claim, worlds.at(-1)!, MAX_FOLLOWING);
    if (isPossible === null) return undefined;
    return isPossible ? null : { trap: { goesOn: [], wayOut: null } };
  }
  // Of several loops, the shortest.
  const begins = loop === undefined ? [...worlds.keys()].toReversed() : [loop];
  const { actions } = path;
  const found = begins.find((at) =>
    breaksPromise(interpreter, claim, { worlds, actions, loop: at }),
  );
  return found === undefined ? null : { loop: found };
};

type Ending = Pick<Counterexample, "loop" | "trap">;

/**
 * The trace of a broken promise, with an explanation.
 * @param isShortest whether it is known that only the last step leads into a trap.
 */
export const endlessTrace = (
  interpreter: Interpreter,
  path: PlainPath,
  { claim, claims }: { readonly claim: Claim; readonly claims: readonly Claim[] },
  ending: Ending,
  isShortest = false,
): Counterexample => {
  const trace = { ...traceOf(interpreter, path), minimal: false };
  const { snapshots } = actionReplayer(interpreter);
  const outOfReach = ending.trap && {
    outOfReach: { claim, since: isShortest ? trace.length : trapEntry(interpreter, claim, path) },
  };
  const why = whyOf({ claim, claims, trace, snapshots: snapshots(path), ...outOfReach });
  return { ...trace, why, ...ending };
};

/** The number of steps after which a run that ends in a trap is in it for good. */
const trapEntry = (interpreter: Interpreter, claim: Claim, path: PlainPath): number =>
  follow(interpreter, path)
    .slice(0, -1)
    .findLastIndex(({ world }) => canReach(interpreter, claim, world, MAX_FOLLOWING) !== false) + 1;

/** A run: its worlds after 0, 1, 2, ... steps, and the actions between them. */
interface Run {
  readonly worlds: readonly World[];
  readonly actions: readonly Action[];
  /** The number of steps before those that repeat for ever. */
  readonly loop: number;
}

/**
 * Whether a run breaks a promise: from some state on, in which it is due, it is never kept; and the
 * run returns to where its loop begins, and puts off nothing for ever.
 */
export const breaksPromise = (interpreter: Interpreter, claim: Claim, run: Run): boolean => {
  const { worlds, loop } = run;
  const { instance } = interpreter;
  const seen = worlds.map((world) => interpreter.snapshot(world));
  const kept = seen.findLastIndex((snapshot) => !settles(snapshot, claim));
  const isOwed = seen.some((snapshot, at) => at > kept && isDue(snapshot, claim, at === 0));
  const closes = worlds[loop] !== undefined && isSameWorld(instance, worlds[loop], worlds.at(-1)!);
  return isOwed && kept < loop && closes && isFair(interpreter, run);
};

const isFair = (interpreter: Interpreter, { worlds, actions, loop }: Run): boolean => {
  const { instance, envelopes } = interpreter;
  const fairness = new Fairness(instance, envelopes);
  const taken = actions.filter(
    (action, at) =>
      at >= loop && fairness.isOwed(action) && !isSameWorld(instance, worlds[at]!, worlds[at + 1]!),
  );
  const settled = new Set(taken.flatMap((action) => fairness.settledBy(action)));
  const owed = worlds.slice(loop).map((world) => {
    const changing = [...interpreter.moves(world)].filter(
      (action) =>
        fairness.isOwed(action) &&
        !isSameWorld(instance, world, interpreter.take(world, action).world),
    );
    return new Set(changing.flatMap((action) => fairness.settledBy(action)));
  });
  return [...owed[0]!].every((name) => settled.has(name) || owed.some((one) => !one.has(name)));
};

/**
 * Whether steps that are no faults lead from a world to one in which a goal is there; null if more
 * than `most` worlds follow.
 */
export const canReach = (
  interpreter: Interpreter,
  claim: Claim,
  from: World,
  most: number,
): boolean | null => {
  const worlds = new Map([[keyOf(interpreter.instance, from), from]]);
  for (const world of worlds.values()) {
    if (!settles(interpreter.snapshot(world), claim)) return true;
    if (worlds.size > most) return null;
    for (const action of interpreter.moves(world)) {
      const next = interpreter.take(world, action).world;
      const key = keyOf(interpreter.instance, next);
      if (!worlds.has(key)) worlds.set(key, next);
    }
  }
  return false;
};
