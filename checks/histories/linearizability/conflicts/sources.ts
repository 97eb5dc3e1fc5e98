/**
 * Finds the writes that an operation may have read from, so that a counterexample to
 * linearizability can include them. Otherwise a stale read could be shown alone, as if no client
 * had ever written its value.
 */
import type { Json } from "../../../results/trace.ts";
import type { HistorySpec, Operation } from "../history.ts";
import { type Footprint, accessKey } from "../multi-register.ts";
import { isAppendable } from "../objects.ts";
import { isPendingDequeue, isReadOnly } from "../validate.ts";
import { byKey, valueSeenBy, sortedJson, writtenBy } from "../values.ts";

/** Groups of operations, such as one group of candidate writes for each value that was read. */
export type Alternatives = readonly (readonly Operation[])[];
type GroupsOf = (operation: Operation) => Alternatives;

/**
 * Builds two lookups for the operations of a history. `sourcesOf` gives the writes that an
 * operation may have read from; `supportOf` gives all operations that may explain its response.
 */
export const causesIn = (all: readonly Operation[], spec: HistorySpec) => {
  // Looks up the writes of the value that an operation has read. Call it only for operations that
  // have read a value.
  const writersOf = indexPerKey(all, (part) => {
    const writesOf = writesIn(part);
    return (operation) => writesOf(valueSeenBy(operation)!);
  });
  return { sourcesOf: sourcesIn(all, spec, writersOf), supportOf: supportIn(all, spec, writersOf) };
};

/**
 * Returns a function that lists the writes from which an operation may have read. A read of 5 gets
 * one group: all writes of 5. With appends, a read of "ab" gets a group for each appended part,
 * such as the appends of "a" and the appends of "b".
 */
const sourcesIn = (
  all: readonly Operation[],
  { object, initial }: HistorySpec,
  writersOf: GroupsOf,
): GroupsOf => {
  if (object === "lock" || object === "mutex")
    return indexPerKey(all, (part) => acquiresIn(part, object === "lock"));
  if (object === "multi-register") return transactionsReadBy(all, sortedJson(initial));

  // On a key with increments, a number that is read cannot be attributed to a single write.
  const incrementedKeys = new Set(
    all.filter(({ call }) => call.do === "increment").map(({ key }) => key),
  );
  // Every observed value other than the initial one needs a write that produced it.
  return (operation) => {
    const observed = valueSeenBy(operation);
    if (typeof observed === "number" && incrementedKeys.has(operation.key)) return [];
    return observed === undefined || sortedJson(observed) === sortedJson(initial)
      ? []
      : writersOf(operation);
  };
};

/**
 * Splits a history by the key that each operation accesses, and calls `indexOf` to build a lookup
 * function for each part. Returns a function that passes an operation to the lookup for its key.
 */
const indexPerKey = (
  all: readonly Operation[],
  indexOf: (part: readonly Operation[]) => GroupsOf,
): GroupsOf => {
  const indexes = new Map(byKey(all).map((part) => [part[0]!.key, indexOf(part)]));
  return (operation) => indexes.get(operation.key)!(operation);
};

/** The transitive closure of a set of operations under the dependency relation `groupsOf`. */
export const closureOf = (operations: Iterable<Operation>, groupsOf: GroupsOf): Set<Operation> => {
  const all = new Set(operations);
  const added = new Set<readonly Operation[]>();
  // Worklist: iterating over a Set also visits the elements added during the loop.
  for (const operation of all)
    for (const group of groupsOf(operation)) {
      if (!added.has(group)) for (const other of group) all.add(other);
      added.add(group);
    }
  return all;
};

/**
 * Returns a lookup from a lock's release to the acquires that it may belong to. With `isOwned`,
 * only the holder may release the lock, so only the same client's acquires count.
 */
const acquiresIn = (part: readonly Operation[], isOwned: boolean): GroupsOf => {
  const ownerOf = ({ client }: Operation): string => (isOwned ? client : "");
  const acquires = part.filter(({ call }) => call.do === "acquire");
  const byOwner = Map.groupBy(acquires, ownerOf);
  return (operation) =>
    operation.call.do === "release" ? [byOwner.get(ownerOf(operation)) ?? []] : [];
};

/**
 * Creates a lookup from a transaction to the writers of each value that it read.
 * @param exempt a value, as JSON text, that needs no writer because it is the initial value.
 */
const transactionsReadBy = (all: readonly Operation[], exempt?: string): GroupsOf => {
  const writers = new Map<string, Operation[]>();
  for (const writer of all)
    for (const write of (writer.call as Footprint).writes)
      writers.getOrInsertComputed(accessKey(write), () => []).push(writer);
  return ({ call }) =>
    (call as Footprint).reads
      .filter(([, value]) => value !== exempt)
      .map((read) => writers.get(accessKey(read)) ?? []);
};

/**
 * Returns a lookup from a value that was read to the writes that may have produced it. With
 * appends, a string may consist of several writes, so "ab" gets a group of writes for each of "a",
 * "b" and "ab" that was written.
 */
