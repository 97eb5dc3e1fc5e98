/**
 * A host without the options `cwd` and `disk` runs in `/`, on an empty disk. Code that needs a file
 * of its project then throws `ENOENT`, which it would not do under Node. If that error ends the
 * fault-free run, the host runs in its project's folder for the whole search.
 *
 * Code that tolerates a missing file stays in `/`, so a world that passes there never loads `.env`.
 */
import { projectWith } from "../disk/real-files.ts";
import type { Run } from "../kernel/interfaces.ts";

const bySearch = new WeakMap<object, Map<string, string>>();

/**
 * A host's working directory is `/`, unless the host has died there for lack of a file that its
 * project has. Returns the project's folder for each such host, by the host's name.
 */
export const projectFoldersOf = ({ search }: Run): Map<string, string> =>
  bySearch.getOrInsertComputed(search, () => new Map());

/** The host and path of the uncaught `ENOENT` that has ended a run, if the project has that file. */
const missedFileOf = ({ uncaught, machines }: Run) => {
  const { code, path } = Object(uncaught?.error) as NodeJS.ErrnoException;
  if (uncaught === null || code !== "ENOENT" || typeof path !== "string") return null;

  const incarnation = machines.get(uncaught.host.toLowerCase())?.incarnation;
  const folder = incarnation ? projectWith(incarnation, path) : undefined;
  return folder === undefined ? null : { host: uncaught.host, path, folder };
};

/** Plays the fault-free run, and plays it again after moving each host that needs its project. */
export const playInProjectFolders = async <Result extends { readonly run: Run }>(
  play: () => Promise<Result>,
): Promise<Result> => {
  let result = await play();
  const folders = projectFoldersOf(result.run);

  for (;;) {
    const missed = missedFileOf(result.run);
    if (missed === null || folders.has(missed.host)) return result;

    folders.set(missed.host, missed.folder);
    const moved = await play();
    const stillMissed = missedFileOf(moved.run);
    // Moving does not help if the code names an absolute path, or the world has chosen the disk.
    if (stillMissed?.host === missed.host && stillMissed.path === missed.path) {
      folders.delete(missed.host);
      return result;
    }
    result = moved;
  }
};
