/**
 * Binary format of transition lists, in one `Int32Array`. A list is
 *
 *     [counted, end, counter, next list, node, entry... (to `end`), idle... (to `next list`)]
 *
 * `counted` is the number of actions without a gate. Those that change nothing have no entry; for
 * the coverage alone they are recorded behind the entries, as pairs `[action or -1, rule or -1]`.
 * An entry is
 *
 *     [flags | sends << 8, next cell - cell, step, action, gate and counter (if GATED),
 *      (receiver, envelope)...]
 *
 * Entries are in the fixed order of actions. A complete list is read-only. Each walker has its own
 * array of counts: at index `counter` it counts the rows that use a list, or pass a gate.
 */
/** Length of a list's header, and the offset of `counter` in it. */
export const HEADER = 5;
export const COUNTER = 2;

/** Flags of an entry. */
export const GATED = 1;
export const RECORDED = 2;
/** A fault, or the delivery of a message that may be lost: a run may end without it. */
export const FAULT = 4;
export const JOINT = 8;
/**
 * No fault, but nothing that a promise can count on: a message that may be lost, or what the
 * scenario calls unfair.
 */
export const UNFAIR = 16;
export const SENDS_SHIFT = 8;
/** Offsets of the gate and of its counter in an entry that has the flag `GATED`. */
export const GATE = 4;
export const GATE_COUNTER = 5;

/** The length of an entry, given its first word. */
export const entryLength = (flags: number): number =>
  4 + 2 * (flags & GATED) + 2 * (flags >>> SENDS_SHIFT);

/** A decoded entry, for code outside the inner loop. */
export interface ReadEntry {
  /** Offset of the entry in the pool. */
  readonly at: number;
  /** Next cell id - current cell id. */
  readonly delta: number;
  /** The step's id; `NONE` if no rule runs. */
  readonly step: number;
  readonly action: number;
  readonly gate: number | null;
  /** Whether a recorder updates the history. */
  readonly isRecorded: boolean;
  /** Whether it is a joint step, which depends on the states of several nodes. */
  readonly isJoint: boolean;
  readonly sends: readonly { readonly receiver: number; readonly envelope: number }[];
}

/** Decodes the entries of the list at offset `start`. */
export function* entriesOf(pool: Int32Array, start: number): Generator<ReadEntry> {
  const end = pool[start + 1]!;
  for (let at = start + HEADER; at < end;) {
    const flags = pool[at]!;
    const next = at + entryLength(flags);
    const firstSend = next - 2 * (flags >>> SENDS_SHIFT);
    yield {
      at,
      delta: pool[at + 1]!,
      step: pool[at + 2]!,
      action: pool[at + 3]!,
      gate: (flags & GATED) === 0 ? null : pool[at + GATE]!,
      isRecorded: (flags & RECORDED) !== 0,
      isJoint: (flags & JOINT) !== 0,
      sends: Array.from({ length: flags >>> SENDS_SHIFT }, (_, index) => ({
        receiver: pool[firstSend + 2 * index]!,
        envelope: pool[firstSend + 2 * index + 1]!,
      })),
    };
    at = next;
  }
}
