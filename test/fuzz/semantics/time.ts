/** Reference semantics of time, which passes one unit at a time, and of clocks that drift. */
import { treeOf } from "../../../models/language/schema-tree.ts";
import { keyOf } from "../values.ts";
import {
  cellOf,
  NOTHING,
  withCell,
  type Action,
  type Arena,
  type Envelope,
  type World,
} from "./arena.ts";
import { chargeFault, resolved } from "./budgets.ts";
import { countdownsIn, mapCountdowns } from "./countdowns.ts";
import { arrange, envelopeOf } from "./inbox.ts";
import { deliverable, isDiscarding } from "./network.ts";
import { fire, isRunning } from "./steps.ts";
import { isTraitor } from "./traitors.ts";

export const time = (arena: Arena, world: World): readonly Action[] => {
  const next = tick(arena, world);
  const stabilised = { ...world, isTimely: true };
  return [
    ...(next === null ? [] : [elapse(arena, world, next, unitOf(arena))]),
    ...(world.isTimely ? [] : [{ ...NOTHING, kind: "stabilise" as const, next: stabilised }]),
    ...arena.nodes.flatMap((_, at) => drifts(arena, world, at)),
  ];
};

/** What observations see as `timely`. */
export const isDelayBounded = ({ scenario }: Arena, { isTimely }: World): boolean =>
  isTimely && scenario.delay !== undefined;

export const unitOf = ({ scenario }: Arena): number => scenario.resolution ?? 1;

export const elapse = (arena: Arena, world: World, next: World, duration: number): Action => {
  const partners = arena.nodes.flatMap(({ self: node }, at) => {
    const { state } = next.cells[at]!;
    return keyOf(state) === keyOf(world.cells[at]!.state) ? [] : [{ node, state }];
  });
  return { ...NOTHING, kind: "elapse", duration, partners, next };
};

/** Returns the state one unit later; null if an action is urgent, or nothing would change. */
export const tick = (arena: Arena, world: World): World | null => {
  const cells = world.cells.map((cell, at) => {
    const inbox = cell.inbox.map((envelope) => older(arena, world, envelope));
    const isStill = running(arena, world, at).length === 0;
    if (isStill && inbox.every((envelope, place) => envelope === cell.inbox[place])) return cell;
    return cellOf(isStill ? cell.state : later(arena, world, at), arrange(arena, inbox), cell.up);
  });
  if (cells.every((cell, at) => cell === world.cells[at])) return null;
  return arena.nodes.some((_, at) => isUrgent(arena, world, at)) ? null : { ...world, cells };
};

/** Lists a node's countdowns that have not reached 0. */
export const running = (arena: Arena, world: World, at: number): readonly number[] =>
  isTraitor(world, arena.nodes[at]!.self)
    ? []
    : countdownsIn(schemaOf(arena, at), world.cells[at]!.state).filter((left) => left > 0);

const schemaOf = ({ model, nodes }: Arena, at: number) =>
  treeOf(model.vocabulary.roles[nodes[at]!.role]!.state);

const later = (arena: Arena, { cells }: World, at: number): object =>
  mapCountdowns(schemaOf(arena, at), cells[at]!.state, (left) =>
    Math.max(0, left - unitOf(arena)),
  ) as object;

const delayOf = ({ scenario }: Arena, { tag, late }: Envelope): number | null =>
  scenario.delay === undefined || late > 0 || scenario.unfair?.includes(tag)
    ? null
    : resolved(scenario, scenario.delay);

export const isDue = (arena: Arena, envelope: Envelope): boolean =>
  envelope.age === delayOf(arena, envelope);

const older = (arena: Arena, { isTimely }: World, envelope: Envelope): Envelope =>
  !isTimely || delayOf(arena, envelope) === null || isDue(arena, envelope)
    ? envelope
    : envelopeOf(envelope, envelope.age + unitOf(arena));

/** Whether one of a node's timers is at its deadline, and its rule is enabled. */
export const hasDueTimer = (arena: Arena, world: World, at: number): boolean => {
  const { role, context, spontaneous } = arena.nodes[at]!;
  return spontaneous.some(({ tag, payload }) => {
    const left = arena.model.rules[role]![tag]!.left?.(world.cells[at]!.state, payload, context);
    if (typeof left !== "number" || left > 0 || arena.scenario.unfair?.includes(tag)) return false;
    return fire(arena, world, { at, tag, event: payload }).length > 0;
  });
};

const isUrgent = (arena: Arena, world: World, at: number): boolean => {
  const isTaken = ({ from, tag, payload }: Envelope): boolean =>
    isDiscarding(arena, tag) ||
    fire(arena, world, { at, tag, event: { ...payload, from } }).length > 0;
  return (
    isRunning(arena, world, at) &&
    (hasDueTimer(arena, world, at) ||
      deliverable(arena, world, at).some((envelope) => isDue(arena, envelope) && isTaken(envelope)))
  );
};

/** A fast clock advances one unit alone. A slow one stands still while one unit elapses. */
const drifts = (arena: Arena, world: World, at: number): readonly Action[] => {
  const { self: node, role } = arena.nodes[at]!;
  const left = chargeFault(arena.scenario, world.left, "drift", role, unitOf(arena));
  if (left === null || running(arena, world, at).length === 0) return [];
  const showing = (of: World, state: object): World =>
    withCell({ ...of, left }, at, cellOf(state, of.cells[at]!.inbox, of.cells[at]!.up));
  const [unit, after] = [unitOf(arena), tick(arena, world)];
  const next = showing(world, later(arena, world, at));
  const fast: Action = { ...NOTHING, kind: "drift", node, drift: unit, next };
  if (after === null) return [fast];
  const slow = elapse(arena, world, showing(after, world.cells[at]!.state), unit);
  return [fast, { ...slow, kind: "drift", node, drift: -unit }];
};
