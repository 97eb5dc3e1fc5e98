/**
 * A folder of cache entries, one file each, which several processes may share. It needs no locks:
 * an entry appears atomically, and an entry that vanishes or fails its checksum is a cache miss.
 */
import { createHash, randomUUID } from "node:crypto";
import { readdirSync, readFileSync, renameSync, rmSync, statSync, utimesSync } from "node:fs";
import { join } from "node:path";
import { deserialize, serialize } from "node:v8";
import { UsageError } from "../../base/errors.ts";
import { evictOldest } from "../../base/host/cache-folders.ts";
import { isFile } from "../../base/host/paths.ts";
import { orNull } from "../../base/values.ts";
import { createFile } from "../../io/files/atomic-files.ts";
import { ensureFolder } from "../../io/files/destination.ts";

/**
 * Starts the first line of each entry. A checksum of the entry's key and body completes the line.
 */
const FORMAT = "strategos-cache 1";
/** Matches the names of cache entries and their temporary files. Pruning deletes no other file. */
const ENTRY_NAME = /^[\da-f]{64}(?:\.[\da-f-]{36})?\.strategos-cache$/;
const MAX_BYTES = 64 * 2 ** 20;

export class EntryFolder<Value> {
  readonly #folder: string;
  /** The files that this process has read or written. */
  readonly #used = new Set<string>();

  /** The folder is created by the first write. @throws UsageError if the path cannot be a folder */
  constructor(folder: string) {
    if (folder === "") throw new UsageError("--cache: expected a folder, actual nothing");
    if (!mayBeFolder(folder)) throw new UsageError(`--cache: ${folder} is not a folder`);
    this.#folder = folder;
  }

  /** The value that was written under this key; null if there is none, or it is damaged. */
  read(key: string): Value | null {
    const file = this.#fileOf(key);
    const bytes = orNull(() => (isFile(file) ? readFileSync(file) : null));
    if (bytes === null) return null;

    const body = bytes.subarray(bytes.indexOf("\n") + 1);
    if (!bytes.equals(entryOf(key, body))) return null;

    this.#used.add(file);
    // Update the file's timestamps, by which `prune` finds the least recently used entries. In a
    // read-only folder this fails harmlessly, since nothing can be pruned there.
    orNull(() => utimesSync(file, new Date(), new Date()));
    return orNull((): Value => deserialize(body));
  }

  /** Stores a value in V8's serialisation, which keeps sets, maps and infinities. @throws Error */
  write(key: string, value: Value): void {
    const file = this.#fileOf(key);
    const draft = this.#fileOf(key, `.${randomUUID()}`);
    ensureFolder(this.#folder);
    createFile(draft, entryOf(key, serialize(value)));
    try {
      renameSync(draft, file);
    } finally {
      rmSync(draft, { force: true });
    }
    this.#used.add(file);
  }

  /**
   * Deletes the least recently used entries above a total size, but none that this process used.
   */
  prune(maxBytes = MAX_BYTES): void {
    const entries = (orNull(() => readdirSync(this.#folder)) ?? [])
      .filter((name) => ENTRY_NAME.test(name))
      .map((name) => join(this.#folder, name));
    evictOldest(entries, maxBytes, this.#used);
  }

  #fileOf(key: string, draft = ""): string {
    return join(this.#folder, `${hashOf(key)}${draft}.strategos-cache`);
  }
}

const mayBeFolder = (path: string): boolean => {
  try {
    return statSync(path).isDirectory();
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== "ENOTDIR";
  }
};

const entryOf = (key: string, body: Uint8Array): Buffer =>
  Buffer.concat([Buffer.from(`${FORMAT} ${hashOf(key, body)}\n`), body]);

const hashOf = (key: string, body: Uint8Array | string = ""): string =>
  createHash("sha256").update(key).update(body).digest("hex");
