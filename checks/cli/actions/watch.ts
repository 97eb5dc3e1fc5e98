/**
 * `check --watch`: repeats the check whenever a file of a model is saved. Each check runs in a
 * child process, since Node never unloads a module.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { UsageError } from "../../base/errors.ts";
import { splitReference } from "../../base/export-reference.ts";
import { shownPath } from "../../base/host/paths.ts";
import { isPath } from "../../io/loaders/load-model.ts";
import { selectModels } from "../../io/loaders/select-models.ts";
import { NO_STAMP, waitForSave, stampSources } from "../../io/modules/watch-files.ts";
import { onInterrupt } from "../../io/process/interrupt.ts";
import { exitWith, INTERRUPTED, TERMINATED } from "../../io/process/process-exit.ts";
import { progressLine } from "../../reports/render/progress.ts";
import { sanitize } from "../../base/text.ts";

/**
 * Repeats the check until Ctrl-C, and returns the exit status of the last check.
 * @param args the command-line arguments without `--watch`.
 */
export const runWatch = async (
  operands: readonly string[],
  args: readonly string[],
): Promise<number> => {
  const files = new Set(await filesOf(operands));
  if (files.size === 0) throw new UsageError("--watch needs the path of a model file");
  for (const file of files) if (!existsSync(file)) throw new UsageError(`${file}: no such file`);

  const { signal } = onInterrupt();
  for (;;) {
    const sources = new Map([...files].flatMap((file) => Array.from(stampSources(file))));
    const child = startCheck(args, signal);
    void child.ended.then((status) => {
      if (status !== null && !signal.aborted) printStatus(`watching ${filesText(sources)}`);
    });

    const saved = await waitForSave(sources, signal);
    if (saved === null) return (await child.ended) ?? INTERRUPTED;
    child.stop();
    await child.ended;
    printStatus(`${saved.map(shownPath).join(", ")} changed:`);
    // Watch new models too. Errors, such as a folder without models, are left to the next check.
    for (const file of await filesOf(operands).catch(() => [])) files.add(file);
  }
};

const filesOf = async (operands: readonly string[]): Promise<readonly string[]> => {
  const { names, doubtful } = await selectModels(operands);
  return [...names.filter(isPath).map((name) => splitReference(name).file), ...doubtful];
};

/**
 * Starts a check in a child process. In the result, `ended` resolves to the child's exit status, or
 * to null if a signal killed the child.
 */
const startCheck = (args: readonly string[], signal: AbortSignal) => {
  const [, program = ""] = process.argv;
  const command = [...process.execArgv, program, ...args];
  const child = spawn(process.execPath, command, { stdio: "inherit" });

  // Forward signals to the child: a terminal signals both processes, but `kill` only the parent.
  const interrupt = (): void => void child.kill("SIGINT");
  const terminate = (): void => {
    child.kill();
    exitWith(TERMINATED);
  };
  signal.addEventListener("abort", interrupt);
  process.on("SIGTERM", terminate);

  const ended = once(child, "exit").then(([status]: (number | null)[]) => {
    signal.removeEventListener("abort", interrupt);
    process.off("SIGTERM", terminate);
    return status ?? null;
  });
  return { ended, stop: () => void child.kill() };
};

const filesText = (sources: ReadonlyMap<string, string>): string => {
  const existing = [...sources].flatMap(([file, stamp]) => (stamp === NO_STAMP ? [] : [file]));
  const files = existing.length === 0 ? [...sources.keys()].slice(0, 1) : existing;
  return `${files.map(shownPath).join(", ")}; press Ctrl-C to stop`;
};

/** Prints a status line to standard error, since standard output may be redirected. */
const printStatus = (text: string): void => {
  progressLine("").clear();
  process.stderr.write(`\n${sanitize(text)}\n`);
};
