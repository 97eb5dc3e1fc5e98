/**
 * Finds fair cycles on which a run waits forever for a liveness property's goal, by testing whole
 * strongly connected components (SCCs).
 *
 * A *fairness class* is a set of actions, such as the deliveries of one message. A cycle *starves*
 * a class if it never takes it, although the class is enabled in all its states (weak fairness) or
 * in some (strong fairness). A cycle is fair if it starves no class.
 *
 * If an SCC starves no class, a cycle through all its edges is fair. If it starves a weak class, so
 * does each of its cycles. If it starves only strong classes, a fair cycle must avoid the states
 * that enable them, so the rest is decomposed again (Emerson and Lei, 1987).
 */
import { lowerBound } from "../../base/collections.ts";
import { Interrupted } from "../../base/errors.ts";
import { componentsOf } from "../../base/scc.ts";
import { isStrong, Starvation } from "../../semantics/fairness.ts";
import type { IsOver } from "../search/budget.ts";
import { LIVENESS_POLL_ROWS } from "./sweeps.ts";
import type { FairGraph } from "./fair-graph.ts";

/** State indices in ascending order. */
type Rows = readonly number[];

interface CycleConditions {
  /** Whether a state is accepting. A cycle counts only if it passes through an accepting state. */
  readonly isAccepting: (row: number) => boolean;
  /**
   * Returns further fairness classes (sets of actions that a fair run must not starve) to treat as
   * enabled in a state although the graph has no such step there. An example is a timer that is
   * disabled only because the scenario limits how often it fires.
   */
  readonly alsoEnabled: (row: number) => readonly string[];
}

export class FairCycleFinder {
  readonly #graph: FairGraph;
  readonly #isOver: IsOver;
  /** Each state's vertex in the subgraph that is being decomposed, or -1. */
  readonly #vertices: Int32Array;
  readonly #rows: Rows;
  #components: readonly Rows[] | null = null;
  #visited = 0;

  /** @param rows the states to which cycles are confined. */
  constructor(graph: FairGraph, rows: Rows, isOver: IsOver) {
    this.#graph = graph;
    this.#isOver = isOver;
    this.#vertices = new Int32Array(rows.length === 0 ? 0 : graph.size).fill(-1);
    this.#rows = rows;
  }

  /**
   * Returns up to `maxCount` maximal strongly connected sets of states in which a fair run can loop
   * forever. Each set must contain a state that satisfies `isAccepting`.
   */
  async fairComponents(
    { isAccepting, alsoEnabled }: CycleConditions,
    maxCount = Infinity,
  ): Promise<Rows[]> {
    const fair: Rows[] = [];
    this.#components ??= await this.#componentsAmong(this.#rows);
    const candidates = [...this.#components];
    for (const rows of candidates) {
      if (fair.length === maxCount) break;
      const rest = rows.some(isAccepting) ? await this.#withoutUnfair(rows, alsoEnabled) : [];
      if (rest.length === rows.length) fair.push(rows);
      else for (const part of await this.#componentsAmong(rest)) candidates.push(part);
    }
    return fair;
  }

  /**
   * Removes from a strongly connected component the states that no fair cycle can visit, such as
   * those that enable a strongly fair action which is never taken within the component. Returns all
   * states if a cycle through the whole component is fair.
   */
  async #withoutUnfair(rows: Rows, alsoEnabled: CycleConditions["alsoEnabled"]): Promise<Rows> {
    const { isWeak } = this.#graph;
    const starvation = new Starvation();
    const strongClassesAt: (readonly string[])[] = [];
    let isCycle = false;

    for (const row of rows) {
      if (this.#visited++ % LIVENESS_POLL_ROWS === 0 && (await this.#isOver()))
        throw new Interrupted("checking SCCs for fairness");
      const enabled: string[] = [...alsoEnabled(row)];
      const served: string[] = [];
      for (const { to, enables, serves } of this.#graph.steps(row)) {
        for (const name of enables) enabled.push(name);
        if (rows[lowerBound(rows, to)] !== to) continue;
        isCycle = true;
        for (const name of serves) served.push(name);
      }
      starvation.visit({ enabled, served });
      if (!isWeak) strongClassesAt.push(enabled.filter(isStrong));
      else if (starvation.isFair) break;
    }

    const { starved } = starvation;
    if (!isCycle || !starved.every(isStrong)) return [];
    return rows.filter((_, at) => starved.every((name) => !strongClassesAt[at]!.includes(name)));
  }

  /** Returns the nontrivial SCCs of the subgraph that some states induce. */
  async #componentsAmong(rows: Rows): Promise<readonly Rows[]> {
    const vertices = this.#vertices;
    for (const [vertex, row] of rows.entries()) vertices[row] = vertex;

    const begins = new Int32Array(rows.length + 1);
    const edges: number[] = [];
    const selfLoops = new Set<number>();
    for (const [vertex, row] of rows.entries()) {
      if (this.#visited++ % LIVENESS_POLL_ROWS === 0 && (await this.#isOver()))
        throw new Interrupted("looking for SCCs");
      const { to, begin, end } = this.#graph.edges(row);
      for (let at = begin; at < end; at++) {
        const other = to[at]! < 0 ? -1 : vertices[to[at]!]!;
        if (other === vertex) selfLoops.add(row);
        else if (other >= 0) edges.push(other);
      }
      begins[vertex + 1] = edges.length;
    }

    const components = componentsOf({ begins, to: Int32Array.from(edges) });
    const members = Map.groupBy(rows, (row) => components[vertices[row]!]);
    for (const row of rows) vertices[row] = -1;
    return [...members.values()].filter(
      (component) => component.length > 1 || selfLoops.has(component[0]!),
    );
  }
}
