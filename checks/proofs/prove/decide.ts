/**
 * Decides one property for all sizes, by abstraction refinement. The refinement steps through a
 * fixed list of ever more precise encodings, and does not analyse spurious counterexamples.
 *
 * The solver finds the smallest size at which an over-approximation of the model violates the
 * property. If there is none, the property is proved. If a real run at that size violates it too,
 * it is refuted. Otherwise the violation may be spurious, and the loop repeats with a more precise
 * encoding, or without that size.
 *
 * Invariant: a size is left out only after a complete search has found no violation there.
 */
import { Deadline } from "../../base/deadline.ts";
import type { FaultSize, PropertyProof } from "../../results/prove-report.ts";
import type { CheckReport } from "../../results/report.ts";
import { and, type Formula, not } from "../solver/formula.ts";
import { hasGivenUp, Undecided } from "../solver/solver.ts";
import type { ConfirmedRun } from "./concrete-run.ts";
import type { PropertyGoal } from "./abstraction.ts";
import { provesRequestedRounds } from "./all-rounds/evidence.ts";
import { isSize } from "./encoding/terms.ts";
import type { Prover } from "./prover.ts";
import { faultSizeText, isBelow, smallestFaultySize } from "./sizes.ts";

/** A run that violates a property, with the numbers of nodes and faults at which it does. */
export interface Refutation extends ConfirmedRun {
  readonly goal: PropertyGoal;
  readonly size: FaultSize;
  /** The report of `check`, if a search or a simulation found the run rather than the solver. */
  readonly report?: CheckReport;
}

/** The result for one property over all sizes, with the violating run if there is one. */
export type PropertyDecision = Pick<PropertyProof, "status" | "sizes" | "reason" | "suspected"> & {
  readonly refutation?: Refutation;
};

export type NamedDecision = PropertyDecision & Pick<PropertyProof, "name" | "kind">;

export const PROVED: PropertyDecision = { status: "proved", sizes: [], reason: null };

export const unknownFor = (reason: string): PropertyDecision => ({
  status: "unknown",
  sizes: [],
  reason,
});

/** @param reason says why a smaller size may violate the property too. */
const violatedBy = (refutation: Refutation, reason: string | null = null): PropertyDecision => ({
  status: "violated",
  sizes: [refutation.size],
  reason,
  refutation,
});

/** With at most this many nodes, the explicit-state search finds a run faster than the solver. */
export const SMALL_NODES = 4;
/**
 * The solver may report a false violation at some system size. If an explicit-state search shows
 * that this size is safe, the solver is asked again without it. After this many such sizes, the
 * prover gives up proving the property.
 */
const MAX_SPURIOUS = 6;
/**
 * The work of a guided simulation. It grows with the automaton, as the solver's time for a run does,
 * so that a vain simulation adds only a fraction to that time.
 */
const SIMULATION_WORK = { perMove: 1 / 4, least: 20, most: 1_000 };
/** The most work of the simulation that precedes the search in slices. */
const BRIEF_WORK = 100;
/** With more moves, a query about refined flows can take minutes. */
const MAX_REFINED_MOVES = 10_000;

/**
 * Proves or refutes a property for all sizes that satisfy a condition.
 * @param goal the states that violate the property.
 * @param text the condition in words, for progress messages and the titles of queries.
 */
export const decideProperty = async (
  prover: Prover,
  goal: PropertyGoal,
  condition: Formula,
  text: string,
): Promise<PropertyDecision> => {
  const exclusions: Formula[] = [];
  for (;;) {
    const remaining = and(condition, exclusions);
    const size = await prover.findSmallestCandidate(goal, remaining, text);
    if (size === null) return PROVED;

    const early = await decideBeforeRefining(prover, goal, condition, size);
    if (early !== null) return early;

    // At their lowest precision, flows allow lies and rival leaders even without traitors. Refining
    // rules those out sooner than a vain search for a run does.
    const isSuspect = prover.family.faults !== "byzantine" || size.f === 0;
    if (prover.isLarge && isSuspect && prover.refine()) continue;

    const isSolverSlow = prover.isLarge && !prover.isTruncated;
    let outcome = isSolverSlow ? await refuteCheaply(prover, goal, size) : "unknown";
    if (outcome === "unknown" && isSolverSlow && prover.refine()) continue;
    if (outcome === "unknown") outcome = await refuteAt(prover, goal, size);
    if (outcome !== "holds" && outcome !== "unknown") return violatedBy(outcome);

    if (prover.refine()) continue;

    const isFirstSpurious = outcome === "holds" && exclusions.length === 0;
    if (isFirstSpurious && (await proveByInduction(prover, goal, condition))) return PROVED;
    if (outcome === "unknown" || exclusions.length === MAX_SPURIOUS)
      return refuteAtAnySize(prover, goal, remaining, text, size);
    exclusions.push(not(isSize(size)));
    prover.searchedSizes.push(size);
  }
};

