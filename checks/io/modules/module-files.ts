/**
 * Finds a module's dependencies by scanning its source for relative paths. This also works for
 * modules that fail to load, and includes files that do not exist yet.
 */
import { statSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { setTimeout } from "node:timers/promises";
import { orNull } from "../../base/values.ts";
import { textAt } from "../files/text-at.ts";
import { isModule } from "../loaders/load-model.ts";

const PATH = /["'](\.{1,2}\/[^"'\n]+)["']/g;

/** The module and all its dependencies, each with a stamp that changes when the file is saved. */
export const sourcesOf = (module: string): ReadonlyMap<string, string> => {
  const stamps = new Map<string, string>();
  const visit = (file: string): void => {
    if (stamps.has(file)) return;
    stamps.set(file, stampOf(file));
    const text = isModule(file) ? textAt(file) : null;
    for (const [, path = ""] of text?.matchAll(PATH) ?? [])
      for (const candidate of candidatesOf(resolve(dirname(file), path))) visit(candidate);
  };
  visit(resolve(module));
  return stamps;
};

export const ABSENT = "absent";

export const stampOf = (file: string): string => {
  try {
    const found = statSync(file);
    return found.isFile() ? `${found.mtimeMs} ${found.size} ${found.ino}` : ABSENT;
  } catch {
    return ABSENT;
  }
};

/**
 * The interval for polling files. Polling is used because editors replace files on save, and not
 * all file systems emit change events.
 */
const PERIOD_MS = 150;

/** Waits until some files have changed and stopped changing. Returns them, or null after Ctrl-C. */
export const savedOf = async (
  sources: ReadonlyMap<string, string>,
  signal: AbortSignal,
): Promise<readonly string[] | null> => {
  let before = "";
  for (;;) {
    await setTimeout(PERIOD_MS);
    if (signal.aborted) return null;
    const saved = [...sources].flatMap(([file, stamp]) => (stampOf(file) === stamp ? [] : [file]));
    const now = saved.map(stampOf).join();
    if (saved.length > 0 && now === before) return saved;
    before = now;
  }
};

/** The time of a file's last status change, which programs cannot set back; null if it is absent. */
export const changeTimeOf = (file: string): number | null => orNull(() => statSync(file).ctimeMs);

/** Whether this process may have loaded another version of the file. */
export const wasSavedSinceStart = (file: string): boolean => {
  const time = changeTimeOf(file) ?? 0;
  return time >= performance.timeOrigin && time < Date.now() + 1;
};

/** The files that an import path may resolve to. */
const candidatesOf = (path: string): readonly string[] => [
  path,
  path.replace(/js(x?)$/, "ts$1"),
  `${path}.ts`,
  `${path}.js`,
  join(path, "index.ts"),
  join(path, "index.js"),
];
