/** The number of cores that threads and worker processes may fill. */
import { readFileSync } from "node:fs";
import { availableParallelism } from "node:os";

/** Holds the CPU time allowed in a period, or `max`, and then that period. */
const QUOTA_FILE = "/sys/fs/cgroup/cpu.max";

let cores: number | undefined;

/** Node 20 counts all cores of a container's host, whatever its CPU quota. */
export const usableCores = (): number => (cores ??= Math.min(availableParallelism(), quota()));

const quota = (): number => {
  try {
    const [time, period] = readFileSync(QUOTA_FILE, "utf8").split(" ").map(Number);
    return Math.ceil(time! / period!) || Infinity;
  } catch {
    return Infinity;
  }
};
