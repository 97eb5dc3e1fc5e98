/** Checks Kafka-style logs: one append-only log of messages for each key. */
import { firstIndex, runningBest } from "../../../base/collections.ts";
import { historyCaveat } from "../../../results/history-caveats.ts";
import type { Operation } from "../../linearizability/history.ts";
import {
  type InvariantChecker,
  failedWriteOf,
  checkEveryReplicaIsRead,
  checkFinalMarks,
  valueExcerpt,
} from "../findings.ts";
import { checkCommits, committedOffsets } from "./commits.ts";
import { checkOrigins, checkSendOrder, contentsOf } from "./contents.ts";
import {
  LOG_ANOMALIES,
  type LogAnomaly,
  logPartitions,
  offsetText,
  type Poll,
  type KnownLog,
} from "./partitions.ts";

export const logChecker: InvariantChecker<LogAnomaly> = {
  anomalies: LOG_ANOMALIES,
  vacuity: "no poll returned a message",
  check(operations, findings, options) {
    const isMarked = checkFinalMarks(operations, findings, options);
    const calls = [...operations, ...(options.failed ?? [])];
    const finalStart = isMarked ? lastFinalStart(calls) : null;
    const finals = operations.filter(({ isFinal, end }) => isFinal && end !== null);
    checkEveryReplicaIsRead(calls, finals, findings);
    const failedSend = failedWriteOf(options);
    for (const partition of logPartitions(operations)) {
      const entries = contentsOf({ partition, findings });
      const committedBy = committedOffsets(partition.offsets);
      const log = { partition, entries, committedBy, findings };
      checkOrigins(log, failedSend);
      checkSendOrder(log);
      checkPolls(log);
      checkDelivery(log, finalStart);
      checkCommits(log);
    }
  },
};

const lastFinalStart = (operations: readonly Operation[]): number =>
  operations.reduce(
    (last, { isFinal, start }) => (isFinal ? Math.max(last, start) : last),
    -Infinity,
  );

const RETENTION = historyCaveat("retention");

/**
 * Checks that each poll returns consecutive messages, starting at the requested offset. A poll may
 * stop before the end of the log.
 */
const checkPolls = ({ partition, entries, committedBy, findings }: KnownLog): void => {
  const positions = new Map<string, number>();
  for (const { operation, from, messages } of partition.polls) {
    if (messages.length === 0) continue;
    findings.hasChecked = true;

    const first = messages[0]![0];
    let next = from ?? first;
    // Retention may have discarded committed messages, so a poll may skip them, unless it continues
    // where the same client's previous poll ended.
    if (positions.get(operation.client) !== from)
      next = Math.max(next, Math.min(first, committedBy(operation.end!) + 1));
    positions.set(operation.client, messages.at(-1)![0] + 1);

    let at = firstIndex(entries, ({ offset }) => offset >= next);
    if (from !== null && (entries[at - 1]?.offset ?? -Infinity) >= from) findings.assume(RETENTION);
    for (const [index, [offset]] of messages.entries()) {
      const expected = entries[at++];
      if (offset === expected?.offset) continue;
      const returned = `a poll returned ${offsetText(partition, offset)}`;
      const before = index === 0 ? null : messages[index - 1]![0];
      if (offset < (before === null ? next : before + 1))
        findings.report("nonmonotonic-poll", () => [
          `${returned} ${before === null ? `when asked to start at ${from}` : `after ${before}`}`,
          [operation],
        ]);
      else
        findings.report("poll-skip", () => [
          `${returned}, but skipped ${valueExcerpt(expected!.value)} at ${expected!.offset}`,
          [expected!.witness, operation],
        ]);
      break;
    }
  }
};

/**
 * Looks for lost messages in one key's Kafka-style log. A message that no poll returned counts as
 * lost only if some poll should have returned it, such as a poll that read past its offset.
 * @param finalStart the invocation time of the last poll marked as final, on any key. Null if the
 * history has no such marks; each key's last poll is then used instead.
 */
const checkDelivery = (log: KnownLog, finalStart: number | null): void => {
  const { partition, entries, committedBy, findings } = log;
  const { polls } = partition;
  const isMarked = finalStart !== null;
  const fromOf = ({ from }: Poll): number => from ?? -Infinity;
  const lastOf = ({ messages }: Poll): number => messages.at(-1)?.[0] ?? -Infinity;
  const furthest = runningBest(polls, fromOf, lastOf);
  const finals = isMarked ? polls.filter(({ operation }) => operation.isFinal) : polls.slice(-1);
  const drained = finals.filter(({ from, messages }) => from !== null && messages.length === 0);
  const latestEmpty = runningBest(drained, fromOf, ({ operation }) => operation.start);
  const end = entries.findLast(({ isInFinalPoll }) => isInFinalPoll)?.offset ?? -Infinity;
  if (isMarked && drained.some((poll) => fromOf(poll) <= end))
    findings.assume(historyCaveat("replicas-differ", "final polls"));

  for (const { offset, value, witness, poll, isInFinalPoll } of entries) {
    if (isMarked ? isInFinalPoll : poll !== null) continue;
    const message = (): string => `${valueExcerpt(value)} at ${offsetText(partition, offset)}`;
    const passing = furthest(offset);
    const empty = latestEmpty(offset)?.operation;
    if (poll === null && passing !== undefined && lastOf(passing) > offset)
      findings.report("lost-write", () => [
        `${message()} was acknowledged, but never polled, although later offsets were`,
        [witness, passing.operation],
      ]);
    else if (empty === undefined || empty.start <= witness.end!) {
      if (poll !== null) continue;
      if (witness.end! < (finalStart ?? -Infinity))
        findings.undecided ??= `${message()} was never polled, and no final poll reached it`;
      else {
        findings.count("message", "not checked: no poll reached that far");
        findings.assume(historyCaveat("no-final-read", "messages"));
      }
    } else if (!isMarked)
      findings.undecided ??=
        `${message()} was never polled; the last poll came back empty, ` +
        "but it may lag, since it is not marked as final";
    else if (poll !== null && offset <= committedBy(empty.end!)) {
      findings.count("committed message", "in no final poll, which a log with retention allows");
      findings.assume(RETENTION);
    } else
      findings.report("unseen", () => [
        `${message()} is in no final poll, although one that asked for it came back empty`,
        [witness, empty],
      ]);
  }
};
