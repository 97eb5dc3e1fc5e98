/**
 * An advisory lock file that names its process. One from another machine counts as stale, since a
 * folder restored from a CI cache has such locks. So the lock only spares a second process the work;
 * what prevents corruption is that a checkpoint is never overwritten.
 */
import { rmSync, statSync, writeFileSync } from "node:fs";
import { hostname, uptime } from "node:os";
import { textAt } from "../../io/files/text-at.ts";

const textOf = (pid: number): string => `${pid} ${hostname()}\n`;

/** Takes a lock and returns null, or returns the id of the process that has it. @throws Error */
export const lock = (file: string): number | null => {
  const text = textAt(file);
  const pid = Number.parseInt(text ?? "");
  if (text === textOf(pid) && pid !== process.pid && isRunning(pid) && isOfThisBoot(file))
    return pid;
  writeFileSync(file, textOf(process.pid));
  return null;
};

export const unlock = (file: string): void => {
  if (textAt(file) === textOf(process.pid)) rmSync(file, { force: true });
};

const isRunning = (pid: number): boolean => {
  try {
    // A killed process is a zombie until its parent waits for it, which a container's may never do.
    return process.kill(pid, 0) && !/\) Z /.test(textAt(`/proc/${pid}/stat`) ?? "");
  } catch (error) {
    return (error as { code?: string }).code === "EPERM";
  }
};

const isOfThisBoot = (file: string): boolean =>
  (statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0) > Date.now() - 1000 * uptime();
