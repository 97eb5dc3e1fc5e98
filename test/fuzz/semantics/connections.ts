/**
 * Reference semantics of connections that break. An end that is not simply connected has a record:
 * the state of its next connection, and its broken sockets. A message names its socket in `late`.
 */
import type { NodeId } from "../../../models/language/protocol.ts";
import {
  cellOf,
  NOTHING,
  withCell,
  type Action,
  type Arena,
  type BrokenEnd,
  type Envelope,
  type World,
} from "./arena.ts";
import { chargeFault } from "./budgets.ts";
import { arrange, envelopeOf } from "./inbox.ts";

const placeOf = ({ setting }: Arena, node: NodeId): number => setting.everyone.indexOf(node);
const roleOf = (arena: Arena, node: NodeId): string => arena.nodes[placeOf(arena, node)]!.role;

export const endOf = ({ broken }: World, node: NodeId, peer: NodeId): BrokenEnd =>
  broken.find((end) => end.node === node && end.peer === peer) ?? {
    node,
    peer,
    next: "open",
    sockets: [],
  };

const withEnd = (world: World, end: BrokenEnd): World => ({
  ...world,
  broken: [
    ...world.broken.filter(({ node, peer }) => node !== end.node || peer !== end.peer),
    ...(end.next === "open" && end.sockets.length === 0 ? [] : [end]),
  ],
});

/** Whether an end has a notice to take. */
export const hasNotice = ({ next, sockets }: BrokenEnd): boolean =>
  next === "opening" || sockets.length > 0;

/** Whether an end has seen a connection open: the current one, or a broken one by its number. */
export const isOpen = ({ next, sockets }: BrokenEnd, late: number): boolean =>
  late === 0 ? next === "open" : sockets.every((it) => it.late !== late || it.isAccepted);

const peersOf = (arena: Arena, node: NodeId): readonly NodeId[] => {
  const { faults: { disconnect = 0 } = {}, connections: { of = [] } = {} } = arena.scenario;
  const connects = (one: NodeId): boolean =>
    of.includes(roleOf(arena, one)) ||
    (typeof disconnect === "number" ? disconnect : (disconnect[roleOf(arena, one)] ?? 0)) > 0;
  return arena.setting.everyone.filter((peer) => peer !== node && [node, peer].some(connects));
};

/** Of two roles, the one that speaks first closes first, unless the scenario says which do. */
const closesFirst = (arena: Arena, node: NodeId, peer: NodeId): boolean => {
  const { model, scenario, nodes } = arena;
  const [own, other] = [roleOf(arena, node), roleOf(arena, peer)];
  if (scenario.connections?.closesFirst) return scenario.connections.closesFirst.includes(own);
  const eagerness = (role: string, towards: string): number => {
    const greeted = nodes
      .flatMap((member) => (member.role === role ? model.initial[role]!(member.context) : []))
      .flatMap(({ sends }) => sends.flatMap(({ to }) => to));
    const { requests = {}, timers = {} } = model.vocabulary.roles[role]!;
    if (greeted.some((id) => roleOf(arena, id) === towards)) return 3;
    return Object.keys(requests).length > 0 ? 2 : Math.sign(Object.keys(timers).length);
  };
  return eagerness(own, other) > eagerness(other, own);
};

const maxSockets = ({ scenario: { faults = {} } }: Arena): number => {
  const [breaks, crashes, midStep, restarts] = [
    faults.disconnect,
    faults.crash,
    faults.crashMidStep,
    faults.restart,
  ].map((it) => (typeof it === "object" ? Object.values(it) : [it]).includes(Infinity));
  return breaks || ((crashes || midStep) && restarts) ? 2 : Infinity;
};

/** Moves the messages from an end's peer to other sockets; null loses them. */
const moved = (
  arena: Arena,
  world: World,
  { node, peer }: BrokenEnd,
  socketFor: (late: number) => number | null,
): World => {
  const at = placeOf(arena, node);
  const { state, inbox, up } = world.cells[at]!;
  const kept = inbox.flatMap((one): readonly Envelope[] => {
    if (one.from !== peer) return [one];
    const late = socketFor(one.late);
    return late === null ? [] : [envelopeOf({ ...one, late }, late === 0 ? one.age : 0)];
  });
  return withCell(world, at, cellOf(state, arrange(arena, kept), up));
};

/** The numbers of an end's broken connections, ascending. A closed one may still hold messages. */
const numbersOf = (arena: Arena, world: World, { node, peer, sockets }: BrokenEnd): number[] => {
  const held = world.cells[placeOf(arena, node)]!.inbox.filter(({ from }) => from === peer);
  const all = new Set([...sockets, ...held].map(({ late }) => late));
  return [...all].filter((late) => late > 0).toSorted((a, b) => a - b);
};

