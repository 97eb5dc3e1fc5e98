/**
 * Creates and validates the output folder (`--out` and similar) before a search starts, so that
 * hours of searching are not lost to an unwritable path.
 */
import { accessSync, constants, existsSync, mkdirSync, rmdirSync, statSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { UsageError } from "../../base/errors.ts";
import { writeTogether } from "./atomic-files.ts";
import { forOption } from "./errors.ts";

export interface Destination {
  readonly folder: string;
  /** The path of each output file, in the order of the given names. */
  readonly files: readonly string[];
  /**
   * Writes one text per file: all or none, unless a rename fails under `force` (see
   * `writeTogether`). On failure, removes the folders that were created.
   */
  readonly write: (texts: readonly string[]) => void;
  /** Removes the output folders that were created. Call it when there is nothing to write. */
  readonly discard: () => void;
}

export const prepareDestination = (
  folder: string,
  names: readonly string[],
  force: boolean,
  /** The command-line option to name in errors. */
  option = "--out",
): Destination => {
  if (folder === "") throw new UsageError(`${option}: expected a folder, actual nothing`);
  const files = names.map((name) => join(folder, name));
  for (const file of files) refuseOccupied(file, force, option);

  const created: string[] = [];
  const discard = (): void =>
    forOption(option, () => {
      // `splice` empties the list, so that a second call removes nothing.
      for (const path of created.splice(0).toReversed()) rmdirSync(path);
    });
  const orDiscard = (act: () => void): void => {
    try {
      forOption(option, act);
    } catch (error) {
      discard();
      throw error;
    }
  };

  orDiscard(() => {
    ensureFolder(resolve(folder), created);
    accessSync(folder, constants.W_OK | constants.X_OK);
  });

  const write = (texts: readonly string[]): void =>
    orDiscard(() => writeTogether(files, texts, force));
  return { folder, files, write, discard };
};

/** Runs `work`, and removes created folders if it throws. */
export const discardingOnError = async <T>(
  destination: Pick<Destination, "discard"> | null,
  work: () => Promise<T>,
): Promise<T> => {
  try {
    return await work();
  } catch (error) {
    destination?.discard();
    throw error;
  }
};

const refuseOccupied = (file: string, force: boolean, option: string): void => {
  if (!existsSync(file)) return;
  if (!statSync(file).isFile())
    throw new UsageError(`${option}: ${file} exists, and is not a file`);
  if (!force) throw new UsageError(`${option}: ${file} exists; --force replaces it`);
};

/**
 * Creates a folder and its ancestors one by one, since Node's recursive `mkdir` hangs where nothing
 * can be created, as in /proc.
 * @param created receives the folders that did not exist.
 */
export const ensureFolder = (folder: string, created: string[] = []): void => {
  if (existsSync(folder)) {
    if (!statSync(folder).isDirectory()) throw new Error(`${folder} is a file, not a folder`);
    return;
  }
  ensureFolder(dirname(folder), created);
  try {
    mkdirSync(folder);
    created.push(folder);
  } catch (error) {
    // Another process may have created the folder meanwhile.
    if (!existsSync(folder)) throw error;
  }
};
