/** A program in a process group of its own, which cannot outlive this process. */
import { spawn, type ChildProcessWithoutNullStreams } from "node:child_process";
import { once } from "node:events";

/**
 * Learns a group's id, and kills the group once the pipe closes: the kernel does that even on
 * kill -9. On Linux it also kills the other groups of the session, such as `timeout` creates.
 */
const REAPER = String.raw`read group || exit; read _; kill -s KILL -- "-$group"
kill -s KILL -- $(cat /proc/[0-9]*/stat | sed -n "s/.*) . [0-9]* \([0-9]*\) $group .*/-\1/p")`;
/** Holds that pipe open until it has sent its id, so that no process ever runs unregistered. */
const LAUNCHER = 'echo $$ >&3 && exec "$@" 3>&-';
/** How long output is awaited after an exit, in ms: a process outside the group may hold a pipe. */
const DRAIN = 1000;

export interface ProcessGroup extends Pick<
  ChildProcessWithoutNullStreams,
  "stdin" | "stdout" | "stderr"
> {
  readonly pid: number;
  readonly signal: (signal: NodeJS.Signals) => void;
  /** Says how the program ended, once its group is killed and its output is read. */
  readonly ended: Promise<string>;
}

/** Rejects if the system is out of processes or file descriptors. */
export const startGroup = async (
  command: readonly string[],
  cwd: string,
): Promise<ProcessGroup> => {
  const reaper = spawn("/bin/sh", ["-c", REAPER], {
    detached: true,
    stdio: ["pipe", "ignore", "ignore"],
  });
  await once(reaper, "spawn");
  const reaped = once(reaper, "exit");
  try {
    const child = spawn("/bin/sh", ["-c", LAUNCHER, "sh", ...command], {
      cwd,
      detached: true,
      stdio: ["pipe", "pipe", "pipe", reaper.stdin],
    }) as ChildProcessWithoutNullStreams;
    await once(child, "spawn");
    const group = groupOf(child, () => reaper.stdin.destroy());
    return { ...group, ended: reaped.then(() => group.ended) };
  } catch (error) {
    reaper.stdin.destroy();
    throw error;
  }
};

const groupOf = (child: ChildProcessWithoutNullStreams, onExit: () => void): ProcessGroup => {
  const { stdin, stdout, stderr } = child;
  // After the exit, the system may give the id to another group.
  let isGone = false;
  const signal = (name: NodeJS.Signals): void => {
    try {
      if (!isGone) process.kill(-child.pid!, name);
    } catch {
      // No process is left in the group.
    }
  };
  // A write fails if the program has exited, which `ended` reports.
  stdin.on("error", () => {});
  const ended = new Promise<string>((resolve) =>
    child.on("exit", (status, killer) => {
      isGone = true;
      onExit();
      const timer = setTimeout(() => (stdout.destroy(), stderr.destroy()), DRAIN);
      child.on("close", () => {
        clearTimeout(timer);
        resolve(killer === null ? `exited with status ${status}` : `was killed by ${killer}`);
      });
    }),
  );
  return { stdin, stdout, stderr, pid: child.pid!, signal, ended };
};
