/**
 * Reads a log at the start. It consists of `base-N.log`, which replaces all segments before N, and
 * of `segment-N.log` and its successors. Segments are sealed, up to the one that is being written;
 * those after that one are blank. A segment is sealed only when its successor exists, and written
 * only when its predecessor's seal is durable, so that a missing or truncated one is noticed. For the
 * last one, `progress.ts` does that.
 */
import { join } from "node:path";
import { DataLossError } from "../node-error.ts";
import type { Disk } from "./disk.ts";
import { type Contents, damaged, type LogFolder, readLogFile, writeAll } from "./log-file.ts";
import { type Progress, readProgress, writeProgress } from "./progress.ts";
import { replaceFile, TEMPORARY } from "./replace-file.ts";

type Kind = "base" | "segment";

const FIRST_SEGMENT = 1;

export const nameOf = (kind: Kind, number: number): string =>
  `${kind}-${String(number).padStart(10, "0")}.log`;

/** The segment of an empty log. */
export const EMPTY_SEGMENT = nameOf("segment", FIRST_SEGMENT);

export const createLog = async (place: LogFolder): Promise<void> => {
  await replaceFile(place.disk, join(place.folder, EMPTY_SEGMENT), () => {});
  await writeProgress(place, { incarnation: 0, segment: FIRST_SEGMENT, offset: 0 });
};

const numbersOf = (kind: Kind, names: readonly string[]): number[] =>
  names
    .map((name) => Number(/\d+/.exec(name)?.[0]))
    .filter((number, at) => names[at] === nameOf(kind, number));

export interface Recovered {
  /** The size of the base file, and those of the segments from number `first` on. */
  readonly baseBytes: number;
  readonly first: number;
  readonly sizes: readonly number[];
  /** The end of the log, and the number of this start. */
  readonly progress: Progress;
  /** What was cut off. */
  readonly torn: { readonly file: string; readonly offset: number; readonly bytes: number } | null;
}

/**
 * Passes on all records, and makes them durable.
 * @throws DataLossError if the log is damaged, before any file is changed
 */
export const recover = async (
  place: LogFolder,
  take: (json: unknown) => void,
): Promise<Recovered> => {
  const { disk, folder } = place;
  const names = disk.list(folder);
  const known = readProgress(place);
  const first = Math.max(FIRST_SEGMENT, ...numbersOf("base", names));
  const baseBytes = first === FIRST_SEGMENT ? 0 : readBase(place, first, take);
  const { sizes, previous, current, number } = readSegments(place, names, first, take);
  if (number < known.segment || (number === known.segment && current.end < known.offset))
    throw damaged(current);
  if (previous !== null && current.end === 0) await makeDurable(disk, previous);
  await makeDurable(disk, current);
  await disk.syncFolder(folder);
  await removeObsolete(disk, folder, first);
  const bytes = current.bytes.findLastIndex((byte) => byte !== 0) + 1 - current.end;
  const torn = bytes > 0 ? { file: current.path, offset: current.end, bytes } : null;
  const progress = { incarnation: known.incarnation + 1, segment: number, offset: current.end };
  return { baseBytes, first, sizes, progress, torn };
};

/** Returns the file's size. It was complete before it got its name. */
const readBase = (place: LogFolder, number: number, take: (json: unknown) => void): number => {
  const contents = readLogFile(place, nameOf("base", number), take);
  if (!contents.isSealed) throw damaged(contents);
  return contents.end;
};

const readSegments = (
  place: LogFolder,
  names: readonly string[],
  first: number,
  take: (json: unknown) => void,
) => {
  const { disk, folder } = place;
  const numbers = numbersOf("segment", names);
  const pathOf = (number: number) => join(folder, nameOf("segment", number));
  const sizes: number[] = [];
  for (let number = first, previous: Contents | null = null; ; number++) {
    if (!numbers.includes(number))
      throw new DataLossError(
        `${pathOf(number)} is missing, and no base file replaces it. No file was changed`,
      );
    const current = readLogFile(place, nameOf("segment", number), take);
    sizes.push(current.end);
    if (!current.isSealed) {
      if (numbers.some((later) => later > number && disk.read(pathOf(later)).some(Boolean)))
        throw damaged(current);
      return { sizes, previous, current, number };
    }
    previous = current;
  }
};

/**
 * Cuts off what follows the valid frames, and fsyncs them. Those beyond the last mark are written
 * again: after a failed fsync, Linux still has them in its cache, but takes them for written.
 */
const makeDurable = async (disk: Disk, { path, bytes, end, mark }: Contents): Promise<void> => {
  const file = disk.open(path);
  try {
    file.truncate(end);
    writeAll(file, bytes.subarray(mark, end), mark);
    await file.sync();
  } finally {
    file.close();
  }
};

/** Deletes what the base file number `first` replaces, and files that were never finished. */
export const removeObsolete = async (disk: Disk, folder: string, first: number): Promise<void> => {
  const names = disk.list(folder);
  const replaced = (["base", "segment"] as const).flatMap((kind) =>
    numbersOf(kind, names).flatMap((number) => (number < first ? [nameOf(kind, number)] : [])),
  );
  const unfinished = names.filter((name) => name.endsWith(`.log${TEMPORARY}`));
  for (const name of [...replaced, ...unfinished]) await disk.remove(join(folder, name));
};
