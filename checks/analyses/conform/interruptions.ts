/**
 * Tests that asynchronous code handles an event atomically, as the model does. A second event that
 * arrives at any suspension point must give the model's result for some order of the two, and a
 * crash at the first send must find the event's durable fields on the disk.
 */
import type { NodeEvent } from "../../../impl/adapter.ts";
import { attempt, InvalidModel } from "../../base/errors.ts";
import type { Node } from "../../model/instance.ts";
import { messageEvent, NONE } from "../../semantics/network/events.ts";
import { deliverable, discardsDeclined, type Inbox, leave } from "../../semantics/network/inbox.ts";
import type { Comparer, Expected } from "./comparer.ts";
import { durableOf } from "./disks.ts";
import type { PlaybackNode } from "./playback.ts";
import type { ModelMemos } from "./sources.ts";
import { type Divergence, type Situation, TestCaseRunner } from "./test-case-runner.ts";

/** An event, and what happens while the node handles it. */
export interface Interruption {
  readonly first: number;
  /** The event that arrives meanwhile; `NONE` for a crash. */
  readonly second: number;
  /** Whether the model could also deliver the second event first. A FIFO channel could not. */
  readonly isReversible: boolean;
}

/** How many interruptions were compared. */
export class InterruptionCounts {
  overlaps = 0;
  interleavings = 0;
  crashes = 0;

  /** An event without suspension points cannot be overlapped, and does not count. */
  add({ second }: Interruption, interleavings: number): void {
    if (second === NONE) this.crashes++;
    else if (interleavings > 0) this.overlaps++;
    this.interleavings += interleavings;
  }
}

/** A running node of the model, with the events that can reach it next. */
export interface ArrivingEvents {
  readonly node: Node;
  readonly local: number;
  readonly inbox: Inbox;
  readonly events: readonly number[];
}

/** Lists the interruptions of an event that the model's network and faults allow. */
export const interruptionsOf = (
  sources: ModelMemos,
  arrivals: ArrivingEvents,
  first: number,
  overlaps: boolean,
): readonly Interruption[] => {
  const { instance, steps } = sources;
  const { node, local, events } = arrivals;
  const step = stepOf(sources, node, local, first);
  if (step === null) return [];
  const hasDisk = node.faults.restart >= 0 && durableOf(instance, node.role).length > 0;
  const crashes = hasDisk && step !== NONE && steps.sends(step).length > 0;
  const seconds = (overlaps ? eventsAfter(sources, arrivals, first) : []).filter(
    (second) => step !== NONE || stepOf(sources, node, local, second) !== NONE,
  );
  return [
    ...(crashes ? [{ first, second: NONE, isReversible: false }] : []),
    ...seconds.map((second) => ({
      first,
      second,
      isReversible:
        events.includes(second) && eventsAfter(sources, arrivals, second).includes(first),
    })),
  ];
};

/** The events that can reach a node right after one, with no step of another node in between. */
const eventsAfter = (
  sources: ModelMemos,
  arrivals: ArrivingEvents,
  event: number,
): readonly number[] => {
  const { envelopes } = sources;
  const { node, local, inbox, events } = arrivals;
  const at = (event & 1) === 0 ? inbox.indexOf(event >> 1) : -1;
  if (at < 0) return events;
  const stays =
    stepOf(sources, node, local, event) === NONE && !discardsDeclined(envelopes.kind(event >> 1));
  if (stays) return events.filter((other) => other !== event);
  const rest = leave(inbox, at, envelopes);
  const messages = deliverable(rest, envelopes).map((index) => messageEvent(rest[index]!));
  const isSent = (other: number): boolean => (other & 1) === 0 && inbox.includes(other >> 1);
  return [...messages, ...events.filter((other) => !isSent(other))];
};

