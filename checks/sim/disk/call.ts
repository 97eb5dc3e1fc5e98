/**
 * A function of `node:fs` is written once, as a generator of system calls. Its synchronous,
 * callback and promise forms differ only in how they run the calls.
 */
import { counted } from "../../base/text.ts";
import { isPromise } from "../../base/values.ts";
import type { DiskErrorCode } from "./errno.ts";
import type { System, Target } from "./system.ts";

export interface SystemCall<T = unknown> {
  /** The `syscall` of its errors. */
  readonly name: string;
  readonly target: Target;
  readonly dest?: string;
  /**
   * A host may crash before a call that `changes`, `creates` a name or `grows` a file, and the last
   * two may find the disk full. A call that `closes` never fails: local file systems report no
   * errors there.
   */
  readonly effect: "reads" | "changes" | "creates" | "grows" | "closes";
  readonly perform: () => T;
  /** Runs in place of `perform` if an error is injected. By default the call has no effect. */
  readonly performFailing?: (code: DiskErrorCode) => T;
  /** For the trace: what follows the path, and what a successful call shows of its result. */
  readonly detail?: () => string;
  readonly shows?: (result: never) => string;
}

/** Yields calls, or promises of the user's to wait for, and is resumed with their results. */
export type Steps<T = void> = Generator<SystemCall | PromiseLike<unknown>, T, unknown>;

export type FsOperation = (system: System, ...args: unknown[]) => Steps<unknown>;

export function* call<T>(
  name: string,
  target: Target,
  effect: SystemCall["effect"],
  perform: () => T,
  more?: Partial<SystemCall<T>>,
): Steps<T> {
  return (yield { name, target, effect, perform, ...more }) as T;
}

export function* awaited<T>(value: T | Promise<T>): Steps<T> {
  return (isPromise(value) ? yield value : value) as T;
}

/** The result of some steps; null if they fail with one of these codes. */
export function* unless<T>(codes: readonly DiskErrorCode[], steps: Steps<T>): Steps<T | null> {
  try {
    return yield* steps;
  } catch (error) {
    if (codes.includes((error as { code: DiskErrorCode }).code)) return null;
    throw error;
  }
}

const MAX_SHOWN = 40;

/** Short text in quotes, and otherwise the size. */
export const shownData = (bytes: Buffer): string => {
  const text = bytes.length > MAX_SHOWN ? null : bytes.toString();
  const isText = text !== null && !/[^\P{Cc}\n\t]|\uFFFD/u.test(text);
  return isText ? JSON.stringify(text) : counted(bytes.length, "byte");
};
