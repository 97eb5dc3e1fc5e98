/** Saves each node's standard error to a file, and keeps its end in memory for reports. */
import { join } from "node:path";
import { Deadline } from "../../base/deadline.ts";
import { truncated } from "../../base/text.ts";
import type { StderrTail } from "../../results/test-report.ts";
import { CappedFile } from "./capped-file.ts";
import { LOG_FLOOD, MAX_LOG } from "./limits.ts";
import { Lines } from "./lines.ts";

/** How many bytes from the end of a node's standard error are kept in memory for reports. */
const TAIL = 32_768;
const NEWLINE = Buffer.from("\n");

export interface StderrLogOptions {
  /** Where the run's files go. It must exist. */
  readonly folder: string;
  /** Gets each line of a node's standard error. */
  readonly onLog?: ((node: string, line: string) => void) | undefined;
  /** The size limit of each node's log file, in bytes. Default: `MAX_LOG`. */
  readonly maxLog?: number | undefined;
}

/** The standard error of one node, through all its restarts. */
export class StderrLog {
  /** The number of bytes that the node has written to its standard error. */
  size = 0;
  readonly node: string;
  readonly #name: string;
  readonly #file: CappedFile;
  readonly #lines: Lines | undefined;
  readonly #clock = new Deadline();
  #tail: Buffer = Buffer.alloc(0);

  constructor(node: string, { folder, onLog, maxLog = MAX_LOG }: StderrLogOptions) {
    this.node = node;
    this.#name = `node-logs/${node}.log`;
    this.#file = new CappedFile(join(folder, this.#name), maxLog);
    this.#lines = onLog && new Lines(TAIL, (line) => onLog(node, line.trimEnd()));
  }

  get isFlooded(): boolean {
    const seconds = this.#clock.elapsedSeconds;
    return this.size > LOG_FLOOD.burst + LOG_FLOOD.perSecond * seconds;
  }

  /** Whether the file has all that the node has printed. */
  get isComplete(): boolean {
    return this.#file.truncationReason === null;
  }

  get warnings(): readonly string[] {
    const reason = this.#file.truncationReason;
    return reason === null ? [] : [`${this.#name} ${reason}: it lacks a part before its end`];
  }

  get excerpt(): StderrTail {
    const text = this.#tail.toString();
    const isCut = this.size > TAIL;
    const start = isCut ? text.trimEnd().indexOf("\n") + 1 : 0;
    return { node: this.node, file: this.#name, text: text.slice(start), isCut };
  }

  get lastLines(): readonly string[] {
    const lines = this.excerpt.text.split(/\r?\n/).filter((line) => line.trim() !== "");
    return lines.slice(-15).map((line) => truncated(line, 300));
  }

  write(chunk: Buffer): void {
    this.size += chunk.length;
    this.#tail = Buffer.concat([this.#tail, chunk.subarray(-TAIL)]).subarray(-TAIL);
    this.#file.write(chunk);
    if (this.#file.truncationReason === null) this.#lines?.push(chunk);
  }

  /**
   * Appends a newline if the log ends in mid-line, so that a restarted node begins on a fresh line.
   */
  endLine(): void {
    if (this.size > 0 && this.#tail.at(-1) !== NEWLINE[0]) this.write(NEWLINE);
  }

  close(): void {
    this.#lines?.flush();
    const reason = this.#file.truncationReason;
    this.#file.close(
      reason === null ? "" : `\n[This log ${reason}. Its end:]\n${this.excerpt.text}`,
    );
  }
}
