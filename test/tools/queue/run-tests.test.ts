/** Runs Vitest on the files of `fixtures`, and reads the journal. */
import { join } from "node:path";
import { expect, it } from "vitest";
import { readResults, VITEST_FAILURE } from "../../../tools/queue/journal.ts";
import { root, temporaryFolder } from "../../cli/strategos.ts";
import { runNode } from "../../support/processes.ts";

const fixture = (name: string) => `test/tools/queue/fixtures/${name}.ts`;

/** Calls a function of `run-tests.ts` in a child, so that the failing fixtures print nothing here. */
const resultsOf = async (name: string, argumentsFor: (journal: string) => readonly unknown[]) => {
  const journal = join(temporaryFolder(), "journal");
  const call = `${name}(...${JSON.stringify(argumentsFor(journal))})`;
  const script = `await (await import("./tools/queue/run-tests.ts")).${call};`;
  const ended = await runNode(["--input-type=module", "-e", script], { cwd: root });
  expect(ended).toMatchObject({ status: 0 });
  return (name: string) => readResults(journal).get(name === VITEST_FAILURE ? name : fixture(name));
};

it("runs the required files after the deadline, and does not even load the optional ones", async () => {
  const queue = {
    required: ["passes", "fails", "throws-later"].map(fixture),
    optional: [fixture("does-not-load")],
  };
  const resultOf = await resultsOf("runQueue", (journal) => [queue, { journal, deadline: 0 }]);

  expect(resultOf("passes")).toMatchObject({ outcome: "passed", passed: 2, failures: [] });
  expect(resultOf("fails")).toMatchObject({
    outcome: "failed",
    passed: 1,
    failures: [expect.stringMatching(/^divides: expected 0.5/)],
  });
  expect(resultOf(VITEST_FAILURE)).toMatchObject({
    outcome: "failed",
    failures: ["uncaught error: nobody catches this"],
  });
  expect(resultOf("does-not-load")).toMatchObject({ outcome: "deferred", passed: 0, failures: [] });
});

it("runs optional files before the deadline, and fails one that does not load or kills its worker", async () => {
  const queue = { required: [], optional: ["does-not-load", "dies"].map(fixture) };
  const deadline = Number.MAX_SAFE_INTEGER;
  const resultOf = await resultsOf("runQueue", (journal) => [queue, { journal, deadline }]);

  expect(resultOf("does-not-load")?.failures).toEqual(["outside its tests: no such module"]);
  expect(resultOf("dies")?.outcome).toBe("failed");
});

it.runIf(process.platform === "linux")(
  "measures the CPU time of children, and the files that run but not those that are only loaded",
  async () => {
    const batch = { files: [fixture("passes")], latestStarts: {}, isRecorded: true };
    const resultOf = await resultsOf("runVitest", (journal) => [{ ...batch, journal }, []]);
    const { seconds, footprint } = resultOf("passes")!.measurement!;

    expect(seconds).toBeGreaterThan(0.9);
    expect(
      footprint.filter((file) => /^(?:checks\/(?:base\/text|engine)|models)/.test(file)),
    ).toEqual(["checks/base/text.ts"]);
  },
);
