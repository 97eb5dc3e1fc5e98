/** Derives the verdict, property statuses and vacuity reasons from a finished reference search. */
import type { Property, Scenario } from "../../models/language/protocol.ts";
import type { Pool } from "./reading/budgets.ts";

export type Judged = Readonly<Record<string, Property>>;
/** The BFS level on which each property was first violated or met. */
export type Levels = ReadonlyMap<string, number>;

/**
 * Returns the first violation by BFS level, then by declaration order (the sort is stable). Meeting
 * a `sometimes` property that is listed in `outOfReach` is also a violation.
 */
export const firstViolation = (
  judged: Judged,
  { outOfReach = [] }: Scenario,
  levels: Levels,
): readonly [string, number] | undefined =>
  Object.entries(judged)
    .filter(([name, { kind }]) => kind !== "sometimes" || outOfReach.includes(name))
    .flatMap(([name]) => (levels.has(name) ? [[name, levels.get(name)!] as const] : []))
    .toSorted(([, a], [, b]) => a - b)[0];

interface Searched {
  readonly levels: Levels;
  readonly isComplete: boolean;
  readonly pools: readonly Pool[];
  readonly spent: ReadonlySet<string>;
  /** Whether any reachable state is quiescent. */
  readonly rests: boolean;
  /** Whether any action is ever enabled. */
  readonly moves: boolean;
  /** Whether the search finds new states, but all of them violate the state constraint. */
  readonly isCutOff: boolean;
  readonly isInside: boolean;
}

export const conclude = (judged: Judged, scenario: Scenario, searched: Searched) => {
  const { levels, isComplete } = searched;
  const [property, level] = firstViolation(judged, scenario, levels) ?? [null, null];
  const properties = Object.fromEntries(
    Object.entries(judged).map(([name, { kind }]) => {
      const isOut = scenario.outOfReach?.includes(name) ?? false;
      const isWitness = kind === "sometimes" && !isOut;
      const at = levels.get(name);
      if (at !== undefined) return [name, `${isWitness ? "met" : "violated"} ${at}`];
      if (!isComplete) return [name, "unknown"];
      return [name, isWitness ? "not-met" : isOut ? "out-of-reach" : "holds"];
    }),
  );
  const length = level === null ? null : level - 1;
  // An incomplete search cannot establish vacuity: it might have met witnesses or used budgets.
  const reasons = isComplete
    ? [
        ...missed(properties),
        ...unasked(judged, searched),
        ...unused(scenario, searched),
        ...still(judged, scenario, searched),
      ]
    : [];
  const unviolated = reasons.length > 0 ? "vacuous" : "holds-within-bounds";
  const verdict = property === null ? unviolated : "violated";
  return { verdict, property, length, properties, vacuity: reasons.toSorted() };
};

const missed = (properties: Readonly<Record<string, string>>): readonly string[] =>
  Object.entries(properties).flatMap(([name, status]) =>
    status === "not-met" ? [`${name} is never met`] : [],
  );

const unasked = (judged: Judged, { rests }: Searched): readonly string[] =>
  Object.entries(judged).flatMap(([name, { kind }]) =>
    kind === "atQuiescence" && !rests
      ? [`${name} is never checked: no reachable state is quiescent`]
      : [],
  );

/** Lists the vacuity reasons of a model that cannot take a step within its bounds. */
const still = (
  judged: Judged,
  { unused = [] }: Scenario,
  { moves, isCutOff, isInside, pools }: Searched,
): readonly string[] => {
  if (moves) return isCutOff ? ["every action leads outside the bounds"] : [];
  const steps = Object.entries(judged).filter(([, { kind }]) => kind === "alwaysStep");
  const shut = pools.filter(
    ({ pool, name, amount }) =>
      amount === 0 && pool.startsWith("limit") && !unused.some((listed) => listed === name),
  );
  return [
    ...steps.map(([name]) => `${name} is never checked: no action is ever enabled`),
    ...(isInside ? [] : ["all initial states are outside the bounds: none is expanded"]),
    ...shut.map(({ pool }) => `the ${pool} is 0, and no action is ever enabled`),
  ];
};

/** Lists the fault budgets and limits that are never used. A budget of zero is exempt. */
const unused = ({ unused = [] }: Scenario, { pools, spent }: Searched): readonly string[] => {
  const isExpected = (name: string): boolean => unused.some((listed) => listed === name);
  return pools
    .filter(({ pool, name, amount }) => amount > 0 && !spent.has(pool) && !isExpected(name))
    .map(({ pool }) => `the ${pool} is never used`);
};
