/** A program in a process group of its own, which cannot outlive this process. */
import { spawn, type ChildProcessWithoutNullStreams } from "node:child_process";
import { once } from "node:events";

/**
 * A shell script that reads a process group's id from standard input, and kills the group when that
 * pipe closes. The kernel closes it even if this process gets SIGKILL. On Linux the script also
 * kills the session's other groups, such as those that `timeout` creates.
 */
const REAPER = String.raw`read group || exit; read _; kill -s KILL -- "-$group"
kill -s KILL -- $(cat /proc/[0-9]*/stat | sed -n "s/.*) . [0-9]* \([0-9]*\) $group .*/-\1/p")`;
/**
 * A shell script that sends its process id to the `REAPER` script on descriptor 3, and only then
 * executes the program. So no program runs that the reaper could not kill.
 */
const LAUNCHER = 'echo $$ >&3 && exec "$@" 3>&-';
/** How long output is awaited after an exit, in ms: a process outside the group may hold a pipe. */
const DRAIN_MS = 1000;

export interface ProcessGroup extends Pick<
  ChildProcessWithoutNullStreams,
  "stdin" | "stdout" | "stderr"
> {
  readonly pid: number;
  readonly signal: (signal: NodeJS.Signals) => void;
  /**
   * Resolves to a text such as `exited with status 1`, once the whole group is dead and its output
   * is read.
   */
  readonly ended: Promise<string>;
}

/**
 * Starts a command in a new process group. Rejects if the system is out of processes or file
 * descriptors.
 * @param descriptors open files that the command inherits as its descriptors 4, 5 and so on.
 */
export const startGroup = async (
  command: readonly string[],
  cwd: string,
  descriptors: readonly number[] = [],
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
      stdio: ["pipe", "pipe", "pipe", reaper.stdin, ...descriptors],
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
  // Send no signal after the exit, since the system may reuse the id for another process group.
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
      const timer = setTimeout(() => {
        stdout.destroy();
        stderr.destroy();
      }, DRAIN_MS);
      child.on("close", () => {
        clearTimeout(timer);
        resolve(killer === null ? `exited with status ${status}` : `was killed by ${killer}`);
      });
    }),
  );
  return { stdin, stdout, stderr, pid: child.pid!, signal, ended };
};
