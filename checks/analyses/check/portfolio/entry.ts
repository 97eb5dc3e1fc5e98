/**
 * The only module through which `check` reaches lemmas and simulation. It loads them on demand, so
 * that a short check starts no slower. The browser bundle replaces it with `browser.ts`.
 */
import type { Model } from "../../../../models/language/protocol.ts";
import type { CheckReport } from "../../../results/report.ts";
import type { LemmaRequest, SimulationRequest } from "../method-request.ts";
import type { InternalCheckOptions } from "../options.ts";
import type { InstanceResult } from "../result.ts";
import type { CheckTask } from "../task.ts";
import { type CheckByOneMethod, TimedSearch, type PortfolioPolicy } from "./timed-search.ts";

/** Runs a check. If its options allow that, simulation and lemmas join the search. */
export const checkByPortfolio = async (
  options: InternalCheckOptions,
  check: CheckByOneMethod,
): Promise<CheckReport> => {
  const { fastest = false, shortTurn = false, method, request, implicitMethods } = options;
  if (!(fastest || shortTurn) || (method ?? request) !== undefined || implicitMethods === false)
    return check(options);

  const search = new TimedSearch(options, check);
  let policy: PortfolioPolicy | undefined;

  try {
    const searched = await search.run(async () => {
      policy ??= await loadPolicy(search);
      await policy.takeTurn();
    });
    // The verdict of a race must not depend on whether `maxStates` was reached within the head start.
    const needsRivals = fastest && search.hasStarted && searched.stopped === "states";
    if (policy === undefined && !needsRivals) return searched;

    policy ??= await loadPolicy(search);
    const report = await policy.conclude(searched);
    return { ...report, seconds: search.task.deadline.elapsedSeconds };
  } finally {
    policy?.stop();
  }
};

const loadPolicy = async (search: TimedSearch): Promise<PortfolioPolicy> => {
  const { fastest = false, loadServices } = search.options;
  const services = (await loadServices?.()) ?? {};
  return fastest
    ? new (await import("./race.ts")).MethodRace(search, services)
    : new (await import("./short-turn.ts")).ShortTurn(search, services);
};

export const checkByLemmas = async (
  task: CheckTask,
  request?: LemmaRequest,
): Promise<InstanceResult> =>
  (await import("../lemmas/lemma-check.ts")).decideByLemmas(task, request);

export const checkBySimulation = async (
  task: CheckTask,
  request: SimulationRequest,
): Promise<InstanceResult> =>
  (await import("./simulation-check.ts")).refuteBySimulation(task, request);

export const checkBySample = async (
  model: Model,
  options: InternalCheckOptions,
): Promise<CheckReport> => (await import("../sample.ts")).sampleScenario(model, options);
