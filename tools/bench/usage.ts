/** The resources that this process has used. */
import { readdirSync, readFileSync } from "node:fs";

/** The CPU time of all threads, the compiler's and the garbage collector's included. */
export const cpuSeconds = (): number => {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
};

/** The bytes of the heap after a garbage collection, for which Node needs `--expose-gc`. */
export const liveHeap = (): number => {
  globalThis.gc?.();
  return process.memoryUsage().heapUsed;
};

/** Linux counts CPU time in ticks of this many seconds. */
const TICK = 0.01;

/** The CPU time of all processes below this one, also of those that have ended. Needs `/proc`. */
export const descendantSeconds = (): number => {
  const processes = readdirSync("/proc").flatMap((pid) => {
    try {
      const fields = readFileSync(`/proc/${Number(pid)}/stat`, "utf8")
        .split(") ")
        .at(-1)!
        .split(" ");
      const [user, system, reapedUser, reapedSystem] = fields.slice(11, 15).map(Number);
      return [
        { pid, parent: fields[1], own: user! + system!, reaped: reapedUser! + reapedSystem! },
      ];
    } catch {
      return [];
    }
  });
  const below = (pid: string): number =>
    processes.reduce((sum, one) => {
      if (one.pid === pid) return sum + one.reaped;
      return one.parent === pid ? sum + one.own + below(one.pid) : sum;
    }, 0);
  return below(String(process.pid)) * TICK;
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
