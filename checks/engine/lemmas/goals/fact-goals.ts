/** Translates an invariant over facts into goals: a goal for each way to violate it. */
import type { Claim, Context, Observed } from "../../../../models/language/protocol.ts";
import { choose, subsetsOfSize } from "../../../base/combinatorics.ts";
import { breachesAmong } from "../../../model/facts/breaches.ts";
import { factReadersOf, holdersNeeded } from "../../../model/facts/fact-property.ts";
import { evaluatePredicate, textOf } from "../../../model/observed.ts";
import type { AtomId } from "../local-system.ts";
import type { AtomCondition, GoalContext } from "./goal-context.ts";
import { valuesOfNode } from "./node-values.ts";

/**
 * If a fact's holders form at most this many quorums, each quorum gets its own goal. Refuting one
 * goal, and the others by symmetry, is easier than refuting "any quorum" at once.
 */
const MAX_NAMED_QUORUMS = 150;

/** @throws InvalidModel */
export const goalsOfFacts = (
  context: GoalContext,
  name: string,
  claim: Claim,
  readers: ReadonlyMap<string, (state: object, context: Context) => Observed> = factReadersOf(
    context.instance,
    name,
  ),
): AtomCondition => {
  const { instance, nodes, facts, images, poll } = context;
  const goals: (readonly AtomId[])[] = [];
  const held = new Map<string, { fact: Observed; places: Map<number, number[][]> }>();
  for (const [at, { node }] of nodes.entries()) {
    const read = readers.get(node.role);
    if (read === undefined) continue;
    const { found, failing } = valuesOfNode(context, at, (state) => read(state, node.context));
    if (failing.length > 0) goals.push([facts.fact(at, "visits", failing)]);
    for (const { value, vertices } of found)
      for (const fact of value as readonly Observed[]) {
        const { places } = held.getOrInsertComputed(textOf(fact), () => ({
          fact,
          places: new Map(),
        }));
        places.getOrInsertComputed(at, () => []).push(vertices);
      }
  }

  const needed = holdersNeeded(instance, name, claim);
  const entries = [...held.values()].map(({ fact, places }) => ({
    fact,
    holders: [...places].map(([at, vertices]) => facts.fact(at, "visits", vertices.flat())),
  }));
  const heldBy = (count: number, holders: readonly AtomId[], areNamed: boolean): AtomCondition =>
    areNamed && images.length > 0 && choose(holders.length, count) <= MAX_NAMED_QUORUMS
      ? subsetsOfSize(holders, count)
      : [[facts.atLeast(count, holders)]];

  let calls = 0;
  const breaches = breachesAmong(claim, entries, (test, ...some) => {
    if (calls++ % 1024 === 0) poll();
    return evaluatePredicate(() => test(...some), [], `property ${name}`);
  });
  for (const {
    rule,
    entries: [one, other],
  } of breaches) {
    const firsts = heldBy(rule === "unique" ? Math.max(2, needed) : needed, one!.holders, true);
    const seconds = other === undefined ? [[]] : heldBy(needed, other.holders, needed === 1);
    for (const first of firsts) for (const second of seconds) goals.push([...first, ...second]);
  }
  return goals;
};
