/**
 * Refinement by brute force, on the reference semantics of both models. Like those, it shares
 * nothing with `checks/`.
 */
import type { Model, Observation } from "../../models/language/protocol.ts";
import { isWithin } from "./evaluate.ts";
import { keyOfWorld, systemOf, type World } from "./semantics.ts";
import { keyOf } from "./values.ts";

export interface RefinementCase {
  readonly model: Model;
  readonly specification: Model;
  readonly observation: Observation;
  /** The states of all nodes of the specification, in their order. */
  readonly statesOf: (seen: object) => readonly object[];
}

export interface ReferenceRefinement {
  /** The length of the shortest counterexample; null if the refinement holds. */
  readonly length: number | null;
  /** The rules of the specification that some step implements. */
  readonly taken: ReadonlySet<string>;
}

/** Returns null if the model has more than `cap` transitions. Both use their first scenario. */
export const referenceRefinement = (
  { model, specification, observation, statesOf }: RefinementCase,
  cap: number,
): ReferenceRefinement | null => {
  const { starts, steps } = graphOf(specification);
  const scenario = Object.values(model.scenarios)[0]!;
  const system = systemOf(model, scenario, [{ observation }, ...[scenario.within ?? []].flat()]);
  const mapped = (world: World): string => keyOf(statesOf(system.see(observation, world)));
  const taken = new Set<string>();
  if (system.initial.some((world) => !starts.has(mapped(world)))) return { length: 0, taken };
  const visited = new Set<string>();
  let [level, generated] = [system.initial, 0];
  for (let length = 1; level.length > 0; length++) {
    const next: World[] = [];
    for (const world of level) {
      if (visited.has(keyOfWorld(world)) || !isWithin(system, scenario, world)) continue;
      visited.add(keyOfWorld(world));
      for (const action of system.actions(world)) {
        if (++generated > cap) return null;
        next.push(action.next);
        const [before, after] = [mapped(world), mapped(action.next)];
        if (before === after) continue;
        const rules = steps.get(`${before} ${after}`);
        if (rules === undefined) return { length, taken };
        for (const rule of rules) taken.add(rule);
      }
    }
    level = next;
  }
  return { length: null, taken };
};

const keyOfNodes = ({ cells }: World): string => keyOf(cells.map(({ state }) => state));

/** Explores a specification in full: its initial states, and the rules between any two states. */
const graphOf = (specification: Model) => {
  const system = systemOf(specification, Object.values(specification.scenarios)[0]!, []);
  const worlds = new Map(system.initial.map((world) => [keyOfNodes(world), world]));
  const starts = new Set(worlds.keys());
  const steps = new Map<string, readonly string[]>();
  for (const [before, world] of worlds)
    for (const { rule, next } of system.actions(world)) {
      const after = keyOfNodes(next);
      if (!worlds.has(after)) worlds.set(after, next);
      steps.set(`${before} ${after}`, [...(steps.get(`${before} ${after}`) ?? []), rule!]);
    }
  return { starts, steps };
};
