/**
 * Tests whether the pass of a simulation depends on a default that leaves out runs of real systems:
 * those of `connections` and, in rounds, the order of inboxes and turns. Where `check` searches again
 * without such a default, a simulation runs some further schedules.
 */
import type { Deadline } from "../../base/deadline.ts";
import { InvalidModel, UsageError } from "../../base/errors.ts";
import { picked } from "../../base/values.ts";
import { type Instance, withRelaxation } from "../../model/instance.ts";
import {
  type CheckedProperty,
  isTerminal,
  isWitness,
  propertyScope,
} from "../../model/properties/checked-property.ts";
import { type Assumption, assume, withVerification } from "../../results/assumptions.ts";
import type { SimulateOptions } from "../../results/simulate-report.ts";
import type { Relaxation } from "../../results/trace.ts";
import { unstatedConnectionDefaults } from "../check/connections.ts";
import { isCatalogueRecursion } from "../check/rounds/catalogue-recursion.ts";
import { MAX_READINGS, unlessTooManyReadings } from "../check/rounds/reading-limit.ts";
import { SimulatedProperties } from "./coverage.ts";
import { GuidedSearcher, inThisProcess } from "./guided/searcher.ts";

/** Each default gets this share of the simulation's runs, within the limits below. */
const SHARE_OF_RUNS = 1 / 10;
const MIN_RUNS = 50;
const MAX_RUNS = 1_000;

type SearchOptions = ConstructorParameters<typeof GuidedSearcher>[1];

interface Default {
  readonly assumption: Assumption;
  readonly relaxation: Relaxation;
  /** Returns the assumption with the news that the property is violated without it. */
  readonly refuted: (property: string) => Assumption;
}

/** Returns the defaults without which a schedule fails, and those that could not be tried. */
export const sampleWithoutDefaults = async (
  instance: Instance,
  search: SearchOptions,
  options: SimulateOptions,
  deadline: Deadline,
): Promise<readonly Assumption[]> => {
  const properties = new SimulatedProperties(instance, search).all.filter(
    (property) => !isWitness(property),
  );
  if (properties.length === 0 || instance.bug !== null) return [];

  const share = Math.max(MIN_RUNS, Math.ceil(search.runs * SHARE_OF_RUNS));
  const runs = Math.min(search.runs, share, MAX_RUNS);
  const sample = async ({ assumption, relaxation, refuted }: Default) => {
    const relaxed = withRelaxation(instance, relaxation);
    const turnLimits = instance.inRounds && { turnLimits: { readings: MAX_READINGS } };
    const searcher = new GuidedSearcher(
      { ...relaxed, ...turnLimits },
      { ...search, runs, guided: true },
    );
    const limits = picked(options, "signal", "maxMemory");
    const { explain, stopped } = await searcher.sample(limits, inThisProcess, deadline);
    if (explain !== null) return [refuted(explain().property)];
    return stopped === null ? [] : [assumption];
  };

  const assumptions: Assumption[] = [];
  for (const candidate of await defaultsOf(instance, properties)) {
    const { assumption } = candidate;
    const found = instance.scenario.accepts?.includes(assumption.kind)
      ? null
      : await unlessTooManyReadings(sample(candidate)).catch((error: unknown) => {
          if (error instanceof InvalidModel || error instanceof UsageError) return null;
          throw error;
        });
    assumptions.push(...(found ?? [assumption]));
  }
  return assumptions;
};

const defaultsOf = async (
  instance: Instance,
  properties: readonly CheckedProperty[],
): Promise<readonly Default[]> => {
  if (instance.inRounds)
    return (await isCatalogueRecursion(instance)) ? [] : ordersOf(instance, properties);

  const checksProgress = properties.some(
    (property) => !["state", "step"].includes(propertyScope(property)),
  );
  return unstatedConnectionDefaults(instance, checksProgress).map(({ field, ...others }) => ({
    ...others,
    refuted: (property) =>
      withVerification(others.assumption, "violated", property, `connections.${field}`),
  }));
};

const failureOf = (property: string): string => `the property ${property} is violated`;

const ordersOf = (
  { scenario, setting }: Instance,
  properties: readonly CheckedProperty[],
): readonly Default[] => {
  const ofInboxes: Default = {
    assumption: assume("inbox-order"),
    relaxation: { kind: "inbox-order" },
    refuted: (property) =>
      withVerification(assume("inbox-order"), "other-inbox-order", failureOf(property)),
  };

  const roles = Object.keys(setting.nodes).toReversed();
  const ofTurns: Default = {
    assumption: assume("turn-order"),
    relaxation: { kind: "turn-order", roles },
    refuted: (property) =>
      withVerification(assume("turn-order"), "other-roles", roles.join(", "), failureOf(property)),
  };
  const seesTurns = properties.some(
    (property) =>
      !isTerminal(property) &&
      roles.filter((role) => property.definition.observation[role] !== undefined).length > 1,
  );
  // Reordering the roles also reorders each inbox, which the scenario may rule out.
  const isFixed = scenario.inboxOrder === "fixed" || scenario.accepts?.includes("inbox-order");

  return [
    ...(scenario.inboxOrder === undefined ? [ofInboxes] : []),
    ...(seesTurns && !isFixed ? [ofTurns] : []),
  ];
};
