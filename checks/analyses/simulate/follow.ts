/** Follows a printed path, whose numbers are positions of actions in the fixed order. */
import type { Model } from "../../../models/language/protocol.ts";
import { namesOf } from "../check/asked.ts";
import { UsageError } from "../../base/errors.ts";
import { unjudgeable } from "../../model/judgeable.ts";
import { instanceOf } from "../../model/instance.ts";
import { claimsOf, isViolation, type Claim } from "../../model/properties/claims.ts";
import type { CheckOptions, Counterexample, Json } from "../../results/report.ts";
import { toJsonRecord } from "../../model/schema/to-json.ts";
import { StateJudge, type Moment } from "../../engine/evaluation/state-judge.ts";
import { isLiveness, LivenessChecker } from "./liveness.ts";
import { walk, type PickMove } from "./walk.ts";
import { Walker, type WalkedPath } from "./walker.ts";

export interface Followed {
  readonly version: 1;
  readonly model: string;
  readonly digest: string;
  readonly scenario: string;
  readonly bug: string | null;
  readonly parameters: Readonly<Record<string, Json>>;
  /** Whether the path ends with a violation, with a witness, or with neither. */
  readonly outcome: "violates" | "meets" | "holds";
  /** The first declared property that is violated at the end; else the first witness met there. */
  readonly property: string | null;
  readonly trace: Counterexample;
  /**
   * Properties that could not be checked on a path that violates nothing: kinds that synchronous
   * rounds do not support, and an `alwaysPossible` if too many states follow. Absent if none.
   */
  readonly notChecked?: readonly string[];
}

export type FollowOptions = Pick<CheckOptions, "scenario" | "bug" | "parameters" | "properties">;

/**
 * Runs a path, and reports it as a trace.
 * @param path the number of the initial state, then those of the actions, joined by dots.
 * @throws UsageError for a path that the model does not have.
 */
export const follow = (model: Model, path: string, options: FollowOptions = {}): Followed => {
  const { properties, ...choice } = options;
  const numbers = numbersIn(path);
  const instance = instanceOf(model, choice);
  const claims = claimsOf(instance, properties, choice.parameters !== undefined);
  const walker = new Walker(instance, claims);
  const judging = new StateJudge(walker.tables, claims);
  const [initial = 0, ...actions] = numbers;
  const { length } = walker.starts;
  if (initial >= length)
    throw new UsageError(
      `path: it begins in initial state ${initial}, and there are ${length}, from 0 on`,
    );
  let [last, settled]: [Moment | null, readonly Claim[]] = [null, []];
  const picks = actions.map((number, at): PickMove => (possible) => {
    const move = possible[number];
    if (move === undefined) throw new UsageError(impossible(at + 1, number, possible.length));
    return move;
  });
  const walked = walk(walker, judging, { initial, picks }, (moment) => {
    [last, settled] = [moment, judging.settled(moment)];
    return settled.some(isDecided);
  });
  const { length: taken } = walked.moves;
  if (taken < actions.length) refuseBeyond(judging, last!, taken + 1, settled);
  const wrong = settled.filter(isViolation);
  const decided = wrong.find(({ decides }) => decides);
  // With a bug, its property comes before all others.
  const liveness = claims
    .filter((one) => isLiveness(one) && (one.decides || settled.length === 0))
    .toSorted((a, b) => Number(b.decides) - Number(a.decides));
  const { broken, tooLarge } = checkLiveness(walker, judging, walked, decided ? [] : liveness);
  const claim = decided ?? wrong[0] ?? settled[0] ?? null;
  const answer = { ...namesOf(model, choice), parameters: toJsonRecord(instance.parameters) };
  if (broken !== null) return { ...answer, outcome: "violates", ...broken };
  const notChecked = wrong.length > 0 ? [] : [...unjudgeable(model, properties), ...tooLarge];
  return {
    ...answer,
    ...(notChecked.length > 0 && { notChecked }),
    outcome: claim === null ? "holds" : isViolation(claim) ? "violates" : "meets",
    property: claim?.name ?? null,
    trace: claim === null ? walker.traceOf(walked) : walker.counterexampleOf(walked, claim),
  };
};

interface LivenessResult {
  /** The first property that the path violates. */
  readonly broken: Pick<Followed, "property" | "trace"> | null;
  /** Properties for which too many states follow the path to tell. */
  readonly tooLarge: readonly string[];
}

/** A path that ends outside the bounds violates no liveness property. */
const checkLiveness = (
  walker: Walker,
  judging: StateJudge,
  path: WalkedPath,
  claims: readonly Claim[],
): LivenessResult => {
  const tooLarge: string[] = [];
  for (const claim of judging.isOutside(path.moments.at(-1)!.columns) ? [] : claims) {
    const trace = new LivenessChecker(walker, judging, claim).counterexampleOf(path);
    if (trace) return { broken: { property: claim.name, trace }, tooLarge };
    if (trace === undefined) tooLarge.push(claim.name);
  }
  return { broken: null, tooLarge };
};

/** Whether a claim ends the path: nothing after a violation means anything. */
const isDecided = (claim: Claim): boolean => claim.decides && isViolation(claim);

/**
 * @throws UsageError if a walk ended before its path did: beyond the bounds, or where no action is
 * enabled. A path may go on after a violation: then it returns.
 */
const refuseBeyond = (
  judging: StateJudge,
  { columns }: Moment,
  step: number,
  settled: readonly Claim[],
): void => {
  if (judging.isOutside(columns))
    throw new UsageError(`path: step ${step} is beyond the bounds of the scenario`);
  if (!settled.some(isDecided)) throw new UsageError(impossible(step, 0, 0));
};

const numbersIn = (path: string): readonly number[] => {
  if (/^\d{1,9}(\.\d{1,9})*$/.test(path)) return path.split(".").map(Number);
  throw new UsageError(
    `path: expected numbers with points between them, as in 0.2.1, actual "${path}"`,
  );
};

const impossible = (step: number, number: number, count: number): string => {
  const found =
    count === 0
      ? `path: nothing can happen any more at step ${step}`
      : `path: step ${step} is action ${number}, and there are ${count}, from 0 on`;
  return `${found}; is it of another text of the model?`;
};
