/**
 * Each function of `node:fs` is written once, as a generator that yields system calls. For example,
 * `writeFile` yields `open`, `write` and `close`. Its synchronous, callback and promise forms
 * differ only in how `runner.ts` runs the calls, and faults can be injected between any two calls.
 */
import { counted } from "../../base/text.ts";
import { detectAndSilencePromise } from "../../base/values.ts";
import type { DiskErrorCode } from "./errno.ts";
import type { System, PathOrFd } from "./system.ts";

/** A system call that an `fs` function asks for. It has no effect until `perform` is called. */
export interface SystemCall<T = unknown> {
  /** The name of the call, such as `open`, which errors report in their `syscall` field. */
  readonly name: string;
  readonly target: PathOrFd;
  readonly dest?: string;
  /**
   * Determines which faults the call can meet. A host may crash just before a call that `changes`
   * the disk, `creates` a directory entry or `grows` a file; the last two can also fail with
   * `ENOSPC`. No error is injected into a call that `closes`, since local file systems report none
   * there.
   */
  readonly effect: "reads" | "changes" | "creates" | "grows" | "closes";
  /** True for an `open` that does not truncate, which a trace does not count as a write. */
  readonly keepsContents?: boolean;
  /** The flags of an `open`. */
  readonly flags?: number;
  /** Whether the call creates a path only if there is none, and so can take a lock. */
  readonly isExclusive?: boolean;
  /** Whether the call creates a path, and also succeeds without effect if there is one. */
  readonly isIdempotent?: boolean;
  readonly perform: () => T;
  /**
   * Runs instead of `perform` if an error is injected. If absent, the call fails without effect.
   */
  readonly performFailing?: (code: DiskErrorCode) => T;
  /** Describes the call's other arguments for the trace: the `to 0` in `ftruncate /log to 0`. */
  readonly detail?: () => string;
  /** Describes the result of a successful call for the trace, such as the data that was read. */
  readonly describeResult?: (result: never) => string;
}

/**
 * An `fs` function in progress. It yields system calls to perform, or promises of user code to wait
 * for, and is resumed with the result of each.
 */
export type CallSequence<T = void> = Generator<SystemCall | PromiseLike<unknown>, T, unknown>;

export type FsOperation = (system: System, ...args: unknown[]) => CallSequence<unknown>;

export function* systemCall<T>(
  name: string,
  target: PathOrFd,
  effect: SystemCall["effect"],
  perform: () => T,
  optionalFields?: Partial<SystemCall<T>>,
): CallSequence<T> {
  return (yield { name, target, effect, perform, ...optionalFields }) as T;
}

export function* awaitValue<T>(value: T | Promise<T>): CallSequence<T> {
  return (detectAndSilencePromise(value) ? yield value : value) as T;
}

/** Runs the calls and returns their result, or null if they fail with one of the given codes. */
export function* ignoreErrors<T>(
  codes: readonly DiskErrorCode[],
  calls: CallSequence<T>,
): CallSequence<T | null> {
  try {
    return yield* calls;
  } catch (error) {
    if (codes.includes((error as { code: DiskErrorCode }).code)) return null;
    throw error;
  }
}

const MAX_SHOWN_BYTES = 40;

/** Describes file data for a trace: short text is quoted, and other data is given by its size. */
export const describeFileData = (bytes: Buffer): string => {
  const text = bytes.length > MAX_SHOWN_BYTES ? null : bytes.toString();
  const isText = text !== null && !/[^\P{Cc}\n\t]|\uFFFD/u.test(text);
  return isText ? JSON.stringify(text) : counted(bytes.length, "byte");
};
