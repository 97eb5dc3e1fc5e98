/**
 * Runs the steps of a proof under one time limit, for `prove` and `bounds`. After a timeout or an
 * interrupt, each remaining step returns a fallback result instead of throwing, so the report keeps
 * what has been decided. The session also collects the report's fields that these commands share.
 */
import type { Model } from "../../../models/language/protocol.ts";
import { distinctBy } from "../../base/collections.ts";
import { Deadline } from "../../base/deadline.ts";
import { catchError, InvalidModel, UsageError } from "../../base/errors.ts";
import { rangesOf } from "../../model/instance/parameters.ts";
import { sizeNamesOf } from "../../model/instance/thresholds.ts";
import { toJsonRecord } from "../../model/schema/to-json.ts";
import { Stuck, unlessStuck } from "../../model/stuck.ts";
import { nameCheckerIn } from "../../model/validation/assertions.ts";
import { lookUpModelPart } from "../../model/validation/named.ts";
import { validateParts } from "../../model/validation/parts.ts";
import type {
  CrossCheck,
  FamilyReport,
  FaultSize,
  PropertyProof,
} from "../../results/prove-report.ts";
import type { CheckReport, Unexercised } from "../../results/report.ts";
import { type ModelWarning, modelWarning, warningFields } from "../../results/warnings.ts";
import { type Narrowing, findDomainNarrowing } from "../solver/domain.ts";
import { and, type Formula, TRUE } from "../solver/formula.ts";
import { type Ambiguity, findAmbiguity, type ReadingFormulas } from "../solver/readings.ts";
import { Solver, Undecided } from "../solver/solver.ts";
import type { Confirmation } from "../../analyses/check/evidence/ledger.ts";
import { reportIdentityOf } from "../../analyses/check/identity.ts";
import { inactivityOf } from "./activity/inactivity.ts";
import { type ActiveStep, findPossibleSteps } from "./activity/possible-steps.ts";
import { blindPropertiesUnder } from "./blind-properties.ts";
import { checkReportOf, minimiseRefutation } from "./check-report.ts";
import { crossCheck, type SmallSearch } from "./cross-check.ts";
import { type PropertyDecision, decideProperty, type Refutation, unknownFor } from "./decide.ts";
import { decideWitness } from "./witnesses.ts";
import type { PropertyGoal } from "./abstraction.ts";
import { extentOf } from "./extent.ts";
import { Family } from "./family.ts";
import { Prover, type ProofMethod, type ProverOptions } from "./prover.ts";
import { decidePremise, type PremiseStatus } from "./premises.ts";
import { faultSizeText } from "./sizes.ts";
import { unfailingPropertiesUnder } from "./unfailing-properties.ts";
import type { ProofReview } from "./verdict.ts";

/** The default time limit of a proof, in seconds. Without it the solver might run indefinitely. */
const PROOF_TIMEOUT = 300;

/** Starts the time limit of a command, unless it is running already. */
export const withProofDeadline = (
  options: ProverOptions,
): ProverOptions & { readonly deadline: Deadline } => ({
  ...options,
  deadline: options.deadline ?? new Deadline(options.timeout ?? PROOF_TIMEOUT),
});

export class ProofSession {
  readonly family: Family;
  /** Null until `extractAutomaton` has finished, or if a timeout or an interrupt stopped it. */
  prover: Prover | null = null;
  /** Why only the model's invariants can be proved, if an attempt at more has been refused. */
  livenessObstacle: string | null = null;
  /** The notes on properties that seem unable to fail. `crossCheck` finds them. */
  #unfailing: readonly Unexercised[] = [];
  readonly #options: ProverOptions;
  #deadline: Deadline;
  #queries = 0;
  #stop: Undecided | Stuck | null = null;
  #crossChecks: readonly SmallSearch[] | null = null;
  #possibleSteps: readonly ActiveStep[] | null = null;

