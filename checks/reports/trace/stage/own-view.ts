/**
 * Evaluates a model's optional `view` functions, which customise how the trace animation shows a
 * node's state. They run when the page is written, since the page contains no code of the model.
 */
import { attempt, InvalidModel } from "../../../base/errors.ts";
import { sanitize } from "../../../base/text.ts";
import { isRecord } from "../../../base/values.ts";
import { callModel } from "../../../model/apply.ts";
import type { Instance } from "../../../model/instance.ts";
import { fromJson } from "../../../model/schema/json.ts";
import { describeValue } from "../../../model/schema/print.ts";
import { toJson } from "../../../model/schema/to-json.ts";
import type { Counterexample, Json } from "../../../results/trace.ts";
import { changedBy } from "../../../semantics/explanation/step-effects.ts";
import { type Mark, stateMarksOf } from "./marks.ts";

export interface CustomView {
  /**
   * What to draw for each node whose role has a `view`. Entry 0 is for the initial state, and entry
   * k has only the nodes that took part in step k.
   */
  readonly marks: readonly Readonly<Record<string, readonly Mark[]>>[];
  /** The error, if a `view` function of the model failed. `marks` is then empty. */
  readonly problem?: string;
}

/**
 * Applies the model's `view` functions along a trace. An error in a view is returned as `problem`
 * instead of thrown, so that the page can still show the trace.
 */
export const evaluateCustomView = (
  instance: Instance,
  { initial, steps }: Counterexample,
): CustomView => {
  const first = Object.entries(initial).map(([node, state]) => ({ node, state }));
  const entriesOf = ({ node, state }: (typeof first)[number]) => {
    const nodeMarks = ownMarksOf(instance, node, state);
    return nodeMarks === null ? [] : [[sanitize(node), nodeMarks] as const];
  };

  const marks = attempt(() =>
    [first, ...steps.map(changedBy)].map((changes) =>
      Object.fromEntries(changes.flatMap(entriesOf)),
    ),
  );
  if (!(marks instanceof InvalidModel)) return { marks };
  return { marks: [], problem: sanitize(`${marks.rule} is not used: ${marks.message}`) };
};

/**
 * Applies the model's `view` function to one state of a node.
 * @returns null if the node does not exist, or its role has no view.
 * @throws InvalidModel if the view throws, or does not return a record.
 */
const ownMarksOf = (instance: Instance, id: string, json: Json): readonly Mark[] | null => {
  const node = instance.nodes[instance.indexOf.get(id) ?? -1];
  if (node === undefined) return null;
  const { role, shape, context } = node;
  const view = instance.model.view?.[role];
  if (view === undefined) return null;

  const place = { rule: `view.${role}` };
  return callModel(() => {
    const shown = view(fromJson(shape, instance.setting.everyone, json) as object, context);
    if (!isRecord(shown) || shown instanceof Promise)
      throw new InvalidModel(`expected { label: value }, actual ${describeValue(shown)}`, place);
    const arrays = Object.entries(shown).flatMap(([label, value]) =>
      value instanceof Set ? [] : [[label, value instanceof Map ? "map" : "list"] as const],
    );
    return stateMarksOf(toJson(shown), { arrays: Object.fromEntries(arrays) });
  }, place);
};
