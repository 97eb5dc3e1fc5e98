/** The Vitest matchers `toHold`, `toViolate` and `toReach`. Each runs one check. */
import { onTestFinished } from "vitest";
import { UsageError } from "../base/errors.ts";
import { isModel } from "../model/validate.ts";
import type { Model } from "../../models/language/protocol.ts";
import type { CheckOptions } from "../results/report.ts";
import { isWorld } from "../sim/world/world.ts";
import type { MatcherOutcome, Matching, Result } from "./outcome.ts";
import { failureText } from "./failure-text.ts";
import { checkHolds, checkReaches, checkViolates } from "./run-matcher.ts";

/** Options that a matcher passes on to `check`. The matcher sets `seek` itself. */
export type Asked = Omit<CheckOptions, "seek" | "from">;

export interface AskedWithin extends Asked {
  /**
   * The maximum trace length: in actions or, for synchronous models, messages read by loyal nodes.
   */
  readonly within?: number;
}

/**
 * Runs a matcher for worlds, which is loaded only now, since it loads the simulator. It fails a test
 * that ends first: without `await`, Vitest would exit before the search has found anything.
 */
const ofWorld = async (
  { task }: Matching,
  run: (loaded: typeof import("./world-matchers.ts")) => Promise<Result>,
): Promise<Result> => {
  let isRunning = true;
  try {
    (task?.context.onTestFinished ?? onTestFinished)((context) => {
      if (isRunning && context.task.result?.state === "pass") throw new UsageError(NO_AWAIT);
    });
  } catch {
    // Outside of a test, as in `beforeAll`, Vitest has no such hook.
  }
  try {
    return await run(await import("./world-matchers.ts"));
  } finally {
    isRunning = false;
  }
};

/** The matchers for `expect.extend`. Vitest sets `this.isNot` when one is negated with `.not`. */
export const matchers = {
  async toHold(this: Matching, received: unknown, options: Asked = {}): Promise<Result> {
    if (isWorld(received))
      return ofWorld(this, ({ worldHolds }) => worldHolds(this, received, options));
    const model = modelFor("toHold", received);
    return resultOf(await checkHolds(model, options), this.isNot);
  },

  async toViolate(
    this: Matching,
    received: unknown,
    ...[first, second]: [(string | AskedWithin)?, AskedWithin?]
  ): Promise<Result> {
    const [property, given] = typeof first === "object" ? [undefined, first] : [first, second];
    const { within, ...options } = given ?? {};
    if (isWorld(received)) {
      if (within !== undefined) throw new UsageError(NO_WITHIN);
      return ofWorld(this, ({ worldViolates }) => worldViolates(this, received, property, options));
    }
    const model = modelFor("toViolate", received);
    return resultOf(await checkViolates(model, property, maxLengthOf(within), options), this.isNot);
  },

  async toReach(
    this: Matching,
    received: unknown,
    witness: string,
    { within, ...options }: AskedWithin = {},
  ): Promise<Result> {
    if (isWorld(received)) throw new UsageError(NO_REACH);
    const model = modelFor("toReach", received);
    return resultOf(await checkReaches(model, witness, maxLengthOf(within), options), this.isNot);
  },
};

const NO_AWAIT = "the test ended before the search of its world: put `await` before `expect`";
const NO_WITHIN =
  "within: a world's trace is not a shortest one; bound its search with `deviations` or `duration`";
const NO_REACH =
  "toReach expects a model: for a world use toHold, which fails unless every `sometimes` is met";

/** An inconclusive check fails the test, whether or not the matcher is negated with `.not`. */
const resultOf = (outcome: MatcherOutcome, isNot: boolean): Result => ({
  pass: outcome.isSatisfied ?? isNot,
  message: () => failureText(outcome, isNot),
});

const modelFor = (matcher: string, received: unknown): Model => {
  if (isModel(received)) return received;
  throw new UsageError(`${matcher} expects a model, as returned by model({ ... })`);
};

const maxLengthOf = (within: number | undefined): number => {
  if (within === undefined) return Infinity;
  if (Number.isInteger(within) && within >= 0) return within;
  throw new UsageError(`within: expected a whole number of at least 0, actual ${String(within)}`);
};
