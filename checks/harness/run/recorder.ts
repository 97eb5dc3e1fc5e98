/** Records the calls of clients against a real system, as a history for the checkers. */
import { createWriteStream } from "node:fs";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import { describeInput } from "../../base/options.ts";
import type { EntryFields } from "../../histories/formats/entry.ts";
import type { Call, Operation } from "../../results/linearize-report.ts";
import type { Json } from "../../results/trace.ts";

/**
 * What a client asks of the system under test, such as `{ do: "put", key: "x", value: 1 }`.
 * docs/code/histories.md lists the calls of each data type.
 * @category Recording calls
 */
export interface Request extends Call {}

/**
 * The error to throw from `invoke` for a call that did not take effect, and never will. After any
 * other error, the call's outcome counts as unknown.
 * @category Running a test
 */
export class Failed extends Error {
  override readonly name = "Failed";
}

/**
 * How a recorded call ended: with a response (`ok`), without any effect (`failed`), or with an
 * `unknown` effect.
 * @category Recording calls
 */
export type Completion =
  | { readonly outcome: "ok"; readonly answer: Json }
  /** After `unknown`, the call may take effect at any later time, or never. */
  | { readonly outcome: "failed" | "unknown"; readonly error: string };

/**
 * One call of a client as a `Recorder` keeps it: the request, its outcome, and when it began and
 * ended.
 * @category Recording calls
 */
export interface RecordedCall {
  /** The name of the client that made the call. */
  readonly client: string;
  /** The server that the call was sent to, if the system has named ones. */
  readonly node: string | null;
  /** What the client asked for. */
  readonly request: Request;
  /** The call's outcome, with its response or error; null while the call is in progress. */
  readonly completion: Completion | null;
  /** Whether the call is a final read, made at the end of the run after all faults are healed. */
  readonly isFinal: boolean;
  /** The position of the call's invocation among all events of the history, from 0. */
  readonly start: number;
  /** The position of the call's completion among all events; null while it is in progress. */
  readonly end: number | null;
  /** When the call was invoked, in milliseconds since the recorder was created. */
  readonly invokedAt: number;
  /** When the call ended, in milliseconds since the recorder was created; null until then. */
  readonly completedAt: number | null;
}

/**
 * The options of `Recorder.record` for one call, such as its timeout.
 * @category Recording calls
 */
export interface RecordOptions {
  /** The name of the server that gets the call. */
  readonly node?: string | null;
  /** Whether the call is a final read, made after all faults are healed. Default: false. */
  readonly isFinal?: boolean;
  /** Milliseconds after which the outcome is unknown. Default: no limit. */
  readonly timeout?: number;
}

type Writable<T> = { -readonly [K in keyof T]: T[K] };

/**
 * Records the calls that your own test makes, and their outcomes, as a history for `checkHistory`.
 *
 * @example
 * ```ts
 * import { checkHistory } from "strategos";
 * import { Recorder } from "strategos/harness";
 *
 * declare const db: { write(value: number): Promise<void>; read(): Promise<number | null> };
 *
 * const recorder = new Recorder();
 * await Promise.all([
 *   recorder.record("ann", { do: "write", value: 1 }, () => db.write(1)),
 *   recorder.record("bob", { do: "read" }, () => db.read()),
 * ]);
 * const result = await checkHistory(recorder.operations(), { object: "register" });
 * ```
 * @category Recording calls
 */
export class Recorder {
  readonly #calls: Writable<RecordedCall>[] = [];
  /** For each call in progress, the function that records its completion. */
  readonly #pending = new Set<(completion: Completion) => void>();
  readonly #createdAt = performance.now();
  #position = 0;

  /** Every call recorded so far, in invocation order. */
  get calls(): readonly RecordedCall[] {
    return this.#calls;
  }

