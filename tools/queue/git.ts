/** What the queue asks git. The sources may also lie outside a clone. */
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { lstatSync } from "node:fs";

/** About as many commits as one merge brings. */
const RECENT_COMMITS = 50;

/** The entries that a git command prints, separated by NUL or newline; null if it fails. */
const git = (...args: readonly string[]): readonly string[] | null => {
  const { status, stdout } = spawnSync("git", args, { encoding: "utf8", maxBuffer: Infinity });
  return status === 0 ? stdout.split(/[\0\n]/).filter(Boolean) : null;
};

export const headCommit = (): string | null => git("rev-parse", "HEAD")?.[0] ?? null;

/** The files that differ from a revision, untracked ones included; null if it does not exist. */
export const changedSince = (revision: string): readonly string[] | null => {
  const tracked = git("diff", "--name-only", "-z", "--end-of-options", revision, "--");
  return (
    tracked && [...tracked, ...(git("ls-files", "--others", "--exclude-standard", "-z") ?? [])]
  );
};

/** The uncommitted files and those of the last commits, the most recently changed first. */
export const recentlyChanged = (): readonly string[] => {
  // The oldest commit of a shallow clone seems to add every file, so commits without a parent are ignored.
  const log = [
    "log",
    `--max-count=${RECENT_COMMITS}`,
    "--min-parents=1",
    "--format=",
    "--name-only",
    "-z",
  ];
  return [...new Set([...(changedSince("HEAD") ?? []), ...(git(...log) ?? [])])];
};

/**
 * A digest that changes whenever a source file is written, even if a later edit reverts that
 * change; null outside a clone.
 */
export const workTreeState = (): string | null => {
  const files = git("ls-files", "--cached", "--others", "--exclude-standard", "-z");
  const times = files?.map((file) => [file, lstatSync(file, { throwIfNoEntry: false })?.mtimeMs]);
  return times
    ? createHash("sha256").update(JSON.stringify(times)).digest("hex").slice(0, 16)
    : null;
};
