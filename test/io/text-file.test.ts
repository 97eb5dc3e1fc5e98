/** Tests input files with a byte-order mark or in UTF-16, as some editors and shells write them. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { counter } from "../cli/counter.ts";
import { reported, strategosHere as strategos, fixtureFolder, write } from "../cli/strategos.ts";

const folder = fixtureFolder();
const MARK = "\u{feff}";

const bigEndian = (text: string): Buffer => Buffer.from(text, "utf16le").swap16();

const saved = [
  { how: "UTF-8 with a mark", bytesOf: (text: string) => Buffer.from(MARK + text) },
  { how: "UTF-16", bytesOf: (text: string) => Buffer.from(MARK + text, "utf16le") },
  { how: "UTF-16, big-endian", bytesOf: (text: string) => bigEndian(MARK + text) },
  { how: "UTF-16 without a mark", bytesOf: (text: string) => Buffer.from(text, "utf16le") },
  { how: "UTF-16, big-endian, without a mark", bytesOf: bigEndian },
];

const run = (...args: readonly string[]) => strategos(args, { cwd: folder });

/** Re-encodes a file, and saves the copy as `other.json`. */
const other = (name: string, bytesOf: (text: string) => Buffer): void =>
  writeFileSync(join(folder, "other.json"), bytesOf(readFileSync(join(folder, name), "utf8")));

beforeAll(async () => {
  write(folder, "counter.ts", ...counter({ name: "zähler" }));
  await run("check", "--all", "counter.ts", "--output-file", "all.json");
  await run("check", "counter.ts", "--scenario", "many", "--out", ".");
});

describe.each(saved)("a document in $how", ({ bytesOf }) => {
  it("can be merged", async () => {
    other("all.json", bytesOf);
    const merged = await run("merge", "other.json");
    expect(merged).toEqual(await run("merge", "all.json"));
    expect(merged.out).toContain("zähler many");
  });

  it("can be replayed and continued", async () => {
    other("trace.json", bytesOf);
    const { report } = await reported(["replay", "other.json"], { cwd: folder });
    expect(report).toMatchObject({ outcome: "violates", property: "low" });
    const { err } = await run("check", "counter.ts", "--from", "other.json");
    expect(err).toBe("");
  });
});

it("names the encoding of a module in UTF-16, which compilers cannot read", async () => {
  const text = readFileSync(join(folder, "counter.ts"), "utf8");
  writeFileSync(join(folder, "wide.ts"), Buffer.from(MARK + text, "utf16le"));
  expect(await run("check", "wide.ts")).toEqual({
    status: 2,
    out: "ERROR  wide.ts: encoded in UTF-16LE\n  next  save it as UTF-8\n",
    err: "strategos: wide.ts: encoded in UTF-16LE; save it as UTF-8\n",
  });
});

it("rejects bytes that are invalid in their encoding", async () => {
  writeFileSync(join(folder, "latin.json"), Buffer.from('{"model": "zähler"}', "latin1"));
  const { status, err } = await run("merge", "latin.json");
  expect({ status, err }).toEqual({
    status: 2,
    err: "strategos: latin.json: not valid UTF-8\n",
  });
});

it("adds scripts to a package.json with a byte-order mark", async () => {
  writeFileSync(join(folder, "package.json"), `${MARK}{ "type": "module" }\n`);
  const { status, err } = await run("init");
  expect({ status, err }).toEqual({ status: 0, err: "" });
  const text = readFileSync(join(folder, "package.json"), "utf8");
  expect(text[0]).toBe(MARK);
  expect(JSON.parse(text.slice(1))).toMatchObject({
    type: "module",
    scripts: { check: expect.any(String) },
  });
});
