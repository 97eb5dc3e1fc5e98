/**
 * Logs the new entries of the memos whose contents outlast a state's expansion: the verification of
 * reductions reads them after the search, and the report counts their calls. All other memos, such
 * as the transition lists, are derived again after a resume, and run no rule for that.
 */
import type { MemoEntry, Journalled } from "../../base/journal.ts";
import type { Tables } from "../states/tables.ts";
import { readRecords, RecordWriter } from "./records.ts";

export class Journal {
  /** A record has the index of a memo, then its entry. The indices are part of the format. */
  readonly #memos: readonly Journalled[];
  readonly #records = new RecordWriter();

  constructor(tables: Tables) {
    const { steps, joint, history, obsolete, adversary, effects, symmetry } = tables;
    const rest =
      symmetry === null ? [clocksOf(tables)] : [symmetry.verification, ...verifiedOf(tables)];
    this.#memos = [steps, joint, history, obsolete, adversary, effects, ...rest];
  }

  start(): void {
    for (const [at, memo] of this.#memos.entries())
      memo.onEntry = (entry) => this.#records.add([at, ...entry]);
  }

  stop(): void {
    for (const memo of this.#memos) memo.onEntry = null;
  }

  /** Returns the entries since the last call, as blocks. */
  take(): readonly Uint8Array[] {
    return this.#records.take();
  }

  restore(block: Uint8Array): void {
    readRecords(block, (record) => this.#memos[record[0]!]!.restore(record.slice(1)));
  }
}

/** The clocks tell which timers have been due, and so whether a limit may have stopped time. */
const clocksOf = ({ time }: Tables): Journalled =>
  byInputs(
    time,
    (node, local) => [node, local],
    ([node, local]) => time.clock(node!, local!),
  );

/** The other memos whose new inputs count towards the limit on the verification of symmetry. */
const verifiedOf = (tables: Tables): readonly Journalled[] => {
  const { instance, joint, lists } = tables;
  return [
    byInputs(
      joint.guards,
      (number, local) => [number, local],
      ([number, local]) => joint.guards.isShut(number!, local!),
    ),
    clocksOf(tables),
    byInputs(
      lists.votes,
      ({ index }, local, cast, traitors) => [index, local, cast.length, ...cast, ...traitors],
      ([node, local, count, ...rest]) =>
        lists.votes.voteStepsOf(instance.nodes[node!]!, local!, rest.splice(0, count), rest),
    ),
  ];
};

/** Logs the inputs of a memo, and restores them by calls whose symmetry is not verified again. */
const byInputs = <Input extends readonly unknown[]>(
  memo: { onInput: ((...input: Input) => void) | null },
  entryOf: (...input: Input) => MemoEntry,
  call: (entry: MemoEntry) => unknown,
): Journalled => {
  const verify = memo.onInput;
  const journalled: Journalled = { onEntry: null, restore: (entry) => unverified(entry) };
  const logged = (...input: Input): void => {
    journalled.onEntry?.(entryOf(...input));
    verify?.(...input);
  };
  const unverified = (entry: MemoEntry): void => {
    memo.onInput = () => {};
    call(entry);
    memo.onInput = logged;
  };
  memo.onInput = logged;
  return journalled;
};
