/** The assertions for both models and worlds. Only a world loads the simulator. */
import type { Model } from "../../models/language/protocol.ts";
import { UsageError } from "../base/errors.ts";
import { isModel } from "../model/validation/validate.ts";
import type { WorldOptions } from "../results/world-report.ts";
import { isWorld, type World } from "../sim/world/world.ts";
import {
  checkHolds,
  checkViolates,
  type MatcherOptions,
  type TraceMatcherOptions,
} from "./models.ts";
import {
  assertThat,
  type MatcherResult,
  type Matching,
  propertyAndOptions,
  type PropertyWords,
} from "./outcome.ts";

/**
 * Rejects, with the counterexample, unless every reachable state was visited, no property is
 * violated, and the result is not vacuous.
 */
export function assertHolds(model: Model, options?: MatcherOptions): Promise<void>;
/** Rejects, with the trace, unless no run violates a property and the result is not vacuous. */
export function assertHolds(world: World, options?: WorldOptions): Promise<void>;
export function assertHolds(subject: unknown, options?: object): Promise<void> {
  return assertThat("assertHolds", (matching) => subjectHolds(matching, subject, options));
}

/**
 * Rejects unless the given property (by default, any property) is violated; with `within`, in at
 * most that many actions.
 */
export function assertViolates(
  model: Model,
  ...words: PropertyWords<TraceMatcherOptions>
): Promise<void>;
/** Rejects unless a run violates the given property, or by default any declared one. */
export function assertViolates(world: World, ...words: PropertyWords<WorldOptions>): Promise<void>;
export function assertViolates(subject: unknown, ...words: PropertyWords<object>): Promise<void> {
  return assertThat("assertViolates", (matching) => subjectViolates(matching, subject, words));
}

export const subjectHolds = async (
  matching: Matching,
  subject: unknown,
  options: object = {},
): Promise<MatcherResult> =>
  isWorld(subject)
    ? (await import("./worlds.ts")).worldHolds(matching, subject, options)
    : checkHolds(matching, modelFor(matching, subject), options);

export const subjectViolates = async (
  matching: Matching,
  subject: unknown,
  words: PropertyWords<object>,
): Promise<MatcherResult> => {
  const [property, options] = propertyAndOptions(words);
  return isWorld(subject)
    ? (await import("./worlds.ts")).worldViolates(matching, subject, property, options)
    : checkViolates(matching, modelFor(matching, subject), property, options);
};

export const modelFor = ({ name }: Matching, subject: unknown): Model => {
  if (isModel(subject)) return subject;
  const orWorld = /Hold|Violate/.test(name) ? ", or a world" : "";
  throw new UsageError(`${name} expects a model, as returned by model({ ... })${orWorld}`);
};
