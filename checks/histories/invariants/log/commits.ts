/**
 * Checks the consumer offsets of a Kafka-style log. Clients *commit* an offset for a key, and read
 * the committed offsets back in a *listing*. Maelstrom's protocol is lenient. After a commit of 5,
 * a listing may show 5, or 6 (the next offset to consume), or an older offset if the node lags. A
 * later commit of 3 may also overwrite the 5.
 */
import { runningBest } from "../../../base/collections.ts";
import { historyCaveat } from "../../../results/history-caveats.ts";
import type { Operation } from "../../linearizability/history.ts";
import { isCommit, type KnownLog, type OffsetCall, offsetText } from "./partitions.ts";

export const committedOffsets = (offsets: readonly OffsetCall[]): KnownLog["committedBy"] => {
  const highest = runningBest(
    offsets.filter(isCommit),
    ({ operation }) => operation.start,
    ({ offset }) => offset,
  );
  return (position) => highest(position)?.offset ?? -Infinity;
};

/**
 * Checks each completed read of one key's committed offset, and reports the first anomaly that
 * applies:
 * - `uncommitted-offset`: the offset is more than one beyond every commit invoked so far;
 * - `nonmonotonic-commit`: it is lower than what this client last committed or read at this node;
 * - `lost-commit`: it misses a commit that this node has acknowledged.
 *
 * A lower offset is allowed if another commit may have overwritten the higher offset. Two further
 * cases are no violation, but add a caveat to the verdict: a node's last read that misses a commit
 * made at another node, and a read of 6 after a commit of 5, since a server may list the next offset to consume.
 */
export const checkCommits = ({ partition, committedBy, findings }: KnownLog): void => {
  const commits = partition.offsets.filter(isCommit);
  const mayOverwrite = overwritesIn(commits);
  const missedBy = missedCommits(commits);
  const latest = new Map<string, OffsetCall>();
  const listings = partition.offsets.filter(
    (call) => !isCommit(call) && call.operation.end !== null,
  );
  const lastListings = new Map(listings.map((call) => [call.operation.node, call]));

  for (const call of partition.offsets) {
    const { operation, offset } = call;
    if (operation.end === null) continue;
    const before = latest.get(sessionOf(call));
    latest.set(sessionOf(call), call);
    if (isCommit(call)) continue;

    const listed = `${offsetText(partition, offset)} is listed as committed`;
    const isListed = listsKey(call, partition.key);
    const regression = isListed ? `went back to ${offset}` : "was later missing from the list";
    const { lost, isStale } = missedBy(call, isListed);

    if (offset > Math.max(0, committedBy(operation.end) + 1))
      findings.report("uncommitted-offset", () => [
        `${listed}, but no client had committed that far`,
        [operation],
      ]);
    else if (before !== undefined && offset < before.offset && !(isListed && mayOverwrite(call)))
      findings.report("nonmonotonic-commit", () => [
        `the committed ${offsetText(partition, before.offset)} ${regression}` +
          ", for one client of one node and without a commit that explains it",
        [before.operation, operation],
      ]);
    else if (lost !== null)
      findings.report("lost-commit", () => [
        `the committed ${offsetText(partition, lost.offset)} ${regression}` +
          ", at the node that had acknowledged it and without a commit that explains it",
        [lost.operation, operation],
      ]);
    else if (isStale && operation.isFinal)
      findings.assume(historyCaveat("replicas-differ", "committed offsets"));
    else if (isStale && lastListings.get(operation.node) === call)
      findings.assume(historyCaveat("lagging-offsets"));
    if (offset > Math.max(0, committedBy(operation.end)))
      findings.assume(historyCaveat("next-offset"));
  }
};

/**
 * Whether a response to `list-committed-offsets` has an offset for `key`. The offset -1 does not
 * count, since Kafka uses it for "nothing committed".
 */
