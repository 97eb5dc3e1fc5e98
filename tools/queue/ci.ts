/** The program behind `.ci/run`, which has installed the packages and built the project. */
import { availableParallelism } from "node:os";
import { isInShard } from "../../checks/analyses/suite/shards.ts";
import { planText } from "./arguments.ts";
import { newUserJob, runChecks, STATIC_CHECKS } from "./checks.ts";
import { readCiArguments, SCHEDULE } from "./ci-arguments.ts";
import { costliestFirst, readCosts } from "./costs.ts";
import { headCommit, recentlyChanged, workTreeState } from "./git.ts";
import { commandOf, type JobRun, jobText } from "./job.ts";
import { appendResult, readResults, resumeJournal, startJournal } from "./journal.ts";
import { seedOf } from "./order.ts";
import { mergeQueue } from "./plans/merge.ts";
import { type Queue, runQueue } from "./run-tests.ts";
import { soak } from "./soak/schedule.ts";
import { summaryOf } from "./summary.ts";
import { allTestFiles, onlyNodeFirst } from "./test-files.ts";

const MINUTE_MS = 60_000;
/** How many jobs of each kind `--plan` shows. */
const PLANNED_JOBS = 10;

const request = readCiArguments();
const { part, shard } = request;
const commit = headCommit();
const seed = request.seed ?? (commit === null ? Date.now() % 1e9 : seedOf(commit));
const changed = recentlyChanged();
const costs = readCosts();
/** `.ci/run` passes the time at which it began, so that the installation counts too. */
const began = Number(process.env["STRATEGOS_CI_START"]) * 1_000 || performance.timeOrigin;

/** A run of `--all` resumes from the journal of the same sources, shard and major version of Node. */
const state = part === "all" ? workTreeState() : null;
const journal =
  state === null
    ? "out/ci/journal"
    : `out/ci/${state}-${shard.index}-of-${shard.count}-node-${Number.parseInt(process.versions.node)}`;

/** `--record` only measures the test files. */
const hasChecks = part !== "soak" && shard.index === 1 && !request.isRecorded;
const checks = hasChecks ? [newUserJob(journal), ...STATIC_CHECKS] : [];
const hasSoak = part === "soak" || part === "merge";

const testQueue = (): Queue => {
  if (part === "soak") return { required: [], optional: [] };
  if (part === "all") {
    const all = costliestFirst(allTestFiles(), costs);
    return { required: onlyNodeFirst(all.filter((_, at) => isInShard(at, shard))), optional: [] };
  }
  const queue = mergeQueue(allTestFiles(), costs, { seed, changed });
  return part === "gate" ? { ...queue, optional: [] } : queue;
};

/** Imported on demand, since the laws and the catalogue take seconds to load. */
const soakJobs = async () => (await import("./soak/jobs.ts")).soakJobs(seed, changed);

const printPlan = async ({ required, optional }: Queue): Promise<void> => {
  if (hasChecks) console.log(["=== checks", ...checks.map(commandOf)].join("\n"));
  if (required.length > 0)
    console.log(planText(part === "all" ? "tests" : "gate", required, costs));
  if (optional.length > 0) console.log(planText("rotation", optional, costs));
  for (const [kind, jobs] of Object.entries(hasSoak ? await soakJobs() : {})) {
    console.log(`=== soak, the first ${kind}`);
    let count = 0;
    for (const job of jobs) {
      console.log(commandOf(job));
      if (++count === PLANNED_JOBS) break;
    }
  }
};

const announce = (title: string): void =>
  console.log(`=== minute ${((Date.now() - began) / MINUTE_MS).toFixed(1)}: ${title}`);

const report = (run: JobRun): void => {
  appendResult(journal, run.result);
  console.log(jobText(run));
};

/** Returns a test of whether a file or job has no result yet. */
const openNames = (): ((name: string) => boolean) => {
  const results = readResults(journal);
  return (name) => !results.has(name);
};

const runSoak = async (): Promise<void> => {
  const left = began + SCHEDULE.soakEnd * MINUTE_MS - Date.now();
  const minutes = request.soakMinutes ?? Math.max(SCHEDULE.minSoak, left / MINUTE_MS);
  announce(`the soak, for ${minutes.toFixed(0)} minutes, with seed ${seed}`);
  const options = { milliseconds: minutes * MINUTE_MS, lanes: availableParallelism() };
  await soak(Object.values(await soakJobs()), { ...options, onRun: report });
};

const runAll = async (queue: Queue): Promise<number> => {
  if (state !== null && !request.isFresh) resumeJournal(journal);
  else startJournal(journal);
  const done = readResults(journal).size;
  if (done > 0)
    console.log(`Resuming after ${done} passed files and checks; --again repeats them.`);

  announce(hasChecks ? "the static checks, and a new user's commands" : "the installation");
  const isOpen = openNames();
  await runChecks(
    checks.filter(({ name }) => isOpen(name)),
    report,
  );

  // The new user's `npm test` has run some of the files.
  const required = queue.required.filter(openNames());
  const { optional } = queue;
  if (required.length > 0)
    announce(
      `${required.length} test files, then ${optional.length} in rotation, with seed ${seed}`,
    );
  const deadline = began + SCHEDULE.rotationEnd * MINUTE_MS;
  const recorded = request.isRecorded ? required : [];
  await runQueue({ required, optional }, { journal, deadline, recorded });

  if (hasSoak) await runSoak();
  announce("the end");
  const { text, status } = summaryOf([...readResults(journal).values()], costs);
  console.log(text);
  return status;
};

if (request.isPlan) await printPlan(testQueue());
else process.exitCode = await runAll(testQueue());
