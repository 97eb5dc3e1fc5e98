/**
 * Decides whether a checkpoint belongs to the current check, by comparing the options, the model's
 * sources, and its *reads*: the files and environment variables that the model has read.
 */
import {
  describeRead,
  firstChanged,
  isOfEnvironment,
  type Reads,
  readsExcept,
  readsOfLoading,
  readsSoFar,
} from "../../io/modules/reads.ts";
import {
  digestVariables,
  firstDifferentKey,
  type Variables,
} from "../../io/modules/named-variables.ts";
import { readEngine } from "../../io/modules/source-digest.ts";
import type { Format1 } from "./format-1.ts";

interface CheckIdentity {
  /** The digest of the model's source files. */
  readonly sources: string;
  /** The digest of the checker's own code. */
  readonly engine: string;
  /** The options that determine which states are searched, such as `{ "--scenario": "small" }`. */
  readonly options: Readonly<Record<string, string>>;
  /** The path of the model's module from the working directory; absent for a built-in model. */
  readonly module?: string | undefined;
}

/** Identifies the running check, for comparison with the check that wrote a checkpoint. */
export interface CurrentCheck extends CheckIdentity {
  /** The files that the digest of the sources covers. */
  readonly files?: readonly string[];
  readonly format1?: Format1;
}

/** Identifies the check that wrote a checkpoint. It is stored in the checkpoint's header. */
export interface SavedCheck extends CheckIdentity {
  /**
   * The digest of all model code and data that the search could reach. It is null if it could not
   * be computed, and absent before format 3.
   */
  readonly subject?: string | null;
  readonly reads?: Reads;
  /** Digests of the environment variables that the sources name. Only format 1 has this field. */
  readonly variables?: Variables;
}

/**
 * Removes the source files of the model and of the checker from the record of files and environment
 * variables that were read. A checkpoint compares those sources by separate digests.
 */
export const nonSourceReads = (reads: Reads, { files = [] }: CurrentCheck): Reads =>
  readsExcept(reads, (file) => files.includes(file) || readEngine().files.has(file));

/** Whether the model's sources have the text that they had when a checkpoint was written. */
export const hasSameSources = (
  format: number,
  saved: SavedCheck,
  current: CurrentCheck,
): boolean => {
  const former = format === 1 ? (current.format1?.sources ?? []) : [];
  return (
    current.sources === saved.sources || former.some((prefix) => saved.sources.startsWith(prefix))
  );
};

/**
 * Says why a checkpoint cannot belong to the current check: an option differs, or an input that the
 * model reads. Returns null otherwise, even if the sources differ, which the caller must handle.
 */
export const whyNotResumable = (
  format: number,
  saved: SavedCheck,
  current: CurrentCheck,
): string | null => {
  const { options } = saved;
  const flag = firstDifferentKey(current.options, options);
  if (flag !== undefined)
    return `it was written ${flag in options ? `with ${flag} ${options[flag]}` : `without ${flag}`}`.trim();

  // If the model's sources were edited, skip the comparison of the files and variables that it
  // reads. A later test compares the model's behaviour with the checkpoint, which covers their
  // effects.
  if (!hasSameSources(format, saved, current)) return null;
  if (format > 1) return differenceOfReads(saved, current);

  const variable = firstDifferentKey(
    digestVariables(current.format1?.named ?? []),
    saved.variables,
  );
  return variable === undefined
    ? describeUnrecordedRead(current)
    : `the environment variable ${variable} has changed`;
};

const differenceOfReads = (
  { reads = {}, module }: SavedCheck,
  current: CurrentCheck,
): string | null => {
  // Refuse to resume if the model reads files and is now given by another path. The checkpoint does
  // not say whether the model found those files relative to itself or to the working directory, so
  // they cannot be located for comparison.
  if (module !== current.module && !Object.keys(reads).every(isOfEnvironment))
    return `the model reads files, and was given as ${module}`;

  const changed = firstChanged(reads);
  if (changed !== undefined) return `${describeRead(changed)} has changed`;

  const added = Object.keys(nonSourceReads(readsOfLoading(), current)).find(
    (key) => !(key in reads),
  );
  return added === undefined ? null : `the model now also reads ${describeRead(added)}`;
};

/**
 * Returns an error message if the model has read a file or an environment variable that a
 * checkpoint of format 1 does not record; otherwise null.
 */
export const describeUnrecordedRead = (current: CurrentCheck): string | null => {
  const saved = new Set(current.format1?.named.map((name) => `variable:${name}`));
  const key = Object.keys(nonSourceReads(readsSoFar(), current)).find((read) => !saved.has(read));
  return key === undefined
    ? null
    : `an earlier strategos wrote it, which did not notice that the model reads ${describeRead(key)}`;
};