  /**
   * @throws UsageError if the options or the model are invalid, or proofs do not support the model.
   */
  constructor(model: Model, options: ProverOptions) {
    this.#deadline = withProofDeadline(options).deadline;
    this.#options = {
      ...options,
      onQuery: (query) => {
        this.#queries++;
        options.onQuery?.(query);
      },
    };

    validateParts(model);
    validateProofDefaults(model, options);
    const family = catchError(InvalidModel, () => new Family(model, options));
    if (family instanceof InvalidModel) throw invalidModelError(model, family);
    this.family = family;
    for (const name of family.properties)
      lookUpModelPart("property", model.properties, name, model);
  }

  /**
   * Translates the model to a threshold automaton, and starts the solver. Call this first.
   * @param scope the sizes about which the proof will ask.
   */
  async extractAutomaton(method: ProofMethod, scope = this.family.domain): Promise<void> {
    this.prover = await this.#runWithinLimits(
      () => Prover.open(this.family, method, scope, this.#options, this.#deadline),
      () => this.prover,
    );
  }

  /** Returns a function that goes back to the present prover, after another has been tried. */
  saveProver(): () => void {
    const { prover } = this;
    const crossChecks = this.#crossChecks;
    const possibleSteps = this.#possibleSteps;
    return () => {
      if (prover !== null) this.#options.onAutomaton?.(prover.abstraction.automaton);
      this.prover = prover;
      this.#crossChecks = crossChecks;
      this.#possibleSteps = possibleSteps;
    };
  }

  /** Restarts the time limit and forgets an earlier timeout, as `bounds` does for each size. */
  restartClock(): void {
    this.#deadline = new Deadline(this.#options.timeout ?? PROOF_TIMEOUT);
    if (this.#stop?.stopped === "time") this.#stop = null;
  }

  /** The selected properties, with their kinds. */
  get properties(): readonly Pick<PropertyProof, "name" | "kind">[] {
    const { properties } = this.family.model;
    return this.family.properties.map((name) => ({ name, kind: properties[name]!.kind }));
  }

  /**
   * Runs one step of a proof within the time limit. Returns `fallback(reason)` instead if the
   * session has timed out or been interrupted, or if the solver gives up.
   */
  async attempt<T>(
    work: (prover: Prover) => Promise<T>,
    fallback: (reason: string) => T,
  ): Promise<T> {
    if (this.#stop !== null) return fallback(this.#stop.message);
    return this.#runWithinLimits(() => work(this.prover!), fallback);
  }

  /**
   * Whether any n, t and f satisfy a condition; if none do, a proof would be vacuous. Also returns
   * true if the solver gives no answer.
   */
  async hasSize(condition: Formula, text: string): Promise<boolean> {
    const solve = ({ solver }: Prover) => solver.solve(condition, `a size with ${text}`);
    return (await this.attempt<unknown>(solve, () => true)) !== null;
  }

  /** @throws UsageError if no n, t and f satisfy the condition. */
  async requireSize(condition: Formula, text: string): Promise<void> {
    if (!(await this.hasSize(condition, text)))
      throw new UsageError(`no size satisfies ${[text, ...this.family.domainText].join(", ")}`);
  }

  /**
   * Finds the model's own size constraints that the verdict must mention. For example, if the user
   * assumes `n > 3t` but the model needs `n >= 4`, the proof covers fewer sizes than the user asked
   * for.
   * @param bound a further condition that the verdict states. Constraints that follow from it and
   * `condition` need no mention.
   */
  findNarrowing(condition: string | undefined, bound: Formula = TRUE): Promise<Narrowing> {
    const written = this.family.comparisons(condition);
    const domain = this.family.domainClauses(written);
    return this.#inspect(
      (solver) => findDomainNarrowing(solver, domain, written, and(written, bound)),
      {
        added: [],
        exceeded: null,
      },
    );
  }

  /**
   * Finds the vote thresholds, and the condition on n and t, whose meaning changes if `/` is read
   * as integer division instead of exact division.
   */
  findAmbiguity(condition: string | undefined): Promise<Ambiguity | null> {
    const { thresholdTexts: written, model, conditionNames, domain } = this.family;
    const formulas = {
      thresholds: written,
      thresholdNames: sizeNamesOf(model),
      condition: condition ?? null,
      conditionNames,
      domain,
    };
    return this.#inspect((solver) => findAmbiguity(solver, formulas), null);
  }

  /**
   * Returns the options for repeating the proof in the remaining time, with `/` read as integer
   * division, as an implementation might compute it. The argument has the thresholds and the
   * condition with explicit rounding, such as `floor(n / 2)` for `n / 2`.
   */
  optionsFor({ thresholds, condition }: ReadingFormulas): ProverOptions {
    const { onQuery: _, onAutomaton: __, ...options } = this.#options;
    return {
      ...options,
      thresholds: { ...options.thresholds, ...thresholds },
      ...(condition !== null && { assume: condition }),
      deadline: this.#deadline,
    };
  }

  /**
   * Runs the solver task `work` for the property `name`, within the proof's time limit. Returns
   * `fallback(reason)` if the property cannot be translated for the solver, or if the task is
   * stopped.
   */
  attemptProperty<T>(
    name: string,
    work: (prover: Prover, goal: PropertyGoal) => Promise<T>,
    fallback: (reason: string) => T,
  ): Promise<T> {
    return this.attempt(async (prover) => {
      const goal = prover.goals.get(name)!;
      if (!(goal instanceof Error)) return work(prover, goal);

      const obstacle = isAboutStates(this.family.model.properties[name]!)
        ? null
        : this.livenessObstacle;
      return fallback(obstacle === null ? goal.message : `${goal.message}, because of ${obstacle}`);
    }, fallback);
  }

  async decideProperty(name: string, condition: Formula, text: string): Promise<PropertyDecision> {
    const decision = await this.attemptProperty(
      name,
      (prover, goal) => decideProperty(prover, goal, condition, text),
      unknownFor,
    );
    return this.withSuspicion(name, decision);
  }

  /** Adds to an undecided property the size at which the solver last suspected a violation. */
  withSuspicion(name: string, decision: PropertyDecision): PropertyDecision {
    const size = this.prover?.suspects.get(name);
    if (decision.status !== "unknown" || size === undefined) return decision;
    const parameters = toJsonRecord(this.family.parametersAt(size));
    return { ...decision, suspected: { size, parameters } };
  }

  decideWitness(name: string, condition: Formula, text: string): Promise<PropertyDecision> {
    return this.attemptProperty(
      name,
      (prover, goal) => decideWitness(prover, goal, condition, text),
      unknownFor,
    );
  }

  /**
   * Compares the solver with the explicit-state search at a few small sizes, and tests whether the
   * properties can fail at all. Returns null if that could not finish, as after a timeout.
   */
  async crossCheck(condition: Formula): Promise<Confirmation | null> {
    const result = await this.attempt(
      (prover) => {
        this.#unfailing = unfailingPropertiesUnder(this.family, condition);
        return crossCheck(prover, condition);
      },
      () => null,
    );
    this.#crossChecks = result?.searches ?? null;
    return result?.confirmation ?? null;
  }

  /**
   * Reviews the solver's proofs: finds the steps that no run takes, compares the solver with the
   * explicit-state search, and checks that each of the `proved` properties is ever evaluated.
   * @param proved may include witnesses that are met.
   */
  async review(proved: readonly string[], condition: Formula, text: string): Promise<ProofReview> {
    const findSteps = (solver: Solver) =>
      findPossibleSteps(this.prover!.abstraction.describeSteps(), condition, solver);
    this.#possibleSteps = proved.length === 0 ? null : await this.#inspect(findSteps, null);
    const confirmation = await this.crossCheck(condition);

    // A search passes only if its runs evaluate every property.
    const hasPassed = this.#searchesInside.some(
      ({ report }) => report.verdict === "holds-within-bounds",
    );
    const decide = async (prover: Prover, goal: PropertyGoal) =>
      hasPassed ? "met" : decidePremise(prover, goal, condition, text);
    const premises = new Map<string, PremiseStatus>();
    for (const name of proved)
      premises.set(name, await this.attemptProperty<PremiseStatus>(name, decide, () => "unknown"));
    const blind = blindPropertiesUnder(this.family, proved, condition);
    return { crossCheck: confirmation, premises, blind };
  }

  get #searchesInside(): readonly SmallSearch[] {
    return (this.#crossChecks ?? []).filter(({ isInside }) => isInside);
  }

  /**
   * Returns the warnings of a pass at one size. The solver finds none, so they come from the search
   * that has cross-checked it, or, if the model fails at that size, from a search at this one.
   */
  async findWarningsAt(size: FaultSize): Promise<readonly ModelWarning[]> {
    const crossChecked = this.#searchesInside.at(-1);
    const verdict = crossChecked?.report.verdict;
    if (verdict !== "holds-within-bounds" && verdict !== "budget-exceeded") {
      const report = await this.attempt(
        ({ checker }) => checker.search(size, { verifyReductions: "never" }),
        () => null,
      );
      if (report !== null) return warningsOf({ size, report });
    }

    // The warnings about integer division state the values at one size.
    const others = this.#warnings.filter(({ kind }) => kind !== "rounding");
    return [...this.family.roundingWarningsAt(size), ...others];
  }

  /** Repeats the warnings of the last search that cross-checks the proof. */
  get #warnings(): readonly ModelWarning[] {
    return this.#searchesInside.slice(-1).flatMap(warningsOf);
  }

  /** Turns a violating run into a report of `check`, and minimises the run first if time allows. */
  async reportViolation(refutation: Refutation): Promise<CheckReport> {
    const shortest = await this.attempt(
      (prover) => minimiseRefutation(prover, refutation),
      () => refutation,
    );
    return checkReportOf(this.family, shortest);
  }

  /** The notes that qualify a pass at any size. */
  get notesOfAllSizes(): readonly Unexercised[] {
    const names = this.prover?.abstraction.orderDependent ?? [];
    return [
      ...this.#unfailing,
      ...Array.from(names, (name): Unexercised => ({ kind: "set-order", name })),
    ];
  }

  get report(): FamilyReport {
    const { model, faults, thresholdTexts: written, instance, domainText } = this.family;
    const { automaton, moves = 0 } = this.prover?.abstraction ?? {};
    const stopped = this.#stop?.stopped ?? null;
    const leftOut = this.#leftOut;
    const steps = this.#possibleSteps;
    const extent = extentOf(this.family, this.prover, steps);
    const searchedSizes = distinctBy(this.prover?.searchedSizes ?? [], faultSizeText);
    const warnings = this.#warnings;
    const inactivity = steps ? inactivityOf(this.family, steps, extent.rounds) : {};
    const unexercised = [...(inactivity.unexercised ?? []), ...this.notesOfAllSizes];
    return {
      ...reportIdentityOf(model, this.#options),
      parameters: toJsonRecord(this.family.constants),
      faults,
      ...this.#environment,
      ...extent,
      ...inactivity,
      ...(unexercised.length > 0 && { unexercised }),
      ...(searchedSizes.length > 0 && { searchedSizes }),
      ...(warnings.length > 0 && warningFields(warnings)),
      ...(leftOut.length > 0 && { leftOut }),
      ...(this.family.countsStake && { stake: true }),
      ...(this.family.crashParameter !== undefined && { crashes: this.family.crashes! }),
      domain: domainText,
      thresholds: written,
      automaton: automaton
        ? { locations: automaton.locations.length, moves, synchronous: instance.inRounds }
        : null,
      assumptions: [...(this.prover?.assumptions ?? [])],
      ...(this.prover?.assumed.length ? { assumed: this.prover.assumed } : {}),
      ...(this.prover?.sampled.length ? { sampled: this.prover.sampled } : {}),
      crossChecks: (this.#crossChecks ?? []).map(({ size, report }): CrossCheck => ({
        size,
        states: report.states,
        complete: report.stopped === null,
      })),
      queries: this.#queries,
      seconds: this.#deadline.elapsedSeconds,
      stopped: stopped === "heap" ? "time" : stopped,
    };
  }

  /** The properties, other than witnesses, that the model's `proof` rather than the user omits. */
  get #leftOut(): readonly string[] {
    if (this.#options.properties !== undefined) return [];
    const { model, properties } = this.family;
    return Object.keys(model.properties).filter(
      (name) => model.properties[name]!.kind !== "sometimes" && !properties.includes(name),
    );
  }

  /** The network and the faults that the results cover, besides those that f counts. */
  get #environment(): Pick<FamilyReport, "network" | "scenarioFaults"> {
    const { prover, family } = this;
    const { model, instance, faultNames, mayCrash } = family;
    const { network = "bag" } = model.scenarios[instance.scenarioName]!;
    const ofScenario = typeof network === "string" ? network : "mixed";
    const isAny =
      prover !== null &&
      "steps" in prover.abstraction.automaton &&
      prover.searchedSizes.length === 0;
    return {
      ...(!instance.inRounds && { network: isAny ? "any" : ofScenario }),
      ...(faultNames.length > Number(mayCrash) && { scenarioFaults: faultNames }),
    };
  }

  /**
   * Runs solver queries about the user's condition or thresholds, such as whether rounding changes
   * them. These queries are no part of the proof, so they are not recorded. If the solver gives no
   * answer, the whole session stops, so that it cannot report a pass.
   */
  #inspect<T>(work: (solver: Solver) => Promise<T>, fallback: T): Promise<T> {
    return this.attempt(
      async ({ solver: { cancellation } }) => work(await Solver.open({ cancellation })),
      (reason) => {
        this.#stop ??= new Undecided(null, reason);
        return fallback;
      },
    );
  }

  async #runWithinLimits<T>(work: () => Promise<T>, fallback: (reason: string) => T): Promise<T> {
    try {
      return await unlessStuck(Math.max(0.001, this.#deadline.remainingSeconds), work);
    } catch (error) {
      if (error instanceof Undecided || error instanceof Stuck) {
        if (error.stopped !== null || this.prover === null) this.#stop = error;
        return fallback(error.message);
      }
      if (!(error instanceof InvalidModel)) throw error;
      throw invalidModelError(this.family.model, error);
    }
  }
}

