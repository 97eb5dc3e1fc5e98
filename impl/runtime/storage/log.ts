/** A segmented, durable log with group commit. `recovery.ts` describes its files. */
import { join } from "node:path";
import type { Codec } from "../../core.ts";
import { slicesOf } from "../frames.ts";
import type { Logger } from "../logger.ts";
import { messageOf, NodeError } from "../node-error.ts";
import type { LogStatus, NodeOptions } from "../running-node.ts";
import type { Disk } from "./disk.ts";
import { LogFile } from "./log-file.ts";
import { nameOf, recover, type Recovered, removeObsolete } from "./recovery.ts";
import { replaceFile } from "./replace-file.ts";

export interface LogOptions<Record> extends Pick<NodeOptions, "sync" | "segmentBytes"> {
  readonly disk: Disk;
  readonly folder: string;
  readonly codec: Codec<Record>;
  readonly logger: Logger;
  /** Called after each group of appends, whether or not it has made the log idle. */
  readonly onProgress?: () => void;
  /** Called at most once. From then on nothing is written, retried or reported as synced. */
  readonly onFailure: (error: Error) => void;
}

type Task<Record> =
  | { readonly records: readonly Record[]; readonly synced: () => void }
  | { readonly checkpoint: readonly Record[] };

/** A sync may block after this many in a row that each took less than `SLOW_SYNC_MS`. */
const FAST_SYNCS = 8;
const SLOW_SYNC_MS = 25;

/** More than this is never synced while blocking, nor left unsynced in a base file. */
const LARGE_BYTES = 4 * 2 ** 20;

/** How soon an empty frame marks the last records as synced, if no other frame does. */
const MARK_DELAY_MS = 100;

const nextTurn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

export class Log<Record> {
  readonly #options: LogOptions<Record>;
  readonly #queue: Task<Record>[] = [];
  readonly #counts = { records: 0, syncs: 0, syncMs: 0, compactions: 0 };
  #segment: LogFile;
  /** The next segment, once its name is durable; null if that failed. */
  #spare: Promise<LogFile | null>;
  /** The sizes of the sealed segments, by number. */
  readonly #sealed: Map<number, number>;
  #baseBytes: number;
  /** The checkpoint that waits for its base file. A later one supersedes it. */
  #base: { readonly number: number; readonly records: readonly Record[] } | null = null;
  #writing: Promise<void> | undefined;
  #compacting: Promise<void> | undefined;
  #isWriting = false;
  #isCompacting = false;
  #isMarked: boolean;
  #markTimer: ReturnType<typeof setTimeout> | undefined;
  #fastSyncs = 0;
  #isClosing = false;
  #hasFailed = false;

  /** @throws NodeError if the log is damaged */
  static async open<Record>(
    options: LogOptions<Record>,
  ): Promise<{ log: Log<Record>; records: Record[] }> {
    const { disk, folder, codec, logger } = options;
    const records: Record[] = [];
    const recovered = await recover(disk, folder, (json) => records.push(codec.decode(json)));
    if (recovered.torn !== null) {
      const { file, offset, bytes } = recovered.torn;
      const message = `cut off a torn tail of ${bytes} bytes at offset ${offset} of ${file}`;
      logger.warn({ event: "torn-tail", ...recovered.torn }, message);
    }
    return { log: new Log(options, recovered), records };
  }

  private constructor(options: LogOptions<Record>, { baseBytes, first, sizes }: Recovered) {
    this.#options = options;
    this.#baseBytes = baseBytes;
    this.#sealed = new Map(sizes.slice(0, -1).map((size, at) => [first + at, size]));
    this.#segment = this.#openSegment(first + sizes.length - 1, sizes.at(-1));
    this.#spare = this.#prepareSpare();
    this.#isMarked = this.#segment.size === 0;
    this.#markSoon();
  }

  /** Whether appends are waiting for the disk. */
  get isBusy(): boolean {
    return this.#isWriting;
  }

  /** Calls `synced` once these records and all earlier ones are durable, perhaps at once. */
  append(records: readonly Record[], synced: () => void): void {
    this.#enqueue({ records, synced });
  }

  /** Replaces all records so far with these, atomically and in the background. */
  compact(checkpoint: readonly Record[]): void {
    this.#enqueue({ checkpoint });
  }

