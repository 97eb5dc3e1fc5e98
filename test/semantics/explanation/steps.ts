/** Builders for the trace steps used in tests of causal analysis. */
import type { Circumstances } from "../../../checks/semantics/explanation/causality.ts";
import type { Step } from "../../../checks/results/trace.ts";
import { blankStep } from "../../support/blank-step.ts";

/** Builds a trace step; omitted fields are empty. */
export const step = (said: Partial<Step>): Step => ({ ...blankStep, ...said });

const letter = (tag: string) => ({ tag, payload: {} });

/** Builds a request step. Sent messages are written as `b Ping` (receiver and tag). */
export const requests = (node: string, ...sends: readonly string[]): Step =>
  step({ node, message: letter("Ask"), sends: sends.map(sent) });

/** Builds a delivery step, in which the receiver may send further messages. */
export const receives = (
  node: string,
  from: string,
  tag: string,
  ...sends: readonly string[]
): Step => step({ action: "deliver", node, from, message: letter(tag), sends: sends.map(sent) });

/** Builds a step that drops, duplicates or discards a message. */
export const messageEvent = (
  action: "drop" | "duplicate" | "discard",
  node: string,
  from: string,
  tag: string,
): Step => step({ action, node, from, message: letter(tag) });

/** Builds a crash, power loss, restart or timer step. */
export const nodeEvent = (
  action: "crash" | "power-loss" | "restart" | "timer",
  node: string,
): Step => step({ action, node });

/**
 * Builds one node's step in a synchronous round. Received messages are written as `a Order`; a
 * sender without a tag is an omitted message.
 */
export const turns = (
  node: string,
  round: number,
  reads: readonly string[],
  ...sends: readonly string[]
): Step => step({ action: "turn", node, round, reads: reads.map(read), sends: sends.map(sent) });

const sent = (text: string): Step["sends"][number] => {
  const [to = "", tag = ""] = text.split(" ");
  return { to, ...letter(tag) };
};

const read = (text: string): Step["reads"][number] => {
  const [from = "", tag] = text.split(" ");
  const message = tag === undefined ? null : letter(tag);
  return { from, message, rule: null, section: null, source: null, lie: false, truth: null };
};

export const traceWith = (
  nodes: readonly string[],
  steps: readonly Step[],
  sent: readonly string[] = [],
) => ({
  initial: Object.fromEntries(nodes.map((node) => [node, null])),
  sent: sent.map((text) => {
    const [from = "", to = "", tag = ""] = text.split(" ");
    return { from, to, ...letter(tag) };
  }),
  steps,
});

/**
 * Builds scenario facts for causal analysis. Default: an unordered network without failure
 * detectors.
 */
export const circumstancesWith = (said: Partial<Circumstances> = {}): Circumstances => ({
  network: () => "bag",
  resetsLinks: false,
  waits: [],
  ...said,
});
