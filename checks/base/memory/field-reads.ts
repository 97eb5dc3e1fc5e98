/**
 * Tracks which fields of a record a pure function reads. It has the same result for all records
 * that agree on those, so one call serves a whole class of them.
 */
import { getOrCreate } from "../collections.ts";
import { grown } from "./byte-table.ts";
import { PairMap } from "./pair-map.ts";

/** Maps the id of a record to a number, which two records share only if they agree on a field. */
export type FieldNumbers = (id: number) => number;

/** Interned, frozen records. */
export interface Records {
  readonly value: (id: number) => object;
  readonly field: (name: string) => FieldNumbers;
}

/** @param numberOf is called once for each record and field. */
export const recordsOf = (
  value: Records["value"],
  numberOf: (id: number, name: string) => number,
): Records => {
  const fields = new Map<string, FieldNumbers>();
  const numbersOf = (name: string): FieldNumbers => {
    let known = new Int32Array(0);
    return (id) => {
      if (id >= known.length) known = grown(known, id + 1, -1);
      return known[id]! >= 0 ? known[id]! : (known[id] = numberOf(id, name));
    };
  };
  return { value, field: (name) => getOrCreate(fields, name, () => numbersOf(name)) };
};

/** The fields that a function has read in any call so far. */
export class FieldReads {
  readonly names: string[] = [];
  /** Whether the function may depend on all of a record, as after `{ ...record }`. */
  isWhole = false;
  /** Grows with each read that splits the classes of records. */
  version = 0;

  note(name: string): void {
    if (this.isWhole || this.names.includes(name)) return;
    this.names.push(name);
    this.version++;
  }

  noteWhole(): void {
    if (!this.isWhole) this.version++;
    this.isWhole = true;
  }

  watch(record: object): object {
    return this.isWhole ? record : watchFields(record, this);
  }
}

/** Passes a record to a function, and notes in `reads` what that reads of it. */
export type ReadThrough = (record: object, reads: FieldReads) => object;

const WATCHED: ReadThrough = (record, reads) => reads.watch(record);
const UNWATCHED: ReadThrough = (record) => record;

/**
 * Calls a function on watched records. Some functions, such as `structuredClone`, throw on a Proxy;
 * they count as reading everything. A function's own errors come from a call on the plain records.
 */
export const trackingReads = <T>(
  all: readonly FieldReads[],
  call: (watch: ReadThrough) => T,
): T => {
  try {
    return call(WATCHED);
  } catch (error) {
    if (all.every(({ isWhole }) => isWhole)) throw error;
    const result = call(UNWATCHED);
    for (const reads of all) reads.noteWhole();
    return result;
  }
};

/**
 * Numbers the classes of records that agree on all fields read so far. After a new field is read,
 * all classes have new numbers, so a result that is kept by class never needs to be forgotten.
 */
export class FieldClasses {
  readonly #records: Records;
  readonly #reads: FieldReads;
  #version = -1;
  #fields: readonly FieldNumbers[] = [];
  /** A trie over the fields: (class by the earlier ones, number of the next) -> class. */
  #trie = new PairMap();
  #root = 0;
  #count = 0;
  #known = new Int32Array(0);

  constructor(records: Records, reads: FieldReads) {
    this.#records = records;
    this.#reads = reads;
  }

  classOf(id: number): number {
    if (this.#version !== this.#reads.version) this.#split();
    if (this.#reads.isWhole) return this.#root + id;
    const known = id < this.#known.length ? this.#known[id]! : -1;
    return known >= 0 ? known : this.#derive(id);
  }

  #split(): void {
    this.#version = this.#reads.version;
    this.#fields = this.#reads.names.map(this.#records.field);
    this.#trie = new PairMap();
    this.#root = this.#count++;
    this.#known.fill(-1);
  }

  #derive(id: number): number {
    let found = this.#root;
    for (const field of this.#fields) {
      found = this.#trie.intern(found, field(id), this.#count);
      if (found === this.#count) this.#count++;
    }
    if (id >= this.#known.length) this.#known = grown(this.#known, id + 1, -1);
    return (this.#known[id] = found);
  }
}

type Reader = Pick<FieldReads, "note" | "noteWhole">;

/** Wraps a record in a Proxy that reports what is read of it, and throws on any write. */
export const watchFields = (record: object, reader: Reader): object => {
  if (Object.getPrototypeOf(record) === Object.prototype)
    return new Proxy(new Watched(record, reader), TRAPS);
  reader.noteWhole();
  return record;
};

class Watched {
  readonly record: object;
  readonly reader: Reader;

  constructor(record: object, reader: Reader) {
    this.record = record;
    this.reader = reader;
  }

  /** Node's `inspect` reads the target of a Proxy without its traps, but calls this on the Proxy. */
  [Symbol.for("nodejs.util.inspect.custom")](): object {
    return Object.fromEntries(Object.entries(this));
  }
}

const refuse = (): never => {
  throw new TypeError("Cannot assign to read only record");
};

const TRAPS: ProxyHandler<Watched> = {
  get({ record, reader }, name) {
    if (typeof name === "string") reader.note(name);
    return (record as Record<typeof name, unknown>)[name];
  },
  has({ record, reader }, name) {
    if (typeof name === "string") reader.note(name);
    return name in record;
  },
  getOwnPropertyDescriptor({ record, reader }, name) {
    if (typeof name === "string") reader.note(name);
    const own = Reflect.getOwnPropertyDescriptor(record, name);
    // A Proxy may not report as fixed what its target lacks.
    if (own !== undefined) own.configurable = true;
    return own;
  },
  ownKeys({ record, reader }) {
    reader.noteWhole();
    return Reflect.ownKeys(record);
  },
  getPrototypeOf: ({ record }) => Reflect.getPrototypeOf(record),
  set: refuse,
  defineProperty: refuse,
  deleteProperty: refuse,
  setPrototypeOf: refuse,
  isExtensible: refuse,
  preventExtensions: refuse,
};