/**
 * Tries the induction over rounds, which covers the requested rounds too. It can succeed where flows
 * fail: in HotStuff, they let a vote rely on a certificate that is only formed later.
 */
const proveByInduction = async (
  prover: Prover,
  { name }: PropertyGoal,
  condition: Formula,
): Promise<boolean> => {
  const {
    inductionTools: tools,
    abstraction: { extraction },
  } = prover;
  if (extraction === undefined || tools?.scope !== condition || prover.isTruncated) return false;

  // If the induction fails, a violation at a larger size needs the rest of the time.
  const share = new Deadline(tools.deadline.remainingSeconds / 3);
  const pause = async (): Promise<void> => {
    await tools.pause();
    if (share.isPast) throw new Undecided(null, "the induction takes too long");
  };
  try {
    return provesRequestedRounds(name, await prover.induct(name, { ...tools, pause }));
  } catch (error) {
    if (hasGivenUp(error)) return false;
    throw error;
  }
};

/**
 * Tries to decide a property of a large Byzantine model without refining its flows, and returns
 * null if that fails.
 *
 * Unrefined flows allow lies even without traitors, so the solver can suspect a violation among two
 * loyal nodes that is none. If an explicit-state search cannot finish even at that size, refined
 * flows would be slow too. The model may be wrong at a larger size, so this looks for a run at the
 * smallest size with a traitor. Correct models are suspected too, so it then tries the induction
 * over rounds.
 */
const decideBeforeRefining = async (
  prover: Prover,
  goal: PropertyGoal,
  condition: Formula,
  suspect: FaultSize,
): Promise<PropertyDecision | null> => {
  const { family, isLarge, isRefined, isTruncated } = prover;
  if (family.faults !== "byzantine" || suspect.n > 2 || suspect.f > 0) return null;
  if (!isLarge || isRefined || isTruncated) return null;

  const report = await prover.checker.search(suspect, { properties: [goal.name] });
  const searched = refutationIn(report, goal, suspect);
  if (searched !== null) return violatedBy(searched);
  if (report?.verdict !== "budget-exceeded") return null;

  const size = smallestFaultySize(condition);
  const found = size !== null && size.f > 0 ? await refuteInSlices(prover, goal, size) : null;
  if (found !== null) return trySmallerSizes(prover, found, condition);
  return (await proveByInduction(prover, goal, condition)) ? PROVED : null;
};

/** Excludes the sizes below a violation, or refutes the smallest suspect among them, if that is cheap. */
const trySmallerSizes = async (
  prover: Prover,
  known: Refutation,
  condition: Formula,
): Promise<PropertyDecision> => {
  const unsettled = violatedBy(known, "smaller sizes are not excluded; --assume can select them");
  if (prover.abstraction.moves > MAX_REFINED_MOVES) return unsettled;

  const { goal } = known;
  const below = and(condition, isBelow(known.size));
  const text = `below ${faultSizeText(known.size)}`;
  prover.refine();
  try {
    if ((await prover.findCandidateSize([goal], below, text)) === null) return violatedBy(known);
    const size = await prover.findSmallestCandidate(goal, below, text);
    const outcome = await refuteCheaply(prover, goal, size!);
    return typeof outcome === "object" ? violatedBy(outcome) : unsettled;
  } catch (error) {
    if (error instanceof Undecided) return unsettled;
    throw error;
  }
};

/**
 * Looks for a violating run of any size. This is the last resort when a violation at the size
 * `undecided` could be neither found nor ruled out. The result names that size, since the run that
 * is found may not be the smallest.
 */
const refuteAtAnySize = async (
  prover: Prover,
  goal: PropertyGoal,
  condition: Formula,
  text: string,
  undecided: FaultSize,
): Promise<PropertyDecision> => {
  const reason =
    `the solver can neither exclude a violation at ${faultSizeText(undecided)}, ` +
    "nor find its run; check that size";

  // Flows find a run far sooner at a given size, and the next few candidates mostly have one.
  let untried = and(condition, not(isSize(undecided)));
  for (let tries = prover.usesFlows ? MAX_SPURIOUS : 0; tries > 0; tries--) {
    const size = await prover.findSmallestCandidate(goal, untried, text);
    if (size === null) break;
    const refutation = await refuteBySolver(prover, goal, size);
    if (refutation !== "unknown") return violatedBy(refutation, reason);
    untried = and(untried, not(isSize(size)));
  }

  const run = await prover.findRun(goal, condition, text);
  const confirmed = await prover.confirm(run);
  if (confirmed === null) return unknownFor(reason);

  return violatedBy({ ...confirmed, goal, size: run!.size }, reason);
};

