/**
 * Judges what each client can rely on for itself. After Terry et al., "Session Guarantees for
 * Weakly Consistent Replicated Data" (1994): a history keeps a guarantee if its writes have one
 * order in which every read returns the last write of its key among those that its client has to
 * see. That order keeps the writes of a client to a key as they were made: users see them as
 * versions.
 *
 * Clients that may read older states than before cannot tell in which order others wrote. So
 * monotonic writes and writes-follow-reads are judged together with monotonic reads.
 */
import { groupedBy } from "../../base/grouped.ts";
import type { Json } from "../../results/trace.ts";
import { isRead } from "./calls.ts";
import type { Search } from "./decide.ts";
import type { Guarantee, Operation } from "./history.ts";
import { textOf } from "./values.ts";

/** By key: writes that are to be seen. Those that others of them follow are left out. */
type Writes = Map<string | null, ReadonlySet<Operation>>;

interface Client {
  readonly seen: Writes;
  readonly written: Writes;
}

/** Why nobody can tell which write was read; null if everybody can. */
export const riddleOf = (operations: readonly Operation[], initial: Json): string | null => {
  const writes = operations.filter(({ call }) => !isRead(call.do));
  const other = writes.find(({ call }) => call.do !== "write" && call.do !== "put");
  if (other !== undefined)
    return `line ${other.line}: only reads and writes tell this guarantee, not ${other.call.do}`;
  for (const same of groupedBy(writes, nameOf).values()) {
    const [first, again = first!] = same;
    if (again !== first || textOf(again.call["value"]!) === textOf(initial))
      return `line ${again.line}: the value was there before: nobody can tell which write was read`;
  }
  return null;
};

const nameOf = ({ key, call }: Operation): string => textOf([key, call["value"]!]);

/** Bytes for a link from one write to another, and for a place in a set of writes, about. */
const LINK_BYTES = 64;

/**
 * Whether a guarantee is kept, as a search: links between writes may be as many as pairs of them.
 * @param operations only reads and writes, of values that differ.
 */
export const sessionSearch = (
  operations: readonly Operation[],
  initial: Json,
  guarantee: Guarantee,
): Search => {
  const work = judging(operations, initial, guarantee);
  let steps = 0;
  return {
    goOn: (more) => {
      for (const last = steps + more; steps < last;) {
        const { done, value } = work.next();
        if (done === true) return value;
        steps += value;
      }
      return null;
    },
    get bytes() {
      return LINK_BYTES * steps;
    },
    get steps() {
      return steps;
    },
    reached: Infinity,
  };
};

/** Yields at each moment how much there was to do, in links. Returns whether all is kept. */
function* judging(
  operations: readonly Operation[],
  initial: Json,
  guarantee: Guarantee,
): Generator<number, boolean> {
  const writes = operations.filter(({ call }) => !isRead(call.do));
  const byName = new Map(writes.map((write) => [nameOf(write), write]));
  const later = new Map<Operation, Operation[]>(writes.map((write) => [write, []]));
  const pasts = new Map<Operation, Writes>();
  const clients = new Map<string, Client>();
  for (const { operation, isEnd } of momentsOf(operations)) {
    const { client, key, call, answer } = operation;
    yield 1;
    const { seen, written } = clients.get(client) ?? { seen: new Map(), written: new Map() };
    clients.set(client, { seen, written });
    if (!isRead(call.do)) {
      if (isEnd) {
        // Earlier ones of this client come before it, so that the last one stands for all.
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
      const isFirst = textOf(answer!) === textOf(initial);
      const source = byName.get(textOf([key, answer!]));
      // Not even written yet, or never.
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

/** All starts and ends, in time. */
const momentsOf = (operations: readonly Operation[]) =>
  operations
    .flatMap((operation) => [
      { operation, at: operation.start, isEnd: false },
      ...(operation.end === null ? [] : [{ operation, at: operation.end, isEnd: true }]),
    ])
    .toSorted((one, other) => one.at - other.at || Number(one.isEnd) - Number(other.isEnd));

/** The writes that whoever sees a write of this client has to see as well. */
const pastOf = (guarantee: Guarantee, seen: Writes, written: Writes): Writes => {
  if (guarantee === "monotonic-writes") return new Map(written);
  return guarantee === "writes-follow-reads" ? new Map(seen) : new Map();
};

/** Returns the number of places in the sets that it has made. */
const merge = (seen: Writes, past: Writes): number => {
  let places = 0;
  for (const [key, writes] of past) {
    const all = new Set([...(seen.get(key) ?? []), ...writes]);
    seen.set(key, all);
    places += all.size;
  }
  return places;
};

/** Whether no order has all writes before those that are later. */
const hasCycle = (later: ReadonlyMap<Operation, readonly Operation[]>): boolean => {
  const before = new Map([...later.keys()].map((write) => [write, 0]));
  for (const writes of later.values())
    for (const write of writes) before.set(write, before.get(write)! + 1);
  const free = [...before].flatMap(([write, count]) => (count === 0 ? [write] : []));
  // A list also returns what is added to it meanwhile.
  for (const write of free)
    for (const next of later.get(write)!) {
      before.set(next, before.get(next)! - 1);
      if (before.get(next) === 0) free.push(next);
    }
  return free.length < later.size;
};
