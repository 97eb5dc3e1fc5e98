/**
 * Caches the argument pairs that a pure function rejects, as a decision tree over the fields it
 * reads. Equal values read imply the same next read, so one call covers all pairs that agree on
 * those fields.
 */
import { getOrCreate } from "../collections.ts";
import { watchFields } from "./field-memo.ts";

type RecordOf = (id: number) => object;

/** A field of one of the two arguments. Given the ids of both, returns its serialized value. */
type Field = (left: number, right: number) => string;

/** A decision tree node: the next field that the function reads, and a child for each value. */
interface TreeNode {
  readonly field: Field;
  readonly next: Map<string, Next>;
}
type Next = TreeNode | "declines";

export class RejectionCache {
  readonly #call: (left: object, right: object) => unknown;
  readonly #records: readonly [RecordOf, RecordOf];
  readonly #text: (value: unknown) => string;
  readonly #fields = new Map<string, Field>();
  #first: Next | undefined;

  /**
   * @param records for each of the two arguments, maps an id to the record passed to the function.
   * @param text serializes a field's value; must be injective.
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

  /** Whether the cache shows that the function rejects this pair of arguments. */
  has(left: number, right: number): boolean {
    let at = this.#first;
    while (at !== undefined && at !== "declines") at = at.next.get(at.field(left, right));
    return at === "declines";
  }

  /** Records that the function rejects this pair of arguments. */
  add(left: number, right: number): void {
    const fields = this.#readsOf(left, right);
    if (fields === null) return;
    const ends = fields.map((field) => field(left, right));
    const subtreeAt = (at: number): Next =>
      at === fields.length ? "declines" : { field: fields[at]!, next: new Map<string, Next>() };
    let node = (this.#first ??= subtreeAt(0));
    for (const [at, value] of ends.entries()) {
      if (node === "declines") return;
      node = getOrCreate<string, Next>(node.next, value, () => subtreeAt(at + 1));
    }
  }

  /** The fields that the function reads, in order; null if it may depend on a whole record. */
  #readsOf(left: number, right: number): readonly Field[] | null {
    const read = new Set<Field>();
    let isWhole = false;
    const watched = (side: 0 | 1, id: number): object =>
      watchFields(
        this.#records[side](id),
        (name) => read.add(this.#fieldOf(side, name)),
        () => (isWhole = true),
      );
    try {
      this.#call(watched(0, left), watched(1, right));
    } catch {
      // Some functions, such as structuredClone, throw when given a Proxy.
      return null;
    }
    return isWhole ? null : [...read];
  }

  #fieldOf(side: 0 | 1, name: string): Field {
    return getOrCreate(this.#fields, `${side} ${name}`, () => {
      const known: string[] = [];
      return (left, right) => {
        const id = side === 0 ? left : right;
        return (known[id] ??= this.#text(Reflect.get(this.#records[side](id), name)));
      };
    });
  }
}
