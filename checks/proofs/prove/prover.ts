/**
 * The ways in which a proof can ask whether a *goal* is reachable. A goal is the set of
 * states that violate a property, or that satisfy a witness.
 *
 * - `findCandidateSize` solves an over-approximation. Its "no" is a proof.
 * - `findRun` solves an under-approximation. Its "yes" is a run, to be replayed.
 * - `checker` runs the explicit-state search or guided simulation, at one small size.
 * - `induct` tries the induction over rounds. Its success is a proof.
 *
 * `refine` makes the approximations tighter and slower. `decide.ts` combines these operations.
 */
import { distinctBy } from "../../base/collections.ts";
import type { Deadline } from "../../base/deadline.ts";
import { host } from "../../base/host/host.ts";
import { cancellationAt, Pacer } from "../../base/pacer.ts";
import { assume, type Assumption, assumptionText } from "../../results/assumptions.ts";
import type { FaultSize, ProveOptions, Sampled } from "../../results/prove-report.ts";
import type { CheckReport } from "../../results/report.ts";
import { and, type Formula, ge } from "../solver/formula.ts";
import { Solver, type SolverOptions, Undecided } from "../solver/solver.ts";
import type { ProofAbstraction, AbstractionTools, PropertyGoal, SolverRun } from "./abstraction.ts";
import type * as AllRounds from "./all-rounds/all-rounds.ts";
import type { ConfirmedRun } from "./concrete-run.ts";
import { isSize, sizeIn } from "./encoding/terms.ts";
import { Family } from "./family.ts";
import { type OutsideFragment, partText } from "./fragment.ts";
import { SizeChecker } from "./size-checker.ts";
import { faultSizeText, isBelow, smallestSizes } from "./sizes.ts";

export interface ProverOptions extends ProveOptions, Pick<SolverOptions, "onQuery"> {
  /** Replaces `timeout`, so that several proofs of one command share their time limit. */
  readonly deadline?: Deadline;
  readonly onAutomaton?: (automaton: ProofAbstraction["automaton"]) => void;
}

/** Translates a model to one of the descriptions of `abstraction.ts`. @throws OutsideFragment */
export type ProofMethod = (family: Family, tools: AbstractionTools) => Promise<ProofAbstraction>;

export const MAX_SMALL_MOVES = 150;
/** For a large automaton, so many of the smallest sizes are tried one by one. */
const SINGLE_SIZES = 12;

