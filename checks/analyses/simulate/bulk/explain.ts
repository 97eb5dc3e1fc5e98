/** Replays a violating bulk run in the interpreter, shrinks it, and builds its counterexample. */
import { ddmin } from "../../../base/ddmin.ts";
import { InvalidModel } from "../../../base/errors.ts";
import { isPastDeadline } from "../../../base/replay-deadline.ts";
import { spelledPathOf } from "../../../engine/states/path.ts";
import type { Instance } from "../../../model/instance.ts";
import { type CheckedProperty, readsHistory } from "../../../model/properties/checked-property.ts";
import type { Action } from "../../../semantics/actions.ts";
import { Interpreter } from "../../../semantics/interpreter/interpreter.ts";
import { tryAction } from "../../../semantics/traces/action-failure.ts";
import type { PlainPath } from "../../../semantics/traces/counterexample.ts";
import { withFewestLies } from "../../../semantics/traces/fewest-lies.ts";
import { endingOf, livenessTrace } from "../../../semantics/traces/lasso-check.ts";
import { seesLostMessages } from "../../../semantics/traces/lost-messages.ts";
import { runOfPathText } from "../../../semantics/traces/path-text.ts";
import { isWithinBounds } from "../../../semantics/traces/state-bounds.ts";
import type { ExplainedViolation } from "../coverage.ts";
import { explainActions } from "../explain-run.ts";
import { isLivenessProperty } from "../liveness.ts";
import type { ViolatingBulkRun } from "./search.ts";

/** Shrinking a liveness violation stops after this many steps of candidates. */
const MAX_STEPS = 30_000;

/** @throws Error if the interpreter does not confirm the violation, which is an engine bug. */
export const explainBulkRun = (
  instance: Instance,
  properties: readonly CheckedProperty[],
  found: ViolatingBulkRun,
): ExplainedViolation => {
  const interpreter = new Interpreter(instance, readsHistory(instance, properties));
  const property = properties.find(({ name }) => name === found.property)!;
  const run = runOfPathText(interpreter, found.path);
  if (!isLivenessProperty(property)) return explainActions(interpreter, properties, property, run);

  const shrunk = withFewestLies(interpreter, shrinkLiveness(interpreter, property, run));
  const ending = endingOf(interpreter, property, shrunk, shrunk.actions.length);
  if (!ending) throw new Error(`the run found for "${property.name}" does not violate it`);
  const trace = livenessTrace(interpreter, shrunk, { property, properties }, ending);
  const counterexample = { ...trace, path: spelledPathOf(interpreter, shrunk) };
  return { property: property.name, counterexample };
};

/** Removes steps for as long as the run violates the property if it stays in its last state. */
const shrinkLiveness = (
  interpreter: Interpreter,
  property: CheckedProperty,
  run: PlainPath,
): PlainPath => {
  let best = run;
  let steps = 0;
  ddmin(run.actions, (wanted) => {
    if (steps > MAX_STEPS || isPastDeadline()) return null;
    steps += wanted.length;
    const worlds = [interpreter.start(run.outcomes, run.traitors)];
    const actions: Action[] = [];
    for (const action of wanted) {
      const next = tryAction(interpreter, worlds.at(-1)!, action);
      if (next === null || next instanceof InvalidModel) continue;
      if (!isWithinBounds(interpreter, next)) return null;
      worlds.push(next);
      actions.push(action);
    }

    const candidate = { ...run, actions };
    if (!endingOf(interpreter, property, candidate, actions.length, worlds)) return null;
    if (seesLostMessages(interpreter, worlds.at(-1)!, property)) return null;
    best = candidate;
    return actions;
  });
  return best;
};
