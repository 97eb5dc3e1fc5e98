/**
 * Proves by indistinguishability that no decision rule can achieve Byzantine agreement: a node that
 * has the same view in two runs must decide the same in both. A *scene* summarises a finished run
 * by the commander's order and each loyal node's view. This analysis searches all scenes for a
 * chain that links one order to another, whatever the model's own decision rule is.
 *
 * With three generals, lieutenant A cannot distinguish "a loyal commander orders attack, B lies"
 * from "the commander lies", and B cannot distinguish the latter from "a loyal commander orders
 * retreat, A lies". So in the middle scene A attacks and B retreats.
 */
import type { Model, Scenes } from "../../../models/language/protocol.ts";
import { OutOfMemory, UsageError } from "../../base/errors.ts";
import { host } from "../../base/host/host.ts";
import { CheckingSearch } from "../../engine/search/checking-search.ts";
import { limitPollerOf } from "../../engine/search/graph-passes.ts";
import { limitsOf, memoryLimitOf } from "../../engine/search/limits.ts";
import { instanceOf, type Instance } from "../../model/instance.ts";
import {
  propertiesOf,
  propertyScope,
  type CheckedProperty,
} from "../../model/properties/checked-property.ts";
import { toJsonRecord } from "../../model/schema/to-json.ts";
import { unlessStuck } from "../../model/stuck.ts";
import { assumptionText, caveatsOfAssumptions } from "../../results/assumptions.ts";
import { UNSTOPPED } from "../../results/constants.ts";
import type { ScenesOptions, ScenesReport } from "../../results/scenes-report.ts";
import { refusalsInScenario } from "../../results/model-caveats.ts";
import { hasTooFewLoyal } from "../../semantics/adversary/coalitions.ts";
import { confirmTurns } from "../check/rounds/verify-rounds.ts";
import { confirmFaults } from "../check/caveats.ts";
import { openLedger } from "../check/evidence/ledger.ts";
import { isPropertyObligation } from "../check/evidence/obligations.ts";
import {
  assumptionsOfLedger,
  decideVerdict,
  failedObligations,
  isViolable,
  vacuityReasonsOf,
} from "../check/evidence/verdict.ts";
import { exceedsStrategies, MAX_SEARCHED_STRATEGIES, chooseCheckMethod } from "../check/method.ts";
import { recordSearch } from "../check/search-evidence.ts";
import { casesOf } from "./cases.ts";
import { chainWithFewestLies } from "./chain-report.ts";
import { shortestLayers } from "./chains.ts";
import { SceneTable } from "./scene-table.ts";

/**
 * Tries to prove that no decision rule achieves Byzantine agreement. The proof is a shortest chain
 * of runs, in which adjacent runs look the same to some loyal node and so force the same decision.
 * The commander gives different orders in the first and the last run, which is a contradiction.
 *
 * @throws UsageError for a model without `scenes`, or an invalid parameter value.
 * @throws Stuck if a rule or the set-up outlasts the timeout.
 * @example
 * ```ts
 * import { scenes } from "strategos";
 * import generals from "strategos/models/oral-messages";
 *
 * // Why can three generals not tolerate one traitor?
 * const report = await scenes(generals, { parameters: { nodes: 3, traitors: 1 } });
 * ```
 * @category Fault tolerance and proofs
 */
export const scenes = (model: Model, options: ScenesOptions = {}): Promise<ScenesReport> =>
  unlessStuck(options.timeout, () => findChain(model, options));

const findChain = async (model: Model, options: ScenesOptions): Promise<ScenesReport> => {
  assertScenes(model);
  const { parameters } = options;
  const instance = instanceOf(model, parameters === undefined ? {} : { parameters });
  const table = new SceneTable(instance, model.scenes);

  const notChecked = propertiesOf(instance, undefined, true)
    .filter(isAboutRuns)
    .map(({ name }) => name);
  const baseReport = {
    ...EMPTY_REPORT,
    ...(notChecked.length > 0 && { notChecked }),
    model: model.name,
    parameters: toJsonRecord(instance.parameters),
    givers: table.givers.map(({ id }) => id),
    readers: table.readers.map(({ id }) => id),
  };
  if (hasTooFewLoyal(instance)) return { ...baseReport, outcome: "vacuous", verdict: "vacuous" };

  const plan = chooseCheckMethod(instance, undefined);
  const { adversary } = plan;
  if (exceedsStrategies(instance, plan, options.maxStrategies ?? MAX_SEARCHED_STRATEGIES))
    return { ...baseReport, adversary, stopped: "strategies" };
  return { ...baseReport, adversary, ...(await searchScenes(instance, table, options)) };
};

/**
 * @throws UsageError unless the model is synchronous and declares what nodes observe (`scenes`).
 */
export function assertScenes(model: Model): asserts model is Model & { readonly scenes: Scenes } {
  const { name, vocabulary } = model;
  if (model.scenes === undefined)
    throw new UsageError(
      `${name} has no scenes: it does not define the order and the nodes' views ` +
        "(scenes: { order, views })",
    );
  if (!vocabulary.synchronous)
    throw new UsageError(`${name} has no rounds, and scenes require a synchronous model`);
}

