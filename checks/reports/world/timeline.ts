/**
 * Condenses a run with marks to a timeline in its protocol's terms. Faults and their ends are always
 * shown. The marks between them are folded into *phases*: an election with its terms and votes,
 * or the work that follows it. Of all other steps, only the last causes of the violation remain.
 */
import { counted, grouped, listed, nonEmptyTexts, truncated } from "../../base/text.ts";
import { isInjectedEvent } from "../../results/constants.ts";
import type { StepMark, WorldStep, WorldTrace } from "../../results/world-report.ts";
import { firstFew } from "../render/terminal.ts";
import { laggardOf, logDivergenceOf } from "./cluster-table.ts";
import { causalChain, handshakesOf, isRecovery } from "./elision.ts";
import type { TimelineRow } from "./page-data.ts";
import { markText, timeText } from "./world-steps.ts";

/** A longer timeline has adjacent rows merged, the earliest first. */
const MAX_ROWS = 18;
const MAX_CAUSES = 3;
const MAX_NOTES = 3;
const MAX_STEP_TEXT = 150;
/** A row spells out this many marks of one kind, or deviations, and counts the rest. */
const MAX_ITEMS = 2;

const ELECTION_KINDS = new Set(["term", "vote", "election"]);

/** A row with the index of the step whose time it shows. */
type Draft = { at: number } & (
  | { readonly kind: "phase"; readonly marks: StepMark[]; until?: string }
  | { readonly kind: Exclude<TimelineRow["kind"], "phase">; readonly texts: string[] }
);

export const hasTimeline = ({ steps, cluster }: WorldTrace): boolean =>
  cluster !== undefined || steps.some(({ marks }) => marks !== undefined);

export const timelineRowsOf = (trace: WorldTrace): readonly TimelineRow[] => {
  const timeOf = ({ at }: Draft): string => timeText(trace.steps[at]!);

  const drafts: Draft[] = [];
  for (const draft of eventsOf(trace)) {
    const last = drafts.at(-1);
    if (last && tryJoin(last, draft, timeOf(last) === timeOf(draft))) last.at = draft.at;
    else drafts.push(draft);
  }

  let excess = drafts.length - MAX_ROWS;
  const rows: Draft[] = [];
  for (const draft of drafts) {
    if (excess > 0 && trySqueeze(rows.at(-1), draft, timeOf(draft))) excess--;
    else rows.push(draft);
  }

  return rows.map((row) => ({
    step: row.at + 1,
    time: timeOf(row),
    kind: row.kind,
    text: rowText(row),
  }));
};

/** Yields a row for each event that the timeline mentions. */
function* eventsOf(trace: WorldTrace): Generator<Draft> {
  const { steps, cluster } = trace;
  const causes = lastCausesOf(trace);
  const isRoutine = routineFilter(trace);
  // The two commands of a divergence are shown where they first appear, and where they commit.
  const divergence = cluster && logDivergenceOf(cluster);
  const disputed = divergence?.commands ?? [];
  const lost = divergence ? undefined : cluster?.missing[0];
  // A node that departs from the log has often restored a wrong or stale snapshot.
  const suspectRestore = steps
    .slice(0, -1)
    .flatMap(({ marks = [] }) => marks)
    .findLast(({ kind, host }) => kind === "restore" && host === divergence?.node);
  const isDisputed = (text = ""): boolean =>
    text.split(" ").some((word) => disputed.includes(word));
  const unseen = new Set(disputed);

  for (const [at, step] of steps.entries()) {
    const { event, node, deviations, notes, marks = [] } = step;
    const shownMarks = marks.filter((mark) => !isRoutine(mark, at));
    if (isInjectedEvent(event) || event === "exit") yield { at, kind: "fault", texts: [step.text] };
    else if (isRecovery(step)) yield { at, kind: "recovery", texts: [recoveryText(step)] };
    if (deviations.length > 0) yield { at, kind: "deviation", texts: [...deviations] };

    if (causes.has(at)) {
      const shownNotes = disputed.length > 0 ? notes.filter(isDisputed) : notes;
      // A message names two hosts, so say which of them the notes are about.
      const placed = shownNotes.map((note, index) =>
        index === 0 && event === "message" ? `${node}: ${note}` : note,
      );
      yield { at, kind: "step", texts: stepTexts(step.text, placed, shownMarks) };
    } else {
      for (const note of notes)
        if (note.split(" ").some((word) => unseen.delete(word) || word === lost))
          yield { at, kind: "step", texts: [`${node}: ${truncated(note, MAX_STEP_TEXT)}`] };
      for (const mark of shownMarks)
        yield mark === suspectRestore || (mark.kind === "commit" && isDisputed(mark.text))
          ? { at, kind: "step", texts: [markText(mark)] }
          : { at, kind: "phase", marks: [mark] };
    }
  }
}

/**
 * Returns a test for the marks of a consensus run that add nothing: replies to clients, reads unless
 * they are at fault, and a node's entering a term that another began. The last mark before a fault
 * is kept, since the search has aimed at it. The test must be called in the order of the run.
 */
