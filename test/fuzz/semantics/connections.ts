/**
 * Reference semantics of connections that break. Each end is connected, unaware of a break, or
 * aware of it and waiting to reconnect.
 */
import type { NodeId } from "../../../models/language/protocol.ts";
import { cellOf, NOTHING, type Action, type Arena, type BrokenEnd, type World } from "./arena.ts";
import { chargeFault } from "./budgets.ts";

export const isBroken = ({ broken }: World, node: NodeId, peer: NodeId): boolean =>
  broken.some((end) => end.node === node && end.peer === peer);

/** Lists the breaks of each pair of nodes: one for each budget, at the first end that has it. */
export const breaks = (arena: Arena, world: World): readonly Action[] => {
  const { nodes, scenario } = arena;
  const budget = scenario.faults?.disconnect;
  if (budget === undefined) return [];
  return nodes.flatMap(({ self: node, role }, at) =>
    nodes.flatMap(({ self: peer, role: peerRole }, other): readonly Action[] => {
      const isShared = typeof budget === "number" || role === peerRole;
      const left = chargeFault(scenario, world.left, "disconnect", role);
      if (left === null || (isShared && other <= at)) return [];
      if (isBroken(world, node, peer) && isBroken(world, peer, node)) return [];
      const next = breakEnd(arena, breakEnd(arena, { ...world, left }, at, peer), other, node);
      const partners = [{ node: peer, state: world.cells[other]!.state }];
      return [{ ...NOTHING, kind: "disconnect", node, partners, next }];
    }),
  );
};

const breakEnd = (arena: Arena, world: World, at: number, peer: NodeId): World => {
  const node = arena.nodes[at]!.self;
  const { state, inbox, up } = world.cells[at]!;
  const kept = inbox.filter(({ from }) => from !== peer);
  const cells = world.cells.with(at, cellOf(state, kept, up));
  const isUnchanged = isBroken(world, node, peer) || (!up && arena.scenario.resetsLinks);
  const fresh = isUnchanged ? [] : [{ node, peer, isAware: false }];
  return { ...world, cells, broken: [...world.broken, ...fresh] };
};

/** Returns the state once an end has learnt of the break or, if it knew, has reconnected. */
export const afterNotice = (world: World, end: BrokenEnd): World => ({
  ...world,
  broken: world.broken.flatMap((it) => {
    if (it !== end) return [it];
    return end.isAware ? [] : [{ ...end, isAware: true }];
  }),
});
