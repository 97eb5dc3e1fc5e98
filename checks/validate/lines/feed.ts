/**
 * Reads log sources (files or streams) into one queue of lines for each node. It reads only a
 * little ahead of the search, so that logs of any length fit in memory.
 *
 * A source may hold the lines of several nodes, and a node's log may continue in a later source, as
 * after log rotation. To keep a node's lines in order, one source at a time is the node's owner.
 * Another source that reaches a line of that node pauses until the owner has ended.
 */
import { UsageError } from "../../base/errors.ts";
import { host } from "../../base/host/host.ts";
import type { Node } from "../../model/instance.ts";
import type { LogSource, ParsedLine } from "../../results/log.ts";
import { withLineLocation, LineDispatcher, type LineOrigin, type ReadLine } from "./dispatcher.ts";
import { type Line, NodeLines } from "./line.ts";
import type { LogSetup } from "./setup.ts";
import { type LineTally, UnassignedLines } from "./unassigned-lines.ts";
import { resemblesStep, attributeLine } from "./writers.ts";

/**
 * How many lines of each source are read ahead of the search. A shorter log is read completely
 * before the search starts.
 */
const READ_AHEAD_LINES = 2_000;

/**
 * How long an out-of-order line of a growing log is held back, waiting for the lines that precede
 * it.
 */
const REORDER_TIMEOUT_SECONDS = 5;

type Batch = readonly ParsedLine[];

interface Reader extends LineOrigin {
  readonly batches: AsyncIterator<Batch> | Iterator<Batch>;
  isDone: boolean;
  /** Whether the source had no new line when it was last polled in the current `read`. */
  isIdle: boolean;
  /**
   * Lines that were read from this file or stream, but must wait; null if there are none. After log
   * rotation, for example, a node's lines in the second file wait until the first file has been
   * read.
   */
  held: Batch | null;
  readonly faults: ParsedLine[];
  count: number;
}

export const iteratorOf = ({ batches }: LogSource): Reader["batches"] =>
  Symbol.asyncIterator in batches ? batches[Symbol.asyncIterator]() : batches[Symbol.iterator]();

export class Feed {
  readonly logs: readonly NodeLines[];
  /** The number of lines that were skipped as unrelated output, such as that of other loggers. */
  skipped = 0;
  /** The skipped lines that mention an event of the model, and so may be malformed steps. */
  doubtful: LineTally | null = null;
  #hasMergedSource = false;
  readonly #unassigned: UnassignedLines;
  readonly #setup: LogSetup;
  readonly #sources: readonly LogSource[];
  readonly #isFollowing: boolean;
  readonly #readers: Reader[] = [];
  readonly #dispatcher: LineDispatcher;
  /**
   * For each node, the source of its latest line. The last entry is for lines that name no node.
   */
  readonly #owners: (Reader | undefined)[] = [];

  /**
   * @param sources the logs to read. The caller may append more sources later.
   * @param isFollowing whether the sources are still growing, as with `tail -f`.
   */
  constructor(setup: LogSetup, sources: readonly LogSource[], isFollowing: boolean) {
    if (setup.mapping.ordered === true && !setup.isStamped && sources.length > 1)
      throw new UsageError(`the mapping is ordered: expected one log, actual ${sources.length}`);

    this.#setup = setup;
    this.#sources = sources;
    this.#unassigned = new UnassignedLines(setup);
    this.#isFollowing = isFollowing;
    this.logs = setup.instance.nodes.map((node) => new NodeLines(node));
    this.#dispatcher = new LineDispatcher(setup, this.logs, () => sources.length === 1);
  }

  /** The skipped lines that look like those to which the mapping has given a node. */
  get unassigned(): LineTally | null {
    return this.#unassigned.tally;
  }

  /** Whether the order of the lines says something about different nodes, since they share a source. */
  get isMerged(): boolean {
    return this.#sources.length === 1 || this.#hasMergedSource;
  }

  /** A number that grows from line to line, and from each source to the next. */
  positionOf({ file, number }: Line): number {
    return this.#sources.findIndex(({ name }) => name === file) * 2 ** 40 + number;
  }

