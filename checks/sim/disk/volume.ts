/** A simulated disk: a tree of inodes, in which paths are resolved as on Linux. */
import { catchError } from "../../base/errors.ts";
import type { Run, Storage } from "../kernel/interfaces.ts";
import { Directory, type DirectoryEdit } from "./directory.ts";
import type { Disk } from "./disk.ts";
import { Errno, throwErrno } from "./errno.ts";
import { File } from "./file.ts";
import { EXECUTE, type Inode, Symlink } from "./inode.ts";
import { applyPowerLoss } from "./power-loss.ts";

const MAX_SYMLINKS = 40;
const MAX_NAME_BYTES = 255;

/** A resolved path: its parent directory, its last component, and the inode there, if any. */
export interface PathPlace {
  readonly directory: Directory;
  /** The last component of the path; empty if the path is the root. */
  readonly name: string;
  readonly inode: Inode | undefined;
  /** Whether the path ends in a slash, and so must name a directory. */
  readonly hasSlash: boolean;
}

export class Volume implements Disk, Storage {
  readonly root: Directory;
  readonly cwd: string = "/";
  wasWritten = false;
  /** These are called after each change of a file, of its attributes, or of a directory's entries. */
  readonly onChange = new Set<(changed: Inode) => void>();
  readonly #run: Run;
  /** The directories that may have unsynced changes, including directories that were removed. */
  readonly #edited = new Set<Directory>();
  #inodeCount = 1;

  /** Creates a disk with `/tmp` and `/home/node`, which `os.tmpdir` and `os.homedir` return. */
  constructor(run: Run) {
    this.#run = run;
    this.root = new Directory(1, 0o755, run.epoch);
    this.root.links = 1;
    this.install(this.root, "tmp", new Directory(this.nextIno(), 0o1777, run.epoch));
    const home = this.install(this.root, "home", new Directory(this.nextIno(), 0o755, run.epoch));
    this.install(home, "node", new Directory(this.nextIno(), 0o755, run.epoch));
  }

  read(path: string): string | null {
    return this.#contents(path)?.toString() ?? null;
  }

  bytes(path: string): Uint8Array | null {
    const bytes = this.#contents(path);
    return bytes && Buffer.from(bytes);
  }

  exists(path: string): boolean {
    return this.lookUp(path) !== null;
  }

  list(path: string): string[] {
    const inode = this.lookUp(path);
    return inode instanceof Directory ? inode.names() : [];
  }

  losePower(lost: "all" | "data"): void {
    applyPowerLoss(this.#run, this.root, this.#edited, lost);
    // The power loss has left no unsynced changes in the tree. A directory that is no longer in the
    // tree may still have some, but they no longer matter.
    this.#edited.clear();
  }

  nextIno(): number {
    return ++this.#inodeCount;
  }

  edit(edits: readonly DirectoryEdit[], now: number): void {
    Directory.edit(edits, now);
    for (const [directory] of edits) {
      this.#edited.add(directory);
      this.#noteChange(directory);
    }
  }

  /** Notes that the contents of a file have changed. */
  touch(file: File, now: number): void {
    file.touch(now);
    this.#noteChange(file);
  }

  #noteChange(inode: Inode): void {
    this.wasWritten = true;
    for (const listener of this.onChange) listener(inode);
  }

  /** Adds a directory entry that is durable at once, for the initial contents of the disk. */
  install<T extends Inode>(directory: Directory, name: string, inode: T): T {
    Directory.edit([[directory, name, inode]], this.#run.epoch);
    directory.sync();
    return inode;
  }

  /**
   * Returns the inode of a path, or throws an `Errno`. Relative paths start at `cwd`.
   */
  find(path: string, followsLast = true, isChecked = false): Inode {
    const follows = followsLast || path.endsWith("/");
    const { inode, hasSlash } = this.locate(path, follows, false, isChecked);
    if (inode === undefined) throwErrno("ENOENT");
    if (hasSlash && !(inode instanceof Directory)) throwErrno("ENOTDIR");
    return inode;
  }

  /**
   * Resolves a path whose last component need not exist.
   * @param followsLast whether a symbolic link in the last component is followed.
   * @param stopsAtSlash if true, that link is not followed when the path ends in a slash, as when
   * Linux creates a file.
   * @param isChecked whether each directory on the way must permit a search.
   */
  locate(path: string, followsLast = false, stopsAtSlash = false, isChecked = false): PathPlace {
    if (path === "") throwErrno("ENOENT");
    const remaining = reversedComponentsOf(path.startsWith("/") ? path : `${this.cwd}/${path}`);
    let hasSlash = path.endsWith("/");
    let directory = this.root;

    for (let links = 0; ;) {
      const name = remaining.pop() ?? "";
      const isLast = remaining.length === 0;
      if (isChecked && name !== "" && !directory.permits(EXECUTE)) throwErrno("EACCES");
      const inode = entryOf(directory, name);
      if (inode !== undefined) this.visit(inode);
      const follows = !isLast || (followsLast && !(stopsAtSlash && hasSlash));
      if (inode instanceof Symlink && follows) {
        if (++links > MAX_SYMLINKS) throwErrno("ELOOP");
        if (inode.target.startsWith("/")) directory = this.root;
        hasSlash ||= isLast && inode.target.endsWith("/");
        remaining.push(...reversedComponentsOf(inode.target));
      } else if (isLast) return { directory, name, inode, hasSlash };
      else if (inode instanceof Directory) directory = inode;
      else throwErrno(inode === undefined ? "ENOENT" : "ENOTDIR");
    }
  }

  /** Returns the inode of a path, or null if the path cannot be resolved. */
  lookUp(path: string, followsLast = true): Inode | null {
    const found = catchError(Errno, () => this.find(path, followsLast));
    return found instanceof Errno ? null : found;
  }

  /** Whether this disk has its own copy of whatever the real disk has at an absolute path. */
  isCopyOf(_path: string): boolean {
    return false;
  }

  /** Called for each inode on a path, before its contents are used. */
  protected visit(_inode: Inode): void {}

  #contents(path: string): Buffer | null {
    const inode = this.lookUp(path);
    return inode instanceof File ? inode.view() : null;
  }
}

const reversedComponentsOf = (path: string): string[] =>
  path
    .split("/")
    .filter((name) => name !== "")
    .toReversed();

const entryOf = (directory: Directory, name: string): Inode | undefined => {
  if (name === "" || name === ".") return directory;
  if (name === "..") return directory.parent;
  const inode = directory.entries.get(name);
  if (inode === undefined && Buffer.byteLength(name) > MAX_NAME_BYTES) throwErrno("ENAMETOOLONG");
  return inode;
};
