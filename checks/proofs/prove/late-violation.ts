/**
 * Looks for a violation in more rounds than a proof covers. Guided simulation comes first, since the
 * solver's time grows steeply with the rounds. Finding nothing proves nothing.
 */
import type { Confirmation } from "../../analyses/check/evidence/ledger.ts";
import { validParametersOf } from "../../analyses/suite/node-count.ts";
import { distinctBy } from "../../base/collections.ts";
import type { Deadline } from "../../base/deadline.ts";
import { InvalidModel, isUsageError } from "../../base/errors.ts";
import { cancellationAt } from "../../base/pacer.ts";
import type { FaultSize } from "../../results/prove-report.ts";
import { Undecided } from "../solver/solver.ts";
import { checkReportOf } from "./check-report.ts";
import { roundParametersOf } from "./extent.ts";
import { Family } from "./family.ts";
import { openFlowAbstraction } from "./flows/flow-abstraction.ts";
import { ProofSession } from "./proof-session.ts";
import type { ProverOptions } from "./prover.ts";
import { MAX_SEARCHED_NODES, SizeChecker } from "./size-checker.ts";
import { type AssumedSizes, faultSizeText, smallestSizes } from "./sizes.ts";

const MAX_ROUNDS = 32;
/** The `maxWork` of each simulation, which takes a few seconds. */
const SIMULATION_WORK = 600;
/** The `maxWork` of a simulation that checks a successful induction. */
const CHECKING_WORK = 30;

interface LateSearch {
  readonly family: Family;
  /** The name of the property. */
  readonly name: string;
  readonly sizes: AssumedSizes;
  readonly options: ProverOptions & { readonly deadline: Deadline };
}

/** @param countedRounds a constant with which a rule compares rounds, or 0. */
export const findLateViolation = async (search: LateSearch, countedRounds: number) => {
  const { options } = search;
  const { parameter, proved, isAllowed } = moreRoundsOf(search.family);
  // The test `round < 8` yields the constant 7. Rounds count from 0, so it takes 7 + 2 to fail it.
  const guesses = new Set([countedRounds + 2, countedRounds + 1, proved + 1, proved + 2]);
  const counts = [...guesses].filter(isAllowed).slice(0, 3);
  const simulations = simulatedSizesOf(search).map((size) => simulationAt(size, SIMULATION_WORK));

  for (const method of [...simulations, askSolver])
    for (const rounds of counts) {
      if (cancellationAt(options.deadline, options.signal)() !== null) return null;

      const found = await method(withRounds(search, parameter, rounds)).catch(nullIfInconclusive);
      if (found !== null) return { parameter, rounds, ...found };
    }
  return null;
};

/**
 * Checks a successful induction by a brief simulation, with up to three rounds more than the bounded
 * proof had. Returns a violation, or else the confirmation that the induction needs.
 * @throws Undecided if a limit stops the simulation.
 */
export const simulateMoreRounds = async (search: LateSearch) => {
  const { parameter, proved, isAllowed } = moreRoundsOf(search.family);
  const rounds = [proved + 3, proved + 2, proved + 1].find(isAllowed) ?? proved;
  for (const size of simulatedSizesOf(search).slice(0, 1)) {
    const found = await simulationAt(
      size,
      CHECKING_WORK,
    )(withRounds(search, parameter, rounds)).catch((error: unknown) =>
      error instanceof Undecided ? Promise.reject(error) : nullIfInconclusive(error),
    );
    if (found !== null) return { parameter, rounds, ...found };
  }
  return { technique: "induction", answer: "no-run" } satisfies Confirmation;
};

const moreRoundsOf = (family: Family) => {
  const [parameter, proved] = Object.entries(roundParametersOf(family)!)[0]!;
  const isAllowed = (rounds: number): boolean =>
    rounds > proved &&
    rounds <= MAX_ROUNDS &&
    validParametersOf(family.model, family.instance.parameters, { [parameter]: rounds }) !== null;
  return { parameter, proved, isAllowed };
};

const withRounds = (search: LateSearch, parameter: string, rounds: number): LateSearch => {
  const { onQuery: _, onAutomaton: __, ...options } = search.options;
  return {
    ...search,
    options: {
      ...options,
      parameters: { ...options.parameters, [parameter]: rounds },
      properties: [search.name],
      onStage: (stage: string) => options.onStage?.(`${parameter} = ${rounds}: ${stage}`),
    },
  };
};

/** With more rounds, the model may be refused, invalid or too slow. What is proved stays valid. */
const nullIfInconclusive = (error: unknown) =>
  isUsageError(error) || error instanceof InvalidModel || error instanceof Undecided
    ? null
    : Promise.reject(error);

/** Chooses the smallest size with three nodes, where majorities can differ, and the smallest with a fault. */
const simulatedSizesOf = ({ family, sizes }: LateSearch): readonly FaultSize[] => {
  const small = smallestSizes(MAX_SEARCHED_NODES + 1, sizes.formula)
    .map((size) => family.withCrashes(size, 0))
    .filter((size) => validParametersOf(family.model, {}, family.parametersAt(size)) !== null);
  const chosen = [small.find(({ n }) => n > 2) ?? small[0], small.find(({ f }) => f > 0)];
  return distinctBy(
    chosen.filter((size) => size !== undefined),
    faultSizeText,
  );
};

const simulationAt =
  (size: FaultSize, maxWork: number) =>
  async ({ family: { model }, name, options }: LateSearch) => {
    const checker = new SizeChecker(new Family(model, options), options, options.deadline);
    const violation = await checker.simulate(name, size, maxWork);
    return violation?.verdict === "violated" && violation.property === name
      ? { size, violation }
      : null;
  };

const askSolver = async ({ family: { model }, name, sizes, options }: LateSearch) => {
  // The induction has failed already, and would only use up the search's time.
  const session = new ProofSession(model, { ...options, bounded: true });
  await session.extractAutomaton(openFlowAbstraction, sizes.formula);
  const { refutation } = await session.decideProperty(name, sizes.formula, sizes.text);
  if (refutation === undefined || refutation.notReplayed !== undefined) return null;
  return { size: refutation.size, violation: checkReportOf(session.family, refutation) };
};
