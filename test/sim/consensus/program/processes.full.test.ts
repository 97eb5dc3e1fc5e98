import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it, vi } from "vitest";
import { root, temporaryFolder, write } from "../../../cli/strategos.ts";
import { ended, start } from "../../../support/processes.ts";
import { primary, searchProgram, shell } from "./programs.ts";

describe("no process is left", () => {
  const PATIENTLY = { timeout: 120_000, interval: 100 };

  /** Wraps a command so that it ignores signals and has a child. Both ids go to a file. */
  const withChild = (command: string[]) => {
    const file = join(temporaryFolder(), "ids");
    writeFileSync(file, "");
    const script = `trap '' HUP INT TERM; sleep 600 & echo $$ $! >>"$1"; shift; exec "$@"`;
    const ids = (): string[] => readFileSync(file, "utf8").match(/\d+/g) ?? [];
    const alive = (): string[] => {
      const table = execFileSync("ps", ["-A", "-o", "pid=", "-o", "stat="], { encoding: "utf8" });
      return ids().filter((id) => new RegExp(`^ *${id} +[^Z ]`, "m").test(table));
    };
    return { program: shell(script, file, ...command), ids, alive };
  };

  it.for(["correct", "garbage"])("after a search: %s", async (variant) => {
    const { program, ids, alive } = withChild(primary(variant));
    await searchProgram(program);
    expect(ids()).not.toEqual([]);
    await vi.waitFor(() => expect(alive()).toEqual([]), PATIENTLY);
  });

  it("after the simulator is killed while the program hangs", async () => {
    const { program, alive } = withChild(["sleep", "600"]);
    const script = write(
      temporaryFolder(),
      "search.mjs",
      `import { consensus, simulate } from ${JSON.stringify(join(root, "dist/checks/sim.js"))};`,
      `const subject = consensus({ program: ${JSON.stringify(program)}, electionTimeout: 100 });`,
      "await simulate(subject, { stepTimeout: 600 });",
    );
    const child = start(process.execPath, [script]);
    await vi.waitFor(() => expect(alive()).toHaveLength(4), PATIENTLY);

    child.kill("SIGKILL");
    await ended(child);
    await vi.waitFor(() => expect(alive()).toEqual([]), PATIENTLY);
  });
});
