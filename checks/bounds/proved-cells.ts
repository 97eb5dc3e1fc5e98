/**
 * Decides the *cells* of a parameter sweep (its combinations of parameter values) with the solver,
 * for sizes that are too large to search. One proof covers all cells that satisfy the model's
 * declared resilience condition, such as n > 3t. Every other cell is proved or refuted at its own
 * size.
 */
import type { Model } from "../../models/language/protocol.ts";
import type { Confirmation } from "../analyses/check/evidence/ledger.ts";
import { decideVerdict, vacuityReasonsOf } from "../analyses/check/evidence/verdict.ts";
import { isUsageError } from "../base/errors.ts";
import { host } from "../base/host/host.ts";
import { sizeParametersOf } from "../model/instance/thresholds.ts";
import { sameJson, toJsonRecord } from "../model/schema/to-json.ts";
import { blindPropertiesUnder } from "../proofs/prove/blind-properties.ts";
import { type PremiseStatus, decidePremise } from "../proofs/prove/premises.ts";
import { ledgerOfProof } from "../proofs/prove/verdict.ts";
import { withAssumptions } from "../results/assumptions.ts";
import type { Cell } from "../results/bounds-report.ts";
import type { FaultSize, ProveOptions, PropertyProof } from "../results/prove-report.ts";
import type { CheckReport } from "../results/report.ts";
import { warningFields } from "../results/warnings.ts";
import { FALSE, type Formula } from "../proofs/solver/formula.ts";
import { checkReportOf, reportAt } from "../proofs/prove/check-report.ts";
import { openConfigurationAbstraction } from "../proofs/prove/configuration-abstraction.ts";
import { refuteAt } from "../proofs/prove/decide.ts";
import { decideWitnessAt } from "../proofs/prove/witnesses.ts";
import type { PropertyGoal } from "../proofs/prove/abstraction.ts";
import { isSize } from "../proofs/prove/encoding/terms.ts";
import { Family } from "../proofs/prove/family.ts";
import { ProofSession } from "../proofs/prove/proof-session.ts";
import type { Prover } from "../proofs/prove/prover.ts";
import { MAX_SEARCHED_NODES } from "../proofs/prove/size-checker.ts";
import { faultSizeText } from "../proofs/prove/sizes.ts";

/** The result for one combination of parameters in a sweep, as a report of `check`. */
export interface ProvedCell {
  readonly report: CheckReport;
  /**
   * Results for the sweep's table that `report` may lack. `length` and `lies` describe a violating
   * run, even one too long to replay as a trace. `sampled` lists the model's functions that the
   * prover could only test at a few sizes.
   */
  readonly fields?: Partial<Pick<Cell, "lies" | "length" | "sampled">>;
}

const MAX_STATES = 1_000;
const STOPPED = "a limit stopped the solver";

/**
 * Prepares the solver for a parameter sweep. Returns a function that decides one combination of
 * parameters, or gives null to leave it to the explicit-state search. If the solver cannot be used
 * for this model, returns the reason as a string instead.
 */
export const createCellProver = async (model: Model, options: ProveOptions) => {
  // One proof serves many combinations of parameters. Its duration is reported as part of the time
  // of the first combination.
  let startTime = host.now();
  const { n, t = "", c = "" } = sizeParametersOf(model);
  const breaks = model.bugs[options.bug ?? ""]?.breaks;
  const { [n]: _, [t]: __, [c]: ___, ...others } = options.parameters ?? {};
  const chosen = { ...options, parameters: others, ...(breaks && { properties: [breaks] }) };
  // A cell stands for all properties at its own parameters, whatever `prove` selects by default.
  const { proof: _proof, ...withoutDefaults } = model;
  const opened = await startSession(withoutDefaults, chosen);
  if (typeof opened === "string") return opened;

  const { session, safe: provedSizes, crossCheck } = opened;
  return async ({ parameters }: Cell): Promise<ProvedCell | null> => {
    const faults = Number(parameters[t] ?? 0);
    const size = session.family.withCrashes(
      {
        n: Number(parameters[n]),
        t: faults,
        f: session.family.faults === "none" ? 0 : faults,
      },
      Number(parameters[c]),
    );
    const isOfFamily =
      Family.satisfies(size, session.family.domain) &&
      sameJson(toJsonRecord(session.family.parametersAt(size)), parameters);
    if (!isOfFamily) return null;

    session.restartClock();
    const found = await session.attempt(
      (prover) => decideSize(prover, size, provedSizes, crossCheck),
      () => null,
    );
    const { stopped } = session.report;
    if (found === null && size.n <= MAX_SEARCHED_NODES && stopped === null) return null;

    const skipped = stopped === null ? "the solver found neither a proof nor a run" : STOPPED;
    const { report, fields } = found ?? {
      report: { ...reportAt(session.family, size), verdict: "budget-exceeded", stopped, skipped },
    };
    const isPass = report.verdict === "holds-within-bounds";
    const warnings = isPass && warningFields(await session.findWarningsAt(size));
    const unexercised = session.notesOfAllSizes;
    const notes = isPass && unexercised.length > 0 && { unexercised };
    const seconds = host.now() - startTime;
    startTime += seconds;
    return { report: { ...report, seconds, ...warnings, ...notes }, ...(fields && { fields }) };
  };
};

