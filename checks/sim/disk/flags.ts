/** The flags of `open`. They have the platform's values, as hosts get them from `node:constants`. */
import fs from "node:fs";
import { invalidArgValue } from "@jsonjoy.com/fs-node-utils/lib/argErrors.js";
import { validateInt32 } from "@jsonjoy.com/fs-node-utils/lib/validators.js";

/** Windows lacks these. */
const LINUX = { O_SYNC: 0x101000, O_DSYNC: 0x1000, O_DIRECTORY: 0x10000, O_NOFOLLOW: 0x20000 };

/** Shared by all lives, so no host may change it. */
export const CONSTANTS = Object.freeze(Object.assign({}, LINUX, fs.constants));

const { O_RDONLY, O_RDWR } = CONSTANTS;
export const { O_WRONLY, O_CREAT, O_EXCL, O_TRUNC, O_APPEND } = CONSTANTS;
export const { O_SYNC, O_DSYNC, O_DIRECTORY, O_NOFOLLOW } = CONSTANTS;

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
