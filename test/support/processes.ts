/** Child processes that cannot outlive the process that started them. */
import { spawn, type ChildProcess, type SpawnOptions } from "node:child_process";

export interface Ended {
  /** The exit status; null if the process was killed by a signal. */
  readonly status: number | null;
  readonly out: string;
  readonly err: string;
}

/** The test timeout. A child process that runs longer belongs to a failed test. */
export const TEST_TIMEOUT_MS = 600_000;

/** The process groups of the children that are running. */
const groups = new Set<number>();

/**
 * Kills all child processes immediately, for cleanup that must happen before this process exits.
 */
export const killChildren = (): void => {
  for (const group of groups)
    try {
      process.kill(-group, "SIGKILL");
    } catch {
      // The process group has already exited.
    }
};

/**
 * Like `spawn`, but kills the child and all its descendants when its output closes, after `timeout`
 * milliseconds, or when this process exits, even by SIGKILL. The child leads a process group, which
 * a watchdog shell kills once its pipe from this process closes.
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

/** Runs Node with these arguments and waits for it to exit. */
export const runNode = (args: readonly string[], options: SpawnOptions = {}): Promise<Ended> =>
  ended(start(process.execPath, args, options));
