/**
 * `bounds --for-all`: derives how many nodes a model needs for t faults, such as `n > 3t`.
 *
 * For each property, `weakest-bound.ts` finds the weakest linear bound that the solver proves, and
 * `tightness.ts` looks for violations just below that bound. This file combines the bounds of all
 * properties, checks the witnesses under them, and tests the resilience that the model declares.
 */
import type { Model } from "../../../models/language/protocol.ts";
import { distinctBy } from "../../base/collections.ts";
import { isUsageError, rewordUsageError, UsageError } from "../../base/errors.ts";
import type {
  PropertyProof,
  FamilyReport,
  ProveOptions,
  ResilienceReport,
} from "../../results/prove-report.ts";
import { refusedField } from "../../results/model-caveats.ts";
import { narrowedText, refuseExceeded } from "../solver/domain.ts";
import { and, type Formula, not } from "../solver/formula.ts";
import { decideReadings, type ReadingResult } from "../solver/readings.ts";
import type { PropertyGoal } from "./abstraction.ts";
import { AVAILABILITY, deriveAvailability, quorumNamesOf } from "./availability.ts";
import { openFlowAbstraction } from "./flows/flow-abstraction.ts";
import { decideByAnyMethod, doubtOf } from "./methods.ts";
import { isAboutStates, ProofSession, withProofDeadline } from "./proof-session.ts";
import type { Prover, ProverOptions } from "./prover.ts";
import { checkSufficiency, type NamedBound } from "./sufficiency.ts";
import { type DerivedBound, showUnbounded, unknownBound, showTightness } from "./tightness.ts";
import { decideProofVerdict, whyUnconfirmed } from "./verdict.ts";
import {
  type LinearBound,
  boundFormula,
  boundText,
  findWeakestBound,
  MANY_NODES,
} from "./weakest-bound.ts";

/**
 * Derives how many nodes a model needs to tolerate t faults, as a condition such as `n > 3t`, with
 * the solver Z3.
 *
 * @throws UsageError as `prove` does.
 * @example
 * ```ts
 * import { resilience } from "strategos";
 * import type { Model } from "strategos/model";
 *
 * declare const broadcast: Model;
 *
 * const { properties } = await resilience(broadcast);
 * ```
 * @category Fault tolerance and proofs
 */
export const resilience = (model: Model, options: ProveOptions = {}): Promise<ResilienceReport> =>
  resilienceWith(model, options);

/** Like `resilience`, with callbacks that receive the extracted automaton and each solver query. */
export const resilienceWith = async (
  model: Model,
  options: ProverOptions,
): Promise<ResilienceReport> => {
  const { session, ambiguity, result, refutation } = await deriveWithFewestRounds(
    model,
    withProofDeadline(options),
  );
  const readings = await decideReadings(ambiguity, readingResultOf(result), async (integer) => {
    const derived = await deriveAsWritten(model, session.optionsFor(integer));
    return readingResultOf(derived.result);
  });
  const violation = refutation && (await session.reportViolation(refutation));
  const report = { ...session.report, ...result, ...(violation && { violation }), ...readings };
  return { ...report, ...refusedField(model, report) };
};

type ResilienceResult = Omit<ResilienceReport, keyof FamilyReport>;

const readingResultOf = (result: ResilienceResult): ReadingResult => {
  const { verdict, condition, properties, witnesses, declared } = result;
  const unbounded = properties.filter(({ status }) => status === "unbounded");
  const open = [...properties, ...witnesses].find(({ status }) => status === "unknown");
  const insufficient =
    declared?.suffices === false ? `the declared ${declared.condition} is not enough` : null;
  return {
    verdict,
    violations: unbounded.map(({ name, example }) => ({ name, n: example!.n, t: example!.t })),
    bound: condition,
    reason: insufficient ?? open?.reason ?? null,
  };
};

/**
 * Derives the bound for the model's default number of rounds, unless a single round already fails
 * with any number of nodes, as it does if quorums are too small. Showing that takes dozens of queries,
 * which are far cheaper for one round. The report then says that it is about one round.
 */
const deriveWithFewestRounds = async (model: Model, options: ProverOptions) => {
  const { scenario, bug, parameters = {} } = options;
  const names = Object.keys(model.proof?.rounds ?? {}).filter((name) => !(name in parameters));
  if (names.length === 0 || (scenario ?? bug) !== undefined) return deriveAsWritten(model, options);

  const ones = Object.fromEntries(names.map((name) => [name, 1]));
  const oneRound = { ...options, parameters: { ...parameters, ...ones } };
  if (await mayFailAmongMany(model, oneRound)) {
    const derived = await deriveAsWritten(model, oneRound);
    if (derived.result.properties.some(({ status }) => status === "unbounded")) return derived;
  }
  return deriveAsWritten(model, options);
};

