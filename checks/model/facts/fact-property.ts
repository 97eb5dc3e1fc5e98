/** Turns a claim about facts into a predicate over the history that `fact-records.ts` keeps. */
import {
  type Claim,
  type Context,
  equal,
  type NodeId,
  type Observation,
  type Observed,
  type Property,
} from "../../../models/language/protocol.ts";
import { UsageError } from "../../base/errors.ts";
import { unknownName } from "../../base/names.ts";
import { initialOutcomes } from "../initial.ts";
import { checkedInitialState, type Instance } from "../instance.ts";
import type { NamedProperty } from "../instance/for-each.ts";
import { evaluateOnce, type ObserveFunction } from "../observed.ts";
import { type Breach, breachesAmong } from "./breaches.ts";
import { type Holding, holdingsIn } from "./fact-records.ts";
import { factReaderOf, type FactReader } from "./held-facts.ts";

/** A fact that enough nodes have held. It is shared if at least two have. */
type CountingFact = { readonly fact: Observed; readonly isShared: boolean };

/** The number of nodes that must have held a fact for it to count. @throws UsageError */
export const holdersNeeded = ({ parameters }: Instance, name: string, { facts }: Claim): number => {
  const needed = typeof facts.holders === "number" ? facts.holders : parameters[facts.holders];
  if (typeof needed === "number") return Math.max(1, Math.ceil(needed));
  const known = Object.keys(parameters).filter((key) => typeof parameters[key] === "number");
  const mistake = unknownName("numeric parameter", String(facts.holders), known);
  throw new UsageError(`property ${name}: holders: ${mistake}`);
};

/** Returns the distinct facts that count, each with those of its holders that are known. */
export const countingFacts = (
  holdings: Iterable<Holding>,
  needed: number,
): readonly (CountingFact & { readonly holders: readonly NodeId[] })[] => {
  const groups: { fact: Observed; holders: NodeId[] }[] = [];
  for (const { fact, by } of holdings) {
    const group = groups.find((known) => equal(known.fact, fact));
    if (group === undefined) groups.push({ fact, holders: by === undefined ? [] : [by] });
    else if (by !== undefined && !group.holders.includes(by)) group.holders.push(by);
  }
  return groups
    .filter(({ holders }) => needed === 1 || holders.length >= needed)
    .map(({ fact, holders }) => ({ fact, holders, isShared: holders.length > 1 }));
};

/** Returns a way in which the facts break a claim, or null. @throws InvalidModel */
export const firstBreach = <Entry extends CountingFact>(
  name: string,
  claim: Claim,
  counting: readonly Entry[],
): Breach<Entry> | null => {
  const breaches = breachesAmong(claim, counting, (test, ...facts) =>
    evaluateOnce(() => test(...facts), [], `property ${name}`),
  );
  for (const breach of breaches)
    if (breach.rule !== "unique" || breach.entries[0]!.isShared) return breach;
  return null;
};

/** Returns a reader for each role that holds facts of the named property. */
export const factReadersOf = ({ model }: Instance, name: string): ReadonlyMap<string, FactReader> =>
  new Map(
    Object.entries(model.vocabulary.roles).flatMap(([role, declared]) => {
      const observe = model.properties[name]!.observation[role] as ObserveFunction | undefined;
      return observe === undefined ? [] : [[role, factReaderOf(role, declared, observe)] as const];
    }),
  );

/** An observation, and the function that finds the counting facts in its values. */
interface FactView {
  readonly observation: Observation;
  readonly countingIn: (seen: object) => readonly CountingFact[];
}

/** Properties of the same facts share a view, so that a search evaluates them together. */
const views = new WeakMap<Instance, Map<string, FactView>>();

/**
 * Returns a property with a claim as one that can be evaluated, and any other as it is.
 * @param startsAnywhere whether nodes may start in other than their initial states, as in a log.
 * @throws UsageError, InvalidModel
 */
export const withFactPredicate = (
  instance: Instance,
  { name, definition }: NamedProperty,
  startsAnywhere: boolean,
): Property => {
  const { claim, kind } = definition;
  if (claim === undefined) return definition;

  const field = claim.field!;
  const known = views.getOrInsertComputed(instance, () => new Map<string, FactView>());
  const { observation, countingIn } = known.getOrInsertComputed(
    `${startsAnywhere} ${field}`,
    () => {
      const needed = holdersNeeded(instance, name, claim);
      const readers = factReadersOf(instance, name);
      return startsAnywhere || startsWithFacts(instance, readers)
        ? viewWithNodes(field, needed, readers)
        : viewOfHistory(field, needed);
    },
  );
  const holds = (seen: object): boolean =>
    (firstBreach(name, claim, countingIn(seen)) === null) === (kind === "always");
  return { ...definition, observation, holds };
};

const startsWithFacts = (instance: Instance, readers: ReadonlyMap<string, FactReader>): boolean =>
  initialOutcomes(instance).some((outcomes, index) => {
    const node = instance.nodes[index]!;
    const read = readers.get(node.role);
    if (read === undefined) return false;
    return outcomes.some(
      ({ state }) => read(checkedInitialState(node, state), node.context).length > 0,
    );
  });

/** If nodes start without facts, the history has them all. This view has far fewer values. */
const viewOfHistory = (field: string, needed: number): FactView => ({
  observation: {
    history: (history: object) => {
      const counting = countingFacts(holdingsIn(history, field), needed);
      return new Set(counting.map(({ fact, isShared }) => ({ fact, isShared })));
    },
  },
  countingIn: (seen) => [...(seen as { readonly history: ReadonlySet<CountingFact> }).history],
});

const viewWithNodes = (
  field: string,
  needed: number,
  readers: ReadonlyMap<string, FactReader>,
): FactView => {
  const ofRoles = [...readers].map(([role, read]) => [
    role,
    (state: object, context: Context) =>
      read(state, context).map((fact) => ({ fact, by: context.self })),
  ]);
  return {
    observation: {
      ...Object.fromEntries(ofRoles),
      history: (history: object) => [...holdingsIn(history, field)],
    },
    countingIn: (seen) => countingFacts(Object.values(seen).flat(2), needed),
  };
};
