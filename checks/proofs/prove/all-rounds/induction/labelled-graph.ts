/** Keeps of each edge of the automaton only what the queries read: its guard, counters and labels. */
import { cached, distinctBy } from "../../../../base/collections.ts";
import type { FlowEvent } from "../../flows/automaton.ts";
import { firstStepsOf } from "../../flows/encoding/graph.ts";
import type {
  FoldedAutomaton,
  FoldedEdge,
  FoldedLocation,
  FoldedStep,
} from "../folded-automaton.ts";
import type { RoundLabel } from "../labels.ts";
import { BEFORE_D, type RoundInField, roundsWithin } from "../rounds/classes.ts";
import { type CounterCondition, FoldedGuards, type OutputCounter } from "./folded-guards.ts";

/** What an edge needs and does. Equal actions are the same object. */
export interface LabelledAction {
  readonly guard: readonly CounterCondition[];
  readonly raises: readonly OutputCounter[];
  /** Those of `raises` that count a vote which the edge both casts and counts. */
  readonly casts: readonly OutputCounter[];
  readonly labels: readonly RoundLabel[];
  /** A solver variable for each round that a starting node chooses to lead in its role. */
  readonly leads: readonly string[];
}

export interface ActionEdge<Action> {
  readonly from: number;
  readonly to: number;
  readonly action: Action;
}

export interface LabelledGraph extends Pick<FoldedAutomaton, "family" | "parties" | "distance"> {
  /** The nodes of each party start at the vertex that has the party's index. */
  readonly edges: readonly ActionEdge<LabelledAction>[];
}

/** @param labelsOf lists the labels that depend on the property, given the round of the edge's step. */
export const labelledGraphOf = (
  automaton: FoldedAutomaton,
  labelsOf: (edge: FoldedEdge, stepRound: RoundInField | undefined) => readonly RoundLabel[],
): LabelledGraph => {
  const { family, parties, distance } = automaton;
  const edges = automaton.edges.filter(
    ({ from, to, step }) => from !== to || step.outputs.length + step.labels.length > 0,
  );
  const guards = new FoldedGuards(automaton);
  const conditions = edges.map((edge) => guards.of(edge));

  const { counters } = guards;
  const raisedBy = cached((step: FoldedStep) =>
    counters.filter(({ outputs }) => outputs.some((output) => step.outputs.includes(output))),
  );
  const raising = counters.map((): FoldedEdge[] => []);
  for (const edge of edges) for (const { index } of raisedBy(edge.step)) raising[index]!.push(edge);
  const maybeFirst = firstStepsOf(edges, raising, "maybe");

  const roundOfEvent = cached((event: FlowEvent) =>
    event.kind === "start"
      ? []
      : roundsWithin((event.kind === "input" ? event.input : event.message).payload),
  );
  const roundOfNode = cached((location: FoldedLocation | null) => roundsWithin(location?.state));

  const actions = new Map<string, LabelledAction & { readonly index: number }>();
  const labelled = edges.map((edge, at) => {
    const { from, to, step } = edge;
    const stepRound = roundOfEvent(step.event)[0] ?? roundOfNode(from)[0];
    const labels = [
      ...step.labels.map(({ kind, round }) => ({
        kind,
        round: round ?? stepRound?.round ?? BEFORE_D,
      })),
      ...labelsOf(edge, stepRound),
    ].filter(({ round }) => round !== BEFORE_D);
    const guard = conditions[at]!;
    const raises = raisedBy(step).filter(
      ({ index, unit }) =>
        unit === "emissions" || ((maybeFirst(edge) >> BigInt(index)) & 1n) === 1n,
    );
    const casts = raises.filter(({ outputs }) =>
      outputs.some((output) => step.casts.includes(output)),
    );
    const start = parties.indexOf(to.party);
    const leads =
      from === null ? (to.leads ?? []).map((round) => `leads_${start}_${round.at(-1)}`) : [];

    const indices = [guard, raises, casts].map((list) => list.map(({ index }) => index));
    const key = [...indices, labels.map(({ kind, round }) => kind.index + round), leads].join(";");
    const action = actions.getOrInsertComputed(key, () => ({
      index: actions.size,
      guard,
      raises,
      casts,
      labels,
      leads,
    }));
    return {
      from: from ? parties.length + from.index : start,
      to: parties.length + to.index,
      action,
    };
  });
  return {
    family,
    parties,
    distance,
    edges: distinctBy(labelled, ({ from, to, action }) => `${from} ${to} ${action.index}`),
  };
};
