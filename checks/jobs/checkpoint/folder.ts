/**
 * Stores the checkpoints of one check as numbered files in a folder. Checkpoints are incremental:
 * a file holds what the search has added since the previous file, unless it is marked as
 * superseding all earlier files.
 *
 * A crash cannot corrupt the saved work. A file is written as a draft, gets its final name only
 * when it is complete, and is never changed. Each file also holds its predecessor's checksum, so a
 * search resumes from the longest intact chain.
 */
import { existsSync, linkSync, readdirSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { UsageError } from "../../base/errors.ts";
import { counted } from "../../base/text.ts";
import { ensureFolder } from "../../io/files/destination.ts";
import { reachableDigestOf } from "../../io/modules/reachable-digest.ts";
import { readsSoFar } from "../../io/modules/reads.ts";
import { printWarning } from "../../io/process/print-error.ts";
import type {
  Block,
  CheckpointLog,
  Checkpoints,
  CheckpointSummary,
} from "../../results/checkpoints.ts";
import { blocksIn, CHECKPOINT_FORMAT, inspectCheckpoint, writeCheckpoint } from "./file.ts";
import {
  hasSameSources,
  whyNotResumable,
  type SavedCheck,
  nonSourceReads,
  type CurrentCheck,
  describeUnrecordedRead,
} from "./identity.ts";
import { releaseLockFile, tryLockFile } from "./lock-file.ts";

export const EXTENSION = ".checkpoint";

/** The configuration of a checkpoint folder. It is plain data, so that a worker can receive it. */
export interface FolderSettings extends CurrentCheck {
  readonly folder: string;
  readonly interval: number | null;
  readonly assumptions?: readonly string[];
}

interface Header extends SavedCheck {
  readonly summary: CheckpointSummary;
  /** The checksum of the previous checkpoint file; 0 in the first file. */
  readonly previous: number;
  /** Whether this checkpoint holds a whole search from its start, so earlier files are ignored. */
  readonly supersedes?: boolean;
}

interface IntactFile {
  readonly format: number;
  readonly checksum: number;
  readonly header: Header;
}

export class CheckpointFolder implements Checkpoints {
  readonly settings: FolderSettings;
  readonly assumptions: readonly string[];

  constructor(settings: FolderSettings) {
    this.settings = settings;
    this.assumptions = settings.assumptions ?? [];
  }

  open(search: string, subject: object): CheckpointLog {
    return new FileLog(this, search, this.digestOf(subject));
  }

  protected digestOf(subject: object): string | null {
    return reachableDigestOf(subject);
  }

  note(text: string): void {
    printWarning(`${this.settings.folder}: ${text}`);
  }
}

class FileLog implements CheckpointLog {
  readonly interval: number | null;
  readonly #owner: CheckpointFolder;
  readonly #search: string;
  /** The digest of all model code and data that the search can reach; null if it is unknown. */
  readonly #subjectDigest: string | null;
  readonly #lockFile: string;
  readonly #intact: IntactFile[] = [];
  /**
   * The checkpoint files from the first damaged or missing file on. They are deleted only when a
   * new checkpoint is ready to replace them.
   */
  #unusable: readonly string[] = [];

  constructor(owner: CheckpointFolder, search: string, subject: string | null) {
    const { folder, interval } = owner.settings;
    this.interval = interval;
    this.#owner = owner;
    this.#search = search;
    this.#subjectDigest = subject;
    this.#lockFile = join(folder, `${search}.lock`);

    try {
      ensureFolder(folder);
      const holder = tryLockFile(this.#lockFile);
      if (holder !== null) throw this.#error(`it is in use by process ${holder}`);
      for (const draft of this.#files(".draft")) rmSync(draft, { force: true });
      this.#scan();
      this.#assertSameCheck();
    } catch (error) {
      this.close();
      throw error instanceof UsageError ? error : this.#error((error as Error).message);
    }
  }

  get last(): CheckpointSummary | null {
    return this.#intact.at(-1)?.header.summary ?? null;
  }

  get isForeign(): boolean {
    return this.#current.some(({ header }) => header.engine !== this.#owner.settings.engine);
  }

  get format(): number {
    return this.#current.reduce((oldest, { format }) => Math.min(oldest, format), Infinity);
  }

  /**
   * Says why the checkpoints may belong to a different model; null if they match. They match if the
   * model's sources are unchanged, or at least all code and data that the search can reach. Only
   * the last file is compared, since its writer has verified that it continues the earlier files.
   */
  get doubt(): string | null {
    const file = this.#intact.at(-1);
    if (file === undefined || hasSameSources(file.format, file.header, this.#owner.settings))
      return null;
    const hasSameSubject =
      this.#subjectDigest !== null && this.#subjectDigest === file.header.subject;
    return hasSameSubject ? null : "the model, or a file it imports, has changed";
  }

  *blocks(): Generator<Block> {
    for (let number = this.#supersededCount + 1; number <= this.#intact.length; number++)
      yield* blocksIn(this.#fileOf(number));
  }

  append(summary: CheckpointSummary, blocks: Iterable<Block>, supersedes = false): void {
    const { settings } = this.#owner;
    // A checkpoint in format 1 does not record all files and environment variables that the model
    // reads, so they may have changed since it was saved. Refuse to extend it if the model reads
    // such an input. Test this before every write, since a rule may first read the input late in
    // the search.
    const unsaved = this.format === 1 && !supersedes ? describeUnrecordedRead(settings) : null;
    if (unsaved !== null) throw this.refusal(unsaved);

    const { sources, engine, options, module } = settings;
    const identity = {
      sources,
      engine,
      options,
      module,
      reads: nonSourceReads(readsSoFar(), settings),
    };
    const chain = { previous: this.#lastChecksum, supersedes };
    const header: Header = { ...identity, subject: this.#subjectDigest, summary, ...chain };

    const file = this.#fileOf(this.#intact.length + 1);
    const draft = `${file}.${process.pid}.draft`;
    try {
      const checksum = writeCheckpoint(draft, header, blocks);
      for (const unusable of this.#unusable) rmSync(unusable, { force: true });
      this.#unusable = [];
      publish(draft, file);
      this.#intact.push({ format: CHECKPOINT_FORMAT, checksum, header });
    } catch (error) {
      if (!(Error.isError(error) && "code" in error)) throw error;
      const why = error.code === "EEXIST" ? "another process writes there" : error.message;
      const text = `cannot write a checkpoint: ${why}; ${this.#lastGoodText}`;
      // If the search is finished, a failed write is only a warning: the user still gets the
      // verdict.
      if (!summary.isFinished) throw this.#error(text);
      this.#owner.note(text);
    } finally {
      rmSync(draft, { force: true });
    }
  }

  refusal(reason: string): Error {
    return this.#error(`cannot resume: ${reason}; to start again, delete its checkpoints`);
  }

  close(): void {
    releaseLockFile(this.#lockFile);
  }

  /**
   * Verifies the checkpoint files in order, and keeps those before the first bad or missing file.
   */
  #scan(): void {
    const files = this.#files(EXTENSION);
    while (this.#intact.length < files.length) {
      const file = this.#fileOf(this.#intact.length + 1);
      const exists = files.includes(file);
      const found = exists ? inspectCheckpoint(file) : null;
      if (typeof found === "string") throw this.refusal(found);
      if (found === null || (found.header as Header).previous !== this.#lastChecksum) {
        const problem = `${this.#nameOf(this.#intact.length + 1)} is ${exists ? "damaged" : "missing"}`;
        if (this.#intact.length === 0) throw this.refusal(problem);
        this.#unusable = files.slice(this.#intact.length).toReversed();
        return this.#owner.note(`${problem}; ${this.#lastGoodText}`);
      }
      this.#intact.push({ ...found, header: found.header as Header });
    }
  }

  #assertSameCheck(): void {
    for (const { format, header } of this.#current) {
      const difference = whyNotResumable(format, header, this.#owner.settings);
      if (difference !== null) throw this.refusal(difference);
    }
  }

  /** The number of leading checkpoint files that are ignored because a later file replaces them. */
  get #supersededCount(): number {
    return Math.max(
      0,
      this.#intact.findLastIndex(({ header }) => header.supersedes),
    );
  }

  /** The checkpoint files from which the search is restored: intact, and not superseded. */
  get #current(): readonly IntactFile[] {
    return this.#intact.slice(this.#supersededCount);
  }

  get #lastChecksum(): number {
    return this.#intact.at(-1)?.checksum ?? 0;
  }

  get #lastGoodText(): string {
    return this.last === null
      ? "there is no earlier one"
      : `the last good checkpoint has ${counted(this.last.states, "state")}`;
  }

  #nameOf(number: number): string {
    return `${this.#search}.${String(number).padStart(6, "0")}${EXTENSION}`;
  }

  #fileOf(number: number): string {
    return join(this.#owner.settings.folder, this.#nameOf(number));
  }

  /**
   * Lists the sorted paths of this search's files with the given extension, which selects either
   * finished checkpoints or unfinished drafts.
   */
  #files(extension: string): readonly string[] {
    const { folder } = this.#owner.settings;
    return readdirSync(folder)
      .filter((name) => name.startsWith(`${this.#search}.`) && name.endsWith(extension))
      .filter((name) => /^[^.]+\.\d+\.checkpoint(?:\.\d+\.draft)?$/.test(name))
      .toSorted()
      .map((name) => join(folder, name));
  }

  #error(text: string): UsageError {
    return new UsageError(`${this.#owner.settings.folder}: ${text}`);
  }
}

/**
 * Gives a finished draft its final name, and throws if that name exists. A hard link does this
 * atomically. A file system without hard links gets a check followed by a rename.
 */
const publish = (draft: string, file: string): void => {
  try {
    linkSync(draft, file);
  } catch (error) {
    if (existsSync(file)) throw error;
    renameSync(draft, file);
  }
};
