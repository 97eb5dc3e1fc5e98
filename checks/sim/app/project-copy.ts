/** Copies an application's folder, so that its migrator can write files without changing it. */
import fs from "node:fs";
import { basename, dirname, join } from "node:path";
import { orNull } from "../../base/values.ts";

const MAX_COPIED_BYTES = 2 ** 22;
/** The folders of `node_modules` in which compilers write. They start empty in the copy. */
const CACHE = /^\.(?:cache|vite|tmp)/;

/**
 * Copies the real folder `cwd` to the same path below `root`. Packages, large files and everything
 * around the folder become symbolic links, so that relative paths still lead to them.
 */
export const copyProject = (cwd: string, root: string): void => {
  const link = (path: string): void => fs.symlinkSync(path, join(root, path));
  const namesIn = (folder: string): string[] => orNull(() => fs.readdirSync(folder)) ?? [];

  const copyFolder = (folder: string): void => {
    fs.mkdirSync(join(root, folder), { recursive: true });
    for (const name of namesIn(folder)) {
      const path = join(folder, name);
      if (basename(folder) !== "node_modules") copy(path);
      else if (!CACHE.test(name)) link(path);
    }
  };
  const copy = (path: string): void => {
    const stats = orNull(() => fs.lstatSync(path));
    if (stats?.isDirectory() && basename(path) !== ".git" && path !== root) return copyFolder(path);
    if (!stats?.isFile() || stats.size > MAX_COPIED_BYTES) return link(path);
    try {
      fs.copyFileSync(path, join(root, path), fs.constants.COPYFILE_FICLONE);
    } catch {
      link(path);
    }
  };

  copyFolder(cwd);
  for (let inner = cwd; inner !== dirname(inner); inner = dirname(inner))
    for (const name of namesIn(dirname(inner)))
      if (name !== basename(inner)) link(join(dirname(inner), name));
};
