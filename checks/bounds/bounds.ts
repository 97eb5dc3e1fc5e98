/**
 * `bounds`: checks a model over a grid of parameter values, by default nodes by traitors, to show
 * where its properties start to fail. Each combination of values is a *cell*. Large cells of a
 * threshold protocol are decided by the solver if possible, and all others by `check`.
 */
import type { Model } from "../../models/language/protocol.ts";
import { InvalidModel } from "../base/errors.ts";
import { picked } from "../base/values.ts";
import { parametersFromJson } from "../model/instance/parameters.ts";
import type { BoundsReport, Cell } from "../results/bounds-report.ts";
import type { LimitOptions, CheckOptions, Progress } from "../results/check-options.ts";
import type { CheckReport, UnboundedChannel } from "../results/report.ts";
import type { ScenesOptions, ScenesReport } from "../results/scenes-report.ts";
import { fastestMethod, MAX_SEARCHED_STRATEGIES } from "../analyses/check/method.ts";
import { unsampled } from "../analyses/check/scenario-method.ts";
import { scenes } from "../analyses/scenes/scenes.ts";
import { type CheckRunner, runSequentially, type SuiteCheck } from "../analyses/suite/runner.ts";
import { cellOf, planGrid, type CellPlan } from "./cells.ts";
import { caveatsOfGrid } from "./grid-caveats.ts";
import type { ProvedCell } from "./proved-cells.ts";
import type { GridOptions } from "./ranges.ts";

/**
 * The options of `bounds`: the parameter values whose combinations it checks. Search limits apply
 * to each combination separately.
 * @category Fault tolerance and proofs
 */
export interface BoundsOptions
  extends GridOptions, LimitOptions, Pick<CheckOptions, "signal" | "fastest" | "strict"> {
  /** If true, the solver is not used for any combination, even if `z3-solver` is installed. */
  readonly searchOnly?: boolean;
  /** Called with a progress message whenever the prover starts a new step. */
  readonly onStage?: (stage: string) => void;
  /**
   * Called after each parameter combination is checked, with its full report, including any
   * counterexample.
   */
  readonly onReport?: (report: CheckReport, cell: CellSize) => void;
  /** Called periodically with the statistics of the running check. */
  readonly onProgress?: (progress: Progress, cell: CellSize) => void;
  /** Called if ever more messages in flight keep a check from ending. */
  readonly onPile?: (pile: UnboundedChannel, cell: CellSize) => void;
}

/**
 * One combination of parameters that `bounds` checks: the numbers of nodes and of traitors, and any
 * other numeric parameters by name.
 * @category Fault tolerance and proofs
 */
export type CellSize = Pick<Cell, "nodes" | "traitors"> & Readonly<Record<string, number>>;

/**
 * Checks a model's first scenario (or a bug's scenario) for every combination of node and traitor
 * counts in the given ranges, or of the values of other parameters.
 *
 * @throws UsageError if the model lacks these parameters or does not allow a range.
 * @throws InvalidModel if a check finds the model invalid.
 * @example
 * ```ts
 * import { bounds } from "strategos";
 * import generals from "strategos/models/oral-messages";
 *
 * // How many generals does it take to tolerate one traitor?
 * const { cells } = await bounds(generals, { nodes: "3..4", traitors: 1 });
 * ```
 * @category Fault tolerance and proofs
 */
export const bounds = (model: Model, options: BoundsOptions = {}): Promise<BoundsReport> =>
  boundsWith(runSequentially, model, options);

/**
 * Sizes of up to this many nodes are always decided by explicit-state search, which is then faster
 * than loading the solver.
 */
const MAX_SEARCHED_FIRST = 4;

/** Like `bounds`, but runs the checks with the given runner, such as a process pool. */
export const boundsWith = async (
  runner: CheckRunner,
  model: Model,
  options: BoundsOptions,
): Promise<BoundsReport> => {
  const { axes, isNodesByTraitors, cells: plans } = planGrid(model, options);
  const { nodes: _, traitors: __, axes: ___, signal, ...others } = options;
  const { onReport, onProgress, onPile, onStage, searchOnly, strict: _strict, ...limits } = others;

  const results = new Map<CellPlan, Cell>();
  const reports = new Map<CellPlan, CheckReport>();
  let whyNoProof: string | undefined;
  const record = (plan: CellPlan, { report, fields }: ProvedCell): void => {
    onReport?.(report, sizeOf(plan, axes));
    if (report.verdict === "invalid-model") throw invalidModelError(report);
    reports.set(plan, report);
    const why =
      report.verdict === "budget-exceeded"
        ? (reasonOf(report) ?? whyNoProof ?? report.skipped)
        : undefined;
    // A sample would leave its cell unknown.
    const verdict = report.verdict === "nothing-found" ? "budget-exceeded" : report.verdict;
    const cell = cellOf(plan.blank, report, verdict);
    results.set(plan, { ...cell, ...fields, ...(why !== undefined && { reason: why }) });
  };

  const large = plans.filter(({ isEmpty, blank }) => !isEmpty && blank.nodes > MAX_SEARCHED_FIRST);
  if (large.length > 0 && searchOnly !== true && model.thresholds !== undefined) {
    const { createCellProver } = await import("./proved-cells.ts");
    const proveCell = await createCellProver(model, {
      ...picked(options, "bug", "parameters", "timeout", "signal"),
      ...(onStage && { onStage }),
    });
    if (typeof proveCell === "string") whyNoProof = `no proof, since ${proveCell}`;
    else
      for (const plan of large) {
        const found = signal?.aborted ? null : await proveCell(plan.blank);
        if (found) record(plan, found);
      }
  }

  const searched = plans.filter((plan) => !plan.isEmpty && !results.has(plan));
  const timeout = defaultTimeout(model, options);
  const checks = searched.map((plan): SuiteCheck => ({
    model,
    options: {
      ...limits,
      ...(timeout !== null && { timeout }),
      maxStrategies: MAX_SEARCHED_STRATEGIES,
      parameters: plan.replaced,
      ...unsampled(model, limits),
      ...fastestMethod(model, { ...limits, parameters: plan.replaced }),
      ...(onProgress && { onProgress: (progress) => onProgress(progress, sizeOf(plan, axes)) }),
      ...(onPile && { onPile: (pile) => onPile(pile, sizeOf(plan, axes)) }),
    },
  }));

  for await (const [index, report] of checkCells(runner, checks, signal))
    record(searched[index]!, { report });

  // Parameter combinations that an interrupt left unchecked are reported as `budget-exceeded`.
  const cells = plans.map((plan): Cell => {
    if (plan.isEmpty) return plan.blank;
    return results.get(plan) ?? { ...plan.blank, verdict: "budget-exceeded", interrupted: true };
  });
  const varied = isNodesByTraitors ? {} : { axes };
  const refusals = caveatsOfGrid(model, options, cells, [...reports.values()]);
  return { version: 1, model: model.name, bug: options.bug ?? null, ...varied, cells, ...refusals };
};

