/**
 * Unfolds a party's automaton to an acyclic graph. The *level* of a vertex is the length of the
 * longest path to it, so a node makes at most one move on each level, and the first levels hold the
 * first rounds of a protocol.
 */
import { cached } from "../../../../base/collections.ts";
import {
  type AddedVote,
  type FlowLocation,
  type FlowStep,
  isMove,
  type Party,
} from "../automaton.ts";
import { contentKey } from "../extraction/alphabet.ts";

/** How often a node may return to an earlier location, as after a restart. */
const MAX_LAPS = 3;

export interface Vertex {
  /** Null before the node starts. */
  readonly location: FlowLocation | null;
  readonly laps: number;
}

interface Arc {
  readonly from: Vertex;
  readonly to: Vertex;
  readonly step: FlowStep;
}

/** Arcs whose steps differ only in their locations. */
export interface Bundle {
  readonly step: FlowStep;
  readonly arcs: readonly Arc[];
}

export interface GraphLevel {
  readonly vertices: readonly Vertex[];
  readonly moves: readonly Bundle[];
  /** The steps that only store a vote, if a move from the same vertex looks at that vote. */
  readonly stores: readonly Bundle[];
}

export interface Unfolding {
  readonly depth: number;
  readonly levelAt: (index: number) => GraphLevel;
}

/** Returns the vote that a step adds for the sender of its message. */
export const arrivingVoteOf = ({ event, added }: FlowStep): AddedVote | undefined => {
  const votes = added.filter(({ by }) => event.kind === "message" && by === event.from.node);
  // A rule may add the same vote to several copies of a set, and store one of them.
  return votes.find(({ value, isStored }) => isStored && value === votes[0]!.value) ?? votes[0];
};

/**
 * Whether the search for runs supports a step. It does not if the step's message relays another
 * node's signature, or counts as several votes of its sender.
 */
const isDirect = (step: FlowStep): boolean => {
  const { event, added } = step;
  if (event.kind !== "message") return true;
  return (
    (event.by ?? event.from).node === event.from.node &&
    added.every(({ by, value }) => by === "self" || value === arrivingVoteOf(step)!.value)
  );
};

const onlyStores = (step: FlowStep): boolean =>
  !isMove(step) &&
  step.dropped.length === 0 &&
  step.added.every(({ by, value }) => by === step.added[0]!.by && value === step.added[0]!.value) &&
  arrivingVoteOf(step)?.isStored === true;

export const unfold = (steps: readonly FlowStep[], party: Party): Unfolding => {
  const direct = steps.filter((step) => step.to.party === party && isDirect(step));
  const moves = Map.groupBy(
    direct.filter((step) => step.from === null || isMove(step)),
    ({ from }) => from,
  );
  const stores = Map.groupBy(direct.filter(onlyStores), ({ from }) => from);

  // A restart always begins a new lap, so that the order of the locations is that of the protocol.
  const restarts = direct.filter(isRestartStep);
  const locations = reversePostorder<FlowLocation | null>(null, (from) => {
    const onward = (moves.get(from) ?? []).filter((step) => !isRestartStep(step));
    return [...(from === null ? restarts : []), ...onward].map(({ to }) => to);
  });
  const ranks = new Map(locations.map((location, at) => [location, at]));
  const leadsBack = (step: FlowStep): boolean =>
    isRestartStep(step) || ranks.get(step.to)! <= ranks.get(step.from)!;
  const vertexOf = cached((location: FlowLocation | null) =>
    cached((laps: number): Vertex => ({ location, laps })),
  );
  const arcsFrom = cached((from: Vertex) =>
    (moves.get(from.location) ?? [])
      .map((step): Arc => ({
        from,
        step,
        to: vertexOf(step.to)(from.laps + Number(leadsBack(step))),
      }))
      .filter(({ to }) => to.laps <= MAX_LAPS),
  );

  const vertices = reversePostorder(vertexOf(null)(0), (from) =>
    arcsFrom(from).map(({ to }) => to),
  );
  const depths = new Map(vertices.map((vertex) => [vertex, 0]));
  for (const { from, to } of vertices.flatMap((vertex) => arcsFrom(vertex)))
    depths.set(to, Math.max(depths.get(to)!, depths.get(from)! + 1));
  const byDepth = Map.groupBy(vertices, (vertex) => depths.get(vertex)!);

  const storesAt = (from: Vertex): readonly Arc[] => {
    const asked = arcsFrom(from).flatMap(({ step }) => [...step.tests, ...step.lookups]);
    const needed = new Set(asked.flatMap(({ isMet, values }) => (isMet ? values : [])));
    return (stores.get(from.location) ?? [])
      .filter((step) => needed.has(arrivingVoteOf(step)!.value))
      .map((step) => ({ from, to: from, step }));
  };
  const bundle = newBundler();
  return {
    depth: byDepth.size - 1,
    levelAt: cached((index: number) => {
      const here = byDepth.get(index)!;
      return {
        vertices: here,
        moves: bundle(here.flatMap((vertex) => arcsFrom(vertex))),
        stores: bundle(here.flatMap(storesAt)),
      };
    }),
  };
};

export const isRestartStep = ({ event }: FlowStep): boolean =>
  event.kind === "input" && event.input.kind === "restart";

/** Orders the reachable vertices so that only edges that close a cycle lead backwards. */
const reversePostorder = <T>(root: T, successorsOf: (vertex: T) => T[]): readonly T[] => {
  const finished: T[] = [];
  const seen = new Set([root]);
  const stack = [{ vertex: root, pending: successorsOf(root) }];
  while (stack.length > 0) {
    const vertex = stack.at(-1)!.pending.pop();
    if (vertex === undefined) finished.push(stack.pop()!.vertex);
    else if (!seen.has(vertex)) {
      seen.add(vertex);
      stack.push({ vertex, pending: successorsOf(vertex) });
    }
  }
  return finished.toReversed();
};

const newBundler = (): ((arcs: readonly Arc[]) => readonly Bundle[]) => {
  const ids = new Map<object | null, number>();
  const idOf = (part: object | null): number => ids.getOrInsertComputed(part, () => ids.size);
  const keyOf = ({ step, to }: Arc): string =>
    JSON.stringify([
      idOf(step.event),
      step.choice,
      // Arcs from one vertex with the same key must have the same target. Only for a restart does
      // the rest of the key not ensure that.
      isRestartStep(step) && idOf(to),
      step.tests.map(({ set, values, known, countsVoters, threshold, isMet }) => [
        idOf(set),
        values.map(idOf),
        known.map(({ by, contents }) => by + contentKey(contents)),
        countsVoters,
        threshold,
        isMet,
      ]),
      step.lookups.map(({ by, values, isMet }) => [by, values.map(idOf), isMet]),
      step.leaders.map(({ party, round, leader }) => [party.name, round, leader]),
      step.added.map(({ value, by, isStored }) => [idOf(value), by, isStored]),
      step.dropped.map(idOf),
      step.sends.map((send) => [idOf(send.message), send.to]),
    ]);
  return (all) =>
    Array.from(Map.groupBy(all, keyOf).values(), (arcs) => ({ step: arcs[0]!.step, arcs }));
};
