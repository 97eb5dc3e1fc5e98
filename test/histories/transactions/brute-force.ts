/** Brute-force reference checker for isolation levels: tries every order of the transactions. */

interface Step {
  readonly key: string;
  /** What is appended or written; null for a read. */
  readonly written: number | null;
  /** What a list returned. A register returns only the last element. */
  readonly read: readonly number[];
}

export interface Tried {
  readonly outcome: "ok" | "fail" | "info";
  readonly steps: readonly Step[];
  readonly process: number;
  readonly start: number;
  readonly end: number;
}

export interface Rules {
  readonly hasRegisters: boolean;
  /** Whether a transaction must have committed before another begins. */
  readonly precedes: (one: Tried, other: Tried) => boolean;
}

type State = ReadonlyMap<string, readonly number[]>;

/** The database state after a transaction; null if its recorded reads do not match. */
const after = ({ outcome, steps }: Tried, state: State, { hasRegisters }: Rules): State | null => {
  const next = new Map(state);
  const seen = (elements: readonly number[]) => elements.slice(hasRegisters ? -1 : 0).join();
  for (const { key, written, read } of steps) {
    const elements = next.get(key) ?? [];
    if (written !== null) next.set(key, [...elements, written]);
    else if (outcome === "ok" && seen(elements) !== seen(read)) return null;
  }
  return next;
};

const canBeLeftOut = ({ outcome }: Tried): boolean => outcome !== "ok";

const mayBegin = (one: Tried, unfinished: readonly Tried[], { precedes }: Rules): boolean =>
  one.outcome !== "fail" &&
  !unfinished.some((other) => other.outcome === "ok" && precedes(other, one));

/** Whether some serial order of the transactions explains the history. */
export const isSerializable = (
  left: readonly Tried[],
  rules: Rules,
  state: State = new Map(),
): boolean =>
  left.every(canBeLeftOut) ||
  left.some((one, at) => {
    const next = mayBegin(one, left, rules) ? after(one, state, rules) : null;
    return next !== null && isSerializable(left.toSpliced(at, 1), rules, next);
  });

/**
 * Whether the transactions on registers can commit in an order in which each read returns the
 * initial value, an earlier write of its own, or the last write of an earlier commit.
 */
export const isReadCommitted = (
  left: readonly Tried[],
  rules: Rules,
  committed: readonly (number | null | undefined)[] = [undefined],
): boolean =>
  left.every(canBeLeftOut) ||
  left.some((one, at) => {
    const isExplained = ({ written, read }: Step, step: number): boolean =>
      written !== null ||
      [...committed, ...one.steps.slice(0, step).map((own) => own.written)].includes(read.at(-1));
    const writes = one.steps.filter(({ written }) => written !== null);
    const last = new Map(writes.map(({ key, written }) => [key, written]));
    return (
      mayBegin(one, left, rules) &&
      (one.outcome !== "ok" || one.steps.every(isExplained)) &&
      isReadCommitted(left.toSpliced(at, 1), rules, [...committed, ...last.values()])
    );
  });

interface Running {
  readonly one: Tried;
  readonly result: State;
  /** The keys that other transactions have written since this one took its snapshot. */
  readonly changed: ReadonlySet<string>;
}

/**
 * Whether snapshot isolation explains the history: each transaction reads from a snapshot, and the
 * first committer wins on a write conflict.
 */
export const isSnapshotIsolated = (
  left: readonly Tried[],
  rules: Rules,
  running: readonly Running[] = [],
  state: State = new Map(),
): boolean => {
  if (running.length === 0 && left.every(canBeLeftOut)) return true;
  const unfinished = [...left, ...running.map(({ one }) => one)];
  const canBegin = left.some((one, at) => {
    const result = mayBegin(one, unfinished, rules) ? after(one, state, rules) : null;
    if (result === null) return false;
    const begun = [...running, { one, result, changed: new Set<string>() }];
    return isSnapshotIsolated(left.toSpliced(at, 1), rules, begun, state);
  });
  if (canBegin) return true;
  return running.some(({ one, result, changed }, at) => {
    const keys = one.steps.filter(({ written }) => written !== null).map(({ key }) => key);
    if (keys.some((key) => changed.has(key))) return false;
    const next = new Map(state);
    for (const key of keys) next.set(key, result.get(key)!);
    const others = running
      .toSpliced(at, 1)
      .map((other) => ({ ...other, changed: new Set([...other.changed, ...keys]) }));
    return isSnapshotIsolated(left, rules, others, next);
  });
};
