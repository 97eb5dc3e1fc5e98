/** Reconstructs a log from the offsets that sends and polls report, which must all agree. */
import type { Json } from "../../../results/trace.ts";
import type { Operation } from "../../linearizability/history.ts";
import { mapKey, sortedJson } from "../../linearizability/values.ts";
import { type FailedWriteOf, valueExcerpt } from "../findings.ts";
import { type KnownLog, type LogMessage, offsetText } from "./partitions.ts";

/**
 * Lists the messages of one key's log by ascending offset; offsets may have gaps. Reports any
 * offset at which two different messages were seen.
 */
export const contentsOf = ({ partition, findings }: Pick<KnownLog, "partition" | "findings">) => {
  const entries = new Map<number, LogMessage>();
  const disputed = new Set<number>();
  const place = (offset: number, value: Json, witness: Operation): LogMessage | null => {
    if (!entries.has(offset))
      entries.set(offset, { offset, value, witness, poll: null, isInFinalPoll: false });
    const entry = entries.get(offset)!;
    const isSecondSend = witness.call.do === "send" && witness !== entry.witness;
    if (!isSecondSend && mapKey(entry.value) === mapKey(value)) return entry;

    if (!disputed.has(offset))
      findings.report("inconsistent-offsets", () => [
        `${offsetText(partition, offset)} holds both ${valueExcerpt(entry.value)} and ${valueExcerpt(value)}`,
        [entry.witness, witness],
      ]);
    disputed.add(offset);
    return null;
  };

  for (const send of partition.sends)
    if (send.end !== null) place(send.answer as number, send.call["value"]!, send);
  for (const { operation, messages } of partition.polls)
    for (const [offset, value] of messages) {
      const entry = place(offset, value, operation);
      if (entry === null) continue;
      if (entry.poll === null || operation.end! < entry.poll.end!) entry.poll = operation;
      if (operation.isFinal) entry.isInFinalPoll = true;
    }
  return [...entries.values()].toSorted((a, b) => a.offset - b.offset);
};

/**
 * Checks that no message is in a Kafka-style log more often than clients sent it, and that none was
 * polled before its send began.
 */
export const checkOrigins = (log: KnownLog, failedSend: FailedWriteOf): void => {
  const { partition, entries, findings } = log;
  const sendsOf = Map.groupBy(partition.sends, ({ call }) => sortedJson(call["value"]!));
  for (const [text, copies] of Map.groupBy(entries, ({ value }) => sortedJson(value))) {
    const sends = sendsOf.get(text) ?? [];
    if (sends.length > 0 && copies.length > sends.length) {
      const excess = copies.slice(0, sends.length + 1);
      findings.report("duplicate", () => [
        `${valueExcerpt(excess[0]!.value)} is at ${offsetText(partition, excess[0]!.offset)}, and again ` +
          `at ${excess.at(-1)!.offset}: more often than it was sent`,
        [...sends, ...excess.map(({ witness }) => witness)],
      ]);
    }

    for (const { offset, value, witness, poll } of copies) {
      const send = witness.call.do === "send" ? witness : sends[0];
      if (poll === null || (send !== undefined && send.start <= poll.end!)) continue;
      const failed = failedSend(partition.key, value);
      const polled = `${valueExcerpt(value)} was polled at ${offsetText(partition, offset)}`;
      if (failed !== undefined)
        findings.report("aborted-read", () => [`${polled}, but its send failed`, [failed, poll]]);
      else if (send === undefined)
        findings.report("garbage-read", () => [`${polled}, but never sent`, [poll]]);
      else findings.report("garbage-read", () => [`${polled} before it was sent`, [poll, send]]);
    }
  }
};

/** Checks that the sends of each client get ascending offsets. */
export const checkSendOrder = ({ partition, findings }: KnownLog): void => {
  const latest = new Map<string, Operation>();
  for (const send of partition.sends) {
    if (send.end === null) continue;
    const before = latest.get(send.client);
    latest.set(send.client, send);
    const offset = send.answer as number;
    const earlier = before?.answer as number;
    if (before !== undefined && offset < earlier)
      findings.report("nonmonotonic-send", () => [
        `a client's send got ${offsetText(partition, offset)} after its previous one got ${earlier}`,
        [before, send],
      ]);
  }
};
