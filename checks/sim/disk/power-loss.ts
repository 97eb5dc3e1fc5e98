/**
 * Lets the search choose what a disk holds after a power loss. Whatever was fsynced survives. First
 * each directory keeps some prefix of its unsynced changes; then each file that is still reachable
 * gets an outcome for its unsynced data. The default at each choice is that everything is lost.
 */
import { counted } from "../../base/text.ts";
import type { Run } from "../kernel/interfaces.ts";
import { Directory } from "./directory.ts";
import { type PowerLossOutcome, File, keptChangeCount, prefixOutcomes } from "./file.ts";
import type { Inode } from "./inode.ts";

/**
 * Reverts a disk to a state that a power loss could leave.
 * @param edited the directories that may have unsynced changes.
 * @param lost with `data`, all changes to directories survive, and only file data is at risk.
 */
export const applyPowerLoss = (
  run: Run,
  root: Directory,
  edited: ReadonlySet<Directory>,
  lost: "all" | "data",
): void => {
  for (const directory of edited) {
    const { length } = directory.unsynced;
    if (lost === "all" && hasIndependentChanges(directory))
      run.assume({ kind: "ordered-directory" }, "pass");
    const isKept = lost === "data" || length === 0;
    const outcome = isKept
      ? "kept"
      : choosePowerLossOutcome(run, directory.path, ["kept", ...prefixOutcomes(length)]);
    directory.sync(keptChangeCount(outcome, length));
  }

  if (run.log !== null)
    for (const { path, unsynced } of edited) {
      const names = [...new Set(unsynced.flat())].join(", ");
      if (names !== "") run.log.note(`${path} was not fsynced, and loses its changes to ${names}`);
    }

  recoverTree(run, root, new Set());
};

/**
 * Whether two consecutive unsynced changes to a directory have no name in common. Some file systems
 * reorder such changes, which the search does not try, so the report must state an assumption.
 */
const hasIndependentChanges = ({ unsynced }: Directory): boolean =>
  unsynced.some(
    (names, index) => index > 0 && !names.some((name) => unsynced[index - 1]!.includes(name)),
  );

/** Reverts a directory and all below it to their durable state, and recounts the hard links. */
const recoverTree = (run: Run, directory: Directory, seen: Set<Inode>): void => {
  directory.losePower();
  for (const [name, inode] of directory.entries) {
    inode.links = seen.has(inode) ? inode.links + 1 : 1;
    if (seen.has(inode)) continue;
    seen.add(inode);
    if (inode instanceof Directory) recoverTree(run, inode, seen);
    else if (inode instanceof File) recoverFile(run, inode, directory.path + name);
  }
};

const recoverFile = (run: Run, file: File, path: string): void => {
  const outcomes = file.powerLossOutcomes();
  const outcome = outcomes.length === 0 ? "lost" : choosePowerLossOutcome(run, path, outcomes);
  file.losePower(outcome);
  if (outcomes.length > 0 && outcome !== "kept")
    run.log?.note(
      `${path} was not fsynced, and ${describeOutcome(outcome)}: ${describeSize(file)}`,
    );
};

const describeOutcome = (outcome: PowerLossOutcome): string => {
  if (outcome === "lost") return "loses its changes";
  if (outcome === "torn") return "keeps only a part of its last write";
  if (outcome === "zeroed") return "keeps its new size without the data";
  if (outcome === "reordered") return "loses a sector but keeps later ones";
  return `keeps only the first ${counted(keptChangeCount(outcome, 0), "change")}`;
};

const describeSize = ({ size }: File): string =>
  size === 0 ? "it is empty" : `it has ${counted(size, "byte")}`;

const choiceCountsByPath = (): Map<string, number> => new Map();

/**
 * Lets the search choose what a power loss does to one file or directory. The choice is named like
 * `unsynced /log`, and the next choice for that path `unsynced /log (2)`. The names must differ
 * because the alternatives may differ, and the simulator allows only one list of alternatives per
 * name.
 */
const choosePowerLossOutcome = (
  run: Run,
  path: string,
  alternatives: readonly PowerLossOutcome[],
): PowerLossOutcome => {
  const counts = run.extension(choiceCountsByPath);
  const count = (counts.get(path) ?? 0) + 1;
  counts.set(path, count);

  const name = `unsynced ${path.replaceAll(/[\s;#=%]/g, encodeURIComponent)}`;
  return run.chooseOutcome(count === 1 ? name : `${name} (${count})`, ["lost", ...alternatives]);
};
