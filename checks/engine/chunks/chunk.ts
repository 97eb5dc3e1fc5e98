/** A range of stored states, and their successors as far as the memos alone determine them. */
import { BATCH, NO_HORIZON } from "../store/batch.ts";

/** What became of a state. `skipped` is set beforehand, for a state that is not to be expanded. */
export const RowOutcome = { expanded: 0, quiescent: 1, handedBack: 2, skipped: 3 } as const;

/** The indices of the words that say what is to be done with a chunk, and how that went. */
export const ChunkTask = {
  /** The first state, and the one after the last. */
  first: 0,
  end: 1,
  /** 1 to find the edges of expanded states; 0 to find the successors that a search has to see. */
  findsEdges: 2,
  /** Set with the result: the number of states among which its absent successors were looked up. */
  horizon: 3,
  /** The numbers of its states that were expanded, and handed back. */
  expanded: 4,
  handedBack: 5,
} as const;

export interface Chunk {
  readonly task: Int32Array;
  /** For each state: its `RowOutcome`, and its number of transitions. */
  readonly outcomes: Int32Array;
  readonly generated: Int32Array;
  /** For each state, the index of its first successor; then the number of all. */
  readonly begins: Int32Array;
  /** The successors as the items of a batch, with their marks; or the edges' targets and flags. */
  readonly items: Int32Array;
  readonly marks: Uint8Array;
}

/** The room for the successors of one state, on average. States that do not fit are handed back. */
const WORDS_A_STATE = 64;

export const chunkOf = (states: number, Memory: new (bytes: number) => ArrayBufferLike): Chunk => {
  const integers = (length: number): Int32Array => new Int32Array(new Memory(4 * length));
  const words = WORDS_A_STATE * Math.max(BATCH, states);
  return {
    task: integers(Object.keys(ChunkTask).length),
    outcomes: integers(states),
    generated: integers(states),
    begins: integers(states + 1),
    items: integers(words),
    marks: new Uint8Array(new Memory(words)),
  };
};

/** Sets the task of a chunk. Its states are to be expanded, until they are marked as skipped. */
export const assign = (chunk: Chunk, first: number, end: number, findsEdges: boolean): void => {
  chunk.task.set([first, end, findsEdges ? 1 : 0, NO_HORIZON]);
  chunk.outcomes.fill(RowOutcome.expanded);
};

/** Whether a chunk has the successors of a state. */
export const isExpandedIn = ({ task, outcomes }: Chunk, row: number): boolean =>
  row >= task[ChunkTask.first]! &&
  row < task[ChunkTask.end]! &&
  outcomes[row - task[ChunkTask.first]!]! < RowOutcome.handedBack;
