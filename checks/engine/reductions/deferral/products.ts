/**
 * Enumerates the product of a stored state, as far as one observation can distinguish its members.
 * Nodes take their local steps one after the other, each with the budgets that are left.
 */
import { ListInterner } from "../../../base/memory/list-interner.ts";
import type { ProjectedObservation, Projection } from "../../evaluation/projections.ts";
import { charge } from "../../memos/work-meter.ts";
import type { LocalSteps, OwnMove, Position } from "./local-steps.ts";

/** What an observation distinguishes in the closure of a position. */
interface Distinct {
  readonly members: readonly Position[];
  /** Moves that change what it sees. */
  changes: readonly OwnMove[] | null;
}

/** @param members for each node, the position that its local steps have reached. */
type Visitor = (holding: number, members: readonly Position[], move: OwnMove | null) => void;

export class ObservedProducts {
  readonly #local: LocalSteps;
  readonly #observed: ProjectedObservation;
  readonly #number: number;
  /** By column: the index of its projection; -1 if it is not observed. */
  readonly #places: readonly number[];
  /** Tuples of observed values, in one state or in two, and the predicates that hold for each. */
  readonly #tuples = new ListInterner();
  readonly #results: number[] = [];
  readonly #tuple: Int32Array;
  readonly #members: Position[] = [];
  #roots: readonly Position[] = [];
  #visit: Visitor = () => {};

  constructor(local: LocalSteps, observed: ProjectedObservation, nodes: number) {
    const { projections } = observed;
    this.#local = local;
    this.#observed = observed;
    this.#number = local.readers++;
    this.#places = Array.from({ length: nodes + 2 }, (_, column) =>
      projections.findIndex((one) => one.column === column),
    );
    this.#tuple = new Int32Array(2 * projections.length);
  }

  /** Returns the bit mask of the predicates that hold in one member. */
  holding(members: readonly Position[]): number {
    for (const member of members) this.#note(member.node, member.cell, 0);
    this.#note(members.length + 1, members[0]!.history, 0);
    return this.#evaluate(1);
  }

  eachState(roots: readonly Position[], visit: Visitor): void {
    this.#begin(roots, visit);
    this.#combine(0, roots[0]!.environment, -1);
  }

  /** Visits the transitions from members that change what is observed. */
  eachStep(roots: readonly Position[], visit: Visitor): void {
    this.#begin(roots, visit);
    for (const root of roots)
      if (this.#changesOf(root).length > 0) this.#combine(0, root.environment, root.node);
  }

  #begin(roots: readonly Position[], visit: Visitor): void {
    this.#roots = roots;
    this.#visit = visit;
    this.#note(roots.length + 1, roots[0]!.history, 0);
  }

  /** Chooses a position for each node from `node` on, but for the one that acts, if any. */
  #combine(node: number, environment: number, acting: number): void {
    if (node === this.#roots.length) {
      if (acting < 0) this.#visit(this.#evaluate(1), this.#members, null);
      else this.#act(this.#local.within(this.#roots[acting]!, environment));
    } else if (node === acting || this.#places[node]! < 0) {
      this.#members[node] = this.#local.within(this.#roots[node]!, environment);
      this.#combine(node + 1, environment, acting);
    } else
      for (const member of this.#distinctOf(this.#local.within(this.#roots[node]!, environment))
        .members) {
        this.#members[node] = member;
        this.#note(node, member.cell, 0);
        this.#combine(node + 1, member.environment, acting);
      }
  }

  #act(root: Position): void {
    const { length } = this.#observed.projections;
    this.#tuple.copyWithin(length, 0, length);
    for (const move of this.#changesOf(root)) {
      this.#note(root.node, move.from.cell, 0);
      this.#note(root.node, move.to.cell, length);
      this.#note(this.#roots.length + 1, move.to.history, length);
      this.#visit(this.#evaluate(2), this.#members, move);
    }
  }

  #note(column: number, id: number, offset: number): void {
    const place = this.#places[column]!;
    if (place >= 0) this.#tuple[offset + place] = this.#observed.projections[place]!.idOf(id);
  }

  #evaluate(states: 1 | 2): number {
    const { length } = this.#observed.projections;
    const tuple = this.#tuples.internPrefix(this.#tuple, states * length);
    charge(1);
    const known = this.#results[tuple];
    if (known !== undefined) return known;
    const ids = Array.from(this.#tuple);
    const seen = states === 1 ? [ids.slice(0, length)] : [ids.slice(0, length), ids.slice(length)];
    return (this.#results[tuple] = this.#observed.holding(...seen));
  }

  #idOf(column: number, id: number): number {
    const projection: Projection | undefined = this.#observed.projections[this.#places[column]!];
    return projection?.idOf(id) ?? 0;
  }

  /** Of the members that look the same, one that spends no budget stands for all. */
  #distinctOf(root: Position): Distinct {
    const known = (root.seen ??= [])[this.#number];
    if (known !== undefined) return known as Distinct;
    const members: Position[] = [];
    const ids: number[] = [];
    for (const member of this.#local.closureOf(root)) {
      const id = this.#idOf(root.node, member.cell);
      const isCovered = members.some(
        ({ environment }, at) =>
          ids[at] === id &&
          (environment === root.environment || environment === member.environment),
      );
      if (isCovered) continue;
      members.push(member);
      ids.push(id);
    }
    return (root.seen[this.#number] = { members, changes: null });
  }

  /** The acting node spends last, so it is enough to know each change once. */
  #changesOf(root: Position): readonly OwnMove[] {
    const distinct = this.#distinctOf(root);
    if (distinct.changes !== null) return distinct.changes;
    const past = this.#roots.length + 1;
    const changes = new Map<string, OwnMove>();
    for (const member of this.#local.closureOf(root))
      for (const move of this.#local.movesOf(member)) {
        const before = this.#idOf(root.node, member.cell);
        const after = this.#idOf(root.node, move.to.cell);
        const history = this.#idOf(past, move.to.history);
        if (before !== after || history !== this.#idOf(past, root.history))
          changes.set(`${before} ${after} ${history}`, move);
      }
    return (distinct.changes = [...changes.values()]);
  }
}
