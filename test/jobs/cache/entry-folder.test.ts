import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { EntryFolder } from "../../../checks/jobs/cache/entry-folder.ts";
import { temporaryFolder, write } from "../../cli/strategos.ts";

/** Writes an entry as another process would, last used at a time in seconds. Returns its file. */
const entry = (folder: string, key: string, time = 1): string => {
  const before = readdirSync(folder);
  new EntryFolder(folder).write(key, key);
  const file = join(
    folder,
    readdirSync(folder).find((name) => !before.includes(name))!,
  );
  utimesSync(file, time, time);
  return file;
};

describe("a folder of cache entries", () => {
  it("keeps values that JSON cannot", () => {
    const folder = join(temporaryFolder(), "new/cache");
    const value = { set: new Set([1]), map: new Map([["a", Infinity]]), zero: -0 };
    new EntryFolder(folder).write("key", value);
    expect(new EntryFolder(folder).read("key")).toStrictEqual(value);
    expect(new EntryFolder(folder).read("other")).toBeNull();
  });

  it("misses an entry that is truncated, altered, of another version or of another key", () => {
    const folder = temporaryFolder();
    const [file, other] = [entry(folder, "key"), entry(folder, "other")];
    const bytes = readFileSync(file);
    const damaged = [0, 16, 40, bytes.indexOf("\n"), bytes.length - 1].flatMap((at) => [
      bytes.subarray(0, at),
      bytes.map((byte, place) => (place === at ? byte ^ 1 : byte)),
    ]);
    for (const content of [...damaged, readFileSync(other)]) {
      writeFileSync(file, content);
      expect(new EntryFolder(folder).read("key")).toBeNull();
    }
    new EntryFolder(folder).write("key", "repaired");
    expect(new EntryFolder(folder).read("key")).toBe("repaired");
  });

  it("prunes the least recently used entries, but none that it has used", () => {
    const folder = temporaryFolder();
    const files = ["read", "old", "new"].map((key, time) => entry(folder, key, time));
    new EntryFolder(folder).read("read");
    new EntryFolder(folder).prune(2 * 4096);
    expect(files.map((file) => existsSync(file))).toEqual([true, false, true]);
    const entries = new EntryFolder(folder);
    entries.read("new");
    entries.prune(0);
    expect(files.map((file) => existsSync(file))).toEqual([false, false, true]);
  });

  it("prunes no other file, folder or link", () => {
    const folder = temporaryFolder();
    const named = (digit: string): string => `${digit.repeat(64)}.strategos-cache`;
    for (const name of ["notes.strategos-cache", "a".repeat(64), `${named("b")}.bak`])
      write(folder, name);
    mkdirSync(join(folder, named("c")));
    symlinkSync("notes.strategos-cache", join(folder, named("d")));
    const foreign = readdirSync(folder);
    entry(folder, "key");
    new EntryFolder(folder).prune(0);
    expect(readdirSync(folder)).toEqual(foreign);
  });

  it("refuses a path that cannot be a folder", () => {
    const file = write(temporaryFolder(), "file");
    for (const path of [file, join(file, "below")])
      expect(() => new EntryFolder(path)).toThrow(`--cache: ${path} is not a folder`);
    expect(() => new EntryFolder("")).toThrow("--cache: expected a folder");
  });
});
