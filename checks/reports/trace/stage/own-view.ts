/** Runs a model's own `view` of its nodes. Pages hold the marks, since they cannot run the model. */
import { attempt, InvalidModel } from "../../../base/errors.ts";
import { isRecord } from "../../../base/values.ts";
import { callModel } from "../../../model/apply.ts";
import type { Instance } from "../../../model/instance.ts";
import { fromJson } from "../../../model/schema/json.ts";
import { describeValue } from "../../../model/schema/print.ts";
import { toJson } from "../../../model/schema/to-json.ts";
import type { Counterexample, Json } from "../../../results/trace.ts";
import { changedBy } from "../../../semantics/explanation/step-effects.ts";
import { sanitize } from "../../render/terminal.ts";
import { marksOf, type Mark } from "./marks.ts";

export interface OwnView {
  /** At the start and after each step, the marks of the nodes with a view that took part in it. */
  readonly marks: readonly Readonly<Record<string, readonly Mark[]>>[];
  /** Why the view could not be used, in which case there are no marks. */
  readonly problem?: string;
}

/** A defect in the view must not cost the reader the trace, so it is reported on the page. */
export const ownViewOf = (instance: Instance, { initial, steps }: Counterexample): OwnView => {
  const first = Object.entries(initial).map(([node, state]) => ({ node, state }));
  const shown = ({ node, state }: (typeof first)[number]) => {
    const own = ownMarksOf(instance, node, state);
    return own === null ? [] : [[sanitize(node), own] as const];
  };
  const marks = attempt(() =>
    [first, ...steps.map(changedBy)].map((changes) => Object.fromEntries(changes.flatMap(shown))),
  );
  if (!(marks instanceof InvalidModel)) return { marks };
  return { marks: [], problem: sanitize(`${marks.rule} is not used: ${marks.message}`) };
};

/**
 * @returns null if the instance lacks the node, or its role has no view.
 * @throws InvalidModel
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
    return marksOf(toJson(shown), { arrays: Object.fromEntries(arrays) });
  }, place);
};
