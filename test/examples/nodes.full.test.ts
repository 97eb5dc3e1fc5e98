import { join } from "node:path";
import { describe, it } from "vitest";
import type { WorkloadName } from "../../checks/harness/maelstrom/names.ts";
import type { ProgramReport } from "../../checks/harness/maelstrom/report.ts";
import type { ProgramOptions } from "../../checks/harness/maelstrom/test-program.ts";
import { run } from "../harness/maelstrom/programs.ts";

type Case = readonly [
  file: string,
  workload: WorkloadName,
  defects: readonly string[],
  options?: Partial<ProgramOptions>,
];

const RACY = { latency: 2, concurrency: 6 };

const CASES: readonly Case[] = [
  ["echo.mjs", "echo", ["shouts"], { nodeCount: 1 }],
  ["unique-ids.py", "unique-ids", ["only-counts"]],
  ["unique-ids.py", "unique-ids", ["no-epoch"], { faults: ["crash"], nodeCount: 1 }],
  ["broadcast.mjs", "broadcast", ["no-retries"], { faults: ["partition"], nodeCount: 3 }],
  ["g-set.py", "g-set", ["overwrites"], { faults: ["partition"] }],
  // The nodes without a client first meet seq-kv in their final read.
  ["counter.py", "g-counter", ["stale-reads"], { nodeCount: 3, concurrency: 1 }],
  ["counter.py", "pn-counter", ["blind-writes"], RACY],
  ["lin-kv.mjs", "lin-kv", ["stale-reads", "split-brain"], { faults: ["partition"] }],
  ["lin-kv.mjs", "lin-kv", ["forgets"], { faults: ["crash"], nodeCount: 1 }],
  ["lin-kv.mjs", "lin-kv", [], { faults: ["duplicate"] }],
  ["txn.mjs", "txn-list-append", ["blind-writes", "trusts-lww"], RACY],
  ["txn.mjs", "txn-rw-register", ["blind-writes"], RACY],
  ["kafka.mjs", "kafka", ["blind-writes", "off-by-one"], RACY],
];

/** Repeats a run, three times as long each time, until it is conclusive: machines can be slow. */
const reportOf = async (
  example: Case,
  args: readonly string[],
  isConclusive: (report: ProgramReport) => boolean,
  seconds = 1,
): Promise<ProgramReport> => {
  const [file, workload, , options] = example;
  const interpreter = file.endsWith(".py") ? ["python3", "-B"] : [process.execPath];
  const { report } = await run([...interpreter, join("examples/nodes", file), ...args], {
    workload,
    nodeCount: 2,
    seconds,
    rate: 200 / seconds,
    interval: seconds / 3,
    recovery: seconds * 0.7,
    seed: seconds,
    ...options,
  });
  return isConclusive(report) || report.problem !== null || seconds > 20
    ? report
    : reportOf(example, args, isConclusive, seconds * 3);
};

for (const example of CASES) {
  const [file, workload, defects, { faults = [] } = {}] = example;

  describe.concurrent(`${file} in ${workload}, with ${faults[0] ?? "no fault"}`, () => {
    it("passes", async ({ expect }) => {
      // Only gossip needs time to converge. Any other violation counts, however short the run.
      const report = await reportOf(example, [], ({ verdict, history, refused }) =>
        verdict === "violated"
          ? history?.object !== "set"
          : verdict === "nothing-found" && refused === undefined,
      );
      expect(report).toMatchObject({ problem: null, reasons: [], verdict: "nothing-found" });
      expect(report.refused).toBeUndefined();
    });

    it.for(defects)("fails with the defect %s", async (defect, { expect }) => {
      const report = await reportOf(example, [defect], ({ verdict }) => verdict === "violated");
      expect(report).toMatchObject({ problem: null, verdict: "violated" });
      expect(report.conflict).not.toEqual([]);
    });
  });
}
