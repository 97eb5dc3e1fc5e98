/**
 * Finds concrete rounds with which a rule takes a given execution path: the earliest rounds, late
 * ones, and those beside the constants of the rule. For example, a path that needs `round >= 4` in a
 * rule with the constants 4 and 9 is sampled at the rounds 4, 5, 8, 9, 10, 1000 and 1001.
 */
import { plus, type Term, valueOfTerm, variablesOf } from "../../../../base/linear.ts";
import { ROUND_MARK } from "../../symbolic/opaque.ts";
import {
  type RoundDifference,
  differenceOf,
  type RoundCondition,
  type RoundPath,
} from "./round-path.ts";

const LATE_ROUND = 1_000;
const MAX_CONSTANTS = 16;
/** How often a target is moved to meet conditions such as `round % 3 === 1`. */
const MAX_SHIFTS = 32;

/** The variable at position i is put as near to `round + i * gap` as the path allows. */
interface Target {
  readonly round: number;
  readonly gap: number;
}

export interface RoundSample {
  /** The value of each variable for a round. */
  readonly values: ReadonlyMap<string, number>;
  /** False if some variable has a value that its abstraction (its class of rounds) excludes. */
  readonly isInClasses: boolean;
}

/** Lists the targets for a function that can read the given numbers. */
export const targetsFor = (constants: readonly number[]): readonly Target[] => {
  const large = [...new Set(constants)].filter((constant) => constant > 2).slice(0, MAX_CONSTANTS);
  const rounds = [0, 1, 2, 3, ...large.flatMap((near) => [near - 1, near, near + 1]), LATE_ROUND];
  const gaps = [1, -3, ...large.flatMap((gap) => [gap, -gap])];
  return [
    ...Array.from(new Set(rounds), (round) => ({ round, gap: 0 })),
    ...Array.from(new Set(gaps), (gap) => ({ round: LATE_ROUND + 1, gap })),
  ];
};

/**
 * Returns the distinct samples of a path. There is none if its conditions contradict each other, or
 * if it must have skipped iterations of a loop.
 * @param given the variables in the arguments of the call, which get their targets first.
 */
export const samplesOf = (
  path: RoundPath,
  given: readonly string[],
  targets: readonly Target[],
): readonly RoundSample[] => {
  const known = path.copyConstraints();
  const assume = ({ x, y, least: gap }: RoundDifference): boolean => {
    const isPossible = known.leastOf(y, x) <= -gap;
    if (isPossible) known.assume(x, y, gap);
    return isPossible;
  };

  const conditions: RoundCondition[] = [...path.conditions];
  for (const term of path.skipped) {
    const difference = differenceOf(plus(term));
    if (difference === null) conditions.push({ term, passes: (value) => value === 0 });
    else if (!assume(difference)) return [];
    else if (!assume({ x: difference.y, y: difference.x, least: -difference.least })) return [];
  }

  const tested = conditions.flatMap(({ term }) => variablesOf(plus(term)));
  const names = [...new Set([...given, ...tested, ...known.names])].filter((name) =>
    name.startsWith(ROUND_MARK),
  );
  const isInClasses = names
    .map((name) => path.variables.constraintsOf(name).every(assume))
    .every(Boolean);
  const least = ["", ...names].map((x) => ["", ...names].map((y) => known.leastOf(x, y)));

  // The matrix is closed, so each value that fits the earlier ones can be extended to a solution.
  const assign = ({ round, gap }: Target, shift: number): readonly number[] => {
    const values = [0];
    for (let at = 1; at < least.length; at++) {
      const jitter = shift < MAX_SHIFTS / 2 ? 0 : (at * shift) % 5;
      let value = round + shift + jitter + (at - 1) * gap;
      for (let other = 0; other < at; other++) {
        value = Math.max(value, values[other]! + least[at]![other]!);
        value = Math.min(value, values[other]! - least[other]![at]!);
      }
      values.push(value);
    }
    return values;
  };

  const samples: RoundSample[] = [];
  const tried = new Map<string, boolean>();
  const meetsConditions = (list: readonly number[]): boolean =>
    tried.getOrInsertComputed(list.join(), () => {
      const values = new Map<string, number>();
      for (let at = 0; at < names.length; at++) values.set(names[at]!, list[at + 1]!);
      const isMet = conditions.every(({ term, passes }) => passes(valueIn(values, term)));
      if (isMet) samples.push({ values, isInClasses });
      return isMet;
    });
  for (const target of targets)
    for (let shift = 0; shift < MAX_SHIFTS; shift++)
      if (meetsConditions(assign(target, shift))) break;
  return samples;
};

/** Evaluates a term. A variable that has no value in the sample counts as 0. */
export const valueIn = (values: ReadonlyMap<string, number>, term: Term): number =>
  valueOfTerm(term, (name) => values.get(name) ?? 0);
