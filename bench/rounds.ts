/** Runs all benchmark cases, interleaved over several repetitions. */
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

interface Entry {
  readonly of: Case;
  readonly isDepthFirst: boolean | null;
  readonly measure: () => Promise<Measurement>;
  readonly measurements: Measurement[];
}

const ROUNDS = 3;

/** @param compiled the folder of the compiled scripts */
export const measureRepeatedly = async (
  options: Options,
  compiled: string,
  spin: Spin | null,
): Promise<{ readonly read: Reads; readonly results: readonly Result[] }> => {
  const rounds = options.quick || options.smoke ? 1 : ROUNDS;
  const entries = CASES.filter((of) => isWanted(of, options)).flatMap((of) =>
    of.explorer === "spin" ? entriesOfSpin(of, spin) : [entryOf(of, compiled)],
  );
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

const isWanted = ({ name, when }: Case, { quick, smoke, only }: Options): boolean =>
  name.toLowerCase().includes(only.toLowerCase()) &&
  (when === "smoke") === smoke &&
  (smoke || when === "always" || (when === "quick") === quick);

/** Runs a benchmark in a new process, so that peak memory is measured in isolation. */
const entryOf = (of: Case, compiled: string): Entry => ({
  of,
  isDepthFirst: null,
  measure: async () => {
    const args = [of.explorer, of.model, of.scenario];
    return (await runJsonScript(`${compiled}/measure.js`, args)) as Measurement;
  },
  measurements: [],
});

/** One benchmark per SPIN configuration. All but the first are measured only once. */
const entriesOfSpin = (of: Case, spin: Spin | null): readonly Entry[] =>
  (spin?.variants ?? []).map((variant, index) => ({
    of: index === 0 ? of : { ...of, name: `${of.name}, ${variant.name}`, when: "full, once" },
    isDepthFirst: variant.isDepthFirst,
    measure: () =>
      spin!.measure(variant, { name: of.model, size: Number(of.scenario.replace(/\D/g, "")) }),
    measurements: [],
  }));

/** Shows progress in a single line of a terminal. */
const showProgress = (what: string): void => {
  if (process.stderr.isTTY) process.stderr.write(`\r${what.padEnd(60)}\r`);
};
