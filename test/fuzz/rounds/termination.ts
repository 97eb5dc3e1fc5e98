/**
 * Decides when a synchronous run ends: after a round in which no rule fires and, with Byzantine
 * nodes, no earlier than the longest run without them. It goes on if `Round` has an effect in a later
 * round, and may go on if a Byzantine message has one.
 */
import { keyOf } from "../values.ts";
import { apply, type Arena } from "./arena.ts";
import { readingsOf, type Limits } from "./turns.ts";
import { after, loyalTo, nextRound, startsOf, type World } from "./worlds.ts";

const LAST_AWAITED_ROUND = 60;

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
      } else if (!isOver(arena, world, 0)) world = nextRound(arena, world);
      else break;
    }
    most = Math.max(most, world.round + 1);
  }
  return most;
};

/** Whether a run has ended. With Byzantine nodes it lasts at least as long as any run without. */
export const isOver = (arena: Arena, world: World, minRounds: number): boolean =>
  world.waiting.length === 0 &&
  !world.fired &&
  (world.coalition.length === 0 || world.round + 1 >= minRounds) &&
  !reactsLater(arena, world, "Round", () => [["Round", {}]]);

/** Whether Byzantine nodes can keep a run going that would be over, to speak in a later round. */
export const canWait = (arena: Arena, world: World): boolean =>
  world.coalition.some((traitor) => {
    const from = arena.nodes[traitor]!.self;
    return reactsLater(arena, world, from, (at) =>
      arena.nodes[at]!.menu.map(({ tag, payload }) => [tag, { ...payload, from }]),
    );
  });

const REACTIONS = new WeakMap<Arena, Map<string, boolean>>();

/** @param source identifies `eventsAt` in the cache. */
const reactsLater = (
  arena: Arena,
  { coalition, states, round: now }: World,
  source: string,
  eventsAt: (at: number) => readonly (readonly [tag: string, event: object])[],
): boolean => {
  const known = REACTIONS.get(arena) ?? new Map<string, boolean>();
  REACTIONS.set(arena, known);

  const reacts = (at: number, state: object): boolean => {
    for (const [tag, event] of eventsAt(at))
      for (let round = now + 1; round <= LAST_AWAITED_ROUND; round++) {
        const effect = apply(arena, at, state, tag, { round, ...event });
        if (effect === null) continue;
        if (effect.sends.length > 0 || keyOf(effect.state) !== keyOf(state)) return true;
      }
    return false;
  };
  return loyalTo(arena, coalition).some((at) => {
    const key = `${source} ${now} ${at} ${keyOf(states[at])}`;
    if (!known.has(key)) known.set(key, reacts(at, states[at]!));
    return known.get(key);
  });
};
