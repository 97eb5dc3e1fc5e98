/** Checks Kafka-style logs: one append-only log of messages for each key. */
import type { Operation } from "../../linearizability/history.ts";
import { hasFinalMarks } from "../final-reads.ts";
import type { Checker } from "../findings.ts";
import { failedWriteOf } from "../writes.ts";
import { ANOMALIES, type LogAnomaly } from "./anomalies.ts";
import { checkCommits, committedOffsets } from "./commits.ts";
import { checkOrigins, checkSendOrder, contentsOf } from "./contents.ts";
import { partitionsOf } from "./partitions.ts";
import { checkDelivery, checkPolls } from "./polls.ts";

export const log: Checker<LogAnomaly> = {
  anomalies: ANOMALIES,
  vacuity: "no poll returned a message",
  check(operations, findings, options) {
    const isMarked = hasFinalMarks(operations, findings, options);
    const finalStart = isMarked ? lastFinalStart([...operations, ...(options.failed ?? [])]) : null;
    const failedSend = failedWriteOf(options);
    for (const partition of partitionsOf(operations)) {
      const entries = contentsOf(partition, findings);
      const committedBy = committedOffsets(partition);
      checkOrigins(partition, entries, failedSend, findings);
      checkSendOrder(partition, findings);
      checkPolls(partition, entries, committedBy, findings);
      checkDelivery(partition, entries, committedBy, finalStart, findings);
      checkCommits(partition, committedBy, findings);
    }
  },
};

const lastFinalStart = (operations: readonly Operation[]): number =>
  operations.reduce(
    (last, { isFinal, start }) => (isFinal ? Math.max(last, start) : last),
    -Infinity,
  );
