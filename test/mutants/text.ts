/** Terminal and JSON output of `npm run mutants`. */
import type { Mutant } from "./mutant.ts";
import type { MutantResult } from "./runner.ts";

export const HELP = `Injects one bug at a time into the engine, and reports the test that
detects it. The work tree is not modified.

Usage: npm run mutants -- [options]

  --only NAME  only this mutant; repeatable
  --from NAME  this mutant and all after it, to resume a run
  --shard I/N  part I of N
  --bail       stop at the first mutant that is not killed
  --list       list the mutants
  --json       one JSON document
  --help       this text

Exit status: 0 if all are killed, 1 if one survives, 2 if inconclusive: the text of a mutant is
not found in the engine, tests fail without a mutant, or a run fails without a failing test.

Examples:
  npm run mutants
  npm run mutants -- --only every-row-is-new --only parent-is-off-by-one`;

export const lineOf = (trial: MutantResult): string => {
  const { outcome, name, class: kind, seconds } = trial;
  return `${outcome.padEnd(8)}  ${name}  (${kind})  ${endOf(trial)}, ${seconds.toFixed(1)} s`;
};

const endOf = (trial: MutantResult): string => {
  const { outcome, test, late, why, file } = trial;
  if (outcome === "error") return `${why}; it is in ${file}`;
  if (outcome === "survived") return `none of its tests detects it; it is in ${file}`;
  return `by ${late ? "a timeout of " : ""}"${test}" in ${trial.in}`;
};

export const summary = (trials: readonly MutantResult[]): string =>
  `${killedOf(trials)} of ${trials.length} mutants killed`;

const killedOf = (trials: readonly MutantResult[]): number =>
  trials.filter(({ outcome }) => outcome === "killed").length;

export const documentOf = (trials: readonly MutantResult[]): string =>
  JSON.stringify({ version: 1, mutants: trials, killed: killedOf(trials) }, null, 2);

export const listing = (mutants: readonly Mutant[], isJson: boolean): string => {
  if (isJson) return JSON.stringify({ version: 1, mutants }, null, 2);
  const width = Math.max(0, ...mutants.map(({ name }) => name.length));
  return mutants
    .map(({ name, class: kind, file }) => `${name.padEnd(width)}  ${kind}, in ${file}`)
    .join("\n");
};
