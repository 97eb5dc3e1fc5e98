/** Words the folded rows of a sequence diagram, whose arrows have no labels. */
import { listed, nonEmptyTexts } from "../../../base/text.ts";
import { nodeRanges } from "../../../reports/render/node-ranges.ts";
import { messageText, OBSOLETE_REMARK, truthText } from "../../../reports/trace/message-text.ts";
import type { TraceView } from "../../../reports/trace/page-data.ts";
import type { Step } from "../../../results/trace.ts";
import { stateNotesOf, witnessNotesAt } from "../diagram/notes.ts";
import { replaceRecords } from "../values.ts";
import type { Note, Summary } from "./blocks.ts";
import { recordedStepsOf } from "./key-steps.ts";

/** How much a row says. */
export interface Detail {
  /** A message's fields are cut after this many characters. */
  readonly maxRecord: number;
  /** Whether it has notes on the fields that the property does not read. */
  readonly hasPlainNotes: boolean;
  /** Whether it names the fields and the receivers of the messages that a single step sends. */
  readonly hasSends: boolean;
}

export const summariser = (view: TraceView) => {
  const stateNotes = stateNotesOf(view);
  const stepAt = (number: number): Step => view.trace.steps[number - 1]!;

  // A field such as `phase: leader` says why the property remembers a step.
  const recorded = recordedStepsOf(view);
  const isHeadline = (number: number, note: string): boolean =>
    recorded.has(number) && !/[[{]/.test(note);

  const notesOf = (numbers: readonly number[], { hasPlainNotes }: Detail): readonly Note[] => {
    const actors = distinct(numbers.map((number) => stepAt(number).node));
    const notes = numbers.flatMap((number) =>
      [...stateNotes[number - 1]!, ...witnessNotesAt(view, number)]
        .flatMap(({ texts, ...note }) => texts.map((text) => ({ ...note, text })))
        .filter(({ kind, text }) => hasPlainNotes || kind !== "plain" || isHeadline(number, text)),
    );
    // Of a field that several steps of a node change, only the last value is of interest.
    const latest = new Map(notes.map((note) => [`${note.node} ${note.text.split(":")[0]}`, note]));

    return Array.from(
      Map.groupBy(latest.values(), ({ text }) => text),
      ([text, same]) => {
        const nodes = same.map(({ node }) => node);
        const isOfAll = actors.every((actor) => actor !== null && nodes.includes(actor));
        return { kind: same[0]!.kind, text: isOfAll ? text : `${nodeRanges(nodes)} ${text}` };
      },
    );
  };

  const stepText = (number: number, { hasSends }: Detail): string => {
    const { sentence, details: all } = view.steps[number - 1]!;
    const details = all.filter((detail) => !detail.startsWith(OBSOLETE_REMARK));
    const step = stepAt(number);
    if (sentence === null) return "";
    if (step.reads.length > 0) {
      const others = details.filter((detail) => !detail.startsWith("sends "));
      return nonEmptyTexts([sentence, ...others, sendsText([step])]).join(", ");
    }
    if (hasSends || step.round !== null) return [sentence, ...details].join(", ");
    const [action] = sentence.split(", sends ");
    return nonEmptyTexts([action, sendsText([step]), ...details]).join(", ");
  };

  /** Under `countsVotes`, each step receives a whole quorum: `r1, r3 each count 3 × Prepare`. */
  const quorumsText = (numbers: readonly number[]): string | null => {
    const steps = numbers.map(stepAt);
    const [quorum, ...others] = distinct(
      numbers.map((number) => {
        const { vote, voters = [] } = view.steps[number - 1]?.quorum ?? {};
        return vote ? `${voters.length} × ${messageText(vote)}` : null;
      }),
    );
    if (!quorum || others.length > 0) return null;
    const action = `${nodeRanges(receiversOf(steps))} each count ${quorum}`;
    return nonEmptyTexts([action, sendsText(steps)]).join(", ");
  };

  return (numbers: readonly number[], detail: Detail): Summary => {
    const steps = numbers.map(stepAt);
    const text =
      steps.length > 1 ? (quorumsText(numbers) ?? groupText(steps)) : stepText(numbers[0]!, detail);
    return {
      text: withShortRecords(text, detail.maxRecord),
      notes: [...steps.flatMap(lieNotesOf), ...notesOf(numbers, detail)],
      isStretch: false,
    };
  };
};

/** The most kinds of steps that the summary of a stretch names. */
const MAX_NAMED = 5;

/** Summarises several rows, such as `Propose, Prepare, Promise (6 steps)`. */
export const stretchSummary = ({ trace }: TraceView, numbers: readonly number[]): Summary => {
  const names = distinct(
    numbers.flatMap((number) => {
      const step = trace.steps[number - 1]!;
      if (step.action === "turn")
        return [
          ...step.reads.flatMap(({ message }) => message?.tag ?? []),
          ...step.sends.map(({ tag }) => tag),
        ];
      const isNamed = ["deliver", "timer", "request", "joint"].includes(step.action);
      return (isNamed && step.message?.tag) || step.action;
    }),
  );
  const shown = names.length > MAX_NAMED ? [...names.slice(0, MAX_NAMED), "…"] : names;
  const text = `${shown.join(", ") || "no message is sent or read"} (${numbers.length} steps)`;
  return { text, notes: [], isStretch: true };
};

const distinct = <T>(items: readonly T[]): readonly T[] => [...new Set(items)];

const receiversOf = (steps: readonly Step[]): readonly string[] =>
  distinct(steps.flatMap(({ node }) => node ?? [])).toSorted();

/** Such as `acceptor1, acceptor2 receive Prepare {ballot: 1} from proposer1, send Promise`. */
const groupText = (steps: readonly Step[]): string => {
  // One phrase would say that each of its receivers has heard from each of its senders.
  const sendersOf = (node: string | null): string =>
    String(steps.flatMap((step) => (step.node === node ? [step.from ?? ""] : [])).toSorted());
  const parts = Map.groupBy(steps, ({ node }) => sendersOf(node));
  const lies = steps[0]?.lie ? " (lies)" : "";
  const action = Array.from(parts.values(), receiptText).join("; ") + lies;
  return nonEmptyTexts([action, sendsText(steps)]).join(", ");
};

const receiptText = (steps: readonly Step[]): string => {
  const receivers = receiversOf(steps);
  const messages = Array.from(
    Map.groupBy(steps, ({ message }) => (message ? messageText(message) : "")),
    ([message, same]) => {
      const senders = same.flatMap(({ from, counted = [] }) => [from ?? "nobody", ...counted]);
      return `${message} from ${nodeRanges(distinct(senders).toSorted())}`;
    },
  );
  const verb = receivers.length > 1 ? "receive" : "receives";
  return `${nodeRanges(receivers)} ${verb} ${listed(messages)}`;
};

/** Names the types of the messages that steps send, and the senders if not all nodes send alike. */
const sendsText = (steps: readonly Step[]): string => {
  const nodes = receiversOf(steps);
  const tagsOf = (node: string): string => {
    const sends = steps.flatMap((step) => (step.node === node ? step.sends : []));
    return sends.length === 0 ? "" : listed(distinct(sends.map(({ tag }) => tag)));
  };
  return [...Map.groupBy(nodes, tagsOf)]
    .filter(([tags]) => tags !== "")
    .map(([tags, senders]) => {
      const phrase = `${senders.length > 1 ? "send" : "sends"} ${tags}`;
      return senders.length === nodes.length ? phrase : `and ${nodeRanges(senders)} ${phrase}`;
    })
    .join(", ");
};

/** The most lies of one turn that are spelled out. */
const MAX_LIES = 2;

const lieNotesOf = ({ reads }: Step): readonly Note[] => {
  const lies = reads.filter(({ lie }) => lie);
  if (lies.length > MAX_LIES) return [{ kind: "lie", text: `${lies.length} lies` }];
  return lies.map(({ from, message, truth }) => ({
    kind: "lie",
    text: `${from} lies: a loyal node would say ${truthText(truth, message)}`,
  }));
};

const withShortRecords = (text: string, maxLength: number): string =>
  replaceRecords(text, (record) => {
    if (record.length <= maxLength) return record;
    const end = record.lastIndexOf(", ", maxLength);
    return end === -1 ? "" : `${record.slice(0, end)}, …}`;
  });
