/**
 * The binary format of memoised transition lists, in one `Int32Array`. A list is
 *
 *     [counted, end, counter, next list, node, entry... (to `end`), idle... (to `next list`)]
 *
 * `counted` is the number of actions without a gate (a guard on the environment). No-op actions
 * have no entry; they follow the entries as pairs `[action or -1, rule or -1]`, for coverage and
 * deadlock detection. An entry is
 *
 *     [flags | sends << 8, next cell - cell, step, action, gate and counter (if GATED),
 *      (receiver, envelope)...]
 *
 * In a section of a split cell's list, the difference is that of the heads, and a receiver is the field
 * of a channel. If the action takes a message from its channel, the first pair is (field, ~next id).
 *
 * Entries are in the fixed order of actions. A complete list is read-only, but for `PASSED`. Each
 * `RowWalker` has its own array of counts, which holds at index `counter` the number of states that
 * used the list or passed the gate.
 */
/** The header length of a memoised list of transitions, and the offset of its coverage counter. */
export const HEADER = 5;
export const COUNTER = 2;

/** Bit flags of a memoised transition in its binary encoding. */
export const GATED = 1;
export const RECORDED = 2;
/** Flags a fault or a lossy delivery: an optional action, which does not prevent quiescence. */
export const FAULT = 4;
export const JOINT = 8;
/** Flags a non-fault action without fairness: a lossy delivery, or one listed in `unfair`. */
export const UNFAIR = 16;
/** Flags a gated action of one node that has been taken, so that coverage knows of its rule. */
export const PASSED = 32;
/** Flags an action that leaves the cells as they are: an entry without flags must change the state. */
export const IDLE = 64;
/** Flags an action that changes several nodes but runs no rule, such as time passing. */
export const GLOBAL = 128;
export const SENDS_SHIFT = 8;
/** The offsets of the guard's id and of its coverage counter in an encoded guarded transition. */
export const GATE = 4;
export const GATE_COUNTER = 5;

/** Returns the length in words of a transition entry, given its first word. */
export const entryLength = (flags: number): number =>
  4 + 2 * (flags & GATED) + 2 * (flags >>> SENDS_SHIFT);

/** A memoised transition, decoded for code outside the search's inner loop. */
export interface ReadEntry {
  /** The offset of this encoded transition in the array that holds all memoised transitions. */
  readonly at: number;
  /** The id of the acting node's (state, inbox) pair after the transition, minus its id before. */
  readonly delta: number;
  /** The id of the memoised rule step; `NONE` if no rule runs. */
  readonly step: number;
  readonly action: number;
  readonly gate: number | null;
  /** Whether the action updates the history variable. */
  readonly isRecorded: boolean;
  /** Whether the action is an atomic step of several nodes, and so depends on all their states. */
  readonly isJoint: boolean;
  readonly isGlobal: boolean;
  readonly sends: readonly { readonly receiver: number; readonly envelope: number }[];
}

/** Decodes the memoised list of transitions at offset `start`. */
export function* listEntries(pool: Int32Array, start: number): Generator<ReadEntry> {
  const end = pool[start + 1]!;
  for (let at = start + HEADER; at < end;) {
    const flags = pool[at]!;
    const next = at + entryLength(flags);
    const sends = [];
    for (let send = next - 2 * (flags >>> SENDS_SHIFT); send < next; send += 2)
      sends.push({ receiver: pool[send]!, envelope: pool[send + 1]! });
    yield {
      at,
      delta: pool[at + 1]!,
      step: pool[at + 2]!,
      action: pool[at + 3]!,
      gate: (flags & GATED) === 0 ? null : pool[at + GATE]!,
      isRecorded: (flags & RECORDED) !== 0,
      isJoint: (flags & JOINT) !== 0,
      isGlobal: (flags & GLOBAL) !== 0,
      sends,
    };
    at = next;
  }
}
