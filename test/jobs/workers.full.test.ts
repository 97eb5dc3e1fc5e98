/** `--threads` in the built program. The engine's tests must run without it, for the mutants. */
import { describe, expect, it } from "vitest";
import { main, strategos, temporaryFolder, write } from "../cli/strategos.ts";
import { twoPhaseFile } from "../cli/two-phase-file.ts";
import { ended, start } from "../support/processes.ts";

describe("the built program", () => {
  const words = ["check", twoPhaseFile, "--scenario", "rms-7", "--json"];

  it("prints the same document with --threads", async () => {
    const documents = [];
    for (const workers of ["1", "3"]) {
      const { out, status } = await strategos([...words, "--threads", workers]);
      documents.push({ ...JSON.parse(out), seconds: 0, status });
    }
    expect(documents[1]).toEqual({ ...documents[0], status: 0 });
  });

  it.each([
    ["check --all", "check --all two-phase-commit"],
    ["bounds", "bounds paxos --param prepare=1..2 --param accept=2..2"],
  ])("%s prints the same with --threads", async (_, line) => {
    const run = async (...more: string[]) => {
      const { out, status } = await strategos([...line.split(" "), "--json", ...more]);
      return { status, out: out.replace(/"(?:seconds|memory)":[^,}]*/g, "") };
    };
    const plain = await run("--jobs", "1", "--threads", "1");
    expect(plain.status).toBe(0);
    expect(await run("--jobs", "2", "--threads", "2")).toEqual(plain);
  });

  it.runIf(process.platform === "linux")("runs 10 threads in 8 GB of address space", async () => {
    const limited = ["-c", 'ulimit -v 8000000 && exec "$@"', "sh", process.execPath, main];
    const { status, err } = await ended(start("sh", [...limited, ...words, "--threads", "10"]));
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
      `  if (message?.queue !== undefined) void this.terminate();`,
      `};`,
      `export { default } from ${JSON.stringify(twoPhaseFile)};`,
    );
    const { status, err } = await strategos([
      "check",
      file,
      "--scenario",
      "rms-9",
      "--threads",
      "2",
    ]);
    expect(status).toBe(2);
    expect(err).toMatch(/^strategos: a worker thread of the search failed: .*--threads 1.*\n$/);
  });
});
