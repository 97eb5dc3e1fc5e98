/**
 * A run-length encoded Raft log: it stores where each term begins, and the configuration entries.
 * Its size and the cost of its operations do not depend on the number of commands.
 */
import { int, list, NodeId, Schema as S } from "../../language/protocol.ts";

export const Term = int(0, 9);
/** A 1-based log index; 0 is the position before the first entry. */
export const Index = int(0, 9);

export const Position = S.Struct({ index: Index, term: Term });
export type Position = typeof Position.Type;

/** A configuration entry. `outgoing` has the old voters in joint consensus; otherwise it is empty. */
export const Config = S.Struct({
  index: Index,
  voters: S.ReadonlySet(NodeId),
  outgoing: S.ReadonlySet(NodeId),
});
export type Config = typeof Config.Type;

/** The terms of consecutive entries. */
export const Terms = S.Struct({
  /** The position before the first entry: the last one that the snapshot covers. */
  snapshot: Position,
  /** The entries whose term differs from that of the position before. */
  runs: list(Position, 9),
  /** The index of the last entry. */
  last: Index,
});
export type Terms = typeof Terms.Type;

export const Log = S.Struct({
  ...Terms.fields,
  /** The configuration as of the snapshot, then the configuration entries. */
  configs: list(Config, 9),
});
export type Log = typeof Log.Type;

export const NO_ENTRIES: Terms = { snapshot: { index: 0, term: 0 }, runs: [], last: 0 };

/** Binary search: the length of the prefix whose items pass the test. */
export const countWhile = <T>(items: readonly T[], passes: (item: T) => boolean): number => {
  let [low, high] = [0, items.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (passes(items[middle]!)) low = middle + 1;
    else high = middle;
  }
  return low;
};

type Indexed = Pick<Position, "index">;

const countUpTo = (items: readonly Indexed[], last: number): number =>
  countWhile(items, ({ index }) => index <= last);

/** The items whose index follows `after`, up to and including `last`. */
export const between = <T extends Indexed>(items: readonly T[], after: number, last: number) =>
  items.slice(countUpTo(items, after), countUpTo(items, last));

/** Replaces the items after an index. An unchanged list is not copied. */
const spliced = <T extends Indexed>(items: readonly T[], after: number, more: readonly T[]) => {
  const kept = countUpTo(items, after);
  return kept === items.length && more.length === 0 ? items : [...items.slice(0, kept), ...more];
};

/** The term at an index between the snapshot's and the last. */
export const termAt = ({ snapshot, runs }: Omit<Terms, "last">, index: number): number => {
  const count = countUpTo(runs, index);
  return count === 0 ? snapshot.term : runs[count - 1]!.term;
};

/** The consistency check. Compacted entries are committed, so they match any leader's. */
export const hasEntry = (log: Terms, index: number, term: number): boolean =>
  index <= log.last && (index < log.snapshot.index || termAt(log, index) === term);

/** Replaces the entries after an index with those of `source`, up to and including `last`. */
export const copyTerms = (log: Terms, after: number, source: Terms, last: number): Terms => ({
  snapshot: log.snapshot,
  runs: spliced(log.runs, after, between(source.runs, after, last)),
  last,
});

/** Like `copyTerms`, with the configuration entries. */
export const copy = (log: Log, after: number, source: Log, last: number): Log => ({
  ...copyTerms(log, after, source, last),
  configs: spliced(log.configs, after, between(source.configs, after, last)),
});

/** The last index up to which a log agrees with entries whose predecessor it has. */
export const commonIndex = (log: Terms, entries: Terms): number => {
  const after = Math.max(log.snapshot.index, entries.snapshot.index);
  const last = Math.min(log.last, entries.last);
  // Two logs can begin to differ only where one of them begins a term.
  const conflicts = [...between(log.runs, after, last), ...between(entries.runs, after, last)]
    .filter(({ index }) => termAt(log, index) !== termAt(entries, index))
    .map(({ index }) => index - 1);
  return Math.min(last, ...conflicts);
};

/** Appends an entry of a term. */
export const extend = (log: Terms, term: number): Pick<Terms, "runs" | "last"> => {
  const index = log.last + 1;
  const isSameTerm = termAt(log, log.last) === term;
  return { runs: isSameTerm ? log.runs : [...log.runs, { index, term }], last: index };
};

/** The position in `configs` of the latest configuration as of an index. */
export const configAt = ({ configs }: Pick<Log, "configs">, index: number): number =>
  Math.max(0, countUpTo(configs, index) - 1);

/** Drops the entries up to and including an index. */
export const compact = (log: Log, index: number): Log => ({
  snapshot: { index, term: termAt(log, index) },
  runs: between(log.runs, index, log.last),
  last: log.last,
  configs: log.configs.slice(configAt(log, index)),
});