/** Whether a property is an invariant or a witness, which are all that flows can decide. */
export const isAboutStates = ({ kind }: { readonly kind: string }): boolean =>
  kind === "always" || kind === "sometimes";

/**
 * Checks the names in a model's `proof`. Other commands do not, so that a model which is derived from
 * another can replace its properties.
 */
const validateProofDefaults = (model: Model, options: ProverOptions): void => {
  const { rounds = {}, properties = [] } = model.proof ?? {};
  const fixed = rangesOf(model)
    .map(({ name }) => name)
    .filter((name) => !sizeNamesOf(model).has(name) && model.thresholds?.[name] === undefined);
  for (const name of Object.keys(rounds))
    nameCheckerIn(`${model.name}: proof.rounds`)("parameter for rounds", name, fixed);
  for (const name of options.properties === undefined ? properties : [])
    nameCheckerIn(`${model.name}: proof.properties`)(
      "property",
      name,
      Object.keys(model.properties),
    );
};

const invalidModelError = ({ name }: Model, { rule, message }: InvalidModel): UsageError =>
  new UsageError(`${name} is invalid: ${rule}: ${message}`);

/** Lists the warnings of a search, and as further warnings its reasons for vacuity. */
const warningsOf = ({
  size,
  report,
}: Pick<SmallSearch, "size" | "report">): readonly ModelWarning[] => [
  ...(report.warned ?? []),
  ...report.vacuity.map((reason) => modelWarning("vacuous-at-size", faultSizeText(size), reason)),
];
