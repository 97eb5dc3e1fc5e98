/**
 * The jobs of the soak, in four kinds. The seed chooses their random models and their order. Each
 * command stops at its first failure, since a job that the deadline kills counts as deferred.
 */
import { chunks } from "../../../checks/base/collections.ts";
import { interleaved } from "../../../checks/analyses/suite/shards.ts";
import { LAWS } from "../../../test/laws/all.ts";
import { OF_METHODS } from "../../../test/laws/of-methods.ts";
import { MUTANTS } from "../../../test/mutants/catalogue.ts";
import type { Job } from "../job.ts";
import { changedFirst, shuffled } from "../order.ts";
import { largeJobs } from "./large-jobs.ts";

/** A process needs ten seconds to load the sources, so a job has several laws or mutants. */
const GROUP_SIZE = 4;
const FUZZED_MODELS = 200;
const FUZZED_FAMILIES = ["asynchronous", "traitors", "time", "rounds", "promises"];

/** The jobs of one seed, then those of the next, and so on. */
function* fromSeed(seed: number, jobsOf: (seed: number) => readonly Job[]): Iterable<Job> {
  for (let next = seed; ; next++) yield* jobsOf(next % 1e9);
}

/** The law of methods matters most, so its jobs alternate with those of all other laws. */
const lawJobs = (seed: number): readonly Job[] => {
  const others = LAWS.filter((law) => !OF_METHODS.includes(law));
  const groupsOf = (laws: typeof LAWS) =>
    chunks(
      shuffled(
        laws.map(({ name }) => name),
        seed,
      ),
      GROUP_SIZE,
    );
  return interleaved([groupsOf(OF_METHODS), groupsOf(others)]).map((names) => ({
    name: `the laws ${names.join(", ")}, with seed ${seed}`,
    command: ["npm", "run", "laws", "--", "--bail", "--quick", "--seed", `${seed}`, ...names],
  }));
};

const fuzzJobs = (seed: number): readonly Job[] =>
  shuffled(FUZZED_FAMILIES, seed).map((family) => ({
    name: `the fuzzer's family ${family}, with seed ${seed}`,
    command: `npm run fuzz -- --${family} --seed ${seed} --runs ${FUZZED_MODELS}`.split(" "),
  }));

/**
 * A job's mutants have the same tests, which then run only once without a mutant. Jobs for changed files
 * alternate with the others, so that a long list of changes cannot keep every run on the same ones.
 */
const mutantJobs = (seed: number, changed: readonly string[]): readonly Job[] => {
  const mutants = shuffled(MUTANTS, seed, ({ name }) => name);
  const groupsOf = (some: typeof MUTANTS) =>
    [...Map.groupBy(some, ({ tests }) => tests[0]).values()].map((same) =>
      chunks(same, GROUP_SIZE),
    );
  const ofChanged = mutants.filter(({ file }) => changed.includes(file));
  const others = mutants.filter((mutant) => !ofChanged.includes(mutant));
  return interleaved([
    groupsOf(changedFirst(ofChanged, changed, ({ file }) => file)).flat(),
    interleaved(groupsOf(others)),
  ])
    .map((group) => group.map(({ name }) => name))
    .map((names) => ({
      name: `the mutants ${names.join(", ")}`,
      command: ["npm", "run", "mutants", "--", "--bail", ...names.flatMap((it) => ["--only", it])],
    }));
};

/** @param changed the recently changed files, the most recent first. */
export const soakJobs = (
  seed: number,
  changed: readonly string[],
): Readonly<Record<string, Iterable<Job>>> => ({
  mutants: mutantJobs(seed, changed),
  laws: fromSeed(seed, lawJobs),
  fuzzing: fromSeed(seed, fuzzJobs),
  "large checks": largeJobs(seed),
});
