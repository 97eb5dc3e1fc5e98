/**
 * Saves a search periodically, and restores it. Nearly all data of a search is append-only, so a
 * checkpoint holds only what is new: entries of intern tables and memos, and states. Checkpoints
 * are written only between the expansions of two states, so a resumed search has exactly the
 * results of an uninterrupted one.
 *
 * If the model may have changed since a checkpoint was written, nothing is restored. The search
 * starts again and is compared with the checkpoint (`repetition.ts`).
 */
import { assert } from "../../base/assert.ts";
import { OutOfMemory } from "../../base/errors.ts";
import type { Platform } from "../../base/host/host.ts";
import type { Journalled } from "../../base/journal.ts";
import { counted } from "../../base/text.ts";
import type { CheckedProperty } from "../../model/properties/checked-property.ts";
import type { Block, CheckpointLog, Checkpoints } from "../../results/checkpoints.ts";
import type { CheckingSearch } from "../search/checking-search.ts";
import type { SearchLimits } from "../search/limits.ts";
import type { SafePoint, SearchHooks } from "../search/hooks.ts";
import { checkpointDisagreement } from "./agreement.ts";
import { changedSince, whyOutdated } from "./format-changes.ts";
import { findingsOf, restoreFindings, type Findings } from "./findings.ts";
import { internTablesOf, type InternTable } from "./intern-tables.ts";
import { attachJournals } from "./journal.ts";
import { capturePosition, restorePosition, type SearchPosition } from "./position.ts";
import { readRecords, RecordWriter } from "./records.ts";
import { Repetition } from "./repetition.ts";
import { decodeLayout, encodeLayout, rowBlocks, rowRestorer } from "./rows.ts";
import { searchedPartsOf } from "./subject.ts";

/** The default time between two checkpoints, in seconds. */
const INTERVAL_SECONDS = 60;
/** How long a search may overrun a limit to finish the expansion of a state, in seconds. */
const GRACE_SECONDS = 1;
/**
 * The number of restored states whose successors are recomputed to validate a checkpoint. `foreign`
 * applies if another version of Strategos wrote it.
 */
const SAMPLES = { own: 2 ** 6, foreign: 2 ** 14 };

interface CheckpointSetup {
  readonly checkpoints: Checkpoints;
  readonly properties: readonly CheckedProperty[];
  readonly limits: SearchLimits;
  readonly host: Platform;
}

/** The last block of each checkpoint: the search's position and its findings, as JSON. */
interface Head extends Omit<SearchPosition, "layout">, Findings {
  readonly layout: readonly (readonly number[])[];
}

/**
 * Runs a search with checkpoints, resuming from the last checkpoint if there is one.
 * @param run must call `search.run` with the hooks that it is given.
 * @throws UsageError if a checkpoint cannot be restored or written.
 */
export const withCheckpoints = async (
  search: CheckingSearch,
  setup: CheckpointSetup,
  run: (hooks: SearchHooks) => Promise<void>,
): Promise<void> => {
  const { checkpoints, properties, limits, host } = setup;
  const { instance } = search.tables;
  const name = ["search", ...instance.without.toSorted()].join("-without-");
  const log = checkpoints.open(name, searchedPartsOf(instance, properties));
  const checkpointer = new Checkpointer(search, setup, log);

  try {
    if (log.last !== null && host.memory() + log.last.bytes > limits.maxMemory) {
      checkpointer.note("the memory limit is too low to resume from");
      search.budget.stop("memory");
      return await run({});
    }

    await checkpointer.start();
    await run(checkpointer.hooks);
    if (search.stopped !== null) checkpointer.noteStop();
  } finally {
    checkpointer.stop();
  }
};

class Checkpointer {
  readonly #isResumed: boolean;
  readonly #search: CheckingSearch;
  readonly #setup: CheckpointSetup;
  readonly #log: CheckpointLog;
  readonly #tables: ReadonlyMap<string, InternTable>;
  readonly #memos: readonly Journalled[];
  /** The memo entries added since the last checkpoint, each prefixed by the index of its memo. */
  readonly #journal = new RecordWriter();
  /** For each intern table, the number of its entries that earlier checkpoints hold. */
  readonly #sizes = new Map<string, number>();
  /** The numbers of stored and of expanded states at the last checkpoint. */
  #saved = { size: 0, expanded: 0 };
  /**
   * The reason to doubt that the last checkpoint belongs to this model. Null if the checkpoint can
   * be restored, or if there is no checkpoint.
   */
  readonly #whyNotRestorable: string | null;
  readonly #whyOutdated: string | null;
  /**
   * Set if the model may have changed since the checkpoint was written. The search then starts from
   * scratch, and this object checks that it finds the same states as the checkpoint holds, up to
   * the checkpoint's end.
   */
  #repetition: Repetition | null = null;
  /** Whether the next checkpoint replaces all earlier checkpoints instead of extending them. */
  #supersedes: boolean;
  /**
   * Whether checkpoints may be written. It becomes true once the initial states are stored, and
   * false when the search reaches its depth limit.
   */
  #isSaving = false;
  #dueAt = Infinity;
  #graceEnds: number | null = null;

