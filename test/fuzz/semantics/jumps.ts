/**
 * Time that jumps, as it does in the engine, derived from time that passes one unit at a time. It
 * predicts the engine's counts; the laws of time test that it changes no verdict.
 */
import { keyOf } from "../values.ts";
import type { Action, Arena, System, World } from "./arena.ts";
import { fire } from "./steps.ts";
import { elapse, hasDueTimer, isDelayBounded, isDue, running, tick, unitOf } from "./time.ts";
import { isTraitor } from "./traitors.ts";

export const withJumps = (arena: Arena, system: System): System => ({
  ...system,
  actions: (world) =>
    system
      .actions(world)
      .flatMap((action) => (action.kind === "elapse" ? jumps(arena, world) : [action])),
});

/** Lists the jumps to the next deadline, and to each instant before it once anything can happen. */
const jumps = (arena: Arena, start: World): readonly Action[] => {
  const found: Action[] = [];
  let [now, isIdle] = [start, isIdleIn(arena, start)];
  for (let duration = unitOf(arena); ; duration += unitOf(arena)) {
    const next = tick(arena, now)!;
    const isLast = arena.nodes.some((_, at) => isDeadline(arena, now, next, at));
    isIdle &&= isIdleIn(arena, next);
    if (isLast || !isIdle) found.push(elapse(arena, start, next, duration));
    if (isLast) return found;
    now = next;
  }
};

const isDeadline = (arena: Arena, before: World, after: World, at: number): boolean => {
  if (isTraitor(before, arena.nodes[at]!.self)) return false;
  const due = ({ cells }: World): number =>
    cells[at]!.inbox.filter((envelope) => isDue(arena, envelope)).length;
  const countdowns = running(arena, before, at);
  const mayAccept = before.cells[at]!.up && due(before) > 0 && countdowns.length > 0;
  return (
    mayAccept ||
    countdowns.includes(unitOf(arena)) ||
    due(after) > due(before) ||
    (hasDueTimer(arena, after, at) && !hasDueTimer(arena, before, at)) ||
    observed(arena, before, at) !== observed(arena, after, at)
  );
};

const observed = (arena: Arena, world: World, at: number): string => {
  const { model, scenario, nodes } = arena;
  const { role, context } = nodes[at]!;
  const { state, up, inbox } = world.cells[at]!;
  const standing = {
    ...context,
    up,
    inboxEmpty: inbox.length === 0,
    timely: isDelayBounded(arena, world),
  };
  return keyOf(
    [...Object.values(model.properties), scenario.within].map((condition) => {
      const view = condition?.observation[role] as ((...of: object[]) => unknown) | undefined;
      return view?.(state, standing) ?? null;
    }),
  );
};

/** Whether the state shows at a glance that nothing can happen but the passing of time. */
const isIdleIn = (arena: Arena, world: World): boolean => {
  const { cells, left, cut, paused, traitors, broken, isTimely } = world;
  const isAsleep = ({ self, spontaneous }: Arena["nodes"][number], at: number): boolean =>
    !cells[at]!.up ||
    (cells[at]!.inbox.length === 0 &&
      broken.every(({ node }) => node !== self) &&
      spontaneous.every(
        ({ tag, payload }) => fire(arena, world, { at, tag, event: payload }).length === 0,
      ));
  return (
    isTimely &&
    cut.length + paused.length + traitors.length === 0 &&
    !hasJointSteps(arena) &&
    Object.entries(left).every(([pool, amount]) => pool.startsWith("limit") || amount === 0) &&
    arena.nodes.every(isAsleep)
  );
};

const hasJointSteps = ({ model, nodes }: Arena): boolean =>
  Object.values(model.joint ?? {}).some(({ role, with: other, partners }) =>
    nodes.some((node) => {
      const others = nodes.filter((it) => it !== node && it.role === other);
      return node.role === role && others.length >= (typeof partners === "number" ? partners : 1);
    }),
  );
