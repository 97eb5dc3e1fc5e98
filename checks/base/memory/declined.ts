/**
 * Remembers which pairs of records a pure function declines, by the fields that it reads before it
 * does. As long as it reads equal values, it reads the same field next; so one call tells about all
 * pairs that do not differ in these fields.
 */
type RecordOf = (id: number) => object;

/** The next field that the function reads, and what follows for each value of it. */
interface Reading {
  readonly field: Field;
  readonly next: Map<string, Next>;
}
type Next = Reading | "declines";

export class Declined {
  readonly #call: (left: object, right: object) => unknown;
  readonly #records: readonly [RecordOf, RecordOf];
  readonly #text: (value: unknown) => string;
  readonly #fields = new Map<string, Field>();
  #first: Next | undefined;

  /**
   * @param records of a number on each side, as the function is given them.
   * @param text of a field's value: the same for equal values only.
   */
  constructor(
    records: readonly [RecordOf, RecordOf],
    text: (value: unknown) => string,
    call: (left: object, right: object) => unknown,
  ) {
    this.#records = records;
    this.#text = text;
    this.#call = call;
  }

  /** Whether the function is known to decline a pair. */
  has(left: number, right: number): boolean {
    let at = this.#first;
    while (at !== undefined && at !== "declines") at = at.next.get(at.field.valueOf(left, right));
    return at === "declines";
  }

  /** Adds a pair that the function declines. */
  add(left: number, right: number): void {
    const fields = this.#readsOf(left, right);
    if (fields === null) return;
    const ends = fields.map((field) => field.valueOf(left, right));
    const rest = (at: number): Next =>
      at === fields.length ? "declines" : { field: fields[at]!, next: new Map<string, Next>() };
    let reading = (this.#first ??= rest(0));
    for (const [at, value] of ends.entries()) {
      if (reading === "declines") return;
      const next: Next = reading.next.get(value) ?? rest(at + 1);
      reading.next.set(value, next);
      reading = next;
    }
  }

  /** The fields that the function reads of a pair, in order; null if it takes a whole record. */
  #readsOf(left: number, right: number): readonly Field[] | null {
    const read = new Set<Field>();
    let isWhole = false;
    const watched = (side: 0 | 1, id: number): object =>
      new Proxy(this.#records[side](id), {
        get: (target, name, receiver) => {
          if (typeof name === "string") read.add(this.#fieldOf(side, name));
          return Reflect.get(target, name, receiver) as unknown;
        },
        has: (target, name) => {
          isWhole = true;
          return name in target;
        },
        ownKeys: (target) => {
          isWhole = true;
          return Reflect.ownKeys(target);
        },
      });
    try {
      this.#call(watched(0, left), watched(1, right));
    } catch {
      // Some functions refuse a proxy, such as structuredClone.
      return null;
    }
    return isWhole ? null : [...read];
  }

  #fieldOf(side: 0 | 1, name: string): Field {
    const key = `${side} ${name}`;
    const known = this.#fields.get(key) ?? new Field(side, name, this.#records[side], this.#text);
    this.#fields.set(key, known);
    return known;
  }
}

/** A field of the records on one side, with the texts of its values. */
class Field {
  readonly #side: 0 | 1;
  readonly #textOf: (id: number) => string;
  readonly #known: string[] = [];

  constructor(side: 0 | 1, name: string, recordOf: RecordOf, text: (value: unknown) => string) {
    this.#side = side;
    this.#textOf = (id) => text((recordOf(id) as Readonly<Record<string, unknown>>)[name]);
  }

  valueOf(left: number, right: number): string {
    const id = this.#side === 0 ? left : right;
    return (this.#known[id] ??= this.#textOf(id));
  }
}
