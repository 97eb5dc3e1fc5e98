/**
 * Replays a printed path, in which each number is an index into the canonically ordered enabled
 * actions.
 */
import type { Model } from "../../../models/language/protocol.ts";
import { UsageError } from "../../base/errors.ts";
import { StateChecker, type RunState } from "../../engine/evaluation/state-checker.ts";
import { instanceOf } from "../../model/instance.ts";
import { declaredName } from "../../model/instance/for-each.ts";
import {
  propertiesOf,
  isViolation,
  type CheckedProperty,
} from "../../model/properties/checked-property.ts";
import { toJsonRecord } from "../../model/schema/to-json.ts";
import { uncheckableNames } from "../../model/validation/checkable.ts";
import type { CheckOptions, Counterexample, Json } from "../../results/report.ts";
import { reportIdentityOf } from "../check/identity.ts";
import { isLiveness, LivenessChecker } from "./liveness.ts";
import { walk, type PickMove } from "./walk.ts";
import { PathWalker, type WalkedPath } from "./walker.ts";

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
   * models do not support, `alwaysPossible` if too many states are reachable, and liveness that
   * depends on which messages a `lossy` network loses. Absent if empty.
   */
  readonly notChecked?: readonly string[];
  /** Why the search for the goal of an `alwaysPossible` in `notChecked` gave up; else absent. */
  readonly stopped?: "states" | "time" | "interrupt";
}

/** The fields that name what was not checked. @param undecided those of them that were tried. */
export const gapsOf = (
  model: Model,
  untried: readonly string[],
  undecided: readonly string[],
): Pick<Followed, "notChecked" | "stopped"> => {
  const kindOf = (name: string): string => model.properties[declaredName(model, name)]!.kind;
  const notChecked = [...untried, ...undecided];
  return {
    ...(notChecked.length > 0 && { notChecked }),
    ...(undecided.some((name) => kindOf(name) === "alwaysPossible") && { stopped: "states" }),
  };
};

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
  const checkedProperties = propertiesOf(instance, properties, choice.parameters !== undefined);
  const walker = new PathWalker(instance, checkedProperties);
  const stateChecker = new StateChecker(walker.tables, checkedProperties);
  const [initial = 0, ...actions] = numbers;
  const { length } = walker.starts;
  if (initial >= length)
    throw new UsageError(`path: it begins in initial state ${initial}, but ${onlyText(length)}`);
  let [last, settled]: [RunState | null, readonly CheckedProperty[]] = [null, []];
  const picks = actions.map((number, at): PickMove => (possible) => {
    const move = possible[number];
    if (move === undefined) throw new UsageError(impossible(at + 1, number, possible.length));
    return move;
  });
  const walked = walk(walker, stateChecker, { initial, picks }, (moment) => {
    [last, settled] = [moment, stateChecker.settled(moment)];
    return settled.some(isDecided);
  });
  const { length: taken } = walked.moves;
  if (taken < actions.length) assertStoppedAtViolation(stateChecker, last!, taken + 1, settled);
  if (!settled.some(isDecided)) settled = stateChecker.settled(amongLoyal(walked));
  const violated = settled.filter(isViolation);
  const decided = violated.find(({ decides }) => decides);
  // If a bug is enabled, check the property it should violate first.
  const liveness = checkedProperties
    .filter((one) => isLiveness(one) && (one.decides || settled.length === 0))
    .toSorted((a, b) => Number(b.decides) - Number(a.decides));
  const { violation, undecided } = checkLiveness(
    walker,
    stateChecker,
    walked,
    decided ? [] : liveness,
  );
  const property = decided ?? violated[0] ?? settled[0] ?? null;
  const header = {
    ...reportIdentityOf(model, choice),
    parameters: toJsonRecord(instance.parameters),
  };
  if (violation !== null) return { ...header, outcome: "violates", ...violation };
  return {
    ...header,
    ...(violated.length === 0 && gapsOf(model, uncheckableNames(model, properties), undecided)),
    outcome: property === null ? "holds" : isViolation(property) ? "violates" : "meets",
    property: property?.name ?? null,
    trace: property === null ? walker.traceOf(walked) : walker.counterexampleOf(walked, property),
  };
};

/**
 * Returns the last state of a path, in which no action changes a traitor's loyal copy. A step that
 * only sends to a traitor does not prevent quiescence.
 */
const amongLoyal = ({ moments, traitors }: WalkedPath): RunState => {
  const last = moments.at(-1)!;
  const moves = last.moves.map(({ action, columns }) => ({
    action,
    columns: columns.map((id, column) => (traitors.includes(column) ? last.columns[column]! : id)),
  }));
  return { ...last, moves };
};

interface LivenessResult {
  /** The first property that the path violates. */
  readonly violation: Pick<Followed, "property" | "trace"> | null;
  readonly undecided: readonly string[];
}

/**
 * Checks liveness properties at the end of a path. A path that ends outside the bounds violates
 * none.
 */
const checkLiveness = (
  walker: PathWalker,
  stateChecker: StateChecker,
  path: WalkedPath,
  properties: readonly CheckedProperty[],
): LivenessResult => {
  const undecided: string[] = [];
  for (const property of stateChecker.isOutside(path.moments.at(-1)!.columns) ? [] : properties) {
    const trace = new LivenessChecker(walker, stateChecker, property).counterexampleOf(path);
    if (trace) return { violation: { property: property.name, trace }, undecided };
    if (trace === undefined) undecided.push(property.name);
  }
  return { violation: null, undecided };
};

/** Whether a property can be violated and affects the verdict, so its violation ends the replay. */
const isDecided = (property: CheckedProperty): boolean => property.decides && isViolation(property);

/**
 * Handles a replay that stopped before the end of its path. Returns normally if it stopped at a
 * violation.
 * @throws UsageError if it left the bounds, or reached a state with no enabled action.
 */
const assertStoppedAtViolation = (
  stateChecker: StateChecker,
  { columns }: RunState,
  step: number,
  settled: readonly CheckedProperty[],
): void => {
  if (stateChecker.isOutside(columns))
    throw new UsageError(`path: step ${step} is beyond the bounds of the scenario`);
  if (!settled.some(isDecided)) throw new UsageError(impossible(step, 0, 0));
};

const numbersIn = (path: string): readonly number[] => {
  if (/^\d{1,9}(\.\d{1,9})*$/.test(path)) return path.split(".").map(Number);
  throw new UsageError(`path: expected numbers separated by dots, as in 0.2.1, actual "${path}"`);
};

const onlyText = (count: number): string =>
  `there ${count === 1 ? "is" : "are"} only ${count}, numbered from 0`;

const impossible = (step: number, number: number, count: number): string => {
  const found =
    count === 0
      ? `path: no action is enabled at step ${step}`
      : `path: step ${step} is action ${number}, but ${onlyText(count)}`;
  return `${found}; is it from another version of the model?`;
};
