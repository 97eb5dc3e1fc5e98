/** The folder in which `test` keeps the evidence of a run. */
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { basename, join } from "node:path";
import { UsageError } from "../../base/errors.ts";
import { attempt } from "../../io/files/attempt.ts";
import { destinationIn } from "../../io/files/destination.ts";
import { assertForceHasOut, type OutFlags } from "./out-folder.ts";

/** Holds the runs for which no `--out` is given. */
const STORE = ".strategos";

export const REPORT_FILES = ["test.json", "test.html", "junit.xml"] as const;
const RUN_FILES: readonly string[] = [
  ...REPORT_FILES,
  "history.jsonl",
  "messages.jsonl",
  "node-logs",
  "nodes",
  "traces",
];

/** Creates an empty folder for a run. @throws UsageError */
export const runFolder = (workload: string, flags: OutFlags): string => {
  assertForceHasOut(flags);
  if (flags.out === undefined) return folderInStore(workload);
  const { folder } = destinationIn(flags.out, [], false);
  const names = readdirSync(folder).filter((name) => !name.startsWith("."));
  if (names.length === 0) return folder;
  if (!names.includes("node-logs") || names.some((name) => !RUN_FILES.includes(name)))
    throw new UsageError(`--out: ${folder} holds other files than those of a run`);
  if (!flags.force) throw new UsageError(`--out: ${folder} holds a run; --force replaces it`);
  clearRun(folder);
  return folder;
};

export const clearRun = (folder: string): void =>
  attempt("--out", () => {
    for (const name of RUN_FILES) rmSync(join(folder, name), { recursive: true, force: true });
  });

const folderInStore = (workload: string): string => {
  const time = new Date().toISOString().replaceAll(/[-:]|\..*/g, "");
  let folder = "";
  attempt("without --out", () => {
    if (!existsSync(STORE)) {
      mkdirSync(STORE, { recursive: true });
      writeFileSync(join(STORE, ".gitignore"), "*\n");
    }
    folder = mkdtempSync(join(STORE, `${workload}-${time}-`));
  });
  try {
    rmSync(join(STORE, "latest"), { force: true });
    symlinkSync(basename(folder), join(STORE, "latest"));
  } catch {
    // The link is a convenience: a concurrent run may have set it, or the file system has no links.
  }
  return folder;
};
