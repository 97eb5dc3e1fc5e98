/**
 * Looks for a serial order of a long history of registers, close to the order in which its
 * transactions began. A correct database usually has one, which takes about linear time to find.
 * Unlike `order-search.ts`, this search is incomplete: if it finds no order, nothing follows.
 *
 * Snapshot isolation reduces to the same search (Biswas and Enea, 2019). Each transaction is split
 * into a begin, which reads, and a commit, which writes. For each key that it writes, its begin
 * writes a *lock*, an extra key, and its commit reads that back. So writers of a key cannot overlap.
 */
import type { Order } from "../../results/levels.ts";
import { MISSING } from "./history.ts";
import type { OrderEvidence } from "./version-order.ts";

/** How many of the earliest remaining transactions may come next. */
const WINDOW = 256;
/** The work limit, in transactions examined, is `BUDGET + BUDGET_PER_TXN * n`. */
const BUDGET = 1_000_000;
const BUDGET_PER_TXN = 64;

/** The value that a transaction has left in a key, or a key's initial value. */
interface Version {
  /** The number of its reads by transactions that are not in the order yet. */
  unread: number;
}

/** A transaction, or for snapshot isolation its begin or its commit. */
interface Member {
  readonly start: number;
  /** When the transaction ended, or Infinity if later ones need not follow it in real time. */
  readonly end: number;
  readonly reads: readonly (readonly [key: number, Version])[];
  readonly writes: readonly (readonly [key: number, Version])[];
  /** The member that has to come first: a commit's begin, or the one before in its process. */
  readonly previous: Member | undefined;
  readonly isCommit: boolean;
  isPlaced: boolean;
}

type Isolation = "snapshots" | "serial";

/** Whether the search finds an order that explains every read, and respects `order`. */
export const findsOrder = (
  evidence: OrderEvidence,
  isolation: Isolation,
  order: Order,
): boolean => {
  const { members, current } = membersOf(evidence, isolation, order);
  let budget = BUDGET + BUDGET_PER_TXN * members.length;
  /** The remaining members, as a linked list of their indices that starts at `members.length`. */
  const next = Int32Array.from({ length: members.length + 1 }, (_, at) => at + 1);
  const head = members.length;
  next[head] = 0;

  // No write may replace a version that is yet to be read. So what can follow depends only on the
  // set of members that are placed, which these sums of hashes stand for. A collision can only make
  // the search miss an order.
  const deadEnds = new Set<number>();
  let placed = 0;
  const path: { readonly before: number; readonly at: number; replaced: Version[] }[] = [];

  const fits = ({ previous, reads, writes }: Member): boolean =>
    previous?.isPlaced !== false &&
    reads.every(([key, version]) => current[key] === version) &&
    writes.every(
      ([key]) => current[key]!.unread === reads.filter(([other]) => other === key).length,
    );

  /** Returns the list's entry before the first member that may come next; -1 if there is none. */
  const choose = (): number => {
    let earliestEnd = Infinity;
    for (let before = head, count = 0; next[before] !== head && count < WINDOW; count++) {
      const at = next[before]!;
      const member = members[at]!;
      if (member.start > earliestEnd || budget-- < 0) break;
      if (fits(member) && !deadEnds.has((placed + hashOf(at)) % MODULUS)) return before;
      earliestEnd = Math.min(earliestEnd, member.end);
      before = at;
    }
    return -1;
  };

  let isDeadEnd = false;
  while (path.length < members.length) {
    const before: number = isDeadEnd ? -1 : choose();
    if (before !== -1) {
      const at = next[before]!;
      const member = members[at]!;
      path.push({ before, at, replaced: member.writes.map(([key]) => current[key]!) });
      for (const [, version] of member.reads) version.unread--;
      for (const [key, version] of member.writes) current[key] = version;
      member.isPlaced = true;
      next[before] = next[at]!;
      placed = (placed + hashOf(at)) % MODULUS;
      continue;
    }

    const last = path.pop();
    if (last === undefined || budget < 0) return false;
    deadEnds.add(placed);
    const member = members[last.at]!;
    for (const [, version] of member.reads) version.unread++;
    for (const [at, [key]] of member.writes.entries()) current[key] = last.replaced[at]!;
    member.isPlaced = false;
    next[last.before] = last.at;
    placed = (placed + MODULUS - hashOf(last.at)) % MODULUS;
    // No order is lost by placing a commit, or a member whose writes nobody reads, as soon as it
    // fits. So if that led to a dead end, any other choice would too.
    isDeadEnd = member.isCommit || member.writes.every(([, version]) => version.unread === 0);
  }
  return true;
};

const MODULUS = 2 ** 48;

const hashOf = (at: number): number => Math.floor(Math.abs(Math.sin(at + 1)) * MODULUS) % MODULUS;

/** Lists the members by the start of their transactions, and the initial version of each key. */
const membersOf = (
  { history, graph, writers }: OrderEvidence,
  isolation: Isolation,
  order: Order,
) => {
  const { starts, ends, processes, outcomes } = history;
  const keys = [...history.keys.keys()].length;
  const versions = Array.from({ length: 2 * keys }, () => new Map<number, Version>());
  const versionOf = (key: number, writer: number): readonly [number, Version] => {
    const version = versions[key]!.get(writer) ?? { unread: 0 };
    versions[key]!.set(writer, version);
    return [key, version];
  };

  const latest = new Map<number, Member>();
  const members: (Member & { readonly rank: number })[] = [];
  for (const [txn, outcome] of outcomes.entries()) {
    if (!graph.isCommitted(txn)) continue;
    const steps = history.stepsOf(txn);
    const reads = steps
      .filter(({ isWrite, at }) => !isWrite && writers[at] !== txn)
      .map(({ key, at }) => versionOf(key, writers[at]!));
    for (const [, version] of reads) version.unread++;
    const written = new Set(steps.filter(({ isWrite }) => isWrite).map(({ key }) => key));

    const start = starts.get(txn);
    const process = order === "none" ? MISSING : processes.get(txn);
    const precedesOthers = order === "real-time" && outcome === "committed" && start !== MISSING;
    const writes = [...written].map((key) => versionOf(key, txn));
    const whole = {
      start,
      end: precedesOthers ? ends.get(txn) : Infinity,
      rank: start === MISSING ? ends.get(txn) : start,
      reads,
      writes,
      previous: latest.get(process),
      isCommit: false,
      isPlaced: false,
    };
    const locks =
      isolation === "serial" ? [] : [...written].map((key) => versionOf(keys + key, txn));
    // A transaction that only reads or only writes gains nothing by a gap before its commit.
    if (locks.length === 0 || reads.length === 0)
      members.push({ ...whole, writes: [...writes, ...locks] });
    else {
      for (const [, lock] of locks) lock.unread++;
      const begin = { ...whole, writes: locks };
      members.push(begin, { ...whole, reads: locks, previous: begin, isCommit: true });
    }
    if (process !== MISSING && outcome === "committed") latest.set(process, members.at(-1)!);
  }

  return {
    members: members.toSorted((a, b) => a.rank - b.rank) as readonly Member[],
    current: versions.map((_, key) => versionOf(key, MISSING)[1]),
  };
};