/**
 * Looks for a violating run at one size with both the solver and the explicit-state search,
 * starting with whichever is faster at that size. Returns "holds" only if the explicit-state search
 * has explored every state.
 */
export const refuteAt = async (
  prover: Prover,
  goal: PropertyGoal,
  size: FaultSize,
): Promise<Refutation | "holds" | "unknown"> => {
  if (size.n <= SMALL_NODES && !prover.isLarge) {
    const outcome = await refuteBySearch(prover, goal, size);
    return outcome === "unknown" ? refuteBySolver(prover, goal, size) : outcome;
  }

  // With many nodes, the explicit-state search is slow, so ask the solver first. Fall back on the
  // search only once the solver's encoding is at its highest precision: raising the precision is a
  // cheaper way to rule out a false violation.
  const outcome = await refuteBySolver(prover, goal, size);
  return outcome === "unknown" && prover.isRefined ? refuteBySearch(prover, goal, size) : outcome;
};

/**
 * Tries the methods that spare the solver a query for a run through the whole automaton. Simulation
 * finds most runs at once, but rarely one in which a traitor must act over several rounds.
 */
const refuteCheaply = async (
  prover: Prover,
  goal: PropertyGoal,
  size: FaultSize,
): Promise<Refutation | "holds" | "unknown"> => {
  if (size.f === 0) return refuteWithoutSolver(prover, goal, size);

  const outcome = await refuteWithoutSolver(prover, goal, size, BRIEF_WORK);
  if (outcome !== "unknown") return outcome;
  return (await refuteInSlices(prover, goal, size)) ?? refuteWithoutSolver(prover, goal, size);
};

const refuteInSlices = async (prover: Prover, goal: PropertyGoal, size: FaultSize) => {
  const confirmed = await prover.confirm(await prover.findRunInSlices(goal, size));
  return confirmed && { ...confirmed, goal, size };
};

/**
 * Looks briefly for a violation in a large model, by guided simulation. At a size with few nodes and
 * no faults, a search follows. Two such nodes are only searched, which soon gives a minimal run.
 */
export const refuteWithoutSolver = async (
  prover: Prover,
  goal: PropertyGoal,
  size: FaultSize,
  maxWork = SIMULATION_WORK.most,
): Promise<Refutation | "holds" | "unknown"> => {
  const { family, abstraction } = prover;
  const nodes = family.roles.reduce((sum, role) => sum + family.sizeOf(role, size), 0);
  const isSearchable = size.f === 0 && nodes <= SMALL_NODES;
  const { perMove, least } = SIMULATION_WORK;
  const work = Math.min(maxWork, Math.max(least, perMove * abstraction.moves));

  const report =
    isSearchable && nodes <= 2 ? null : await prover.checker.simulate(goal.name, size, work);
  return (
    refutationIn(report, goal, size) ??
    (isSearchable ? await refuteBySearch(prover, goal, size) : "unknown")
  );
};

export const refuteBySolver = async (prover: Prover, goal: PropertyGoal, size: FaultSize) => {
  const run = await prover.findRun(goal, isSize(size), faultSizeText(size));
  const confirmed = await prover.confirm(run);
  return confirmed === null ? "unknown" : { ...confirmed, goal, size };
};

const refuteBySearch = async (prover: Prover, goal: PropertyGoal, size: FaultSize) => {
  const report = await prover.checker.search(size, { properties: [goal.name] });
  const refutation = refutationIn(report, goal, size);
  if (refutation !== null) return refutation;
  if (report?.properties.find(({ name }) => name === goal.name)?.status !== "holds")
    return "unknown";

  prover.inheritAssumptions(report);
  prover.suspects.delete(goal.name);
  return "holds";
};

const refutationIn = (
  report: CheckReport | null,
  goal: PropertyGoal,
  size: FaultSize,
): Refutation | null => {
  const trace = report?.counterexample;
  if (!trace) return null;
  return { goal, size, report, length: trace.length, lies: trace.lies, trace: () => trace };
};
