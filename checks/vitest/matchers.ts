/** The Vitest matchers `toHold`, `toViolate`, `toReach` and `toBeExplainedBy`. Each runs one check. */
import { onTestFinished } from "vitest";
import type { Model } from "../../models/language/protocol.ts";
import { UsageError } from "../base/errors.ts";
import type { LogsOptions, LogsOrPaths } from "../io/logs/validate-any.ts";
import { isModel } from "../model/validation/validate.ts";
import type { CheckOptions } from "../results/report.ts";
import { isWorld } from "../sim/world/world.ts";
import { checkHolds, checkReaches, checkViolates } from "./model-matchers.ts";
import type { MatcherResult, Matching } from "./outcome.ts";

/** Options that a matcher passes on to `check`. The matcher sets `seek` itself. */
export type MatcherOptions = Omit<CheckOptions, "seek" | "from">;

export interface TraceMatcherOptions extends MatcherOptions {
  /**
   * The maximum trace length: in actions or, for synchronous models, messages read by loyal nodes.
   */
  readonly within?: number;
}

/**
 * Fails a test that ends before its matcher: without `await`, Vitest would exit before the search
 * has found anything.
 */
const requireAwait = async (
  { task }: Matching,
  what: string,
  run: () => Promise<MatcherResult>,
): Promise<MatcherResult> => {
  let isRunning = true;
  try {
    (task?.context.onTestFinished ?? onTestFinished)((context) => {
      if (isRunning && context.task.result?.state === "pass")
        throw new UsageError(`the test ended before ${what}: put \`await\` before \`expect\``);
    });
  } catch {
    // Outside of a test, as in `beforeAll`, Vitest has no such hook.
  }
  try {
    return await run();
  } finally {
    isRunning = false;
  }
};

/** Runs a matcher for worlds, which is loaded only now, since it loads the simulator. */
const ofWorld = (
  matching: Matching,
  run: (loaded: typeof import("./world-matchers.ts")) => Promise<MatcherResult>,
): Promise<MatcherResult> =>
  requireAwait(matching, "the search of its world", () => import("./world-matchers.ts").then(run));

/** The matchers for `expect.extend`. Vitest sets `this.isNot` when one is negated with `.not`. */
export const matchers = {
  async toHold(
    this: Matching,
    received: unknown,
    options: MatcherOptions = {},
  ): Promise<MatcherResult> {
    if (isWorld(received))
      return ofWorld(this, ({ worldHolds }) => worldHolds(this, received, options));
    const model = modelFor("toHold", received);
    return checkHolds(this, model, options);
  },

  async toViolate(
    this: Matching,
    received: unknown,
    ...[first, second]: [(string | TraceMatcherOptions)?, TraceMatcherOptions?]
  ): Promise<MatcherResult> {
    const [property, given] = typeof first === "object" ? [undefined, first] : [first, second];
    const { within, ...options } = given ?? {};
    if (isWorld(received)) {
      if (within !== undefined) throw new UsageError(NO_WITHIN);
      return ofWorld(this, ({ worldViolates }) => worldViolates(this, received, property, options));
    }
    const model = modelFor("toViolate", received);
    return checkViolates(this, model, property, maxLengthOf(within), options);
  },

  async toReach(
    this: Matching,
    received: unknown,
    witness: string,
    { within, ...options }: TraceMatcherOptions = {},
  ): Promise<MatcherResult> {
    if (isWorld(received)) throw new UsageError(NO_REACH);
    const model = modelFor("toReach", received);
    return checkReaches(this, model, witness, maxLengthOf(within), options);
  },

  async toBeExplainedBy(
    this: Matching,
    received: unknown,
    model: unknown,
    options: LogsOptions = {},
  ): Promise<MatcherResult> {
    if (isWorld(received)) throw new UsageError(NO_LOGS);
    const checked = modelFor("toBeExplainedBy", model);
    return requireAwait(this, "its logs were checked", async () => {
      const { logsExplained } = await import("./log-matcher.ts");
      return logsExplained(this, received as LogsOrPaths, checked, options);
    });
  },
};

const NO_LOGS =
  'toBeExplainedBy expects logs: in a world declare w.logs("name", explainedBy(model)), and use toHold';
const NO_WITHIN =
  "within: a world's trace is not a shortest one; bound its search with `deviations` or `duration`";
const NO_REACH =
  "toReach expects a model: for a world use toHold, which fails unless every `sometimes` is met";

const modelFor = (matcher: string, received: unknown): Model => {
  if (isModel(received)) return received;
  throw new UsageError(`${matcher} expects a model, as returned by model({ ... })`);
};

const maxLengthOf = (within: number | undefined): number => {
  if (within === undefined) return Infinity;
  if (Number.isInteger(within) && within >= 0) return within;
  throw new UsageError(`within: expected a whole number of at least 0, actual ${String(within)}`);
};