/** Stores an end with only some of its broken connections, which are numbered afresh. */
const keeping = (
  arena: Arena,
  world: World,
  end: BrokenEnd,
  isKept: (late: number) => boolean,
): World => {
  const kept = numbersOf(arena, world, end).filter(isKept);
  const sockets = end.sockets
    .filter(({ late }) => isKept(late))
    .map((it) => ({ ...it, late: kept.indexOf(it.late) + 1 }));
  const after = withEnd(world, { ...end, sockets });
  return moved(arena, after, end, (late) => (late === 0 ? 0 : kept.indexOf(late) + 1 || null));
};

const breakEnd = (arena: Arena, before: World, old: BrokenEnd, next: BrokenEnd["next"]): World => {
  const hasRoom = numbersOf(arena, before, old).length < maxSockets(arena);
  const world = keeping(
    arena,
    before,
    old,
    (late) => hasRoom || old.sockets.some((it) => it.late === late),
  );
  const end = endOf(world, old.node, old.peer);
  const fresh = numbersOf(arena, world, end).length + 1;
  const added = fresh > maxSockets(arena) ? [] : [{ late: fresh, isAccepted: end.next === "open" }];
  const after = withEnd(world, { ...end, next, sockets: [...end.sockets, ...added] });
  return moved(arena, after, end, (late) => (late === 0 ? (added[0]?.late ?? null) : late));
};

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
      const ends = [endOf(world, node, peer), endOf(world, peer, node)];
      const states = new Set(ends.map(({ next }) => next));
      if (!states.has("open") || states.has("refused")) return [];
      const next = ends
        .filter((end) => world.cells[placeOf(arena, end.node)]!.up || !scenario.resetsLinks)
        .reduce<World>((now, end) => breakEnd(arena, now, end, "opening"), { ...world, left });
      const partners = [{ node: peer, state: world.cells[other]!.state }];
      return [{ ...NOTHING, kind: "disconnect", node, partners, next }];
    }),
  );
};

/** A crash loses the node's sockets, and breaks those of its running peers. */
export const afterCrash = (arena: Arena, world: World, node: NodeId): World =>
  peersOf(arena, node).reduce((now, peer) => {
    const [own, other] = [endOf(now, node, peer), endOf(now, peer, node)];
    const next = own.next === "refused" ? "refused" : "opening";
    const lost = moved(arena, withEnd(now, { ...own, next, sockets: [] }), own, () => null);
    return lost.cells[placeOf(arena, peer)]!.up
      ? breakEnd(arena, lost, other, "refused")
      : withEnd(lost, { ...other, next: "refused" });
  }, world);

export const afterRestart = (world: World, node: NodeId): World => ({
  ...world,
  broken: world.broken.map((end) =>
    end.peer === node && end.next === "refused" ? { ...end, next: "opening" } : end,
  ),
});

interface Notice {
  readonly tag: "Disconnected" | "Reconnected";
  readonly late: number;
  readonly mayNeverArrive: boolean;
  readonly world: World;
}

/** Lists what an end can learn next: that an accepted socket has closed, or another has opened. */
export const noticesOf = (arena: Arena, world: World, end: BrokenEnd): readonly Notice[] => {
  const { node, peer, next, sockets } = end;
  const has = (field: "halfOpen" | "readsAfterClose", one: NodeId): boolean =>
    arena.scenario.connections?.[field]?.includes(roleOf(arena, one)) === true;
  const accepted = sockets.filter(({ isAccepted }) => isAccepted);
  const closing = accepted.map(({ late }): Notice => {
    const closed = { ...end, sockets: sockets.filter((it) => it.late !== late) };
    const after = keeping(
      arena,
      world,
      closed,
      (it) => it !== late || has("readsAfterClose", node),
    );
    return { tag: "Disconnected", late, mayNeverArrive: has("halfOpen", node), world: after };
  });
  const dials = closesFirst(arena, node, peer);
  if (accepted.length >= (dials ? 1 : maxSockets(arena))) return closing;
  const accepting = sockets
    .filter(({ isAccepted }) => !isAccepted)
    .map(({ late }): Notice => {
      const opened = {
        ...end,
        sockets: sockets.map((it) => (it.late === late ? { late, isAccepted: true } : it)),
      };
      const after = keeping(arena, world, opened, (it) => it >= late || isOpen(end, it));
      return { tag: "Reconnected", late, mayNeverArrive: true, world: after };
    });
  if (next !== "opening") return [...closing, ...accepting];
  const opened = keeping(arena, world, { ...end, next: "open" }, (it) => isOpen(end, it));
  const mayNeverArrive = !dials && has("halfOpen", peer);
  return [...closing, ...accepting, { tag: "Reconnected", late: 0, mayNeverArrive, world: opened }];
};
