/** Reference semantics of joint steps: atomic steps of several nodes. */
import type { Joint } from "../../../models/language/protocol.ts";
import {
  cellOf,
  NOTHING,
  subsets,
  withCell,
  type Action,
  type Arena,
  type World,
} from "./arena.ts";
import { chargeLimit } from "./budgets.ts";
import { linkOf, post } from "./network.ts";
import { copiesOf, isRunning, recordHistory } from "./steps.ts";

export const jointSteps = (arena: Arena, world: World): readonly Action[] =>
  Object.entries(arena.model.joint ?? {}).flatMap(([name, joint]) =>
    [...arena.nodes.entries()].flatMap(([at, { role }]) =>
      role !== joint.role || !isRunning(arena, world, at)
        ? []
        : setsOf(arena, world, at, joint).flatMap(
            (partners) => jointAction(arena, world, { name, joint, at, partners }) ?? [],
          ),
    ),
  );

/**
 * Lists the possible partner sets of a multi-node atomic step: nodes that are running,
 * and connected to the initiator in both directions. With `partners: "all"`, every other node must
 * qualify.
 */
const setsOf = (
  arena: Arena,
  world: World,
  at: number,
  { with: role, partners: size }: Joint,
): readonly (readonly number[])[] => {
  const { nodes } = arena;
  const { cut } = world;
  const { self } = nodes[at]!;
  const isFree = (other: number): boolean => {
    const it = nodes[other]!.self;
    const isCutOff = cut.includes(linkOf(self, it)) || cut.includes(linkOf(it, self));
    return isRunning(arena, world, other) && !isCutOff;
  };
  const others = [...nodes.keys()].filter((it) => it !== at && nodes[it]!.role === role);
  const free = others.filter(isFree);
  if (size === "all") return free.length === others.length && free.length > 0 ? [free] : [];
  return subsets(free).filter(({ length }) => (size === undefined ? length > 0 : length === size));
};

interface Meeting {
  readonly name: string;
  readonly joint: Joint;
  readonly at: number;
  readonly partners: readonly number[];
}

const jointAction = (
  arena: Arena,
  world: World,
  { name, joint, at, partners }: Meeting,
): Action | null => {
  const left = chargeLimit(world.left, name);
  const stateOf = (place: number): object => world.cells[place]!.state;
  const ids = partners.map((place) => arena.nodes[place]!.self);
  const { self, context } = arena.nodes[at]!;
  if (joint.when?.(stateOf(at), context) === false) return null;
  const outcome =
    left && joint.rule(stateOf(at), partners.map(stateOf), { partners: ids }, context);
  if (!outcome) return null;
  const parts = [at, ...partners].map((place, index) => {
    const { state, sends } = index === 0 ? outcome.node : outcome.partners[index - 1]!;
    return { place, before: stateOf(place), state, sends: copiesOf(sends) };
  });
  const changed = parts.reduce<World>(
    (before, { place, state }) =>
      withCell(before, place, cellOf(state, before.cells[place]!.inbox, true)),
    { ...world, left },
  );
  const recorded = parts.reduce(
    (now, { place, before }) =>
      recordHistory(arena, now, { at: place, tag: name, event: {}, before }),
    changed,
  );
  const next = parts.reduce(
    (before, { place, sends }) => post(arena, before, arena.nodes[place]!.self, sends),
    recorded,
  );
  return {
    ...NOTHING,
    kind: "joint",
    node: self,
    tag: name,
    payload: {},
    rule: `joint.${name}`,
    sends: parts.flatMap(({ sends }) => sends),
    partners: parts.slice(1).map(({ state }, index) => ({ node: ids[index]!, state })),
    next,
  };
};