const listsKey = ({ operation: { answer } }: OffsetCall, key: string): boolean =>
  Object.hasOwn(answer as object, key) && (answer as Record<string, number>)[key]! >= 0;

/**
 * Returns a function that tests whether a read of a Kafka-style committed offset has missed a
 * commit. For example, a commit of 5 is acknowledged, a later read returns 3, and no other commit
 * explains the 3.
 * In its result, `lost` is the missed commit if the same node served both the commit and the read,
 * and otherwise null. `isStale` says whether the read missed a commit at any node.
 */
const missedCommits = (commits: readonly OffsetCall[]) => {
  const latestOf = (group: readonly OffsetCall[]) =>
    runningBest(
      group,
      ({ operation }) => operation.end ?? Infinity,
      ({ operation }) => operation.start,
    );
  const latest = latestOf(commits);
  const byNode = Map.groupBy(commits, ({ operation }) => operation.node ?? "");
  const latestAt = new Map(Array.from(byNode, ([node, group]) => [node, latestOf(group)]));
  const byOffset = Map.groupBy(commits, ({ offset }) => offset);

  return ({ operation: { node, start, end }, offset }: OffsetCall, isListed: boolean) => {
    /**
     * Whether the read has missed `commit`, as when it returns 3 after a commit of 5. The read is
     * excused if a commit that explains the 3 may have taken effect after `commit`, and overwritten
     * the 5.
     * @param mayBeLate whether a commit can reach the reader's node after it was acknowledged, as
     * through lagging replication.
     */
    const isMissed = (
      commit: OffsetCall | undefined,
      mayBeLate: (other: Operation) => boolean,
    ): boolean => {
      if (commit === undefined || commit.offset <= offset || commit.operation.end === start)
        return false;
      const mayFollow = ({ operation: other }: OffsetCall): boolean =>
        other.start <= end! &&
        (mayBeLate(other) || (other.end ?? Infinity) >= commit.operation.start);
      const sources = isListed ? [offset, offset - 1] : [];
      return !sources.some((source) => byOffset.get(source)?.some(mayFollow));
    };

    const localCommit = node === undefined ? undefined : latestAt.get(node)?.(start);
    return {
      lost: isMissed(localCommit, (other) => other.node !== node) ? localCommit! : null,
      isStale: isMissed(latest(start), () => false),
    };
  };
};

/**
 * Identifies a call's session: its client and node. Replicas may lag, so committed offsets need to
 * be monotonic only within a session.
 */
const sessionOf = ({ operation: { client, node } }: OffsetCall): string =>
  JSON.stringify([client, node]);

/**
 * Returns a function that tests whether a delayed commit can explain why a committed offset went
 * backwards. For example, a client may read 5 and then 3 if another client's commit of 3 took
 * effect in between.
 */
const overwritesIn = (all: readonly OffsetCall[]): ((listing: OffsetCall) => boolean) => {
  /**
   * The session (client and node) of a commit, or "" if the commit never completed. Such a commit
   * may take effect after its client's later commits, so it is treated like another client's.
   */
  const sourceOf = (commit: OffsetCall): string =>
    commit.operation.end === null ? "" : sessionOf(commit);
  const earliest = new Map<number, readonly OffsetCall[]>();
  for (const [offset, commits] of Map.groupBy(all, (commit) => commit.offset)) {
    // A read of this offset is explained if a session (client and node) other than the reader's had
    // invoked a commit of the offset by then. Only the earliest such commit matters, so two
    // candidates serve all readers: the very first commit, and the first commit of any other
    // session.
    const other = commits.find((commit) => sourceOf(commit) !== sourceOf(commits[0]!));
    earliest.set(offset, [commits[0]!, other ?? commits[0]!]);
  }

  return (listing) =>
    [listing.offset, listing.offset - 1]
      .flatMap((offset) => earliest.get(offset) ?? [])
      .some(
        (commit) =>
          sourceOf(commit) !== sessionOf(listing) &&
          commit.operation.start <= listing.operation.end!,
      );
};
