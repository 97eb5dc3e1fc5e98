/**
 * Simulates `fs.copyFile` and `fs.cp`. As in Node, neither is atomic nor calls fsync, so a crash
 * can leave an incomplete copy.
 */
import { posix } from "node:path";
import { SystemError } from "@jsonjoy.com/fs-core";
import { validateInteger } from "@jsonjoy.com/fs-node-utils/lib/validators.js";
import { catchError } from "../../base/errors.ts";
import { FS_CONSTANTS } from "./open-flags.ts";
import { type FsOptions, optionsOf, pathOf } from "./arguments.ts";
import { chmod, lstat, stat, utimes } from "./attribute-operations.ts";
import { awaitValue, systemCall, type CallSequence, ignoreErrors } from "./call.ts";
import { Errno, throwErrno } from "./errno.ts";
import { File } from "./file.ts";
import { type Inode, READ } from "./inode.ts";
import { mkdir, readlink, scan, symlink, unlink } from "./name-operations.ts";
import type { Stats } from "./stats.ts";
import type { System } from "./system.ts";

const { COPYFILE_EXCL, O_CREAT, O_EXCL, O_TRUNC, O_WRONLY } = FS_CONSTANTS;

export function* copyFile(
  system: System,
  from: unknown,
  to: unknown,
  mode?: unknown,
): CallSequence {
  const target = pathOf(from, "src");
  const dest = pathOf(to, "dest");
  validateInteger(mode ?? 0, "mode", 0, 7);
  const flags = O_WRONLY | O_CREAT | O_TRUNC | (Number(mode) & COPYFILE_EXCL ? O_EXCL : 0);

  const openDestination = (): readonly [Inode, number] | null => {
    const source = system.inodeOf(target);
    system.requireAccess(source, READ);
    const isSame =
      source instanceof File && source === catchError(Errno, () => system.inodeOf(dest));
    if (isSame && !(flags & O_EXCL)) return null;
    const fd = system.open(dest, flags, source.mode);
    if (source instanceof File) system.beginAttributeChange(fd, true).mode = source.mode;
    return [source, fd];
  };
  const detail = (): string => "begins";
  const opened = yield* systemCall("copyfile", target, "creates", openDestination, {
    dest,
    detail,
  });
  if (opened === null) return;

  const [source, fd] = opened;
  const perform = (): number =>
    source instanceof File ? system.write(fd, source.view(), 0) : throwErrno("EISDIR");
  try {
    yield* systemCall("copyfile", target, "grows", perform, { dest });
  } catch (error) {
    // libuv removes a copy that it could not finish.
    yield* ignoreErrors(["ENOENT", "EIO"], unlink(system, dest));
    throw error;
  } finally {
    system.close(fd);
  }
}

/**
 * The errors of `fs.cp`. A key is Node's error code without the prefix `ERR_FS_`; a value holds the
 * errno's name, its number, and the start of the message.
 */
const CP_ERRORS = {
  CP_EINVAL: ["EINVAL", 22, "Invalid src or dest"],
  CP_DIR_TO_NON_DIR: ["EISDIR", 21, "Cannot overwrite non-directory with directory"],
  CP_NON_DIR_TO_DIR: ["ENOTDIR", 20, "Cannot overwrite directory with non-directory"],
  CP_EEXIST: ["EEXIST", 17, "Target already exists"],
  EISDIR: ["EISDIR", 21, "Path is a directory"],
} as const;

const cpError = (kind: keyof typeof CP_ERRORS, path: string, message: string): Error => {
  const [code, errno, summary] = CP_ERRORS[kind];
  return new SystemError(`ERR_FS_${kind}`, summary, { code, errno, message, path, syscall: "cp" });
};

export function* cp(system: System, from: unknown, to: unknown, options?: unknown): CallSequence {
  yield* copy(system, pathOf(from, "src"), pathOf(to, "dest"), optionsOf(options));
}

function* copy(system: System, from: string, to: string, options: FsOptions): CallSequence {
  const { filter, dereference, recursive, force = true } = options;
  if (typeof filter === "function" && !(yield* awaitValue(filter(from, to)))) return;

  const statOf = dereference ? stat : lstat;
  const source = yield* statOf(system, from);
  const existing = yield* ignoreErrors(["ENOENT"], statOf(system, to));
  if (existing !== null) assertReplaceable(from, to, source, existing);
  if (source.isDirectory() && isInside(system.resolve(to), system.resolve(from)))
    throw cpError("CP_EINVAL", to, `cannot copy ${from} to a subdirectory of self ${to}`);
  if (source.isDirectory() && !recursive)
    throw cpError("EISDIR", from, `${from} is a directory (not copied)`);

  if (existing === null && !system.volume.exists(posix.dirname(to)))
    yield* mkdir(system, posix.dirname(to), { recursive: true });

  if (source.isDirectory()) {
    if (existing === null) yield* mkdir(system, to);
    for (const name of (yield* scan(system, from, "utf8")).map((entry) => entry.name.toString()))
      yield* copy(system, posix.join(from, name), posix.join(to, name), options);
    if (existing === null) yield* chmod(system, to, source.mode);
  } else if (source.isSymbolicLink()) {
    const link = (yield* readlink(system, from)).toString();
    const target = options["verbatimSymlinks"] ? link : system.resolve(from, "..", link);
    if (existing?.isSymbolicLink()) yield* unlink(system, to);
    yield* symlink(system, target, to);
  } else if (existing === null || force) {
    if (existing !== null) yield* unlink(system, to);
    yield* copyFile(system, from, to, options["mode"]);
    if (options["preserveTimestamps"]) yield* utimes(system, to, source.atime, source.mtime);
  } else if (options["errorOnExist"]) throw cpError("CP_EEXIST", to, `${to} already exists`);
}

const isInside = (path: string, directory: string): boolean =>
  path.startsWith(posix.join(directory, "/"));

const assertReplaceable = (from: string, to: string, source: Stats, existing: Stats): void => {
  if (existing.ino === source.ino)
    throw cpError("CP_EINVAL", to, "src and dest cannot be the same");
  if (source.isDirectory() === existing.isDirectory()) return;

  const kindOf = (stats: Stats): string => (stats.isDirectory() ? "directory" : "non-directory");
  const message = `cannot overwrite ${kindOf(existing)} ${to} with ${kindOf(source)} ${from}`;
  throw cpError(source.isDirectory() ? "CP_DIR_TO_NON_DIR" : "CP_NON_DIR_TO_DIR", to, message);
};
