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
import { groupedBy } from "../../../../base/collections.ts";
import { minus, plus, type Term } from "../../../../base/linear.ts";
import { and, eq, type Formula, ge, not, or } from "../../../solver/formula.ts";
import { type FlowAutomaton, type FlowLocation, type FlowStep, isMove } from "../automaton.ts";
import { dividesTraitors, loyalIn } from "../parties.ts";
import { CertificateOrder } from "./certificate-order.ts";
import { Counters } from "./counters.ts";
import type { FlowGoal } from "./flow-goals.ts";
import { firstStepsOf, type FlowEdge, minimiseGraph } from "./graph.ts";
import { StepGuards } from "./step-guards.ts";

/**
 * Builds a formula that is satisfiable at each size at which a run reaches the goal.
 * @param isPrecise adds that each message has a sender, and each round only one leader. A protocol
 * that tolerates a Byzantine leader needs neither, and is proved faster without them.
 */
export const flowFormulaOf = (
  automaton: FlowAutomaton,
  goal: FlowGoal,
  isPrecise: boolean,
): Formula => {
  const { family, parties, scope } = automaton;
  const steps = automaton.steps.filter((step) => step.from === null || isMove(step));
  const counters = new Counters(automaton);
  const certificates = new CertificateOrder();
  const guards = new StepGuards(automaton, counters, certificates, isPrecise);
  const conditions = steps.map((step) => guards.of(step));

  const observed: ReadonlySet<FlowLocation>[] = [];
  const target = goal.target({
    nodesIn: (locations) => `end_${observed.push(new Set(locations)) - 1}`,
    takersOf: (taken) => counters.takersOf(taken),
  });

  const counted = counters.all;
  const leading = isPrecise ? leadersStepsOf(steps) : [];
  const countedIn = firstStepsOf(
    steps,
    counted.map((counter) => counter.steps),
    "maybe",
  );
  const leadsIn = firstStepsOf(steps, leading, "surely");
  const edges = minimiseGraph(
    steps.map((step, at) => ({
      from: step.from,
      to: step.to,
      label: countedIn(step) | (leadsIn(step) << BigInt(counted.length)),
      guards: [conditions[at]!],
    })),
    (location) => [location.party.name, ...observed.map((among) => among.has(location))].join(),
  );

  const names = new Map(edges.map((edge, at) => [edge, `flow_${at}`]));
  const sumOf = (some: readonly FlowEdge[] = []): Term =>
    plus(...some.map((edge) => names.get(edge)!));
  const withBit = (bit: number) =>
    edges.filter(({ label }) => ((label >> BigInt(bit)) & 1n) === 1n);
  const labelled = (bit: number): Term => sumOf(withBit(bit));
  const loops = edges.filter(({ from, to }) => from === to);
  const moving = edges.filter(({ from, to }) => from !== to);
  const incoming = groupedBy(moving, ({ to }) => to);
  const outgoing = groupedBy(moving, ({ from }) => from);
  const vertices = [...incoming.keys()];
  const endingIn = (vertex: FlowLocation): Term =>
    minus(sumOf(incoming.get(vertex)), sumOf(outgoing.get(vertex)));

  const run = and(
    dividesTraitors(family, parties),
    parties.map((party) =>
      eq(loyalIn(party), sumOf(outgoing.get(null)?.filter(({ to }) => to.party === party))),
    ),
    vertices.map((vertex) => ge(endingIn(vertex), 0)),
    loops.map((loop) => ge(sumOf(incoming.get(loop.to)), sumOf([loop]))),
    counted.map(({ name, party }, at) => and(ge(labelled(at), name), ge(loyalIn(party), name))),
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
    certificates.constraints(
      (counter) => withBit(counted.findIndex(({ name }) => name === counter)),
      sumOf,
    ),
    target,
  );
  return scope === family.domain ? run : or(run, not(scope));
};

/** For each round and type of message, lists the steps in which the round's leader sends one. */
const leadersStepsOf = (steps: readonly FlowStep[]): readonly (readonly FlowStep[])[] => {
  const led = steps.flatMap((step) =>
    step.leaders
      .filter(({ leader }) => leader === "self")
      .flatMap(({ party, round }) =>
        step.sends.map(({ message }) => ({
          step,
          key: `${party.name} ${round} ${message.type.tag}`,
        })),
      ),
  );
  return [...groupedBy(led, ({ key }) => key).values()].map((group) =>
    group.map(({ step }) => step),
  );
};
