/** Turns an invariant or a witness into a condition on the flows through the automaton. */
import { equal, type Observed } from "../../../../../models/language/protocol.ts";
import { restatementOf } from "../../../../../models/language/restated-properties.ts";
import type { Deadline } from "../../../../base/deadline.ts";
import type { Term } from "../../../../base/linear.ts";
import { asFacts } from "../../../../model/facts/held-facts.ts";
import type { ObserveFunction } from "../../../../model/observed.ts";
import { recorderOf } from "../../../../model/recorders.ts";
import type { Formula } from "../../../solver/formula.ts";
import type { PropertyGoal } from "../../abstraction.ts";
import { claimGoalOf } from "../../encoding/claim-goals.ts";
import { type ObservationPredicate, tabulatePredicate } from "../../encoding/predicate-table.ts";
import { capsOf, decisionDiagramOf, MAX_ROWS, rowCountOf } from "../../encoding/tables.ts";
import { refuseProperty } from "../../fragment.ts";
import type { Sources } from "../../../../model/functions/syntax/sources.ts";
import type { FlowAutomaton, FlowLocation, FlowStep } from "../automaton.ts";
import type { FlowStepFinder } from "../extraction/step-finder.ts";

/** The solver's terms for what the loyal nodes have done in a run. */
interface FlowCounts {
  /** The number of nodes that end in one of the locations. */
  readonly nodesIn: (locations: readonly FlowLocation[]) => Term;
  /** The number of nodes that take one of the steps. A goal may only require it to be large. */
  readonly takersOf: (steps: readonly FlowStep[]) => Term;
}

export interface FlowGoal extends PropertyGoal {
  /** Builds the formula that a run violates the invariant, or satisfies the witness. */
  readonly target: (counts: FlowCounts) => Formula;
}

interface GoalTools {
  readonly automaton: FlowAutomaton;
  readonly finder: FlowStepFinder;
  readonly sources: Sources;
  readonly deadline: Deadline;
}

/** Whether each message that the history variable records becomes a fact of its receiver. */
const recordsOnlyFacts = (
  { family, steps }: FlowAutomaton,
  seen: readonly { readonly location: FlowLocation; readonly value: Observed }[],
): boolean => {
  const held = new Map(seen.map(({ location, value }) => [location, value]));
  return steps.every(({ event, to }) => {
    if (event.kind === "start") return true;
    const role = to.party.role.name;
    const { tag, payload } =
      event.kind === "input" ? event.input : { ...event.message, tag: event.message.type.tag };
    return (
      recorderOf(family.model, role, tag) === undefined ||
      asFacts(held.get(to) ?? [], role).some((fact) => equal(fact, payload))
    );
  });
};

/** @throws OutsideFragment if flows cannot express the property. */
export const flowGoalOf = (
  { automaton, finder, sources, deadline }: GoalTools,
  name: string,
): FlowGoal => {
  const { family, locations } = automaton;
  const written = family.model.properties[name]!;
  const restated = restatementOf(family.model, written);
  const property = restated?.overFacts ?? written;
  const { kind, observation, forEach } = property;
  const refuse = (reason: string): never => refuseProperty(family.model, name, reason);
  if (kind !== "always" && kind !== "sometimes")
    refuse(`${kind} is not supported for this model, of which only invariants can be proved`);
  if (forEach !== undefined) refuse("forEach singles out a node");
  if (observation["history"] !== undefined) refuse("it reads the history variable");

  const mayBeDown = Object.keys(family.instance.scenario.faults ?? {}).length > 0;
  const seen = locations.flatMap((location) => {
    const { role } = location.party;
    const observer = observation[role.name] as ObserveFunction | undefined;
    if (observer === undefined) return [];
    const running = finder.observe(location, true, observer);
    if (mayBeDown && finder.observe(location, false, observer).text !== running.text)
      refuse("it depends on which nodes have crashed");
    return [{ location, role, ...running }];
  });
  if (property.claim !== undefined) {
    if (restated !== undefined && !recordsOnlyFacts(automaton, seen))
      refuse(
        "it reads the history variable, which records a message that its receiver does not keep",
      );
    const { target } = claimGoalOf(family, name, property.claim, seen);
    const stepsInto = (region: ReadonlySet<FlowLocation | null>) =>
      automaton.steps.filter(({ from, to }) => region.has(to) && !region.has(from));
    return {
      name,
      kind,
      target: ({ takersOf }) => target((region) => takersOf(stepsInto(region))),
    };
  }

  const classes = [...Map.groupBy(seen, ({ role, text }) => `${role.name} ${text}`).values()];
  const columns = classes.map(([first]) => first!);
  if (rowCountOf(capsOf(columns, 1)) > MAX_ROWS)
    refuse(`it observes ${columns.length} different values; observe less`);

  const { holds: predicate } = property as { readonly holds: ObservationPredicate };
  const request = { name, roles: Object.keys(observation), predicate, hit: kind === "sometimes" };
  const { table, samplingCause } = tabulatePredicate(
    { sources, family },
    columns,
    request,
    deadline,
  );
  return {
    name,
    kind,
    samplingCauses: samplingCause ? [samplingCause] : [],
    target: ({ nodesIn }) =>
      decisionDiagramOf(
        table,
        classes.map((members) => nodesIn(members.map(({ location }) => location))),
      ),
  };
};
