/**
 * A disk that can simulate power loss. Killing a process keeps all that it has written, so it
 * cannot reveal a missing fsync. This disk tracks what has been synced, and can roll the real files
 * back to that state.
 */
import { existsSync, readFileSync, renameSync, rmSync, unlinkSync, writeFileSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { type Disk, type DiskFile, nodeDisk } from "../../../impl/runtime.ts";
import type { Random } from "../../base/random.ts";

/**
 * A write of `bytes` at `position` in a file or, if `bytes` is null, a truncation to `position`.
 */
interface Change {
  readonly position: number;
  readonly bytes: Buffer | null;
}

interface File {
  durable: Buffer;
  readonly unsynced: Change[];
}

/**
 * An atomic create, rename or delete: each affected path with its new file, or null if it is
 * removed.
 */
type FolderChange = readonly (readonly [path: string, file: File | null])[];

const NO_BYTES = Buffer.alloc(0);

export class VolatileDisk implements Disk {
  /** An artificial delay added to each sync, in milliseconds. */
  syncDelay = 0;
  /**
   * The file now at each path that this process has touched, or null. Contents that existed before
   * the first access count as durable.
   */
  readonly #current = new Map<string, File | null>();
  readonly #durable = new Map<string, File | null>();
  /** For each folder, the creates, renames and deletes that are not yet synced, oldest first. */
  readonly #unsynced = new Map<string, FolderChange[]>();

  readonly list = (folder: string) => nodeDisk.list(folder);
  readonly read = (path: string) => nodeDisk.read(path);
  readonly makeFolder = (folder: string) => nodeDisk.makeFolder(folder);

  open(path: string): DiskFile {
    const found = this.#track(path);
    const real = nodeDisk.open(path);
    const file = found ?? { durable: NO_BYTES, unsynced: [] };
    if (found === null) this.#changeFolder([[resolve(path), file]]);

    return {
      write: (bytes, position) => {
        const length = real.write(bytes, position);
        file.unsynced.push({ position, bytes: Buffer.from(bytes.subarray(0, length)) });
        return length;
      },
      truncate: (size) => {
        real.truncate(size);
        file.unsynced.push({ position: size, bytes: null });
      },
      sync: async () => {
        await this.#delaySync(real.sync());
        persist(file, file.unsynced.splice(0));
      },
      syncBlocking: () => {
        real.syncBlocking();
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, this.syncDelay);
        persist(file, file.unsynced.splice(0));
      },
      close: () => real.close(),
    };
  }

  // `rename` and `remove` use synchronous calls, because an operation in Node's thread pool could
  // complete after `losePower` has rolled back the files.
  async rename(from: string, to: string): Promise<void> {
    const file = this.#track(from);
    this.#track(to);
    renameSync(from, to);
    this.#changeFolder([
      [resolve(from), null],
      [resolve(to), file],
    ]);
  }

  async remove(path: string): Promise<void> {
    this.#track(path);
    unlinkSync(path);
    this.#changeFolder([[resolve(path), null]]);
  }

  async syncFolder(folder: string): Promise<void> {
    const unsynced = this.#unsynced.get(resolve(folder)) ?? [];
    const covered = new Set(unsynced);
    await this.#delaySync(nodeDisk.syncFolder(folder));
    while (covered.has(unsynced[0]!)) this.#persist(unsynced.splice(0, 1));
  }

  /**
   * Rolls back the unsynced changes of each folder and file. Usually all are lost; sometimes the
   * earliest survive. The first lost write may be torn, leaving a prefix of its bytes. The process
   * must exit immediately afterwards.
   */
  losePower(random: Pick<Random, "below">): void {
    const drawSurvivors = (count: number): number =>
      random.below(3) > 0 ? 0 : random.below(count + 1);
    for (const changes of this.#unsynced.values())
      this.#persist(changes.slice(0, drawSurvivors(changes.length)));

    for (const [path, file] of this.#durable) {
      rmSync(path, { force: true });
      if (file === null) continue;
      const count = drawSurvivors(file.unsynced.length);
      const { position = 0, bytes = null } = file.unsynced[count] ?? {};
      persist(file, file.unsynced.slice(0, count));
      if (bytes !== null && random.below(2) === 0)
        persist(file, [{ position, bytes: bytes.subarray(0, random.below(bytes.length)) }]);
      writeFileSync(path, file.durable, { mode: 0o600 });
    }
  }

  async #delaySync(sync: Promise<void>): Promise<void> {
    await sync;
    if (this.syncDelay > 0) await delay(this.syncDelay);
  }

  #track(relative: string): File | null {
    const path = resolve(relative);
    if (!this.#current.has(path)) {
      const file = existsSync(path) ? { durable: readFileSync(path), unsynced: [] } : null;
      this.#current.set(path, file);
      this.#durable.set(path, file);
    }
    return this.#current.get(path) ?? null;
  }

  #changeFolder(change: FolderChange): void {
    for (const [path, file] of change) this.#current.set(path, file);
    this.#unsynced.getOrInsertComputed(dirname(change.at(-1)![0]), () => []).push(change);
  }

  #persist(changes: readonly FolderChange[]): void {
    for (const [path, file] of changes.flat()) this.#durable.set(path, file);
  }
}

const persist = (file: File, changes: readonly Change[]): void => {
  for (const { position, bytes } of changes) {
    const { length } = file.durable;
    const size = bytes === null ? position : Math.max(length, position + bytes.length);
    if (size !== length) file.durable = Buffer.concat([file.durable], size);
    bytes?.copy(file.durable, position);
  }
};
