/** Tells whether standard output and standard error reach the same reader. */
import { fstatSync } from "node:fs";
import { orNull } from "../../base/values.ts";

/** True in a terminal, and after `2>&1`. A message on both streams would then be seen twice. */
export const isSameOutput = (): boolean => {
  if (process.stdout.isTTY && process.stderr.isTTY) return true;
  const [out, err] = [process.stdout, process.stderr].map(({ fd }) => orNull(() => fstatSync(fd)));
  // On Windows, every pipe has the inode 0.
  return !!out && !!err && out.ino !== 0 && out.ino === err.ino && out.dev === err.dev;
};
