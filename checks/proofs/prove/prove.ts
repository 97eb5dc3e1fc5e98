/**
 * `prove`: decides a model's properties for all sizes that satisfy its resilience condition.
 *
 * The idea is counter abstraction. If nodes are interchangeable and only compare numbers of votes
 * with thresholds, each node is a finite *threshold automaton* (Konnov, Veith, Widder 2014). A
 * global state is then the number of nodes in each location of that automaton, and "a run violates
 * the property at some size" can be approximated in linear integer arithmetic, which Z3 decides.
 *
 * For example, let each loyal node vote once, and decide on n - t equal votes. Suppose that x loyal
 * nodes vote for one value, y loyal nodes for another, and f traitors for both. Disagreement then
 * needs x + f >= n - t and y + f >= n - t, where x + y + f <= n. With f <= t and n > 3t, there is
 * no solution.
 *
 *     with many rounds, first look for violations in one         one-round.ts
 *     extract the automaton by running the model's rules         extraction/extract.ts
 *     for each property, repeat:                                 decide.ts
 *       if no abstract state violates it: proved                 encoding/configurations.ts
 *       if a run of the smallest suspect size violates it,       encoding/cohorts.ts
 *         and the model's rules allow that run: violated         concrete-run.ts
 *       make the abstraction more precise, or else: unknown      prover.ts
 *     compare the solver with `check` at small sizes             cross-check.ts
 *     name the rounds and rules that no run reaches              activity/
 *     decide the verdict                                         verdict.ts
 *     extend a pass to any number of rounds                      more-rounds.ts
 *
 * Those are the files of one of two abstractions. The other, in `flows/`, proves the invariants of
 * protocols with rounds, leaders and certificates. `methods.ts` chooses between them.
 *
 * At a small size, the explicit-state search of `check` looks for the violating run first, since it
 * is faster there than the solver. If the abstraction cannot be made more precise, a few suspect
 * sizes may be excluded one by one, each after a complete search by `check` has found no violation.
 *
 * Invariant: "proved" rests on an encoding that admits every run of the model or, for the excluded
 * sizes, on `check`. "Violated" rests on a run that the model's rules have replayed. The report
 * names each exception: a function that was only tested at sample sizes (`sampled`), or a run that
 * was not replayed (`notReplayed`).
 *
 * Start reading at `proveAsWritten`, which runs one proof. `proveWith` repeats the proof with `/`
 * as integer division, if that changes a threshold or the condition. For why one automaton is valid
 * at all sizes, see `extraction/size-independence.ts`.
 */
import type { Model } from "../../../models/language/protocol.ts";
import { check } from "../../analyses/check/check.ts";
import { withoutFalsifiedNotes } from "../../analyses/check/unexercised/falsifying-checks.ts";
import { rewordUsageError, UsageError } from "../../base/errors.ts";
import type { PropertyProof, ProveOptions, ProveReport } from "../../results/prove-report.ts";
import { refusedField } from "../../results/model-caveats.ts";
import { narrowedText, refuseExceeded } from "../solver/domain.ts";
import { and, type Formula, ge } from "../solver/formula.ts";
import { decideReadings, type ReadingResult } from "../solver/readings.ts";
import { type NamedDecision, type PropertyDecision, PROVED, unknownFor } from "./decide.ts";
import type { Family } from "./family.ts";
import { openFlowAbstraction } from "./flows/flow-abstraction.ts";
import { OutsideFragment } from "./fragment.ts";
import { decideByAnyMethod, doubtOf } from "./methods.ts";
import { refuteInOneRound } from "./one-round.ts";
import { ProofSession, withProofDeadline } from "./proof-session.ts";
import type { ProverOptions } from "./prover.ts";
import { bySystemSize } from "./sizes.ts";
import { refuteBugBySearch } from "./refute-bug.ts";
import { extendToStake } from "./stake.ts";
import { decideProofVerdict, NO_REVIEW, type ProofReview, whyUnconfirmed } from "./verdict.ts";

/**
 * Proves or refutes the properties of a model that counts votes against thresholds, for all numbers
 * of nodes and faults, with the solver Z3.
 *
 * @throws UsageError if the package `z3-solver` is not installed, or if the model is invalid or
 * cannot be translated to a threshold automaton.
 * @example
 * ```ts
 * import { prove } from "strategos";
 * import type { Model } from "strategos/model";
 *
 * declare const broadcast: Model;
 *
 * const { verdict } = await prove(broadcast, { assume: "n > 3t" });
 * ```
 * @category Fault tolerance and proofs
 */
export const prove = (model: Model, options: ProveOptions = {}): Promise<ProveReport> =>
  proveWith(model, options);

