/** The resources that this process has used. */
import { readFileSync } from "node:fs";

/** The CPU time of all threads, the compiler's and the garbage collector's included. */
export const cpuSeconds = (): number => {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
};

/** The CPU time of this thread alone; null where there is no `/proc`. */
export const threadSeconds = (): number | null => {
  try {
    return parseInt(readFileSync("/proc/thread-self/schedstat", "utf8")) / 1e9;
  } catch {
    return null;
  }
};

/**
 * Peak memory of this process. Linux initialises a child's `maxRSS` with that of its parent, which
 * exceeds the smaller models; `VmHWM` starts anew.
 */
export const peakMemory = (): number => {
  try {
    const [, own] = /^VmHWM:\s*(\d+) kB$/m.exec(readFileSync("/proc/self/status", "utf8"))!;
    return Number(own) * 1_024;
  } catch {
    return process.resourceUsage().maxRSS * 1_024;
  }
};
