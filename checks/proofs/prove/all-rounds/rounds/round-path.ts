/**
 * What one execution path knows about its *opaque* (symbolic) rounds. Each is a variable within a
 * round class (`classes.ts`). A comparison that the constraints so far do not decide is true on one
 * path, and false on another. For example, if `round` is before the decision round, then
 * `round + 1` is the decision round on one path, and is still before it on another.
 */
import { range } from "../../../../base/collections.ts";
import {
  type Linear,
  minus,
  plus,
  type Term,
  times,
  variablesOf,
} from "../../../../base/linear.ts";
import { type Chooser, mapPaths } from "../../flows/extraction/choices.ts";
import { type RoundOracle, termOf } from "../../symbolic/execution.ts";
import { giveUp, UnsupportedOperation } from "../../../../model/functions/syntax/unsupported.ts";
import {
  isOpaqueRound,
  type OpaqueNumber,
  requirePlain,
  ROUND_MARK,
} from "../../symbolic/opaque.ts";
import { unknownNumber } from "../../symbolic/rule-calls.ts";
import { isExactClass, isRoundClass, mapFields, ROUND_D, type RoundClass } from "./classes.ts";
import { Differences } from "./differences.ts";
import type { RoundFields } from "./round-fields.ts";

const MAX_BRANCHES = 60;
const MAX_DIVISOR = 16;

/** Ends a path whose answers contradict each other. */
class InfeasiblePath extends UnsupportedOperation {}

export const discardPath = (): never => {
  throw new InfeasiblePath();
};

/** Like `mapPaths`, without the paths that end in `discardPath`. */
export const mapFeasiblePaths = <T>(follow: (chooser: Chooser) => T): readonly T[] =>
  mapPaths((chooser): readonly [T] | [] => {
    try {
      return [follow(chooser)];
    } catch (error) {
      if (error instanceof InfeasiblePath) return [];
      throw error;
    }
  }).flatMap((results) => results);

const opaqueRound = (name: string) => unknownNumber(ROUND_MARK + name) as OpaqueNumber;

/** The value of the parameter that bounds the rounds. Nothing is known about it. */
export const ROUND_BOUND = opaqueRound("bound");

/** The variables for rounds, which all paths share. */
export class RoundVariables {
  readonly fields: RoundFields;
  readonly classes: readonly RoundClass[];
  /** The lowest round that the decision round can be. */
  readonly first: number;
  /** The variables for the decision round and, if it is later, the round of the forbidden step. */
  readonly pivots: readonly OpaqueNumber[];
  /** The constraints with which each path begins. */
  readonly known = new Differences();
  readonly #declared = new Map<string, { readonly round: RoundClass; readonly min: number }>();

  constructor(fields: RoundFields, classes: readonly RoundClass[], first: number) {
    this.fields = fields;
    this.classes = classes;
    this.first = first;
    const exact = classes.filter(isExactClass);
    this.pivots = exact.map(opaqueRound);
    this.known.assume(ROUND_MARK + ROUND_D, "", first);
    for (const later of exact.slice(1))
      this.known.assume(ROUND_MARK + later, ROUND_MARK + ROUND_D, 1);
  }

  /**
   * Replaces each round class in a value by a variable that ranges over that class.
   * @param origin prefixes the variables' names. Values whose rounds may differ need different
   * origins.
   */
  unfold<T>(folded: T, origin: string): T {
    let count = 0;
    return mapFields(folded, (round, field) => {
      if (!isRoundClass(round)) return round;
      const name = `${origin} ${count++} ${field} ${round}`;
      this.#declared.set(ROUND_MARK + name, { round, min: this.fields.minimumOf(field) });
      return opaqueRound(name);
    });
  }

  /** Lists the constraints `x - y >= least` that put a variable into its class. */
  constraintsOf(name: string): readonly RoundDifference[] {
    const declared = this.#declared.get(name);
    if (declared === undefined) return [];
    const { round, min } = declared;
    const gap = isExactClass(round) ? 0 : 1;
    const at = this.classes.indexOf(round);
    const below = this.classes[at - gap];
    const above = this.classes[at + gap];
    return [
      { x: name, y: "", least: min },
      ...(below ? [{ x: name, y: ROUND_MARK + below, least: gap }] : []),
      ...(above ? [{ x: ROUND_MARK + above, y: name, least: gap }] : []),
    ];
  }
}

export interface RoundDifference {
  readonly x: string;
  readonly y: string;
  readonly least: number;
}

/** What a path requires of the value of a term, beyond its difference constraints. */
export interface RoundCondition {
  readonly term: Term;
  readonly passes: (value: number) => boolean;
}

/** Reads `term >= 0` as `x - y >= least`, if it has that form. */
export const differenceOf = (term: Linear): RoundDifference | null => {
  // `unknownNumber` writes a round as the difference of `name` and `-name`.
  const names = variablesOf(term).filter((name) => !name.startsWith("-"));
  const x = names.find((name) => term[name] === 1) ?? "";
  const y = names.find((name) => term[name] === -1) ?? "";
  return names.every((name) => name === x || name === y) ? { x, y, least: -(term[""] ?? 0) } : null;
};

export class RoundPath implements RoundOracle {
  readonly variables: RoundVariables;
  chooser: Chooser;
  isInLoop = false;
  /** Only samples of the path obey these. Its own answers may contradict them. */
  readonly conditions: RoundCondition[] = [];
  /** For each loop, a term that is 0 if the path has skipped none of its iterations. */
  readonly skipped: Term[] = [];
  #known: Differences;
  #branches = 0;
  #loops = 0;

