/**
 * Reads what a predicate observes: the variables of its closure that its source text names, and
 * those of the helper functions that it names. The predicate is not called.
 */
import { closedOver } from "../../base/host/closures.ts";
import type { ArrayKinds, Json } from "../../results/trace.ts";
import { Snapshot, wordsIn } from "./snapshot.ts";

const MAX_FUNCTIONS = 4;
/** An identifier that follows no dot, except those of a spread. Compilers' own start with `_`. */
const VARIABLE = /(?<![\w$]|[^.]\.)[A-Za-z$][\w$]*/g;

/** @param arrays is told which arrays are lists. */
export const variablesOf = (
  predicate: object,
  arrays: Record<string, ArrayKinds[string]>,
): Readonly<Record<string, Json>> => {
  const values = new Map<string, unknown>();
  const functions = new Set([predicate]);
  for (const code of functions) {
    const names = new Set(Function.prototype.toString.call(code).match(VARIABLE));
    for (const [name, value] of closedOver(code, names)) {
      if (typeof value === "function" && functions.size < MAX_FUNCTIONS && !isClass(value))
        functions.add(value);
      if (!values.has(name)) values.set(name, value);
    }
  }
  const words = new Set([...functions].flatMap(wordsIn));
  return Object.fromEntries(
    [...values].flatMap(([name, value]) => {
      const copy = new Snapshot(words, arrays).of(value, name);
      return copy === undefined ? [] : [[name, copy]];
    }),
  );
};

const isClass = (code: object): boolean =>
  Function.prototype.toString.call(code).startsWith("class");