const routineFilter = ({ steps, cluster, why }: WorldTrace) => {
  const terms = new Set<string | undefined>();
  return ({ kind, text }: StepMark, at: number): boolean => {
    if (cluster === undefined) return false;
    if (kind === "acknowledgement") return true;

    const isKnownTerm = kind === "term" && terms.has(text);
    if (kind === "term") terms.add(text);
    const next = steps[at + 1];
    if (next !== undefined && isInjectedEvent(next.event)) return false;
    return isKnownTerm || (kind === "read" && why?.kind !== "linearizable");
  };
};

/**
 * The indices of the violating step, and of the messages that lead to it. No step violates a
 * liveness property, so there the latest exchange of the node that lags takes its place.
 */
const lastCausesOf = ({ steps, cluster, why }: WorldTrace): ReadonlySet<number> => {
  if (why === null) return new Set();

  const handshakes = handshakesOf(steps);
  const isMessage = (at: number): boolean => steps[at]!.event === "message" && !handshakes[at];
  const laggard = cluster && laggardOf(cluster)?.name;
  const last =
    why.kind === "eventually"
      ? steps.findLastIndex(
          ({ node, from }, at) => isMessage(at) && (!laggard || [node, from].includes(laggard)),
        )
      : steps.length - 1;

  // Code that reads a connection to its end reacts to the FIN, and not to the data.
  const dataBefore = (end: number): number[] => {
    const { node, from } = steps[end]!;
    const data = steps.findLastIndex(
      (step, at) => at < end && isMessage(at) && step.node === node && step.from === from,
    );
    return data < 0 ? [] : [data];
  };

  // What precedes a timer has only set it, perhaps long ago.
  const chain = causalChain(steps.slice(0, last + 1));
  const timer = chain.findIndex((at) => steps[at]!.event === "timer");
  return new Set(
    chain
      .slice(0, timer < 0 ? undefined : timer + 1)
      .flatMap((at) => (steps[at]!.segment === "FIN" ? [at, ...dataBefore(at)] : at))
      .filter((at) => at === last || isMessage(at) || steps[at]!.notes.length > 0)
      .filter((at) => !isInjectedEvent(steps[at]!.event) && !isRecovery(steps[at]!))
      .slice(0, MAX_CAUSES),
  );
};

/** Adds an event to the previous row if they belong together, and returns whether so. */
const tryJoin = (row: Draft, event: Draft, isSimultaneous: boolean): boolean => {
  if (row.kind !== "phase" && event.kind === row.kind) {
    if (row.kind === "step" || (row.kind !== "deviation" && !isSimultaneous)) return false;
    row.texts.push(...event.texts);
    return true;
  }
  if (row.kind !== "phase" || event.kind !== "phase") return false;

  const previous = row.marks.at(-1)!.kind;
  const next = event.marks[0]!.kind;
  const isSamePhase =
    previous === "election"
      ? next === "vote"
      : ELECTION_KINDS.has(previous) === ELECTION_KINDS.has(next);
  if (isSamePhase) row.marks.push(...event.marks);
  return isSamePhase;
};

/** Merges two phases, or faults and their ends, to shorten a timeline. Returns whether it could. */
const trySqueeze = (row: Draft | undefined, next: Draft, time: string): boolean => {
  if (row?.kind === "phase" && next.kind === "phase") {
    for (const mark of next.marks) row.marks.push(mark);
    row.until = time;
    return true;
  }
  if (next.kind !== "fault" && next.kind !== "recovery") return false;
  if (row?.kind !== "fault" && row?.kind !== next.kind) return false;

  row.texts.push(`at ${time} ${rowText(next)}`);
  return true;
};

const rowText = (row: Draft): string => {
  if (row.kind === "phase")
    return phaseText(row.marks) + (row.until ? ` (until ${row.until})` : "");
  if (row.kind !== "deviation") return row.texts.join("; ");

  const texts = [...Map.groupBy(row.texts, (text) => text)].map(
    ([text, { length }]) =>
      truncated(text, MAX_STEP_TEXT) + (length > 1 ? ` (${length} times)` : ""),
  );
  return firstFew(texts, MAX_ITEMS, (count) => `${grouped(count)} more`).join("; ");
};

/** Of many marks of one kind, names only the last. */
const phaseText = (marks: readonly StepMark[]): string => {
  const byKind = Map.groupBy(marks, ({ kind }) => kind);
  const texts = marks.map((mark) => {
    const similar = byKind.get(mark.kind)!;
    if (similar.length <= MAX_ITEMS) return markText(mark);
    return (
      mark === similar.at(-1) && `${markText(mark)} (last of ${counted(similar.length, mark.kind)})`
    );
  });
  return nonEmptyTexts(texts).join("; ");
};

const recoveryText = ({ event, text, side }: WorldStep): string =>
  event === "heal" && side.length > 0 ? `the partition of ${listed(side)} heals` : text;

const stepTexts = (
  text: string,
  notes: readonly string[],
  marks: readonly StepMark[],
): string[] => [
  ...[text, ...firstFew(notes, MAX_NOTES)].map((part) => truncated(part, MAX_STEP_TEXT)),
  ...nonEmptyTexts([phaseText(marks)]),
];
