/**
 * The formulas of the induction. Each asks for flows of nodes through the labelled graph, as
 * `../../flows/encoding/flow-formula.ts` does.
 *
 *     early copy: no forbidden step ──(the first forbidden step)──▶ late copy: any step
 *
 * Invariant: every run that a formula describes is a solution, so `unsat` is a proof.
 */
import { cached, range } from "../../../../base/collections.ts";
import { plus, type Term } from "../../../../base/linear.ts";
import { and, FALSE, type Formula, ge, or, TRUE } from "../../../solver/formula.ts";
import { entrancesOf } from "../../flows/encoding/graph.ts";
import { dividesTraitors, loyalIn } from "../../flows/parties.ts";
import type { LabelKind, RoundLabel } from "../labels.ts";
import { classOfB, type Distance, ROUND_D } from "../rounds/classes.ts";
import type { CounterCondition, OutputCounter } from "./folded-guards.ts";
import type { ActionEdge, LabelledAction, LabelledGraph } from "./labelled-graph.ts";
import { type FlowAction, reduceFlowGraph } from "./reduce-graph.ts";

/** Once `decided` is decided in a round, no step has a forbidden label in that round, or a later one. */
export interface RoundLemma {
  readonly decided: LabelKind;
  /** The condition on the number of its holders under which a decision counts. */
  readonly isEnough: (holders: Term) => Formula;
  readonly forbidden: Readonly<Record<Distance, Set<LabelKind>>>;
}

/** Names the variable that is positive only if the first forbidden step has a label of this kind. */
export const firstLabelVariable = ({ index }: LabelKind): string => `first_${index}`;

/**
 * Describes the counterexamples to the inductive step: runs that make the lemma's decision, and
 * have a first forbidden step at the graph's `distance` from the decision round.
 */
export const inductionStepOf = (graph: LabelledGraph, lemma: RoundLemma): Formula => {
  const { distance } = graph;
  const early = guardsOver("early");
  const late = guardsOver("total");
  const copiesOf = cached((action: LabelledAction) => {
    const forbidden = action.labels.filter((label) => isForbidden(lemma, label));
    const inB = forbidden
      .filter(({ round }) => round === classOfB(distance))
      .map(({ kind }) => firstLabelVariable(kind));
    const raises = [
      ...namesOf("total", action.raises),
      ...action.leads,
      ...holding(action, lemma.decided, ROUND_D),
    ];
    return {
      before: forbidden.length === 0 && {
        ...early(action),
        raises: [...raises, ...namesOf("early", action.raises)],
      },
      first: inB.length > 0 && {
        ...early(action),
        raises: [...raises, ...namesOf("early", action.casts), ...new Set(inB), "first"],
      },
      after: { ...late(action), raises },
    };
  });

  // The vertex v of the early copy is ~v in the late copy.
  const edges: ActionEdge<FlowAction>[] = [];
  for (const { from, to, action } of graph.edges) {
    const { before, first, after } = copiesOf(action);
    if (before) edges.push({ from, to, action: before });
    if (first) edges.push({ from, to: ~to, action: first });
    edges.push({ from: ~from, to: ~to, action: after });
  }
  for (const from of new Set(graph.edges.map((edge) => edge.from)))
    edges.push({ from, to: ~from, action: WAIT });

  const firsts = Array.from(lemma.forbidden[distance], firstLabelVariable);
  const decided = holdersVariable(lemma.decided, ROUND_D);
  return and(
    lemma.isEnough(decided),
    ge(plus(...firsts), 1),
    flowsThrough(graph, edges, [decided, ...firsts], ["first"]),
  );
};

/** Describes the runs without forbidden steps that make the lemma's decision and a rival decision. */
export const disagreementOf = (
  graph: LabelledGraph,
  lemma: RoundLemma,
  rivals: readonly LabelKind[],
): Formula => {
  const round = classOfB(graph.distance);
  const guarded = guardsOver("total");
  const flowActionOf = cached((action: LabelledAction) => ({
    ...guarded(action),
    raises: [
      ...namesOf("total", action.raises),
      ...action.leads,
      ...holding(action, lemma.decided, ROUND_D),
      ...rivals.flatMap((rival) => holding(action, rival, round)),
    ],
  }));
  const edges = graph.edges
    .filter(({ action }) => !action.labels.some((label) => isForbidden(lemma, label)))
    .map((edge) => ({ ...edge, action: flowActionOf(edge.action) }));

  const decided = holdersVariable(lemma.decided, ROUND_D);
  const others = rivals.map((rival) => holdersVariable(rival, round));
  return and(
    lemma.isEnough(decided),
    or(others.map(lemma.isEnough)),
    flowsThrough(graph, edges, [decided, ...others], []),
  );
};

