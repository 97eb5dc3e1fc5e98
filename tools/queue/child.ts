/** Child processes that get the chance to clean up when this process is interrupted. */
import type { ChildProcess, SpawnOptions } from "node:child_process";
import { constants } from "node:os";
import { type Ended, ended, start } from "../../test/support/processes.ts";

const SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

const running = new Set<ChildProcess>();
let interruption: NodeJS.Signals | null = null;

const exitFor = (signal: NodeJS.Signals): never => process.exit(128 + constants.signals[signal]);

// Each child leads a process group of its own, which a terminal's Ctrl-C does not reach. A second
// signal ends this process at once, and `start` then kills the children.
for (const signal of SIGNALS)
  process.on(signal, () => {
    if (interruption !== null || running.size === 0) exitFor(signal);
    interruption = signal;
    for (const { pid } of running) process.kill(-pid!, signal);
  });

/** Waits for a child. After an interruption it never returns, so that no result is recorded. */
export const runChild = async (
  command: string,
  args: readonly string[],
  options: SpawnOptions,
): Promise<Ended> => {
  const child = start(command, args, options);
  running.add(child);
  const result = await ended(child);
  running.delete(child);
  if (interruption === null) return result;
  return running.size === 0 ? exitFor(interruption) : new Promise(() => {});
};
