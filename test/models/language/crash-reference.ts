/**
 * The crash states of a program, defined axiomatically and without the product's disk, after
 * Bornholt et al. (ASPLOS 2016, section 4.1): a crash follows a prefix of the calls, and leaves any
 * set of their updates that has all synced ones, and with each update the earlier ones that touch
 * the same name or block. An update of a block may be left torn, unless it is synced or needed.
 */
import { textOf } from "./power-loss.ts";
import type { Call, Files } from "./programs.ts";

interface Image {
  readonly names: Record<string, string | undefined>;
  readonly data: Record<string, (number | "torn")[]>;
}

interface Update {
  /** Names, and blocks as `file#index`. */
  readonly touches: readonly string[];
  /** The file or directories whose sync covers it. */
  readonly owners: readonly string[];
  readonly apply: (image: Image, isTorn?: boolean) => void;
  readonly canTear?: true;
  isSynced?: true;
}

const MAX_BLOCKS = 12;

const naming = (names: Image["names"]): Update => ({
  touches: Object.keys(names),
  owners: Object.keys(names).map((path) => path[0]!),
  apply: (image) => Object.assign(image.names, names),
});

const resize = ({ data }: Image, file: string, length: number): void => {
  data[file] = Array.from({ length }, (_, at) => data[file]?.[at] ?? "torn");
};

const writing = (file: string, at: number, block: number): Update => ({
  touches: [`${file}#${at}`],
  owners: [file],
  canTear: true,
  apply: (image, isTorn) => {
    resize(image, file, Math.max(image.data[file]?.length ?? 0, at + 1));
    image.data[file]![at] = isTorn ? "torn" : block;
  },
});

const cutting = (file: string, length: number): Update => ({
  touches: Array.from({ length: MAX_BLOCKS - length }, (_, at) => `${file}#${length + at}`),
  owners: [file],
  apply: (image) => resize(image, file, length),
});

const updateOf = ({ names, data }: Image, call: Call, fresh: string): Update | null => {
  const file = names[call[1] ?? ""];
  const size = data[file ?? ""]?.length ?? 0;
  if (call[0] === "create" && file === undefined) return naming({ [call[1]]: fresh });
  if (call[0] === "create") return size === 0 ? null : cutting(file!, 0);
  if (call[0] === "truncate") return size === call[2] ? null : cutting(file!, call[2]);
  if (call[0] === "write") return writing(file!, size, call[2]);
  if (call[0] === "overwrite") return writing(file!, call[2], call[3]);
  if (call[0] === "link") return naming({ [call[2]]: file });
  if (call[0] === "unlink") return naming({ [call[1]]: undefined });
  if (call[0] !== "rename" || names[call[2]] === file) return null;
  return naming({ [call[1]]: undefined, [call[2]]: file });
};

/** @param missing what the updates that were left out or torn have touched. */
function* imagesOf(image: Image, updates: Update[], missing: string[]): Generator<Image> {
  const [update, ...rest] = updates;
  if (update === undefined) return yield image;
  const isFree = !update.touches.some((sector) => missing.includes(sector));
  const applied = (isTorn: boolean): Image => {
    const copy = structuredClone(image);
    update.apply(copy, isTorn);
    return copy;
  };
  if (isFree) yield* imagesOf(applied(false), rest, missing);
  if (update.isSynced) return;
  const without = [...missing, ...update.touches];
  yield* imagesOf(image, rest, without);
  if (isFree && update.canTear) yield* imagesOf(applied(true), rest, without);
}

export const referenceStates = (
  files: Files,
  calls: readonly Call[],
  fault: "crash" | "powerLoss",
): readonly string[] => {
  const start: Image = {
    names: Object.fromEntries(Object.keys(files).map((path) => [path, path])),
    data: structuredClone(files) as Image["data"],
  };
  const [cache, updates, found] = [structuredClone(start), [] as Update[], new Set<string>()];
  let mark = "";
  const crash = (): void => {
    for (const { names, data } of fault === "crash" ? [cache] : imagesOf(start, updates, []))
      found.add(textOf((path) => (names[path] ? (data[names[path]] ?? []) : null)) + mark);
  };
  crash();
  for (const [at, call] of calls.entries()) {
    const update = updateOf(cache, call, `new ${at}`);
    update?.apply(cache);
    if (update !== null) updates.push(update);
    if (call[0] === "mark") mark = " !";
    const owner = call[0] === "fsync" ? cache.names[call[1]] : call[1];
    if (call[0].startsWith("fsync"))
      for (const one of updates) if (one.owners.includes(owner!)) one.isSynced = true;
    crash();
  }
  return [...found].toSorted();
};
