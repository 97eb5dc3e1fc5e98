/**
 * Adds atoms for facts about one node's path. A fact is a set of vertices or of steps, so its image
 * under a symmetry is again a fact, whether or not the property that needs it is symmetric.
 */
import { getOrCreate, groupedBy, range } from "../../../base/collections.ts";
import type { AtomId, AtomSource, LocalGraph, LocalSystem } from "../local-system.ts";
import { type DescribedSystem, forEachLocalEdge } from "./described-system.ts";

/** The path visits one of some vertices, ends at one, or takes one of some steps. */
type FactKind = "visits" | "ends" | "takes";

interface PathFact {
  readonly kind: FactKind;
  /** Vertices, or for a step `from * vertices + to`. */
  readonly members: ReadonlySet<number>;
  /** The nodes that share the graph have consecutive atoms, from this one on. */
  readonly first: AtomId;
}

export class FactAtoms {
  readonly #described: DescribedSystem;
  readonly #atoms: AtomSource[];
  readonly #sharers: ReadonlyMap<LocalGraph, readonly number[]>;
  readonly #facts = new Map<LocalGraph, Map<string, PathFact>>();
  readonly #factOfAtom = new Map<AtomId, PathFact>();
  readonly #gates = new Map<string, AtomId>();

  constructor(described: DescribedSystem) {
    const { atoms, nodes } = described.system;
    this.#described = described;
    this.#atoms = [...atoms];
    this.#sharers = groupedBy(range(nodes.length), (node) => nodes[node]!.graph);
  }

  /** The atom of a fact about a node. */
  fact(node: number, kind: FactKind, listed: Iterable<number>): AtomId {
    const { graph } = this.#described.system.nodes[node]!;
    const sharers = this.#sharers.get(graph)!;
    const members = new Set(listed);
    const known = getOrCreate(this.#facts, graph, () => new Map());
    const key = `${kind} ${Float64Array.from(members).toSorted().join()}`;
    const { first } = getOrCreate(known, key, () => {
      const fact = { kind, members, first: this.#atoms.length };
      for (const sharer of sharers)
        this.#factOfAtom.set(this.#atoms.push({ kind: "emitted", node: sharer }) - 1, fact);
      return fact;
    });
    return first + sharers.indexOf(node);
  }

  /** The atom that is true once `count` of some atoms of facts are. */
  atLeast(count: number, atoms: readonly AtomId[]): AtomId {
    const among = atoms.toSorted((a, b) => a - b);
    const add = () => this.#atoms.push({ kind: "gate", count, among }) - 1;
    return getOrCreate(this.#gates, `${count} ${among.join()}`, add);
  }

  /** The system whose edges also emit the facts, and all their images. */
  extendedSystem(poll: () => void): LocalSystem {
    const { system } = this.#described;
    const symmetries = system.symmetries.map((symmetry) => [...symmetry]);
    // An image may be a new atom, which the loop then reaches too.
    for (let atom = system.atoms.length; atom < this.#atoms.length; atom++) {
      poll();
      for (const [at, images] of symmetries.entries()) images.push(this.#imageOf(atom, at, images));
    }

    const graphs = new Map<LocalGraph, LocalGraph>();
    const nodes = system.nodes.map(({ graph, renaming: given }, node) => {
      poll();
      const facts = [...(this.#facts.get(graph)?.values() ?? [])];
      const rank = this.#sharers.get(graph)!.indexOf(node);
      const renaming = Int32Array.from(this.#atoms, (_, atom) => given?.[atom] ?? atom);
      for (const { first } of facts)
        [renaming[first], renaming[first + rank]] = [first + rank, first];
      return {
        graph: getOrCreate(graphs, graph, () =>
          facts.length === 0 ? graph : emitting(graph, facts),
        ),
        renaming: given === null && rank === 0 ? null : renaming,
      };
    });
    return {
      ...system,
      atoms: this.#atoms,
      nodes,
      symmetries: symmetries.map((to) => Int32Array.from(to)),
    };
  }

  #imageOf(atom: AtomId, symmetry: number, earlier: readonly AtomId[]): AtomId {
    const source = this.#atoms[atom]!;
    if (source.kind === "gate")
      return this.atLeast(
        source.count,
        source.among.map((one) => earlier[one]!),
      );

    const { kind, members, first } = this.#factOfAtom.get(atom)!;
    const { node, vertices } = this.#described.images[symmetry]!(source.node);
    const size = vertices.length;
    const images = [...members].map((one) =>
      kind === "takes"
        ? vertices[Math.floor(one / size)]! * size + vertices[one % size]!
        : vertices[one]!,
    );
    const rank = this.#sharers.get(this.#described.system.nodes[source.node]!.graph)!.indexOf(node);
    const isSameFact = rank >= 0 && images.every((one) => members.has(one));
    return isSameFact ? first + rank : this.fact(node, kind, images);
  }
}

/** For each vertex or step, the atoms of the facts of one kind that contain it. */
const atomsByMember = (facts: readonly PathFact[], wanted: FactKind): Map<number, AtomId[]> => {
  const atoms = new Map<number, AtomId[]>();
  for (const { kind, members, first } of facts)
    if (kind === wanted) for (const one of members) getOrCreate(atoms, one, () => []).push(first);
  return atoms;
};

/** Makes a graph emit facts. A path says where it ends by a last edge to a new sink. */
const emitting = (graph: LocalGraph, facts: readonly PathFact[]): LocalGraph => {
  const sink = graph.firstEdge.length - 1;
  const visits = atomsByMember(facts, "visits");
  const ends = atomsByMember(facts, "ends");
  const takes = atomsByMember(facts, "takes");

  const emissions = [...graph.emissions];
  const known = new Map<string, number>();
  const extended = (emission: number, atoms: readonly AtomId[]): number =>
    atoms.length === 0
      ? emission
      : getOrCreate(
          known,
          `${emission} ${atoms.join()}`,
          () => emissions.push([...emissions[emission]!, ...atoms]) - 1,
        );

  const held = range(sink).map((vertex) => extended(0, visits.get(vertex) ?? []));
  const oldEmits = graph.emits.slice();
  forEachLocalEdge(graph, (from, to, edge) => {
    const taken = takes.get(from * sink + to);
    if (taken === undefined && held[from] === held[to]) return;
    const gained = emissions[held[to]!]!.filter((atom) => !emissions[held[from]!]!.includes(atom));
    oldEmits[edge] = extended(oldEmits[edge]!, [...gained, ...(taken ?? [])]);
  });

  const total = graph.firstEdge[sink]! + ends.size;
  const target = new Int32Array(total);
  const needs = new Int32Array(total);
  const emits = new Int32Array(total);
  const firstEdge = new Int32Array(sink + 2).fill(total);
  for (let vertex = 0, next = 0; vertex < sink; vertex++) {
    firstEdge[vertex] = next;
    const [start, end] = [graph.firstEdge[vertex]!, graph.firstEdge[vertex + 1]!];
    target.set(graph.target.subarray(start, end), next);
    needs.set(graph.needs.subarray(start, end), next);
    emits.set(oldEmits.subarray(start, end), next);
    next += end - start;
    if (!ends.has(vertex)) continue;
    target[next] = sink;
    emits[next++] = extended(0, ends.get(vertex)!);
  }
  return { firstEdge, target, needs, emits, emissions };
};
