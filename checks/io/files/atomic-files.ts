/** Atomic file writes: a file is written completely or not at all, even on a full disk. */
import {
  accessSync,
  chmodSync,
  closeSync,
  constants,
  openSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { basename, dirname, join } from "node:path";

/** Creates a file. @throws Error if it exists, or cannot be written completely */
export const createFile = (file: string, text: string | Uint8Array): void => {
  const descriptor = openSync(file, "wx");
  try {
    try {
      writeFileSync(descriptor, text);
    } finally {
      // Some file systems report a full disk only on closing.
      closeSync(descriptor);
    }
  } catch (error) {
    rmSync(file, { force: true });
    throw error;
  }
};

/** Replaces a file atomically: readers see the old text or the new one. @throws Error */
export const replaceFile = (file: string, text: string | Uint8Array): void => {
  accessSync(file, constants.W_OK);
  const target = realpathSync(file);
  const draft = draftOf(target);
  createFile(draft, text);
  try {
    chmodSync(draft, statSync(target).mode);
    renameSync(draft, target);
  } finally {
    rmSync(draft, { force: true });
  }
};

/**
 * Writes several files: each text goes to a temporary file, and all are then renamed. So if a text
 * cannot be written, as on a full disk, no file changes.
 * @param replaces if false, a file that another process created meanwhile is not overwritten, and
 * any failure leaves none of the files. If true, a failed rename does not undo the earlier ones:
 * each file is complete, but some may be new and others old.
 * @throws Error
 */
export const writeTogether = (
  files: readonly string[],
  texts: readonly string[],
  replaces: boolean,
): void => {
  const created: string[] = [];
  try {
    for (const [index, file] of files.entries()) {
      createFile(draftOf(file), texts[index] ?? "");
      created.push(draftOf(file));
    }
    for (const file of replaces ? [] : files) {
      closeSync(openSync(file, "wx"));
      created.push(file);
    }
    for (const file of files) renameSync(draftOf(file), file);
  } catch (error) {
    for (const file of created) rmSync(file, { force: true });
    throw error;
  }
};

/** The temporary file, in the same folder so that renaming is atomic. */
const draftOf = (file: string): string =>
  join(dirname(file), `.${basename(file)}.${process.pid}.draft`);
