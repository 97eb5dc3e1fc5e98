/** Classifies conformance differences, so that shrinking does not slip to a different bug. */
import { NONE } from "../../semantics/network/events.ts";
import type { StepMemo } from "../../engine/memos/steps.ts";
import type { Divergence } from "./test-case-runner.ts";

/**
 * Returns a key that identifies a kind of difference: the role, the rule, the differing fields,
 * whether the rule was enabled, whether the implementation raised an error, and what interrupted
 * it.
 */
export const kindOf = (steps: StepMemo, found: Divergence): string => {
  const { node, event, step, mismatch, overlap } = found;
  const { actual, fields, crashed } = mismatch;
  const rule = event === null ? null : steps.handler(node, event).name;
  const places = fields.map((field) => field.replace(/\[\d+\]/g, "[]"));
  const interrupted = crashed ?? (overlap && steps.handler(node, overlap.event).name);
  return JSON.stringify([node.role, rule, step === NONE, "error" in actual, places, interrupted]);
};
