/**
 * How far time may pass in a global state. It stands still while an action is due and enabled.
 * Otherwise it jumps to the next deadline, or stops earlier wherever something else could happen.
 */
import { attempt } from "../../base/errors.ts";
import type { Instance } from "../../model/instance.ts";
import type { EnvelopeTable } from "../network/envelopes.ts";
import { deliverable, discardsDeclined, withMessage, type Inbox } from "../network/inbox.ts";
import type { Clock } from "./clock.ts";

/** What time needs to know of a loyal node's state and inbox. */
export interface Timing {
  readonly clock: Clock;
  readonly isUp: boolean;
  readonly hasMessages: boolean;
  /** The time until the next message becomes due; `Infinity` if none will. */
  readonly nextDue: number;
  /** Whether a message has reached its delay. */
  readonly hasDue: boolean;
  /** The senders of due messages that the node would deliver or discard. */
  readonly dueFrom: readonly number[];
}

export interface TimedInbox {
  readonly inbox: Inbox;
  readonly envelopes: EnvelopeTable;
  readonly traitors: ReadonlySet<number>;
}

/** The time until a message is due. A traitor's messages take any time. */
const timeLeft = ({ envelopes, traitors }: TimedInbox, envelope: number): number =>
  traitors.has(envelopes.sender(envelope))
    ? Infinity
    : envelopes.type(envelope).delay - envelopes.age(envelope);

/** @param accepts whether the node's rule is enabled for a message; one that throws counts as such. */
export const timingOf = (
  clock: Clock,
  isUp: boolean,
  of: TimedInbox,
  accepts: (envelope: number) => boolean,
): Timing => {
  const { inbox, envelopes } = of;
  const left = Array.from(inbox, (envelope) => timeLeft(of, envelope));
  const isTaken = (envelope: number): boolean =>
    discardsDeclined(envelopes.kind(envelope)) || attempt(() => accepts(envelope)) !== false;
  const due = isUp ? deliverable(inbox, envelopes).filter((at) => left[at] === 0) : [];
  return {
    clock,
    isUp,
    hasMessages: inbox.length > 0,
    nextDue: Math.min(...left.filter((time) => time > 0)),
    hasDue: left.includes(0),
    dueFrom: due
      .map((at) => inbox[at]!)
      .filter(isTaken)
      .map(envelopes.sender),
  };
};

/** The times until the messages of an inbox are due, for those that are ageing. */
export const runningOf = (of: TimedInbox): readonly number[] =>
  Array.from(of.inbox, (one) => timeLeft(of, one)).filter((left) => left > 0 && left < Infinity);

/** Returns an inbox after time has passed. */
export const agedBy = (of: TimedInbox, duration: number): Inbox =>
  agedTo(of, (left) => Math.max(0, left - duration));

/** Returns an inbox with the time until each message is due changed. */
export const agedTo = (of: TimedInbox, later: (left: number) => number): Inbox => {
  const { inbox, envelopes } = of;
  return Array.from(inbox, (envelope) => {
    const left = timeLeft(of, envelope);
    return left === Infinity
      ? envelope
      : envelopes.aged(envelope, envelopes.age(envelope) + left - later(left));
  }).reduce<Inbox>((before, envelope) => withMessage(before, envelope, envelopes), []);
};

/** The part of a global state that belongs to no node. */
export interface Surroundings {
  readonly left: readonly number[];
  /** The partitioned links, encoded as `from * nodes + to`. */
  readonly cut: ReadonlySet<number>;
  readonly paused: ReadonlySet<number>;
}

/** Whether messages age: before the network stabilises they take any time. */
export const isTimely = ({ budgets }: Instance, left: readonly number[]): boolean =>
  left[budgets.ofStabilising] !== 1;

/** The durations that may elapse: the multiples of the resolution from `least` to `most`. */
export interface Passage {
  readonly least: number;
  readonly most: number;
}

/**
 * Returns null if time cannot pass, or nothing would show that it has.
 * @param timings by node; null for a traitor.
 */
export const passageOf = (
  instance: Instance,
  timings: readonly (Timing | null)[],
  surroundings: Surroundings,
): Passage | null => {
  const { resolution, mayJump } = instance.time!;
  const { overdue = false, regions = false } = instance.timing;
  const { left, cut, paused } = surroundings;
  const ages = isTimely(instance, left);
  let most = Infinity;
  let idle = canBeIdle(instance, surroundings) ? Infinity : 0;
  for (const [node, timing] of timings.entries()) {
    if (timing === null) continue;
    const { clock, isUp, hasMessages, nextDue, hasDue, dueFrom } = timing;
    const isOpen = (from: number): boolean => !cut.has(from * timings.length + node);
    const isDue = overdue ? clock.dueLimits.some((pool) => left[pool] !== 0) : clock.isDue;
    if (isUp && !paused.has(node) && (isDue || dueFrom.some(isOpen))) return null;
    // A due message that its rule declines may be accepted at any instant.
    const mayAccept = isUp && hasDue && clock.deadline < Infinity;
    most = Math.min(most, mayAccept ? resolution : clock.deadline, ages ? nextDue : Infinity);
    if (isUp) idle = Math.min(idle, hasMessages ? 0 : clock.idle);
  }
  if (most === Infinity) return null;
  if (regions) return { least: resolution, most: resolution };
  const least = Math.max(resolution, Math.min(idle, most));
  return { least, most: mayJump ? most : least };
};

/** Whether only the nodes' own timers, requests and messages can be enabled. */
const canBeIdle = (
  { joint, traitors, budgets }: Instance,
  { left, cut, paused }: Surroundings,
): boolean =>
  joint.length + traitors === 0 &&
  cut.size + paused.size === 0 &&
  budgets.pools.every(({ isLimit }, pool) => isLimit === true || left[pool] === 0);
