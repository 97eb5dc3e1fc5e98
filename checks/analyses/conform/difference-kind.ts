/** Classifies conformance differences, so that shrinking does not slip to a different bug. */
import { NONE } from "../../semantics/network/events.ts";
import type { StepMemo } from "../../engine/memos/steps.ts";
import type { Divergence } from "./test-case-runner.ts";

/**
 * Returns a key that identifies a kind of difference: the role, the rule, the differing fields,
 * whether the rule was enabled, and whether the implementation raised an error.
 */
export const kindOf = (steps: StepMemo, { node, event, step, mismatch }: Divergence): string => {
  const { actual, fields } = mismatch;
  const rule = event === null ? null : steps.handler(node, event).name;
  const places = fields.map((field) => field.replace(/\[\d+\]/g, "[]"));
  return JSON.stringify([node.role, rule, step === NONE, "error" in actual, places]);
};
