/**
 * Checks session guarantees. After Terry et al., "Session Guarantees for Weakly Consistent
 * Replicated Data" (1994): a guarantee holds if there is a total order of writes in which every
 * read returns the last write to its key among those that must be visible to its client. One
 * client's writes to a key must keep their order, since users regard them as successive versions.
 *
 * Without monotonic reads, a client cannot observe the order of other clients' writes. Monotonic
 * writes and writes-follow-reads are therefore checked together with monotonic reads.
 */
import { cached, increase } from "../../base/collections.ts";
import type { Json } from "../../results/trace.ts";
import type { ResumableSearch } from "./decide.ts";
import type { Guarantee, Operation } from "./history.ts";
import { isRead, sortedJson } from "./values.ts";

/**
 * A set of writes, such as those that a client has seen, grouped by the key written. A write may be
 * left out if the set has a write that is known to overwrite it.
 */
type Writes = Map<string | null, ReadonlySet<Operation>>;

interface Client {
  readonly seen: Writes;
  readonly written: Writes;
}

/**
 * Explains why session guarantees cannot be checked on a history; null if they can. The check must
 * know which write each read has seen. So it allows only reads and writes, and no key may get the
 * same value twice.
 */
export const unsupportedReason = (
  operations: readonly Operation[],
  initial: Json,
): string | null => {
  const writes = operations.filter(({ call }) => !isRead(call.do));
  const unsupported = writes.find(({ call }) => call.do !== "write" && call.do !== "put");
  if (unsupported?.call.do === "query" || unsupported?.call.do === "update")
    return "this guarantee is for a register or a store";
  if (unsupported !== undefined)
    return `line ${unsupported.line}: this guarantee allows only reads and writes, not ${unsupported.call.do}`;

  for (const equalWrites of Map.groupBy(writes, writeIdOf).values()) {
    const [first, again = first!] = equalWrites;
    if (again !== first || sortedJson(again.call["value"]!) === sortedJson(initial))
      return `line ${again.line}: duplicate value: reads cannot be matched to writes`;
  }
  return null;
};

const writeIdOf = ({ key, call }: Operation): string => sortedJson([key, call["value"]!]);

/** Estimated bytes per ordering edge between writes, and per member of a set of writes. */
const EDGE_BYTES = 64;

/**
 * Checks a session guarantee, such as monotonic reads. The check can be paused and resumed, since
 * it may take long: the number of ordering constraints between writes can be quadratic.
 * @param operations only reads and writes, with distinct written values.
 */
export const sessionSearch = (
  operations: readonly Operation[],
  initial: Json,
  guarantee: Guarantee,
): ResumableSearch => {
  const work = checkSessions(operations, initial, guarantee);
  const advance = (steps: number): boolean | null => {
    for (const last = search.steps + steps; search.steps < last;) {
      const { done, value } = work.next();
      if (done === true) return value;
      search.steps += value;
      search.bytes += EDGE_BYTES * value;
    }
    return null;
  };
  const search = { advance, bytes: 0, steps: 0, reached: Infinity };
  return search;
};

/**
 * Collects the constraints that a session guarantee puts on the order of writes, and returns
 * whether they can be met. Along the way it yields amounts of work, so that the caller can pause.
 */
function* checkSessions(
  operations: readonly Operation[],
  initial: Json,
  guarantee: Guarantee,
): Generator<number, boolean> {
  const writes = operations.filter(({ call }) => !isRead(call.do));
  const writesById = new Map(writes.map((write) => [writeIdOf(write), write]));
  const successors = new Map<Operation, Operation[]>(writes.map((write) => [write, []]));
  const pasts = new Map<Operation, Writes>();
  const clientNamed = cached<Client, string>(() => ({ seen: new Map(), written: new Map() }));

  for (const { operation, isEnd } of eventsOf(operations)) {
    const { client, key, call, answer } = operation;
    yield 1;
    const { seen, written } = clientNamed(client);
    if (!isRead(call.do)) {
      if (isEnd) {
        // The client's earlier writes to this key precede this one, so keep only the latest.
        written.set(key, new Set([operation]));
        continue;
      }
      const past = pastOf(guarantee, seen, written);
      pasts.set(operation, past);
      for (const predecessors of [...past.values(), written.get(key) ?? []])
        for (const write of predecessors) {
          successors.get(write)!.push(operation);
          yield 1;
        }
    } else if (isEnd) {
      const isInitialValue = sortedJson(answer!) === sortedJson(initial);
      const source = writesById.get(sortedJson([key, answer!]));
      // The value read was never written, or its write had not been invoked yet.
      if (!isInitialValue && (source === undefined || !pasts.has(source))) return false;

      if (source !== undefined) yield merge(seen, pasts.get(source)!);
      const known = (guarantee === "read-your-writes" ? written : seen).get(key) ?? new Set();
      for (const write of known) {
        if (source === undefined) return false;
        if (write !== source) successors.get(write)!.push(source);
      }
      if (source !== undefined) seen.set(key, new Set([source]));
    }
  }
  return !hasCycle(successors);
}

/** All invocation and completion events, in time order. */
const eventsOf = (operations: readonly Operation[]) =>
  operations
    .flatMap((operation) => [
      { operation, at: operation.start, isEnd: false },
      ...(operation.end === null ? [] : [{ operation, at: operation.end, isEnd: true }]),
    ])
    .toSorted((left, right) => left.at - right.at || Number(left.isEnd) - Number(right.isEnd));

/**
 * The dependencies of a client's next write: whoever sees that write must also see these writes.
 */
const pastOf = (guarantee: Guarantee, seen: Writes, written: Writes): Writes => {
  if (guarantee === "monotonic-writes") return new Map(written);
  return guarantee === "writes-follow-reads" ? new Map(seen) : new Map();
};

/**
 * Adds the writes in `past` to `seen`, since a client that reads a write must also see the writes
 * on which that write depends. Returns the total size of the rebuilt sets, as a measure of work.
 */
const merge = (seen: Writes, past: Writes): number => {
  let size = 0;
  for (const [key, writes] of past) {
    const all = new Set([...(seen.get(key) ?? []), ...writes]);
    seen.set(key, all);
    size += all.size;
  }
  return size;
};

/** Detects a cycle in the ordering constraints on writes, by Kahn's topological sort. */
const hasCycle = (successors: ReadonlyMap<Operation, readonly Operation[]>): boolean => {
  const inDegrees = new Map<Operation, number>();
  for (const writes of successors.values()) for (const write of writes) increase(inDegrees, write);

  const sorted = [...successors.keys()].filter((write) => !inDegrees.has(write));
  // Worklist: iterating over an array also visits the items pushed during the loop.
  for (const write of sorted)
    for (const next of successors.get(write)!) {
      increase(inDegrees, next, -1);
      if (inDegrees.get(next) === 0) sorted.push(next);
    }
  return sorted.length < successors.size;
};