export class Prover {
  readonly family: Family;
  readonly abstraction: ProofAbstraction;
  /**
   * The encoding of each selected property by name, or the error that says why it is unsupported.
   */
  readonly goals: ReadonlyMap<string, PropertyGoal | OutsideFragment>;
  readonly solver: Solver;
  readonly checker: SizeChecker;
  /** What an induction over rounds needs; null if the user wants none. */
  readonly inductionTools: AbstractionTools | null;
  /** The result of each invariant whose induction has finished. */
  readonly inductions = new Map<string, AllRounds.AllRoundsResult>();
  /**
   * The model's functions that could not be executed symbolically, and were only tested at sample
   * sizes. A passing verdict that depends on such a function is not a proof. Functions that only
   * reachability (`sometimes`) properties use are not listed.
   */
  readonly sampled: readonly Sampled[];
  /** The sizes that a search has settled, with the scenario's network and with leaders in rotation. */
  readonly searchedSizes: FaultSize[] = [];
  /** For each property, the latest size at which the solver could not exclude a violation. */
  readonly suspects = new Map<string, FaultSize>();
  readonly #assumed: Assumption[];
  readonly #options: ProverOptions;
  readonly #knownRuns = new Map<PropertyGoal, SolverRun[]>();
  /** The answers of `findCandidateSize`. A null remains valid at a higher precision. */
  readonly #candidates = new Map<string, FaultSize | null>();
  /** The answers of `findRunInSlices`, which refinement does not change. */
  readonly #slicedRuns = new Map<string, Promise<SolverRun | null>>();
  #induction: {
    readonly tools: AbstractionTools;
    readonly prover: AllRounds.AllRoundsProver;
  } | null = null;
  #precision = 0;

  /**
   * Starts the solver, extracts the model's threshold automaton, and encodes its properties.
   * @throws UsageError, OutsideFragment, InvalidModel, Undecided
   */
  static async open(
    family: Family,
    method: ProofMethod,
    scope: Formula,
    options: ProverOptions,
    deadline: Deadline,
  ): Promise<Prover> {
    const cancellation = cancellationAt(deadline, options.signal);
    const solver = await Solver.open({ onQuery: options.onQuery, cancellation });
    const pacer = new Pacer(host, { timeout: Infinity });
    const pause = async (): Promise<void> => {
      await pacer.yieldAndCheckStop();
      if (cancellation() !== null) throw new Undecided(cancellation(), "");
    };

    options.onStage?.("extracting the automaton");
    const tools = { solver, scope, pause, deadline };
    const abstraction = await method(family, tools);
    options.onAutomaton?.(abstraction.automaton);
    return new Prover(abstraction, tools, options);
  }

  /**
   * Collects the functions that could only be tested at sample sizes. A
   * sampled rule weakens the proofs of all properties, and is listed with `property: null`. A
   * sampled predicate weakens only the proof of its own property.
   */
  private constructor(
    abstraction: ProofAbstraction,
    tools: AbstractionTools,
    options: ProverOptions,
  ) {
    this.family = abstraction.requested ?? abstraction.automaton.family;
    this.abstraction = abstraction;
    this.goals = abstraction.goals;
    this.solver = tools.solver;
    this.inductionTools = options.bounded ? null : tools;
    this.#options = options;
    this.checker = new SizeChecker(this.family, options, tools.deadline);

    const causesOf = ({ name, samplingCauses = [] }: PropertyGoal) =>
      samplingCauses.map((samplingCause) => ({ property: name, ...samplingCause }));
    this.sampled = [
      ...abstraction.samplingCauses.map((samplingCause) => ({ property: null, ...samplingCause })),
      ...this.violationGoals.flatMap(causesOf),
    ];
    this.#assumed = [...this.sampled, ...this.witnesses.flatMap(causesOf)].map((samplingCause) =>
      assume("sampled-sizes", partText(samplingCause)),
    );
  }

  /** The statements that the verdict relies on, but that were only tested. */
  get assumed(): readonly Assumption[] {
    return distinctBy(this.#assumed, assumptionText);
  }

  /** The texts of `assumed`, which reports print. */
  get assumptions(): ReadonlySet<string> {
    return new Set(this.#assumed.map(assumptionText));
  }

  /** The encodings of the properties that must never be violated: every kind but `sometimes`. */
  get violationGoals(): readonly PropertyGoal[] {
    return [...this.goals.values()].filter(
      (goal): goal is PropertyGoal => "kind" in goal && goal.kind !== "sometimes",
    );
  }

  get witnesses(): readonly PropertyGoal[] {
    return [...this.goals.values()].filter(
      (goal): goal is PropertyGoal => "kind" in goal && goal.kind === "sometimes",
    );
  }

  /** Whether `findRun` has already found a run that reaches the goal, at any size. */
  hasRunTo(goal: PropertyGoal): boolean {
    return (this.#knownRuns.get(goal) ?? []).length > 0;
  }

  /** Whether the abstraction is that of flows, whose `findRun` misses few runs of a small size. */
  get usesFlows(): boolean {
    return "steps" in this.abstraction.automaton;
  }

  /** Whether the automaton has fewer rounds than `family`, so that only replayed runs count. */
  get isTruncated(): boolean {
    return this.abstraction.requested !== undefined;
  }

  /** Whether queries about many sizes take seconds, and even four nodes are too many for a search. */
  get isLarge(): boolean {
    return this.isTruncated || (this.usesFlows && this.abstraction.moves > MAX_SMALL_MOVES);
  }

  get isRefined(): boolean {
    return this.#precision === this.abstraction.maxPrecision;
  }

  /**
   * Moves to the next precision of the over-approximation, which is slower to solve but has fewer
   * spurious violations. At the highest precision, `findRun` also tries runs with more groups of
   * nodes. Returns false if the highest precision is already in use.
   */
  refine(): boolean {
    if (this.isRefined) return false;

    this.#precision++;
    for (const [key, size] of this.#candidates) if (size !== null) this.#candidates.delete(key);
    return true;
  }

  /**
   * Returns a size that satisfies the condition and at which an over-approximation of the model
   * reaches one of the goals. That size may be spurious, but null proves the goals unreachable.
   */
  async findCandidateSize(
    goals: readonly PropertyGoal[],
    condition: Formula,
    conditionText: string,
  ): Promise<FaultSize | null> {
    const names = goals.map(({ name }) => name).join(", ");
    const key = JSON.stringify([names, condition]);
    const known = this.#candidates.get(key);
    if (known !== undefined) return known;
    this.#options.onStage?.(`${names}: ${conditionText}`);

    const formula = and(condition, this.abstraction.reaching(goals, this.#precision));
    const verb = goals[0]?.kind === "sometimes" ? "meets" : "violates";
    const values = await this.solver.solve(
      formula,
      `a configuration that ${verb} ${names}: ${conditionText}`,
    );
    const size = values && sizeIn(values, this.family);
    this.#candidates.set(key, size);

    const suspect = this.suspects.get(names);
    if (size !== null && verb === "violates") this.suspects.set(names, size);
    else if (suspect && Family.satisfies(suspect, condition)) this.suspects.delete(names);
    return size;
  }

  /**
   * Returns the smallest size at which an over-approximation of the model reaches a goal: the
   * fewest nodes, then the smallest t and c, then the most actual faults. Null proves the goal
   * unreachable.
   */
  async findSmallestCandidate(
    goal: PropertyGoal,
    condition: Formula,
    conditionText: string,
  ): Promise<FaultSize | null> {
    const findAny = () => this.findCandidateSize([goal], condition, conditionText);
    // Refining rarely removes all violations if there are traitors. So the slower query about all
    // sizes waits until one size with a traitor has turned out safe.
    const expectsViolation = this.isRefined && this.family.faults === "byzantine";
    const triesSingly = this.isLarge && (expectsViolation || (await findAny()) !== null);
    for (const size of triesSingly ? smallestSizes(SINGLE_SIZES, condition) : []) {
      const found = await this.findCandidateSize([goal], isSize(size), faultSizeText(size));
      if (found !== null) return found;
      if (size.f > 0 && (await findAny()) === null) return null;
    }

    let smallest = await findAny();
    // Bisect on n while its range is wide. Then ask for any smaller size, until there is none.
    for (let lowerBound = 0; smallest !== null;) {
      const { n } = smallest;
      const middle = (lowerBound + n) >> 1;
      const isBisecting = n - lowerBound > 8;
      const text = isBisecting ? `n <= ${middle}` : `below ${faultSizeText(smallest)}`;
      const found = await this.findCandidateSize(
        [goal],
        and(condition, isBisecting ? ge(middle, "n") : isBelow(smallest)),
        `${conditionText}, ${text}`,
      );

      if (found !== null) smallest = found;
      else if (isBisecting) lowerBound = middle;
      else break;
    }
    return smallest;
  }

  /**
   * Asks the solver for a run that reaches a goal, at a system size that satisfies the condition.
   * It tries only runs in which the nodes form a few groups, and all nodes of a group take the same
   * steps. So null does not prove that there is no run.
   * @param generalise if given, only variants of the runs found earlier are tried, and the formula
   * of each earlier run is first passed through `generalise`. For example, `alongRay` makes the
   * formula ask for runs at infinitely many sizes.
   */
  async findRun(
    goal: PropertyGoal,
    condition: Formula,
    conditionText: string,
    generalise?: (formula: Formula) => Formula,
  ): Promise<SolverRun | null> {
    this.#options.onStage?.(`${goal.name}: a run at ${conditionText}`);
    const title = `a run that ${goal.kind === "sometimes" ? "meets" : "violates"} ${goal.name}: ${conditionText}`;

    const knownRuns = this.#knownRuns.getOrInsertComputed(goal, () => []);
    for (const { variants } of knownRuns) {
      const formula = and(condition, generalise?.(variants.formula) ?? variants.formula);
      const values = await this.solver.solve(formula, `${title}, like an earlier one`);
      if (values !== null) return variants.runOf(values);
    }
    if (generalise !== undefined) return null;

    const run = await this.abstraction.findRun(goal, condition, title, this.#precision);
    if (run !== null) knownRuns.unshift(run);
    return run;
  }

  /** Like `findRun` for a violation at one small size, but only with the votes that flows suggest. */
  findRunInSlices(goal: PropertyGoal, size: FaultSize): Promise<SolverRun | null> {
    const title = `a run that violates ${goal.name}: ${faultSizeText(size)}`;
    return this.#slicedRuns.getOrInsertComputed(title, async () => {
      this.#options.onStage?.(
        `${goal.name}: a run at ${faultSizeText(size)}, with the suspected votes`,
      );
      return (await this.abstraction.findRunInSlices?.(goal, size, title)) ?? null;
    });
  }

  /**
   * Replays a solver's run through the model's rules. Returns null if there is no run, if the rules
   * reject it, or if it misses the goal.
   * @throws InvalidModel
   */
  async confirm(run: SolverRun | null): Promise<ConfirmedRun | null> {
    const confirmed = (await run?.confirm()) ?? null;
    return this.isTruncated && confirmed?.notReplayed !== undefined ? null : confirmed;
  }

  /**
   * Tries to prove an invariant for any number of rounds. An attempt that a limit stops throws, so only
   * final results are kept. Calls with the same tools share their folded automata.
   * @param tools must have the scope of this prover.
   */
  async induct(name: string, tools: AbstractionTools): Promise<AllRounds.AllRoundsResult> {
    if (!this.inductions.has(name)) {
      const { AllRoundsProver } = await import("./all-rounds/all-rounds.ts");
      await tools.pause();
      if (this.#induction?.tools !== tools)
        this.#induction = {
          tools,
          prover: new AllRoundsProver(this.abstraction.extraction!, tools),
        };
      this.inductions.set(name, await this.#induction.prover.prove(name));
    }
    return this.inductions.get(name)!;
  }

  /** Takes over what a search assumes, since the proof relies on one of its statuses. */
  inheritAssumptions({ assumed = [] }: CheckReport): void {
    this.#assumed.push(...assumed);
  }
}