  constructor(search: CheckingSearch, setup: CheckpointSetup, log: CheckpointLog) {
    this.#whyOutdated = whyOutdated(log, search.tables.instance);
    this.#whyNotRestorable =
      this.#whyOutdated ??
      log.doubt ??
      changedSince(log.format ?? Infinity, search.tables.instance);
    this.#isResumed = log.last !== null && this.#whyNotRestorable === null;
    this.#supersedes = this.#whyNotRestorable !== null;
    this.#search = search;
    this.#setup = setup;
    this.#log = log;
    this.#tables = internTablesOf(search);
    this.#memos = attachJournals(search.tables);
  }

  get hooks(): SearchHooks {
    // Load the checkpoint's states late, from a hook of `Search.run`. A parallel search first moves
    // the state store to shared memory, and would have to copy any states that were already loaded.
    const resume = {
      restoreStates: () => this.#restoreStates(),
      validateStates: () => this.#validateStates(),
    };
    return {
      ...(this.#isResumed && { resume }),
      atSafePoint: (point) => this.#atSafePoint(point),
      requestGracePeriod: () => this.#isSaving && this.#requestGracePeriod(),
    };
  }

  /**
   * Prepares the search for checkpoints. When resuming, loads the saved intern tables and memos;
   * the saved states are loaded later, through `hooks`. From now on, each new memo entry is
   * recorded for the next checkpoint.
   */
  async start(): Promise<void> {
    if (this.#whyOutdated !== null)
      this.note(`${this.#whyOutdated}, so a new search replaces the saved`);
    else if (this.#whyNotRestorable !== null) await this.#startRepetition();
    else if (this.#isResumed) await this.#restoreTables();

    for (const [at, memo] of this.#memos.entries())
      memo.onEntry = (entry) => this.#journal.add([at, ...entry]);
    this.#markSaved();
  }

  stop(): void {
    for (const memo of this.#memos) memo.onEntry = null;
    this.#log.close();
  }

  /** Shows the user `text`, followed by the size of the last checkpoint, as in "... 120 states". */
  note(text: string): void {
    this.#setup.checkpoints.note(`${text} ${counted(this.#log.last!.states, "state")}`);
  }

  /** Informs the user, after a limit or an interrupt, of where `--resume` would continue. */
  noteStop(): void {
    if (this.#log.last === null)
      this.#setup.checkpoints.note("the search stopped before its first checkpoint");
    else if (this.#repetition === null) this.note("--resume continues from");
    else this.note("nothing was saved, since the search stopped before it had repeated all");
  }

  #atSafePoint(point: SafePoint): void {
    switch (point) {
      case "started":
        this.#isSaving = true;
        break;
      case "slice-ended":
        if (this.#search.stopped !== null || this.#isDue) this.#save(false);
        break;
      case "depth-limit":
        // The last BFS level is expanded without storing its successors. Save before that and never
        // after, so that a search with a higher depth limit can resume without missing states.
        this.#save(false);
        this.#isSaving = false;
        break;
      case "finished":
        this.#save(true);
    }
  }

  get #isDue(): boolean {
    if (this.#repetition !== null) return this.#repetition.isDue;
    return this.#setup.host.now() >= this.#dueAt;
  }

  /**
   * Returns whether a search that has reached a limit may still go on to finish its current state,
   * so that it can be saved. It may for `GRACE_SECONDS` after the first call.
   */
  #requestGracePeriod(): boolean {
    const now = this.#setup.host.now();
    this.#graceEnds ??= now + GRACE_SECONDS;
    return now < this.#graceEnds;
  }

  /** @throws UsageError if the states restored from a checkpoint do not agree with the model. */
  #validateStates(): void {
    const samples = this.#log.isForeign ? SAMPLES.foreign : SAMPLES.own;
    const difference = checkpointDisagreement(this.#search, samples);
    if (difference !== null) throw this.#disagreementError(difference);
  }

  /**
   * Writes a checkpoint, unless nothing is new or the search could not be resumed from here.
   * @param isFinished whether the search has ended without reaching a limit.
   */
  #save(isFinished: boolean): void {
    const position = this.#isSaving ? capturePosition(this.#search) : null;
    if (position === null) return;

    const repetition = this.#repetition;
    if (repetition !== null) {
      const difference = repetition.compare(position);
      if (difference !== null) throw this.#log.refusal(`${this.#whyNotRestorable}; ${difference}`);
      if (!repetition.hasCaughtUp) return;
      this.note("the searches agree; resuming from");
      this.#repetition = null;
    }

    const { store, found } = this.#search;
    const isSame = store.size === this.#saved.size && found.expanded === this.#saved.expanded;
    if (isSame && (!isFinished || this.#log.last?.isFinished === true)) return;

    // Estimate the memory for resuming: each state's words and a byte for its parent, plus 6 bytes
    // for each state that the visited set has room for.
    const bytes = store.size * (4 * store.layout.words + 1) + 6 * Math.floor(store.visited.maxRows);
    const summary = { states: this.#search.states, bytes, isFinished };
    this.#log.append(summary, this.#blocks(position), this.#supersedes);
    this.#supersedes = false;
    this.#markSaved();
  }

  #markSaved(): void {
    const { size, expanded } = this.#search.found;
    this.#saved = { size, expanded };
    this.#dueAt = this.#setup.host.now() + (this.#log.interval ?? INTERVAL_SECONDS);
  }

  *#blocks(position: SearchPosition): Generator<Block> {
    for (const [name, table] of this.#tables)
      yield* blocksOfPart(name, this.#newEntries(name, table));
    yield* blocksOfPart("journal", this.#journal.take());
    yield* blocksOfPart("rows", rowBlocks(this.#search.store, this.#saved.size));

    const findings = findingsOf(this.#search, this.#setup.properties);
    const head: Head = { ...position, layout: encodeLayout(position.layout), ...findings };
    yield* blocksOfPart("head", [new TextEncoder().encode(JSON.stringify(head))]);
  }

  *#newEntries(name: string, table: InternTable): Generator<Uint8Array> {
    const records = new RecordWriter();
    const read = table.reader();
    const size = table.size();
    for (let id = this.#sizes.get(name) ?? 0; id < size; id++) {
      records.add(read(id));
      if (records.isFull) yield* records.take();
    }
    yield* records.take();
    this.#sizes.set(name, size);
  }

  async #startRepetition(): Promise<void> {
    this.note("the checkpoint may be of another model; to compare them, searching again through");
    const saved = { ...(await this.#readHead()), ...this.#log.last! };
    this.#repetition = new Repetition(this.#search, this.#setup.properties, saved);
  }

  async #readHead(): Promise<Head> {
    let text = "";
    await this.#eachBlock((block) => {
      if (block.part === "head") text = new TextDecoder().decode(block.bytes());
    });
    return JSON.parse(text) as Head;
  }

  async #restoreTables(): Promise<void> {
    if (this.#log.isForeign) this.note("another version of strategos wrote this; resuming from");
    else if (!this.#log.last!.isFinished) this.note("resuming from");

    const search = this.#search;
    await this.#eachBlock((block) => {
      if (block.part === "journal")
        readRecords(block.bytes(), (record) => this.#memos[record[0]!]!.restore(record.slice(1)));
      else if (block.part !== "rows" && block.part !== "head") this.#restoreEntries(block);
    });

    const head = await this.#readHead();
    restorePosition(search, { ...head, layout: decodeLayout(head.layout, search.store) });
    restoreFindings(search, this.#setup.properties, head);
  }

  async #restoreStates(): Promise<void> {
    const search = this.#search;
    const { states } = this.#log.last!;
    const restoreRows = rowRestorer(search.store, states + search.found.outside.length);
    await this.#eachBlock((block) => {
      if (block.part === "rows") restoreRows(block.bytes());
    });
    if (search.states !== states) throw this.#disagreementError("the states differ");

    const { expanded, levelEnd, levels } = search.found;
    assert(
      [expanded, levelEnd, ...levels].every((index) => index >= 0 && index <= search.store.size),
      "a resumed search stands within its restored states",
    );
    this.#markSaved();
  }

  async #eachBlock(take: (block: Block) => void): Promise<void> {
    try {
      for (const block of this.#log.blocks()) {
        take(block);
        await this.#setup.host.pause();
      }
    } catch (error) {
      throw error instanceof OutOfMemory ? this.#log.refusal("there is too little memory") : error;
    }
  }

  #restoreEntries(block: Block): void {
    const table = this.#tables.get(block.part);
    let size = this.#sizes.get(block.part) ?? 0;
    readRecords(block.bytes(), (record) => {
      if (table?.intern(record) !== size++)
        throw this.#disagreementError(`its table of ${block.part} differs`);
    });
    this.#sizes.set(block.part, size);
  }

  #disagreementError(difference: string): Error {
    const cause = this.#log.isForeign ? "this version of strategos" : "the model now";
    return this.#log.refusal(`it does not agree with ${cause}: ${difference}`);
  }
}

function* blocksOfPart(part: string, blocks: Iterable<Uint8Array>): Generator<Block> {
  for (const bytes of blocks) yield { part, bytes: () => bytes };
}
