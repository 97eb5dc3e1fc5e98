/**
 * Brute-force oracle for the minimal number of lies that violate a property. Each state, in which
 * traitors (Byzantine nodes) are stateless, is paired with a shadow state in which they follow the
 * protocol for any number of steps. Messages sent in the shadow state are truthful; delivering any
 * other message from a traitor counts as one lie.
 */
import type { Model, Scenario } from "../../models/language/protocol.ts";
import type { Judged } from "./conclude.ts";
import { isBrokenAtEnd, isBrokenBetween, isSettledIn, isWithin } from "./judge.ts";
import { arenaOf, cellOf, withCell, type Arena, type Sent } from "./reading/arena.ts";
import { afterDelivery, offered, post } from "./reading/network.ts";
import { copiesOf, steps } from "./reading/steps.ts";
import { isTraitor } from "./reading/traitors.ts";
import { keyOfWorld, startsOf, systemOf, type Action, type World } from "./semantics.ts";
import { keyOf } from "./values.ts";

interface Both {
  readonly world: World;
  readonly shade: World;
}

interface Place extends Both {
  readonly isBroken: boolean;
}
interface Way extends Place {
  readonly lies: number;
}

/**
 * Returns the minimal number of lies; null if nothing is violated or the state limit is exceeded.
 */
export const fewestLies = (
  model: Model,
  scenario: Scenario,
  judged: Judged,
  most: number,
): number | null => {
  const observed = [...Object.values(judged), ...(scenario.within ? [scenario.within] : [])];
  const [arena, system] = [arenaOf(model, scenario, observed), systemOf(model, scenario, observed)];
  const properties = Object.entries(judged)
    .filter(([name, { kind }]) => kind !== "sometimes" || scenario.outOfReach?.includes(name))
    .map(([, property]) => property);
  let now: Place[] = startsOf(arena).map((start) => ({ ...shaded(arena, start), isBroken: false }));
  const seen = new Set<string>();
  for (let lies = 0; now.length > 0; lies++) {
    const later: Place[] = [];
    // 0-1 BFS: successors that cost no lie are appended to this list during the iteration.
    for (const { world, shade, isBroken } of now) {
      if (isBroken) return lies;
      const key = `${keyOfWorld(world)}\n${keyOfWorld(shade)}`;
      if (seen.has(key)) continue;
      if (seen.add(key).size > most) return null;
      const isInside = isWithin(system, scenario, world);
      const actions = isInside ? system.actions(world) : [];
      const isEnd = properties.some(
        (property) =>
          isSettledIn(system, property, world, isInside) ||
          (isInside && isBrokenAtEnd(system, property, world, actions)),
      );
      if (isEnd) return lies;
      if (!isInside) continue;
      for (const way of waysOn(arena, { world, shade }, actions)) {
        const breaks = properties.some((it) => isBrokenBetween(system, it, world, way.world));
        (way.lies === 0 ? now : later).push({ ...way, isBroken: breaks });
      }
    }
    now = later;
  }
  return null;
};

/** Pairs an initial state with its shadow state, which holds the messages from and to traitors. */
const shaded = (arena: Arena, { world, chosen }: ReturnType<typeof startsOf>[number]): Both => {
  const isLiar = (at: number): boolean => isTraitor(world, arena.nodes[at]!.self);
  const cells = world.cells.map(({ up }, at) =>
    cellOf(isLiar(at) ? chosen[at]!.state : {}, [], up),
  );
  const start: World = { cells, left: {}, cut: world.cut, history: {}, traitors: [] };
  const shade = chosen.reduce((before, { sends }, at) => {
    const { self } = arena.nodes[at]!;
    const told = copiesOf(sends).filter(({ to }) => isLiar(at) || isTraitor(world, to));
    return world.cells[at]!.up ? post(arena, before, self, told) : before;
  }, start);
  return { world, shade };
};

const waysOn = (arena: Arena, both: Both, actions: readonly Action[]): readonly Way[] => [
  ...arena.nodes.flatMap(({ self }, at) =>
    isTraitor(both.world, self) ? shadowSteps(arena, both, at) : truths(arena, both, at),
  ),
  ...actions.map((action) => afterAction(arena, both, action)),
];

const NO_FAULTS: Pick<Scenario, "faults" | "limits"> = { faults: {}, limits: {} };

/** Steps of a traitor's shadow (its protocol-following copy), which cost no lie. */
const shadowSteps = (arena: Arena, { world, shade }: Both, at: number): readonly Way[] => {
  const free = { ...arena, scenario: { ...arena.scenario, ...NO_FAULTS }, remembers: false };
  return steps(free, shade, at).map(({ next }) => ({
    world,
    shade: next,
    lies: 0,
    isBroken: false,
  }));
};

/** Steps in which a correct node receives or discards a truthful message from a traitor. */
const truths = (arena: Arena, { world, shade }: Both, at: number): readonly Way[] => {
  const [{ self }, cell] = [arena.nodes[at]!, world.cells[at]!];
  const { inbox } = shade.cells[at]!;
  const honest = { ...withCell(world, at, cellOf(cell.state, inbox, cell.up)), traitors: [] };
  return steps(arena, honest, at)
    .filter(({ kind }) => kind === "deliver" || kind === "discard")
    .map(({ next, sends }) => {
      const { state, inbox: rest } = next.cells[at]!;
      const changed = withCell(world, at, cellOf(state, cell.inbox, cell.up));
      // Messages that the node sent to itself belong to the real state, not the shadow state.
      const left = inbox.filter((it) => rest.includes(it));
      const told = withCell(shade, at, cellOf({}, left, cell.up));
      return {
        world: post(arena, { ...changed, history: next.history }, self, sends),
        shade: post(arena, told, self, toTraitors(arena, world, sends)),
        lies: 0,
        isBroken: false,
      };
    });
};

/**
 * Selects the sends addressed to traitors. Drops replies to forged messages that the traitor's role
 * has no rule for.
 */
const toTraitors = (
  { nodes, model }: Arena,
  world: World,
  sends: readonly Sent[],
): readonly Sent[] =>
  sends.filter(({ to, tag }) => {
    const { role } = nodes.find(({ self }) => self === to)!;
    return isTraitor(world, to) && model.rules[role]?.[tag] !== undefined;
  });

/**
 * Applies an action to the real and the shadow state. A traitor's message may be truthful even if
 * its receiver crashes while handling it.
 */
const afterAction = (arena: Arena, { world, shade }: Both, action: Action): Way => {
  const { kind, node, from, tag, payload, sends, next } = action;
  const at = arena.nodes.findIndex(({ self }) => self === node);
  const isSaid = kind === "deliver" && isTraitor(world, from!);
  const truth = isSaid
    ? offered(arena, shade, at).find(
        (it) => it.from === from && it.tag === tag && keyOf(it.payload) === keyOf(payload),
      )
    : undefined;
  const read = truth ? afterDelivery(arena, shade.cells[at]!, truth) : null;
  const cells = shade.cells.map(({ state, inbox }, place) =>
    cellOf(state, place === at && read ? read : inbox, next.cells[place]!.up),
  );
  const told = toTraitors(arena, world, sends);
  const after = { ...shade, cells, cut: next.cut };
  return {
    world: next,
    shade: node === null ? after : post(arena, after, node, told),
    lies: isSaid && truth === undefined ? 1 : 0,
    isBroken: false,
  };
};