  constructor(variables: RoundVariables, chooser: Chooser) {
    this.variables = variables;
    this.chooser = chooser;
    this.#known = new Differences(variables.known);
  }

  /** Returns a copy of the path's difference constraints. */
  copyConstraints(): Differences {
    return new Differences(this.#known);
  }

  /** Decides whether `left >= right` on this path, and adds the result to the path's constraints. */
  isAtLeast(left: Term, right: Term = 0): boolean {
    const difference = differenceOf(minus(left, right));
    const implied = difference && this.#implied(difference);
    if (implied !== null) return implied;

    if (++this.#branches > MAX_BRANCHES)
      giveUp(
        "it loops over rounds; write for (let r = from; r < to; r++), and change nothing in it",
      );
    const answer = this.chooser.choose([false, true]);
    if (difference === null) {
      this.conditions.push({ term: minus(left, right), passes: (value) => value >= 0 === answer });
      return answer;
    }

    const { x, y, least } = difference;
    if (answer) this.#known.assume(x, y, least);
    else this.#known.assume(y, x, 1 - least);
    return answer;
  }

  /** Returns the results that a function without side effects may have. This path does not branch. */
  possibleResults<T>(compute: () => T): readonly T[] {
    const { chooser, isInLoop } = this;
    const known = this.#known;
    const branches = this.#branches;
    const loops = this.#loops;
    const conditions = this.conditions.length;
    const skipped = this.skipped.length;
    const restore = (): void => {
      this.conditions.length = conditions;
      this.skipped.length = skipped;
      this.chooser = chooser;
      this.isInLoop = isInLoop;
      this.#known = known;
      this.#branches = branches;
      this.#loops = loops;
    };
    return mapFeasiblePaths((inner) => {
      this.chooser = inner;
      this.#known = new Differences(known);
      try {
        return compute();
      } finally {
        restore();
      }
    });
  }

  isSure(test: () => boolean): boolean {
    return !this.possibleResults(test).includes(false);
  }

  classOf(round: Term): RoundClass {
    const { classes, pivots } = this.variables;
    for (const [at, { term }] of pivots.entries())
      if (this.isAtLeast(term, round))
        return classes[2 * at + Number(this.isAtLeast(round, term))]!;
    return classes.at(-1)!;
  }

  /** Replaces each opaque round, and each integer in a round field, by its class. */
  fold<T>(value: T, verb: string): T {
    const { fields } = this.variables;
    return mapFields(requirePlain(value, verb, isOpaqueRound), (leaf, field) => {
      if (isRoundClass(leaf)) giveUp(`it ${verb} a reserved text`);
      const term = isOpaqueRound(leaf) || fields.has(field) ? termOf(leaf) : null;
      if (term === null) return requirePlain(leaf, "makes a set of");
      if (!this.isAtLeast(term, fields.minimumOf(field)))
        giveUp(`it ${verb} a round that may be below ${fields.minimumOf(field)}`);
      return this.classOf(term);
    });
  }

  remainder(round: OpaqueNumber, divisor: number): number {
    if (divisor < 1 || divisor > MAX_DIVISOR) round.refuse(`applies % ${divisor} to`);
    const sign = this.isAtLeast(round.term) ? 1 : -1;
    return sign * this.chooseRemainder(times(sign, round.term), divisor);
  }

  /** Takes each remainder of a round that is not negative, on a path of its own. */
  chooseRemainder(term: Term, divisor: number): number {
    const remainder = this.chooser.choose(range(divisor));
    this.conditions.push({ term, passes: (value) => value % divisor === remainder });
    return remainder;
  }

  /**
   * Over-approximates a loop over rounds. It runs only the iterations at the exact rounds that the
   * loop passes, and the last iteration, whose counter is a new variable.
   */
  loop<End>(start: Term, stride: number, iterate: (counter: unknown) => End | null): End {
    const last = opaqueRound(`counter ${this.#loops++}`);
    const reaches = (from: Term, to: Term): boolean =>
      this.isAtLeast(times(stride, minus(to, from)));
    if (!reaches(start, last.term)) discardPath();

    const { isInLoop } = this;
    this.isInLoop = true;
    const { pivots } = this.variables;
    let passed = 0;
    for (const pivot of stride > 0 ? pivots : pivots.toReversed()) {
      const isPassed = reaches(start, pivot.term) && reaches(plus(pivot.term, stride), last.term);
      if (isPassed && iterate(pivot) !== null) discardPath();
      passed += Number(isPassed);
    }
    this.skipped.push(minus(last.term, plus(start, stride * passed)));
    const end = iterate(last) ?? discardPath();
    this.isInLoop = isInLoop;
    return end;
  }

  #implied({ x, y, least }: RoundDifference): boolean | null {
    this.#declare(x);
    this.#declare(y);
    if (this.#known.leastOf(x, y) >= least) return true;
    return this.#known.leastOf(y, x) > -least ? false : null;
  }

  /**
   * Confines a variable to its round class at its first use. The path ends if that class is empty,
   * as the class between two consecutive rounds is.
   */
  #declare(name: string): void {
    if (this.#known.has(name)) return;
    for (const { x, y, least } of this.variables.constraintsOf(name)) {
      if (this.#known.leastOf(y, x) > -least) discardPath();
      this.#known.assume(x, y, least);
    }
  }
}
