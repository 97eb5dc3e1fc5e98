/**
 * Tells which operations can help to order others, as a write helps a read of its value. If some
 * operations can be ordered together with any others, they can with helpers and their helpers.
 */
import { groupedBy } from "../../../base/grouped.ts";
import type { Json } from "../../../results/trace.ts";
import { isLostDequeue, isObservation } from "../calls.ts";
import type { Operation, Question } from "../history.ts";
import { isAppendable } from "../objects.ts";
import { observedBy, textOf, writtenBy } from "../values.ts";
import { forEachKey, type GroupsOf } from "./sources.ts";

export const helpersIn = (
  all: readonly Operation[],
  { object, initial }: Question,
  writersOf: GroupsOf,
): GroupsOf =>
  forEachKey(all, (part) => {
    if (object === "queue") return byElement(part);
    if (object === "lock") return byHolder(part);
    return object === "counter" ? bySum(part) : byValue(part, initial, writersOf);
  });

const byValue = (part: readonly Operation[], initial: Json, writersOf: GroupsOf): GroupsOf => {
  const changes = part.filter((operation) => !isObservation(operation));
  const isAllText = [initial, ...changes.map(writtenBy)].every(isAppendable);
  // Any text may have grown from an empty one.
  const emptying = changes.some(({ call }) => call.do === "append")
    ? changes.filter((change) => (writtenBy(change) ?? "") === "")
    : [];
  return (operation) => {
    const { call, answer } = operation;
    // Any change may have replaced a value that takes no append, or that was not to be found.
    if (call.do === "append") return isAllText ? [] : [changes];
    if (call.do === "compare-and-set" && answer === false) return [changes];
    return observedBy(operation) === undefined ? [] : [...writersOf(operation), emptying];
  };
};

/** An element is helped by all that happened to equal ones, and by all that may have taken it. */
const byElement = (part: readonly Operation[]): GroupsOf => {
  const elementOf = (one: Operation): Json => writtenBy(one) ?? one.answer ?? null;
  const elements = groupedBy(part, (one) => textOf(elementOf(one)));
  const takers = part.filter(isLostDequeue);
  return (one) => (elementOf(one) === null ? [] : [elements.get(textOf(elementOf(one)))!, takers]);
};

/** Calls of other clients never help, since they free only what they hold. */
const byHolder = (part: readonly Operation[]): GroupsOf => {
  const byClient = groupedBy(part, ({ client }) => client);
  return ({ client }) => [byClient.get(client)!];
};

const bySum = (part: readonly Operation[]): GroupsOf => {
  const added = part.filter(({ call }) => call.do === "add");
  return ({ call }) => (call.do === "read" ? [added] : []);
};
