/**
 * Tests that asynchronous code handles an event atomically, as the model does:
 * - If a second event arrives while the handler is suspended, as at an `await`, the result must
 *   equal the model's for some order of the two events.
 * - If the node crashes at the handler's first send, the handler's changes to durable fields must
 *   already be on the disk.
 */
import { InvalidModel, unlessThrows } from "../base/errors.ts";
import type { Node } from "../model/instance.ts";
import { restartsOfValue } from "../results/hidden-fields.ts";
import { afterDelivery } from "../semantics/network/connections.ts";
import { messageEvent, NONE } from "../semantics/network/events.ts";
import { deliverable, discardsDeclined, type Inbox } from "../semantics/network/inbox.ts";
import { withoutAge } from "./clocks.ts";
import { type Comparer, withOutcome } from "./comparer.ts";
import type { PlaybackNode } from "./playback.ts";
import { visibleDurableFields, type Expected, type ModelMemos } from "./model-memos.ts";
import { isWithheld } from "./store-clients.ts";
import {
  type Divergence,
  firstDivergence,
  replayToSituation,
  type Situation,
  withEvents,
} from "./test-cases.ts";
import { CRASH_KEYS } from "../results/faults.ts";

/** An event (`first`), and the second event or crash that occurs while a node is handling it. */
export interface Interruption {
  readonly first: number;
  /** The event that arrives while `first` is being handled; `NONE` if the node crashes instead. */
  readonly second: number;
  /**
   * Whether the model could also deliver the two events in the opposite order. This is false for
   * two different messages on one FIFO channel, for example.
   */
  readonly isReversible: boolean;
}

export interface ComparedInterruption extends Interruption {
  /** The number of points within the first event at which the second event was delivered. */
  readonly interleavings: number;
  /** The first divergence from the model, or null. */
  readonly divergence: Divergence | null;
}

/**
 * Counts for the report: the tested pairs of overlapping events, their interleavings, and the
 * tested crashes in the middle of an event.
 */
export class InterruptionCounts {
  overlaps = 0;
  interleavings = 0;
  crashes = 0;

  /**
   * Counts a tested interruption. An overlap counts only if its first event had a suspension point
   * at which the second event could arrive.
   */
  add({ second, interleavings }: ComparedInterruption): void {
    if (second === NONE) this.crashes++;
    else if (interleavings > 0) this.overlaps++;
    this.interleavings += interleavings;
  }
}

/** A running node of the model, with the events that can reach it next. */
interface ArrivingEvents extends Pick<Situation, "node" | "local"> {
  readonly inbox: Inbox;
  readonly events: readonly number[];
}

/**
 * Lists what may happen while a node is still handling an event, as far as the model's network and
 * faults allow: each second event that can arrive, and a crash.
 */
export const interruptionsOf = (
  memos: ModelMemos,
  arrivals: ArrivingEvents,
  first: number,
  overlaps: boolean,
): readonly Interruption[] => {
  const { instance, steps } = memos;
  const { node, local, events } = arrivals;
  const step = stepOf(memos, node, local, first);
  const restarts = restartsOfValue(steps.state(node.index, local));
  if (step === null || isWithheld(memos, restarts, first)) return [];

  const mayCrash = CRASH_KEYS.some((fault) => node.faults[fault] >= 0) || node.faults.restart >= 0;
  const hasDisk = mayCrash && visibleDurableFields(instance, node.role).length > 0;
  const crashes =
    hasDisk && steps.siblings(step).some((outcome) => steps.sends(outcome).length > 0);
  const seconds = (overlaps ? eventsAfter(memos, arrivals, first) : [])
    .filter((second) => step !== NONE || stepOf(memos, node, local, second) !== NONE)
    .filter((second) => !isWithheld(memos, restarts, second));

  // The model tags a message with the number of the connection that carries it. Ignore that number
  // when comparing events, since it can change while the message is in flight. For example, once a
  // node learns that broken connection 1 is closed, a message on broken connection 2 is renumbered
  // to 1.
  const isLike = (event: number) => (other: number) =>
    withoutAge(memos, event) === withoutAge(memos, other);
  return [
    ...(crashes ? [{ first, second: NONE, isReversible: false }] : []),
    ...seconds.map((second) => ({
      first,
      second,
      isReversible: events
        .filter(isLike(second))
        .some((event) => eventsAfter(memos, arrivals, event).some(isLike(first))),
    })),
  ];
};

/**
 * Lists the events that can reach a node right after `event`, before any other node takes a step.
 */
const eventsAfter = (
  memos: ModelMemos,
  arrivals: ArrivingEvents,
  event: number,
): readonly number[] => {
  const { envelopes } = memos;
  const { node, local, inbox, events } = arrivals;
  const at = (event & 1) === 0 ? inbox.indexOf(event >> 1) : -1;
  if (at < 0) return events;

  const staysInInbox =
    stepOf(memos, node, local, event) === NONE && !discardsDeclined(envelopes.kind(event >> 1));
  if (staysInInbox) return events.filter((other) => other !== event);

  const rest = afterDelivery(inbox, at, envelopes);
  const messages = deliverable(rest, envelopes).map((index) => messageEvent(rest[index]!));
  const isFromInbox = (other: number): boolean => (other & 1) === 0 && inbox.includes(other >> 1);
  return [...messages, ...events.filter((other) => !isFromInbox(other))];
};

