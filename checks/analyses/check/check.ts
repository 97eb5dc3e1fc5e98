/** `check`: model-checks one scenario and builds the report with its verdict. */
import type { Model } from "../../../models/language/protocol.ts";
import { InvalidModel, OutsideSchema } from "../../base/errors.ts";
import { hasTooFewLoyal, TOO_FEW_LOYAL } from "../../semantics/adversary/coalitions.ts";
import { composedReportOf } from "./composed.ts";
import { compose } from "../../engine/composition/compose.ts";
import type { CheckingSearch } from "../../engine/search/checking-search.ts";
import { findCounterexamples, hasCountedLies } from "./counterexamples.ts";
import { warningsOf, warnOfTrivialGoals } from "./warnings.ts";
import { selectionOf, identityOf } from "./identity.ts";
import { host, locateRules } from "../../base/host/host.ts";
import { hasCountedStrategies, planOf } from "./plan.ts";
import { MAX_COMPARED } from "../../engine/shortest/shortest-graph.ts";
import { graphOf } from "./graph.ts";
import { limitsOf, memoryLimitOf } from "../../engine/search/limits.ts";
import { instanceOf, instanceWithout, type Instance } from "../../model/instance.ts";
import { propertiesOf, type CheckedProperty } from "../../model/properties/checked-property.ts";
import { withUnchecked } from "../../model/checkable.ts";
import { MAX_DRAWN, UNSTOPPED, type CheckOptions, type CheckReport } from "../../results/report.ts";
import {
  findLivenessViolation,
  checkLivenessProperties,
  type LivenessOutcome,
} from "./liveness.ts";
import { unfiredRules } from "./coverage.ts";
import { samplesOf } from "./samples.ts";
import { coveredBy, reportOf, violationOf } from "./search-report.ts";
import { toJsonRecord } from "../../model/schema/to-json.ts";
import { verifyReductions } from "./soundness.ts";
import { NotReducible } from "../../model/reductions.ts";
import type { Reduction } from "../../results/trace.ts";
import { caveatsOf } from "./caveats.ts";
import { hasSymmetricStart, searches } from "./searches.ts";
import { vacuousLiveness } from "./statuses.ts";
import { RelayedVote } from "../../semantics/network/votes.ts";

/**
 * Explores every behaviour of a model within the bounds of a scenario, and checks its properties.
 * @throws UsageError for an unknown scenario, bug or property, or an invalid parameter.
 */
export const check = async (model: Model, options: CheckOptions = {}): Promise<CheckReport> => {
  const since = host.now();
  const named = identityOf(model, options);
  let chosen = {};
  try {
    const without = options.from?.counterexample.without;
    const instance = instanceOf(model, { ...selectionOf(options), without });
    const properties = propertiesFor(instance, options);
    chosen = { parameters: toJsonRecord(instance.parameters) };
    const result = await checkWithFallbacks(instance, properties, options);
    const selected = options.seek === undefined ? options.properties : [options.seek];
    const reports = withUnchecked(model, selected, result.properties ?? []);
    const report = { ...named, ...blank, ...chosen, ...result, properties: reports };
    return { ...report, ...warningsOf(instance) };
  } catch (error) {
    if (!(error instanceof InvalidModel)) throw error;
    const seconds = host.now() - since;
    const problem = problemOf(model, options.bug, error);
    return { ...named, ...blank, ...chosen, seconds, problem };
  }
};

const propertiesFor = (instance: Instance, options: CheckOptions): readonly CheckedProperty[] => {
  const { seek, properties, parameters } = options;
  if (seek === undefined) return propertiesOf(instance, properties, hasOverrides(parameters));
  return propertiesOf(instance, [seek], true).map((property) => ({
    ...property,
    outOfReach: true,
  }));
};

/** Runs the check, and restarts it without any reduction that proves unsound for the model. */
const checkWithFallbacks = async (
  instance: Instance,
  properties: readonly CheckedProperty[],
  options: CheckOptions,
): Promise<Partial<CheckReport>> => {
  const since = host.now();
  const retryWithout = async (
    reduction: Reduction,
    reason: string,
  ): Promise<Partial<CheckReport>> => {
    const seconds = host.now() - since;
    const rest = options.timeout === undefined ? {} : { timeout: options.timeout - seconds };
    const plain = instanceWithout(instance, [...instance.without, reduction]);
    const report = await checkWithFallbacks(plain, properties, { ...options, ...rest });
    const fallbacks = [{ reduction, property: null, reason }, ...(report.fallbacks ?? [])];
    return { ...report, fallbacks, seconds: seconds + (report.seconds ?? 0) };
  };
  try {
    return await checkInstance(instance, properties, options);
  } catch (error) {
    if (error instanceof NotReducible) return retryWithout(error.reduction, error.message);
    if (error instanceof RelayedVote)
      return retryWithout("countsVotes", `${error.rule}: ${error.message}`);
    const isModelError = error instanceof InvalidModel || error instanceof OutsideSchema;
    if (!isModelError || instance.scenario.symmetric !== true || hasSymmetricStart(instance))
      throw error;
    return retryWithout("symmetric", `in a state with permuted nodes: ${error.message}`);
  }
};

