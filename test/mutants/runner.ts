/** Runs the tests against each mutant, and records which test kills it. */
import type { Class, Mutant } from "./mutant.ts";
import { runTests, type Outcome } from "./tests.ts";
import type { SourceCopy } from "./source-copy.ts";

export interface MutantResult {
  readonly name: string;
  readonly class: Class;
  readonly file: string;
  /** `error` means inconclusive: the run failed for a reason other than a failing test. */
  readonly outcome: "killed" | "survived" | "error";
  /** The name of the test that killed the mutant. */
  readonly test: string | null;
  readonly in: string | null;
  /** Whether the killing test failed by timeout. */
  readonly late: boolean;
  readonly why: string | null;
  readonly seconds: number;
}

/** The test timeout with a mutant: `factor` times the baseline duration, plus `seconds`. */
const SLOWDOWN = { factor: 3, seconds: 30 };

interface Baseline {
  readonly outcome: Outcome;
  readonly seconds: number;
}

export class MutantRunner {
  readonly #copy: SourceCopy;
  /** Memo of baseline runs (without a mutant), keyed by test file. */
  readonly #baselines = new Map<string, Baseline>();

  constructor(copy: SourceCopy) {
    this.#copy = copy;
  }

  async try(mutant: Mutant): Promise<MutantResult> {
    const since = performance.now();
    const { name, class: kind, file } = mutant;
    const outcome = await this.#outcomeOf(mutant);
    return {
      name,
      class: kind,
      file,
      outcome: OUTCOMES[outcome.kind],
      test: outcome.kind === "failed" ? outcome.test : null,
      in: outcome.kind === "failed" ? outcome.file : null,
      late: outcome.kind === "failed" && outcome.late,
      why: outcome.kind === "broken" ? outcome.why : null,
      seconds: secondsSince(since),
    };
  }

  async #outcomeOf(mutant: Mutant): Promise<Outcome> {
    // Run one file at a time, so that the reported killing test does not depend on timing.
    for (const file of mutant.tests) {
      const outcome = await this.#runWith(mutant, file);
      if (outcome.kind !== "passed") return outcome;
    }
    return { kind: "passed" };
  }

  /** Runs tests against a mutant. The outcome is `broken` if they also fail without it. */
  async #runWith(mutant: Mutant, file: string): Promise<Outcome> {
    const { outcome, seconds } = await this.#baselineOf(file);
    if (outcome.kind !== "passed") {
      const what = outcome.kind === "failed" ? `"${outcome.test}" in ${outcome.file}` : outcome.why;
      return { kind: "broken", why: `the tests do not pass without a mutant: ${what}` };
    }
    const limit = Math.ceil(SLOWDOWN.factor * seconds + SLOWDOWN.seconds);
    return this.#copy.withMutant(mutant, () => runTests(this.#copy.folder, file, limit));
  }

  async #baselineOf(file: string): Promise<Baseline> {
    const since = performance.now();
    const baseline = this.#baselines.get(file) ?? {
      outcome: await runTests(this.#copy.folder, file),
      seconds: secondsSince(since),
    };
    this.#baselines.set(file, baseline);
    return baseline;
  }
}

const secondsSince = (since: number): number => (performance.now() - since) / 1_000;

const OUTCOMES = { passed: "survived", failed: "killed", broken: "error" } as const;
