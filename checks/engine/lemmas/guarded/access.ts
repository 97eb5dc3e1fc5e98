/** Reads the fields of guarded records, and the entries of guarded collections. */
import { compareLists } from "../../../base/collections.ts";
import { giveUp } from "../../../model/functions/syntax/unsupported.ts";
import { ALWAYS, NEVER } from "./bdd.ts";
import type { GuardedRun } from "./run.ts";
import {
  type GuardedCase,
  guardedCases,
  COPY_NUMBER,
  type Guarded,
  type GuardedEntry,
  GuardedList,
  type GuardedRecord,
  NOT_THERE,
  type Rank,
} from "./values.ts";

/** Returns `record[name]`. */
export const guardedField = (run: GuardedRun, record: GuardedRecord, name: string): Guarded => {
  const field = record.fieldOf(name);
  const missing = run.where(field, (definite) => definite === NOT_THERE);
  if (missing === NEVER) return field;

  // A prototype may have the field, or may record the read as a misspelling.
  const prototype: unknown = Object.getPrototypeOf(record.fields);
  if (name in Object.prototype || (prototype !== null && prototype !== Object.prototype))
    giveUp(`it reads ${name}, which is no field of that object`);
  return run.select(missing, undefined, field);
};

export const requireVisible = (value: Guarded): Guarded =>
  guardedCases(value).some(([, one]) => one === COPY_NUMBER)
    ? giveUp("it reads the number of a certificate's member")
    : value;

/** Returns the entries of a collection in any order, and uses an iterator up. */
export const guardedEntries = (run: GuardedRun, list: GuardedList): readonly GuardedEntry[] => {
  if (list.certificate?.isMerged === true)
    giveUp("it reads the members of a certificate in which equal votes have merged");
  if (list.kind !== "iterator") return list.entries;

  // A real iterator is lazy, so it would see the changes since it was made.
  if (list.iteration?.mutations !== run.mutations)
    giveUp("it keeps an iterator; spread it into an array");
  list.iteration = null;
  return list.entries;
};

/** The real positions that an entry of a list may have. */
export const ranksAt = (list: GuardedList, at: number): readonly GuardedCase<Rank>[] =>
  list.isOrdered
    ? [[ALWAYS, [0, at]]]
    : (list.entries[at]![1].rank?.() ??
      giveUp("it depends on the order of a list, which is not known"));

/** Returns the entries of a collection in their real order. An item may come at several positions. */
export const entriesInOrder = (run: GuardedRun, list: GuardedList): readonly GuardedEntry[] => {
  const entries = guardedEntries(run, list);
  if (list.isOrdered || entries.length < 2) return entries;

  const ranked = entries.flatMap(([guard, item], at) =>
    ranksAt(list, at).map(([is, rank]) => ({
      rank,
      entry: [run.bdd.and(guard, is), item] as const,
    })),
  );
  return ranked
    .filter(({ entry: [guard] }) => guard !== NEVER)
    .toSorted((a, b) => compareRanks(a.rank, b.rank))
    .map(({ entry }) => entry);
};

export const compareRanks = (a: Rank, b: Rank): number => compareLists(a, b, (x, y) => x - y);

/** Returns a list with other entries, which are in the same order as those of `list`. */
export const derivedList = (
  list: GuardedList,
  kind: GuardedList["kind"],
  entries: readonly GuardedEntry[],
): GuardedList => {
  const derived = new GuardedList(kind, entries, list.isOrdered);
  derived.precedes = list.precedes;
  return derived;
};
