/** Reads histories that Jepsen has recorded, in EDN or JSON, with errors of one line. */
import { UsageError } from "../../base/errors.ts";
import { entriesOfJson } from "../../histories/formats/json.ts";
import { readEdn } from "../../histories/formats/edn-parser.ts";
import { complain } from "../complain.ts";
import { readAnyText } from "./text-file.ts";

/** The operations of a history. @throws UsageError that names the file, and the line if possible */
export const readOperations = (file: string): readonly unknown[] => {
  const text = readAnyText(file);
  if (isJson(text))
    return about(file, () => Array.from(entriesOfJson(text), ({ fields }) => fields));
  const values = about(file, () => readEdn(text));
  // A history is one list, or its operations stand one after the other.
  const [first] = values;
  return values.length === 1 && Array.isArray(first) ? first : values;
};

/** Reads each file. A wrong one is named on standard error, and the others are still read. */
export const readEach = <T>(files: readonly string[], read: (file: string) => T): readonly T[] =>
  files.flatMap((file) => {
    try {
      return [read(file)];
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      complain(error.message);
      return [];
    }
  });

/** Runs `read`, and makes its errors name the file. Some begin with `3: ` or `line 3: `. */
export const about = <T>(file: string, read: () => T): T => {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    const message = error.message.replace(/^line /, "");
    throw new UsageError(`${file}:${/^\d/.test(message) ? "" : " "}${message}`);
  }
};

/** The first field of an operation has a keyword for a name in EDN, and a string in JSON. */
const isJson = (text: string): boolean => /^\s*(?:\[\s*)?\{\s*"/.test(text);