  /** Milliseconds since the recorder was created. */
  now(): number {
    return Math.round((performance.now() - this.#createdAt) * 1000) / 1000;
  }

  /**
   * Runs `perform`, and records it as one call of the history. If `perform` throws `Failed`, the
   * call is recorded as having had no effect. After any other error the call may still take effect,
   * so later calls must use a new `client` name. The promise never rejects.
   */
  record(
    client: string,
    request: Request,
    perform: () => unknown,
    { node = null, isFinal = false, timeout = Infinity }: RecordOptions = {},
  ): Promise<Completion> {
    const call: Writable<RecordedCall> = {
      client,
      node,
      // The request is copied, since clients often write a transaction's results into the request.
      request: jsonOf(request) as Request,
      completion: null,
      isFinal,
      start: this.#position++,
      end: null,
      invokedAt: this.now(),
      completedAt: null,
    };
    this.#calls.push(call);

    return new Promise((resolve) => {
      const complete = (completion: Completion): void => {
        if (!this.#pending.delete(complete)) return;
        clearTimeout(timer);
        Object.assign(call, { completion, end: this.#position++, completedAt: this.now() });
        resolve(completion);
      };
      const timer = timeout === Infinity ? undefined : setTimeout(complete, timeout, TIMED_OUT);
      this.#pending.add(complete);
      void completionOf(perform).then(complete);
    });
  }

  /** Ends all calls in progress, with an unknown outcome. */
  abandon(): void {
    for (const complete of this.#pending) complete({ outcome: "unknown", error: "abandoned" });
  }

  /** The history as `checkHistory` takes it. */
  operations(): readonly Operation[] {
    return this.#calls
      .filter(({ completion }) => completion?.outcome !== "failed")
      .map(operationOf);
  }

  /** The history in the native format: one record for each line of a `history.jsonl`. */
  history(): readonly EntryFields[] {
    return historyOf(this.#calls);
  }
}

/** The lines of a `history.jsonl`, for all calls of a recorder. */
export function* historyLines(calls: readonly RecordedCall[]): Generator<string> {
  for (const record of historyOf(calls)) yield `${JSON.stringify(record)}\n`;
}

export const writeHistory = (folder: string, calls: readonly RecordedCall[]): Promise<void> =>
  pipeline(historyLines(calls), createWriteStream(join(folder, "history.jsonl")));

const historyOf = (calls: readonly RecordedCall[]): readonly EntryFields[] => {
  const length = calls.reduce((sum, { end }) => sum + (end === null ? 1 : 2), 0);
  const lines = Array.from<EntryFields>({ length });
  for (const call of calls) {
    const { client, node, request, completion, isFinal, start, end } = call;
    const where = { ...(node !== null && { node }), ...(isFinal && { final: true }) };
    lines[start] = { client, ...request, ...where, time: call.invokedAt };
    if (completion === null) continue;
    const result = completion.outcome === "ok" ? { answer: completion.answer } : completion;
    lines[end!] = { client, ...result, time: call.completedAt };
  }
  return lines;
};

const TIMED_OUT: Completion = { outcome: "unknown", error: "timeout" };

/** The error behind each completion. It is not a field, since completions are public JSON. */
const thrownErrors = new WeakMap<Completion, unknown>();

/** What a call has thrown; undefined if it has returned, has timed out or is pending. */
export const thrownBy = ({ completion }: RecordedCall): unknown =>
  completion === null ? undefined : thrownErrors.get(completion);

const completionOf = async (perform: () => unknown): Promise<Completion> => {
  try {
    return { outcome: "ok", answer: jsonOf(await perform()) };
  } catch (error) {
    const outcome = error instanceof Failed ? "failed" : "unknown";
    const completion: Completion = { outcome, error: textOf(error) };
    thrownErrors.set(completion, error);
    return completion;
  }
};

/**
 * Formats an error's message with its cause, since network errors of `fetch` differ only in the
 * cause.
 */
const textOf = (error: unknown): string => {
  if (!isError(error)) return typeof error === "string" ? error : describeInput(error);
  const text = error.message || error.name;
  return isError(error.cause) ? `${text}: ${error.cause.message}` : text;
};

/** Accepts errors of another realm, and those of older libraries, which only inherit from `Error`. */
const isError = (value: unknown): value is Error => Error.isError(value) || value instanceof Error;

/** Converts a recorded call to the `Operation` that history checkers and diagrams take. */
export const operationOf = (call: RecordedCall): Operation => {
  const { client, node, completion, isFinal, start, end } = call;
  const { key = null, ...fields } = call.request;
  const isOk = completion?.outcome === "ok";
  const isFailed = completion?.outcome === "failed";
  return {
    client,
    key: key === null || typeof key === "string" ? key : JSON.stringify(key),
    call: fields,
    answer: isOk ? completion.answer : undefined,
    start,
    end: isOk || isFailed ? end : null,
    line: start + 1,
    ...(node !== null && { node }),
    ...(isFinal && { isFinal }),
    ...(isFailed && { isFailed }),
  };
};

const jsonOf = (value: unknown): Json =>
  JSON.parse(JSON.stringify(value, losslessReplacer) ?? "null");

/**
 * A `JSON.stringify` replacer for bigints, non-finite numbers, sets and maps, which would otherwise
 * throw or become `null` or `{}`.
 */
const losslessReplacer = (_: string, value: unknown): unknown => {
  if (typeof value === "bigint")
    return Number.isSafeInteger(Number(value)) ? Number(value) : String(value);
  if (typeof value === "number") return Number.isFinite(value) ? value : String(value);
  if (value instanceof Set) return [...value];
  return value instanceof Map ? Object.fromEntries(value) : value;
};
