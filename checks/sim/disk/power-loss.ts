/** Chooses what a disk holds after a power loss. */
import { counted } from "../../base/text.ts";
import type { Run } from "../kernel/run.ts";
import { Directory } from "./directory.ts";
import { type Fate, File, keptBy, prefixesOf } from "./file.ts";
import type { Inode } from "./inode.ts";

/** @param edited all directories that may have unsynced names, also removed ones. */
export const losePower = (
  run: Run,
  root: Directory,
  edited: ReadonlySet<Directory>,
  lost: "all" | "data",
): void => {
  for (const directory of edited) {
    const { length } = directory.unsynced;
    if (lost === "all" && hasIndependentChanges(directory)) run.assumptions.add(IN_ORDER);
    if (lost === "data" || length === 0) directory.sync();
    else
      directory.sync(keptBy(choose(run, directory.path, ["kept", ...prefixesOf(length)]), length));
  }
  for (const { path, unsynced } of run.log === null ? [] : edited) {
    const names = [...new Set(unsynced.flat())].join(", ");
    if (names !== "") run.log?.note(`${path} was not fsynced, and loses its changes to ${names}`);
  }
  recover(run, root, new Set());
};

const IN_ORDER = "the changes to a directory reach the disk in order";

/** Only prefixes are tried, but some file systems reorder changes that have no name in common. */
const hasIndependentChanges = ({ unsynced }: Directory): boolean =>
  unsynced.some((names, at) => at > 0 && !names.some((name) => unsynced[at - 1]!.includes(name)));

const recover = (run: Run, directory: Directory, seen: Set<Inode>): void => {
  directory.losePower();
  for (const [name, inode] of directory.entries) {
    inode.links = seen.has(inode) ? inode.links + 1 : 1;
    if (seen.has(inode)) continue;
    seen.add(inode);
    if (inode instanceof Directory) recover(run, inode, seen);
    else if (inode instanceof File) recoverFile(run, inode, directory.path + name);
  }
};

const recoverFile = (run: Run, file: File, path: string): void => {
  const fates = file.fates();
  const fate = fates.length === 0 ? "lost" : choose(run, path, fates);
  file.losePower(fate);
  if (fates.length > 0 && fate !== "kept")
    run.log?.note(`${path} was not fsynced, and ${effectOf(fate)}: ${sizeOf(file)}`);
};

const effectOf = (fate: Fate): string => {
  if (fate === "lost") return "loses its changes";
  if (fate === "torn") return "keeps only a part of its last write";
  if (fate === "zeroed") return "keeps its new size without the data";
  if (fate === "reordered") return "loses a sector but keeps later ones";
  return `keeps only the first ${counted(keptBy(fate, 0), "change")}`;
};

const sizeOf = ({ size }: File): string =>
  size === 0 ? "it is empty" : `it has ${counted(size, "byte")}`;

const choicesByPath = (): Map<string, number> => new Map();

/** A site keeps its first menu, so each further choice about a path needs a site of its own. */
const choose = (run: Run, path: string, alternatives: readonly Fate[]): Fate => {
  const counts = run.extension(choicesByPath);
  const count = (counts.get(path) ?? 0) + 1;
  counts.set(path, count);
  const name = `unsynced ${path.replaceAll(/[\s;#=%]/g, encodeURIComponent)}`;
  return run.outcome(count === 1 ? name : `${name} (${count})`, ["lost", ...alternatives]);
};
