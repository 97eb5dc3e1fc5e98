/** Splits the history of Kafka-style logs by key: one call may poll or commit several keys. */
import type { Json } from "../../../results/trace.ts";
import { byInvocation, type Operation } from "../../linearizability/history.ts";
import { type CheckerFindings, valueExcerpt } from "../findings.ts";

type Message = readonly [offset: number, value: Json];

export interface Poll {
  readonly operation: Operation;
  /**
   * The offset from which this poll asked to read the log; null if the history does not say. With
   * null, the poll may start at any offset, provided that other polls have returned all messages
   * before that offset.
   */
  readonly from: number | null;
  readonly messages: readonly Message[];
}

/** One key's part of a `commit-offsets` call, or of the response to `list-committed-offsets`. */
export interface OffsetCall {
  readonly operation: Operation;
  readonly offset: number;
}

/**
 * The clients' calls on one Kafka-style log, which `key` names. Each list is in invocation order.
 */
export interface LogPartition {
  readonly key: string;
  readonly sends: Operation[];
  /** The successful polls that requested or returned this key. */
  readonly polls: Poll[];
  /**
   * The commits and the successful listings of committed offsets. A listing that omits this key
   * counts as offset 0.
   */
  readonly offsets: OffsetCall[];
}

/** A message in a Kafka-style log, whose offset is known from the reply to a send or a poll. */
export interface LogMessage {
  readonly offset: number;
  readonly value: Json;
  /**
   * The call that proves that the log has this message at this offset: its acknowledged send, or
   * else the first poll that returned it.
   */
  readonly witness: Operation;
  /** Among the polls that returned this message, the one that completed first; null if none did. */
  poll: Operation | null;
  isInFinalPoll: boolean;
}

/**
 * The input of each check of a log: the calls on one key, and the contents reconstructed from them.
 */
export interface KnownLog {
  readonly partition: LogPartition;
  readonly entries: readonly LogMessage[];
  /**
   * Returns the highest offset for which a commit had been invoked by the given position in the
   * history; `-Infinity` if there is none.
   */
  readonly committedBy: (position: number) => number;
  readonly findings: CheckerFindings<LogAnomaly>;
}

export const isCommit = ({ operation }: OffsetCall): boolean =>
  operation.call.do === "commit-offsets";

/** Formats a position in a Kafka-style log for a report, as `offset 3 of the key ...`. */
export const offsetText = ({ key }: LogPartition, offset: number): string =>
  `offset ${offset} of the key ${valueExcerpt(key)}`;

const mapOf = <T>(record: Json | undefined): ReadonlyMap<string, T> =>
  new Map(Object.entries(record as Record<string, T>));

export const logPartitions = (operations: readonly Operation[]): Iterable<LogPartition> => {
  const partitions = new Map<string, LogPartition>();
  const partition = (key: string): LogPartition =>
    partitions.getOrInsertComputed(key, () => ({ key, sends: [], polls: [], offsets: [] }));

  for (const operation of byInvocation(operations)) {
    const { key, call, answer } = operation;
    if (call.do === "send") partition(key!).sends.push(operation);
    else if (call.do === "commit-offsets")
      for (const [name, offset] of mapOf<number>(call["offsets"]))
        partition(name).offsets.push({ operation, offset });
    else if (answer === undefined) continue;
    else if (call.do === "poll") {
      const requested = mapOf<number>(call["offsets"]);
      const returned = mapOf<Message[]>(answer);
      for (const name of new Set([...requested.keys(), ...returned.keys()])) {
        const from = requested.get(name) ?? null;
        const messages = returned.get(name) ?? [];
        partition(name).polls.push({ operation, from, messages });
      }
    } else {
      const requested = (call["keys"] as readonly Json[]).map(nameOf);
      const returned = mapOf<number>(answer);
      for (const name of new Set([...requested, ...returned.keys()]))
        partition(name).offsets.push({ operation, offset: Math.max(0, returned.get(name) ?? 0) });
    }
  }
  return partitions.values();
};

const nameOf = (key: Json): string => (typeof key === "string" ? key : JSON.stringify(key));

/** The kinds of violation of a log, named as in Jepsen's Kafka test where it has them. */
export const LOG_ANOMALIES = [
  "inconsistent-offsets",
  "lost-write",
  "aborted-read",
  "garbage-read",
  "duplicate",
  "unseen",
  "poll-skip",
  "nonmonotonic-poll",
  "nonmonotonic-send",
  "uncommitted-offset",
  "nonmonotonic-commit",
  "lost-commit",
] as const;

export type LogAnomaly = (typeof LOG_ANOMALIES)[number];
