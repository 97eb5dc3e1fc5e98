/** Child processes that cannot outlive the process that started them. */
import { spawn, type ChildProcess, type SpawnOptions } from "node:child_process";

export interface Ended {
  /** Null if a signal has ended it. */
  readonly status: number | null;
  readonly out: string;
  readonly err: string;
}

/** The time limit of a test: what runs longer belongs to one that has failed. */
export const TEST_TIMEOUT_MS = 600_000;

/** The process groups of the children that are running. */
const groups = new Set<number>();

/** Kills all children now, for whoever must be rid of them before this process has ended. */
export const killChildren = (): void => {
  for (const group of groups)
    try {
      process.kill(-group, "SIGKILL");
    } catch {
      // It has ended in the meantime.
    }
};

/**
 * Like `spawn`, but the child and all its descendants are killed when its output has closed, after
 * `timeout` milliseconds, and when this process ends, even by SIGKILL. For that the child leads a
 * process group, which a shell kills once its pipe from this process closes.
 */
export const start = (
  command: string,
  args: readonly string[],
  { timeout = TEST_TIMEOUT_MS, ...options }: SpawnOptions = {},
): ChildProcess => {
  const child = spawn(command, args, { ...options, detached: true });
  const group = child.pid;
  if (group === undefined) return child;
  groups.add(group);
  const guard = spawn("/bin/sh", ["-c", `read _; kill -s KILL -- -${group}`], {
    detached: true,
    stdio: ["pipe", "ignore", "ignore"],
  });
  const kill = (): void => void guard.stdin.destroy();
  const timer = timeout === Infinity ? undefined : setTimeout(kill, timeout);
  return child.on("close", () => {
    groups.delete(group);
    clearTimeout(timer);
    kill();
  });
};

/** Collects the output of a child until it has ended. Rejects if it could not be started. */
export const ended = (child: ChildProcess): Promise<Ended> =>
  new Promise((resolve, reject) => {
    let [out, err] = ["", ""];
    child.stdout?.setEncoding("utf8").on("data", (text: string) => (out += text));
    child.stderr?.setEncoding("utf8").on("data", (text: string) => (err += text));
    child.on("error", reject);
    child.on("close", (status) => resolve({ status, out, err }));
  });

/** Runs Node with these arguments to its end. */
export const runNode = (args: readonly string[], options: SpawnOptions = {}): Promise<Ended> =>
  ended(start(process.execPath, args, options));
