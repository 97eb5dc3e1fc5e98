/** Runs all benchmark cases, interleaved over several repetitions. */
import { isAimedAt } from "./aims.ts";
import { CASES } from "./cases.ts";
import type { Case } from "./case.ts";
import { runJsonScript } from "./command.ts";
import type { Measurement } from "./measure.ts";
import type { Reads } from "./reads.ts";
import { resultOf, type Result } from "./result.ts";
import type { Spin } from "./spin.ts";

export interface Options {
  readonly json: boolean;
  readonly quick: boolean;
  readonly smoke: boolean;
  readonly "spin-all": boolean;
  readonly only: string;
}

/** The options that only the comparison of explorers reads. */
export interface CaseOptions extends Options {
  readonly aims: boolean;
  readonly baseline?: string;
}

/** The explorers that a machine may lack; null if it does. */
interface Rivals {
  readonly spin: Spin | null;
  /** The folder of the compiled scripts for the baseline revision. */
  readonly baseline: string | null;
}

interface Entry {
  readonly of: Case;
  readonly isDepthFirst: boolean | null;
  readonly measure: () => Promise<Measurement>;
  readonly measurements: Measurement[];
}

const ROUNDS = 3;

/** @param compiled the folder of the compiled scripts */
export const measureRepeatedly = async (
  options: CaseOptions,
  compiled: string,
  { spin, baseline }: Rivals,
): Promise<{ readonly read: Reads; readonly results: readonly Result[] }> => {
  const rounds = options.quick || options.smoke || options.aims ? 1 : ROUNDS;
  const entries = casesFor(options).flatMap((of) => {
    if (of.explorer === "spin") return entriesOfSpin(of, spin);
    const folder = of.explorer === "baseline" ? baseline : compiled;
    return folder === null ? [] : [entryOf(of, folder)];
  });
  const reads: Reads[] = [];
  for (let round = 1; round <= rounds; round++) {
    showProgress(`round ${round} of ${rounds}`);
    reads.push(
      (await runJsonScript(`${compiled}/reads.js`, options.smoke ? ["--smoke"] : [])) as Reads,
    );
    for (const { of, measure, measurements } of entries) {
      if (round > 1 && of.when === "full, once") continue;
      showProgress(`round ${round} of ${rounds}: ${of.name}`);
      measurements.push(await measure());
    }
  }
  showProgress("");
  const ordered = reads.toSorted((a, b) => a.nanoseconds - b.nanoseconds);
  const read = ordered[Math.floor(rounds / 2)]!;
  const results = entries.map(({ of, measurements, isDepthFirst }) => ({
    ...resultOf(of, measurements, read.nanoseconds),
    isDepthFirst,
  }));
  return { read, results };
};

export const casesFor = (options: CaseOptions): readonly Case[] =>
  CASES.filter((of) => isWanted(of, options) && (!options.aims || isAimedAt(of)));

const isWanted = ({ name, when }: Case, { quick, smoke, only }: Options): boolean =>
  name.toLowerCase().includes(only.toLowerCase()) &&
  (when === "smoke") === smoke &&
  (smoke || when === "always" || (when === "quick") === quick);

/** Runs a benchmark in a new process, so that peak memory is measured in isolation. */
const entryOf = (of: Case, compiled: string): Entry => ({
  of,
  isDepthFirst: null,
  measure: async () =>
    (await runJsonScript(`${compiled}/measure.js`, [JSON.stringify(of)])) as Measurement,
  measurements: [],
});

/** One benchmark per SPIN configuration. All but the first are measured only once. */
const entriesOfSpin = (of: Case, spin: Spin | null): readonly Entry[] =>
  (spin?.variants ?? []).map((variant, index) => ({
    of: index === 0 ? of : { ...of, name: `${of.name}, ${variant.name}`, when: "full, once" },
    isDepthFirst: variant.isDepthFirst,
    measure: () => spin!.measure(variant, of.promela!, of.states!),
    measurements: [],
  }));

/** Shows progress in a single line of a terminal. */
const showProgress = (what: string): void => {
  if (process.stderr.isTTY) process.stderr.write(`\r${what.padEnd(60)}\r`);
};
