import { mkdirSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { afterEach, expect, it, vi } from "vitest";
import { runPrintingScript } from "../../../tools/bench/command.ts";
import { printTable, showProgress } from "../../../tools/bench/output.ts";
import { type Build, scriptOf, withFolder } from "../../../tools/bench/program.ts";
import { measureSimulation } from "../../../tools/bench/simulate.ts";

afterEach(() => void vi.restoreAllMocks());

/** Records each write to stdout and stderr, which are pipes in a worker of Vitest. */
const recordWrites = (onOutput?: (text: string) => void) => {
  const writes: [stream: "stdout" | "stderr", text: string][] = [];
  for (const stream of ["stdout", "stderr"] as const)
    vi.spyOn(process[stream], "write").mockImplementation((text) => {
      writes.push([stream, String(text)]);
      if (stream === "stdout") onOutput?.(String(text));
      return true;
    });
  return writes;
};

/** Calls `work` with a build that has only one script. */
const withScript = (name: string, source: string, work: (build: Build) => Promise<void>) =>
  withFolder((root) => {
    const build = { name: "now", root };
    mkdirSync(dirname(scriptOf(build, name)), { recursive: true });
    writeFileSync(scriptOf(build, name), source);
    return work(build);
  });

it("prints progress in plain lines without a terminal, apart from the tables", () => {
  const writes = recordWrites();
  showProgress("compiling");
  printTable(["a", "b"]);
  expect(writes).toEqual([
    ["stderr", "... compiling\n"],
    ["stdout", "a\nb\n\n"],
  ]);
});

it("passes on a script's results while it runs, and its progress", async () => {
  const source = `
    console.error("a warning\\n... round 1");
    console.log(String(process.pid));
    setTimeout(() => {}, 600_000);`;
  await withScript("waits", source, async (build) => {
    // The script is ended in response to its output, which therefore came while it ran.
    const writes = recordWrites((pid) => process.kill(parseInt(pid)));
    await expect(runPrintingScript(scriptOf(build, "waits"), [])).rejects.toThrow("a warning");
    expect(writes.filter(([stream]) => stream === "stderr").map(([, text]) => text)).toEqual([
      "... waits.js\n",
      "... round 1\n",
    ]);
  });
});

it("prints each table of a benchmark before it measures the next", async () => {
  await withScript("simulate-model", 'console.log("[]");', async (build) => {
    const writes = recordWrites();
    const baseline = () => Promise.resolve(null);
    printTable(await measureSimulation({ build, baseline, smoke: true, rounds: 1, runs: 1 }));
    expect(writes.map(([stream]) => stream).join(" ")).toBe("stderr stdout ".repeat(6).trim());
  });
});
