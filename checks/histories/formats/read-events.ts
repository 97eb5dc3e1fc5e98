/** Reads the events of a history. */
import { UsageError } from "../../base/errors.ts";
import { isRecord } from "../../base/records.ts";
import type { Json } from "../../results/trace.ts";
import type { Consumed, Consumer, Event } from "./event.ts";

const KINDS = new Map<unknown, Event["kind"]>([
  ["invoke", "call"],
  ["ok", "answered"],
  ["fail", "failed"],
  ["failed", "failed"],
  ["info", "unknown"],
  ["unknown", "unknown"],
]);

/** Reads the transactions among Jepsen's maps or native records. Other operations are counted. */
export const readTransactionRecords = <T>(
  records: readonly unknown[],
  consume: Consumer<T>,
): Consumed<T> => {
  const ignored: Record<string, number> = {};
  function* events(): Generator<Event> {
    for (const [index, record] of records.entries()) {
      if (!isRecord(record)) throw new UsageError(`operation ${index}: expected a map`);
      const fields = record as Record<string, Json>;
      if (fields["process"] === "nemesis") {
        ignored["nemesis operation"] = (ignored["nemesis operation"] ?? 0) + 1;
        continue;
      }
      const kind = KINDS.get(
        fields["type"] ?? fields["outcome"] ?? ("do" in fields ? "invoke" : "ok"),
      )!;
      const [client, line] = [
        JSON.stringify(fields["process"] ?? fields["client"] ?? null),
        index + 1,
      ];
      const value = fields["value"] ?? fields["answer"] ?? null;
      yield kind === "call"
        ? { client, line, index, kind, key: null, call: { do: "txn", value } }
        : { client, line, index, kind, answer: value };
    }
  }
  return { result: consume(events()), ignored };
};
