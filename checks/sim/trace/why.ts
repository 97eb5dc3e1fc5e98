/**
 * Explains a violation for the trace: which values the property saw at the end, in which states
 * each property held, and on which steps the violation causally depends.
 */
import { range } from "../../base/collections.ts";
import { locateRules } from "../../base/host/locate.ts";
import { isInjectedEvent, NO_UNCAUGHT_ERROR } from "../../results/constants.ts";
import type { Why } from "../../results/trace.ts";
import type { Outline } from "./outline.ts";
import { placeOfUncaught } from "./reason.ts";
import type { Recording } from "./recording.ts";

export const explainRun = (recording: Recording, outline: Outline): Why => {
  const { stage, observed, property, declared, userPredicate } = recording;
  const kind = declared?.kind ?? "always";
  const last = [...observed.values()].at(-1) ?? {};
  const source =
    property === NO_UNCAUGHT_ERROR
      ? placeOfUncaught(stage.observer.run)
      : userPredicate && locateRules([userPredicate])[0]!;

  return {
    property,
    kind,
    source,
    nodes: [],
    seen: Object.entries(last).map(([node, value]) => ({ node, value })),
    truths: truthsOf(recording, kind, outline),
    past: outline.steps.flatMap(({ group }, at) =>
      recording.isUnrelated.get(group[0]) === true ? [] : [at + 1],
    ),
    heard: {},
  };
};

/** The first log entries of the steps from which no chain of messages leads to the violation. */
export const stepsOutsidePast = (recording: Recording, outline: Outline): readonly number[] => {
  const kind = recording.declared?.kind ?? "always";
  const isPast = causalPast(recording, violatingEntries(recording, kind, outline));
  return outline.steps.flatMap(({ group }) => (group.some((at) => isPast[at]) ? [] : group[0]));
};

/**
 * Returns the indices of the log entries from which to trace the causes of a violation backwards.
 * Examples are the conflicting client calls, or the last step and the steps that changed a value
 * which the invariant reads. If no such entries are known, all entries are returned.
 */
const violatingEntries = (
  recording: Recording,
  kind: string,
  outline: Outline,
): Iterable<number> => {
  const { observed, isObservedThroughout, property } = recording;
  const { entries, conflicting } = outline;
  if (conflicting.length > 0) return conflicting;
  const hasChanges = kind === "always" && observed.size > 1 && isObservedThroughout;
  return hasChanges || property === NO_UNCAUGHT_ERROR
    ? [...observed.keys(), entries.length - 1]
    : entries.keys();
};

/**
 * Returns, for display, whether each property holds in each state of the trace. The violated
 * invariant is false only in the last state. A `sometimes` property is true from the step that
 * first satisfied it. Liveness properties are left out, since they are not evaluated after each
 * step.
 */
const truthsOf = (recording: Recording, kind: string, outline: Outline): Why["truths"] => {
  const { stage, met, property } = recording;
  const states = range(outline.steps.length + 1);
  const witnesses = stage.properties.witnesses.map((name) => {
    const entry = met.get(name) ?? Infinity;
    const since = entry < 0 ? 0 : (outline.numbers.get(entry) ?? Infinity);
    return { property: name, kind: "sometimes", holds: states.map((step) => step >= since) };
  });

  if (kind !== "always") return witnesses;
  return [{ property, kind, holds: states.map((step) => step < states.length - 1) }, ...witnesses];
};

/**
 * Returns for each log entry whether it is among `outcomes` or happens before one of them, in
 * Lamport's sense. Hosts that share a disk count as one process, and faults are always included.
 */
const causalPast = ({ log, stage }: Recording, outcomes: Iterable<number>): readonly boolean[] => {
  const { machines } = stage.observer.run;
  const isPast = log.entries.map(({ kind, host }) => isInjectedEvent(kind) || host === null);
  for (const at of outcomes) if (at >= 0) isPast[at] = true;

  const reached = new Set<unknown>();
  for (let at = isPast.length - 1; at >= 0; at--) {
    const { host, origin } = log.entries[at]!;
    const process = machines.get(host?.toLowerCase() ?? "")?.disk ?? host;
    if (!isPast[at] && !reached.has(process)) continue;
    isPast[at] = true;
    reached.add(process);
    if (origin !== null && origin.cause >= 0) isPast[origin.cause] = true;
  }
  return isPast;
};
