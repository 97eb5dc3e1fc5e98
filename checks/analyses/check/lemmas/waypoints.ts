/**
 * Guides the search for a run that the prover has proposed. A proposal names what each node must
 * emit, but not the timers, requests and other sends on the way, which are too many to try blindly.
 * Each node's local graph shows which steps lead there, and how many are left.
 */
import { cached } from "../../../base/collections.ts";
import { type AtomId, type LocalSystem, TRUE_ATOM } from "../../../engine/lemmas/local-system.ts";
import { charge } from "../../../engine/memos/work-meter.ts";

/** A node's state, paired with the subset of its proposed atoms that it has emitted so far. */
export interface Waypoint {
  /** The id of the state; null at a vertex that has none, as before the initial states. */
  local: number | null;
  /** The fewest edges after which the node has emitted all its proposed atoms. */
  distance: number;
  /**
   * The edges after which the node can still emit all its proposed atoms, by ascending distance.
   * `sends` has the proposed messages that the edge sends for the first time.
   */
  readonly edges: { readonly to: Waypoint; readonly sends: readonly number[] }[];
}

/** Translates vertices and atoms into the ids of states and messages. */
interface Translation {
  readonly localAt: (vertex: number) => number | null;
  readonly messagesOf: (atoms: readonly AtomId[]) => readonly number[];
}

interface Draft {
  readonly vertex: number;
  /** One bit for each of the node's proposed atoms that is still to be emitted. */
  readonly missing: bigint;
  /** The last edge of a shortest path to here; null at the start. */
  readonly via: { readonly from: Draft; readonly edge: number } | null;
  readonly predecessors: Set<Draft>;
  readonly waypoint: Waypoint;
}

const MAX_WAYPOINTS = 50_000;

/**
 * Returns the waypoint before the initial states of `system.nodes[node]`. Returns null if the node
 * has too many waypoints, or cannot emit its atoms.
 */
export const firstWaypointOf = (
  system: LocalSystem,
  node: number,
  proposed: readonly AtomId[],
  { localAt, messagesOf }: Translation,
): Waypoint | null => {
  const own = emittedBy(system, node, proposed);
  const drafts = exploreProduct(system.nodes[node]!, proposed, own, MAX_WAYPOINTS);
  const sendsOf = cached((bits: bigint) => messagesOf(own.filter((_, at) => bits & bitAt(at))));

  const queue = drafts.filter(({ missing }) => missing === 0n);
  for (const { waypoint } of queue) waypoint.distance = 0;
  for (const { vertex, missing, predecessors, waypoint } of queue) {
    charge(predecessors.size);
    waypoint.local = localAt(vertex);
    for (const before of predecessors) {
      before.waypoint.edges.push({ to: waypoint, sends: sendsOf(before.missing ^ missing) });
      if (before.waypoint.distance < Infinity) continue;
      before.waypoint.distance = waypoint.distance + 1;
      queue.push(before);
    }
  }
  return queue.length === 0 ? null : drafts[0]!.waypoint;
};

/**
 * Returns the edges of a shortest path on which a node emits its proposed atoms, each with the
 * vertex that it leaves. If that has too many waypoints, the path emits only those of `goal`.
 */
export const shortestEmittingPath = (
  system: LocalSystem,
  node: number,
  proposed: readonly AtomId[],
  goal: readonly AtomId[],
): readonly { readonly vertex: number; readonly edge: number }[] => {
  const endFor = (atoms: readonly AtomId[], limit: number) =>
    exploreProduct(system.nodes[node]!, proposed, emittedBy(system, node, atoms), limit).find(
      ({ vertex, missing }) => vertex !== 0 && missing === 0n,
    );
  const end = endFor(proposed, MAX_WAYPOINTS) ?? endFor(goal, Infinity);

  const path = [];
  for (let via = end?.via; via; via = via.from.via)
    path.push({ vertex: via.from.vertex, edge: via.edge });
  return path.toReversed();
};

const emittedBy = (
  system: LocalSystem,
  node: number,
  atoms: readonly AtomId[],
): readonly AtomId[] =>
  atoms.filter((atom) => {
    const source = system.atoms[atom]!;
    return source.kind === "emitted" && source.node === node;
  });

const bitAt = (position: number): bigint => 1n << BigInt(position);

/**
 * Explores the product of a node's graph and the subsets of `own`, along the edges that need only
 * proposed atoms. Returns an empty list beyond `limit` waypoints.
 */
const exploreProduct = (
  { graph, renaming }: LocalSystem["nodes"][number],
  atoms: readonly AtomId[],
  own: readonly AtomId[],
  limit: number,
): readonly Draft[] => {
  const proposed = new Set([TRUE_ATOM, ...atoms]);
  const renamed = (atom: AtomId): AtomId => renaming?.[atom] ?? atom;
  const bits = new Map(own.map((atom, at) => [renamed(atom), bitAt(at)]));
  const bitsOf = cached((emission: number) =>
    graph.emissions[emission]!.reduce((all, atom) => all | (bits.get(atom) ?? 0n), 0n),
  );
  const drafts = new Map<string, Draft>();
  const draftOf = (vertex: number, missing: bigint, via: Draft["via"]): Draft =>
    drafts.getOrInsertComputed(`${vertex} ${missing}`, () => ({
      vertex,
      missing,
      via,
      predecessors: new Set<Draft>(),
      waypoint: { local: null, distance: Infinity, edges: [] },
    }));

  draftOf(0, bitAt(own.length) - 1n, null);
  for (const from of drafts.values()) {
    if (drafts.size > limit) return [];
    const [first, end] = [graph.firstEdge[from.vertex]!, graph.firstEdge[from.vertex + 1]!];
    charge(end - first);
    for (let edge = first; edge < end; edge++) {
      if (!proposed.has(renamed(graph.needs[edge]!))) continue;
      const missing = from.missing & ~bitsOf(graph.emits[edge]!);
      draftOf(graph.target[edge]!, missing, { from, edge }).predecessors.add(from);
    }
  }
  return [...drafts.values()];
};

/**
 * Follows a node's real step to the state `local`. Returns undefined if the node can then no longer
 * emit its proposed atoms.
 * @param sent the step's messages; null if they are not known, as for an initial state.
 */
export const waypointAfter = (
  from: Waypoint,
  local: number,
  sent: readonly number[] | null,
): Waypoint | undefined => {
  for (const { to, sends } of from.edges) {
    if (sent !== null && !sends.every((message) => sent.includes(message))) continue;
    const next = to.local === null ? waypointAfter(to, local, sent) : to;
    if (next?.local === local) return next;
  }
  return from.local === local ? from : undefined;
};
