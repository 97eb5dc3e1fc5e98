import { dirname } from "node:path";
import type { Disk, DiskFile } from "./disk.ts";

export const TEMPORARY = ".tmp";

/** Creates or replaces a file atomically and durably, unless `fill` gives up by returning false. */
export const replaceFile = async (
  disk: Disk,
  path: string,
  fill: (file: DiskFile) => void | Promise<boolean>,
): Promise<void> => {
  const file = disk.open(path + TEMPORARY);
  let isFilled: boolean;
  try {
    file.truncate(0);
    isFilled = (await fill(file)) !== false;
    if (isFilled) await file.sync();
  } finally {
    file.close();
  }
  if (!isFilled) return disk.remove(path + TEMPORARY);
  await disk.rename(path + TEMPORARY, path);
  await disk.syncFolder(dirname(path));
};
