import { at, type Source } from "./source.ts";

/** The first major version of each action that runs on Node 24: runners drop older ones. */
const FIRST: Readonly<Record<string, number>> = {
  "actions/checkout": 5,
  "actions/setup-go": 6,
  "actions/setup-node": 5,
  "actions/cache/restore": 5,
  "actions/cache/save": 5,
  "actions/upload-artifact": 6,
  "actions/download-artifact": 7,
};

/** Finds outdated GitHub Actions in the workflows and in the documentation's examples. */
export function findOldActions(files: readonly Source[]): string[] {
  return files.flatMap((file) =>
    [...file.text.matchAll(/^ *- uses: ([\w/-]+)@v(\d+)/gm)]
      .filter(([, action = "", major]) => Number(major) < (FIRST[action] ?? Infinity))
      .map(({ index, 0: line }) =>
        at(file, index, `${line.trim()}: needs an unsupported Node version`),
      ),
  );
}
