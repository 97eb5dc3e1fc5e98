/** Generates and checks the unguided random schedules of one seed, one at a time. */
import type { Instance } from "../../model/instance.ts";
import {
  propertyScope,
  isViolation,
  type CheckedProperty,
} from "../../model/properties/checked-property.ts";
import type { Counterexample } from "../../results/report.ts";
import { drawSchedule } from "./draw.ts";
import { StateChecker } from "../../engine/evaluation/state-checker.ts";
import { isLiveness, LivenessChecker } from "./liveness.ts";
import { minimised, minimisedForLiveness } from "./minimise.ts";
import { Random } from "../../base/random.ts";
import type {
  NotChecked,
  RunCoverage,
  SimulateOptions,
  SimulateReport,
} from "../../results/simulate-report.ts";
import { SimulatedProperties, type Checked } from "./properties.ts";
import { Tally } from "./tally.ts";
import { PathWalker, type WalkedPath } from "./walker.ts";

/** A schedule that ends with a violation. */
export interface ViolatingSchedule {
  readonly property: CheckedProperty;
  readonly path: WalkedPath;
}

/** The parts of a report that its schedules determine. */
export interface Outcome
  extends Checked, Pick<SimulateReport, "property" | "coverage" | "stopped" | "counterexample"> {
  /** The number of schedules that were run. */
  readonly done: number;
}

export class Simulation {
  /** The number of schedules run so far. */
  done = 0;
  readonly #walker: PathWalker;
  readonly #stateChecker: StateChecker;
  readonly #tally: Tally;
  readonly #random: Pick<SimulateReport["random"], "seed" | "steps">;
  readonly #properties: SimulatedProperties;
  readonly #liveness: readonly LivenessChecker[];
  /** The liveness properties that could be evaluated in at least one state. */
  readonly #evaluated = new Set<CheckedProperty>();

  constructor(
    instance: Instance,
    options: Pick<SimulateOptions, "properties" | "parameters">,
    random: Pick<SimulateReport["random"], "seed" | "steps">,
  ) {
    this.#properties = new SimulatedProperties(instance, options);
    const checkedProperties = this.#properties.all;
    this.#walker = new PathWalker(instance, checkedProperties);
    this.#stateChecker = new StateChecker(this.#walker.tables, checkedProperties);
    this.#tally = new Tally(this.#walker, this.#stateChecker);
    this.#random = random;
    this.#liveness = checkedProperties
      .filter((property) => property.decides && isLiveness(property))
      .map((property) => new LivenessChecker(this.#walker, this.#stateChecker, property));
  }

  /** Reports which of the selected properties the schedules so far have checked. */
  checked(violated: string | null): Checked {
    return this.#properties.checked(violated, (property) => this.#gapOf(property));
  }

  get coverage(): RunCoverage {
    return this.#tally.coverage;
  }

  /**
   * Runs the next schedule, and returns its violation or null. Each schedule has a separate PRNG
   * stream, and prefers states that no earlier schedule has visited.
   */
  play(): ViolatingSchedule | null {
    const { seed, steps } = this.#random;
    const random = new Random(seed, ++this.done);
    const drawing = { random, steps, isKnown: this.#tally.hasVisited };
    let property: CheckedProperty | null = null;
    const met = new Set<CheckedProperty>();
    const path = drawSchedule(this.#walker, this.#stateChecker, drawing, (moment) => {
      const settled = this.#stateChecker.settled(moment);
      for (const one of settled) if (!isViolation(one)) met.add(one);
      property ??= settled.find((one) => one.decides && isViolation(one)) ?? null;
      this.#tally.state(moment);
      return property !== null;
    });
    this.#tally.run(path, met);
    const [liveness = null] = this.#liveness.flatMap((checker) => this.#check(checker, path) ?? []);
    return property === null ? liveness : { property, path };
  }

  /** Returns the minimised counterexample for a violation found by `play`. */
  counterexampleOf({ property, path }: ViolatingSchedule): Counterexample {
    const checker = this.#liveness.find((one) => one.property === property);
    if (checker !== undefined) {
      const shortest = minimisedForLiveness(this.#walker, this.#stateChecker, path, checker);
      return checker.counterexampleOf(shortest)!;
    }
    const shortest = minimised(this.#walker, this.#stateChecker, path, property);
    return this.#walker.counterexampleOf(shortest, property);
  }

  #check(checker: LivenessChecker, path: WalkedPath): ViolatingSchedule | null {
    const { property } = checker;
    const results = checker.resultsAlong(path);
    if (results.some((result) => result !== null)) this.#evaluated.add(property);
    const length = results.indexOf("violated");
    return length < 0 ? null : { property, path: this.#walker.prefixOf(path, length) };
  }

  #gapOf(property: CheckedProperty): NotChecked["reason"] | null {
    if (property.refinement?.hasMoved === false) return "stutters";
    if (isLiveness(property)) return this.#evaluated.has(property) ? null : "not-quiescent";
    return propertyScope(property) === "final" && !this.#tally.hasSeenQuiescence
      ? "not-quiescent"
      : null;
  }
}
