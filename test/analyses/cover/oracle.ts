/** An oracle for `cover`: the kinds of step that the interpreter finds in a plain search. */
import { findCover } from "../../../checks/analyses/cover/find-cover.ts";
import { combinations } from "../../../checks/base/combinatorics.ts";
import { initialOutcomes } from "../../../checks/model/initial.ts";
import { instanceOf } from "../../../checks/model/instance.ts";
import { REDUCTIONS } from "../../../checks/results/constants.ts";
import { visibleEntries } from "../../../checks/results/hidden-fields.ts";
import type { Action } from "../../../checks/semantics/actions.ts";
import { coalitionsOf } from "../../../checks/semantics/adversary/coalitions.ts";
import { Interpreter } from "../../../checks/semantics/interpreter/interpreter.ts";
import {
  type ActionResult,
  type GlobalState,
  globalStateKey,
} from "../../../checks/semantics/interpreter/world.ts";
import { eventOf, followPath } from "../../../checks/semantics/traces/counterexample.ts";
import { endOf } from "../../../checks/semantics/traces/replay.ts";
import { equal, type Model } from "../../../models/language/protocol.ts";

/** Describes a step by its kind, rule and outcome, and for a rule by what it changes and sends. */
const kindOfStep = (
  interpreter: Interpreter,
  before: GlobalState,
  action: Action,
  { world, sends }: ActionResult,
): string => {
  const { kind, node, choice, leaving, outcome } = action;
  const name = eventOf(interpreter, action)?.name ?? interpreter.instance.nodes[node]?.role;
  if (leaving !== undefined) return `crash in ${name}`;
  if (outcome !== undefined) return `store fault in ${name}`;
  if (!["deliver", "timer", "request", "restart", "joint"].includes(kind))
    return kind === "disconnect" ? kind : `${kind} ${name}`;

  const changed = world.states.flatMap((state, at) =>
    visibleEntries(state)
      .filter(([field, value]) => !equal(value, Reflect.get(before.states[at]!, field)))
      .map(([field]) => field),
  );
  const sent = sends.map((envelope) => interpreter.envelopes.type(envelope).tag);
  return `${name} ${choice} changes ${sorted(changed).join()} sends ${sorted(sent).join()}`;
};

const sorted = (texts: Iterable<string>): readonly string[] => [...new Set(texts)].toSorted();

/** The kinds of all reachable steps. The scenario must have neither `within` nor `caps`. */
export const reachableKinds = (model: Model, scenario: string): readonly string[] => {
  const instance = instanceOf(model, { scenario, without: REDUCTIONS });
  const interpreter = new Interpreter(instance, false);
  const states = new Map<string, GlobalState>();
  const add = (state: GlobalState): void => {
    const key = `${state.traitors.join()} ${globalStateKey(instance, state)}`;
    if (!states.has(key)) states.set(key, state);
  };
  for (const traitors of coalitionsOf(instance))
    for (const outcomes of combinations(initialOutcomes(instance)))
      add(interpreter.start(outcomes, [...traitors]));

  const kinds = new Set<string>();
  for (const state of states.values())
    for (const action of interpreter.enabled.all(state)) {
      const result = interpreter.take(state, action);
      kinds.add(kindOfStep(interpreter, state, action, result));
      add(result.world);
    }
  return sorted(kinds);
};

/** The kinds of the steps in the runs of `cover`, each replayed from its recorded trace. */
export const coveredKinds = async (model: Model, scenario: string): Promise<readonly string[]> => {
  const { traces } = await findCover(model, { scenario }, async (checked) => checked);
  const kinds = traces.flatMap(({ instance, trace }) => {
    const interpreter = new Interpreter(instance, false);
    const path = endOf(interpreter, trace);
    const results = followPath(interpreter, path);
    return path.actions.map((action, at) =>
      kindOfStep(interpreter, results[at]!.world, action, results[at + 1]!),
    );
  });
  return sorted(kinds);
};