/** Returns null for a step that makes the model invalid, and is therefore beyond its bounds. */
const stepOf = ({ steps }: ModelMemos, node: Node, local: number, event: number): number | null => {
  const step = attempt(() => steps.step(node.index, local, event));
  return step instanceof InvalidModel ? null : step;
};

/** Compares interruptions in one situation. The comparer's adapter must be a playback. */
export class InterruptionRunner {
  /** The suspension points that the latest call of `run` has compared. */
  interleavings = 0;
  readonly #sources: ModelMemos;
  readonly #comparer: Comparer;
  readonly #runner: TestCaseRunner;
  readonly #situation: Situation;

  constructor(sources: ModelMemos, comparer: Comparer, situation: Situation) {
    this.#sources = sources;
    this.#comparer = comparer;
    this.#runner = new TestCaseRunner(sources, comparer);
    this.#situation = situation;
  }

  /** Returns the first divergence from the model, or null. */
  run(interruption: Interruption): Divergence | null {
    const { first, second } = interruption;
    this.interleavings = 0;
    const found = second === NONE ? this.#crash(first) : this.#overlap(interruption);
    if (found === null) return null;
    // If the events also differ one after the other, the interruption is not the cause.
    const { past, at } = this.#situation;
    const one = { prev: past, event: first, at };
    const both = second === NONE ? one : { prev: one, event: second, at };
    return this.#runner.firstDivergence(this.#situation, both) ?? found;
  }

  #crash(event: number): Divergence | null {
    const running = this.#replayed().crashedIn(this.#named(event));
    const { node } = this.#situation;
    const mismatch = this.#comparer.compareOutcome(running, node, this.#expected([event])!);
    return mismatch && this.#divergence(event, { mismatch: { ...mismatch, crashed: true } });
  }

  #overlap({ first, second, isReversible }: Interruption): Divergence | null {
    const { node } = this.#situation;
    const inOrder = this.#expected([first, second]);
    const reversed = isReversible && first !== second ? this.#expected([second, first]) : undefined;
    if (inOrder === null || reversed === null) return null;
    const [start, event, other] = [this.#replayed(), this.#named(first), this.#named(second)];
    // A timer's callback never shares a step of the event loop with another event.
    const hasTimer = event.kind === "timer" || other.kind === "timer";
    const points = start.after({ kind: "survey", event }).observation?.points ?? [];
    for (const point of points.filter(({ steps }) => steps > 0 || !hasTimer)) {
      const running = start.after({ kind: "overlap", event, second: other, point });
      if (running.observation?.isPossible === false) continue;
      this.interleavings++;
      const mismatch = this.#comparer.compareOutcome(running, node, inOrder);
      if (mismatch === null) continue;
      const swapped = reversed && this.#comparer.compareOutcome(running, node, reversed);
      if (swapped === null) continue;
      const suspension = running.observation!.suspension!;
      const overlap = { event: second, suspension, reversed: swapped?.expected ?? null };
      return this.#divergence(first, { mismatch, overlap });
    }
    return null;
  }

  /** The model's result of some events in a row; null if they lead beyond its bounds. */
  #expected(events: readonly number[]): Expected | null {
    const { steps } = this.#sources;
    const sends: number[] = [];
    let { local } = this.#situation;
    for (const event of events) {
      const step = stepOf(this.#sources, this.#situation.node, local, event);
      if (step === null) return null;
      if (step === NONE) continue;
      local = steps.after(step);
      sends.push(...steps.sends(step));
    }
    return { local, sends };
  }

  #replayed(): PlaybackNode {
    return this.#runner.replayed(this.#situation).running as PlaybackNode;
  }

  #named(event: number): NodeEvent {
    return this.#comparer.eventOf(this.#situation.node, event) as NodeEvent;
  }

  #divergence(event: number, parts: Pick<Divergence, "mismatch" | "overlap">): Divergence {
    const { node, past, at, local } = this.#situation;
    const step = stepOf(this.#sources, node, local, event)!;
    return { node, past, event, at, local, step, ...parts };
  }
}