/**
 * Yields the index of each check with its report. Composition is chosen only for its speed, so if it
 * leaves a property open, the default method gets the rest of that check's time.
 */
async function* checkCells(
  runner: CheckRunner,
  checks: readonly SuiteCheck[],
  signal: BoundsOptions["signal"],
): AsyncGenerator<readonly [index: number, report: CheckReport]> {
  const retries = new Map<number, SuiteCheck>();
  let index = 0;
  for await (const { report } of runner(checks, signal)) {
    const retry = retryAfterComposition(checks[index]!, report);
    if (retry === null) yield [index, report];
    else retries.set(index, retry);
    index++;
  }
  if (retries.size === 0 || index < checks.length) return;

  const indices = [...retries.keys()];
  for await (const { report } of runner([...retries.values()], signal))
    yield [indices.shift()!, report];
}

const retryAfterComposition = (
  { model, options: { method, ...others } }: SuiteCheck,
  { verdict, stopped, seconds }: CheckReport,
): SuiteCheck | null => {
  if (method !== "composition" || verdict !== "budget-exceeded" || stopped !== null) return null;

  const options = { ...others, ...unsampled(model, others) };
  if (options.timeout === undefined) return { model, options };

  const timeout = options.timeout - seconds;
  return timeout > 0 ? { model, options: { ...options, timeout } } : null;
};

const reasonOf = ({ properties }: CheckReport): string | undefined =>
  properties.find(({ reason }) => reason !== undefined)?.reason;

const sizeOf = ({ blank }: CellPlan, axes: readonly string[]): CellSize => {
  const { nodes, traitors, parameters } = blank;
  const others = axes.flatMap((name) => {
    const value = parameters[name];
    return typeof value === "number" ? [[name, value] as const] : [];
  });
  return { ...Object.fromEntries(others), nodes, traitors };
};

const invalidModelError = ({ problem, verdict }: CheckReport): InvalidModel => {
  const { message = verdict, rule = "", event = null, field = null } = problem ?? {};
  return new InvalidModel(message, {
    rule,
    ...(event !== null && { event: () => event }),
    ...(field !== null && { field }),
  });
};

/** Default timeout, in seconds, for a parameter combination whose state space may be too large. */
const CELL_TIMEOUT_S = 10;

/**
 * Returns the default timeout, in seconds, for each check of a parameter sweep; null if the user
 * gave a timeout or none is needed. One is needed if an injected bug changes the rules of a
 * recursive protocol without updating its `recursion` declaration. The fast compositional check
 * then cannot be used, and a full state search may take very long.
 */
export const defaultTimeout = (
  model: Model,
  { bug = "", timeout }: Pick<BoundsOptions, "bug" | "timeout">,
): number | null => {
  const { rules, recursion } = model.bugs[bug] ?? {};
  const losesComposition =
    model.recursion !== undefined && rules !== undefined && recursion === undefined;
  return losesComposition && timeout === undefined ? CELL_TIMEOUT_S : null;
};

/**
 * Traitor strategies are listed only up to this number. Listing them repeats the search, and the
 * cap keeps that extra time negligible.
 */
const MAX_STRATEGIES = 200;
/**
 * Limits the listing of traitor strategies if their number is not known in advance, as with signed
 * messages. They are then listed only if the check has visited at most this many states.
 */
const MAX_STATES = 1_000;

/**
 * Lists the traitors' distinct strategies for each combination of a parameter sweep. An entry is
 * null unless its combination is small, has traitors, and satisfies all properties.
 * @param options search limits, applied to each combination separately.
 */
export const listStrategiesInCells = async (
  model: Model,
  { cells, bug }: BoundsReport,
  options: ScenesOptions,
): Promise<readonly (ScenesReport | null)[]> => {
  const reports: (ScenesReport | null)[] = [];
  const hasVotes = model.vocabulary.synchronous && model.scenes?.vote !== undefined;
  for (const { verdict, traitors, parameters, method, states, strategies } of cells) {
    const isSmall = strategies !== null || (method === "search" && states <= MAX_STATES);
    const hasCases = verdict === "holds-within-bounds" && traitors > 0 && isSmall;
    const small = { ...options, maxStrategies: MAX_STRATEGIES };
    const report =
      hasVotes && bug === null && hasCases
        ? await scenes(model, { ...small, parameters: parametersFromJson(model, parameters) })
        : null;
    reports.push(report?.cases ? report : null);
  }
  return reports;
};