/** Default values for the report of `scenes`, the search for an indistinguishability proof. */
const EMPTY_REPORT = {
  version: 1,
  adversary: null,
  outcome: "budget-exceeded",
  verdict: "budget-exceeded",
  failing: [],
  scenes: 0,
  views: 0,
  chain: null,
  minimal: false,
  cases: null,
  tooManyCases: false,
  states: 0,
  cut: 0,
  seconds: 0,
  ...UNSTOPPED,
} satisfies Partial<ScenesReport>;

/** The search for scenes has no phase that checks liveness. */
const isAboutRuns = (property: CheckedProperty): boolean => propertyScope(property) === "run";

const searchScenes = async (
  instance: Instance,
  table: SceneTable,
  options: ScenesOptions,
): Promise<Partial<ScenesReport>> => {
  const all = propertiesOf(instance, undefined, true);
  const properties = all.filter((property) => !isAboutRuns(property));
  // Keep searching after a property is violated. The impossibility proof looks for runs that a node
  // cannot tell apart, so it needs the final states of all runs.
  const nonStopping = properties.map((property) => ({ ...property, decides: false }));
  const limits = limitsOf(options, host);
  const finalRows: number[] = [];
  const finalStateCollector = { quiescent: (_: unknown, row: number) => void finalRows.push(row) };
  const search = new CheckingSearch(instance, nonStopping, limits, host, [finalStateCollector]);
  await search.run(options);

  const found = await searchChain(search, table, finalRows, options);
  // If all properties are about runs, none was checked, and the verdict on the model stays unknown.
  const isUnchecked = properties.length === 0 && all.length > 0;
  const modelVerdict =
    search.stopped === null && !isUnchecked
      ? verdictOfModel(properties, nonStopping, search)
      : null;
  const { vote } = table.scenes;
  const isRuleCorrect =
    found.outcome === "no-chain" && modelVerdict?.verdict === "holds-within-bounds";
  // If the model achieves Byzantine agreement, show why, with a table of all traitor behaviours (up
  // to renaming nodes). `casesOf` returns null if there are too many.
  const cases =
    isRuleCorrect && vote !== undefined ? casesOf(search, table, vote, finalRows) : undefined;

  return {
    ...found,
    ...modelVerdict,
    cases: cases ?? null,
    tooManyCases: cases === null,
    scenes: table.size,
    views: table.views.length,
    states: search.states,
    cut: search.found.outside.length,
    seconds: search.seconds,
    stopped: search.stopped,
    memoryLimit: memoryLimitOf(limits, search.stopped),
  };
};

const searchChain = async (
  search: CheckingSearch,
  table: SceneTable,
  finalRows: readonly number[],
  options: ScenesOptions,
): Promise<Partial<ScenesReport>> => {
  try {
    const sceneIn = table.readerFor(search.tables);
    for (const row of finalRows) table.add(sceneIn(search.found.columns(row)), row);
    if (search.stopped !== null) return { outcome: "budget-exceeded" };

    const layers = shortestLayers(table);
    if (layers === null) return { outcome: "no-chain" };
    if (table.scenes.viewsAreSummaries === true)
      throw new UsageError(
        `${search.tables.instance.model.name} fails here, but its views are only summaries, too ` +
          "coarse to decide whether another rule would do better; strategos check shows how it fails",
      );

    const chosen = await chainWithFewestLies(search, table, layers, limitPollerOf(search, options));
    return { outcome: "chain", ...chosen };
  } catch (error) {
    if (!(error instanceof OutOfMemory)) throw error;
    search.budget.recordOutOfMemory();
    return { outcome: "budget-exceeded" };
  }
};

/**
 * Returns the verdict that `check` would give on the model's properties, and the names of those
 * that fail. This judges the model as written, whereas an impossibility proof covers every way in
 * which its nodes could decide.
 */
const verdictOfModel = (
  properties: readonly CheckedProperty[],
  searched: readonly CheckedProperty[],
  search: CheckingSearch,
): Pick<ScenesReport, "verdict" | "failing" | "vacuity" | "assumptions" | "refused"> => {
  const { tables } = search;
  const question = { instance: tables.instance, properties, options: {} };
  const ledger = recordSearch(
    openLedger(question),
    { ...question, properties: searched },
    search,
  ).confirm(confirmFaults(tables), ...confirmTurns(tables));

  const verdict = decideVerdict(ledger);
  const failing = failedObligations(ledger).flatMap(({ obligation }) =>
    isPropertyObligation(obligation) && (verdict !== "violated" || isViolable(obligation))
      ? [obligation.name]
      : [],
  );
  const { model, scenarioName } = tables.instance;
  const assumed = assumptionsOfLedger(ledger, null).ofVerdict;
  const assumptions = assumed.map(assumptionText);
  return {
    verdict,
    failing,
    ...(verdict === "vacuous" && { vacuity: vacuityReasonsOf(ledger) }),
    ...(assumptions.length > 0 && { assumptions }),
    ...(verdict === "holds-within-bounds" &&
      refusalsInScenario(model, scenarioName, caveatsOfAssumptions({ assumptions, assumed }))),
  };
};