/**
 * Sets up the prover for a model: extracts the threshold automaton, and tries to prove the
 * properties under the model's declared resilience condition, such as n > 3t. Returns the
 * `ProofSession` and, as `safe`, a formula for the sizes that this proof covers. Returns a string
 * with the reason if the solver cannot be used.
 */
const startSession = async (model: Model, options: ProveOptions) => {
  try {
    const session = new ProofSession(model, options);
    await session.extractAutomaton(openConfigurationAbstraction);
    const { prover, family } = session;
    if (prover === null) return STOPPED;
    const unsupported = [...prover.goals.values()].find((goal) => goal instanceof Error);
    if (unsupported !== undefined) return unsupported.message;

    const declared = family.condition(model.resilience);
    const proveDeclared = async (): Promise<boolean> => {
      if (model.resilience === undefined) return false;
      do {
        if (
          (await prover.findCandidateSize(prover.violationGoals, declared, model.resilience)) ===
          null
        )
          return true;
      } while (prover.refine());
      return false;
    };
    const provedSizes = (await session.attempt(proveDeclared, () => false)) ? declared : FALSE;
    const crossCheck = await session.crossCheck(declared);
    return crossCheck ? { session, safe: provedSizes, crossCheck } : STOPPED;
  } catch (error) {
    if (isUsageError(error)) return error.message;
    throw error;
  }
};

/**
 * Decides all properties and witnesses for fixed numbers of nodes and faults. Returns null if the
 * result stays unknown.
 * @param provedSizes the sizes at which the properties are already proved to hold.
 */
const decideSize = async (
  prover: Prover,
  size: FaultSize,
  provedSizes: Formula,
  crossCheck: Confirmation,
): Promise<ProvedCell | null> => {
  const { family, witnesses } = prover;
  const isPossible = async (goals: readonly PropertyGoal[]): Promise<boolean> =>
    (await prover.findCandidateSize(goals, isSize(size), faultSizeText(size))) !== null;
  if (!Family.satisfies(size, provedSizes)) {
    // Try a short search first, since its counterexample is minimal.
    const searched = await prover.checker.search(size, { maxStates: MAX_STATES });
    if (searched?.verdict === "violated") return { report: searched };

    // First try a property that was violated at another system size. The prover has kept that
    // violating run, so it can quickly find a similar run at this size.
    const violatedBefore = prover.violationGoals.find((goal) => prover.hasRunTo(goal));
    for (const goal of new Set([
      ...(violatedBefore ? [violatedBefore] : []),
      ...prover.violationGoals,
    ])) {
      const decide = async (isLikely: boolean) =>
        isLikely || (await isPossible([goal])) ? refuteAt(prover, goal, size) : "holds";
      let found = await decide(goal === violatedBefore);
      if (found === "unknown" && goal === violatedBefore) found = await decide(false);
      while (found === "unknown" && prover.refine()) found = await decide(false);
      if (found === "unknown") return null;
      if (typeof found === "object")
        return {
          report: checkReportOf(family, found),
          ...(found.notReplayed === undefined && {
            fields: {
              lies: family.faults === "byzantine" ? found.lies : null,
              length: found.length,
            },
          }),
        };
    }
  }

  const results: Pick<PropertyProof, "name" | "status">[] = [];
  const premises = new Map<string, PremiseStatus>();
  for (const goal of prover.violationGoals) {
    results.push({ name: goal.name, status: "proved" });
    premises.set(goal.name, await decidePremise(prover, goal, isSize(size), faultSizeText(size)));
  }
  for (const goal of witnesses)
    results.push({ name: goal.name, status: await decideWitnessAt(prover, goal, size, false) });

  const names = results.map(({ name }) => name);
  const blind = blindPropertiesUnder(family, names, isSize(size));
  const ledger = ledgerOfProof(family, results, { crossCheck, premises, blind });
  const verdict = decideVerdict(ledger);
  if (verdict === "budget-exceeded") return null;

  const { sampled, assumed } = prover;
  const report = { ...reportAt(family, size), verdict, vacuity: vacuityReasonsOf(ledger) };
  return {
    report: withAssumptions(report, assumed),
    ...(sampled.length > 0 && { fields: { sampled } }),
  };
};
