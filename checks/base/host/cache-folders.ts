/** Limits the size of folders in which every file can be computed again. */
import { lstatSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { orNull } from "../values.ts";
import { cacheFolder, filesBelow } from "./paths.ts";

/** The assumed size of a disk block. Even the smallest file occupies this much space. */
const BLOCK_BYTES = 4096;
const MAX_COMPILED_BYTES = 256 * 2 ** 20;
/** Measuring thousands of files would slow down every command, so it happens only this often. */
const PRUNE_INTERVAL_MS = 10 * 60_000;

/** Deletes the least recently modified files above a total size, except for those in `kept`. */
export const evictOldest = (
  files: readonly string[],
  maxBytes: number,
  kept: ReadonlySet<string> = new Set(),
): void => {
  const entries = files.flatMap((file) => {
    const stats = orNull(() => lstatSync(file));
    return stats?.isFile() === true ? [{ file, size: stats.size, time: stats.mtimeMs }] : [];
  });

  let total = 0;
  for (const { file, size } of entries.toSorted((a, b) => b.time - a.time)) {
    total += Math.max(size, BLOCK_BYTES);
    if (total > maxBytes && !kept.has(file)) orNull(() => rmSync(file));
  }
};

/** Limits the total size of all compile caches. Call it before adding to any of them. */
export const pruneCompileCaches = (): void => {
  const stamp = join(cacheFolder, "last-pruned");
  const prunedAt = orNull(() => statSync(stamp).mtimeMs) ?? 0;
  if (Math.abs(Date.now() - prunedAt) < PRUNE_INTERVAL_MS) return;

  try {
    writeFileSync(stamp, "");
    const files = filesBelow(cacheFolder).map((file) => join(cacheFolder, file));
    evictOldest(files, MAX_COMPILED_BYTES);
  } catch {
    // The folder is missing or read-only, so nothing can be deleted.
  }
};
