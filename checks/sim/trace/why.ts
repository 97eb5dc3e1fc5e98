/** Explains the outcome of a run: what the property observes, since when, and through which steps. */
import { locateRules } from "../../base/host/locate.ts";
import { isInjectedEvent, NO_UNCAUGHT_ERROR } from "../../results/constants.ts";
import type { Why } from "../../results/trace.ts";
import type { Outline } from "./outline.ts";
import { placeOfUncaught } from "./reason.ts";
import type { Recording } from "./recording.ts";

export const explainRun = (recording: Recording, property: string, outline: Outline): Why => {
  const { stage, observed } = recording;
  const declared = stage.properties.selected.find(({ name }) => name === property);
  const { kind = "always", holds = null } = declared ?? {};
  const isPast = causalPast(recording, outcomesOf(recording, property, kind, outline));
  const source =
    property === NO_UNCAUGHT_ERROR
      ? placeOfUncaught(stage.observer.run)
      : holds && locateRules([holds])[0]!;
  return {
    property,
    kind,
    source,
    nodes: [],
    seen: Object.entries([...observed.values()].at(-1) ?? {}).map(([node, value]) => ({
      node,
      value,
    })),
    truths: truthsOf(recording, kind === "always" ? [property] : [], outline),
    past: outline.steps.flatMap(({ group }, at) =>
      group.some((entry) => isPast[entry]) ? [at + 1] : [],
    ),
    heard: {},
  };
};

/** The entries that make up the violation. Where they are unknown, any entry may be one. */
const outcomesOf = (
  { observed, isObservedThroughout }: Recording,
  property: string,
  kind: string,
  { entries, conflicting }: Outline,
): Iterable<number> => {
  if (conflicting.length > 0) return conflicting;
  const hasChanges = kind === "always" && observed.size > 1 && isObservedThroughout;
  return hasChanges || property === NO_UNCAUGHT_ERROR
    ? [...observed.keys(), entries.length - 1]
    : entries.keys();
};

/**
 * A run ends at the first violation of an invariant, and a witness stays met. A liveness property is
 * not evaluated after each step, so it has no timeline.
 */
const truthsOf = (
  { stage, met }: Recording,
  violated: readonly string[],
  { steps, numbers }: Outline,
): Why["truths"] => {
  const timeline = (holds: (step: number) => boolean): readonly boolean[] =>
    Array.from({ length: steps.length + 1 }, (_, step) => holds(step));
  const witnesses = stage.properties.selected.filter(({ kind }) => kind === "sometimes");
  return [
    ...violated.map((property) => ({
      property,
      kind: "always",
      holds: timeline((step) => step < steps.length),
    })),
    ...witnesses.map(({ name, kind }) => {
      const entry = met.get(name) ?? Infinity;
      const since = entry < 0 ? 0 : (numbers.get(entry) ?? Infinity);
      return { property: name, kind, holds: timeline((step) => step >= since) };
    }),
  ];
};

// Finds the entries of a log on which its outcome causally depends.

/**
 * Returns for each entry whether it happens before one of `outcomes`. Hosts that share a disk count
 * as one process, and a fault always counts.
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