export const writesIn = (part: readonly Operation[]): ((value: Json) => Alternatives) => {
  const writes = part.filter(
    (operation) => writtenBy(operation) !== undefined && !isReadOnly(operation),
  );
  const byValue = Map.groupBy(writes, (write) => sortedJson(writtenBy(write)!));
  const writesOfSubstrings = writes.some(({ call }) => call.do === "append")
    ? substringWrites(writes)
    : null;
  return (value) =>
    writesOfSubstrings !== null && typeof value === "string"
      ? writesOfSubstrings(value)
      : [byValue.get(sortedJson(value)) ?? []];
};

/** Returns a function that finds, in one pass over a string, the writes of its substrings. */
const substringWrites = (writes: readonly Operation[]): ((text: string) => Alternatives) => {
  const textWrites = writes.filter((write) => typeof writtenBy(write) === "string");
  const byText = Map.groupBy(textWrites, (write) => writtenBy(write) as string);
  const lengths = [...new Set([...byText.keys()].map(({ length }) => length))].filter(Boolean);
  const longest = Math.max(0, ...lengths);
  const known = new Map<string, Alternatives>([["", []]]);
  let last = "";

  return (text) => {
    if (known.has(text)) return known.get(text)!;
    // A string that is read usually extends the previous one, so scan only the new suffix.
    const scannedPrefix = text.startsWith(last) ? last : "";
    const found = new Set(known.get(scannedPrefix));
    for (let at = Math.max(0, scannedPrefix.length - longest); at < text.length; at++)
      for (const length of lengths) {
        const group = byText.get(text.slice(at, at + length));
        if (group !== undefined) found.add(group);
      }

    last = text;
    return known.set(text, [...found]).get(text)!;
  };
};

/**
 * Returns a function that gives an operation's *support*: the operations that can explain its
 * response, as `write 5` explains a read of 5. A subset of a history may be non-linearizable only
 * because its support was left out. If adding any operations of the history can make the subset
 * linearizable, then adding some from the transitive closure of its support can too.
 */
const supportIn = (
  all: readonly Operation[],
  { object, initial }: HistorySpec,
  writersOf: GroupsOf,
): GroupsOf =>
  indexPerKey(all, (part) => {
    if (object === "queue") return queueSupport(part);
    if (object === "lock") return lockSupport(part);
    if (object === "multi-register") return transactionsReadBy(part);
    const isByValue =
      (object === "register" || object === "store") &&
      !part.some(({ call }) => call.do === "increment");
    return isByValue ? registerSupport(part, initial, writersOf) : genericSupport(part);
  });

const registerSupport = (
  part: readonly Operation[],
  initial: Json,
  writersOf: GroupsOf,
): GroupsOf => {
  const changes = part.filter((operation) => !isReadOnly(operation));
  const isAllText = [initial, ...changes.map(writtenBy)].every(isAppendable);
  // If the history has appends, any read may depend on a write that emptied the register:
  // `write ""` followed by `append "a"` explains a read of "a".
  const emptying = changes.some(({ call }) => call.do === "append")
    ? changes.filter((change) => (writtenBy(change) ?? "") === "")
    : [];

  return (operation) => {
    const { call, answer } = operation;
    // Any write may be needed to explain these two calls. An append is legal only on a string, so
    // it may need a write that replaced, say, a number. A failed compare-and-set may need a write
    // that replaced the expected value.
    if (call.do === "append") return isAllText ? [] : [changes];
    if (call.do === "compare-and-set" && answer === false) return [changes];
    return valueSeenBy(operation) === undefined ? [] : [...writersOf(operation), emptying];
  };
};

/**
 * Returns a function that lists the operations that may explain a queue operation's response. These
 * are the enqueues and dequeues of the same element, and all dequeues without a response, which may
 * have removed any element.
 */
const queueSupport = (part: readonly Operation[]): GroupsOf => {
  const elementOf = (operation: Operation): Json =>
    writtenBy(operation) ?? operation.answer ?? null;
  const elements = Map.groupBy(part, (operation) => sortedJson(elementOf(operation)));
  const pendingDequeues = part.filter(isPendingDequeue);
  return (operation) =>
    elementOf(operation) === null
      ? []
      : [elements.get(sortedJson(elementOf(operation)))!, pendingDequeues];
};

/**
 * Returns a function that lists the operations that may explain a lock operation's response: those
 * of the same client. Adding another client's operations never helps, since that client releases
 * only what it has acquired itself.
 */
const lockSupport = (part: readonly Operation[]): GroupsOf => {
  const byClient = Map.groupBy(part, ({ client }) => client);
  return ({ client }) => [byClient.get(client)!];
};

/**
 * The fallback when dependencies cannot be narrowed down: any state-changing operation may explain
 * any response. A counter's `add` returns nothing, so it depends on no operation.
 */
const genericSupport = (part: readonly Operation[]): GroupsOf => {
  const changes = part.filter((operation) => !isReadOnly(operation));
  return ({ call }) => (call.do === "add" ? [] : [changes]);
};
