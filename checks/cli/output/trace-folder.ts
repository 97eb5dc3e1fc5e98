/**
 * Stores several traces in one folder: each new trace gets numbered file names, and duplicates are
 * not written again.
 */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { destinationIn, type Destination } from "../../io/files/destination.ts";
import { textAt } from "../../io/files/text-at.ts";

/** The outcome of saving a trace. */
export interface SavedTrace {
  /** The trace's first file, new or existing; null if there was nothing to save. */
  readonly file: string | null;
  /** The message for the user, with one path per line for easy copying. */
  readonly text: string;
}

export interface TraceFolder extends Pick<Destination, "folder" | "discard"> {
  /**
   * Saves a trace, given the content of each of its files. If there is no trace, pass a noun such
   * as "witness" instead, for the message that nothing was written.
   */
  readonly save: (texts: readonly string[] | string) => SavedTrace;
}

/**
 * Prepares a folder for traces.
 * @param names the file names of the first trace; later traces get a number.
 * @param identifying the file that is compared to detect a duplicate trace.
 * @param force overwrite the first trace instead of adding one.
 */
export const traceFolder = (
  folder: string,
  names: readonly string[],
  identifying: string,
  force: boolean,
): TraceFolder => {
  const namesOf = (trace: number): readonly string[] =>
    trace === 1 ? names : names.map((name) => name.replace(".", `-${trace}.`));
  const filesOf = (trace: number): readonly string[] =>
    namesOf(trace).map((name) => join(folder, name));
  const earlier: (readonly string[])[] = [];
  const isTaken = (file: string): boolean => !force && existsSync(file);
  while (filesOf(earlier.length + 1).some(isTaken)) earlier.push(filesOf(earlier.length + 1));
  const { files, write, discard } = destinationIn(folder, namesOf(earlier.length + 1), force);
  const save = (texts: readonly string[] | string): SavedTrace => {
    if (typeof texts === "string") {
      discard();
      return { file: null, text: `\nno ${texts}, so --out had nothing to write\n` };
    }
    const at = names.indexOf(identifying);
    const [known] = earlier.find((those) => textAt(those[at]!) === texts[at]) ?? [];
    if (known !== undefined)
      return { file: known, text: `\n${known} has the same trace, so nothing was written\n` };
    write(texts);
    return { file: files[0]!, text: writtenText({ files }) };
  };
  return { folder, discard, save };
};

export const writtenText = ({ files }: Pick<Destination, "files">): string =>
  `\n${files.map((file) => `wrote ${file}\n`).join("")}`;
