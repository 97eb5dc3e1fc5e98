/** Tests that the soak's jobs cover what they should, and that their commands run. */
import { describe, expect, it } from "vitest";
import { checksOfModel } from "../../../checks/analyses/suite/model-checks.ts";
import { catalogue } from "../../../models/index.ts";
import { commandOf, type Job, runJob } from "../../../tools/queue/job.ts";
import { soakJobs } from "../../../tools/queue/soak/jobs.ts";
import { LAWS } from "../../laws/all.ts";
import { MUTANTS } from "../../mutants/catalogue.ts";
import { runNode } from "../../support/processes.ts";

/** The first jobs of a kind, since some kinds have no end. */
const jobsOf = (kind: string, seed = 1, changed: readonly string[] = []): readonly Job[] => {
  const jobs: Job[] = [];
  for (const job of soakJobs(seed, changed)[kind]!) if (jobs.push(job) === 1_000) break;
  return jobs;
};

const wordsOf = (jobs: readonly Job[]) => jobs.flatMap(({ command }) => command);

it.each(Object.keys(soakJobs(1, [])))("another seed begins with other %s", (kind) => {
  const first = (seed: number) => jobsOf(kind, seed).slice(0, 3).map(commandOf);
  expect(first(1)).toEqual(first(1));
  expect(first(1).filter((command) => first(2).includes(command))).toEqual([]);
});

it("tries every law with one seed, before it takes the next seed", () => {
  const jobs = jobsOf("laws", 7);
  const count = jobs.findIndex((job) => commandOf(job).includes("--seed 8 "));
  expect(wordsOf(jobs.slice(0, count))).toEqual(
    expect.arrayContaining(LAWS.map(({ name }) => name)),
  );
});

it("tries every mutant once, and first one of a changed file", () => {
  const names = MUTANTS.map(({ name }) => name);
  const { file } = MUTANTS.at(-1)!;
  const tried = wordsOf(jobsOf("mutants", 1, [file])).filter((word) => names.includes(word));
  expect(tried.toSorted()).toEqual(names.toSorted());
  expect(MUTANTS.find(({ name }) => name === tried[0])?.file).toBe(file);
});

it("selects the pinned result of each nightly check by exactly one job", async () => {
  // The titles are computed, so the file must be run to list them.
  const list = ["list", "test/models/kit/catalogue", "--mode", "nightly", "--no-static-parse"];
  const { out } = await runNode(["node_modules/vitest/vitest.mjs", ...list]);
  const titles = out.split("\n").map((line) => line.split(" > ").slice(1).join(" "));
  const pinned = titles.filter((title) => /pinned (?:result|length)/.test(title));
  const patterns = jobsOf("large checks")
    .filter(({ command }) => command.includes("-t"))
    .map(({ command }) => new RegExp(command.at(-1)!));

  const selected = patterns.map((pattern) => pinned.filter((title) => pattern.test(title)));
  const nightly = catalogue.flatMap(checksOfModel).filter(({ isNightly }) => isNightly);
  expect(selected.filter(({ length }) => length !== 1)).toEqual([]);
  expect(new Set(selected.flat()).size).toBe(nightly.length);
});

it("enlarges a test that reads its size through a helper, but not a test without sizes", () => {
  const words = wordsOf(jobsOf("large checks"));
  expect(words).toContain("test/models/kit/catalogue.full.test.ts");
  expect(words).not.toContain("test/tools/queue/journal.test.ts");
});

describe("the commands", () => {
  const fewStates = "--max-states 100 --expect budget-exceeded";

  // The added options make the large jobs tiny.
  it.concurrent.each([
    ["fuzzing", "--asynchronous", "--runs 1"],
    ["laws", "reduce", ""],
    ["mutants", "every-row-is-new", ""],
    ["large checks", "test/support/tiers.test.ts", ""],
    ["large checks", "rms-9", fewStates],
    ["large checks", "clients-3", fewStates],
    ["large checks", "srikanth-toueg", ""],
    ["large checks", "raft", "--runs 1"],
  ])("a job of the %s passes: %s", async (kind, word, options) => {
    const job = jobsOf(kind).find(({ command }) => command.includes(word))!;
    const command = [...job.command, ...options.split(" ").filter(Boolean)];
    const { result, output } = await runJob({ ...job, command });
    expect(result.outcome, output).toBe("passed");
  });
});