/** Whether flows allow a violation with far more nodes than faults. Its queries are not recorded. */
const mayFailAmongMany = async (model: Model, given: ProverOptions) => {
  const { onQuery: _, onAutomaton: __, ...options } = given;
  try {
    const session = new ProofSession(model, options);
    const many = and(session.family.condition(options.assume), MANY_NODES);
    await session.extractAutomaton(openFlowAbstraction, many);
    const find = (prover: Prover) =>
      prover.findCandidateSize(prover.violationGoals, many, "many nodes");
    return (await session.attempt(find, () => null)) !== null;
  } catch (error) {
    // The model may need several rounds. The derivation itself reports any other mistake.
    if (isUsageError(error)) return false;
    throw error;
  }
};

/**
 * Derives how many nodes the model needs for t faults, such as `n > 3t`. A threshold such as
 * `(n + 1) / 2` is read as an exact fraction, and is not rounded down.
 */
const deriveAsWritten = async (model: Model, options: ProverOptions) => {
  const session = new ProofSession(model, options);
  const { family } = session;
  const given = rewordUsageError(
    () => family.condition(options.assume),
    (message) => `assumption ${message}`,
  );
  if (family.countsStake) throw new UsageError("only prove supports the option stake");
  const fixesC = family
    .comparisons(options.assume)
    .some(({ isEquation, term }) => isEquation && "c" in term);
  if (family.crashParameter !== undefined && !fixesC)
    throw new UsageError(
      `${model.name} has both traitors and crashes, and a derived bound relates only n and t: ` +
        'fix c, as in --assume "c = 1" or "c = t", or test a bound with prove --assume "n > 3t + 2c"',
    );
  const declared = rewordUsageError(
    () => family.condition(model.resilience),
    (message) => `${model.name}: resilience ${message}`,
  );
  return decideByAnyMethod(
    session,
    given,
    () => deriveExtracted(session, options, given, declared),
    ({ result }) =>
      doubtOf([...result.properties, ...result.witnesses]) + Number(result.verdict === "unknown"),
  );
};

const deriveExtracted = async (
  session: ProofSession,
  options: ProveOptions,
  given: Formula,
  declared: Formula,
) => {
  const { model } = session.family;
  await session.requireSize(given, options.assume ?? "any size");
  if (model.resilience !== undefined) await session.requireSize(declared, model.resilience);
  const ambiguity = await session.findAmbiguity(options.assume);

  const { derived, bounds } = await deriveBounds(
    session,
    given,
    needsAvailability(session, options),
  );
  const condition = and(given, bounds.map(boundFormula));
  const text = bounds.map((bound) => boundText(bound)).join(", ");
  const isEmpty = !(await session.hasSize(condition, text));
  const narrowing = await session.findNarrowing(options.assume, and(bounds.map(boundFormula)));
  const declaredNarrowing = await session.findNarrowing(model.resilience);

  const witnesses: PropertyProof[] = [];
  for (const property of session.properties) {
    if (property.kind !== "sometimes" || isEmpty) continue;
    const decision = await session.decideWitness(property.name, condition, text || "any size");
    witnesses.push({ ...property, ...decision });
  }

  const results = derived.map(({ name, status }) => ({ name, status: STATUSES[status] }));
  const isDerived = results.every(({ status }) => status === "proved");
  const proved = results.map(({ name }) => name).filter((name) => name !== AVAILABILITY);
  const review = await session.review(
    isDerived && !isEmpty ? proved : [],
    condition,
    text || "any size",
  );
  const sufficiency = await checkSufficiency(session, and(given, declared), derived);
  const { suffices = true } = sufficiency.declared ?? {};

  const claims = [
    ...results
      .filter(({ name }) => name === AVAILABILITY)
      .map((result) => ({ ...result, kind: "always" as const })),
    { name: "a size within the bound", kind: "sometimes", status: isEmpty ? "not-met" : "met" },
    {
      name: "the declared resilience",
      kind: "always",
      status: suffices === null ? "unknown" : suffices ? "proved" : "violated",
    },
  ] as const;
  const isKnown = isDerived && review.crossCheck !== null;
  if (isKnown) refuseExceeded(`assumption "${options.assume}"`, narrowing);
  if (suffices === true)
    refuseExceeded(`${model.name}: resilience "${model.resilience}"`, declaredNarrowing);

  const rows = derived.map(({ bound: _bound, ...row }) =>
    review.premises.get(row.name) === "unknown"
      ? { ...row, reason: whyUnconfirmed(row.name, review) }
      : row,
  );
  const availability = rows.find(({ name }) => name === AVAILABILITY);
  const properties = rows.filter((row) => row !== availability);
  // Synchronous rounds end whether or not a quorum is available.
  const isSafetyOnly = !session.family.instance.inRounds && session.properties.every(isAboutStates);
  const result: ResilienceResult = {
    given:
      isKnown && !isEmpty
        ? narrowedText(options.assume ?? null, narrowing)
        : (options.assume ?? null),
    ...decideProofVerdict(session.family, [...results, ...witnesses], review, claims),
    condition: (isKnown && text) || null,
    tight:
      isKnown &&
      bounds.length === 1 &&
      properties.some((property) => property.condition === text && property.fails !== null),
    ...(isSafetyOnly && { safetyOnly: true }),
    declared: sufficiency.declared,
    properties,
    ...(availability && { availability }),
    witnesses,
  };
  return { session, ambiguity, result, refutation: sufficiency.refutation };
};

