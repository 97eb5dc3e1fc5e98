/** Read-only copies of real files, such as the templates that a package keeps beside its code. */
import fs from "node:fs";
import { dirname, posix } from "node:path";
import { within } from "../kernel/context.ts";
import type { Incarnation } from "../kernel/interfaces.ts";
import { EPOCH } from "../kernel/time.ts";
import { Directory } from "./directory.ts";
import { File } from "./file.ts";
import type { Inode } from "./inode.ts";

/**
 * Creates the set of real folders that a simulated process may read. The module loader adds the
 * folder of each package from which the process loads a module.
 */
export const readableFolders = (): Set<string> => new Set();

/**
 * Finds the folder of a project from which a process has loaded code, and which has the file that
 * the process has looked for below `/`. Installed packages do not count as projects.
 */
export const projectWith = (incarnation: Incarnation, path: string): string | undefined =>
  [...incarnation.extension(readableFolders)].find(
    (folder) =>
      !folder.includes("/node_modules/") &&
      within(null, () => fs.existsSync(folder + posix.resolve("/", path))),
  );

/** The first inode number for copies of real files, far above the numbers of a simulated disk. */
const FIRST_INO = 2 ** 31;

/**
 * Copies real files into inodes when a host first reads them. The copies have fixed times, owners
 * and inode numbers, so that a run is the same on every computer.
 */
export class RealFiles {
  readonly #folders: ReadonlySet<string>;
  readonly #copies = new Map<string, Inode>();
  readonly #umask: number;
  #inodeCount = 0;

  /** @param umask the permissions that the copies lack. */
  constructor(folders: ReadonlySet<string>, umask: number) {
    this.#folders = folders;
    this.#umask = umask;
  }

  /**
   * Returns the copy of a real file or directory, following symbolic links. Returns null if the
   * path does not exist, or lies outside the readable folders.
   */
  find(rawPath: string): Inode | null {
    const path = posix.resolve("/", rawPath);
    if (!this.#isReadable(path)) return null;
    const copy = this.#copies.get(path) ?? within(null, () => this.#copy(path));
    if (copy !== null) this.#copies.set(path, copy);
    return copy;
  }

  #isReadable(path: string): boolean {
    for (let folder = path; dirname(folder) !== folder; folder = dirname(folder))
      if (this.#folders.has(folder)) return true;
    return false;
  }

  #copy(path: string): Inode | null {
    const inode = this.#createEmptyInode(path);
    if (inode instanceof File) inode.write(0, fs.readFileSync(path));
    if (inode instanceof Directory)
      for (const name of fs.readdirSync(path).toSorted()) {
        const entry = this.#createEmptyInode(posix.join(path, name));
        if (entry !== null) inode.entries.set(name, entry);
      }
    return inode;
  }

  /** Creates an empty file or directory to match a real path; null if the path is neither. */
  #createEmptyInode(path: string): Inode | null {
    const stats = fs.existsSync(path) ? fs.statSync(path) : null;
    if (stats === null || !(stats.isFile() || stats.isDirectory())) return null;
    const ino = FIRST_INO + this.#inodeCount++;
    const inode = stats.isFile()
      ? new File(ino, 0o666 & ~this.#umask, EPOCH)
      : new Directory(ino, 0o777 & ~this.#umask, EPOCH);
    inode.links = 1;
    return inode;
  }
}
