/**
 * Mutation testing: injects one bug at a time into the engine, and reports the test that kills it.
 * Runs in a copy of the repository, so the work tree is never modified.
 *
 *     npm run mutants                 all mutants
 *     npm run mutants -- --only NAME  this mutant; repeatable
 *     npm run mutants -- --from NAME  this mutant and all after it, to resume a run
 *     npm run mutants -- --shard 2/3  the second of three parts
 *     npm run mutants -- --list       lists their names
 */
import { fileURLToPath } from "node:url";
import { killChildren } from "../support/processes.ts";
import { MUTANTS } from "./catalogue.ts";
import { StaleMutant } from "./mutant.ts";
import { readArguments, type Request } from "./request.ts";
import { MutantRunner, type MutantResult } from "./runner.ts";
import { documentOf, lineOf, summary } from "./text.ts";
import { SourceCopy } from "./source-copy.ts";

const root = fileURLToPath(new URL("../..", import.meta.url));

/** Kills child processes and removes the repository copy on exit, including on signals. */
const cleanUpWith = (copy: SourceCopy): void => {
  process.on("exit", () => {
    killChildren();
    copy.remove();
  });
  for (const [signal, status] of [
    ["SIGINT", 130],
    ["SIGTERM", 143],
    ["SIGHUP", 129],
  ] as const)
    process.on(signal, () => process.exit(status));
};

const tryAll = async ({ mutants, isJson, bails }: Request): Promise<readonly MutantResult[]> => {
  const copy = new SourceCopy();
  cleanUpWith(copy);
  copy.fill(root);
  for (const mutant of mutants) copy.assertApplies(mutant);
  const runner = new MutantRunner(copy);
  const say = (line: string): void => (isJson ? undefined : console.log(line));
  const trials: MutantResult[] = [];
  for (const mutant of mutants) {
    const trial = await runner.try(mutant);
    trials.push(trial);
    say(lineOf(trial));
    if (bails && trial.outcome !== "killed") break;
  }
  return trials;
};

const main = async (): Promise<number> => {
  const request = readArguments(process.argv.slice(2), MUTANTS);
  if (typeof request === "string") {
    console.error(`mutants: ${request}`);
    return 2;
  }
  if (request.print !== null) {
    console.log(request.print);
    return 0;
  }
  try {
    const trials = await tryAll(request);
    console.log(request.isJson ? documentOf(trials) : summary(trials));
    if (trials.some(({ outcome }) => outcome === "error")) return 2;
    return trials.every(({ outcome }) => outcome === "killed") ? 0 : 1;
  } catch (error) {
    if (!(error instanceof StaleMutant)) throw error;
    console.error(`mutants: ${error.message}`);
    return 2;
  }
};

process.exitCode = await main();
