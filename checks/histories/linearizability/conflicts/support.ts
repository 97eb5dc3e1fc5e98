/**
 * Indexes each operation's support: the operations that can explain its response, as a write does
 * for a read of its value. If a set of operations has a linearizable superset, it has one within
 * the transitive closure of its support.
 */
import { groupedBy } from "../../../base/values.ts";
import type { Json } from "../../../results/trace.ts";
import type { Operation, HistorySpec } from "../history.ts";
import { isAppendable } from "../objects.ts";
import { isPendingDequeue, isReadOnly } from "../validate.ts";
import { observedBy, textOf, writtenBy } from "../values.ts";
import { forEachKey, type GroupsOf, transactionsReadBy } from "./sources.ts";

export const supportIn = (
  all: readonly Operation[],
  { object, initial }: HistorySpec,
  writersOf: GroupsOf,
): GroupsOf =>
  forEachKey(all, (part) => {
    if (object === "queue") return byElement(part);
    if (object === "lock") return byHolder(part);
    if (object === "multi-register") return transactionsReadBy(part);
    const isByValue =
      (object === "register" || object === "store") &&
      !part.some(({ call }) => call.do === "increment");
    return isByValue ? byValue(part, initial, writersOf) : byAnyChange(part);
  });

const byValue = (part: readonly Operation[], initial: Json, writersOf: GroupsOf): GroupsOf => {
  const changes = part.filter((operation) => !isReadOnly(operation));
  const isAllText = [initial, ...changes.map(writtenBy)].every(isAppendable);
  // With appends, any string may have been built up from a write of the empty string.
  const emptying = changes.some(({ call }) => call.do === "append")
    ? changes.filter((change) => (writtenBy(change) ?? "") === "")
    : [];
  return (operation) => {
    const { call, answer } = operation;
    // Any write may explain this response: it may have enabled an append by overwriting a
    // non-string value, or made a compare-and-set fail.
    if (call.do === "append") return isAllText ? [] : [changes];
    if (call.do === "compare-and-set" && answer === false) return [changes];
    return observedBy(operation) === undefined ? [] : [...writersOf(operation), emptying];
  };
};

/**
 * The operations that can make a queue operation legal: all operations on equal elements, and all
 * pending dequeues.
 */
const byElement = (part: readonly Operation[]): GroupsOf => {
  const elementOf = (one: Operation): Json => writtenBy(one) ?? one.answer ?? null;
  const elements = groupedBy(part, (one) => textOf(elementOf(one)));
  const pendingDequeues = part.filter(isPendingDequeue);
  return (one) =>
    elementOf(one) === null ? [] : [elements.get(textOf(elementOf(one)))!, pendingDequeues];
};

/**
 * Only the same client's operations can make a lock operation legal: other clients release only
 * what they acquired.
 */
const byHolder = (part: readonly Operation[]): GroupsOf => {
  const byClient = groupedBy(part, ({ client }) => client);
  return ({ client }) => [byClient.get(client)!];
};

/** Any change may explain a response. Only a counter's plain `add` is always legal. */
const byAnyChange = (part: readonly Operation[]): GroupsOf => {
  const changes = part.filter((operation) => !isReadOnly(operation));
  return ({ call }) => (call.do === "add" ? [] : [changes]);
};
