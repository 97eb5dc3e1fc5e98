/** Evaluates a property on the graph of all runs, by the definition of its kind. */
import type { Property } from "../../models/language/protocol.ts";
import { type Graph, keyOf } from "./closure.ts";
import type { Locals, System } from "./system.ts";

export type Status = "holds" | "violated" | "met" | "not-met";

type Edges = Graph<unknown>["edges"];

/** The states from which these edges lead to one of the targets, the targets included. */
const leadingTo = (targets: readonly number[], edges: Edges): ReadonlySet<number> => {
  const sources = new Map<number, number[]>();
  for (const { from, to } of edges) sources.set(to, [...(sources.get(to) ?? []), from]);
  const found = new Set(targets);
  for (const state of found) for (const from of sources.get(state) ?? []) found.add(from);
  return found;
};

/** The states in which none of these edges starts. */
const without = (states: readonly number[], edges: Edges): number[] => {
  const sources = new Set(edges.map(({ from }) => from));
  return states.filter((state) => !sources.has(state));
};

export const statusOf = (
  property: Property,
  system: System,
  { states, initial, edges }: Graph<{ readonly locals: Locals }>,
): Status => {
  const { kind, observation, forEach } = property;
  if (forEach !== undefined) throw new Error("forEach is not supported");
  const all = states.map((_, state) => state);
  const seen = states.map(({ locals }) => system.observe(observation, locals));
  const statusFor = (holds: boolean): Status => (holds ? "holds" : "violated");

  if (kind === "alwaysStep") {
    const keys = seen.map(keyOf);
    const changes = edges.filter(({ from, to }) => keys[from] !== keys[to]);
    return statusFor(changes.every(({ from, to }) => property.holds(seen[from]!, seen[to]!)));
  }

  const isTrue = (state: number) => property.holds(seen[state]!);
  const due = "due" in property ? all.filter((state) => property.due(seen[state]!)) : all;
  const unaided = edges.filter(({ needsTraitor }) => !needsTraitor);
  const ends = without(all, unaided);
  if (kind === "always") return statusFor(all.every(isTrue));
  if (kind === "sometimes") return all.some(isTrue) ? "met" : "not-met";
  if (kind === "noDeadlock") return statusFor(ends.every(isTrue));
  if (kind === "atQuiescence") {
    const changes = unaided.filter(({ from, to }) => from !== to);
    return statusFor(without(all, changes).every(isTrue));
  }
  if (kind === "alwaysPossible") {
    const hopeful = leadingTo(all.filter(isTrue), unaided);
    return statusFor(due.every((state) => hopeful.has(state)));
  }

  // The round is part of a state, so every run of a finite graph reaches an end, and stays there.
  if (system.model.vocabulary.synchronous !== true) throw new Error(`${kind} needs rounds`);
  if (kind === "infinitelyOften" || kind === "eventuallyAlways")
    return statusFor(ends.every(isTrue));
  const missing = leadingTo(
    ends.filter((state) => !isTrue(state)),
    edges.filter(({ from }) => !isTrue(from)),
  );
  if (kind === "eventually") return statusFor(![...missing].some((state) => state < initial));
  if (kind === "leadsTo") return statusFor(!due.some((state) => missing.has(state)));
  throw new Error(`${kind} is not supported`);
};
