/**
 * Checks session guarantees. After Terry et al., "Session Guarantees for Weakly Consistent
 * Replicated Data" (1994): a guarantee holds if there is a total order of writes in which every
 * read returns the last write to its key among those that must be visible to its client. The order
 * preserves each client's writes to a key, which users regard as versions.
 *
 * Without monotonic reads, a client cannot observe the order of other clients' writes. Monotonic
 * writes and writes-follow-reads are therefore checked together with monotonic reads.
 */
import { groupedBy, cached, increase } from "../../base/collections.ts";
import type { Json } from "../../results/trace.ts";
import type { ResumableSearch } from "./decide.ts";
import type { Guarantee, Operation } from "./history.ts";
import { isRead, sortedJson } from "./values.ts";

/** The writes that must be visible, by key. Writes superseded by another in the set are omitted. */
type Writes = Map<string | null, ReadonlySet<Operation>>;

interface Client {
  readonly seen: Writes;
  readonly written: Writes;
}

/** Explains why reads cannot be matched to unique writes; null if they can. */
export const unsupportedReason = (
  operations: readonly Operation[],
  initial: Json,
): string | null => {
  const writes = operations.filter(({ call }) => !isRead(call.do));
  const other = writes.find(({ call }) => call.do !== "write" && call.do !== "put");
  if (other?.call.do === "query" || other?.call.do === "update")
    return "this guarantee is for a register or a store";
  if (other !== undefined)
    return `line ${other.line}: this guarantee allows only reads and writes, not ${other.call.do}`;
  for (const same of groupedBy(writes, nameOf).values()) {
    const [first, again = first!] = same;
    if (again !== first || sortedJson(again.call["value"]!) === sortedJson(initial))
      return `line ${again.line}: duplicate value: reads cannot be matched to writes`;
  }
  return null;
};

const nameOf = ({ key, call }: Operation): string => sortedJson([key, call["value"]!]);

/** Estimated bytes per ordering edge between writes, and per member of a set of writes. */
const EDGE_BYTES = 64;

/**
 * Checks a session guarantee as a resumable search, since the number of edges can be quadratic.
 * @param operations only reads and writes, with distinct written values.
 */
export const sessionSearch = (
  operations: readonly Operation[],
  initial: Json,
  guarantee: Guarantee,
): ResumableSearch => {
  const work = checkSessions(operations, initial, guarantee);
  const advance = (more: number): boolean | null => {
    for (const last = search.steps + more; search.steps < last;) {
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

/** Builds the order on writes, and returns whether the guarantee holds. Yields the work done. */
function* checkSessions(
  operations: readonly Operation[],
  initial: Json,
  guarantee: Guarantee,
): Generator<number, boolean> {
  const writes = operations.filter(({ call }) => !isRead(call.do));
  const byName = new Map(writes.map((write) => [nameOf(write), write]));
  const later = new Map<Operation, Operation[]>(writes.map((write) => [write, []]));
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
      for (const some of [...past.values(), written.get(key) ?? []])
        for (const one of some) {
          later.get(one)!.push(operation);
          yield 1;
        }
    } else if (isEnd) {
      const isFirst = sortedJson(answer!) === sortedJson(initial);
      const source = byName.get(sortedJson([key, answer!]));
      // The value read was never written, or its write had not been invoked yet.
      if (!isFirst && (source === undefined || !pasts.has(source))) return false;
      if (source !== undefined) yield merge(seen, pasts.get(source)!);
      const known = (guarantee === "read-your-writes" ? written : seen).get(key) ?? new Set();
      for (const one of known) {
        if (source === undefined) return false;
        if (one !== source) later.get(one)!.push(source);
      }
      if (source !== undefined) seen.set(key, new Set([source]));
    }
  }
  return !hasCycle(later);
}

/** All invocation and completion events, in time order. */
const eventsOf = (operations: readonly Operation[]) =>
  operations
    .flatMap((operation) => [
      { operation, at: operation.start, isEnd: false },
      ...(operation.end === null ? [] : [{ operation, at: operation.end, isEnd: true }]),
    ])
    .toSorted((one, other) => one.at - other.at || Number(one.isEnd) - Number(other.isEnd));

/** The dependencies of a client's next write: writes that must be visible wherever it is. */
const pastOf = (guarantee: Guarantee, seen: Writes, written: Writes): Writes => {
  if (guarantee === "monotonic-writes") return new Map(written);
  return guarantee === "writes-follow-reads" ? new Map(seen) : new Map();
};

/**
 * Adds the writes that a write depends on to those that a client has seen. Returns the size of the
 * new sets, as the work done.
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
const hasCycle = (later: ReadonlyMap<Operation, readonly Operation[]>): boolean => {
  const before = new Map<Operation, number>();
  for (const writes of later.values()) for (const write of writes) increase(before, write);
  const free = [...later.keys()].filter((write) => !before.has(write));
  // Worklist: iterating over an array also visits the items pushed during the loop.
  for (const write of free)
    for (const next of later.get(write)!) {
      increase(before, next, -1);
      if (before.get(next) === 0) free.push(next);
    }
  return free.length < later.size;
};
