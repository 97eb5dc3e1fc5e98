/** A history of transactions, stored in columns so that millions of them fit in memory. */
import { UsageError } from "../../base/errors.ts";
import { truncated } from "../../base/text.ts";
import type { Json } from "../../results/trace.ts";
import { hasSteps } from "../formats/calls.ts";
import type { Event } from "../formats/event.ts";
import { forEachPair, type EventPair } from "../formats/pairing.ts";
import { Column } from "./column.ts";
import { stepJson, listText, type Name, toName, nameText, type TxnStep } from "./steps.ts";

/** `unknown` is Jepsen's `info`: the transaction may or may not have committed. */
type Outcome = "committed" | "aborted" | "unknown";
const OUTCOMES = { answered: "committed", failed: "aborted", unknown: "unknown" } as const;

/** The position of a transaction, step or event that does not exist. */
export const MISSING = -1;

interface Key {
  readonly name: Name;
  /** The index of the first step on this key: the head of a linked list of all its steps. */
  readonly first: number;
  last: number;
  /** The longest list that any transaction read from this key. */
  longest: Name[];
  longestReader: number;
}

/** Marks a step as a write in `TxnHistory.#lengths`, where a read of a list stores its length. */
const WRITE = -2;
/**
 * For each read of a list, `TxnHistory.#lengths` holds the list's length. It holds this marker
 * instead if the value read is not a list.
 */
const SCALAR = -1;
const EMPTY: readonly Name[] = [];

/**
 * The transactions of a history and their steps, in parallel arrays. Transactions are numbered in
 * the order in which they end. Reads are stored only for committed transactions.
 */
export class TxnHistory {
  readonly counts: Record<Outcome, number> = { committed: 0, aborted: 0, unknown: 0 };
  /**
   * For each transaction, the index in the history file by which reports refer to it: the index of
   * its completion record or, if it never completed, of its invocation record.
   */
  readonly operations: number[] = [];
  readonly outcomes: Outcome[] = [];
  /**
   * For each transaction, the position of its invocation among the history's events, or `MISSING`.
   */
  readonly starts = new Column();
  readonly ends = new Column();
  /** For each transaction, the number of its process. */
  readonly processes = new Column();
  readonly keys: Key[] = [];
  /**
   * The history's kind of write: appends to lists, or writes to registers. Null if it has no
   * writes.
   */
  writes: "append" | "w" | null = null;
  hasInvocations = false;
  /** Whether any committed transaction contains a read. */
  hasReads = false;
  /** Whether any transaction that aborted or has an unknown outcome contains a read. */
  hasFailedReads = false;
  isNative = false;
  /**
   * How many committed transactions have more or fewer steps in their completion than in their
   * invocation.
   */
  altered = 0;
  /** The value of each register before its first write; undefined if the user has not stated it. */
  readonly initial: Name | null | undefined;
  /**
   * Long loops over this history call this function, which throws once a time or memory limit is
   * reached.
   */
  readonly poll: () => void;

  readonly #firstSteps = new Column();
  readonly #txnsOfSteps = new Column();
  readonly #keysOfSteps = new Column();
  readonly #nextOfKey = new Column();
  readonly #lengths = new Column();
  readonly #values: (Name | null | readonly Name[])[] = [];
  readonly #keyNumbers = new Map<Name, number>();
  readonly #processNumbers = new Map<string, number>();
  /**
   * The error for the first read whose result is not a list. It is kept for later, since such a
   * read is invalid only if the history turns out to append to lists.
   */
  #notAList: UsageError | null = null;

  constructor(poll: () => void, initial?: Json) {
    this.poll = poll;
    this.initial = initial === undefined || initial === null ? initial : valueOf(initial);
  }

  get size(): number {
    return this.operations.length;
  }

  get steps(): number {
    return this.#values.length;
  }

  get hasRegisters(): boolean {
    if (this.writes !== null) return this.writes === "w";
    return this.#notAList !== null || !this.#startsEmpty;
  }

