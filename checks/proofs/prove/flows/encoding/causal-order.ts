/**
 * Keeps a quorum from justifying itself. If nodes echo a vote once 2t + 1 others have cast it, then
 * the first 2t + 1 votes are no echoes. The same goes for certificates and for relayed messages.
 *
 * A *prerequisite* is a condition on counters that holds before a step. Counters only grow, so it has
 * a first moment. If it may depend on itself, that moment is a variable, which is 0 for never, and
 * the prerequisite must hold with only the flows whose own prerequisites have earlier moments. This
 * is the level ranking by which answer set solvers exclude unfounded sets (Niemelä, 2008).
 *
 * Invariant: a run is a solution if each moment is 1 plus the number of steps after which its
 * prerequisite first holds, or 0 if no step of the run needs the prerequisite.
 */
import { cached, reachableFrom } from "../../../../base/collections.ts";
import type { Comparison } from "../../../../base/arithmetic.ts";
import { minus, plus, type Term, times, variablesOf } from "../../../../base/linear.ts";
import {
  and,
  FALSE,
  foldFormula,
  type Formula,
  ge,
  gt,
  or,
  TRUE,
} from "../../../solver/formula.ts";
import { type FlowEdge, groupsBefore } from "./graph.ts";

interface Prerequisite {
  readonly moment: string;
  readonly before: Formula;
  /** What holds once the step has been taken, and so at the end of the run. */
  readonly after: Formula;
}

/** Lists the edges that raise a counter. Returns undefined for any other variable. */
type EdgesOf = (variable: string) => readonly FlowEdge[] | undefined;
type SumOf = (edges: readonly FlowEdge[]) => Term;

export class CausalOrder {
  readonly #followsPaths: boolean;
  /** The prerequisite for which each result of `earlier` stands. */
  readonly #prerequisites = new Map<Formula, Prerequisite>();
  /** For each prerequisite that may depend on itself, those on the same cycles. */
  readonly #cycles = new Map<Prerequisite, ReadonlySet<Prerequisite>>();
  readonly #placeholders = cached<Map<Formula, Formula>, Formula>(() => new Map());

  /**
   * @param followsPaths whether a step also has the prerequisites that all paths to it have. That is
   * needed if a node sees a quorum in one step, and echoes it in a later one.
   */
  constructor(followsPaths: boolean) {
    this.#followsPaths = followsPaths;
  }

