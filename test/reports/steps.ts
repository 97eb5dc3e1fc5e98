/** Builds steps and traces by hand. A test sets only the fields that it is about. */
import type { Counterexample, Json, Message, Step, Why } from "../../checks/results/report.ts";
import { blankStep } from "../support/blank-step.ts";

export const step = (
  action: Step["action"],
  node: string | null,
  part: Partial<Step> = {},
): Step => ({ ...blankStep, state: {}, action, node, ...part });

export const word = (tag = "Word"): { readonly tag: string; readonly payload: Json } => ({
  tag,
  payload: {},
});

export const received = (node: string, from: string, part: Partial<Step> = {}): Step =>
  step("deliver", node, { from, message: word(), ...part });

/** Builds a trace. By default, its nodes have no state. */
export const trace = (
  nodes: readonly string[],
  steps: readonly Step[],
  part: Partial<Counterexample> = {},
): Counterexample => ({
  length: steps.length,
  lies: 0,
  faults: 0,
  traitors: [],
  minimal: true,
  initial: Object.fromEntries(nodes.map((node) => [node, {}])),
  sent: [] as readonly Message[],
  steps,
  pending: [],
  path: null,
  why: null,
  ...part,
});

export const why = (part: Partial<Why> = {}): Why => ({
  property: "safe",
  kind: "always",
  source: null,
  nodes: [],
  seen: [],
  truths: [],
  past: [],
  heard: {},
  ...part,
});
