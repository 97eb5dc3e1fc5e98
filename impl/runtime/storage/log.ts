/** A segmented, durable log with group commit. `recovery.ts` describes its files. */
import { join } from "node:path";
import type { Codec } from "../../core.ts";
import { slicesOf } from "../frames.ts";
import type { Logger } from "../logger.ts";
import { messageOf, NodeError } from "../node-error.ts";
import type { LogStatus, NodeOptions } from "../running-node.ts";
import { FILE_BYTES_MAX, LogFile, type LogFolder, seedOf } from "./log-file.ts";
import { PROGRESS, type Progress, writeProgress } from "./progress.ts";
import { nameOf, recover, type Recovered, removeObsolete } from "./recovery.ts";
import { replaceFile } from "./replace-file.ts";

export interface LogOptions<Record> extends LogFolder, Pick<NodeOptions, "sync" | "segmentBytes"> {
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

/** The delay between an fsync and recording its offset in the file `progress`. */
const PROGRESS_DELAY_MS = 100;

/** Leaves room in a file for the append that fills it. */
const SEGMENT_BYTES = { default: 2 ** 24, max: 2 ** 30 };

const nextTurn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

export class Log<Record> {
  readonly #options: LogOptions<Record>;
  readonly #queue: Task<Record>[] = [];
  readonly #counts = { records: 0, syncs: 0, syncMs: 0, compactions: 0 };
  readonly #incarnation: number;
  readonly #progress: LogFile;
  #segment: LogFile;
  #number: number;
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
  #progressTimer: ReturnType<typeof setTimeout> | undefined;
  #fastSyncs = 0;
  #isClosing = false;
  #hasFailed = false;

  /**
   * Counts a start of the node.
   * @throws NodeError if the log is damaged
   */
  static async open<Record>(
    options: LogOptions<Record>,
  ): Promise<{ log: Log<Record>; records: Record[]; incarnation: number }> {
    const { codec, logger } = options;
    const records: Record[] = [];
    const recovered = await recover(options, (json) => records.push(codec.decode(json)));
    if (recovered.torn !== null) {
      const { file, offset, bytes } = recovered.torn;
      const message = `cut off a torn tail of ${bytes} bytes at offset ${offset} of ${file}`;
      logger.warn({ event: "torn-tail", ...recovered.torn }, message);
    }
    const log = new Log(options, recovered, await writeProgress(options, recovered.progress));
    return { log, records, incarnation: log.#incarnation };
  }

  private constructor(options: LogOptions<Record>, recovered: Recovered, progressBytes: number) {
    const { baseBytes, first, sizes, progress } = recovered;
    this.#options = options;
    this.#baseBytes = baseBytes;
    this.#sealed = new Map(sizes.slice(0, -1).map((size, at) => [first + at, size]));
    this.#incarnation = progress.incarnation;
    this.#number = progress.segment;
    this.#progress = this.#openFile(PROGRESS, progressBytes);
    this.#segment = this.#openFile(nameOf("segment", this.#number), progress.offset);
    this.#spare = this.#prepareSpare();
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
    clearTimeout(this.#progressTimer);
    const spare = await this.#spare;
    await this.#attempt(async () => {
      this.#noteProgress();
      if (!this.#hasFailed) await this.#progress.sync();
    });
    for (const file of [this.#segment, spare, this.#progress])
      await this.#attempt(() => file?.close());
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
        const { segmentBytes = SEGMENT_BYTES.default } = this.#options;
        const isFull = segment.size >= Math.min(segmentBytes, SEGMENT_BYTES.max);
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
    const records: Record[] = [];
    const callbacks: (() => void)[] = [];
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
    this.#progressTimer ??= setTimeout(() => {
      this.#progressTimer = undefined;
      void this.#attempt(() => this.#noteProgress());
    }, PROGRESS_DELAY_MS);
  }

  #noteProgress(): void {
    if (this.#hasFailed) return;
    const segment = this.#number;
    const offset = this.#segment.syncedBytes;
    const progress: Progress = { incarnation: this.#incarnation, segment, offset };
    this.#progress.writeInPlace(JSON.stringify([progress]));
  }

  #openFile(name: string, size?: number): LogFile {
    const { disk, folder } = this.#options;
    return new LogFile(disk.open(join(folder, name)), seedOf(this.#options, name), size);
  }

  async #prepareSpare(): Promise<LogFile | null> {
    let spare: LogFile | null = null;
    await this.#attempt(() => {
      spare = this.#openFile(nameOf("segment", this.#number + 1));
      return this.#options.disk.syncFolder(this.#options.folder);
    });
    return spare;
  }

  #roll(next: LogFile, checkpoint: readonly Record[] | null): void {
    const sealed = this.#segment;
    this.#sealed.set(this.#number++, sealed.size);
    this.#segment = next;
    this.#spare = this.#prepareSpare();
    sealed.close();
    if (checkpoint === null) return;
    this.#base = { number: this.#number, records: checkpoint };
    if (!this.#isCompacting) this.#compacting = this.#attempt(() => this.#writeBases());
  }

  async #writeBases(): Promise<void> {
    this.#isCompacting = true;
    const { disk, folder } = this.#options;
    for (let base; (base = this.#base) !== null;) {
      const { number, records } = base;
      this.#base = null;
      const size = await this.#writeBase(number, records);
      if (size === null) continue;
      await removeObsolete(disk, folder, number);
      for (const sealed of this.#sealed.keys()) if (sealed < number) this.#sealed.delete(sealed);
      this.#baseBytes = size;
      this.#counts.compactions++;
    }
    this.#isCompacting = false;
  }

  /** Returns the file's size; null if it was abandoned. */
  async #writeBase(number: number, records: readonly Record[]): Promise<number | null> {
    const { disk, folder, logger } = this.#options;
    const name = nameOf("base", number);
    let size: number | null = null;
    await nextTurn();
    await replaceFile(disk, join(folder, name), async (file) => {
      const base = new LogFile(file, seedOf(this.#options, name));
      for (const slice of slicesOf(records, this.#jsonOf)) {
        if (this.#isClosing || this.#hasFailed) return false;
        // Stopping would not help, since the node would take the same snapshot after its restart.
        if (base.size + Buffer.byteLength(slice) > FILE_BYTES_MAX - LARGE_BYTES) {
          const message = `the log in ${folder} is not compacted while its snapshot exceeds 2 GiB`;
          logger.error({ event: "snapshot-too-large" }, message);
          return false;
        }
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
