/**
 * The table of the source files that each test file executes, `test/footprints.json`, which
 * `--record` writes. It misses constants, child processes and pages in a browser, so it may order
 * tests for `npm run verify`, but CI never relies on it.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { chunks } from "../../checks/base/collections.ts";

/** By the path of a test file. */
export type Footprints = ReadonlyMap<string, readonly string[]>;

interface Stored {
  readonly version: 1;
  readonly sources: readonly string[];
  /** For each test file, a bitmap over `sources` in Base64. Lists of paths would take 5 MB. */
  readonly files: Readonly<Record<string, string>>;
}

const FILE = "test/footprints.json";

/** @param known the sources of the earlier table. They keep their bits, so a diff stays small. */
export const encodeFootprints = (footprints: Footprints, known: readonly string[]): Stored => {
  const sources = [...new Set([...known, ...[...footprints.values()].flat().toSorted()])];
  const bitmapOf = (footprint: ReadonlySet<string>): string => {
    const bytes = chunks(sources, 8).map((eight) =>
      eight.reduce((byte, source, bit) => (footprint.has(source) ? byte | (1 << bit) : byte), 0),
    );
    return Buffer.from(bytes.slice(0, bytes.findLastIndex(Boolean) + 1)).toString("base64url");
  };
  const files = [...footprints].map(([file, footprint]) => [file, bitmapOf(new Set(footprint))]);
  return { version: 1, sources, files: Object.fromEntries(files) };
};

export const decodeFootprints = ({ sources, files }: Stored): Footprints =>
  new Map(
    Object.entries(files).map(([file, bitmap]) => {
      const bytes = Buffer.from(bitmap, "base64url");
      return [file, sources.filter((_, at) => ((bytes[at >> 3] ?? 0) >> (at & 7)) & 1)];
    }),
  );

const readStored = (): Stored => JSON.parse(readFileSync(FILE, "utf8")) as Stored;

export const readFootprints = (): Footprints => decodeFootprints(readStored());

export const writeFootprints = (footprints: Footprints): void => {
  const stored = encodeFootprints(footprints, readStored().sources);
  writeFileSync(FILE, `${JSON.stringify(stored, null, 2)}\n`);
};
