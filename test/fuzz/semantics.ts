/**
 * The reference semantics: a model's next-state relation, implemented as literally as possible,
 * without interning, memoised steps or packing. The fuzz test relies on two independent
 * implementations, so this file and those in `semantics/` must not import or copy from `checks/`.
 */
import type { Model, Observation, Outcome, Scenario } from "../../models/language/protocol.ts";
import { arenaOf, cellOf, type Arena, type System, type World } from "./semantics/arena.ts";
import { poolsOf } from "./semantics/budgets.ts";
import { breaks, hasNotice } from "./semantics/connections.ts";
import { faults } from "./semantics/faults.ts";
import { jointSteps } from "./semantics/joint.ts";
import { withJumps } from "./semantics/jumps.ts";
import { initialPartition, links } from "./semantics/links.ts";
import { post } from "./semantics/network.ts";
import { copiesOf, idleLies, steps } from "./semantics/steps.ts";
import { isDelayBounded, time } from "./semantics/time.ts";
import { isCoalition, traitorsIn } from "./confinement.ts";
import { ABSENT, isTraitor, setsOf } from "./semantics/traitors.ts";
import { product } from "./values.ts";

export { keyOfWorld, type Action, type Kind, type System, type World } from "./semantics/arena.ts";

/**
 * Builds a model's transition system, in which time passes one unit at a time.
 * @param observed all properties and state constraints that will be evaluated.
 */
export const systemOf = (
  model: Model,
  scenario: Scenario,
  observed: readonly { readonly observation: Observation }[],
): System => {
  const arena = arenaOf(model, scenario, observed);
  return {
    nodes: arena.setting.everyone,
    isLossy: scenario.lossy === true,
    initial: startsOf(arena).map(({ world }) => world),
    actions: (world) => [
      ...arena.nodes.flatMap(({ self }, at) =>
        isTraitor(world, self) ? [] : [...steps(arena, world, at), ...faults(arena, world, at)],
      ),
      ...jointSteps(arena, world),
      ...links(arena, world),
      ...breaks(arena, world),
      ...time(arena, world),
    ],
    idleLies: (world) => arena.nodes.flatMap((_, at) => idleLies(arena, world, at)),
    see: (observation, world) => see(arena, observation, world),
  };
};

/** Like `systemOf`, but time jumps, so that counts and traces are those of the engine. */
export const jumpingSystemOf: typeof systemOf = (...given) =>
  withJumps(arenaOf(...given), systemOf(...given));

/** Rewrites a configuration with a lossy network to use explicit, unlimited drop actions. */
export const withDrops = ({ lossy, ...scenario }: Scenario, { vocabulary }: Model): Scenario =>
  lossy &&
  Object.values(vocabulary.roles).some(({ receives = {} }) => Object.keys(receives).length > 0)
    ? {
        ...scenario,
        faults: { ...scenario.faults, drop: Infinity },
        unused: [...(scenario.unused ?? []), "drop"],
      }
    : scenario;

interface Start {
  readonly world: World;
  /**
   * Each node's initial state and messages. Includes Byzantine nodes, since the constraint on
   * initial states covers them too.
   */
  readonly chosen: readonly Outcome<object>[];
}

export const startsOf = (arena: Arena): readonly Start[] => {
  const { model, scenario, nodes, setting } = arena;
  const combinations = product(nodes.map(({ role, context }) => model.initial[role]!(context)));
  const allowed = combinations.filter((chosen) => mayStart(arena, chosen));
  const roleOf = (id: string): string => arena.nodes.find(({ self }) => self === id)!.role;
  const coalitions = setsOf(traitorsIn(model, scenario.parameters), setting.everyone).filter(
    (some) => isCoalition(model, scenario.parameters, some.map(roleOf)),
  );
  return coalitions.flatMap((traitors) =>
    allowed.map((chosen) => ({ chosen, world: startOf(arena, chosen, traitors) })),
  );
};

const mayStart = (arena: Arena, chosen: readonly Outcome<object>[]): boolean => {
  const { initially, history } = arena.model;
  if (initially === undefined) return true;
  const world = { ...startOf(arena, chosen, []), history: history?.initial ?? {} };
  return initially.holds(see(arena, initially.observation, world));
};

const startOf = (
  arena: Arena,
  chosen: readonly Outcome<object>[],
  traitors: World["traitors"],
): World => {
  const { model, scenario, nodes, remembers } = arena;
  const left = Object.fromEntries(poolsOf(scenario).map(({ pool, amount }) => [pool, amount]));
  const history = (remembers && model.history?.initial) || {};
  const isUp = (at: number): boolean => scenario.down?.includes(nodes[at]!.self) !== true;
  const isLiar = (at: number): boolean => isTraitor({ traitors }, nodes[at]!.self);
  const cells = chosen.map(({ state }, at) => (isLiar(at) ? ABSENT : cellOf(state, [], isUp(at))));
  const [cut, isTimely] = [initialPartition(arena), scenario.timely === undefined];
  return chosen.reduce<World>(
    (world, { sends }, at) =>
      isUp(at) && !isLiar(at) ? post(arena, world, nodes[at]!.self, copiesOf(sends)) : world,
    { cells, left, cut, history, traitors, paused: [], broken: [], isTimely },
  );
};

/** Projects a global state onto what a property reads. Byzantine nodes are excluded. */
const see = (arena: Arena, observation: Observation, world: World): object => {
  const { cells, history } = world;
  const projections = Object.entries(observation).map(([name, projection]) => {
    const view = projection as (...of: readonly unknown[]) => unknown;
    if (name === "history") return [name, view(history, arena.setting)];
    const seen = cells.flatMap(({ state, up, inbox }, at) => {
      const { role, self, context } = arena.nodes[at]!;
      const inboxEmpty =
        inbox.length === 0 && world.broken.every((end) => end.node !== self || !hasNotice(end));
      return role === name && !isTraitor(world, self)
        ? [view(state, { ...context, up, inboxEmpty, timely: isDelayBounded(arena, world) })]
        : [];
    });
    return [name, seen];
  });
  return Object.fromEntries(projections);
};