  /** Returns a placeholder that says in a step's guard that `before` held before the step. */
  earlier(before: Formula, after = before): Formula {
    if (before === TRUE || after === FALSE) return after;
    return this.#placeholders(before).getOrInsertComputed(after, () => {
      const moment = `moment_${this.#prerequisites.size}`;
      const placeholder = ge(moment, 1);
      this.#prerequisites.set(placeholder, { moment, before, after });
      return placeholder;
    });
  }

  /** Finds the prerequisites that may depend on themselves, and inlines all others in the guards. */
  inlineAcyclic(edges: readonly FlowEdge[], edgesOf: EdgesOf): readonly FlowEdge[] {
    const inheritedAt = this.#followsPaths ? this.#inheritanceIn(edges) : () => [];
    const raisersOf = cached((variable: string) => edgesOf(variable) ?? []);
    const needsOfCounter = cached((counter: string) => {
      const conditions = raisersOf(counter).flatMap(({ from, guards }) => [
        ...guards.flat(),
        ...inheritedAt(from),
      ]);
      return [...new Set(conditions)].flatMap(this.#needsIn);
    });
    const needsOf = cached(({ before }: Prerequisite) =>
      variablesIn(before).flatMap(needsOfCounter),
    );
    const dependenciesOf = cached((start: Prerequisite) => reachableFrom(needsOf(start), needsOf));
    for (const prerequisite of this.#prerequisites.values()) {
      const cycle = [...dependenciesOf(prerequisite)].filter((other) =>
        dependenciesOf(other).has(prerequisite),
      );
      if (cycle.length > 0) this.#cycles.set(prerequisite, new Set(cycle));
    }

    const inline = cached((condition: Formula) =>
      mapComparisons(condition, (leaf) => {
        const needed = this.#prerequisites.get(leaf);
        return needed === undefined || this.#cycles.has(needed) ? leaf : needed.after;
      }),
    );
    const echoesOf = cached((condition: Formula) => {
      const cycle = this.#needsIn(condition).flatMap((needed) => [
        ...(this.#cycles.get(needed) ?? []),
      ]);
      return new Set(cycle.flatMap(({ before }) => variablesIn(before)).flatMap(raisersOf));
    });
    return edges.map((edge) => {
      const inherited = inheritedAt(edge.from).filter((condition) => echoesOf(condition).has(edge));
      const guards = edge.guards.map((guard) => [...new Set([...guard, ...inherited].map(inline))]);
      return { ...edge, guards };
    });
  }

  /** Returns a function that lists the conditions that a node passes on every path to a location. */
  #inheritanceIn(edges: readonly FlowEdge[]) {
    const needing = new Map<Formula, FlowEdge[]>();
    for (const edge of edges)
      for (const condition of edge.guards[0]!)
        if (edge.guards.every((guard) => guard.includes(condition)))
          needing.getOrInsertComputed(condition, () => []).push(edge);

    const { taken } = groupsBefore(edges, [...needing.values()], "every");
    return cached((location: FlowEdge["from"]) =>
      [...needing.keys()].filter((_, at) => ((taken.get(location)! >> BigInt(at)) & 1n) === 1n),
    );
  }

  /** Builds the constraints that define the placeholders that `inlineAcyclic` has left. */
  constraints(edges: readonly FlowEdge[], edgesOf: EdgesOf, sumOf: SumOf): readonly Formula[] {
    return Array.from(new Set(edges.flatMap(this.#needsOf)), (prerequisite) => {
      const { moment, before, after } = prerequisite;
      const counters = variablesIn(before).filter((name) => edgesOf(name) !== undefined);
      const { limits, earlySumOf } = this.#earlyEdges(prerequisite, sumOf);

      const early = (counter: string): string => `${moment}_${counter}`;
      const counts = counters.map((counter) =>
        and(ge(counter, early(counter)), ge(earlySumOf(edgesOf(counter)!), early(counter))),
      );
      const holdsEarly = mapComparisons(before, (leaf) => ({
        ...leaf,
        term: plus(
          leaf.term,
          ...counters.map((name) => times(leaf.term[name] ?? 0, minus(early(name), name))),
        ),
      }));
      return and(limits, counts, or(ge(0, moment), and(after, holdsEarly)));
    });
  }

  /** Returns a sum over the flows that precede a prerequisite's moment, and the constraints on it. */
  #earlyEdges(prerequisite: Prerequisite, sumOf: SumOf) {
    const limits: Formula[] = [];
    const earlySumOf: SumOf = (edges) => {
      const groups = Map.groupBy(edges, (edge) =>
        JSON.stringify(this.#isEarly(prerequisite, edge)),
      );
      const parts = Array.from(groups.values(), (group) => {
        const isEarly = this.#isEarly(prerequisite, group[0]!);
        if (isEarly === TRUE) return sumOf(group);
        if (isEarly === FALSE) return 0;
        const part = `${prerequisite.moment}_flow_${limits.length}`;
        limits.push(and(ge(sumOf(group), part), or(ge(0, part), isEarly)));
        return part;
      });
      return plus(...parts);
    };
    return { limits, earlySumOf };
  }

  /** Builds a condition that holds if a node has taken an edge by a prerequisite's moment. */
  #isEarly(prerequisite: Prerequisite, edge: FlowEdge): Formula {
    const cycle = this.#cycles.get(prerequisite)!;
    if (!this.#needsOf(edge).some((needed) => cycle.has(needed))) return TRUE;
    return mapComparisons(or(edge.guards.map((guard) => and(guard))), (leaf) => {
      const needed = this.#prerequisites.get(leaf);
      return needed && cycle.has(needed) ? and(leaf, gt(prerequisite.moment, needed.moment)) : leaf;
    });
  }

  readonly #needsOf = cached(({ guards }: FlowEdge) => guards.flat().flatMap(this.#needsIn));

  readonly #needsIn = cached((condition: Formula) =>
    comparisonsIn(condition).flatMap((leaf) => this.#prerequisites.get(leaf) ?? []),
  );
}

const comparisonsIn = (formula: Formula): readonly Comparison[] =>
  "op" in formula ? formula.of.flatMap(comparisonsIn) : [formula];

const variablesIn = (formula: Formula): readonly string[] => [
  ...new Set(comparisonsIn(formula).flatMap(({ term }) => variablesOf(term))),
];

const mapComparisons = (formula: Formula, replace: (leaf: Comparison) => Formula): Formula =>
  foldFormula(formula, replace, ({ op }, parts) => (op === "and" ? and(parts) : or(parts)));
