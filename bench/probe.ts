/** Loaded before a timed program: prints at its exit what the process has used. */
import { isMainThread } from "node:worker_threads";
import { cpuSeconds, peakMemory, threadSeconds } from "./usage.ts";

export interface Usage {
  readonly cpuSeconds: number;
  /** The CPU time of the main thread; null where there is no `/proc`. */
  readonly mainSeconds: number | null;
  /** Peak resident memory. */
  readonly bytes: number;
}

// Threads and forked processes inherit the option that loads this file.
if (isMainThread && process.send === undefined)
  process.on("exit", () => {
    const usage: Usage = {
      cpuSeconds: cpuSeconds(),
      mainSeconds: threadSeconds(),
      bytes: peakMemory(),
    };
    process.stderr.write(`usage: ${JSON.stringify(usage)}\n`);
  });
