/**
 * Turns a property into a *goal*: a formula, over the numbers of nodes in each location, for the
 * states that violate the property or that satisfy a witness.
 *
 * Locations are grouped by the value that the property observes in them, and the predicate is
 * tabulated over how many nodes show each value. For agreement, the goal is "at least one node
 * shows a, and at least one shows b". Liveness is reduced to a test of quiescent states, since in
 * an acyclic automaton every fair run ends in such a state.
 */
import type { Property } from "../../../../models/language/protocol.ts";
import { distinctBy } from "../../../base/collections.ts";
import type { Deadline } from "../../../base/deadline.ts";
import { plus, type Term } from "../../../base/linear.ts";
import { isLiveness } from "../../../model/kinds.ts";
import type { ObserveFunction } from "../../../model/observed.ts";
import { and, type Formula } from "../../solver/formula.ts";
import { type Automaton, depthOf, type Location, type ThresholdTest } from "../automaton.ts";
import type { SymbolicModel } from "../extraction/paths.ts";
import { refuseProperty } from "../fragment.ts";
import { numberOf } from "../symbolic/opaque.ts";
import type { SamplingCause } from "../symbolic/sampling.ts";
import { claimGoalOf } from "./claim-goals.ts";
import { type ObservationPredicate, tabulatePredicate } from "./predicate-table.ts";
import {
  capsOf,
  type ValueColumn,
  cutoffOf,
  decisionDiagramOf,
  lookUp,
  MAX_ROWS,
  type CountRow,
  rowCountOf,
  rowsUpTo,
  type TruthTable,
} from "./tables.ts";
import { defineThresholds, thresholdTermOf } from "./threshold-values.ts";

/**
 * Selects nodes to count: those in the state `location` of the threshold automaton that are running
 * (if `up`) or crashed (if not).
 */
export interface Occupants {
  readonly location: Location;
  readonly up: boolean;
  /**
   * If an observation calls `atLeast`, selects only the nodes whose votes pass `tests` at the end of
   * the run. `name` is a solver variable for their number.
   */
  readonly branch?: { readonly name: string; readonly tests: readonly ThresholdTest[] };
}

/**
 * Builds a solver formula about a global state, such as "some node has decided a, and some node has
 * decided b".
 * @param count returns the solver term for the number of nodes in the given automaton states. The
 * caller supplies it, since each way of encoding runs has its own variables.
 */
export type StateFormula = (count: (among: readonly Occupants[]) => Term) => Formula;

/**
 * The states that the solver tries to reach: those that violate a property or, for a witness (a
 * `sometimes` property), those that satisfy it.
 */
export interface Goal {
  readonly name: string;
  readonly kind: Property["kind"];
  readonly target: StateFormula;
  /** For each location in which the observation counts votes, the branches that divide its nodes. */
  readonly splits: readonly (readonly Occupants[])[];
  /** The trigger of a `leadsTo`, which must have held at some point of the run; otherwise null. */
  readonly due: StateFormula | null;
  /** The states in which the property is triggered or evaluated; absent if every run has one. */
  readonly premise?: Goal;
  /**
   * Whether the run must end in a quiescent state, as for liveness properties. In an acyclic
   * automaton, every fair run ends in such a state.
   */
  readonly needsQuiescence: boolean;
  /**
   * Whether a run's last state is enough to show that the run violates the property. It is not for
   * an `eventually` whose predicate may have been true earlier and become false again.
   */
  readonly isSettledAtEnd: boolean;
  /**
   * The property's functions that could not be executed symbolically and were only tested on
   * samples, each with the reason.
   */
  readonly samplingCauses?: readonly SamplingCause[];
}

interface ValueClass extends ValueColumn {
  readonly members: readonly Occupants[];
}

/**
 * Encodes the named property as a condition on the numbers of nodes in the automaton's locations.
 * @throws OutsideFragment if proofs do not support the property.
 */
