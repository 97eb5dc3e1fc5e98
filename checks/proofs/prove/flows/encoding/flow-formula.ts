/**
 * The encoding that proves invariants across rounds. A variable, the *flow*, counts the loyal nodes
 * that take each edge of the automaton, and every run satisfies three conditions:
 *
 * - The nodes that enter a location are those that leave it or end there.
 * - A message has no more senders than the flows of the edges that send it.
 * - If an edge has any flow, its guard holds for the messages of the whole run.
 *
 * For example, a validator that precommits a in round 0 can prevote b in round 1 only over an edge
 * that needs a polka for b. Without that polka, no flow counts towards both quorums.
 *
 * Invariant: every run is a solution, so `unsat` is a proof. A solution need not be a run.
 */
import { minus, plus, type Term } from "../../../../base/linear.ts";
import { and, eq, type Formula, ge, not, or } from "../../../solver/formula.ts";
import { createFormulaSharer } from "../../../solver/shared-formulas.ts";
import { type FlowAutomaton, type FlowLocation, type FlowStep, isMove } from "../automaton.ts";
import { dividesTraitors, loyalIn } from "../parties.ts";
import { CausalOrder } from "./causal-order.ts";
import { type Counter, Counters } from "./counters.ts";
import type { FlowGoal } from "./flow-goals.ts";
import { entrancesOf, firstStepsOf, type FlowEdge, minimiseGraph } from "./graph.ts";
import { leadersCasesOf, plainCaseOf, Recipients } from "./recipients.ts";
import { StepGuards } from "./step-guards.ts";

export interface FlowEncoding {
  readonly formula: Formula;
  /** Each counter, with the sum of the flows that raise it. */
  readonly counters: readonly (Counter & { readonly total: Term })[];
  /** The conditions under which each move, or each case of it, can have flow. */
  readonly guards: readonly { readonly step: FlowStep; readonly conditions: readonly Formula[] }[];
}

/**
 * Builds a formula that is satisfiable at each size at which a run reaches the goal.
 * @param isPrecise adds that a message has a sender and recipients, that a round has only one leader,
 * and that an echo comes after its quorum. Most protocols that tolerate a Byzantine leader need none
 * of this, and are proved faster without it.
 */
export const encodeFlows = (
  automaton: FlowAutomaton,
  goal: FlowGoal,
  isPrecise: boolean,
): FlowEncoding => {
  const { family, parties, scope } = automaton;
  const steps = automaton.steps.filter((step) => step.from === null || isMove(step));
  const counters = new Counters(automaton);
  const order = new CausalOrder(isPrecise);
  const cases = guardedCasesOf(automaton, steps, counters, order, isPrecise);

  const observed: ReadonlySet<FlowLocation>[] = [];
  const target = goal.target({
    nodesIn: (locations) => `end_${observed.push(new Set(locations)) - 1}`,
    takersOf: (taken) => counters.takersOf(taken),
  });

  const counted = counters.all;
  const leading = isPrecise ? leadersCasesOf(cases) : [];
  const countedIn = firstStepsOf(
    steps,
    counted.map((counter) => counter.steps),
    "maybe",
  );
  const leadsIn = firstStepsOf(cases, leading, "surely");
  const raisersAmong = (some: readonly FlowEdge[]) => (variable: string) => {
    const bit = counted.findIndex(({ name }) => name === variable);
    return bit < 0 ? undefined : withBit(some, bit);
  };
  const unmerged = cases.map((stepCase) => ({
    from: stepCase.from,
    to: stepCase.to,
    label: countedIn(stepCase.step) | (leadsIn(stepCase) << BigInt(counted.length)),
    guards: [stepCase.conditions],
  }));
  const inlined = order.inlineAcyclic(unmerged, raisersAmong(unmerged));
  const edges = minimiseGraph(inlined, (location) =>
    [location.party.name, ...observed.map((among) => among.has(location))].join(),
  );

  const names = new Map(edges.map((edge, at) => [edge, `flow_${at}`]));
  const sumOf = (some: readonly FlowEdge[] = []): Term =>
    plus(...some.map((edge) => names.get(edge)!));
  const labelled = (bit: number): Term => sumOf(withBit(edges, bit));
  const loops = edges.filter(({ from, to }) => from === to);
  const moving = edges.filter(({ from, to }) => from !== to);
  const incoming = Map.groupBy(moving, ({ to }) => to);
  const outgoing = Map.groupBy(moving, ({ from }) => from);
  const vertices = [...incoming.keys()];
  const endingIn = (vertex: FlowLocation): Term =>
    minus(sumOf(incoming.get(vertex)), sumOf(outgoing.get(vertex)));
  const entrancesTo = entrancesOf<FlowLocation | null, FlowEdge>(edges);

  const run = and(
    dividesTraitors(family, parties),
    parties.map((party) =>
      eq(loyalIn(party), sumOf(outgoing.get(null)?.filter(({ to }) => to.party === party))),
    ),
    vertices.map((vertex) => ge(endingIn(vertex), 0)),
    loops.map((loop) => ge(sumOf(incoming.get(loop.to)), sumOf([loop]))),
    counted.map(({ name, party }, at) => and(ge(labelled(at), name), ge(loyalIn(party), name))),
    counted.flatMap(({ name }, at) => {
      const entrances = entrancesTo(withBit(edges, at));
      return entrances ? ge(sumOf(entrances), name) : [];
    }),
    leading.map((_, at) => ge(1, labelled(counted.length + at))),
    edges.map((edge) =>
      or(
        ge(0, sumOf([edge])),
        edge.guards.map((guard) => and(guard)),
      ),
    ),
    observed.map((among, at) =>
      eq(`end_${at}`, plus(...vertices.filter((vertex) => among.has(vertex)).map(endingIn))),
    ),
    order.constraints(edges, raisersAmong(edges), sumOf),
    target,
  );
  return {
    formula: scope === family.domain ? run : or(run, not(scope)),
    counters: counted.map((counter, at) => ({ ...counter, total: labelled(at) })),
    guards: cases.map(({ step }, at) => ({ step, conditions: inlined[at]!.guards[0]! })),
  };
};

const withBit = (edges: readonly FlowEdge[], bit: number): readonly FlowEdge[] => {
  const mask = 1n << BigInt(bit);
  return edges.filter(({ label }) => (label & mask) !== 0n);
};

/** Splits the steps into the cases of `recipients.ts`, each with the conditions of its guard. */
const guardedCasesOf = (
  automaton: FlowAutomaton,
  steps: readonly FlowStep[],
  counters: Counters,
  order: CausalOrder,
  isPrecise: boolean,
) => {
  const share = createFormulaSharer();
  const guards = new StepGuards(automaton, counters, order, isPrecise, share);
  // With stake, a guard may also count what its step sends, which the node need not have received.
  if (!isPrecise || automaton.family.countsStake)
    return steps.map((step) => ({ ...plainCaseOf(step), conditions: guards.of(step) }));

  const recipients = new Recipients(automaton);
  const bystanders = new StepGuards(
    automaton,
    { emittersOf: (outputs) => recipients.heardByBystander(counters, outputs) },
    order,
    isPrecise,
    share,
  );
  return steps.flatMap((step) =>
    recipients.casesOf(step).map((stepCase) => ({
      ...stepCase,
      conditions: [...guards.of(step), ...(stepCase.isBystander ? bystanders.of(step) : [])],
    })),
  );
};
