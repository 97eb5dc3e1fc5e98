/**
 * The file of a node's trace. Each line is handed to the system at once, so that it survives the
 * process. It is not fsynced, and bypasses the node's `Disk`.
 */
import { closeSync, fstatSync, ftruncateSync, openSync, readSync, writeFileSync } from "node:fs";
import { messageOf, NodeError } from "./node-error.ts";

const NEWLINE = 10;
const BLOCK = 2 ** 12;

export class TraceFile {
  readonly #path: string;
  readonly #file: number;

  /**
   * Continues the file after its last whole line. No output of a line that is cut off took effect.
   * @throws NodeError if it cannot be written, or is not this cluster's trace
   */
  constructor(path: string, cluster: string) {
    this.#path = path;
    this.#file = this.#attempt(() => openSync(path, "a+"));
    try {
      const { size } = fstatSync(this.#file);
      const end = this.#endOfLines(size);
      if (end > 0 && !this.#read(0, end).includes(`"cluster":${JSON.stringify(cluster)}`))
        throw new NodeError(`${path} is not a trace of this cluster: move it, or name another`);
      if (end < size) this.#attempt(() => ftruncateSync(this.#file, end));
    } catch (error) {
      this.close();
      throw error;
    }
  }

  readonly write = (line: string): void => this.#attempt(() => writeFileSync(this.#file, line));

  close(): void {
    closeSync(this.#file);
  }

  #endOfLines(size: number): number {
    for (let end = size; end > 0; end -= BLOCK) {
      const start = Math.max(0, end - BLOCK);
      const at = this.#read(start, end).lastIndexOf(NEWLINE);
      if (at !== -1) return start + at + 1;
    }
    return 0;
  }

  /** Reads at most one block. */
  #read(start: number, end: number): Buffer {
    const block = Buffer.alloc(Math.min(BLOCK, end - start));
    this.#attempt(() => readSync(this.#file, block, 0, block.length, start));
    return block;
  }

  #attempt<Result>(work: () => Result): Result {
    try {
      return work();
    } catch (cause) {
      throw new NodeError(`cannot write the trace ${this.#path}: ${messageOf(cause)}`, { cause });
    }
  }
}
