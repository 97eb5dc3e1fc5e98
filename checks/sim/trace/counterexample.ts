/** Converts the recording of a run to the trace format of models. */
import { groupedBy } from "../../base/grouped.ts";
import { locateRules } from "../../base/host/locate.ts";
import type { CheckHistoryResult } from "../../histories/linearizability/history.ts";
import type { Why } from "../../results/trace.ts";
import { NO_UNCAUGHT_ERROR } from "../../results/world-report.ts";
import {
  isFault,
  type WorldConflict,
  type WorldStep,
  type WorldTrace,
} from "../../results/world-trace.ts";
import { causalPast } from "./causal-past.ts";
import { fold, type Group, notesOf } from "./fold.ts";
import { marksOf } from "./marks.ts";
import { placeOfUncaught } from "./reason.ts";
import type { Recording } from "./recording.ts";
import { messageOf, stepOf } from "./steps.ts";

/** A longer trace keeps its first and its last steps, and the latest notable ones in between. */
const KEPT = { first: 200, notable: 800, last: 1_000 };

export const counterexampleOf = (
  recording: Recording,
  property: string,
  history: CheckHistoryResult | null,
): WorldTrace => {
  if (!recording.isObservedThroughout) recording.observe(property);
  const { log, stage, observed, met, positions } = recording;
  const marks = marksOf(log);
  const conflicting = (history?.conflict ?? []).flatMap(({ start, end }) =>
    [start, end ?? start].map((position) => positions[position] ?? log.entries.length - 1),
  );
  const isDeviating = (at: number): boolean => marks.has(at) || isFault(log.entries[at]!.kind);
  // A history is checked after the run, whose rest has nothing to do with the conflict.
  const end =
    conflicting.length === 0
      ? log.entries.length - 1
      : Math.max(
          ...conflicting,
          log.entries.findLastIndex((_, at) => isDeviating(at)),
        );
  const entries = log.entries.slice(0, end + 1);
  const witnessing = new Set(met.values());
  const isNotable = (at: number): boolean =>
    isDeviating(at) || observed.has(at) || witnessing.has(at) || notesOf(entries[at]!).length > 0;

  const all = fold(entries, isNotable);
  const kept = keptOf(all, isNotable, isDeviating);
  const groups = kept.map((at) => all[at]!);
  const numbers = new Map(groups.flatMap((group, at) => group.map((entry) => [entry, at + 1])));
  const sent = groupedBy(log.sendings, ({ origin }) => String(origin.cause));
  const steps = groups.map((group, at): WorldStep => {
    const change = group.findLast((entry) => observed.has(entry));
    const skipped = kept[at]! - (kept[at - 1] ?? -1) - 1;
    const sendings = group.flatMap((entry) => sent.get(String(entry)) ?? []);
    return {
      ...stepOf(entries, group),
      sends: sendings.map(messageOf).map(({ to, tag, payload }) => ({ to, tag, payload })),
      deviations: group.flatMap((entry) => marks.get(entry) ?? []),
      cause: numbers.get(entries[group[0]]!.origin?.cause ?? -1) ?? null,
      ...(change !== undefined && { observed: observed.get(change)! }),
      ...(skipped > 0 && { skipped }),
    };
  });

  const arrived = new Set(entries.map(({ origin }) => origin));
  const pending = log.sendings.filter(
    ({ origin }) => !arrived.has(origin) && numbers.has(origin.cause),
  );
  const active = new Set(steps.flatMap(({ node, from }) => [node, from]));
  const nodes = [...stage.observer.run.machines.values()].filter(
    ({ name, main }) => main !== null || active.has(name) || pending.some(({ to }) => to === name),
  );
  const isObserved = [...observed.values()].some((variables) => Object.keys(variables).length > 0);
  return {
    length: steps.length,
    lies: 0,
    faults: steps.filter(({ event }) => isFault(event)).length,
    traitors: [],
    minimal: false,
    initial: Object.fromEntries(nodes.map(({ name }) => [name, null])),
    sent: [],
    steps,
    pending: pending.map(messageOf),
    pendingSince: pending.map(({ origin }) => numbers.get(origin.cause)!),
    path: null,
    why: whyOf(recording, property, groups, conflicting),
    observed: isObserved
      ? { initial: observed.get(-1) ?? {}, arrays: { ...recording.arrays } }
      : null,
    conflict: conflictOf(recording, history),
  };
};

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

/** @param conflicting the entries in which the conflicting calls of a history begin and end. */
const whyOf = (
  recording: Recording,
  property: string,
  groups: readonly Group[],
  conflicting: readonly number[],
): Why => {
  const { stage, observed, met, log } = recording;
  const { selected } = stage.properties;
  const { kind = "always", holds = null } = selected.find(({ name }) => name === property) ?? {};
  const isUncaught = property === NO_UNCAUGHT_ERROR;
  const last = log.entries.length - 1;
  // Without the changes of its variables, any step may have led to the violation of a predicate.
  const isExplained =
    isUncaught || (kind === "always" && observed.size > 1 && recording.isObservedThroughout);
  const outcomes =
    conflicting.length > 0
      ? conflicting
      : isExplained
        ? [...observed.keys(), last]
        : log.entries.keys();
  const isPast = causalPast(recording, outcomes);
  const variables = Object.entries([...observed.values()].at(-1) ?? {});
  const from = (step: number): readonly boolean[] =>
    Array.from({ length: groups.length + 1 }, (_, at) => at >= step);
  const stepAfter = (entry: number): number =>
    entry < 0
      ? 0
      : groups.findIndex((group) => group.at(-1)! >= entry && group.includes(entry)) + 1 ||
        Infinity;
  return {
    property,
    kind,
    source: isUncaught ? placeOfUncaught(stage.observer.run) : holds && locateRules([holds])[0]!,
    nodes: [],
    seen: variables.map(([node, value]) => ({ node, value })),
    truths: [
      ...(kind === "always"
        ? [{ property, kind, holds: from(groups.length).map((is) => !is) }]
        : []),
      ...selected
        .filter((one) => one.kind === "sometimes")
        .map(({ name }) => ({
          property: name,
          kind: "sometimes",
          holds: from(stepAfter(met.get(name) ?? Infinity)),
        })),
    ],
    past: groups.flatMap((group, at) => (group.some((entry) => isPast[entry]) ? [at + 1] : [])),
    heard: {},
  };
};

const conflictOf = (
  { stage }: Recording,
  history: CheckHistoryResult | null,
): WorldConflict | null =>
  history?.conflict
    ? {
        guarantee: stage.history.property?.options.guarantee ?? "linearizable",
        isFewest: history.isFewest !== false,
        calls: history.conflict.map(({ client, key, call, answer = null, start, end }) => ({
          client,
          key,
          call,
          answer,
          start,
          end,
        })),
      }
    : null;
