/** A file that is written synchronously, so that nothing queues in memory, up to a size. */
import { closeSync, openSync, writeFileSync } from "node:fs";
import { megabytes } from "./limits.ts";

export class CappedFile {
  /** Why the file lacks something, such as `reached its limit of 32 MB`; null if it is complete. */
  whyCut: string | null = null;
  readonly #descriptor: number;
  readonly #limit: number;
  #size = 0;

  constructor(path: string, limit: number) {
    this.#descriptor = openSync(path, "w");
    this.#limit = limit;
  }

  write(bytes: Buffer): void {
    if (this.whyCut !== null) return;
    this.#size += bytes.length;
    if (this.#size > this.#limit) this.whyCut = `reached its limit of ${megabytes(this.#limit)}`;
    else this.#append(bytes);
  }

  /** @param ending is written even beyond the limit. */
  close(ending = ""): void {
    this.#append(ending);
    closeSync(this.#descriptor);
  }

  /** A full disk costs evidence, but not the verdict. */
  #append(data: Buffer | string): void {
    try {
      writeFileSync(this.#descriptor, data);
    } catch (error) {
      this.whyCut = `could not be written (${(error as NodeJS.ErrnoException).code})`;
    }
  }
}
