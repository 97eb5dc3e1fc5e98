/** The interface by which a checkpoint logs the entries of a memo, and later adds them again. */

/** Integers whose meaning only the memo knows. Their order is part of the checkpoint format. */
export type MemoEntry = readonly number[];

export interface Journalled {
  /** Called with each new entry; null unless the search writes checkpoints. */
  onEntry: ((entry: MemoEntry) => void) | null;
  /** Adds a logged entry. All ids in it must be interned, and all earlier entries restored. */
  restore(entry: MemoEntry): void;
}
