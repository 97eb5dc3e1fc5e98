/** Finds writers that never stop, however long their cycle is, by holding back watch events. */
import { InvalidModel, OutsideSchema, unlessThrows } from "../../../base/errors.ts";
import { Random } from "../../../base/random.ts";
import { isFault } from "../../../semantics/actions.ts";
import { type GlobalState, globalStateKey } from "../../../semantics/interpreter/world.ts";
import { withRankedVersions } from "../../../semantics/network/renamed-versions.ts";
import type { GrowthMeter } from "../diagnosis/growth-meter.ts";

const MAX_STEPS = 2_000;
/** With fewer events in flight, a `delay` or another cap may still stop their growth. */
const MIN_EVENTS = 100;

/**
 * Whether a random run, which delivers an event only if nothing else can happen, returns to an
 * earlier state with later versions and more events.
 */
export const outrunsWatchers = (meter: GrowthMeter): boolean => {
  const { instance, interpreter } = meter;
  const isEvent = (envelope: number): boolean =>
    interpreter.envelopes.type(envelope).isWatchEvent === true;
  const keyWithoutEvents = (world: GlobalState): string | null => {
    const inboxes = world.inboxes.map((inbox) =>
      Int32Array.from(inbox).filter((message) => !isEvent(message)),
    );
    return unlessThrows(OutsideSchema, () =>
      globalStateKey(instance, withRankedVersions(interpreter, { ...world, inboxes })),
    );
  };

  const random = new Random(0);
  const seen = new Set<string>();
  let mostEvents = 0;
  let world = meter.starts()[0]?.world;
  for (let step = 0; world !== undefined && step < MAX_STEPS; step++) {
    const events = world.inboxes.flatMap((inbox) => [...inbox].filter(isEvent)).length;
    const key = events > mostEvents ? keyWithoutEvents(world) : null;
    if (key !== null) {
      if (seen.has(key) && events > MIN_EVENTS) return true;
      seen.add(key);
      mostEvents = events;
    }

    const enabled = meter.actionsIn(world);
    const actions =
      enabled instanceof InvalidModel ? [] : enabled.filter((action) => !isFault(action));
    const others = actions.filter(({ kind, subject }) => kind !== "deliver" || !isEvent(subject));
    const choices = others.length > 0 ? others : actions;
    if (choices.length === 0) return false;
    world = meter.take(world, choices[random.below(choices.length)]!) ?? world;
  }
  return false;
};
