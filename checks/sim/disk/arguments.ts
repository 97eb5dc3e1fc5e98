/** Checks and converts the arguments of `node:fs`, with Node's errors. */
import fs from "node:fs";
import { types } from "node:util";
import { pathToFilename, validateFd } from "@jsonjoy.com/fs-core";
import { invalidArgType, invalidArgValue } from "@jsonjoy.com/fs-node-utils/lib/argErrors.js";
import { validateAbortSignal, validateInt32 } from "@jsonjoy.com/fs-node-utils/lib/validators.js";
import { modeToNumber } from "@jsonjoy.com/fs-node/lib/util.js";
import { AbortError } from "../builtins/errors.ts";

export type Encoding = BufferEncoding | "buffer" | null | undefined;

export interface Options {
  readonly [name: string]: unknown;
  readonly encoding?: Encoding;
  readonly signal?: AbortSignal;
}

export const pathOf = (value: unknown, name = "path"): string =>
  pathToFilename(value as string, name);

export const fdOf = (value: unknown): number => {
  validateFd(value);
  return value as number;
};

export const modeOf = (value: unknown, fallback?: number): number =>
  modeToNumber(value as number, fallback);

/** A string stands for the encoding. */
export const optionsOf = (value: unknown): Options => {
  if (value === undefined || value === null || typeof value === "function") return {};
  if (typeof value !== "string" && typeof value !== "object")
    throw invalidArgType("options", "one of type string or object", value);
  const options = (typeof value === "string" ? { encoding: value } : value) as Options;
  const { encoding, signal } = options;
  if (encoding && encoding !== "buffer" && !Buffer.isEncoding(encoding))
    throw invalidArgValue("encoding", encoding, "is invalid encoding");
  validateAbortSignal(signal, "options.signal");
  return options;
};

export const viewOf = ({ buffer, byteOffset, byteLength }: ArrayBufferView): Buffer =>
  Buffer.from(buffer, byteOffset, byteLength);

export const bytesOf = (data: unknown, encoding: Encoding): Buffer => {
  if (ArrayBuffer.isView(data)) return viewOf(data);
  if (typeof data === "string") return Buffer.from(data, (encoding || "utf8") as BufferEncoding);
  const expected = "of type string or an instance of Buffer, TypedArray, or DataView";
  throw invalidArgType("data", expected, data);
};

/** A name or a path in the encoding that the caller asked for. */
export const encoded = (text: string, encoding: Encoding): string | Buffer => {
  if (!encoding || encoding === "utf8") return text;
  return encoding === "buffer" ? Buffer.from(text) : Buffer.from(text).toString(encoding);
};

/** Converts a date, or a number of seconds, to ms. A negative number means now. */
export const timeOf = (value: unknown): number => {
  if (types.isDate(value)) return value.getTime();
  const seconds = typeof value === "string" ? Number(value) : value;
  if (typeof seconds !== "number" || !Number.isFinite(seconds))
    throw invalidArgType("time", "an instance of Date or an Time in seconds", value);
  return typeof value === "number" && value < 0 ? Date.now() : Math.round(seconds * 1e6) / 1e3;
};

export const checkAborted = (signal: AbortSignal | undefined): void => {
  if (signal?.aborted) throw new AbortError(signal);
};

// The flags of `open`. They have the platform's values, as hosts get them from `node:constants`.

/** Windows lacks these. */
const LINUX = { O_SYNC: 0x101000, O_DSYNC: 0x1000, O_DIRECTORY: 0x10000, O_NOFOLLOW: 0x20000 };

/** Shared by all incarnations, so no host may change it. */
export const CONSTANTS = Object.freeze(Object.assign({}, LINUX, fs.constants));

const { O_RDONLY, O_WRONLY, O_RDWR, O_CREAT, O_EXCL, O_TRUNC, O_APPEND, O_SYNC } = CONSTANTS;

const LETTERS: Readonly<Record<string, number>> = {
  r: O_RDONLY,
  w: O_WRONLY | O_CREAT | O_TRUNC,
  a: O_WRONLY | O_CREAT | O_APPEND,
  x: O_EXCL,
  s: O_SYNC,
};

const NAMED = new Map(
  ["r", "rs", "sr", "w", "wx", "xw", "a", "ax", "xa", "as", "sa"].flatMap((name) => {
    const flags = name.split("").reduce((all, letter) => all | LETTERS[letter]!, 0);
    return [[name, flags] as const, [`${name}+`, (flags & ~O_WRONLY) | O_RDWR] as const];
  }),
);

export const flagsOf = (value: unknown): number => {
  if (typeof value === "number") {
    validateInt32(value, "flags");
    return value;
  }
  const flags = NAMED.get((value ?? "r") as string);
  if (flags === undefined) throw invalidArgValue("flags", value);
  return flags;
};

export const isWriting = (flags: number): boolean => (flags & (O_WRONLY | O_RDWR)) !== 0;