const checkInstance = async (
  instance: Instance,
  properties: readonly CheckedProperty[],
  options: CheckOptions,
): Promise<Partial<CheckReport>> => {
  if (hasTooFewLoyal(instance))
    return {
      ...unexplored(instance, properties),
      verdict: "vacuous",
      vacuity: [TOO_FEW_LOYAL],
    };
  const limits = limitsOf(options, host);
  const plan = planOf(instance, options.method);
  const { strategies = 0 } = hasCountedStrategies(instance) ? (plan.adversary ?? {}) : {};
  if (plan.method === "composition") {
    const composition = await compose(instance, properties, limits, host, options);
    const memoryLimit = memoryLimitOf(limits, composition.stopped);
    return { ...plan, ...composedReportOf(instance, composition), memoryLimit };
  }
  if ((strategies ?? Infinity) > (options.maxStrategies ?? Infinity))
    return { ...plan, ...unexplored(instance, properties), stopped: "strategies" };
  const searchWithout = searches(instance, properties, limits, options);
  const search = await searchWithout([]);
  // Read coverage first: later phases reuse the memo tables and would inflate their counters.
  const covered = coveredBy(instance, properties, search);
  const liveness = await checkLivenessProperties(properties, search, searchWithout, options);
  const unverified = await verifyReductions(search, properties, liveness, options);
  warnOfTrivialGoals(liveness);
  if (search.found.size <= MAX_DRAWN) options.onGraph?.(graphOf(search));
  // Build the report first: `findCounterexamples` may deepen the search and change its counts.
  const result = reportOf(properties, search, covered, liveness);
  const count = options.counterexamples ?? 1;
  const plain = hasComparablePaths(search, options) ? search : await searchWithout(["symmetric"]);
  // The search without symmetry reduction may exhaust its budget before it finds the violation.
  const traceSearch = plain.monitor.hasSeenEnough ? plain : search;
  const violation =
    (await findCounterexamples(instance, properties, traceSearch, { count, watching: options })) ??
    findLivenessViolation(properties, liveness);
  const memoryLimit = memoryLimitOf(limits, result.stopped);
  const isPassing = result.verdict === "holds-within-bounds" && violation === null;
  const samples = isPassing ? samplesOf(properties, search, options.samples ?? 0) : [];
  const caveats = caveatsOf(search, properties, {
    liveness,
    unverified,
    holdsAny: result.properties.some(({ status }) => status === "holds"),
    violated: violation?.property,
  });
  const report = {
    ...result,
    ...caveats,
    samples,
    ...(violation === null ? {} : violationOf(violation)),
  };
  return {
    ...plan,
    ...(isPartial(options) ? withoutVacuity(report, liveness) : report),
    memoryLimit,
  };
};

/**
 * Whether counterexamples should be extracted from this search. A symmetry-reduced search yields
 * the minimal counterexample, but cannot list others, count lies, or continue a trace (`from`). If
 * one of these is needed and the search is small, it is repeated without symmetry.
 */
const hasComparablePaths = (
  { monitor, generated, tables: { instance, symmetry } }: CheckingSearch,
  { counterexamples = 1, from }: CheckOptions,
): boolean =>
  symmetry === null ||
  !monitor.hasSeenEnough ||
  (counterexamples === 1 && from === undefined && !hasCountedLies(instance)) ||
  generated * symmetry.permutations.length > MAX_COMPARED;

/** Whether the check covers only part of the scenario: it seeks a witness or continues a trace. */
const isPartial = ({ seek, from }: CheckOptions): boolean =>
  seek !== undefined || from !== undefined;

/**
 * Suppresses vacuity for a partial check, where unmet witnesses and unfired rules are expected. An
 * undecided liveness property still makes the verdict vacuous.
 */
const withoutVacuity = (
  report: ReturnType<typeof reportOf>,
  liveness: readonly LivenessOutcome[],
) => {
  const vacuity = vacuousLiveness(liveness.filter(({ result }) => result?.status === "undecided"));
  const isExcused = report.verdict === "vacuous" && vacuity.length === 0;
  return {
    ...report,
    vacuity,
    verdict: isExcused ? ("holds-within-bounds" as const) : report.verdict,
  };
};

/** Report fields for a check that stops before the search starts. */
const unexplored = (
  instance: Instance,
  properties: readonly CheckedProperty[],
): Partial<CheckReport> => ({
  verdict: "budget-exceeded",
  properties: properties.map(({ name, definition }) => ({
    name,
    kind: definition.kind,
    status: "unknown",
    depth: null,
  })),
  rules: unfiredRules(instance),
});

/** Default report fields, which are also those reported for an invalid model. */
const blank = {
  parameters: {},
  method: "search",
  adversary: null,
  verdict: "invalid-model",
  property: null,
  properties: [],
  states: 0,
  initial: 0,
  generated: 0,
  cut: 0,
  depth: 0,
  seconds: 0,
  ...UNSTOPPED,
  rules: [],
  misread: [],
  warnings: [],
  vacuity: [],
  coverage: null,
  counterexample: null,
  notLeast: null,
  others: [],
  samples: [],
  problem: null,
} satisfies Partial<CheckReport>;

const hasOverrides = (parameters: object | undefined): boolean =>
  parameters !== undefined && Object.keys(parameters).length > 0;

export const problemOf = (
  { rules, bugs }: Model,
  bug: string | undefined,
  { message, rule, event, field }: InvalidModel,
) => {
  const [role = "", tag = ""] = rule.split(".");
  const found = bugs[bug ?? ""]?.rules?.[role]?.[tag] ?? rules[role]?.[tag];
  const source = found === undefined ? null : (locateRules([found])[0] ?? null);
  return { message, rule, event, field, source };
};