/**
 * Returns the step of an event's first outcome, or `NONE` if the event is disabled. Returns null if
 * the rule fails, for example by leaving the schema: such a step lies beyond the model's bounds.
 */
const stepOf = ({ steps }: ModelMemos, node: Node, local: number, event: number): number | null =>
  unlessThrows(InvalidModel, () => steps.firstStep(node.index, local, event));

/**
 * Compares a fresh node with the model when the node crashes or gets a second event while it is
 * handling an event. The second event is tried at every point where the first handler is suspended.
 * The implementation must be asynchronous, so that the comparer's nodes are `PlaybackNode`s.
 */
export const compareInterruption = (
  comparer: Comparer,
  situation: Situation,
  interruption: Interruption,
): ComparedInterruption => {
  const { node, local, past, at } = situation;
  const { first, second, isReversible } = interruption;
  const events = second === NONE ? [first] : [first, second];
  const expectedOf = (order: readonly number[]) => resultsOf(comparer.memos, situation, order);
  let interleavings = 0;
  const result = (
    difference: Pick<Divergence, "mismatch" | "overlap"> | null,
  ): ComparedInterruption => {
    if (difference === null) return { ...interruption, interleavings, divergence: null };
    // If the implementation also diverges when the events arrive in sequence, report that simpler
    // divergence: the interruption is not the cause.
    const sequential = firstDivergence(comparer, situation, withEvents(past, events, at));
    const step = stepOf(comparer.memos, node, local, first)!;
    const divergence = sequential ?? { ...situation, event: first, step, ...difference };
    return { ...interruption, interleavings, divergence };
  };

  const inOrder = expectedOf(events);
  const reversed = isReversible && first !== second ? expectedOf([second, first]) : undefined;
  if (inOrder === null || reversed === null) return result(null);

  const start = replayToSituation(comparer, situation).running as PlaybackNode;
  // The implementation is asked for the first outcome of each choice, but may take any.
  const firstLabel = (from: number, id: number) =>
    comparer.memos.steps.choice(stepOf(comparer.memos, node, from, id) ?? NONE);
  const compareWithAny = (running: PlaybackNode, results: readonly Expected[]) => {
    const mismatches = results.map((expected) => comparer.compareOutcome(running, node, expected));
    return mismatches.includes(null) ? null : mismatches[0]!;
  };
  const event = withOutcome(comparer.timedEventOf(node, first, local), firstLabel(local, first));
  if (second === NONE) {
    const mismatch = compareWithAny(start.crashedIn(event), inOrder);
    return result(mismatch && { mismatch: { ...mismatch, crashed: true } });
  }

  const between = expectedOf([first])!.map((expected) => expected.local);
  const secondEvent = withOutcome(
    comparer.timedEventOf(node, second, local, ...between),
    firstLabel(between[0]!, second) ?? firstLabel(local, second),
  );
  // If either event is a timer, skip the interruption points within the first event's initial
  // callback and its microtasks (`steps` is 0). Node runs each timer in a callback of its own, so
  // such an overlap cannot happen, and testing it could report a false divergence.
  const hasTimer = event.kind === "timer" || secondEvent.kind === "timer";
  const points = start.after({ kind: "survey", event }).observation?.points ?? [];
  for (const point of points.filter(({ steps }) => steps > 0 || !hasTimer)) {
    const running = start.after({ kind: "overlap", event, second: secondEvent, point });
    if (running.observation?.isPossible === false) continue;

    interleavings++;
    const mismatch = compareWithAny(running, inOrder);
    if (mismatch === null) continue;
    const reversedMismatch = reversed && compareWithAny(running, reversed);
    if (reversedMismatch === null) continue;
    const suspension = running.observation!.suspension!;
    const overlap = { event: second, suspension, reversed: reversedMismatch?.expected ?? null };
    return result({ mismatch, overlap });
  }
  return result(null);
};

/**
 * Returns the model's final state and all sent messages for a sequence of events, once for each
 * combination of their outcomes; null if a step lies beyond the model's bounds.
 */
const resultsOf = (memos: ModelMemos, { node, local }: Situation, events: readonly number[]) => {
  const { steps } = memos;
  let results: readonly Expected[] = [{ local, sends: [] }];
  for (const event of events) {
    const next: Expected[] = [];
    for (const result of results) {
      const first = stepOf(memos, node, result.local, event);
      if (first === null) return null;
      if (first === NONE) next.push(result);
      for (const step of steps.siblings(first))
        next.push({ local: steps.after(step), sends: [...result.sends, ...steps.sends(step)] });
    }
    results = next;
  }
  return results;
};
