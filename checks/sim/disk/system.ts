/**
 * The system calls of one process, with the results and error codes of Linux. Each is atomic and
 * takes no time. The process is not root, so permissions can deny it access.
 */
import { posix } from "node:path";
import type { Incarnation } from "../kernel/interfaces.ts";
import { unsupportedFeature } from "../kernel/refusal-reason.ts";
import { FS_CONSTANTS, isWriting } from "./open-flags.ts";
import { Directory } from "./directory.ts";
import { Errno, throwErrno } from "./errno.ts";
import { File } from "./file.ts";
import { type Inode, READ, Symlink, WRITE } from "./inode.ts";
import { projectWith, readableFolders, RealFiles } from "./real-files.ts";
import { type PathPlace, Volume } from "./volume.ts";

const { O_APPEND, O_CREAT, O_DIRECTORY, O_DSYNC, O_EXCL, O_NOFOLLOW, O_SYNC, O_TRUNC } =
  FS_CONSTANTS;

export type PathOrFd = string | number;

/** The first descriptor that `open` returns. Real Node has about this many open at start-up. */
const FIRST_FD = 20;
const UMASK = 0o022;
/** Limits the size of a file, since files are held in memory, including holes of sparse files. */
const MAX_FILE_MB = 256;

interface OpenFile {
  readonly inode: Inode;
  readonly path: string;
  readonly flags: number;
  readonly isReal: boolean;
  position: number;
  /** Whether a full disk has cut the last write short. The next write then fails with `ENOSPC`. */
  isFull: boolean;
}

const accessOf = (flags: number): number =>
  (flags & FS_CONSTANTS.O_WRONLY ? 0 : READ) | (isWriting(flags) || flags & O_TRUNC ? WRITE : 0);

export class System {
  readonly incarnation: Incarnation;
  /** The permissions that a new file or directory lacks. */
  umask = UMASK;
  /** Whether permissions deny access. Replays of older tokens ignore them, as root does. */
  readonly isChecked: boolean;
  readonly #realFiles: RealFiles;
  /** The table of open files: descriptor `fd` is at index `fd - FIRST_FD`. */
  readonly #openFiles: (OpenFile | undefined)[] = [];

  constructor(incarnation: Incarnation) {
    this.incarnation = incarnation;
    this.isChecked = incarnation.run.compatibility.hasHostEnvironment;
    // `copyFile` keeps the mode of a real file, and the copy must be writable.
    const realUmask = this.isChecked ? UMASK : 0o222;
    this.#realFiles = new RealFiles(incarnation.extension(readableFolders), realUmask);
  }

  get volume(): Volume {
    const { machine, run } = this.incarnation;
    machine.disk ??= new Volume(run);
    return machine.disk as Volume;
  }

  /** Makes a path absolute, without following symbolic links. */
  resolve(...parts: readonly string[]): string {
    return posix.resolve(this.volume.cwd, ...parts);
  }

  /** Returns a path unchanged, and for a descriptor the path with which it was opened. */
  pathOf(target: PathOrFd): string {
    if (typeof target === "string") return target;
    return this.#openFiles[target - FIRST_FD]?.path ?? `descriptor ${target}`;
  }

  /** Whether a path or descriptor refers to a read-only copy of a file on the real disk. */
  isReal(target: PathOrFd): boolean {
    if (typeof target === "number") return this.#openFiles[target - FIRST_FD]?.isReal === true;
    return this.#findRealFile(target) !== null;
  }

  inodeOf(target: PathOrFd, followsLast = true): Inode {
    if (typeof target === "number") return this.#requireOpen(target).inode;
    return this.#findRealFile(target) ?? this.#find(target, followsLast);
  }

  /** Fails with `EACCES` unless the inode permits the access, such as `READ | WRITE`. */
  requireAccess(inode: Inode, access: number): void {
    if (inode.permits(access)) return;
    if (this.isChecked) throwErrno("EACCES");
    this.incarnation.run.assume({ kind: "no-denied-access" });
  }

  directoryAt(path: string): Directory {
    const inode = this.inodeOf(path);
    if (!(inode instanceof Directory)) throwErrno("ENOTDIR");
    this.requireAccess(inode, READ);
    return inode;
  }