/** Like `prove`, with callbacks that receive the extracted automaton and each solver query. */
export const proveWith = async (model: Model, given: ProverOptions): Promise<ProveReport> => {
  const options = withProofDeadline(given);
  try {
    const proved = await proveBySolver(model, options);
    const report = await withoutFalsifiedNotes(model, proved, options, check);
    return { ...report, ...refusedField(model, report) };
  } catch (error) {
    const isDeclaredBug = options.bug !== undefined && model.proof !== undefined;
    if (!(error instanceof OutsideFragment) || !isDeclaredBug) throw error;
    return refuteBugBySearch(new ProofSession(model, options), options, error);
  }
};

const proveBySolver = async (model: Model, options: ProverOptions): Promise<ProveReport> => {
  const { session, condition, ambiguity, refutation, result } = await proveAsWritten(
    model,
    options,
  );
  const violation = refutation ? await session.reportViolation(refutation) : null;

  const violationWithFaults =
    refutation?.size.t === 0 &&
    (await findSizeWithFaults(session, refutation.goal.name, condition));
  let report: ProveReport = {
    ...session.report,
    ...result,
    violation,
    ...(violationWithFaults && { violationWithFaults }),
  };

  const hasMoreRounds = report.rounds !== undefined && !session.family.instance.inRounds;
  if (!options.bounded && report.verdict === "proved" && hasMoreRounds) {
    const { extendToAllRounds } = await import("./more-rounds.ts");
    const share = ambiguity === null ? 1 : SHARE_BEFORE_READINGS;
    report = await extendToAllRounds(report, session.prover!, condition, options, share);
  }

  const readings = await decideReadings(ambiguity, readingResultOf(report), (integer) =>
    proveWithIntegerDivision(model, session.optionsFor(integer)),
  );
  return { ...report, ...readings, seconds: session.report.seconds };
};

/** The part of the remaining time that the induction may take, if a proof with integer division follows. */
const SHARE_BEFORE_READINGS = 2 / 3;

type ProofResult = Pick<ProveReport, "condition" | "verdict" | "vacuity" | "properties">;

/** Runs one proof from start to end, with `/` in thresholds and conditions as exact division. */
const proveAsWritten = async (model: Model, options: ProverOptions) => {
  const session = new ProofSession(model, options);
  const condition = parseResilience(session.family, options.assume);
  const early = await refuteInOneRound(session, options, condition);
  if (early !== null) return proveExtracted(early.session, condition, early.decisions);

  const proof = await decideByAnyMethod(
    session,
    condition.formula,
    () => proveExtracted(session, condition),
    ({ result }) => doubtOf(result.properties),
  );
  if (!session.family.countsStake) return proof;

  const properties = await extendToStake(session, proof.result.properties, condition.formula);
  const verdict = decideProofVerdict(session.family, properties, proof.review);
  const result: ProofResult = { ...proof.result, properties, ...verdict };
  return { ...proof, result };
};

/** @param decided the properties' decisions, if one round has settled them. */
const proveExtracted = async (
  session: ProofSession,
  condition: ResilienceCondition,
  decided?: readonly NamedDecision[],
) => {
  const { narrowing, ambiguity } = await inspectCondition(session, condition);

  const decisions = decided ?? (await decideProperties(session, condition));
  const [refutation] = decisions
    .flatMap((decision) => decision.refutation ?? [])
    .toSorted(bySystemSize);
  // The assumed condition, such as `n > 3t`, may include sizes for which the model is not defined.
  // "Proved" would then claim too much, so throw an error. A violation is valid regardless.
  if (refutation === undefined)
    refuseExceeded(`${condition.origin} "${condition.text}"`, narrowing);

  const passed = decisions.filter(({ status }) => status === "proved" || status === "met");
  // Witnesses that are all met make a pass too, which needs the warnings and notes of the review.
  const needsReview =
    passed.some(({ status }) => status === "proved") ||
    (passed.length > 0 && passed.length === decisions.length);
  const review = needsReview
    ? await session.review(
        passed.map(({ name }) => name),
        condition.formula,
        condition.text,
      )
    : NO_REVIEW;
  const properties = decisions.map((decision) => reviewedProofOf(decision, review));
  const result: ProofResult = {
    condition: narrowedText(condition.written ?? null, narrowing),
    ...decideProofVerdict(session.family, properties, review),
    properties,
  };
  return { session, condition, ambiguity, refutation, review, result };
};

/** The condition on the numbers of nodes and faults that a proof assumes, such as `n > 3t`. */
interface ResilienceCondition {
  /** The condition, restricted to the sizes for which the model is defined. */
  readonly formula: Formula;
  /** The condition's source text; undefined if neither the user nor the model gives any. */
  readonly written: string | undefined;
  /** The condition as messages show it: its source text, or "any size". */
  readonly text: string;
  /** Says in error messages whether the condition came from the model or from `--assume`. */
  readonly origin: string;
}