/**
 * Whether the bound must include that of `availability.ts`: it is asked for a whole protocol with
 * rounds, of which no liveness property can be decided.
 */
const needsAvailability = (session: ProofSession, options: ProveOptions): boolean => {
  const { family, prover, report } = session;
  return (
    options.properties === undefined &&
    family.faults !== "none" &&
    quorumNamesOf(family).length > 0 &&
    (report.rounds ?? family.model.proof) !== undefined &&
    prover?.violationGoals.every(isAboutStates) === true &&
    prover.violationGoals.length > 0
  );
};

/**
 * Derives a bound such as `n > 3t` for each property except the `sometimes` goals, under the user's
 * assumption `given`. Returns each property's result, and the list of bounds without the redundant
 * ones: `n > 3t` makes `n > 2t` redundant.
 */
const deriveBounds = async (session: ProofSession, given: Formula, hasAvailability: boolean) => {
  const derived: NamedBound[] = [];
  for (const { name } of session.properties.filter(({ kind }) => kind !== "sometimes")) {
    const hint = derived.findLast(({ bound }) => bound)?.bound;
    const result = await session.attemptProperty(
      name,
      (prover, goal) => deriveBound(prover, goal, given, hint),
      unknownBound,
    );
    derived.push({ name, ...result });
  }
  if (hasAvailability) {
    const derive = (prover: Prover) => deriveAvailability(prover, given);
    derived.push({ name: AVAILABILITY, ...(await session.attempt(derive, unknownBound)) });
  }

  const distinct = distinctBy(
    derived.flatMap(({ bound }) => bound ?? []),
    (bound) => boundText(bound),
  );
  const bounds = await session.attempt(
    (prover) => dropImpliedBounds(prover, distinct, given),
    () => distinct,
  );
  return { derived, bounds };
};

const STATUSES = {
  always: "proved",
  bounded: "proved",
  unbounded: "violated",
  unknown: "unknown",
} as const;

/** Removes each bound that the others imply, as `n > 3t` implies `n > 2t`. */
const dropImpliedBounds = async (
  { solver }: Prover,
  bounds: readonly LinearBound[],
  given: Formula,
): Promise<readonly LinearBound[]> => {
  let kept = bounds;
  for (const bound of bounds.length > 1 ? bounds : []) {
    const others = kept.filter((other) => other !== bound);
    const beyond = and(given, others.map(boundFormula), not(boundFormula(bound)));
    if ((await solver.solve(beyond, `a size that only ${boundText(bound)} excludes`)) === null)
      kept = others;
  }
  return kept;
};

/**
 * Derives the number of nodes that one property needs, such as `n > 3t`, and tries to show that the
 * property fails just below that bound. If no such failure is found, the abstraction may be too
 * coarse, so the derivation is repeated with a more precise encoding.
 */
const deriveBound = async (
  prover: Prover,
  goal: PropertyGoal,
  given: Formula,
  hint?: LinearBound,
): Promise<DerivedBound> => {
  const found = await findWeakestBound(
    (sizes, text) => prover.findCandidateSize([goal], sizes, text),
    given,
    hint,
  );
  if (found === "always") return { status: "always", condition: null, fails: null, reason: null };

  const derived =
    found === "none"
      ? await showUnbounded(prover, goal, given)
      : await showTightness(prover, goal, given, found);
  return derived.fails === null && prover.refine()
    ? deriveBound(prover, goal, given, hint)
    : derived;
};
