/** The functions of `node:fs` that read and set the attributes of a file. */
import { validateInteger } from "@jsonjoy.com/fs-node-utils/lib/validators.js";
import { fdOf, modeOf, type FsOptions, pathOf, timeOf } from "./arguments.ts";
import { systemCall, type CallSequence } from "./call.ts";
import { Directory } from "./directory.ts";
import { throwErrno } from "./errno.ts";
import { EXECUTE, type Inode, S_IFMT, USER } from "./inode.ts";
import { type Stats, statsOf } from "./stats.ts";
import type { System, PathOrFd } from "./system.ts";

/**
 * The prefix that distinguishes variants such as `stat`, `fstat` and `lstat`. With `f` the function
 * takes a file descriptor; with `l` it acts on a symbolic link instead of the link's target.
 */
type Prefix = "" | "f" | "l";

const targetOf = (prefix: Prefix, value: unknown): PathOrFd =>
  prefix === "f" ? fdOf(value) : pathOf(value);

const statOperation = (prefix: Prefix) =>
  function* (system: System, file: unknown, options?: unknown): CallSequence<Stats> {
    const target = targetOf(prefix, file);
    const isBigInt = (options as FsOptions | null | undefined)?.["bigint"] === true;
    const { hasHostEnvironment } = system.incarnation.run.compatibility;
    const perform = (): Stats =>
      statsOf(system.inodeOf(target, prefix !== "l"), isBigInt, !hasHostEnvironment);
    return yield* systemCall(`${prefix}stat`, target, "reads", perform);
  };

export const stat = statOperation("");
export const fstat = statOperation("f");
export const lstat = statOperation("l");

function* access(system: System, file: unknown, mode?: unknown): CallSequence {
  const path = pathOf(file);
  validateInteger(mode ?? 0, "mode", 0, 7);
  yield* systemCall("access", path, "reads", () => {
    const inode = system.inodeOf(path);
    if (system.isChecked) return system.requireAccess(inode, Number(mode ?? 0));
    const isExecutable = inode instanceof Directory || (inode.mode & 0o111) !== 0;
    if (Number(mode) & EXECUTE && !isExecutable) throwErrno("EACCES");
  });
}

export function* exists(system: System, file: unknown): CallSequence<boolean> {
  try {
    yield* access(system, file);
    return true;
  } catch {
    return false;
  }
}

/**
 * Creates an operation that sets attributes of a file, such as `chmod`.
 * @param setterOf validates the arguments that follow the path or descriptor, and returns the
 * function that applies them to the inode.
 */
const setAttributeOperation = (
  prefix: Prefix,
  name: string,
  setterOf: (first: unknown, second: unknown) => (inode: Inode, system: System) => void,
) =>
  function* (system: System, file: unknown, first: unknown, second?: unknown): CallSequence {
    const target = targetOf(prefix, file);
    const set = setterOf(first, second);
    yield* systemCall(prefix + name, target, "changes", () =>
      set(system.beginAttributeChange(target, prefix !== "l"), system),
    );
  };

const chmodOperation = (prefix: Prefix) =>
  setAttributeOperation(prefix, "chmod", (rawMode) => {
    const mode = modeOf(rawMode);
    return (inode) => void (inode.mode = (inode.mode & S_IFMT) | (mode & 0o7777));
  });

/** The user or group id -1, as an unsigned number. It tells `chown` to leave that id unchanged. */
const UNCHANGED = 2 ** 32 - 1;

const chownOperation = (prefix: Prefix) =>
  setAttributeOperation(prefix, "chown", (user, group) => {
    validateInteger(user, "uid", -1, UNCHANGED);
    validateInteger(group, "gid", -1, UNCHANGED);
    const uid = Number(user) >>> 0;
    const gid = Number(group) >>> 0;
    return (inode, { isChecked }) => {
      // Only root may give a file away.
      if (isChecked && [uid, gid].some((id) => id !== UNCHANGED && id !== USER))
        throwErrno("EPERM");
      if (uid !== UNCHANGED) inode.uid = uid;
      if (gid !== UNCHANGED) inode.gid = gid;
    };
  });

const utimesOperation = (prefix: Prefix) =>
  setAttributeOperation(prefix, "utime", (accessed, modified) => {
    const times = { atime: timeOf(accessed), mtime: timeOf(modified) };
    return (inode) => void Object.assign(inode, times);
  });

export const chmod = chmodOperation("");
export const fchmod = chmodOperation("f");
export const fchown = chownOperation("f");
export const utimes = utimesOperation("");
export const futimes = utimesOperation("f");
const chown = chownOperation("");
const lchown = chownOperation("l");
const lutimes = utimesOperation("l");

export const PATH_ATTRIBUTES = { access, chmod, chown, lchown, lstat, lutimes, stat, utimes };
export const DESCRIPTOR_ATTRIBUTES = { fchmod, fchown, fstat, futimes };
