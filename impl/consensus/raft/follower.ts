/** A follower's handling of AppendEntries and InstallSnapshot (Raft thesis, 3.5 and 5). */
import type { Log } from "./log.ts";
import type { Append, Appended, Install, Refused } from "./values.ts";

export const handleAppend = (
  log: Log,
  { after, entries, commit, round }: Append,
): Appended | Refused => {
  if (!log.agreesAt(after))
    return { kind: "refused", index: after.index, hint: log.lastCommon(after), round };
  log.merge(entries);
  log.write();
  const index = after.index + entries.length;
  // Commit only up to the entries just received: later ones may differ from the leader's log.
  log.commitTo(Math.min(commit, index));
  return { kind: "appended", index, round };
};

/** Installs a snapshot. A stale one is skipped but still acknowledged, since the leader waits. */
export const handleSnapshot = (log: Log, { snapshot, round }: Install): Appended => {
  if (snapshot.index > log.commit) log.install(snapshot);
  return { kind: "appended", index: log.commit, round };
};
