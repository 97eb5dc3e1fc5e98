/**
 * Checks a model in which the size of a certificate has turned out to be ambiguous
 * (`model/byzantine/certificate-size.ts`). The check starts again with a member for each signer. Its
 * result stands only if a check with a member for each distinct vote agrees.
 */
import { CannotHappen } from "../../base/errors.ts";
import { picked } from "../../base/values.ts";
import { AmbiguousSize } from "../../model/byzantine/certificate-size.ts";
import { withImpliedSize } from "../../model/instance.ts";
import { isModelError } from "../../model/stuck.ts";
import { warn } from "../../model/warnings.ts";
import { listAssumptions } from "../../results/assumptions.ts";
import type { PropertyReport } from "../../results/report.ts";
import { modelWarning } from "../../results/warnings.ts";
import { assumedBy, assuming, claimsAbsence, isAboutAllRuns } from "./caveats.ts";
import { observersOfRepetition } from "./options.ts";
import type { CheckPlan } from "./plan.ts";
import { type InstanceResult, isCompleteWithoutViolation } from "./result.ts";
import type { CheckContext } from "./task.ts";

export const planWithSigners = (plan: CheckPlan, ambiguity: AmbiguousSize): CheckPlan => {
  const { instance, observers, withRealVersions } = plan;
  warn(instance.parameters, null, modelWarning("inferred-counts"));
  observers.checkpoints?.note("no checkpoints are written unless countsInCertificates is set");
  return {
    ...plan,
    instance: withImpliedSize(instance, "signers"),
    observers: observersOfRepetition(observers),
    withRealVersions: withRealVersions && planWithSigners(withRealVersions, ambiguity),
    reusableTables: undefined,
    ambiguity,
  };
};

/**
 * Returns the result of a plan that counts signers, with what the other meaning assumes. If a limit
 * keeps the other meaning from confirming a claim about all runs, returns that unfinished result.
 * @throws AmbiguousSize if the two meanings give different verdicts.
 */
export const confirmWithDistinctVotes = async (
  plan: CheckPlan,
  signers: InstanceResult,
  context: CheckContext,
): Promise<InstanceResult> => {
  const { ambiguity } = plan;
  if (ambiguity === undefined || !(isDecided(signers) || claimsAbsence(signers))) return signers;
  const conflict = (withSigners: string, withDistinct: string): AmbiguousSize =>
    new AmbiguousSize({ rule: ambiguity.rule }, { signers: withSigners, distinct: withDistinct });

  const distinct = await checkWithDistinctVotes(plan, context).catch((error: unknown) => {
    if (error instanceof CannotHappen)
      throw conflict(verdictText(signers), "the given trace cannot happen");
    if (!isModelError(error)) throw error;
    throw conflict(verdictText(signers), `${error.rule} is invalid`);
  });

  const changes = signers.properties.flatMap((before) => {
    const after = distinct.properties.find(({ name }) => name === before.name)!;
    return isSettled(before) && after.status !== before.status ? [{ before, after }] : [];
  });
  const isConfirmed = !changes.some(({ before }) => isAboutAllRuns(before));
  const contradicted = changes.find(({ after }) => isSettled(after));
  if (contradicted !== undefined)
    throw conflict(statusText(contradicted.before), statusText(contradicted.after));

  const verdictsDiffer = isDecided(signers) && signers.verdict !== distinct.verdict;
  if (isDecided(distinct) && (verdictsDiffer || !isConfirmed))
    throw conflict(verdictText(signers), verdictText(distinct));

  const isUnfinished = !isConfirmed || (verdictsDiffer && signers.verdict !== "violated");
  const result = isUnfinished
    ? distinct
    : listAssumptions(assumedBy(distinct), assumedBy(signers)).reduce(assuming, signers);
  return { ...result, ambiguousSize: true, seconds: context.deadline.elapsedSeconds };
};

/**
 * Runs an attempt at a plan, and blames an error on the size of certificates if only signers cause it.
 * @throws AmbiguousSize in that case, and otherwise the attempt's own error.
 */
export const blamingSigners = <Attempt>(
  attempt: (plan: CheckPlan, context: CheckContext) => Promise<Attempt>,
  plan: CheckPlan,
  context: CheckContext,
): Promise<Attempt> =>
  attempt(plan, context).catch(async (error: unknown) => {
    if (plan.ambiguity === undefined || !isModelError(error)) throw error;

    const distinct = await checkWithDistinctVotes(plan, context).catch(() => null);
    // The report shows a run of the latest search, so fail with signers once more.
    if (distinct === null || !isDecided(distinct)) return attempt(plan, context);

    const outcomes = { signers: `${error.rule} is invalid`, distinct: verdictText(distinct) };
    throw new AmbiguousSize({ rule: plan.ambiguity.rule }, outcomes);
  });

const checkWithDistinctVotes = (
  { instance, options, observers }: CheckPlan,
  context: CheckContext,
): Promise<InstanceResult> =>
  context.checkVariant({
    instance: withImpliedSize(instance, "distinct"),
    options,
    observers: picked(observers, "onProgress"),
  });

const statusText = ({ name, status }: PropertyReport): string => `${name}: ${status}`;

const verdictText = ({ verdict, property }: InstanceResult): string =>
  property === null ? `the verdict is ${verdict}` : `${property}: ${verdict}`;

const isDecided = (result: InstanceResult): boolean =>
  result.verdict === "violated" || isCompleteWithoutViolation(result);

const isSettled = (property: PropertyReport): boolean =>
  isAboutAllRuns(property) || property.status === "violated" || property.status === "met";