  /** Whether all sources have ended. */
  get isDone(): boolean {
    const readers = this.#readers;
    return readers.length === this.#sources.length && readers.every(({ isDone }) => isDone);
  }

  /**
   * Reads ahead in all sources, and reads at least one more batch for each node in `needed`.
   * @param cursorOf returns how many of a node's lines the search has explained.
   * @returns whether any source had new lines, or has just ended.
   * @throws UsageError with file name and line number, for a malformed line.
   */
  async read(cursorOf: (node: number) => number, needed: readonly number[]): Promise<boolean> {
    for (const source of this.#sources.slice(this.#readers.length)) {
      const { name } = source;
      const batches = iteratorOf(source);
      this.#readers.push({
        name,
        batches,
        isDone: false,
        isIdle: false,
        held: null,
        faults: [],
        count: 0,
      });
    }

    let hasNews = false;
    const owners = needed.map((node) => this.#owners[node]);
    // The search is waiting for the next lines of the nodes in `needed`. Normally only their
    // current sources must be read. But if such a source is unknown, has ended or is paused, the
    // next line may be in any source, so all are read.
    const needsAll = owners.some(
      (owner) => owner === undefined || owner.isDone || owner.held !== null,
    );
    for (const reader of this.#readers) {
      reader.isIdle = false;
      let isNeeded = needsAll || owners.includes(reader);
      // Stop when enough lines are buffered, or when this call has read enough lines. The second
      // limit is for unrelated output, which is never buffered: a long stretch of such output would
      // otherwise keep this loop from returning.
      const isShort = (read: number) =>
        read < READ_AHEAD_LINES &&
        (isNeeded || this.#bufferedLines(reader, cursorOf) < READ_AHEAD_LINES);
      for (let read = 0; !reader.isDone && (isShort(read) || this.#lacksFirstLine(reader));) {
        const count = await this.#readBatch(reader);
        hasNews ||= count > 0 || reader.isDone;
        if (count === 0) break;
        read += count;
        isNeeded = false;
      }
    }

    if (this.isDone) this.#flush();
    return hasNews;
  }

  /** Marks the logs to which no line will be added. */
  markEnds(): void {
    const { isDone } = this;
    // The end of a node's source need not be the end of its log. The log may continue in a source
    // that is waiting for an earlier source to end, or has not yet shown which nodes it logs.
    const mayContinue =
      this.#isFollowing ||
      this.#readers.some(
        (reader) => reader.held !== null || !(reader.isDone || this.#owners.includes(reader)),
      );
    this.logs.forEach((log, node) => {
      log.isEnded = isDone || (this.#owners[node]?.isDone === true && !mayContinue);
      if (log.isEnded) this.#dispatcher.sorters[node]!.flush();
    });
  }

  async close(): Promise<void> {
    for (const { batches } of this.#readers) await batches.return?.();
  }

  /** Counts the lines that the search has yet to explain, for the nodes that a source supplies. */
  #bufferedLines(reader: Reader, cursorOf: (node: number) => number): number {
    let count = 0;
    for (const [node, log] of this.logs.entries()) {
      const owner = this.#owners[node] ?? this.#owners[this.logs.length];
      if (owner === reader) count += log.length - cursorOf(node);
    }
    return count;
  }

  /** Processes a source's next batch. Returns the number of lines that were added or skipped. */
  async #readBatch(reader: Reader): Promise<number> {
    let batch = reader.held;
    if (batch === null) {
      const next = await reader.batches.next();
      reader.isDone = next.done === true;
      batch = next.done === true ? [] : next.value;
      reader.isIdle = batch.length === 0;
      if (reader.isDone) this.#addLastFaults(reader);
    }

    const now = host.now();
    const count = batch.findIndex((line) => !this.#tryAdd(reader, line, now));
    reader.held = count === -1 ? null : batch.slice(count);

    const isOverdue = (read: ReadLine) =>
      reader.count - (read.origin === reader ? read.count : 0) > this.#setup.bounds.window ||
      (reader.isIdle && now - read.time > REORDER_TIMEOUT_SECONDS);
    this.#dispatcher.sorters.forEach((sorter, at) => {
      if (this.#owners[at] === reader)
        sorter.releaseOverdue(isOverdue, reader.isIdle && !reader.isDone);
    });
    return count === -1 ? batch.length : count;
  }

  /**
   * Whether this file or stream must be read further before some node can start. The search needs
   * each node's first log line, but all of a node's lines so far may still be in the buffer that
   * reorders them.
   */
  #lacksFirstLine(reader: Reader): boolean {
    return this.#dispatcher.sorters.some(
      (sorter, at) =>
        sorter.isHolding &&
        this.#owners[at] === reader &&
        (this.logs[at] ? [this.logs[at]] : this.logs).every(({ length }) => length === 0),
    );
  }

  /** Releases the lines that are held back for sorting: those of one source, or by default all. */
  #flush(reader?: Reader): void {
    for (const [at, sorter] of this.#dispatcher.sorters.entries())
      if (reader === undefined || this.#owners[at] === reader) sorter.flush();
  }

  /**
   * Adds the crashes and restarts that follow a source's last line. A restart matters even if the
   * node logs nothing afterwards, since it may send messages.
   */
  #addLastFaults(reader: Reader): void {
    if (reader.faults.length === 0) return;
    this.#flush(reader);
    for (const { node } of this.logs)
      if (this.#owners[node.index] === reader) this.#dispatcher.addFaults(node, reader);
  }

  /**
   * Passes a line on to its node's log, or skips it as unrelated output. Returns false if the line
   * must wait, because the node's earlier lines come from another file that has not been read to
   * its end, as after log rotation.
   */
  #tryAdd(reader: Reader, line: ParsedLine, now: number): boolean {
    if (line.fault !== undefined) {
      this.#flush(reader);
      reader.faults.push(line);
      return true;
    }

    return withLineLocation(reader.name, line.number, () => {
      const written = attributeLine(this.#setup, line);
      const onlyNode = this.logs.length === 1 ? this.logs[0]!.node : null;
      const node = written === null || written.node === "*" ? onlyNode : written.node;
      if (written !== null && !this.#tryClaim(reader, node)) return false;

      reader.count++;
      if (written === null) this.#skip(reader, line);
      else {
        this.#unassigned.seeAssigned(written.line.value);
        const stamped = line.stamp ? { ...written.line, stamp: line.stamp } : written.line;
        this.#dispatcher.add(node, reader, stamped, now);
      }
      return true;
    });
  }

  #skip({ name }: Reader, line: ParsedLine): void {
    this.skipped++;
    this.#unassigned.seeSkipped(name, line);
    if (resemblesStep(this.#setup, line))
      (this.doubtful ??= { first: `${name}:${line.number}`, count: 0 }).count++;
  }

  /**
   * A node's log may span several files, which must be read one after another. Switches the node to
   * the file of `reader`. Returns false, and changes nothing, if the node's previous file has not
   * ended yet.
   */
  #tryClaim(reader: Reader, node: Node | null): boolean {
    const at = node?.index ?? this.logs.length;
    const owner = this.#owners[at] ?? reader;
    if (owner !== reader) {
      if (this.#readers.indexOf(owner) > this.#readers.indexOf(reader))
        throw new UsageError(
          `${node?.id ?? "the log"} also has lines in ${owner.name}: join the two files`,
        );
      // The node's log moves from the file of `owner` to the file of `reader`, as after log
      // rotation. A file that is followed as with `tail -f` never ends. So treat the old file as
      // ended if it has had no new line while the new file was waiting.
      const isAbandoned = this.#isFollowing && owner.isIdle && reader.held !== null;
      if (!owner.isDone && !isAbandoned) return false;
    }
    if (this.#owners[at] !== reader) this.#hasMergedSource ||= this.#owners.includes(reader);
    this.#owners[at] = reader;
    return true;
  }
}
