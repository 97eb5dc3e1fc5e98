/**
 * What a proof needs from a description of a model's runs at all sizes. There are two:
 *
 * - *Flows* (`flows/`) count messages on the moves of an automaton. They decide invariants, also of
 *   protocols with many rounds, leaders and certificates.
 * - *Configurations* (`configuration-abstraction.ts`) keep what a node has sent in its location. That
 *   takes far more locations, but also decides liveness and synchronous rounds.
 */
import type { Property } from "../../../models/language/protocol.ts";
import type { Deadline } from "../../base/deadline.ts";
import type { FaultSize } from "../../results/prove-report.ts";
import type { Formula, Solution } from "../solver/formula.ts";
import type { Solver } from "../solver/solver.ts";
import type { StepSystem } from "./activity/possible-steps.ts";
import type { Automaton } from "./automaton.ts";
import type { ConfirmedRun } from "./concrete-run.ts";
import type { Sources } from "../../model/functions/syntax/sources.ts";
import type { Alphabet } from "./flows/extraction/alphabet.ts";
import type { FlowAutomaton } from "./flows/automaton.ts";
import type { Family } from "./family.ts";
import type { OutsideFragment } from "./fragment.ts";
import type { SamplingCause } from "./symbolic/sampling.ts";

/** The states that violate a property or, for a witness (`sometimes`), that satisfy it. */
export interface PropertyGoal {
  readonly name: string;
  readonly kind: Property["kind"];
  /** The property's functions that were only tested on samples, each with the reason. */
  readonly samplingCauses?: readonly SamplingCause[];
  /** Set for a witness that only a search or a simulation can meet: why the solver cannot. */
  readonly obstacle?: string;
  /** The states in which the property is triggered or evaluated; absent if every run has one. */
  readonly premise?: PropertyGoal;
}

/** A run to a goal that the solver has found. */
export interface SolverRun {
  readonly size: FaultSize;
  /** The same run at other sizes: each solution of `formula` is a run, which `runOf` returns. */
  readonly variants: {
    readonly formula: Formula;
    readonly runOf: (values: Solution) => SolverRun;
  };
  /**
   * Replays the run through the model's rules. Returns null if they reject it, or it misses the goal.
   * @throws InvalidModel, Undecided
   */
  readonly confirm: () => Promise<ConfirmedRun | null>;
}

export interface ProofAbstraction {
  readonly automaton: Automaton | FlowAutomaton;
  readonly moves: number;
  /** The goal of each selected property, or the error that says why it is unsupported. */
  readonly goals: ReadonlyMap<string, PropertyGoal | OutsideFragment>;
  /** The model's rules that were only tested at sample sizes. */
  readonly samplingCauses: readonly SamplingCause[];
  /** The names of the functions whose result depends on the order of a set or map. */
  readonly orderDependent: ReadonlySet<string>;
  /** Describes the steps of the automaton, to find those that no run takes. */
  readonly describeSteps: () => StepSystem;
  /** Precisions count from 0. A higher one has fewer spurious solutions, and is slower to solve. */
  readonly maxPrecision: number;
  /** Builds a formula that has a solution at each size at which a run reaches one of the goals. */
  readonly reaching: (goals: readonly PropertyGoal[], precision: number) => Formula;
  /**
   * Looks for a run to a goal at a size that satisfies the condition. Null does not prove that there
   * is none.
   * @param title describes the solver's queries.
   */
  readonly findRun: (
    goal: PropertyGoal,
    condition: Formula,
    title: string,
    precision: number,
  ) => Promise<SolverRun | null>;
  /** Like `findRun` at one small size. It misses more runs, but finds a long one far sooner. */
  readonly findRunInSlices?: (
    goal: PropertyGoal,
    size: FaultSize,
    title: string,
  ) => Promise<SolverRun | null>;
  /**
   * Present if the automaton has fewer rounds than this family, in which its runs are replayed. Such
   * an abstraction finds runs, but proves nothing.
   */
  readonly requested?: Family;
  /** Present for flows, whose proofs can be extended to any number of rounds. */
  readonly extraction?: BoundedExtraction;
}

/** What a proof by flows has extracted for its fixed number of rounds. */
export interface BoundedExtraction {
  readonly automaton: FlowAutomaton;
  readonly alphabet: Alphabet;
  readonly sources: Sources;
}

export interface AbstractionTools {
  readonly solver: Solver;
  /** The sizes about which the proof will ask. Elsewhere, `reaching` may allow anything. */
  readonly scope: Formula;
  /** Is awaited between steps of long work, and throws `Undecided` on a timeout or an interrupt. */
  readonly pause: () => Promise<void>;
  readonly deadline: Deadline;
}
