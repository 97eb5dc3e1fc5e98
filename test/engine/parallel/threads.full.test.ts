/** Searches on threads at the sizes where tables grow, states are repacked, and workers fail. */
import type { Worker } from "node:worker_threads";
import { describe, expect, it } from "vitest";
import { tuning } from "../../../checks/engine/parallel/coordinator.ts";
import type { Progress } from "../../../checks/index.ts";
import { catalogue } from "../../../models/index.ts";
import { main, root, strategos, temporaryFolder, write } from "../../cli/strategos.ts";
import paxos from "../../reference/paxos.ts";
import twoPhase from "../../reference/two-phase.ts";
import { ended, start } from "../../support/processes.ts";
import { checkOnThreads, expectSameOnThreads } from "../../support/threads.ts";

const named = (name: string) => catalogue.find((model) => model.name === name)!;
const REAL = { chunkBits: tuning.chunkBits, lead: tuning.lead };

describe("threads change nothing in the report", () => {
  it.each([2, 5])("of TwoPhase 7, with %i threads", async (workers) => {
    const options = { scenario: "rms-7", workers };
    const { report, expanded } = await expectSameOnThreads(twoPhase, options, { chunkBits: 8 });
    expect(report.states).toBe(296_448);
    expect(expanded).toBeGreaterThan(report.states / 2);
  });

  it("of TwoPhase 7, where the main thread competes for chunks", async () => {
    const { report } = await expectSameOnThreads(twoPhase, { scenario: "rms-7" }, REAL);
    expect(report.generated).toBe(2_744_706);
  });

  it.each([
    ["a state limit", { maxStates: 100_001 }, "states"],
    ["a depth limit", { maxDepth: 9 }, "depth"],
  ])("at %s", async (_, limit, stopped) => {
    const options = { scenario: "rms-7", ...limit };
    const { report } = await expectSameOnThreads(twoPhase, options, { chunkBits: 8 });
    expect(report.stopped).toBe(stopped);
  });

  it("of Paxos, with its history variable", async () => {
    const { expanded } = await expectSameOnThreads(
      paxos,
      { scenario: Object.keys(paxos.scenarios)[1]! },
      { chunkBits: 5 },
    );
    expect(expanded).toBeGreaterThan(0);
  });

  it("of Raft, with symmetry and action properties", async () => {
    const options = { scenario: "three-terms", maxStates: 100_000 };
    const { expanded } = await expectSameOnThreads(named("raft"), options, { chunkBits: 6 });
    expect(expanded).toBeGreaterThan(20_000);
  });
});

it("an interrupted search has expanded exactly the states that it counts", async () => {
  const interrupt = new AbortController();
  const onProgress = ({ workers }: Progress): void => {
    if ((workers?.expanded ?? 0) > 10_000) interrupt.abort();
  };
  const options = { scenario: "rms-8", signal: interrupt.signal, onProgress };
  const { report } = await checkOnThreads(twoPhase, options, { chunkBits: 8 });
  expect(report.stopped).toBe("interrupt");
  expect(report.rules.reduce((sum, { times }) => sum + times, report.initial)).toBe(
    report.generated,
  );
});

it("a worker that dies ends the check, and the next one gets a new worker", async () => {
  const started: Worker[] = [];
  const note = (worker: Worker): void => void started.push(worker);
  const onProgress = ({ workers }: Progress): void => {
    if ((workers?.expanded ?? 0) > 0) for (const worker of started) void worker.terminate();
  };
  process.on("worker", note);
  // More threads than any other test leaves idle, so that one is new.
  const options = { scenario: "rms-8", workers: 6, onProgress };
  const checked = checkOnThreads(twoPhase, options, { chunkBits: 8, lead: 1, patience: 3 });
  await expect(checked.finally(() => process.off("worker", note))).rejects.toThrow(
    /^a worker thread of the search failed: /,
  );
  await expectSameOnThreads(twoPhase, { scenario: "rms-5" });
});

describe("the built program", () => {
  const model = `${root}test/reference/two-phase.ts`;
  const words = ["check", model, "--scenario", "rms-7", "--json"];

  it("prints the same document with --workers", async () => {
    const documents = [];
    for (const workers of ["1", "3"]) {
      const { out, status } = await strategos([...words, "--workers", workers]);
      documents.push({ ...JSON.parse(out), seconds: 0, status });
    }
    expect(documents[1]).toEqual({ ...documents[0], status: 0 });
  });

  it.each([
    ["check --all", "check --all two-phase-commit"],
    ["bounds", "bounds paxos --param prepare=1..2 --param accept=2..2"],
  ])("%s prints the same with --workers", async (_, line) => {
    const run = async (...more: string[]) => {
      const { out, status } = await strategos([...line.split(" "), "--json", ...more]);
      return { status, out: out.replace(/"(?:seconds|memory)":[^,}]*/g, "") };
    };
    const plain = await run("--jobs", "1", "--workers", "1");
    expect(plain.status).toBe(0);
    expect(await run("--jobs", "2", "--workers", "2")).toEqual(plain);
  });

  it.runIf(process.platform === "linux")("runs 10 threads in 5 GB of address space", async () => {
    const limited = ["-c", 'ulimit -v 5000000 && exec "$@"', "sh", process.execPath, main];
    const { status, err } = await ended(start("sh", [...limited, ...words, "--workers", "10"]));
    expect({ status, err }).toEqual({ status: 0, err: "" });
  });

  it("says in one line that a worker has died", async () => {
    const file = write(
      temporaryFolder(),
      "kills.ts",
      `import { Worker } from "node:worker_threads";`,
      `const { postMessage } = Worker.prototype;`,
      `Worker.prototype.postMessage = function (message, ...more) {`,
      `  postMessage.call(this, message, ...more);`,
      `  if (message?.board !== undefined) void this.terminate();`,
      `};`,
      `export { default } from ${JSON.stringify(model)};`,
    );
    const { status, err } = await strategos([
      "check",
      file,
      "--scenario",
      "rms-9",
      "--workers",
      "2",
    ]);
    expect(status).toBe(2);
    expect(err).toMatch(/^strategos: a worker thread of the search failed: .*--workers 1.*\n$/);
  });
});
