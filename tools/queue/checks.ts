/** The first jobs of `.ci/run`: the installation, the static checks, and a new user's commands. */
import { type Job, type JobRun, runJob } from "./job.ts";

const job = (name: string, line: string): Job => ({ name, command: line.split(" ") });

const PROGRAMS = job("the installation of programs", "bash .ci/programs");
const PACKAGES = job(
  "the installation of packages",
  "node tools/scripts/ready.mjs --examples --site",
);

export const STATIC_CHECKS: readonly Job[] = [
  // The linter has to infer all types, so it reports the compiler's errors at little extra cost.
  job("lint and types", "npm run lint -- --type-check"),
  job("dead code", "npm run deadcode"),
  job("format", "npm run format:check"),
  job("the package", "npm run package:check"),
];

/** @param journal gets the results of the new user's `npm test`. */
export const newUserJob = (journal: string): Job => ({
  name: "npm start and npm test, as a new user",
  command: ["bash", ".ci/new-user", journal],
});

/**
 * Installs what the tests need, and runs the given checks. A failure does not stop the others.
 * @param onRun is called for an installation only if it fails, since it is no test.
 */
export const runChecks = async (
  checks: readonly Job[],
  onRun: (run: JobRun) => void,
): Promise<void> => {
  const install = async (installation: Job): Promise<void> => {
    const run = await runJob(installation);
    if (run.result.outcome !== "passed") onRun(run);
  };
  const runInTurn = async (jobs: readonly Job[]): Promise<void> => {
    for (const next of jobs) onRun(await runJob(next));
  };

  // Only the static checks need the packages: the new user has a copy of the sources.
  await Promise.all([
    install(PROGRAMS),
    install(PACKAGES).then(() =>
      runInTurn(checks.filter((check) => STATIC_CHECKS.includes(check))),
    ),
    runInTurn(checks.filter((check) => !STATIC_CHECKS.includes(check))),
  ]);
};
