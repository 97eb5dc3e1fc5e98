import { at, type Source } from "./source.ts";

/** The latest major version of each action, which all workflows must use. */
const LATEST: Readonly<Record<string, number>> = {
  "actions/checkout": 7,
  "actions/setup-go": 7,
  "actions/setup-node": 7,
  "actions/cache/restore": 6,
  "actions/cache/save": 6,
  "actions/upload-artifact": 7,
  "actions/download-artifact": 8,
};

/** Finds outdated GitHub Actions in the workflows and in the documentation's examples. */
export function findOldActions(files: readonly Source[]): string[] {
  return files.flatMap((file) =>
    [...file.text.matchAll(/^ *- uses: ([\w/-]+)@v(\d+)/gm)]
      .filter(([, action = "", major]) => Number(major) < (LATEST[action] ?? Infinity))
      .map(({ index, 0: line }) =>
        at(file, index, `${line.trim()}: is not the latest major version`),
      ),
  );
}
