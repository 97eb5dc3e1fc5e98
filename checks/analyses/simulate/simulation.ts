/** Generates and checks the random schedules of one seed, one at a time. */
import type { Instance } from "../../model/instance.ts";
import {
  askedOf,
  claimsOf,
  isViolation,
  isWitness,
  type Claim,
} from "../../model/properties/claims.ts";
import type { Counterexample } from "../../results/report.ts";
import { drawSchedule } from "./draw.ts";
import { StateJudge } from "../../engine/evaluation/state-judge.ts";
import { isLiveness, LivenessChecker } from "./liveness.ts";
import { minimised, minimisedForLiveness } from "./minimise.ts";
import { Random } from "../../base/random.ts";
import type {
  NotChecked,
  RunCoverage,
  SimulateOptions,
  SimulateReport,
} from "../../results/simulate-report.ts";
import { Tally } from "./tally.ts";
import { Walker, type WalkedPath } from "./walker.ts";

/** A schedule that ends with a violation. */
export interface Found {
  readonly claim: Claim;
  readonly path: WalkedPath;
}

type Checked = Pick<SimulateReport, "properties" | "partlyChecked" | "notChecked">;

export class Simulation {
  /** The number of schedules run so far. */
  done = 0;
  readonly #walker: Walker;
  readonly #judging: StateJudge;
  readonly #tally: Tally;
  readonly #random: Pick<SimulateReport["random"], "seed" | "steps">;
  /** The names of the selected properties, in declaration order. */
  readonly #selected: readonly string[];
  readonly #liveness: readonly LivenessChecker[];
  /** The liveness properties that could be evaluated in at least one state. */
  readonly #evaluated = new Set<Claim>();

  constructor(
    instance: Instance,
    { properties, parameters }: Pick<SimulateOptions, "properties" | "parameters">,
    random: Pick<SimulateReport["random"], "seed" | "steps">,
  ) {
    const { model, scenario, bug } = instance;
    const all = claimsOf(instance, properties, parameters !== undefined);
    const isPlain = bug === null && properties === undefined && parameters === undefined;
    const pinned = isPlain && scenario.expect?.verdict === "violated" ? scenario.expect : null;
    // `check` reports liveness last. In simulation a liveness violation could come first and hide
    // the violation that the scenario expects.
    const claims = all.map((claim) =>
      pinned !== null && isLiveness(claim)
        ? { ...claim, decides: claim.name === pinned.property }
        : claim,
    );
    this.#walker = new Walker(instance, claims);
    this.#judging = new StateJudge(this.#walker.tables, claims);
    this.#tally = new Tally(this.#walker, this.#judging);
    this.#random = random;
    this.#selected = Object.keys(model.properties).filter(
      (name) => properties?.includes(name) ?? true,
    );
    this.#liveness = claims
      .filter((claim) => claim.decides && isLiveness(claim))
      .map((claim) => new LivenessChecker(this.#walker, this.#judging, claim));
  }

  /** Reports which of the selected properties the schedules so far have checked. */
  get checked(): Checked {
    const notChecked = this.#selected.flatMap((name) => {
      const reason = this.#whyNotChecked(name);
      return reason === null ? [] : [{ name, reason }];
    });
    const checked = this.#walker.claims.filter(({ name }) => this.#whyNotChecked(name) === null);
    return {
      properties: checked.map(({ name }) => ({ name })),
      partlyChecked: checked.filter(isLiveness).map(({ name }) => ({ name })),
      notChecked,
    };
  }

  get coverage(): RunCoverage {
    return this.#tally.coverage;
  }

  /**
   * Runs the next schedule, and returns its violation or null. Each schedule has a separate PRNG
   * stream, and prefers states that no earlier schedule has visited.
   */
  play(): Found | null {
    const { seed, steps } = this.#random;
    const random = new Random(seed, ++this.done);
    const drawing = { random, steps, isKnown: this.#tally.knows };
    let claim: Claim | null = null;
    const met = new Set<Claim>();
    const path = drawSchedule(this.#walker, this.#judging, drawing, (moment) => {
      const settled = this.#judging.settled(moment);
      for (const one of settled) if (!isViolation(one)) met.add(one);
      claim ??= settled.find((one) => one.decides && isViolation(one)) ?? null;
      this.#tally.state(moment);
      return claim !== null;
    });
    this.#tally.run(path, met);
    const [liveness = null] = this.#liveness.flatMap((checker) => this.#check(checker, path) ?? []);
    return claim === null ? liveness : { claim, path };
  }

  /** Returns the minimised counterexample for a violation found by `play`. */
  counterexampleOf({ claim, path }: Found): Counterexample {
    const checker = this.#liveness.find((one) => one.claim === claim);
    if (checker !== undefined) {
      const least = minimisedForLiveness(this.#walker, this.#judging, path, checker);
      return checker.counterexampleOf(least)!;
    }
    const least = minimised(this.#walker, this.#judging, path, claim);
    return this.#walker.counterexampleOf(least, claim);
  }

  #check(checker: LivenessChecker, path: WalkedPath): Found | null {
    const { claim } = checker;
    const results = checker.resultsAlong(path);
    if (results.some((result) => result !== null)) this.#evaluated.add(claim);
    const length = results.indexOf("violated");
    return length < 0 ? null : { claim, path: this.#walker.prefixOf(path, length) };
  }

  #whyNotChecked(name: string): NotChecked["reason"] | null {
    const claim = this.#walker.claims.find((one) => one.name === name);
    if (claim === undefined) return "rounds";
    if (!claim.decides && !isWitness(claim)) return "other-expected";
    if (isLiveness(claim)) return this.#evaluated.has(claim) ? null : "not-quiescent";
    return askedOf(claim) === "final" && !this.#tally.hasSeenRest ? "not-quiescent" : null;
  }
}