const WAIT: FlowAction = { guard: TRUE, reads: [], raises: [] };

/** Any label outside the decision round is a later one, since the graph omits earlier labels. */
const isForbidden = ({ forbidden }: RoundLemma, { kind, round }: RoundLabel): boolean =>
  forbidden[round === ROUND_D ? "same" : "later"].has(kind);

const holdersVariable = ({ index }: LabelKind, round: RoundLabel["round"]): string =>
  `holders_${index}_${round.at(-1)}`;

const holding = (
  { labels }: LabelledAction,
  kind: LabelKind,
  round: RoundLabel["round"],
): readonly string[] =>
  labels.some((label) => label.kind === kind && label.round === round)
    ? [holdersVariable(kind, round)]
    : [];

/** Whether counters cover the steps before the first forbidden step, or the whole run. */
type Span = "early" | "total";

const namesOf = (span: Span, counters: readonly OutputCounter[]): readonly string[] =>
  counters.map(({ index, unit }) => `${unit}_${span}_${index}`);

const guardsOver = (span: Span) => {
  const formulaOf = cached(({ formulaWith }: CounterCondition) =>
    formulaWith((counter) => namesOf(span, [counter])[0]!),
  );
  const known = new Map<string, Omit<FlowAction, "raises">>();
  return ({ guard }: LabelledAction) =>
    known.getOrInsertComputed(guard.map(({ index }) => index).join(), () => ({
      guard: and(guard.map(formulaOf)),
      reads: guard.flatMap(({ counters }) => namesOf(span, counters)),
    }));
};

/**
 * Builds the constraints on the numbers of nodes that take each edge.
 * @param wanted the variables that the goal requires to be large.
 * @param once the variables that at most one node raises, besides those for leading a round.
 */
const flowsThrough = (
  graph: LabelledGraph,
  all: readonly ActionEdge<FlowAction>[],
  wanted: readonly string[],
  once: readonly string[],
): Formula => {
  const { family, parties } = graph;
  const unique = new Set([...once, ...graph.edges.flatMap(({ action }) => action.leads)]);
  const reduced = reduceFlowGraph(
    all.filter(({ action }) => action.guard !== FALSE),
    range(parties.length),
    [...wanted, ...unique],
  );
  const parallel = Map.groupBy(
    reduced,
    ({ from, to, action }) => `${from} ${to} ${action.raises.join()}`,
  );
  const edges = Array.from(parallel.values(), (group, at) => {
    const {
      from,
      to,
      action: { raises },
    } = group[0]!;
    return {
      from,
      to,
      raises,
      flow: `flow_${at}`,
      guard: or(group.map(({ action }) => action.guard)),
    };
  });

  const sumOf = (some: readonly { readonly flow: string }[] = []): Term =>
    plus(...some.map(({ flow }) => flow));
  const raising = (name: string): Term =>
    sumOf(edges.filter(({ raises }) => raises.includes(name)));
  const moving = edges.filter(({ from, to }) => from !== to);
  const incoming = Map.groupBy(moving, ({ to }) => to);
  const inflowOf = (vertex: number): Term =>
    parties[vertex] ? loyalIn(parties[vertex]) : sumOf(incoming.get(vertex));
  // A node that takes a loop again counts again only in a counter of emissions.
  const loops = edges.filter(
    ({ from, to, raises }) => from === to && !raises.some((name) => name.startsWith("emissions")),
  );
  const read = new Set([...wanted, ...reduced.flatMap(({ action }) => action.reads)]);
  const entrancesTo = entrancesOf<number, (typeof edges)[number]>(edges);
  const onceEach = [...read]
    .filter((name) => name.startsWith("nodes"))
    .flatMap((name) => {
      const entrances = entrancesTo(edges.filter(({ raises }) => raises.includes(name)));
      return entrances ? ge(sumOf(entrances), name) : [];
    });
  return and(
    dividesTraitors(family, parties),
    parties.map((party) => ge(loyalIn(party), 0)),
    Array.from(
      Map.groupBy(moving, ({ from }) => from),
      ([vertex, leaving]) => ge(inflowOf(vertex), sumOf(leaving)),
    ),
    loops.map(({ to, flow }) => ge(inflowOf(to), flow)),
    edges.map(({ flow, guard }) => or(ge(0, flow), guard)),
    Array.from(read, (name) => ge(raising(name), name)),
    onceEach,
    Array.from(unique, (name) => ge(1, raising(name))),
  );
};
