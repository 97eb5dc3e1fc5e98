/**
 * Simulates a model of Oral Messages with random traitors, in the reference interpreter. The
 * engine's simulation lists all results of each turn before it picks one, which takes too long at
 * the sizes that need composition.
 */
import { Random } from "../../base/random.ts";
import { initialOutcomes } from "../../model/initial.ts";
import type { Instance } from "../../model/instance.ts";
import type { CheckedProperty } from "../../model/properties/checked-property.ts";
import type { Strategy } from "../../semantics/adversary/strategy.ts";
import { findViolation, type RoundViolation } from "../../semantics/traces/round-violation.ts";
import { RandomTraitors, inRandomOrder } from "./random-traitors.ts";
import { rolesOf } from "./recursion.ts";
import { messagesPerLieutenant } from "./strategy-counts.ts";

/** The cost of one run, in which each of a lieutenant's messages may copy all earlier ones. */
export const costOfRun = (instance: Instance): number => {
  const { lieutenants, relays } = rolesOf(instance);
  return lieutenants.length * messagesPerLieutenant(lieutenants.length, relays) ** 2;
};

/**
 * Yields the violation in each of endlessly many random runs, or null.
 * @param burst how often a traitor repeats a report, if a few times are known not to suffice.
 * @throws InvalidModel
 */
export function* randomViolations(
  instance: Instance,
  properties: readonly CheckedProperty[],
  burst?: number,
): Generator<RoundViolation | null> {
  const random = new Random(1);
  const traitors = new RandomTraitors(instance, random, burst);
  for (;;) yield findViolation(instance, drawStrategy(traitors, random), properties);
}

const drawStrategy = (source: RandomTraitors, random: Random): Strategy => {
  const { instance, roles } = source;
  const { commander, lieutenants, commanderIs } = roles;
  const mustInclude = roles.traitors > lieutenants.length || commanderIs === "traitor";
  const includes =
    mustInclude || (commanderIs === undefined && roles.traitors > 0 && random.next() < 0.6);
  const coalition = [...(includes ? [commander] : []), ...inRandomOrder(random, lieutenants)].slice(
    0,
    roles.traitors,
  );

  const loyal = lieutenants.filter((node) => !coalition.includes(node));
  return {
    traitors: coalition.map(({ index }) => index).toSorted((a, b) => a - b),
    outcomes: initialOutcomes(instance).map((outcomes) => random.pick(outcomes)!),
    said: coalition.flatMap(({ index }) => loyal.flatMap(source.drawTraitor(index))),
    isInOrder: true,
  };
};
