/**
 * Goals for failures that no invariant depends on, but for which a search reports `invalid-model`.
 * They occur in the scenario's `within`, in recorders, and in observations of settled properties.
 */
import type { Property } from "../../../../models/language/protocol.ts";
import { unlessThrows } from "../../../base/errors.ts";
import { factReadersOf } from "../../../model/facts/fact-property.ts";
import type { ObserveFunction } from "../../../model/observed.ts";
import { type CheckedProperty, readsHistory } from "../../../model/properties/checked-property.ts";
import { type Assumption, assume } from "../../../results/assumptions.ts";
import { NoGoals } from "./described-system.ts";
import type { AtomCondition, GoalContext } from "./goal-context.ts";
import type { HistoryValues } from "./history-values.ts";
import { valuesOfNode } from "./node-values.ts";
import { PredicateGoals } from "./predicate-goals.ts";

interface Defects {
  /** Holds in each run in which the model's code fails, provided that the assumptions hold. */
  readonly failing: AtomCondition;
  readonly assumptions: readonly Assumption[];
}

/**
 * Finds the goals that a proof must refute to show that no run makes the model invalid.
 * @param translated the properties that have goals already, which also cover a call that throws.
 * @throws InvalidModel
 */
export const goalsOfDefects = (
  context: GoalContext,
  history: HistoryValues,
  translated: readonly CheckedProperty[],
  settled: readonly CheckedProperty[],
): Defects => {
  const { instance } = context;
  const parts = [defectsOfWithin(context, history)];

  const covered = new Set(translated.map(({ definition }) => definition.observation));
  for (const { name, definition } of settled)
    if (definition.claim === undefined && !covered.has(definition.observation)) {
      covered.add(definition.observation);
      parts.push(defectsOfObservation(context, name, definition));
    }

  if (instance.history !== null && readsHistory(instance, [...translated, ...settled])) {
    const { failing, isComplete } = history.recorderFailures();
    const assumptions =
      isComplete && !recordsForgottenFields(context) ? [] : [assume("valid-recorders")];
    parts.push({ failing, assumptions });
  }
  return {
    failing: parts.flatMap(({ failing }) => failing),
    assumptions: parts.flatMap(({ assumptions }) => assumptions),
  };
};

/** Whether a fact reads a field that the graphs forget, so that its recorder gets no real states. */
const recordsForgottenFields = (context: GoalContext): boolean => {
  const { instance, nodes } = context;
  const readers = Object.entries(instance.model.properties).flatMap(([name, { claim }]) =>
    claim === undefined ? [] : [factReadersOf(instance, name)],
  );
  return nodes.some(
    ({ node, forgottenFields = [] }, at) =>
      forgottenFields.length > 0 &&
      readers
        .flatMap((ofRoles) => ofRoles.get(node.role) ?? [])
        .some(
          (read) =>
            !unlessThrows(NoGoals, () =>
              valuesOfNode(context, at, (state) => read(state, node.context)),
            ),
        ),
  );
};

/** Falls back on an assumption if some code cannot be tried on all of its inputs. */
const findOrAssume = (subject: string, find: () => Defects): Defects =>
  unlessThrows(NoGoals, find) ?? { failing: [], assumptions: [assume("never-throws", subject)] };

const defectsOfWithin = (context: GoalContext, history: HistoryValues): Defects => {
  const { within } = context.instance.scenario;
  if (within === undefined) return { failing: [], assumptions: [] };
  const definition = { ...within, kind: "always" } as const;
  const goals = new PredicateGoals(context, { name: "within", definition, decides: false }, null);
  return findOrAssume("the scenario's within", () => ({
    failing: goals.find(history),
    assumptions: [...goals.assumptions],
  }));
};

const defectsOfObservation = (context: GoalContext, name: string, { observation }: Property) =>
  findOrAssume(`the observation of ${name}`, () => ({
    failing: context.nodes.flatMap(({ node }, at) => {
      const observe = observation[node.role] as ObserveFunction | undefined;
      const failing = observe === undefined ? [] : valuesOfNode(context, at, observe).failing;
      return failing.length === 0 ? [] : [[context.facts.fact(at, "visits", failing)]];
    }),
    assumptions: [],
  }));
