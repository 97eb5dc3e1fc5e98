/**
 * A cycle that writes to a store never returns to its first state, since versions only grow. It can
 * still repeat forever if it returns to that state with other versions in the same order.
 */
import { attempt, OutsideSchema, unlessThrows } from "../../base/errors.ts";
import { type HandledEvent, jointCall, ruleCall } from "../../model/versions/calls.ts";
import { findVersionMisuse } from "../../model/versions/misuse.ts";
import { type Renaming, versionedStoresOf } from "../../model/versions/renaming.ts";
import type { Action } from "../actions.ts";
import type { Interpreter } from "../interpreter/interpreter.ts";
import { type GlobalState, Impossible, isSameGlobalState } from "../interpreter/world.ts";
import {
  ranksInState,
  renamedMessage,
  versionsOfMessage,
  withRankedVersions,
  withRenamedVersions,
} from "../network/renamed-versions.ts";

/** A lasso-shaped run: its states after 0, 1, 2, ... steps, and the actions between them. */
export interface LassoRun {
  readonly worlds: readonly GlobalState[];
  readonly actions: readonly Action[];
  /** The number of steps in the lasso's prefix; the remaining steps repeat forever. */
  readonly loop: number;
}

const MESSAGE_ACTIONS: ReadonlySet<Action["kind"]> = new Set([
  "deliver",
  "discard",
  "drop",
  "duplicate",
]);

export const isAboutMessage = ({ kind }: Action): boolean => MESSAGE_ACTIONS.has(kind);

/** By how much all versions are raised, to test that later laps of a cycle go like its first. */
const LATER_LAPS = [1, 2, 3, 2 ** 20];

/**
 * Whether a cycle returns to its first state once versions are replaced by their ranks, and takes
 * the same steps when all versions are raised by each amount in `LATER_LAPS`.
 * @param isViolating whether the property is false of a run, which must be so in later laps too.
 */
export const closesUpToVersions = (
  interpreter: Interpreter,
  run: LassoRun,
  isViolating: (run: LassoRun) => boolean,
): boolean => {
  const { instance } = interpreter;
  if (versionedStoresOf(instance).length === 0) return false;

  const ranked = (world: GlobalState): GlobalState => withRankedVersions(interpreter, world);
  const repeats = (distance: number): boolean => {
    const later = laterLap(interpreter, run, (version) => version + distance);
    return later !== null && isViolating(later);
  };
  const closes = (): boolean =>
    isSameGlobalState(instance, ranked(run.worlds[run.loop]!), ranked(run.worlds.at(-1)!)) &&
    LATER_LAPS.every(repeats);
  // A schema may bound its versions, or a rule may throw on larger ones.
  return unlessThrows(OutsideSchema, () => attempt(closes)) === true;
};

/**
 * Whether later laps of a cycle may behave differently. That is possible if versions grow with each
 * lap, and a rule in the cycle, or a timer that could interrupt it, uses their numeric values.
 */
export const dependsOnGrowingVersions = (
  { instance, envelopes }: Interpreter,
  { worlds, actions, loop }: LassoRun,
): boolean => {
  if (isSameGlobalState(instance, worlds[loop]!, worlds.at(-1)!)) return false;

  const callsAt = ({ states, up }: GlobalState, { kind, node: actor, subject }: Action) => {
    const ofNodes = instance.nodes.flatMap((node) => {
      const isActor = node.index === actor;
      const events: HandledEvent[] = node.inputs
        .filter((input, at) =>
          input.kind === "timer"
            ? up[node.index]
            : isActor && input.kind === kind && at === subject,
        )
        .map((handler) => ({ node, handler, event: handler.payload }));
      if (isActor && (kind === "deliver" || kind === "discard"))
        events.push({ node, handler: envelopes.type(subject), event: envelopes.event(subject) });
      return events.flatMap((event) => ruleCall(instance, event, states[node.index]!) ?? []);
    });
    if (kind !== "joint") return ofNodes;
    const step = instance.joint[subject]!;
    const before = step.nodes.map((node) => states[node]!);
    return [...ofNodes, jointCall(instance, step, before)];
  };
  return actions
    .flatMap((action, at) => (at < loop ? [] : callsAt(worlds[at]!, action)))
    .some((call) => findVersionMisuse(instance, call) !== null);
};

/** Takes a cycle again with renamed versions; null if a step is then disabled, or differs. */
const laterLap = (interpreter: Interpreter, run: LassoRun, rename: Renaming): LassoRun | null => {
  const { instance, envelopes } = interpreter;
  const worlds = run.worlds.map((world, at) =>
    at < run.loop ? world : withRenamedVersions(interpreter, world, rename),
  );
  const repeats = (action: Action, at: number): boolean => {
    const subject = isAboutMessage(action)
      ? renamedMessage(envelopes, action.subject, rename)
      : action.subject;
    const { world } = interpreter.take(worlds[at]!, { ...action, subject });
    return isSameGlobalState(instance, world, worlds[at + 1]!);
  };
  const isSame = unlessThrows(Impossible, () =>
    run.actions.every((action, at) => at < run.loop || repeats(action, at)),
  );
  return isSame === true ? { ...run, worlds } : null;
};

/**
 * Returns the messages on a cycle that later laps do not have, since a lap replaces one of their
 * versions. Such a message is in flight only for a while, so the cycle cannot be unfair to it.
 */
export const transientMessages = (
  interpreter: Interpreter,
  { worlds, loop }: LassoRun,
): readonly number[] => {
  if (versionedStoresOf(interpreter.instance).length === 0) return [];

  const first = ranksInState(interpreter, worlds[loop]!);
  const last = ranksInState(interpreter, worlds.at(-1)!);
  const lasts = (version: number): boolean =>
    first.has(version) && first.get(version) === last.get(version);
  const inboxes = worlds.slice(loop).flatMap((world) => world.inboxes);
  return [...new Set(inboxes.flatMap((inbox) => Array.from(inbox)))].filter(
    (envelope) => !versionsOfMessage(interpreter.envelopes, envelope).every(lasts),
  );
};
