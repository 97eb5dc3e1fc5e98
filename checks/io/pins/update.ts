/** `check --all --update`: rewrites changed expected counts in the models' source files. */
import { existsSync, readFileSync } from "node:fs";
import { join, resolve, sep } from "node:path";
import { UsageError } from "../../base/errors.ts";
import { fileNamed, packageRoot, shownPath } from "../../base/host/paths.ts";
import { type ChangedCount } from "../../results/check-all-report.ts";
import { replaceFile } from "../files/atomic-files.ts";
import { attempt } from "../files/attempt.ts";
import type { Loaded } from "../loaders/load-model.ts";
import { placeOf, writtenAs } from "./pins.ts";

/** A model's source file, with its text at the time of loading. */
export interface Source {
  readonly file: string;
  readonly text: string;
}

export interface Update extends ChangedCount {
  readonly file: string;
  /**
   * Source line of the expected count; null if no unambiguous number literal was found, so that it
   * must be edited by hand.
   */
  readonly line: number | null;
}

/**
 * Reads the source file of a model.
 * @throws UsageError if it is missing, or part of an installed package.
 */
export const sourceOf = (
  { model, module }: Loaded,
  /** Root of the package that holds the catalogue. */
  installation: string = packageRoot,
): Source => {
  if (module === null && installation.split(sep).includes("node_modules"))
    throw new UsageError("--update: cannot change the catalogue of an installed package");
  const file =
    module === null ? fileNamed(`${model.name}.ts`, join(installation, "models")) : resolve(module);
  if (!existsSync(file)) throw new UsageError(`--update: ${shownPath(file)}: no such file`);
  return { file, text: readFileSync(file, "utf8") };
};

/**
 * Rewrites the changed expected counts in a model's source, in one atomic write. Counts that cannot
 * be located are returned with `line: null`.
 */
export const update = (
  { file, text }: Source,
  pins: readonly ChangedCount[],
): readonly Update[] => {
  const found = pins.map((pin) => ({ pin, place: placeOf(text, pin) }));
  let next = text;
  for (const { pin, place } of found.toSorted((a, b) => startOf(b) - startOf(a))) {
    if (place === null) continue;
    const { start, end } = place;
    next = next.slice(0, start) + writtenAs(text.slice(start, end), pin.to) + next.slice(end);
  }
  if (next !== text) attempt("--update", () => replaceUnchanged(file, text, next));
  return found.map(({ pin, place }) => ({
    ...pin,
    file: shownPath(file),
    line: place?.line ?? null,
  }));
};

const startOf = ({ place }: { readonly place: ReturnType<typeof placeOf> }): number =>
  place?.start ?? -1;

/** Replaces the file, unless it was edited while the checks ran. @throws Error if it was */
const replaceUnchanged = (file: string, before: string, after: string): void => {
  if (readFileSync(file, "utf8") !== before)
    throw new Error(`${shownPath(file)} changed during the run, so it was not updated`);
  replaceFile(file, after);
};
