/**
 * Looks for the harm of an edit. The first violation may concern only an auxiliary property, such as
 * "a server votes once", and the chosen scenario may be too small for any. So the search goes on to
 * the model's main properties, and to its other small scenarios. Last, it simulates the large
 * scenarios that the model's declared bugs need.
 */
import type { Model, Scenario } from "../../../models/language/protocol.ts";
import { UsageError } from "../../base/errors.ts";
import { declaredName } from "../../model/instance/for-each.ts";
import { chosenScenario } from "../../model/validation/named.ts";
import type { CheckOptions } from "../../results/check-options.ts";
import type { CheckReport } from "../../results/report.ts";
import type { InternalCheckOptions } from "../check/options.ts";
import { checkDroppingHints, type HintedCheck } from "./edit-hints.ts";

/** A further scenario is searched if it pins at most this many states, or none. */
const MAX_PINNED_STATES = 60_000;
/** The most states of all further searches together. */
const MAX_TOTAL_STATES = 150_000;
/** The simulation of one large scenario takes about a second. */
const SIMULATION = { method: "simulation", maxWork: 300, isAlone: true } as const;

/** The states after which a search gives way to the next. An edit often makes a scenario larger. */
const shareOf = (scenario: Scenario | undefined): number => {
  const pinned = pinnedStatesOf(scenario);
  return Math.max(20_000, 2 * pinned, Math.min(10 * pinned, 100_000));
};

const pinnedStatesOf = (scenario: Scenario | undefined): number =>
  scenario?.expect?.verdict === "violated" ? 0 : (scenario?.expect?.states ?? MAX_PINNED_STATES);

export interface Harm {
  /** The check with the worst result; the first among equals. */
  readonly worst: HintedCheck;
  /** The reports of all other searches, in their order. Some may have stopped at a limit. */
  readonly others: readonly CheckReport[];
}

/** @param options `maxStates` limits the search of the chosen scenario. */
export const findHarm = async (model: Model, options: CheckOptions): Promise<Harm> => {
  const unchanged = { model, dropped: [] };
  if (options.bug !== undefined)
    return { worst: await checkDroppingHints(unchanged, options), others: [] };

  const share = shareOf(model.scenarios[chosenScenario(model, options)]);
  const maxStates = Math.min(share, options.maxStates ?? Infinity);
  const first = await checkDroppingHints(unchanged, { ...options, maxStates });
  if (first.report.problem !== null || isIntended(model, first.report))
    return { worst: first, others: [] };

  const harm = await searchFurther(first, options);
  // Only if no other search shows any harm is the chosen scenario searched to its end.
  const { verdict, stopped } = harm.worst.report;
  return verdict === "budget-exceeded" && stopped === "states"
    ? { worst: await checkDroppingHints(first, options), others: [] }
    : harm;
};

const searchFurther = async (first: HintedCheck, options: CheckOptions): Promise<Harm> => {
  const { model, report: start } = first;
  const main = mainProperties(model);
  const isMain = (report: CheckReport): boolean => violatesMain(model, report);
  const severityOf = (report: CheckReport): number =>
    SEVERITIES[report.verdict] + Number(isMain(report));

  let [worst, latest, statesLeft] = [first, first, MAX_TOTAL_STATES];
  const reports = [start];
  const search = async (scenario: string, only: InternalCheckOptions) => {
    if (isMain(worst.report)) return;
    const further = { ...options, ...only, scenario, probeProperties: false };
    try {
      latest = await checkDroppingHints(latest, further);
    } catch (error) {
      // A scenario that the user has not chosen may be half written.
      if (error instanceof UsageError) return;
      throw error;
    }
    reports.push(latest.report);
    statesLeft -= latest.report.states;
    const { problem } = latest.report;
    const counts = only.properties === undefined || isMain(latest.report) || problem !== null;
    if (counts && severityOf(latest.report) > severityOf(worst.report)) worst = latest;
  };
  // Invariants alone allow more reductions, so they may be decided where all properties were not.
  const seeksMain = (): boolean =>
    main.length > 0 && ["violated", "budget-exceeded"].includes(worst.report.verdict);

  for (const scenario of new Set([start.scenario, ...smallScenarios(model)])) {
    if (statesLeft <= 0) break;
    const maxStates = Math.min(shareOf(model.scenarios[scenario]), statesLeft);
    if (scenario !== start.scenario && !seeksMain()) await search(scenario, { maxStates });
    if (seeksMain()) await search(scenario, { maxStates, properties: main });
  }

  const isDecided = (scenario: string): boolean =>
    reports.some(
      (report) => report.scenario === scenario && report.verdict === "holds-within-bounds",
    );
  if (main.length > 0 && worst.report.verdict !== "vacuous")
    for (const scenario of scenariosOfBugs(model).filter((name) => !isDecided(name)))
      await search(scenario, { request: SIMULATION, properties: main });
  return {
    // A pass rests on all its searches, so it names every hint that one of them has dropped.
    worst: worst.report.verdict === "violated" ? worst : { ...worst, dropped: latest.dropped },
    others: reports.filter((report) => report !== worst.report),
  };
};

/** An unfinished search is no worse than a pass, since the ending names it as not covered. */
const SEVERITIES: Readonly<Record<CheckReport["verdict"], number>> = {
  "holds-within-bounds": 0,
  "nothing-found": 0,
  "budget-exceeded": 0,
  vacuous: 1,
  "invalid-model": 2,
  violated: 3,
};

/** Whether the scenario exists to show this violation, so that the user's edit is not to blame. */
export const isIntended = (model: Model, { scenario, bug, property }: CheckReport): boolean => {
  const expected = model.scenarios[scenario]?.expect;
  return bug === null && expected?.verdict === "violated" && expected.property === property;
};

/** In a model without main properties, any violation counts. */
export const violatesMain = (model: Model, { property }: CheckReport): boolean => {
  const main = mainProperties(model);
  return property !== null && (main.length === 0 || main.includes(declaredName(model, property)));
};

/** Lists the invariants that the model's declared bugs break. */
export const mainProperties = (model: Model): readonly string[] => {
  const broken = Object.values(model.bugs).map(({ breaks }) => declaredName(model, breaks));
  return [...new Set(broken)].filter((name) => model.properties[name]?.kind === "always");
};

/** Lists the passing scenarios that are known to show some mistake. */
export const scenariosOfBugs = ({ bugs, scenarios }: Model): readonly string[] =>
  Object.entries(scenarios)
    .filter(([name]) => Object.values(bugs).some((bug) => bug.in === name))
    .filter(([, { expect }]) => expect?.verdict !== "violated")
    .map(([name]) => name);

/** Lists the scenarios that are meant to pass and quick to search, the smallest first. */
const smallScenarios = ({ scenarios }: Model): readonly string[] =>
  Object.entries(scenarios)
    .filter(([, scenario]) => sizeOf(scenario) <= MAX_PINNED_STATES)
    .toSorted(([, a], [, b]) => sizeOf(a) - sizeOf(b))
    .map(([name]) => name);

const sizeOf = (scenario: Scenario): number => {
  const { expect, method, nightly, reduce } = scenario;
  const isSlow = nightly || reduce || method !== undefined;
  return isSlow || expect?.verdict === "violated" ? Infinity : pinnedStatesOf(scenario);
};
