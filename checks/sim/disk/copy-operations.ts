/** `copyFile` and `cp`. Neither is atomic, and neither syncs what it writes. */
import { posix } from "node:path";
import { SystemError } from "@jsonjoy.com/fs-core";
import { validateInteger } from "@jsonjoy.com/fs-node-utils/lib/validators.js";
import {
  O_CREAT,
  O_EXCL,
  O_TRUNC,
  O_WRONLY,
  type Options,
  optionsOf,
  pathOf,
} from "./arguments.ts";
import { chmod, lstat, stat, utimes } from "./attribute-operations.ts";
import { awaited, call, type Steps, unless } from "./call.ts";
import { throwErrno, unlessErrno } from "./errno.ts";
import { File } from "./file.ts";
import type { Inode } from "./inode.ts";
import { mkdir, readlink, scan, symlink, unlink } from "./name-operations.ts";
import type { Stats } from "./stats.ts";
import type { System } from "./system.ts";

const COPYFILE_EXCL = 1;

export function* copyFile(system: System, from: unknown, to: unknown, mode?: unknown): Steps {
  const [target, dest] = [pathOf(from, "src"), pathOf(to, "dest")];
  validateInteger(mode ?? 0, "mode", 0, 7);
  const flags = O_WRONLY | O_CREAT | O_TRUNC | (Number(mode) & COPYFILE_EXCL ? O_EXCL : 0);
  const begin = (): readonly [Inode, number] | null => {
    const source = system.inodeOf(target);
    const isSame = source instanceof File && source === unlessErrno(() => system.inodeOf(dest));
    if (isSame && !(flags & O_EXCL)) return null;
    const fd = system.open(dest, flags, source.mode);
    if (source instanceof File) system.change(fd, true).mode = source.mode;
    return [source, fd];
  };
  const copying = { name: "copyfile", target, dest };
  const opened = yield* call({
    ...copying,
    effect: "creates",
    perform: begin,
    detail: () => "begins",
  });
  if (opened === null) return;
  const [source, fd] = opened;
  const perform = (): number =>
    source instanceof File ? system.write(fd, source.view(), 0) : throwErrno("EISDIR");
  try {
    yield* call({ ...copying, effect: "grows", perform });
  } catch (error) {
    // libuv removes a copy that it could not finish.
    yield* unless(["ENOENT", "EIO"], unlink(system, dest));
    throw error;
  } finally {
    system.close(fd);
  }
}

/** The errors of `cp` by the end of their code: the errno's name and number, and the summary. */
const PROBLEMS = {
  CP_EINVAL: ["EINVAL", 22, "Invalid src or dest"],
  CP_DIR_TO_NON_DIR: ["EISDIR", 21, "Cannot overwrite non-directory with directory"],
  CP_NON_DIR_TO_DIR: ["ENOTDIR", 20, "Cannot overwrite directory with non-directory"],
  CP_EEXIST: ["EEXIST", 17, "Target already exists"],
  EISDIR: ["EISDIR", 21, "Path is a directory"],
} as const;

const problem = (kind: keyof typeof PROBLEMS, path: string, message: string): Error => {
  const [code, errno, summary] = PROBLEMS[kind];
  return new SystemError(`ERR_FS_${kind}`, summary, { code, errno, message, path, syscall: "cp" });
};

export function* cp(system: System, from: unknown, to: unknown, options?: unknown): Steps {
  yield* copy(system, pathOf(from, "src"), pathOf(to, "dest"), optionsOf(options));
}

function* copy(system: System, from: string, to: string, options: Options): Steps {
  const { filter, dereference, recursive } = options;
  if (typeof filter === "function" && !(yield* awaited(filter(from, to)))) return;
  const statOf = dereference ? stat : lstat;
  const source = yield* statOf(system, from);
  const existing = yield* unless(["ENOENT"], statOf(system, to));
  assertCompatible(from, to, source, existing);
  if (source.isDirectory() && !recursive)
    throw problem("EISDIR", from, `${from} is a directory (not copied)`);
  if (existing === null && !system.volume.exists(posix.dirname(to)))
    yield* mkdir(system, posix.dirname(to), { recursive: true });
  if (source.isFile()) return yield* copyRegular(system, from, to, source, existing, options);
  if (source.isSymbolicLink()) return yield* copyLink(system, from, to, existing, options);
  if (existing === null) yield* mkdir(system, to);
  for (const name of (yield* scan(system, from, "utf8")).map((entry) => entry.name.toString()))
    yield* copy(system, posix.join(from, name), posix.join(to, name), options);
  if (existing === null) yield* chmod(system, to, source.mode);
}

const assertCompatible = (
  from: string,
  to: string,
  source: Stats,
  existing: Stats | null,
): void => {
  if (existing?.ino === source.ino)
    throw problem("CP_EINVAL", to, "src and dest cannot be the same");
  if (existing !== null && source.isDirectory() !== existing.isDirectory())
    throw source.isDirectory()
      ? problem(
          "CP_DIR_TO_NON_DIR",
          to,
          `cannot overwrite non-directory ${to} with directory ${from}`,
        )
      : problem(
          "CP_NON_DIR_TO_DIR",
          to,
          `cannot overwrite directory ${to} with non-directory ${from}`,
        );
  const inside = posix.join(posix.resolve("/", from), "/");
  if (source.isDirectory() && posix.resolve("/", to).startsWith(inside))
    throw problem("CP_EINVAL", to, `cannot copy ${from} to a subdirectory of self ${to}`);
};

function* copyRegular(
  system: System,
  from: string,
  to: string,
  source: Stats,
  existing: Stats | null,
  { force = true, errorOnExist, preserveTimestamps, mode }: Options,
): Steps {
  if (existing !== null && !force) {
    if (errorOnExist) throw problem("CP_EEXIST", to, `${to} already exists`);
    return;
  }
  if (existing !== null) yield* unlink(system, to);
  yield* copyFile(system, from, to, mode);
  if (preserveTimestamps) yield* utimes(system, to, source.atime, source.mtime);
}

function* copyLink(
  system: System,
  from: string,
  to: string,
  existing: Stats | null,
  { verbatimSymlinks }: Options,
): Steps {
  const target = (yield* readlink(system, from)).toString();
  if (existing?.isSymbolicLink()) yield* unlink(system, to);
  yield* symlink(system, verbatimSymlinks ? target : posix.resolve("/", from, "..", target), to);
}
