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
  /** Whether the mutant survived its listed tests, so that all engine tests were run. */
  readonly elsewhere: boolean;
  readonly why: string | null;
  readonly seconds: number;
}

/** All engine tests, excluding those that need the build or inspect the repository. */
const EVERYTHING = [
  "test/base/",
  "test/model/",
  "test/semantics/",
  "test/engine/",
  "test/analyses/check/",
  "test/analyses/scenes/scenes.full.test.ts",
  "test/models/",
  "test/fuzz/",
];

/** The test timeout with a mutant: `factor` times the baseline duration, plus `seconds`. */
const SLOWDOWN = { factor: 3, seconds: 30 };

interface Baseline {
  readonly outcome: Outcome;
  readonly seconds: number;
}

export class MutantRunner {
  readonly #copy: SourceCopy;
  /** Memo of baseline runs (without a mutant), keyed by the list of test files. */
  readonly #baselines = new Map<string, Baseline>();

  constructor(copy: SourceCopy) {
    this.#copy = copy;
  }

  async try(mutant: Mutant): Promise<MutantResult> {
    const since = performance.now();
    const { name, class: kind, file } = mutant;
    const [outcome, elsewhere] = await this.#outcomeOf(mutant);
    return {
      name,
      class: kind,
      file,
      outcome: OUTCOMES[outcome.kind],
      test: outcome.kind === "failed" ? outcome.test : null,
      in: outcome.kind === "failed" ? outcome.file : null,
      late: outcome.kind === "failed" && outcome.late,
      elsewhere,
      why: outcome.kind === "broken" ? outcome.why : null,
      seconds: secondsSince(since),
    };
  }

  async #outcomeOf(mutant: Mutant): Promise<readonly [Outcome, boolean]> {
    // Run one file at a time, so that the reported killing test does not depend on timing.
    for (const file of mutant.tests) {
      const outcome = await this.#runWith(mutant, [file]);
      if (outcome.kind !== "passed") return [outcome, false];
    }
    return [await this.#runWith(mutant, EVERYTHING), true];
  }

  /** Runs tests against a mutant. The outcome is `broken` if they also fail without it. */
  async #runWith(mutant: Mutant, files: readonly string[]): Promise<Outcome> {
    const { outcome, seconds } = await this.#baselineOf(files);
    if (outcome.kind !== "passed") {
      const what = outcome.kind === "failed" ? `"${outcome.test}" in ${outcome.file}` : outcome.why;
      return { kind: "broken", why: `the tests do not pass without a mutant: ${what}` };
    }
    const limit = Math.ceil(SLOWDOWN.factor * seconds + SLOWDOWN.seconds);
    return this.#copy.withMutant(mutant, () => runTests(this.#copy.folder, files, limit));
  }

  async #baselineOf(files: readonly string[]): Promise<Baseline> {
    const [key, since] = [files.join(), performance.now()];
    const baseline = this.#baselines.get(key) ?? {
      outcome: await runTests(this.#copy.folder, files),
      seconds: secondsSince(since),
    };
    this.#baselines.set(key, baseline);
    return baseline;
  }
}

const secondsSince = (since: number): number => (performance.now() - since) / 1_000;

const OUTCOMES = { passed: "survived", failed: "killed", broken: "error" } as const;
