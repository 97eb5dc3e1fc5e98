/**
 * Notices when source files are saved, for `--watch` and for work that is valid only while its
 * sources stay unchanged. A file's *stamp* is a text that changes with each save.
 */
import { statSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { setTimeout } from "node:timers/promises";
import { sourceOutlineOf } from "../../base/host/outline.ts";
import { orNull } from "../../base/values.ts";
import { textAt } from "../files/text.ts";
import { isModule } from "../loaders/load-model.ts";
import { mentionedPaths } from "./mentioned-paths.ts";

/** The result of `stampOf` for a path at which there is no file. */
export const NO_STAMP = "absent";

/** Returns a text that changes whenever the file is saved, replaced, created or deleted. */
export const stampOf = (file: string): string => {
  const stats = orNull(() => statSync(file));
  return stats?.isFile() ? `${stats.mtimeMs} ${stats.size} ${stats.ino}` : NO_STAMP;
};

/**
 * Maps a module, and every file that it reaches through relative paths, to a stamp that changes
 * when the file is saved. This works despite syntax errors, and includes files that do not exist
 * yet.
 */
export const stampSources = (module: string): ReadonlyMap<string, string> => {
  const stamps = new Map<string, string>();
  const visit = (file: string): void => {
    if (stamps.has(file)) return;
    stamps.set(file, stampOf(file));

    const text = isModule(file) ? textAt(file) : null;
    if (text === null) return;
    for (const path of sourceOutlineOf(text)?.relativePaths ?? mentionedPaths(text))
      for (const candidate of importCandidates(resolve(dirname(file), path))) visit(candidate);
  };

  visit(resolve(module));
  return stamps;
};

/** The files that an import path may resolve to. */
export const importCandidates = (path: string): readonly string[] => [
  path,
  path.replace(/js(x?)$/, "ts$1"),
  `${path}.ts`,
  `${path}.js`,
  join(path, "index.ts"),
  join(path, "index.js"),
];

/**
 * Records `stamp(file)` for each file. Returns a test of whether all stamps are still unchanged.
 */
export const trackUnchanged = (
  files: readonly string[],
  stamp: (file: string) => unknown = stampOf,
) => {
  const stamps = files.map(stamp);
  return (): boolean => files.every((file, index) => stamp(file) === stamps[index]);
};

/**
 * The interval for polling files. Polling is used because editors replace files on save, and not
 * all file systems emit change events.
 */
const PERIOD_MS = 150;

/**
 * Waits until some files have changed and stopped changing. Returns their paths; null after an
 * abort.
 * @param sources the files to watch, as `stampSources` returns them.
 */
export const waitForSave = async (
  sources: ReadonlyMap<string, string>,
  signal: AbortSignal,
): Promise<readonly string[] | null> => {
  let previousStamps = "";
  for (;;) {
    await setTimeout(PERIOD_MS);
    if (signal.aborted) return null;

    const saved = [...sources].flatMap(([file, stamp]) => (stampOf(file) === stamp ? [] : [file]));
    const stamps = saved.map(stampOf).join();
    if (saved.length > 0 && stamps === previousStamps) return saved;
    previousStamps = stamps;
  }
};

/** A file's `ctime`, which unlike `mtime` no program can set back; null if the file is absent. */
export const changeTimeOf = (file: string): number | null => orNull(() => statSync(file).ctimeMs);

/**
 * Whether the file has changed since this process started. If so, the process may have loaded an
 * older version of the file.
 */
export const wasSavedSinceStart = (file: string): boolean => {
  const time = changeTimeOf(file) ?? 0;
  return time >= performance.timeOrigin && time < Date.now() + 1;
};
