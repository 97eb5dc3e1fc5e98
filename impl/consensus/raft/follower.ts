/** A follower's handling of AppendEntries and InstallSnapshot (Raft thesis, 3.5 and 5). */
import type { Log } from "./log.ts";
import type { Message, Of } from "./values.ts";

/** @param to the leader, as the receiver of the response */
export const handleAppend = (
  log: Log,
  to: readonly number[],
  { term, after, entries, commit, round }: Of<"append">,
): Message => {
  // Log Matching: logs with the same term at an index are equal up to it, so one comparison is
  // enough.
  if (!log.agreesAt(after))
    return { to, term, kind: "refused", index: after.index, hint: log.lastCommon(after), round };

  log.merge(entries);
  const index = after.index + entries.length;
  // Commit only up to the entries just received: later ones may differ from the leader's log.
  log.commitTo(Math.min(commit, index));
  log.write();
  return { to, term, kind: "appended", index, round };
};

/** Takes a piece of a snapshot. A stale one is skipped but acknowledged, since the leader waits. */
export const handleSnapshot = (
  log: Log,
  to: readonly number[],
  install: Of<"install">,
): Message => {
  const { term, round, piece } = install;
  const { index } = piece;
  const received = index > log.commit ? log.receive(term, install) : 0;
  if (index > log.commit) return { to, term, kind: "installing", index, received, round };

  log.write();
  return { to, term, kind: "appended", index: log.commit, round };
};
