/** Puts mutants to the test: which test notices each of them. */
import type { Class, Mutant } from "./mutant.ts";
import { runTests, type Outcome } from "./tests.ts";
import type { Workshop } from "./workshop.ts";

export interface MutantResult {
  readonly name: string;
  readonly class: Class;
  readonly file: string;
  /** `error`: it ended otherwise than by a test, and so nothing is known of it. */
  readonly outcome: "killed" | "survived" | "error";
  /** The test that killed it. */
  readonly test: string | null;
  readonly in: string | null;
  /** Whether that test had an opinion only when its time was up. */
  readonly late: boolean;
  /** Whether only tests other than its own have noticed it. */
  readonly elsewhere: boolean;
  readonly why: string | null;
  readonly seconds: number;
}

/** All that tests of the engine are, apart from those of what was built, and of the repository. */
const EVERYTHING = [
  "test/base/",
  "test/model/",
  "test/semantics/",
  "test/engine/",
  "test/analyses/",
  "test/models/",
  "test/fuzz/",
];

/** With a mutant, a test may take this much longer than its whole run took without one. */
const SLOWDOWN = { factor: 3, seconds: 30 };

interface Baseline {
  readonly outcome: Outcome;
  readonly seconds: number;
}

export class MutantRunner {
  readonly #workshop: Workshop;
  /** The run without a mutant, for each list of files. */
  readonly #baselines = new Map<string, Baseline>();

  constructor(workshop: Workshop) {
    this.#workshop = workshop;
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
    // One file at a time, so that the test that is named does not depend on which was faster.
    for (const file of mutant.tests) {
      const outcome = await this.#runWith(mutant, [file]);
      if (outcome.kind !== "passed") return [outcome, false];
    }
    return [await this.#runWith(mutant, EVERYTHING), true];
  }

  /** Runs tests with a mutant. If they fail without it too, nothing is known: that is `broken`. */
  async #runWith(mutant: Mutant, files: readonly string[]): Promise<Outcome> {
    const { outcome, seconds } = await this.#baselineOf(files);
    if (outcome.kind !== "passed") {
      const what = outcome.kind === "failed" ? `"${outcome.test}" in ${outcome.file}` : outcome.why;
      return { kind: "broken", why: `the tests do not pass without a mutant: ${what}` };
    }
    const limit = Math.ceil(SLOWDOWN.factor * seconds + SLOWDOWN.seconds);
    return this.#workshop.withMistake(mutant, () => runTests(this.#workshop.folder, files, limit));
  }

  async #baselineOf(files: readonly string[]): Promise<Baseline> {
    const [key, since] = [files.join(), performance.now()];
    const baseline = this.#baselines.get(key) ?? {
      outcome: await runTests(this.#workshop.folder, files),
      seconds: secondsSince(since),
    };
    this.#baselines.set(key, baseline);
    return baseline;
  }
}

const secondsSince = (since: number): number => (performance.now() - since) / 1_000;

const OUTCOMES = { passed: "survived", failed: "killed", broken: "error" } as const;
