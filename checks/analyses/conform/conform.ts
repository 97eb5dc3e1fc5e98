/** Compares an implementation with its model, within the bounds of one scenario. */
import type { Adapter } from "../../../impl/adapter.ts";
import type { Model } from "../../../models/language/protocol.ts";
import { hasTooFewLoyal } from "../../semantics/adversary/coalitions.ts";
import { problemOf } from "../check/check.ts";
import { InvalidModel, UsageError } from "../../base/errors.ts";
import { host } from "../../base/host/host.ts";
import { instanceOf, type Instance } from "../../model/instance.ts";
import { validateParts } from "../../model/parts.ts";
import { UNSTOPPED, type CheckOptions } from "../../results/report.ts";
import { toJsonRecord } from "../../model/schema/to-json.ts";
import { assertFits } from "./adapter.ts";
import { exhaustive } from "./exhaustive.ts";
import type { ConformResult } from "../../results/conform-report.ts";
import { startDifference } from "./starts.ts";

export type ConformOptions = Pick<
  CheckOptions,
  "scenario" | "parameters" | "maxStates" | "maxMemory" | "timeout" | "signal" | "onProgress"
> & {
  /** Random runs instead of everything reachable. */
  readonly random?: {
    readonly runs: number;
    /** Default: 1. */
    readonly seed?: number;
    readonly steps?: number;
    /** Called now and then with the number of runs so far. */
    readonly onRuns?: (done: number, seconds: number) => void;
  };
};

/** Default length of a random run: choices of actions or, in rounds, deviations of traitors. */
const DEFAULT_STEPS = 500;
const DEFAULT_DEVIATIONS = 100;

/**
 * Compares an implementation with its model: everything reachable, unless `random` is given.
 * @throws UsageError for a name or a value that the model does not have, and for an unfit adapter.
 */
export const conform = async (
  model: Model,
  adapter: Adapter,
  options: ConformOptions = {},
): Promise<ConformResult> => {
  const since = host.now();
  validateParts(model);
  const { scenario = Object.keys(model.scenarios)[0] ?? "", parameters } = options;
  let chosen = {};
  try {
    const asked = options.random === undefined ? model : asDelivered(model, scenario);
    const instance = instanceOf(asked, { scenario, ...(parameters && { parameters }) });
    chosen = { parameters: toJsonRecord(instance.parameters) };
    const answer = await compared(instance, adapter, options);
    return { ...blank, ...chosen, ...answer, scenario, seconds: host.now() - since };
  } catch (error) {
    if (!(error instanceof InvalidModel)) throw error;
    const problem = problemOf(model, undefined, error);
    return { ...blank, ...chosen, scenario, seconds: host.now() - since, problem };
  }
};

/**
 * The model as an implementation meets it in random runs, message by message. A search forgets
 * obsolete messages, and may count votes at once, to have fewer states.
 */
const asDelivered = (model: Model, name: string): Model => {
  const known = model.obsolete ? { ...model, obsolete: {} } : model;
  const scenario = model.scenarios[name];
  if (scenario?.countsVotes === undefined) return known;
  const { countsVotes: _, ...delivered } = scenario;
  return { ...known, scenarios: { ...model.scenarios, [name]: delivered } };
};

const compared = async (
  instance: Instance,
  adapter: Adapter,
  options: ConformOptions,
): Promise<Partial<ConformResult>> => {
  const { timeout = Infinity } = options;
  assertSingle(instance);
  assertFits(instance, adapter);
  if (hasTooFewLoyal(instance))
    throw new UsageError(
      `scenario ${instance.scenarioName}: fewer than two nodes are loyal, and nothing is compared`,
    );
  const difference = startDifference(instance, adapter);
  if (difference !== null) return { verdict: "differs", nodes: [difference.node], difference };
  if (options.random === undefined) return exhaustive(instance, adapter, options, host, options);
  // Loaded late, since the generator of random values is slow to load and rarely needed.
  const { random } = await import("./random.ts");
  const steps = instance.inRounds ? DEFAULT_DEVIATIONS : DEFAULT_STEPS;
  const chosen = { seed: 1, steps, timeout, ...options.random };
  return random(instance, adapter, chosen, host, options.signal);
};

/** Refuses joint steps: an implementation handles one event at one node. */
const assertSingle = ({ model }: Instance): void => {
  const joint = Object.keys(model.joint ?? {});
  if (joint.length > 0)
    throw new UsageError(
      `${model.name} has steps that several nodes take at once (${joint.join(", ")}), ` +
        "and an implementation takes one event at one node: nothing is compared",
    );
};

/** The report of a comparison that has not begun. */
const blank = {
  parameters: {},
  verdict: "invalid-model",
  states: 0,
  pairs: 0,
  nodes: [],
  ...UNSTOPPED,
  random: null,
  difference: null,
  problem: null,
} satisfies Partial<ConformResult>;
