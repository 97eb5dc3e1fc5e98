/** Reads JSON documents from files, with one-line error messages. */
import type { Schema as S } from "../../../models/language/schema.ts";
import { decoderOf, SchemaMismatch } from "../../../models/language/schema-codec.ts";
import { catchError, UsageError } from "../../base/errors.ts";
import { type JsonPath, lineOfValue, syntaxErrorPosition } from "./json-positions.ts";
import { readText } from "./text.ts";

export interface JsonFile {
  readonly file: string;
  readonly text: string;
  readonly value: unknown;
}

export const readJson = (file: string): JsonFile => {
  const text = readText(file);
  try {
    return { file, text, value: JSON.parse(text) };
  } catch {
    const place = syntaxErrorPosition(text);
    throw new UsageError(`${file}${place === null ? "" : `:${place}`}: not JSON`);
  }
};

/** Decodes a document with a schema. @throws UsageError that names file, line and field */
export const decodeJsonFile = <A, I>(
  schema: S.Schema<A, I>,
  { file, text, value }: JsonFile,
): A => {
  const decoded = catchError(SchemaMismatch, () => decoderOf(schema)(value));
  if (!(decoded instanceof SchemaMismatch)) return decoded;
  const { path, message } = decoded;
  throw new UsageError(`${file}:${lineOfValue(text, path)}: ${pathText(path)}: ${message}`);
};

/** Formats a path as `counterexample.steps[2].action`. */
const pathText = (path: JsonPath): string =>
  path
    .map((part) => (typeof part === "number" ? `[${part}]` : `.${String(part)}`))
    .join("")
    .replace(/^\./, "");
