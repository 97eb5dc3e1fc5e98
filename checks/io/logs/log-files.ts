/** Finds the files that the LOG arguments of `validate` stand for. */
import { existsSync, readdirSync, type Stats, statSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import type { Warn } from "../../validate/input/log-parser.ts";
import { UsageError } from "../../base/errors.ts";
import { logCaveat } from "../../results/log-caveats.ts";
import { inPath } from "../files/errors.ts";

/** Matches the name of a log file, such as `n0.log`, `n0.jsonl.2.gz` or `n0.log-20250131`. */
const LOG = /^(.*\.(?:jsonl|ndjson|log))(?:[.-](\d[\d_T-]*))?(\.gz)?$/i;
const NAMES = "*.jsonl, *.ndjson or *.log";
/**
 * Matches file names such as `n0.txt` or `stdout`, which lack a log's extension but may still be
 * logs. Such a file in a folder of logs is skipped, which keeps the others from passing.
 */
const MAYBE_LOG = /^(?!validate\.json$)(?:[^.]+|.*\.(?:json|txt|out|err|gz)|.*\.log\..*)$/i;

/** Whether a log's name says that it was rotated or compressed, and so grows no more. */
export const isArchived = (file: string): boolean =>
  (LOG.exec(basename(file))?.slice(2) ?? []).some((part) => part !== undefined);

/** A file's device and inode, which identify it even after it is renamed. */
export const inodeOf = ({ dev, ino }: Stats): string => `${dev}:${ino}`;

export const statOf = (path: string): Stats => inPath(path, () => statSync(path));

export const isLogFolder = (path: string): boolean => path !== "-" && statOf(path).isDirectory();

/**
 * Expands paths of files and folders to a list of log files, in order and without duplicates.
 * @param mayBeEmpty whether a folder need not have a log yet.
 * @throws UsageError
 */
export const logFilesOf = (
  paths: readonly string[],
  mayBeEmpty: boolean,
  warn: Warn,
): readonly string[] => {
  const seen = new Set<string>();
  const onSkipped = (file: string): void => {
    if (paths.some((path) => resolve(path) === resolve(file))) return;
    warn(`${file}: skipped, because its name is not ${NAMES}`, logCaveat("unread-file", file));
  };
  const filesOf = (path: string): readonly string[] => {
    if (!isLogFolder(path)) return [path];
    const files = logsIn(path, onSkipped);
    if (files.length > 0 || mayBeEmpty) return files;
    const isCluster = isNodeFolder(path) || isNodeFolder(join(path, "n0"));
    const remedy = isCluster
      ? "a cluster writes them with --trace DIR"
      : "name its logs as arguments";
    throw new UsageError(`${path}: a folder without ${NAMES} files; ${remedy}`);
  };

  return paths.flatMap(filesOf).filter((file) => {
    const identity = file === "-" ? file : inodeOf(statOf(file));
    if (!seen.has(identity)) return seen.add(identity);
    warn(`${file}: given twice, and read once`, null);
    return false;
  });
};

const isNodeFolder = (folder: string): boolean => existsSync(join(folder, "cluster.json"));

/**
 * Lists the logs below a folder, with the rotated parts of a log oldest first.
 * @param onSkipped receives each other file that may be a log.
 * @throws UsageError
 */
export const logsIn = (folder: string, onSkipped?: (file: string) => void): readonly string[] => {
  // In the output folder of `strategos test`, read only `traces`, or else `node-logs`. The other
  // files there record client calls and network messages, and are not logs of nodes.
  if (existsSync(join(folder, "node-logs"))) {
    const traces = join(folder, "traces");
    return logsIn(existsSync(traces) ? traces : join(folder, "node-logs"), onSkipped);
  }

  // A cluster node's `data` folder is skipped, since its write-ahead log is named *.log too.
  const skipped = isNodeFolder(folder) ? ["data", "cluster.json"] : ["node_modules"];
  return inPath(folder, () => readdirSync(folder, { withFileTypes: true }))
    .filter(({ name }) => !name.startsWith(".") && !skipped.includes(name))
    .toSorted((a, b) => byAge(a.name, b.name))
    .flatMap((entry) => {
      const path = join(folder, entry.name);
      if (entry.isDirectory()) return logsIn(path, onSkipped);
      if (LOG.test(entry.name)) return [path];
      if (entry.isSymbolicLink() || MAYBE_LOG.test(entry.name)) onSkipped?.(path);
      return [];
    });
};

const byName = (a: string, b: string): number => a.localeCompare(b, "en", { numeric: true });

/**
 * Orders files by name, and the rotated parts of one log oldest first: `a.log.2`, `a.log.1`,
 * `a.log`. Parts that end in a date are in ascending order.
 */
const byAge = (a: string, b: string): number => {
  const [, logA = a, partA] = LOG.exec(a) ?? [];
  const [, logB = b, partB] = LOG.exec(b) ?? [];
  if (logA !== logB) return byName(logA, logB);
  if (partA === undefined || partB === undefined) return Number(!partA) - Number(!partB);
  return /^\d{1,5}$/.test(partA) ? byName(partB, partA) : byName(partA, partB);
};
