/**
 * The file that counts a node's starts, and says how far its log has been fsynced. A segment cannot
 * say that of itself: without its end, it looks like one whose last write was torn.
 *
 * The first frame is written atomically at each start. The second is overwritten in place, and may
 * be old or torn after a power loss. Either is a lower bound, so no append waits for this file.
 */
import { join } from "node:path";
import { damaged, LogFile, type LogFolder, readLogFile, seedOf } from "./log-file.ts";
import { replaceFile } from "./replace-file.ts";

export const PROGRESS = "progress";

export interface Progress {
  readonly incarnation: number;
  /** The log is durable up to this offset of this segment. */
  readonly segment: number;
  readonly offset: number;
}

/** @throws NodeError if the first frame is damaged */
export const readProgress = (place: LogFolder): Progress => {
  const frames: Progress[] = [];
  const contents = readLogFile(place, PROGRESS, (json) => frames.push(json as Progress));
  if (frames.length === 0) throw damaged(contents);
  return frames.at(-1)!;
};

/** Replaces the file, and returns the offset of its second frame. */
export const writeProgress = async (place: LogFolder, progress: Progress): Promise<number> => {
  let size = 0;
  await replaceFile(place.disk, join(place.folder, PROGRESS), (file) => {
    const frames = new LogFile(file, seedOf(place, PROGRESS));
    frames.write(JSON.stringify([progress]));
    size = frames.size;
  });
  return size;
};