/** Parses the user's assumption, or else the model's `resilience`. @throws UsageError */
export const parseResilience = (
  family: Family,
  assume: string | undefined,
): ResilienceCondition => {
  const written = assume ?? family.model.resilience;
  const origin = assume === undefined ? `${family.model.name}: resilience` : "assumption";
  const formula = rewordUsageError(
    () => family.condition(written),
    (message) => `${origin} ${message}`,
  );
  return { formula, written, text: written ?? "any size", origin };
};

/**
 * Checks the proof's assumption, such as `n > 3t`, and returns two caveats for the verdict.
 * `narrowing` has the model's further size constraints, such as `n >= 4`. `ambiguity` has the
 * formulas whose meaning depends on whether `/` rounds.
 * @throws UsageError if no size satisfies the condition, or a model with faults has no condition.
 */
const inspectCondition = async (
  session: ProofSession,
  { formula, written, text }: ResilienceCondition,
) => {
  const { model, faults } = session.family;
  if (written === undefined && faults !== "none")
    throw new UsageError(
      `${model.name} declares no resilience, such as "n > 3t": give one with --assume, or derive ` +
        "it with bounds --for-all",
    );
  await session.requireSize(formula, text);

  const narrowing = await session.findNarrowing(written);
  const ambiguity = await session.findAmbiguity(written);
  return { narrowing, ambiguity };
};

const decideProperties = async (
  session: ProofSession,
  { formula, text }: ResilienceCondition,
): Promise<readonly NamedDecision[]> => {
  // Try to prove all properties in a single query, which is no slower than a query for just one.
  const areAllProved = await session.attempt(
    async (prover) =>
      (await prover.findCandidateSize(prover.violationGoals, formula, text)) === null,
    () => false,
  );

  const decideOne = (name: string, kind: string): Promise<PropertyDecision> => {
    if (kind === "sometimes") return session.decideWitness(name, formula, text);
    // One query has proved all properties that the prover supports. An unsupported property was not
    // in that query, and `attemptProperty` reports it as "unknown".
    if (areAllProved) return session.attemptProperty(name, async () => PROVED, unknownFor);
    return session.decideProperty(name, formula, text);
  };

  const decisions: NamedDecision[] = [];
  for (const { name, kind } of session.properties)
    decisions.push({ name, kind, ...(await decideOne(name, kind)) });
  return decisions;
};

/** Returns a property's final result. A proof that the review has not confirmed is unknown. */
const reviewedProofOf = (
  { name, kind, ...decision }: NamedDecision,
  review: ProofReview,
): PropertyProof => {
  const doubt = decision.status === "proved" ? whyUnconfirmed(name, review) : null;
  const { status, sizes, reason, suspected } = doubt === null ? decision : unknownFor(doubt);
  const notReplayed = decision.refutation?.notReplayed;
  return {
    name,
    kind,
    status,
    sizes,
    reason,
    ...(notReplayed && { notReplayed }),
    ...(suspected && { suspected }),
  };
};

/** Finds a property's smallest violation with t >= 1, since users may dismiss t = 0. */
const findSizeWithFaults = async (
  session: ProofSession,
  name: string,
  { formula }: ResilienceCondition,
) => {
  const withFaults = and(formula, ge("t", 1));
  if (!(await session.hasSize(withFaults, "t >= 1"))) return undefined;

  const findSize = async () => (await session.decideProperty(name, withFaults, "t >= 1")).sizes[0];
  const size = await findSize();
  if (size !== undefined || !session.prover!.isTruncated) return size;

  // The violation at t = 0 took one round, but one with faults may need all of them.
  return session.extractAutomaton(openFlowAbstraction, formula).then(findSize, (error: unknown) => {
    if (error instanceof OutsideFragment) return undefined;
    throw error;
  });
};

/**
 * Repeats a proof with `/` as integer division, as an implementation might compute its thresholds.
 * If a property then fails at t = 0, the result also lists its smallest violation with t >= 1.
 * @param options already contain the rounded formulas.
 */
const proveWithIntegerDivision = async (
  model: Model,
  options: ProverOptions,
): Promise<ReadingResult> => {
  const { session, condition, result } = await proveAsWritten(model, options);
  const reading = readingResultOf(result);

  const violations = [];
  for (const violation of reading.violations) {
    violations.push(violation);
    if (violation.t > 0) continue;

    const { name } = violation;
    const size = await findSizeWithFaults(session, name, condition);
    if (size !== undefined) violations.push({ name, n: size.n, t: size.t });
  }
  return { ...reading, violations };
};

const readingResultOf = ({ verdict, properties }: ProofResult): ReadingResult => ({
  verdict,
  violations: properties
    .filter(({ status }) => status === "violated")
    .map(({ name, sizes: [size] }) => ({ name, n: size!.n, t: size!.t })),
  bound: null,
  reason:
    properties
      .map(({ status, reason, notReplayed }) => (status === "unknown" ? reason : notReplayed))
      .find(Boolean) ?? null,
});
