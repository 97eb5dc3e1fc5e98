/**
 * Decides when a synchronous run ends: after a round in which no rule fires and, with Byzantine
 * nodes, no earlier than the longest run without them.
 */
import type { Arena } from "./arena.ts";
import { readingsOf, type Limits } from "./turns.ts";
import { after, nextRound, startsOf, type World } from "./worlds.ts";

/** Returns the rounds in the longest run without Byzantine nodes; null if over the work limit. */
export const roundsWithoutTraitors = (arena: Arena, limits: Limits): number | null => {
  let most = 0;
  for (let world of startsOf(arena, [])) {
    for (;;) {
      const [at, ...waiting] = world.waiting;
      if (at !== undefined) {
        const turn = { ...world, at, state: world.states[at]! };
        const [reading] = readingsOf(arena, turn, limits) ?? [];
        if (reading === undefined) return null;
        world = { ...after(world, at, reading), waiting };
      } else if (world.fired) world = nextRound(arena, world);
      else break;
    }
    most = Math.max(most, world.round + 1);
  }
  return most;
};

/** Whether a run has ended. With Byzantine nodes it lasts at least as long as any run without. */
export const isOver = (world: World, minRounds: number): boolean =>
  world.waiting.length === 0 &&
  !world.fired &&
  (world.coalition.length === 0 || world.round + 1 >= minRounds);
