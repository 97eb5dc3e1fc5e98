/** The messages between the coordinators and workers of a queue. They are data, and never code. */
import { orNull } from "../../base/values.ts";
import type { Reads } from "../../io/modules/reads.ts";
import type { Variables } from "../../io/modules/named-variables.ts";
import type { UnboundedChannel } from "../../results/report.ts";
import type { JobOf, PortableJob } from "../job.ts";

/**
 * The format version of queue messages: `PortableJob` and all types in this file. A worker refuses
 * jobs of any other version.
 */
export const QUEUE_FORMAT = 2;

/** Describes the code that a batch of queued jobs needs, so that workers can compare their own. */
export interface Manifest {
  readonly format: number;
  /** The path of a module, or the name of a catalogue model; null for the whole catalogue. */
  readonly subject: string | null;
  /** The digest of the checker's own code. */
  readonly engine: string;
  /** The digest of the source files of the model or module. */
  readonly sources: string;
  readonly variables: Variables;
}

/**
 * The options of a check that a worker accepts from a queue. This is an allow-list because other
 * options, such as `checkpoints`, would let a message name folders on the worker's machine.
 */
const CHECK_OPTIONS: readonly string[] = [
  "scenario",
  "bug",
  "parameters",
  "maxStates",
  "maxDepth",
  "maxMemory",
  "maxStrategies",
  "timeout",
  "fastest",
] satisfies (keyof JobOf<"check">["options"])[];

export const hasOnlyAllowedOptions = (job: PortableJob): boolean =>
  job.kind === "world" ||
  job.kind === "search" ||
  Object.keys({ ...job.options }).every((name) => CHECK_OPTIONS.includes(name));

export type StoredResult =
  | {
      readonly kind: "done";
      readonly value: unknown;
      /** The paths of the source files that the job's result refers to, as reports display them. */
      readonly paths: readonly string[];
      /** Digests of the files and environment variables that the module has read in the worker. */
      readonly reads: Reads;
    }
  /** The job threw an error. The process that queued the job runs it again, to report the error. */
  | { readonly kind: "failed" }
  | { readonly kind: "lost"; readonly why: string };

/** A notification from a worker to coordinators. It is not stored, and so may never arrive. */
export type WorkerNews =
  | { readonly kind: "working" | "stored"; readonly index: number }
  | { readonly kind: "pile"; readonly index: number; readonly pile: UnboundedChannel }
  /** A result could not be stored, because the queue's storage has reached its size limit. */
  | { readonly kind: "full" }
  | { readonly kind: "refusal"; readonly worker: string; readonly why: string };

/**
 * Encodes a value as JSON that preserves sets, maps and Infinity. Unlike V8's serialisation, the
 * text is the same for equal values and in all versions of Node, so it can be hashed.
 */
export const encodeMessage = (value: unknown): string => JSON.stringify(toTaggedJson(value));

const toTaggedJson = (value: unknown): unknown => {
  if (typeof value === "function") throw new TypeError("a function cannot be sent to a queue");
  if (value === undefined) return { $: "undefined" };
  if (typeof value === "bigint") return { $: "bigint", of: String(value) };
  if (typeof value === "number" && !Number.isFinite(value)) return { $: "number", of: `${value}` };
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map(toTaggedJson);
  if (value instanceof Set) return { $: "set", of: toTaggedJson([...value]) };
  if (value instanceof Map) return { $: "map", of: toTaggedJson([...value]) };
  const entries = Object.entries(value).map(([key, part]) => [key, toTaggedJson(part)]);
  return "$" in value ? { $: "object", of: entries } : Object.fromEntries(entries);
};

const UNTAG = new Map<unknown, (of: never) => unknown>([
  ["undefined", () => undefined],
  ["bigint", BigInt],
  ["number", Number],
  ["set", (of) => new Set(of)],
  ["map", (of) => new Map(of)],
  ["object", Object.fromEntries],
]);

/** The inverse of `encodeMessage`. Returns null if the text is damaged, or encodes no object. */
export const decodeMessage = (text: string): object | null => {
  const value: unknown = orNull(() =>
    JSON.parse(text, (_, part) =>
      part?.$ === undefined ? part : UNTAG.get(part.$)!(part.of as never),
    ),
  );
  return typeof value === "object" ? value : null;
};