  get #startsEmpty(): boolean {
    return (this.initial ?? "[]") === "[]";
  }

  /**
   * Adds the transactions in `events`.
   * @throws UsageError that names the first invalid operation
   */
  read(events: Iterable<Event>): this {
    forEachPair(events, (pair) => this.#add(pair));
    if (this.writes === "append" && this.#notAList !== null) throw this.#notAList;
    if (this.writes === "append" && !this.#startsEmpty)
      throw new UsageError(
        `lists start empty, so their initial value cannot be ${nameText(this.initial!)}`,
      );
    return this;
  }

  *stepsOfKey(key: number): Generator<TxnStep> {
    for (let at = this.keys[key]!.first; at !== MISSING; at = this.#nextOfKey.get(at))
      yield this.stepAt(at);
  }

  /** The position of a transaction's first step, and the position after its last. */
  rangeOf(txn: number): readonly [number, number] {
    const end = txn + 1 < this.size ? this.#firstSteps.get(txn + 1) : this.steps;
    return [this.#firstSteps.get(txn), end];
  }

  stepsOf(txn: number): readonly TxnStep[] {
    const [first, end] = this.rangeOf(txn);
    return Array.from({ length: end - first }, (_, at) => this.stepAt(first + at));
  }

  stepAt(at: number): TxnStep {
    this.poll();
    return this.#stepAt(at);
  }

  keyText(key: number): string {
    return nameText(this.keys[key]!.name);
  }

  /**
   * Describes each step of a transaction for a report, as in `append 3 to x`. It does not check the
   * time and memory limits, so it still works after a limit was reached.
   */
  stepTexts(txn: number): readonly string[] {
    const [first, end] = this.rangeOf(txn);
    return Array.from({ length: end - first }, (_, at) => {
      const step = this.#stepAt(first + at);
      const key = this.keyText(step.key);
      const value = nameText(step.value);
      if (step.isWrite) return `${this.hasRegisters ? "write" : "append"} ${value} to ${key}`;
      return `read ${this.hasRegisters ? value : listText(step)} in ${key}`;
    });
  }

  /**
   * Whether some transaction has read a value that is neither initial nor its own. A database that
   * aborts or forgets every write shows no anomaly, so nothing is tested otherwise.
   */
  readsAnothersWrite(): boolean {
    for (let txn = 0; txn < this.size; txn++) {
      const [first, end] = this.rangeOf(txn);
      const own = new Set<string>();
      for (let at = first; at < end; at++) {
        const { isWrite, key, value, source, length } = this.#stepAt(at);
        const isOthers = (seen: Name | null): boolean =>
          seen !== null && seen !== this.initial && !own.has(`${key} ${seen}`);
        if (isWrite) own.add(`${key} ${value}`);
        else if (this.hasRegisters ? isOthers(value) : source.slice(0, length).some(isOthers))
          return true;
      }
    }
    return false;
  }

  #stepAt(at: number): TxnStep {
    const stored = this.#values[at]!;
    const length = this.#lengths.get(at);
    const source = length < 0 ? EMPTY : (stored as readonly Name[]);
    let value = length < 0 ? (stored as Name | null) : null;
    if (length >= 0 && this.hasRegisters) value = stepJson(source.slice(0, length));
    const txn = this.#txnsOfSteps.get(at);
    const key = this.#keysOfSteps.get(at);
    return { at, txn, key, isWrite: length === WRITE, value, source, length: Math.max(0, length) };
  }

  #add({ invoked, completed }: EventPair): void {
    const { index, client } = (completed ?? invoked).event;
    const outcome = OUTCOMES[completed?.event.kind ?? "unknown"];
    const answer = completed?.event.answer ?? null;
    const requested = invoked?.event.call["value"];
    const steps = outcome === "committed" ? answer : attemptedSteps(requested, answer);
    if (!Array.isArray(steps)) throw syntaxError(index, "a list of writes and reads", steps);

    const process = this.#processNumbers.getOrInsertComputed(
      client,
      () => this.#processNumbers.size,
    );
    this.poll();
    this.counts[outcome]++;
    this.operations.push(index);
    this.outcomes.push(outcome);
    this.starts.push(invoked?.at ?? MISSING);
    this.ends.push(completed?.at ?? MISSING);
    this.processes.push(client === "null" ? MISSING : process);
    this.hasInvocations ||= invoked !== null;
    this.isNative ||= invoked?.event.isNative === true;
    if (outcome === "committed" && Array.isArray(requested) && requested.length !== steps.length)
      this.altered++;

    this.#firstSteps.push(this.steps);
    for (const step of steps) this.#addStep(step, index, outcome === "committed");
  }

  #addStep(step: unknown, index: number, isCommitted: boolean): void {
    const [kind, key, value = null] = Array.isArray(step) ? (step as readonly unknown[]) : [];
    const isRead = kind === "r" || kind === "read";
    if (key === undefined || !(isRead || kind === "append" || kind === "w" || kind === "write"))
      throw syntaxError(index, STEP, step);
    if (!isRead) return this.#addWrite(kind === "append" ? kind : "w", key, value, index);

    this.hasFailedReads ||= !isCommitted;
    if (!isCommitted) return;
    if ((step as readonly unknown[]).length < 3)
      throw syntaxError(index, "a read with its result", step);
    this.hasReads = true;
    if (Array.isArray(value)) return this.#addListRead(this.#beginStep(key), value);
    // Null is a valid read of a list: databases return it for an empty list that has no row yet.
    if (value !== null) this.#notAList ??= syntaxError(index, "a read of a list", step);
    this.#beginStep(key);
    this.#store(value === null ? null : toName(value), SCALAR);
  }

  #addWrite(kind: "append" | "w", key: unknown, value: unknown, index: number): void {
    this.writes ??= kind;
    if (this.writes !== kind)
      throw new UsageError(
        `operation ${index}: appends to lists and writes to registers in one history are not supported`,
      );
    if (kind === "w" && value === null)
      throw new UsageError(
        `operation ${index}: a write of null to ${nameText(toName(key))} is not supported, ` +
          "since reads could not tell it from the initial value",
      );

    this.#beginStep(key);
    this.#store(kind === "w" ? valueOf(value) : toName(value), WRITE);
  }

  /**
   * Stores the result of reading a list. Reads of one key are normally prefixes of each other, like
   * [1] and [1, 2]. To save memory, they share one array and store only their lengths. A read that
   * diverges gets its own array.
   */
  #addListRead(key: Key, elements: readonly unknown[]): void {
    const { longest } = key;
    const isLongest = elements.length > longest.length;
    const common = Math.min(elements.length, longest.length);
    let matching = 0;
    while (matching < common && toName(elements[matching]) === longest[matching]) matching++;

    const source = matching === common ? longest : elements.map(toName);
    while (source.length < elements.length) source.push(toName(elements[source.length]));
    if (isLongest) {
      key.longest = source;
      key.longestReader = this.size - 1;
    }
    this.#store(source, elements.length);
  }

  /**
   * Adds a step to the newest transaction and links it into its key's list of steps. The caller
   * must then `#store` the step's value.
   */
  #beginStep(rawKey: unknown): Key {
    this.poll();
    const name = toName(rawKey);
    const at = this.steps;
    // The keys 1 and "1" are the same, since the fields of a JSON object turn one into the other.
    const id = typeof name === "string" && String(Number(name)) === name ? Number(name) : name;
    let number = this.#keyNumbers.get(id);
    if (number === undefined) {
      number = this.keys.length;
      this.#keyNumbers.set(id, number);
      this.keys.push({ name, first: at, last: at, longest: [], longestReader: MISSING });
    } else this.#nextOfKey.set(this.keys[number]!.last, at);

    const key = this.keys[number]!;
    key.last = at;
    this.#nextOfKey.push(MISSING);
    this.#keysOfSteps.push(number);
    this.#txnsOfSteps.push(this.size - 1);
    return key;
  }

  #store(value: Name | null | readonly Name[], length: number): void {
    this.#values.push(value);
    this.#lengths.push(length);
  }
}

/**
 * Converts a value that is written to a register into a scalar that `===` can compare. If the value
 * is a list, its elements are converted first. Reads of lists do the same, so the written and the
 * read value match.
 */
const valueOf = (value: unknown): Name => toName(Array.isArray(value) ? value.map(toName) : value);

/**
 * Returns the reads and writes of a transaction that aborted or has an unknown outcome. Takes them
 * from the request if possible, since the response may hold an error message instead.
 */
const attemptedSteps = (requested: Json | undefined, answer: Json): Json => {
  if (requested !== undefined && hasSteps(requested)) return requested;
  return hasSteps(answer) ? answer : (requested ?? []);
};

const STEP = `["append", LIST, ELEMENT], ["w", REGISTER, VALUE] or ["r", KEY, VALUE]`;

const syntaxError = (index: number, expected: string, actual: unknown): UsageError =>
  new UsageError(
    `operation ${index}: expected ${expected}; actual ${truncated(stepJson(actual), 200)}`,
  );