  status(): LogStatus {
    const sizes = [...this.#sealed.values(), this.#segment.size];
    const bytes = sizes.reduce((sum, size) => sum + size, this.#baseBytes);
    return { segments: sizes.length, bytes, ...this.#counts, isBlocking: this.#mayBlock() };
  }

  /** Finishes the appends, and abandons a compaction. */
  async close(): Promise<void> {
    this.#isClosing = true;
    await this.#writing;
    await this.#compacting;
    clearTimeout(this.#markTimer);
    const spare = await this.#spare;
    await this.#attempt(async () => {
      this.#mark();
      if (!this.#hasFailed && this.#segment.unsyncedBytes > 0) await this.#segment.sync();
    });
    for (const file of [this.#segment, spare]) await this.#attempt(() => file?.close());
  }

  #enqueue(task: Task<Record>): void {
    this.#queue.push(task);
    if (!this.#isWriting) this.#writing = this.#writeQueue();
  }

  /** Small appends with a blocking sync reach no `await`, so that they cost no turn. */
  async #writeQueue(): Promise<void> {
    this.#isWriting = true;
    try {
      while (this.#queue.length > 0 && !this.#hasFailed) {
        const { records, callbacks, checkpoint } = this.#takeBatch();
        const segment = this.#segment;
        let slices = 0;
        for (const slice of slicesOf(records, this.#jsonOf)) {
          if (slices++ > 0) await nextTurn();
          if (this.#hasFailed) return;
          segment.write(slice);
        }
        const isFull = segment.size >= (this.#options.segmentBytes ?? 2 ** 24);
        const next = isFull || checkpoint !== null ? await this.#spare : null;
        if (this.#hasFailed) return;
        if (next !== null) segment.seal();
        else if (slices > 0) segment.preallocate();
        if (next !== null || slices > 0) {
          const start = performance.now();
          if (this.#mayBlock()) segment.syncBlocking();
          else await segment.sync();
          this.#countSync(records.length, performance.now() - start);
        }
        if (this.#hasFailed) return;
        if (next !== null) this.#roll(next, checkpoint);
        for (const synced of callbacks) synced();
        this.#options.onProgress?.();
      }
    } catch (error) {
      this.#fail(error);
    } finally {
      this.#isWriting = false;
    }
  }

  /** Takes the appends up to the first checkpoint, with which their segment must end. */
  #takeBatch() {
    const [records, callbacks]: [Record[], (() => void)[]] = [[], []];
    const length = this.#queue.findIndex((task) => "checkpoint" in task) + 1 || this.#queue.length;
    for (const task of this.#queue.splice(0, length)) {
      if ("checkpoint" in task) return { records, callbacks, checkpoint: task.checkpoint };
      for (const record of task.records) records.push(record);
      callbacks.push(task.synced);
    }
    return { records, callbacks, checkpoint: null };
  }

  readonly #jsonOf = (record: Record): string =>
    JSON.stringify(this.#options.codec.encode(record) ?? null);

  #mayBlock(): boolean {
    const { sync = "adaptive" } = this.#options;
    if (sync !== "adaptive") return sync === "blocking";
    return this.#fastSyncs >= FAST_SYNCS && this.#segment.unsyncedBytes < LARGE_BYTES;
  }

  #countSync(records: number, milliseconds: number): void {
    this.#counts.records += records;
    this.#counts.syncs++;
    this.#counts.syncMs += milliseconds;
    this.#fastSyncs = milliseconds < SLOW_SYNC_MS ? this.#fastSyncs + 1 : 0;
    this.#isMarked = false;
    this.#markSoon();
  }

  #markSoon(): void {
    if (this.#isMarked) return;
    this.#markTimer ??= setTimeout(() => {
      this.#markTimer = undefined;
      void this.#attempt(() => this.#mark());
    }, MARK_DELAY_MS);
  }

  /** Without a later mark, damage to the last records would be taken for a torn tail. */
  #mark(): void {
    if (this.#isMarked || this.#isWriting || this.#hasFailed) return;
    this.#isMarked = true;
    this.#segment.write("[]");
  }

  #openSegment(number: number, size?: number): LogFile {
    const { disk, folder } = this.#options;
    return new LogFile(disk.open(join(folder, nameOf("segment", number))), number, size);
  }

  async #prepareSpare(): Promise<LogFile | null> {
    let spare: LogFile | null = null;
    await this.#attempt(() => {
      spare = this.#openSegment(this.#segment.number + 1);
      return this.#options.disk.syncFolder(this.#options.folder);
    });
    return spare;
  }

  #roll(next: LogFile, checkpoint: readonly Record[] | null): void {
    const sealed = this.#segment;
    this.#sealed.set(sealed.number, sealed.size);
    this.#segment = next;
    this.#spare = this.#prepareSpare();
    sealed.close();
    if (checkpoint === null) return;
    this.#base = { number: next.number, records: checkpoint };
    if (!this.#isCompacting) this.#compacting = this.#attempt(() => this.#writeBases());
  }

  async #writeBases(): Promise<void> {
    this.#isCompacting = true;
    const { disk, folder } = this.#options;
    for (let base; (base = this.#base) !== null;) {
      const { number, records } = base;
      this.#base = null;
      const size = await this.#writeBase(number, records);
      if (size === null) break;
      await removeObsolete(disk, folder, number);
      for (const sealed of this.#sealed.keys()) if (sealed < number) this.#sealed.delete(sealed);
      this.#baseBytes = size;
      this.#counts.compactions++;
    }
    this.#isCompacting = false;
  }

  /** Returns the file's size; null if it was abandoned. */
  async #writeBase(number: number, records: readonly Record[]): Promise<number | null> {
    const { disk, folder } = this.#options;
    let size: number | null = null;
    await nextTurn();
    await replaceFile(disk, join(folder, nameOf("base", number)), async (file) => {
      const base = new LogFile(file, number);
      for (const slice of slicesOf(records, this.#jsonOf)) {
        if (this.#isClosing || this.#hasFailed) return false;
        base.write(slice);
        // One large fsync at the end would delay those of the appends.
        await (base.unsyncedBytes < LARGE_BYTES ? nextTurn() : base.sync());
      }
      base.seal();
      size = base.size;
      return true;
    });
    return size;
  }

  async #attempt(work: () => void | Promise<void>): Promise<void> {
    try {
      await work();
    } catch (error) {
      this.#fail(error);
    }
  }

  #fail(cause: unknown): void {
    if (this.#hasFailed) return;
    this.#hasFailed = true;
    const { folder, onFailure } = this.#options;
    onFailure(new NodeError(`cannot write the log in ${folder}: ${messageOf(cause)}`, { cause }));
  }
}
