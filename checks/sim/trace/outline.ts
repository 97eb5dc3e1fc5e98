/** Decides which entries of a log become which steps of the trace. */
import type { CheckHistoryResult } from "../../histories/linearizability/history.ts";
import { isInjectedEvent } from "../../results/constants.ts";
import type { Entry } from "../kernel/log.ts";
import { fold, type Group, notesOf } from "./fold.ts";
import { marksOf } from "./marks.ts";
import type { Recording } from "./recording.ts";

/** A longer trace keeps its first and its last steps, and the latest notable ones in between. */
const KEPT = { first: 200, notable: 800, last: 1_000 };

/** Entries are named by their index. */
export interface Outline {
  /** The log up to the violation. */
  readonly entries: readonly Entry[];
  /** For each step its entries, and the number of steps that are left out before it. */
  readonly steps: readonly { readonly group: Group; readonly skipped: number }[];
  /** The step of each entry that is kept, counted from 1. */
  readonly numbers: ReadonlyMap<number, number>;
  readonly marks: ReadonlyMap<number, readonly string[]>;
  /** The entries in which the conflicting calls of a history begin and end, or a log fails. */
  readonly conflicting: readonly number[];
}

export const outlineOf = (recording: Recording, history: CheckHistoryResult | null): Outline => {
  const { log, observed, met, positions } = recording;
  const [marks, witnessing] = [marksOf(log), new Set(met.values())];
  const isDeviating = (at: number): boolean => marks.has(at) || isFaultOrRecovery(log.entries[at]!);
  const isNotable = (at: number): boolean =>
    isDeviating(at) ||
    observed.has(at) ||
    witnessing.has(at) ||
    notesOf(log.entries[at]!).length > 0;
  const conflicting = (history?.conflict ?? []).flatMap(({ start, end }) =>
    [start, end ?? start].map((position) => positions[position] ?? log.entries.length - 1),
  );
  const { failingEntry } = recording.stage.logs;
  if (failingEntry !== undefined) conflicting.push(failingEntry);
  // Histories and logs are checked after the run, whose rest has nothing to do with the conflict.
  const deviating = log.entries.findLastIndex(
    ({ kind }, at) => marks.has(at) || isInjectedEvent(kind),
  );
  const end = conflicting.length === 0 ? Infinity : Math.max(deviating, ...conflicting);
  const entries = log.entries.slice(0, end + 1);
  const groups = fold(entries, isNotable);
  const steps = keptOf(groups, isNotable, isDeviating).map((index, at, kept) => ({
    group: groups[index]!,
    skipped: index - (kept[at - 1] ?? -1) - 1,
  }));
  const numbers = new Map(steps.flatMap(({ group }, at) => group.map((entry) => [entry, at + 1])));
  return { entries, steps, numbers, marks, conflicting };
};

/** Only a host's own events have an origin. */
const isFaultOrRecovery = ({ kind, origin }: Entry): boolean => origin === null || kind === "start";

/** The indices of the groups that the trace keeps. */
const keptOf = (
  groups: readonly Group[],
  isNotable: (at: number) => boolean,
  isDeviating: (at: number) => boolean,
): readonly number[] => {
  const all = [...groups.keys()];
  if (groups.length <= KEPT.first + KEPT.notable + KEPT.last) return all;
  const middle = all.slice(KEPT.first, -KEPT.last);
  const notable = new Set(middle.filter((at) => groups[at]!.some(isNotable)).slice(-KEPT.notable));
  const some = middle.filter((at) => notable.has(at) || groups[at]!.some(isDeviating));
  return [...all.slice(0, KEPT.first), ...some, ...all.slice(-KEPT.last)];
};
