/** Replays the engine's counterexample in the reference semantics. */
import type { Counterexample, Json, Step } from "../../checks/results/report.ts";
import type { Property } from "../../models/language/protocol.ts";
import { isViolatedAtEnd, isViolatedByStep, isViolatedOrMetIn } from "./evaluate.ts";
import type { Action, System, World } from "./semantics.ts";
import { NOTHING } from "./semantics/arena.ts";
import { keyOf } from "./values.ts";

/** Returns the reason why a counterexample is invalid; null if it violates the property. */
export const traceError = (
  system: System,
  property: Property | null,
  trace: Counterexample | null,
): string | null => {
  if (property === null || trace === null)
    return (property === null) === (trace === null)
      ? null
      : "trace: violation and counterexample must be reported together";
  if (trace.length !== trace.steps.length)
    return "trace: its length differs from its number of steps";
  let worlds: readonly Walked[] = system.initial
    .filter(({ cells, traitors }) => {
      const isLoyal = ([node]: readonly [string, unknown]): boolean =>
        !traitors.some((traitor) => traitor === node);
      const states = system.nodes.map((node, at) => [node, cells[at]!.state] as const);
      const [ours, theirs] = [states, Object.entries(trace.initial)].map((all) =>
        jsonKey(Object.fromEntries(all.filter(isLoyal))),
      );
      return ours === theirs && traitors.join() === trace.traitors.join();
    })
    .map((world) => ({ before: null, world }));
  for (const [at, step] of trace.steps.entries()) {
    // On an ordered link, a traitor's message is truthful only after those before it, idle or not.
    worlds = worlds.flatMap(({ world }) =>
      [...system.actions(world), ...(step.lie ? [] : (system.idleLies?.(world) ?? []))]
        .filter((action) => isStep(system, action, step))
        .map(({ next }) => ({ before: world, world: next })),
    );
    if (worlds.length === 0)
      return `trace: step ${at + 1} cannot be taken: ${JSON.stringify(step)}`;
  }
  return worlds.some((walked) => isViolated(system, property, walked))
    ? null
    : "trace: its last state does not violate the property";
};

interface Walked {
  readonly before: World | null;
  readonly world: World;
}

const isStep = ({ nodes }: System, action: Action, step: Step): boolean => {
  const { kind, tag, payload, next, isInduced: _, mayNeverArrive: __, ...same } = action;
  const { traitors } = next;
  // Ignore messages sent to Byzantine nodes: a trace need not list them.
  const toLoyal = (sends: readonly { readonly to: string }[] | null): typeof sends =>
    sends && sends.filter(({ to }) => !traitors.some((traitor) => traitor === to));
  const cell = next.cells[nodes.findIndex((node) => node === action.node)];
  const ours = {
    ...same,
    sends: toLoyal(action.sends),
    unsent: toLoyal(action.unsent),
    action: kind,
    message: tag === null ? null : { tag, payload },
    // The engine may name a rule for a discarded message or an ignored notice, although none fires.
    rule: action.from !== null && action.rule === null ? step.rule : action.rule,
    state: cell?.state ?? null,
  };
  const reported = {
    ...NOTHING,
    // A trace leaves out the number of the first broken connection in its own notice.
    ...(step.notice === true && step.message?.tag === "Disconnected" && { late: 1 }),
    ...step,
    sends: toLoyal(step.sends),
    unsent: toLoyal(step.unsent),
  };
  const theirs = Object.fromEntries(
    Object.entries(reported).filter(([name]) => Object.hasOwn(ours, name)),
  );
  return jsonKey(ours) === jsonKey(theirs);
};

const isViolated = (system: System, property: Property, { before, world }: Walked): boolean =>
  isViolatedOrMetIn(system, property, world, true) ||
  isViolatedAtEnd(system, property, world, system.actions(world)) ||
  (before !== null && isViolatedByStep(system, property, before, world));

/** Keys a value ignoring element order, since reports serialise sets in an engine-defined order. */
const jsonKey = (value: unknown): string => keyOf(toBag(value));

const toBag = (value: unknown): Json => {
  if (value instanceof Set || value instanceof Map || Array.isArray(value)) {
    const items: readonly Json[] = [...value].map(toBag);
    return items.toSorted((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1));
  }
  if (typeof value !== "object" || value === null) return value as Json;
  return Object.fromEntries(Object.entries(value).map(([name, field]) => [name, toBag(field)]));
};
