/**
 * Replays a printed path, in which each number is an index into the canonically ordered enabled
 * actions.
 */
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
  /**
   * The first declared property violated at the end of the path; otherwise the first witness
   * (reachability property) satisfied there.
   */
  readonly property: string | null;
  readonly trace: Counterexample;
  /**
   * Properties that could not be checked on a path without violations: kinds that synchronous
   * models do not support, and `alwaysPossible` if too many states are reachable. Absent if empty.
   */
  readonly notChecked?: readonly string[];
}

export type FollowOptions = Pick<CheckOptions, "scenario" | "bug" | "parameters" | "properties">;

/**
 * Replays a path, and reports it as a trace.
 * @param path the index of the initial state, then the index of each action, joined by dots.
 * @throws UsageError if the model has no such path.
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
      `path: it begins in initial state ${initial}, but there are only ${length}, numbered from 0`,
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
  // If a bug is enabled, check the property it should violate first.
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
  /** Properties left undecided because too many states are reachable from the end of the path. */
  readonly tooLarge: readonly string[];
}

/**
 * Checks liveness properties at the end of a path. A path that ends outside the bounds violates
 * none.
 */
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

/** Whether a property's violation ends the replay, since later steps are meaningless. */
const isDecided = (claim: Claim): boolean => claim.decides && isViolation(claim);

/**
 * Handles a replay that stopped before the end of its path. Returns normally if it stopped at a
 * violation.
 * @throws UsageError if it left the bounds, or reached a state with no enabled action.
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
  throw new UsageError(`path: expected numbers separated by dots, as in 0.2.1, actual "${path}"`);
};

const impossible = (step: number, number: number, count: number): string => {
  const found =
    count === 0
      ? `path: no action is enabled at step ${step}`
      : `path: step ${step} is action ${number}, but there are only ${count}, numbered from 0`;
  return `${found}; is it from another version of the model?`;
};
