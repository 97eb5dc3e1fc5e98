/** Brute-force reference checker for isolation levels: tries every order of the transactions. */

interface Step {
  readonly list: string;
  /** The appended element; null for a read. */
  readonly appended: number | null;
  readonly read: readonly number[];
}

export interface Tried {
  readonly outcome: "ok" | "fail" | "info";
  readonly steps: readonly Step[];
}

type State = ReadonlyMap<string, readonly number[]>;

/** The database state after a transaction; null if its recorded reads do not match. */
const after = ({ outcome, steps }: Tried, state: State): State | null => {
  const next = new Map(state);
  for (const { list, appended, read } of steps) {
    const elements = next.get(list) ?? [];
    if (appended !== null) next.set(list, [...elements, appended]);
    else if (outcome === "ok" && elements.join() !== read.join()) return null;
  }
  return next;
};

const canBeLeftOut = ({ outcome }: Tried): boolean => outcome !== "ok";

/** Whether some serial order of the transactions explains the history. */
export const isSerializable = (left: readonly Tried[], state: State = new Map()): boolean =>
  left.every(canBeLeftOut) ||
  left.some((one, at) => {
    const next = one.outcome === "fail" ? null : after(one, state);
    return next !== null && isSerializable(left.toSpliced(at, 1), next);
  });

interface Running {
  readonly one: Tried;
  readonly result: State;
  /** The lists that other transactions have written since this one took its snapshot. */
  readonly changed: ReadonlySet<string>;
}

/**
 * Whether snapshot isolation explains the history: each transaction reads from a snapshot, and the
 * first committer wins on a write conflict.
 */
export const isSnapshotIsolated = (
  left: readonly Tried[],
  running: readonly Running[] = [],
  state: State = new Map(),
): boolean => {
  if (running.length === 0 && left.every(canBeLeftOut)) return true;
  const canBegin = left.some((one, at) => {
    const result = one.outcome === "fail" ? null : after(one, state);
    const begun = result === null ? [] : [{ one, result, changed: new Set<string>() }];
    return (
      begun.length > 0 && isSnapshotIsolated(left.toSpliced(at, 1), [...running, ...begun], state)
    );
  });
  if (canBegin) return true;
  return running.some(({ one, result, changed }, at) => {
    const lists = one.steps.filter(({ appended }) => appended !== null).map(({ list }) => list);
    if (lists.some((list) => changed.has(list))) return false;
    const next = new Map(state);
    for (const list of lists) next.set(list, result.get(list)!);
    const others = running
      .toSpliced(at, 1)
      .map((other) => ({ ...other, changed: new Set([...other.changed, ...lists]) }));
    return isSnapshotIsolated(left, others, next);
  });
};
