/** The goals of a property of the history variable that also has a form over facts. */
import { equal } from "../../../../models/language/protocol.ts";
import { restatementOf } from "../../../../models/language/restated-properties.ts";
import { type Fields, orNull } from "../../../base/values.ts";
import type { ObserveFunction } from "../../../model/observed.ts";
import { recorderOf } from "../../../model/recorders.ts";
import { forEachLocalEdge } from "./described-system.ts";
import { goalsOfFacts } from "./fact-goals.ts";
import type { AtomCondition, GoalContext } from "./goal-context.ts";
import { countedFieldsOf } from "./node-values.ts";

type Readers = ReadonlyMap<string, ObserveFunction>;

/**
 * Returns the goals of a property's restatement over facts. Returns null if it has no restatement,
 * or if the history may record a value that its node does not hold as a fact.
 */
export const goalsOfRestatement = (context: GoalContext, name: string): AtomCondition | null => {
  const { model } = context.instance;
  const written = model.properties[name];
  const restated = written && restatementOf(model, written);
  const claim = restated?.overFacts.claim;
  if (claim === undefined) return null;

  const readers = new Map(
    Object.entries(claim.facts.observation).map(([role, read]) => [role, read as ObserveFunction]),
  );
  return recordsOnlyFacts(context, readers) ? goalsOfFacts(context, name, claim, readers) : null;
};

/** Whether a node holds the payload of each recorded step as a fact after that step. */
const recordsOnlyFacts = (
  { instance: { model }, system, nodes, statesOf, poll }: GoalContext,
  readers: Readers,
): boolean =>
  nodes.every(({ node, eventAt }, at) => {
    if (model.history!.record[node.role] === undefined) return true;
    poll();
    const states = statesOf(at);
    // A step that only stores a counted vote has no edge, so it could not be verified below.
    let isKept = countedFieldsOf(node).length === 0;
    forEachLocalEdge(system.nodes[at]!.graph, (_, to, edge) => {
      const step = eventAt(edge);
      if (step === null || recorderOf(model, node.role, step.tag) === undefined) return;
      const { from: __, ...payload } = step.event as Fields;
      const held = orNull(() => readers.get(node.role)!(states[to]!, node.context));
      isKept &&= Array.isArray(held) && held.some((fact) => equal(fact, payload));
    });
    return isKept;
  });
