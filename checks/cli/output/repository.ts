/** Locates the current folder relative to the root against which CI resolves file names. */
import { existsSync } from "node:fs";
import { dirname, isAbsolute, join, relative, resolve, sep } from "node:path";

/** Path from `root` to the current folder; empty if they are equal, or the folder is outside. */
const folderFrom = (root: string): string => {
  const folder = root === "" ? "" : relative(root, resolve(""));
  const isOutside = folder === ".." || folder.startsWith(`..${sep}`) || isAbsolute(folder);
  return isOutside ? "" : folder;
};

/**
 * The current folder relative to `GITHUB_WORKSPACE`, against which GitHub Actions resolves
 * annotations, wherever the repository was checked out.
 */
export const folderInWorkspace = (): string => folderFrom(process.env["GITHUB_WORKSPACE"] ?? "");

export const folderInRepository = (): string => folderFrom(findRepositoryRoot(resolve("")));

/**
 * The root of the Git repository that contains a folder; empty if there is none. `.git` can be a
 * file, as in submodules and linked worktrees.
 */
const findRepositoryRoot = (folder: string): string => {
  if (existsSync(join(folder, ".git"))) return folder;
  return dirname(folder) === folder ? "" : findRepositoryRoot(dirname(folder));
};
