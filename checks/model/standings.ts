/** The flags that an observation of a node can read besides the node's state. */
import type { Model, Scenario, Standing } from "../../models/language/protocol.ts";
import { isStabilising } from "./faults/budgets.ts";

interface ScenarioOfModel {
  readonly model: Model;
  readonly scenario: Scenario;
}

/**
 * The value of the flag `timely`. It changes only under `timely: "eventually"`. Otherwise it is
 * always true with a `delay` or synchronous rounds, and always false without them.
 * @param hasStabilised whether the run has taken the step `stabilise`.
 */
export const isNetworkTimely = (
  { model, scenario }: ScenarioOfModel,
  hasStabilised = false,
): boolean =>
  isStabilising(scenario)
    ? hasStabilised
    : scenario.delay !== undefined || model.vocabulary.synchronous === true;

/** Lists each combination of `up` and `inboxEmpty` with each value that `timely` has in a run. */
export const standingsOf = (instance: ScenarioOfModel): readonly Standing[] =>
  [...new Set([isNetworkTimely(instance), isNetworkTimely(instance, true)])].flatMap((timely) =>
    [true, false].flatMap((up) => [true, false].map((inboxEmpty) => ({ up, inboxEmpty, timely }))),
  );