export const goalOf = (
  model: SymbolicModel,
  automaton: Automaton,
  name: string,
  deadline: Deadline,
): Goal => {
  const { family, locations } = automaton;
  const property = family.model.properties[name]!;
  const { kind, observation } = property;
  const refuse = (reason: string): never => refuseProperty(family.model, name, reason);
  const obstacle = whyUnsupported(automaton, property);
  if (obstacle !== null) refuse(obstacle);

  const upValues = family.mayCrash ? [true, false] : [true];
  const paths = locations.flatMap((location) => {
    const observer = observation[location.role.name] as ObserveFunction | undefined;
    if (observer === undefined || location.turn === "during") return [];
    return upValues.map((up) => observeIn(model, { location, up }, observer));
  });
  const seen = paths.flat();
  const observing = Object.values(observation).flatMap(
    (observer) => model.samplingCauses.get(observer as object) ?? [],
  );
  if (property.claim !== undefined) {
    if (seen.some(({ branch, hasThresholds }) => branch !== undefined || hasThresholds))
      refuse("its facts depend on votes or thresholds; let a rule keep the result in the state");
    const located = seen.map((entry) => ({ ...entry, role: entry.location.role }));
    const { regions, target } = claimGoalOf(family, name, property.claim, located);
    // If no node loses a fact, then those that have ever held it are those that hold it now.
    for (const region of regions)
      if (automaton.moves.some(({ from, to }) => region.has(from) && !region.has(to)))
        refuse("a node can lose one of its facts; try to prove this property alone");
    return {
      name,
      kind,
      target: (count) =>
        target((region) => count(seen.filter(({ location }) => region.has(location)))),
      splits: [],
      due: null,
      needsQuiescence: false,
      isSettledAtEnd: true,
      samplingCauses: observing,
    };
  }

  const splits = paths.filter((parts) => parts.length > 1);
  if (splits.length > 0 && (isLiveness(kind) || family.instance.inRounds))
    refuse("its observation counts votes; let a rule keep the result in the state");

  const classes = [
    ...Map.groupBy(
      seen,
      ({ location, text, hasThresholds }) => `${location.role.name} ${hasThresholds} ${text}`,
    ).values(),
  ].map((members): ValueClass => ({
    role: members[0]!.location.role,
    value: members[0]!.value,
    symbolic: members[0]!.symbolic,
    members,
  }));
  const hasThresholds = classes.some(({ symbolic }) => symbolic !== undefined);
  if (rowCountOf(capsOf(classes, 1)) > MAX_ROWS)
    refuse(`it observes ${classes.length} different values; observe less`);

  const tableFor = (predicate: ObservationPredicate, hit: boolean) =>
    tabulatePredicate(
      model,
      classes,
      { name, roles: Object.keys(observation), predicate, hit },
      deadline,
    );
  const formulaOf =
    (table: TruthTable): StateFormula =>
    (count) =>
      and(
        hasThresholds ? defineThresholds(family) : [],
        decisionDiagramOf(
          table,
          classes.map(({ members }) => count(members)),
        ),
      );
  const { holds, due } = property as {
    readonly holds: ObservationPredicate;
    readonly due?: ObservationPredicate;
  };
  const target = tableFor(holds, kind === "sometimes");
  const trigger = due && tableFor(due, true);
  const mayNeverQuiesce = kind === "atQuiescence" && depthOf(automaton) === Infinity;
  const premise: Goal = {
    name: `the premise of ${name}`,
    kind: "sometimes",
    target: trigger ? formulaOf(trigger.table) : () => and(),
    splits: [],
    due: null,
    needsQuiescence: mayNeverQuiesce,
    isSettledAtEnd: true,
  };

  return {
    name,
    kind,
    ...((trigger !== undefined || mayNeverQuiesce) && { premise }),
    target: formulaOf(target.table),
    splits,
    due: trigger ? formulaOf(trigger.table) : null,
    needsQuiescence: kind !== "always" && kind !== "sometimes",
    isSettledAtEnd:
      kind !== "eventually" || (!hasThresholds && isNeverEntered(automaton, classes, target.table)),
    samplingCauses: [...observing, target.samplingCause, trigger?.samplingCause].filter(
      (samplingCause) => samplingCause !== undefined,
    ),
  };
};

/** Lists the values that an observation can have in one location, each with the nodes that show it. */
const observeIn = (
  model: SymbolicModel,
  { location, up }: Occupants,
  observer: ObserveFunction,
) => {
  const hide = (name: string, shift: number) =>
    numberOf(plus(thresholdTermOf(model.family, name), shift));
  return model.observe(location, up, observer).map(({ tests, ...seen }, index) => ({
    ...seen,
    location,
    up,
    symbolic: seen.hasThresholds ? model.replaceThresholds(seen.value, hide) : undefined,
    ...(tests.length > 0 && { branch: { name: `shows_${location.index}_${up}_${index}`, tests } }),
  }));
};

/**
 * Whether a condition on global states, once false, stays false after every step or crash of one
 * node. Returns false, to be safe, if there are too many cases to check.
 * @param table the condition's truth for each combination of node counts, such as "two nodes have
 * decided, and one has not".
 */
const isNeverEntered = (
  { family, locations, moves }: Automaton,
  classes: readonly ValueClass[],
  table: TruthTable,
): boolean => {
  const caps = capsOf(classes, cutoffOf(table));
  if (rowCountOf(caps) > MAX_ROWS) return false;

  const classOf = (location: Location, up: boolean): number =>
    classes.findIndex(({ members }) =>
      members.some((member) => member.location === location && member.up === up),
    );
  const changes = [
    ...moves.map(({ from, to }) => [classOf(from, true), classOf(to, true)] as const),
    ...(family.mayCrash ? locations : []).map(
      (location) => [classOf(location, true), classOf(location, false)] as const,
    ),
  ];

  const rows = rowsUpTo(caps);
  const withNode = (row: CountRow, added: number): boolean | null =>
    lookUp(
      table,
      row.map((count, index) => count + Number(index === added)),
    );
  return distinctBy(changes, String).every(([from, to]) =>
    rows.every((others) => withNode(others, from) !== false || withNode(others, to) !== true),
  );
};

const whyUnsupported = (
  automaton: Automaton,
  { kind, observation, forEach }: Property,
): string | null => {
  const { inRounds, scenario } = automaton.family.instance;
  if (forEach !== undefined) return "forEach singles out a node";
  if (observation["history"] !== undefined) return "it reads the history variable";
  if (kind === "always" || kind === "atQuiescence" || kind === "sometimes") return null;
  if (!isLiveness(kind) || kind === "temporal") return `${kind} is not supported`;
  if (inRounds) return "liveness is not supported in rounds";
  if ((scenario.unfair ?? []).length > 0) return "liveness needs every event to be fair";
  return depthOf(automaton) === Infinity
    ? "liveness needs nodes that never return to a state"
    : null;
};
