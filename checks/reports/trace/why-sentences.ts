/** Sentences that explain the outcome of a trace, shared by terminal and HTML reports. */
import { listed } from "../../base/text.ts";
import { isLiveness, isWitnessKind } from "../../model/kinds.ts";
import type { Counterexample, Step, Why } from "../../results/report.ts";
import { FAULT_KINDS } from "../../semantics/actions.ts";
import { actorsOf, carriesNoInformation } from "../../semantics/explanation/causality.ts";
import { interruptedText } from "../../semantics/explanation/step-effects.ts";
import { messageText, truthText } from "./message-text.ts";
import { sentenceWith } from "./steps-text.ts";

/**
 * Maximum number of changes of a property's truth value to list; those in the middle are elided.
 */
const MAX_CHANGES = 5;

/** Describes a property's truth over a trace: `holds until step 4, and step 5 violates it`. */
export const timelineText = (holds: readonly boolean[], kind: string): string => {
  const unmet = isLiveness(kind) ? "is pending" : "fails";
  const [yes, no] = isWitnessKind(kind) ? ["met", "not met"] : ["holds", unmet];
  const wordFor = (value: boolean): string => (value ? yes : no);

  const changes = holds.flatMap((value, index) =>
    index > 0 && value !== holds[index - 1] ? [index] : [],
  );
  const [firstChange, ...others] = changes;
  const holdsInitially = holds[0] ?? false;
  if (firstChange === undefined) return `${wordFor(holdsInitially)} from the start to the end`;

  const last = holds.length - 1;
  if (others.length === 0 && holdsInitially && firstChange === last && no === "fails")
    return firstChange === 1
      ? "holds initially, and step 1 violates it"
      : `holds until step ${firstChange - 1}, and step ${firstChange} violates it`;
  if (others.length === 0 && !holdsInitially) return `${yes} from step ${firstChange} on`;

  const clauses = changes.map((index) => `${wordFor(holds[index] ?? false)} from step ${index}`);
  const omitted = clauses.length - MAX_CHANGES;
  const short =
    omitted > 0 ? clauses.toSpliced(MAX_CHANGES - 1, omitted, `… ${omitted} more`) : clauses;
  return `${[`${wordFor(holdsInitially)} initially`, ...short].join(", ")} on`;
};

export const isFaultyStep = ({ action, storeFault, unsent }: Step): boolean =>
  FAULT_KINDS.has(action) || storeFault !== undefined || unsent !== null;

/** Describes the faults of a trace, including crashes in the middle of a step. */
export const faultTexts = (steps: readonly Step[], textOf = messageText): readonly string[] =>
  steps.flatMap((step, index) => {
    const crash = step.interrupted
      ? interruptedText(step.interrupted)
      : "crashes in the middle of it";
    const midStep = step.unsent === null ? "" : `, and ${crash}`;
    return isFaultyStep(step) ? [`step ${index + 1}: ${sentenceWith(step, textOf)}${midStep}`] : [];
  });

export const lieTexts = (steps: readonly Step[]): readonly string[] =>
  steps.flatMap((step, index) => {
    const lies = step.reads.filter(({ lie }) => lie);
    const copies = Map.groupBy(lies, ({ from, message, truth }) =>
      JSON.stringify([from, message, truth]),
    );
    return Array.from(copies.values(), (same) => {
      const { from, message, truth } = same[0]!;
      const content = message === null ? "nothing" : messageText(message);
      const times = same.length > 1 ? ` ${same.length} times` : "";
      const lie = `${from} tells ${step.node ?? "nobody"} ${content}${times}`;
      return `step ${index + 1}: ${lie} where a loyal node would say ${truthText(truth, message)}`;
    });
  });

/**
 * The most nodes for which a trace's explanation says which steps could have influenced the node.
 */
const MAX_DESCRIBED = 6;

/**
 * Maximum number of nodes to name one by one when a trace's explanation says the same of all, such
 * as that they have the same final state. More are counted or grouped.
 */
export const MAX_LISTED = 4;

/**
 * Describes the causal past (vector clock) of the nodes involved in the violation, or of all nodes
 * that acted if none is singled out.
 */
export const causalPastTexts = (
  { steps, initial, traitors }: Counterexample,
  { nodes, heard }: Why,
): readonly string[] => {
  const acted = new Set(
    steps.flatMap((step) => (step.node === null || carriesNoInformation(step) ? [] : [step.node])),
  );
  const described =
    nodes.length > 0 ? nodes : Object.keys(initial).filter((node) => acted.has(node));

  return described
    .filter((node) => !traitors.includes(node))
    .slice(0, MAX_DESCRIBED)
    .flatMap((node) => {
      // Byzantine nodes take no steps in a trace, so they are left out of the vector clock. The
      // report lists their messages separately, as lies.
      const clock = Object.entries(heard[node] ?? {}).filter(
        ([other]) => other !== node && !traitors.includes(other),
      );
      const senders = sendersBefore(steps, { ...heard[node], [node]: steps.length });
      const unheard = clock.flatMap(([other, step]) => (step === 0 ? [other] : []));
      const initialOnly = unheard.filter((other) => senders.has(other));
      const silent = unheard.filter((other) => !senders.has(other));
      const clauses = [
        ...clock.flatMap(([other, step]) => (step === 0 ? [] : [`${other} up to step ${step}`])),
        ...clauseFor(initialOnly, "only the initial messages"),
        ...clauseFor(silent, "nothing"),
      ];
      return clauses.length === 0 ? [] : [`causal past of ${node}: ${clauses.join(", ")}`];
    });
};

const clauseFor = (nodes: readonly string[], what: string): readonly string[] => {
  const named = nodes.length > MAX_LISTED ? `${nodes.length} others` : listed(nodes);
  return nodes.length === 0 ? [] : [`${what} of ${named}`];
};

/**
 * Returns the senders of the messages received in the steps that a vector clock covers.
 * @param clock for example, `{ a: 5, b: 2 }` covers a's steps up to step 5 of the trace, and b's
 * steps up to step 2.
 */
const sendersBefore = (
  steps: readonly Step[],
  clock: Readonly<Record<string, number>>,
): ReadonlySet<string | null> =>
  new Set(
    steps
      .filter(
        (step, index) =>
          !step.notice && actorsOf(step).some((actor) => index < (clock[actor] ?? 0)),
      )
      .flatMap(({ from, counted = [], reads }) => [
        from,
        ...counted,
        ...reads.flatMap((read) => (read.message === null ? [] : [read.from])),
      ]),
  );

/**
 * Maps each property's name to a sentence about the trace, such as `holds until step 4, and step 5
 * violates it`.
 */
export const timelinesOf = ({
  why,
}: Pick<Counterexample, "why">): Readonly<Record<string, string>> =>
  Object.fromEntries(
    (why?.truths ?? []).map((truth) => [truth.property, timelineText(truth.holds, truth.kind)]),
  );
