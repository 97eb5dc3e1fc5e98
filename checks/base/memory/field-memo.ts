/**
 * Memoizes a pure function of two records, keyed only by the fields that it reads. A function that
 * reads two small fields is called a few times, however many states differ elsewhere.
 */
import type { Fields } from "../values.ts";
import { PairMap } from "./pair-map.ts";

export class FieldMemo<T> {
  readonly #call: (left: object, right: object) => T;
  readonly #left: Side;
  readonly #right: Side;
  /**
   * Incremented when the memoized function reads a new field, which regroups its arguments into new
   * equivalence classes.
   */
  version = 0;
  #indices = new PairMap();
  #results: T[] = [];

  /**
   * @param left maps an id to the record passed as the first argument.
   * @param text serializes a field's value; must be injective.
   */
  constructor(
    left: (id: number) => object,
    right: (id: number) => object,
    text: (value: unknown) => string,
    call: (left: object, right: object) => T,
  ) {
    this.#call = call;
    this.#left = new Side(left, text);
    this.#right = new Side(right, text);
  }

  result(left: number, right: number): T {
    const known = this.#indices.get(this.#left.classOf(left), this.#right.classOf(right));
    return known >= 0 ? this.#results[known]! : this.#compute(left, right);
  }

  /** A record's equivalence class: records that agree on all fields read so far share one. */
  leftClass = (id: number): number => this.#left.classOf(id);
  rightClass = (id: number): number => this.#right.classOf(id);

  #compute(left: number, right: number): T {
    const sides = [this.#left, this.#right] as const;
    const before = sides.map(({ fields }) => fields.size);
    const result = this.#watchedCall(left, right);
    if (sides.some(({ fields }, at) => fields.size > before[at]!)) {
      this.version++;
      for (const side of sides) side.forget();
      this.#indices = new PairMap();
      this.#results = [];
    }
    const index = this.#results.push(result) - 1;
    this.#indices.set(this.#left.classOf(left), this.#right.classOf(right), index);
    return result;
  }

  #watchedCall(left: number, right: number): T {
    try {
      return this.#call(this.#left.watched(left), this.#right.watched(right));
    } catch {
      // Some functions, such as structuredClone, throw on a Proxy. Assume they read every field.
      const records = [this.#left.readAll(left), this.#right.readAll(right)] as const;
      return this.#call(...records);
    }
  }
}

/** Groups a memoized function's arguments into classes that agree on all fields read so far. */
class Side {
  /** Names of all record fields that the memoized function has read so far. */
  readonly fields = new Set<string>();
  readonly #record: (id: number) => object;
  readonly #text: (value: unknown) => string;
  #classes = new Map<string, number>();
  #known: number[] = [];

  constructor(record: (id: number) => object, text: (value: unknown) => string) {
    this.#record = record;
    this.#text = text;
  }

  forget(): void {
    this.#classes = new Map();
    this.#known = [];
  }

  classOf(id: number): number {
    const known = this.#known[id];
    if (known !== undefined) return known;
    const record = this.#record(id) as Fields;
    const key = [...this.fields].map((name) => this.#text(record[name])).join("\n");
    const found = this.#classes.get(key) ?? this.#classes.size;
    this.#classes.set(key, found);
    return (this.#known[id] = found);
  }

  /** Wraps the record in a Proxy that tracks which fields are read. */
  watched(id: number): object {
    return watchFields(
      this.#record(id),
      (name) => this.fields.add(name),
      () => this.readAll(id),
    );
  }

  /** Treats all of a record's fields as read, and returns it without the read-tracking Proxy. */
  readAll(id: number): object {
    const record = this.#record(id);
    for (const name of Object.keys(record)) this.fields.add(name);
    return record;
  }
}

/**
 * Wraps a record in a Proxy that reports what is read of it.
 * @param onWhole called if the reader looks at which fields there are.
 */
export const watchFields = (
  record: object,
  onField: (name: string) => void,
  onWhole: () => void,
): object =>
  new Proxy(record, {
    get: (target, name, receiver) => {
      if (typeof name === "string") onField(name);
      return Reflect.get(target, name, receiver) as unknown;
    },
    has: (target, name) => {
      onWhole();
      return name in target;
    },
    ownKeys: (target) => {
      onWhole();
      return Reflect.ownKeys(target);
    },
  });
