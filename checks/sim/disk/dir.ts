/** `opendir`, and the `Dir` that it returns. */
import { withCode } from "@jsonjoy.com/fs-node-utils/lib/argErrors.js";
import { type Options, optionsOf, pathOf } from "./arguments.ts";
import { call, type Steps } from "./call.ts";
import type { Directory } from "./directory.ts";
import { descend, entriesOf, shownEntries } from "./name-operations.ts";
import type { Done, Runner } from "./runner.ts";
import type { Dirent } from "./stats.ts";

export function* opendir(runner: Runner, file: unknown, given?: unknown): Steps<Dir> {
  const [path, options] = [pathOf(file), optionsOf(given)];
  const perform = (): Directory => runner.system.directoryAt(path);
  const directory = yield* call({ name: "opendir", target: path, effect: "reads", perform });
  return new Dir(runner, directory, path, options);
}

/** The first read lists all entries; POSIX leaves open whether later changes are seen. */
export class Dir {
  readonly path: string;
  readonly #runner: Runner;
  readonly #directory: Directory;
  readonly #options: Options;
  #entries: Dirent[] | null = null;
  #isClosed = false;

  constructor(runner: Runner, directory: Directory, path: string, options: Options) {
    this.path = path;
    this.#runner = runner;
    this.#directory = directory;
    this.#options = options;
  }

  read(done?: Done): Promise<Dirent | null> | void {
    return done ? this.#runner.start(this.#read(), done) : this.#runner.promise(this.#read());
  }

  readSync(): Dirent | null {
    return this.#runner.sync(this.#read());
  }

  close(done?: Done): Promise<void> | void {
    return done ? this.#runner.start(this.#close(), done) : this.#runner.promise(this.#close());
  }

  closeSync(): void {
    this.#runner.sync(this.#close());
  }

  async *entries(): AsyncGenerator<Dirent> {
    try {
      for (let entry = await this.read(); entry; entry = await this.read()) yield entry;
    } finally {
      await this.close();
    }
  }

  [Symbol.asyncIterator](): AsyncGenerator<Dirent> {
    return this.entries();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (!this.#isClosed) await this.close();
  }

  [Symbol.dispose](): void {
    this.#isClosed = true;
  }

  *#read(): Steps<Dirent | null> {
    this.#assertOpen();
    if (this.#entries === null) {
      const { encoding, recursive } = this.#options;
      const perform = (): Dirent[] => entriesOf(this.#directory, this.path, encoding);
      const listing = { name: "readdir", target: this.path, perform, shows: shownEntries };
      const entries = yield* call({ ...listing, effect: "reads" });
      if (recursive) yield* descend(this.#runner.system, entries, encoding);
      this.#entries ??= entries;
    }
    return this.#entries.shift() ?? null;
  }

  *#close(): Steps {
    this.#assertOpen();
    this.#isClosed = true;
    yield* call({ name: "closedir", target: this.path, effect: "closes", perform: () => {} });
  }

  #assertOpen(): void {
    if (this.#isClosed) throw withCode(new Error("Directory handle was closed"), "ERR_DIR_CLOSED");
  }
}
