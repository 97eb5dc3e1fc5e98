/**
 * The disk of a host that runs in a real folder. It starts as a copy of the folder's repository, at
 * the same path. Each file and directory is copied when a path first leads to it, and from then on
 * is an ordinary part of the simulated disk, so no change reaches the real disk.
 */
import fs from "node:fs";
import { posix } from "node:path";
import { UsageError } from "../../base/errors.ts";
import { folderWith } from "../../base/host/paths.ts";
import { orNull } from "../../base/values.ts";
import { within } from "../kernel/context.ts";
import type { Run } from "../kernel/interfaces.ts";
import { Directory } from "./directory.ts";
import { File } from "./file.ts";
import type { Inode } from "./inode.ts";
import { Volume } from "./volume.ts";

export class ProjectVolume extends Volume {
  override readonly cwd: string;
  /** The real folder that is copied, with a final slash. */
  readonly #top: string;
  /** Maps each file or directory whose contents are not yet copied to its real path. */
  readonly #uncopied = new Map<Inode, string>();

  /** @throws UsageError if `cwd` is no folder. */
  constructor(run: Run, cwd: string) {
    super(run);
    const real = within(null, () => orNull(() => fs.realpathSync.native(`${cwd}/`)));
    if (real === null) throw new UsageError(`cwd: there is no folder ${cwd}`);
    this.cwd = real;
    const top = within(null, () => folderWith(".git", real) ?? folderWith("package.json", real));
    this.#top = posix.join(top ?? real, "/");

    let directory = this.root;
    for (const name of this.#top.split("/").filter(Boolean))
      directory = (directory.entries.get(name) ??
        this.#addEmpty(directory, name, true)) as Directory;
    this.#uncopied.set(directory, this.#top);
    this.visit(directory);
  }

  override isCopyOf(path: string): boolean {
    return `${path}/`.startsWith(this.#top);
  }

  protected override visit(inode: Inode): void {
    const path = this.#uncopied.get(inode);
    if (path === undefined) return;
    this.#uncopied.delete(inode);

    within(null, () => {
      if (inode instanceof Directory) this.#copyEntries(inode, path);
      if (!(inode instanceof File)) return;
      inode.write(0, fs.readFileSync(path));
      inode.sync();
    });
  }

  #copyEntries(directory: Directory, folder: string): void {
    for (const entry of fs.readdirSync(folder, { withFileTypes: true })) {
      const path = posix.join(folder, entry.name);
      const kind = entry.isSymbolicLink() ? orNull(() => fs.statSync(path)) : entry;
      if (kind?.isFile() || kind?.isDirectory())
        this.#uncopied.set(this.#addEmpty(directory, entry.name, kind.isDirectory()), path);
    }
  }

  #addEmpty(parent: Directory, name: string, isDirectory: boolean): Inode {
    const ino = this.nextIno();
    const epoch = this.root.birthtime;
    const inode = isDirectory ? new Directory(ino, 0o755, epoch) : new File(ino, 0o644, epoch);
    return this.install(parent, name, inode);
  }
}