  realpath(path: string): string {
    if (this.isReal(path)) return this.resolve(path);
    const inode = this.#find(path);
    if (inode instanceof Directory) return inode.path.slice(0, -1) || "/";
    const { directory, name } = this.volume.locate(path, true);
    return directory.path + name;
  }

  readlink(path: string): string {
    const inode = this.inodeOf(path, false);
    return inode instanceof Symlink ? inode.target : throwErrno("EINVAL");
  }

  open(path: string, flags: number, mode: number): number {
    if (/^\/dev\/(?:null|zero|u?random|tty|std|fd\/)/.test(path) && !this.volume.exists(path))
      this.incarnation.refuse(unsupportedFeature(`the device ${path} is not simulated`));

    const real = isWriting(flags) || flags & O_CREAT ? null : this.#findRealFile(path);
    const { inode, isNew } = real
      ? { inode: real, isNew: false }
      : this.#openInode(path, flags, mode);
    if (flags & O_DIRECTORY && !(inode instanceof Directory)) throwErrno("ENOTDIR");
    if (inode instanceof Symlink) throwErrno("ELOOP");
    if (inode instanceof Directory && (isWriting(flags) || flags & (O_CREAT | O_TRUNC)))
      throwErrno("EISDIR");
    if (!isNew) this.requireAccess(inode, accessOf(flags));
    if (inode instanceof File && flags & O_TRUNC && real === null) this.#resize(inode, 0);

    const freeIndex = this.#openFiles.indexOf(undefined);
    const index = freeIndex === -1 ? this.#openFiles.length : freeIndex;
    this.#openFiles[index] = {
      inode,
      path,
      flags,
      isReal: real !== null,
      position: 0,
      isFull: false,
    };
    return FIRST_FD + index;
  }

  close(fd: number): void {
    this.#requireOpen(fd);
    this.#openFiles[fd - FIRST_FD] = undefined;
  }

  /**
   * Reads bytes without copying them, so later writes may change the result. If `position` is null,
   * it reads at the descriptor's offset and advances that offset.
   */
  read(fd: number, length: number, position: number | null): Buffer {
    const file = this.#requireOpen(fd);
    if (file.flags & FS_CONSTANTS.O_WRONLY) throwErrno("EBADF");
    if (!(file.inode instanceof File)) throwErrno("EISDIR");

    const start = position ?? file.position;
    const bytes = file.inode.view(start, start + length);
    if (position === null) file.position += bytes.length;
    return bytes;
  }

  write(fd: number, bytes: Uint8Array, position: number | null): number {
    const file = this.#requireOpen(fd);
    const { inode, flags, isFull } = file;
    if (!isWriting(flags) || !(inode instanceof File)) throwErrno("EBADF");
    if (bytes.length === 0) return 0;
    file.isFull = false;
    if (isFull) throwErrno("ENOSPC");

    const start = flags & O_APPEND ? inode.size : (position ?? file.position);
    this.#assertFits(start + bytes.length);
    this.incarnation.run.mixData(bytes);
    inode.write(start, bytes);
    this.volume.touch(inode, this.#now());
    if (flags & (O_SYNC | O_DSYNC)) inode.sync();
    if (position === null) file.position = start + bytes.length;
    return bytes.length;
  }

  /**
   * Lets the search choose how a write meets a full disk: it fails with `ENOSPC`, or it writes half
   * of the bytes and the next write fails.
   */
  writeToFullDisk(fd: number, bytes: Uint8Array, position: number | null): number {
    const { run, machine } = this.incarnation;
    if (
      bytes.length < 2 ||
      run.chooseOutcome(`write ${machine.name}`, ["fails", "short"]) === "fails"
    )
      throwErrno("ENOSPC");

    const written = this.write(fd, bytes.subarray(0, bytes.length >> 1), position);
    this.#requireOpen(fd).isFull = true;
    return written;
  }

  ftruncate(fd: number, size: number): void {
    const { inode, flags } = this.#requireOpen(fd);
    if (!isWriting(flags) || !(inode instanceof File)) throwErrno("EINVAL");
    this.#resize(inode, size);
  }

  fsync(fd: number): void {
    const { inode } = this.#requireOpen(fd);
    if (inode instanceof File || inode instanceof Directory) inode.sync();
  }

  /**
   * Applies the effect of a failed fsync. The search chooses whether the unsynced writes are
   * dropped, as on Linux, so that a later fsync succeeds without saving them.
   */
  failFsync(fd: number): void {
    const { inode } = this.#requireOpen(fd);
    const { run, machine } = this.incarnation;
    if (!(inode instanceof File && inode.hasUnsyncedWrites)) return;
    if (run.chooseOutcome(`fsync ${machine.name}`, ["drops", "keeps"]) === "drops")
      inode.dropUnsyncedWrites();
  }

  /** Returns the inode whose attributes the caller is about to set, and updates its `ctime`. */
  beginAttributeChange(target: PathOrFd, followsLast: boolean): Inode {
    if (this.isReal(target)) this.#refuseChange(this.pathOf(target));
    const inode = this.inodeOf(target, followsLast);
    inode.ctime = this.#now();
    for (const listener of this.volume.onChange) listener(inode);
    return inode;
  }

  mkdir(path: string, mode: number): void {
    this.#addDirectory(this.#requireVacantPlace(path, true), mode);
  }

  /** Creates a directory and its missing parents. Returns the path of the first that it created. */
  mkdirs(path: string, mode: number): string | undefined {
    const prefixes = [...path.matchAll(/[^/](?=\/+[^/])/g)].map(({ index }) =>
      path.slice(0, index + 1),
    );

    let firstCreated: string | undefined;
    for (const prefix of [...prefixes, path]) {
      const place = this.volume.locate(prefix, false, false, this.isChecked);
      if (place.inode !== undefined) continue;
      this.#addDirectory(place, mode);
      firstCreated ??= prefix;
    }
    return this.volume.find(path) instanceof Directory ? firstCreated : throwErrno("EEXIST");
  }

  symlink(target: string, path: string): void {
    if (target === "") throwErrno("ENOENT");
    this.#add(
      this.#requireVacantPlace(path, false),
      new Symlink(this.volume.nextIno(), target, this.#now()),
    );
  }

  link(existing: string, path: string): void {
    if (this.isReal(existing)) this.#refuseChange(existing);
    const inode = this.#find(existing, false);
    const place = this.#requireVacantPlace(path, false);
    if (inode instanceof Directory) throwErrno("EPERM");
    this.#add(place, inode);
  }

  unlink(path: string): void {
    const { directory, name, inode, hasSlash } = this.#placeToChange(path);
    if (inode === undefined) throwErrno("ENOENT");
    if (!hasSlash) this.requireAccess(directory, WRITE);
    if (inode instanceof Directory) throwErrno("EISDIR");
    if (hasSlash) throwErrno("ENOTDIR");
    this.volume.edit([[directory, name, null]], this.#now());
  }

  rmdir(path: string): void {
    const { directory, name, inode } = this.#placeToChange(path);
    if (name === "" || name === ".") throwErrno(name === "" ? "EBUSY" : "EINVAL");
    if (inode === undefined) throwErrno("ENOENT");
    this.requireAccess(directory, WRITE);
    if (!(inode instanceof Directory)) throwErrno("ENOTDIR");
    if (inode.entries.size > 0) throwErrno("ENOTEMPTY");
    this.volume.edit([[directory, name, null]], this.#now());
  }

  rename(oldPath: string, newPath: string): void {
    const from = this.#placeToChange(oldPath);
    const to = this.#placeToChange(newPath);
    const moved = from.inode;
    const replaced = to.inode;

    if ([from, to].some(({ name }) => /^\.{0,2}$/.test(name))) throwErrno("EBUSY");
    if (moved === undefined) throwErrno("ENOENT");
    const isDirectory = moved instanceof Directory;
    if (replaced instanceof Directory && replaced.contains(from.directory)) throwErrno("ENOTEMPTY");
    if (!isDirectory && (from.hasSlash || to.hasSlash)) throwErrno("ENOTDIR");
    if (isDirectory && moved.contains(to.directory)) throwErrno("EINVAL");
    if (moved === replaced) return;
    this.requireAccess(from.directory, WRITE);
    this.requireAccess(to.directory, WRITE);
    // A directory that gets another parent has its entry `..` rewritten.
    if (isDirectory && from.directory !== to.directory) this.requireAccess(moved, WRITE);
    if (replaced instanceof Directory) {
      if (!isDirectory) throwErrno("EISDIR");
      if (replaced.entries.size > 0) throwErrno("ENOTEMPTY");
    } else if (replaced !== undefined && isDirectory) throwErrno("ENOTDIR");

    const removal = [from.directory, from.name, null] as const;
    this.volume.edit([removal, [to.directory, to.name, moved]], this.#now());
  }

  #find(path: string, followsLast = true): Inode {
    return this.volume.find(path, followsLast, this.isChecked);
  }

  #openInode(path: string, flags: number, mode: number): { inode: Inode; isNew: boolean } {
    const followsLast = !(flags & O_NOFOLLOW);
    if (!(flags & O_CREAT)) {
      if (this.isReal(path)) this.#refuseChange(path);
      if (!this.volume.exists(path)) this.#warnIfInProject(path);
      return { inode: this.#find(path, followsLast), isNew: false };
    }

    const place = this.#placeToChange(path, followsLast && !(flags & O_EXCL));
    if (place.hasSlash) throwErrno("EISDIR");
    if (place.inode !== undefined)
      return flags & O_EXCL ? throwErrno("EEXIST") : { inode: place.inode, isNew: false };

    const file = new File(this.volume.nextIno(), mode & 0o7777 & ~this.umask, this.#now());
    this.#add(place, file);
    return { inode: file, isNew: true };
  }

  /** Warns if a host that runs in `/` misses a file that its project has, such as `.env`. */
  #warnIfInProject(path: string): void {
    const { run, machine } = this.incarnation;
    if (this.volume.cwd !== "/") return;
    if (projectWith(this.incarnation, path) !== undefined)
      run.warn({ kind: "missing-project-file", host: machine.name, path });
  }

  #requireOpen(fd: number): OpenFile {
    if (fd <= 2)
      this.incarnation.refuse(
        unsupportedFeature(`the standard stream ${fd} is not simulated as a file`),
      );
    return this.#openFiles[fd - FIRST_FD] ?? throwErrno("EBADF");
  }

  /** Returns the copy of a readable real file, unless the simulated disk has the same path. */
  #findRealFile(path: string): Inode | null {
    const absolute = this.resolve(path);
    if (path === "" || this.volume.isCopyOf(absolute)) return null;
    const inode = this.#realFiles.find(absolute);
    return inode !== null && this.volume.lookUp(path, false) === null ? inode : null;
  }

  /**
   * Resolves a path that is about to be created, changed or removed. Simulated hosts can only read
   * the real disk, so a path there ends the search as unsupported. Failing with `ENOENT` instead
   * would cause false violations, since the host can see that the file or its folder exists.
   */
  #placeToChange(path: string, followsLast = false): PathPlace {
    if (this.isReal(path)) this.#refuseChange(path);
    try {
      return this.volume.locate(path, followsLast, true, this.isChecked);
    } catch (error) {
      if (error instanceof Errno && this.isReal(posix.dirname(path))) this.#refuseChange(path);
      throw error;
    }
  }

  #refuseChange(path: string): never {
    const problem = `${path} is on the real disk, which hosts can only read`;
    return this.incarnation.refuse(`${problem}: use /tmp, or declare the path in w.disk`);
  }

  #requireVacantPlace(path: string, isForDirectory: boolean): PathPlace {
    const place = this.#placeToChange(path);
    if (place.inode !== undefined) throwErrno("EEXIST");
    if (place.hasSlash && !isForDirectory) throwErrno("ENOENT");
    return place;
  }

  #addDirectory(place: PathPlace, mode: number): void {
    this.#add(
      place,
      new Directory(this.volume.nextIno(), mode & 0o1777 & ~this.umask, this.#now()),
    );
  }

  #add({ directory, name }: PathPlace, inode: Inode): void {
    this.requireAccess(directory, WRITE);
    this.volume.edit([[directory, name, inode]], this.#now());
  }

  #resize(file: File, size: number): void {
    this.#assertFits(size);
    file.truncate(size);
    this.volume.touch(file, this.#now());
  }

  #assertFits(size: number): void {
    if (size > MAX_FILE_MB * 2 ** 20)
      this.incarnation.refuse(
        unsupportedFeature(`files of more than ${MAX_FILE_MB} MB are not simulated`),
      );
  }

  #now(): number {
    return this.incarnation.machine.wall();
  }
}
