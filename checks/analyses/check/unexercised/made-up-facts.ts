/**
 * Tests whether a property over facts can fail. The facts that a run collects may come from any
 * states of its nodes, so the test lets every node hold the facts of many made-up states at once.
 */
import type { Claim, Observed } from "../../../../models/language/protocol.ts";
import { distinctBy, range } from "../../../base/collections.ts";
import type { Random } from "../../../base/random.ts";
import { orNull } from "../../../base/values.ts";
import type { Tables } from "../../../engine/states/tables.ts";
import { asModelCode } from "../../../model/apply.ts";
import { breachesAmong } from "../../../model/facts/breaches.ts";
import { holdersNeeded } from "../../../model/facts/fact-property.ts";
import type { Node } from "../../../model/instance.ts";
import { type ObserveFunction, runObservation, textOf } from "../../../model/observed.ts";
import type { Dictionary } from "../../../model/schema/random-value.ts";
import { callAllInTime } from "../../../model/timed-calls.ts";
import { madeUpState } from "./made-up.ts";

/** The numbers of made-up states in successive attempts. */
const STATES = [32, 256, 2_048];

/** Whether made-up facts break a claim; null if the model's functions throw or take too long. */
export const canBreakClaim = (
  tables: Tables,
  name: string,
  claim: Claim,
  random: Random,
  dictionary?: Dictionary,
): boolean | null => {
  const { instance, steps } = tables;
  const needed = holdersNeeded(instance, name, claim);
  const nodes = instance.nodes.filter(
    ({ role, index }) => role in claim.facts.observation && steps.localCount(index) > 0,
  );
  if (nodes.length === 0) return null;

  for (const count of STATES) {
    const held = heldFactsOf(tables, name, claim, nodes, count, random, dictionary);
    if (held === null) return null;

    const counting = [...Map.groupBy(held, ({ text }) => text).values()]
      .map((same) => ({ fact: same[0]!.fact, holders: distinctBy(same, ({ by }) => by).length }))
      .filter(({ holders }) => holders >= needed);
    const isBroken = (): boolean => {
      for (const { rule, entries } of breachesAmong(claim, counting, passes))
        if (rule !== "unique" || entries[0]!.holders > 1) return true;
      return false;
    };
    const result = callAllInTime(`property ${name}`, [isBroken], (call) => call())?.[0] ?? null;
    if (result !== false) return result;
  }
  return false;
};

const passes = (test: (...facts: readonly Observed[]) => boolean, ...facts: readonly Observed[]) =>
  test(...facts);

/** Each state is given to all nodes of its role, so that a fact can have a quorum of holders. */
const heldFactsOf = (
  tables: Tables,
  name: string,
  { facts }: Claim,
  nodes: readonly Node[],
  count: number,
  random: Random,
  dictionary?: Dictionary,
) => {
  const inputs = range(count).flatMap((at) => {
    const source = nodes[at % nodes.length]!;
    const state = madeUpState(tables, source, random, dictionary);
    return nodes.filter(({ role }) => role === source.role).map((node) => ({ node, state }));
  });
  const results = callAllInTime(`property ${name}`, inputs, ({ node, state }) =>
    (facts.observation[node.role] as ObserveFunction)(state, node.context as never),
  );
  if (results === null || results.filter(Array.isArray).length <= inputs.length / 2) return null;

  const canonical = (result: unknown) =>
    orNull(() => [...(runObservation(() => result, { rule: name }) as readonly Observed[])]) ?? [];
  return asModelCode(name, () =>
    results.flatMap((result, at) =>
      canonical(result).map((fact) => ({ fact, text: textOf(fact), by: inputs[at]!.node.id })),
    ),
  );
};
