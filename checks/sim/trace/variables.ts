/**
 * Reads what a predicate observes: the variables of its closure that its source text names, and
 * those of the helper functions that it names. The predicate is not called.
 */
import { types } from "node:util";
import { closedOver } from "../../base/host/closures.ts";
import type { ArrayKinds, Json } from "../../results/trace.ts";
import { Volume } from "../disk/volume.ts";
import { Snapshot, sourceOf, wordsIn } from "./snapshot.ts";

const MAX_FUNCTIONS = 4;
/** An identifier that follows no dot, except those of a spread. Compilers' own start with `_`. */
const VARIABLE = /(?<![\w$]|[^.]\.)[A-Za-z$][\w$]*/g;
/** A string literal that is an absolute path. */
const PATH = /(?<=["'`])\/[^"'`$\\\n]*(?=["'`])/g;

/** @param arrays is told which arrays are lists. */
export const variablesOf = (
  predicate: object,
  arrays: Record<string, ArrayKinds[string]>,
): Readonly<Record<string, Json>> => {
  const values = new Map<string, unknown>();
  const functions = new Set([predicate]);
  for (const code of functions) {
    const names = new Set(sourceOf(code).match(VARIABLE));
    for (const [name, value] of closedOver(code, names)) {
      if (typeof value === "function" && functions.size < MAX_FUNCTIONS && !isClass(value))
        functions.add(value);
      if (!values.has(name)) values.set(name, value);
    }
  }
  const words = new Set([...functions].flatMap(wordsIn));
  const literals = [...functions].flatMap((code) => sourceOf(code).match(PATH) ?? []);
  const paths = [...literals, ...values.values()].filter(isPath);
  return Object.fromEntries(
    [...values].flatMap(([name, value]) => {
      const isDisk = !types.isProxy(value) && value instanceof Volume;
      if (isDisk && paths.length === 0) return [];
      const copy = new Snapshot(words, arrays).of(isDisk ? filesOf(value, paths) : value, name);
      return copy === undefined ? [] : [[name, copy]];
    }),
  );
};

const isClass = (code: object): boolean => sourceOf(code).startsWith("class");

const isPath = (value: unknown): value is string =>
  typeof value === "string" && value.startsWith("/");

/** Of a disk, a predicate observes the files and directories whose paths it names. */
const filesOf = (disk: Volume, paths: readonly string[]): object =>
  Object.fromEntries(
    paths.map((path) => [
      path,
      disk.read(path) ?? (disk.exists(path) ? new Set(disk.list(path)) : null),
    ]),
  );
