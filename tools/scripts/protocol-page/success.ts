/**
 * Draws a successful run of a protocol as a sequence diagram: message names only, no node state.
 */
import { block, nameCode } from "../../../checks/reports/render/markdown.ts";
import { mermaidText } from "../../../checks/reports/trace/mermaid.ts";
import type { Counterexample, Json, Step } from "../../../checks/results/report.ts";
import { propertyLink } from "./links.ts";
import type { Protocol } from "./protocol.ts";

/** Returns the diagram of a successful run, and its caption, as Markdown paragraphs. */
export const successText = ({ model, success }: Protocol): readonly string[] => {
  if (success === null) return [];
  const { witness, scenario, trace } = success;
  return [
    block("mermaid", outlineText(trace, witness.replaceAll("-", " "))).join("\n"),
    `A shortest run that reaches ${propertyLink(model, witness)}, in scenario ${nameCode(scenario)}.`,
  ];
};

/** Renders a trace as a Mermaid diagram without payloads or states. `end` is the closing note. */
export const outlineText = (trace: Counterexample, end: string): string => {
  const initial = Object.fromEntries(Object.keys(trace.initial).map((node) => [node, null]));
  const steps = trace.steps.map(outlineOf);
  const sent = trace.sent.map(emptied);
  return mermaidText({ ...trace, initial, chosen: {}, sent, steps }, null, end);
};

/** Strips payloads and states from a step, so that only node and message names are drawn. */
const outlineOf = (step: Step): Step => ({
  ...step,
  state: null,
  message: step.message && emptied(step.message),
  lie: false,
  reads: step.reads.map((read) => ({
    ...read,
    message: read.message && emptied(read.message),
    lie: false,
  })),
  partners: step.partners.map(({ node }) => ({ node, state: null })),
  vanished: [],
  unsent: step.unsent && step.unsent.map(emptied),
});

const emptied = <M extends { readonly payload: Json }>(message: M): M => ({
  ...message,
  payload: {},
});
