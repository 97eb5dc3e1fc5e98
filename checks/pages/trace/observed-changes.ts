/** Follows the fields that a property observes through a trace. */
import { sameJson } from "../../model/schema/to-json.ts";
import type { TraceView } from "../../reports/trace/page-data.ts";
import { type Mark, stateMarksOf, wordsOf } from "../../reports/trace/stage/marks.ts";
import { changedBy, statesAlong } from "../../semantics/explanation/step-effects.ts";

/** A new value of more characters than this is not quoted. */
const MAX_LENGTH = 28;

/** Returns the labels of the fields that the property reads from a node's final state. */
export const observedLabelsOf = ({ finalValues = [] }: TraceView, id: string): readonly string[] =>
  finalValues.find(({ node }) => node === id)?.fields.map(({ name }) => wordsOf(name)) ?? [];

/** For each step, the observed fields that it changes, with their new values: `phase: holding`. */
export const observedChangesOf = (view: TraceView): readonly (readonly string[])[] => {
  const { steps, arrays } = view.trace;
  const states = statesAlong(view.trace);

  return steps.map((step, index) =>
    changedBy(step).flatMap(({ node, state }) => {
      const labels = observedLabelsOf(view, node);
      if (labels.length === 0) return [];

      const kinds = { arrays: arrays?.[node] ?? {} };
      const before = stateMarksOf(states[index]![node] ?? null, kinds);
      return stateMarksOf(state, kinds)
        .filter((mark) => labels.includes(mark.label) && !before.some((old) => sameJson(old, mark)))
        .map((mark) => `${node === step.node ? "" : `${node}.`}${changeText(mark)}`);
    }),
  );
};

const changeText = (mark: Mark): string => {
  if (mark.kind === "countdown") return `${mark.label}: ${mark.left}`;
  const text = mark.kind === "word" ? mark.text : mark.items.join(", ") || "empty";
  return text.length > MAX_LENGTH ? `${mark.label} changed` : `${mark.label}: ${text}`;
};
