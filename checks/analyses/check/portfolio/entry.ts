/**
 * The only module through which `check` reaches lemmas and simulation. It loads them on demand, so
 * that a short check starts no slower. The browser bundle replaces it with `browser.ts`.
 */
import type { Model } from "../../../../models/language/protocol.ts";
import { Deadline } from "../../../base/deadline.ts";
import type { CheckReport } from "../../../results/report.ts";
import { isAboutLargeDomain } from "../../../semantics/adversary/forgeries.ts";
import { splitEvidence } from "../evidence/evidenced-report.ts";
import type { Standing } from "../evidence/ledger.ts";
import type { LemmaRequest, SimulationRequest } from "../method-request.ts";
import type { InternalCheckOptions } from "../options.ts";
import type { InstanceResult } from "../result.ts";
import type { CheckTask } from "../task.ts";
import { statesBeforeProof } from "./proof-plan.ts";
import { type CheckByOneMethod, TimedSearch, type PortfolioPolicy } from "./timed-search.ts";

const MIN_SECONDS = 0.01;

/** Runs a check. If its options allow that, simulation and lemmas join the search, or come before it. */
export const checkByPortfolio = async (
  model: Model,
  options: InternalCheckOptions,
  check: CheckByOneMethod,
): Promise<CheckReport> => {
  const { fastest = false, shortTurn = false, method, request, implicitMethods } = options;
  if ((method ?? request) !== undefined || implicitMethods === false) return check(options);

  const before = statesBeforeProof(model, options);
  if (before === 0) return proveOrSearch(options, check);
  return fastest || shortTurn || before !== null
    ? searchWithRivals(options, check, before)
    : check(options);
};

/**
 * Gives lemmas all the time that they need, and the search what is left if they have no verdict. If Node
 * has contradicted them, their random runs take the place of that search, which would hide the reason.
 */
const proveOrSearch = async (
  options: InternalCheckOptions,
  check: CheckByOneMethod,
): Promise<CheckReport> => {
  const deadline = new Deadline(options.timeout);
  let isMisread = false;
  const request = {
    method: "lemmas",
    maxWork: Infinity,
    replacesSearch: true,
    isAlone: true,
    onDisagreement: () => (isMisread = true),
  } as const;
  const { report: proof, evidence } = splitEvidence(
    await check({ ...options, request, withEvidence: true }),
  );
  const isStopped = proof.stopped === "time" || proof.stopped === "interrupt";
  if (proof.verdict !== "budget-exceeded" || isStopped || isMisread) return proof;

  const left = options.timeout !== undefined && {
    timeout: Math.max(MIN_SECONDS, deadline.remainingSeconds),
  };
  const earlier = { proof, evidence };
  const searched = await searchWithRivals({ ...options, ...left }, check, null, earlier);
  // Messages that are too many for a search are no mistake, and the reasons of lemmas help more.
  const isOutdone = searched.problem !== null && isAboutLargeDomain(searched.problem);
  return { ...(isOutdone ? proof : searched), seconds: deadline.elapsedSeconds };
};

/** @param before the number of states after which lemmas on symbolic graphs may end the search. */
const searchWithRivals = async (
  options: InternalCheckOptions,
  check: CheckByOneMethod,
  before: number | null,
  earlier?: { readonly proof: CheckReport; readonly evidence: readonly Standing[] },
): Promise<CheckReport> => {
  const { fastest = false, shortTurn = false } = options;
  const search = new TimedSearch(options, check, earlier === undefined ? [] : ["lemmas"]);
  let policy: PortfolioPolicy | undefined;
  let proofTurn: PortfolioPolicy | undefined;

  try {
    let report = await search.run(async () => {
      if (search.states >= (before ?? Infinity))
        await (proofTurn ??= new (await import("./proof-turn.ts")).ProofTurn(search)).takeTurn();
      if ((fastest || shortTurn) && !search.end.signal.aborted)
        await (policy ??= await loadPolicy(search)).takeTurn();
    });
    if (!search.hasStarted) return report;

    // The verdict of a race must not depend on whether `maxStates` was reached within the head start.
    if (fastest && report.stopped === "states") policy ??= await loadPolicy(search);
    const isProved = proofTurn !== undefined && search.end.signal.aborted;
    if (policy !== undefined && !isProved) report = await policy.conclude(report);
    if (proofTurn !== undefined) report = await proofTurn.conclude(report);
    if (earlier !== undefined && report.verdict === "budget-exceeded" && report.problem === null)
      report = (await import("./partial-proof.ts")).withProved(
        report,
        search,
        earlier.proof,
        earlier.evidence,
      );
    return (policy ?? proofTurn) === undefined
      ? report
      : { ...report, seconds: search.task.deadline.elapsedSeconds };
  } finally {
    policy?.stop();
    proofTurn?.stop();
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
