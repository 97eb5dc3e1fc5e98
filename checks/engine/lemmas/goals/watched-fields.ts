/** Tracks which fields a model's function reads, since a pure function depends on no others. */
import type { Observed } from "../../../../models/language/protocol.ts";
import { textOf } from "../../../model/observed.ts";

const ALL = Symbol("all fields");

/** Collects the names of the fields that are read from any record returned by `watch`. */
export class WatchedFields {
  readonly #names = new Set<string | symbol>();
  readonly #traps: ProxyHandler<object> = {
    get: (target, name) => this.note(name) && Reflect.get(target, name),
    has: (target, name) => this.note(name) && name in target,
    getOwnPropertyDescriptor: (target, name) =>
      this.note(name) && Reflect.getOwnPropertyDescriptor(target, name),
    ownKeys: (target) => this.note(ALL) && Reflect.ownKeys(target),
  };

  get size(): number {
    return this.#names.size;
  }

  note(name: string | symbol): true {
    this.#names.add(name);
    return true;
  }

  has(name: string): boolean {
    return this.#names.has(name) || this.#names.has(ALL);
  }

  watch(record: object): object {
    if (Object.getPrototypeOf(record) === Object.prototype) return new Proxy(record, this.#traps);
    return this.note(ALL) && record;
  }

  /** Returns a key that two records share only if they agree on all fields read so far. */
  keyOf(record: object): string {
    if (this.#names.has(ALL)) return textOf(record as Observed);
    let key = "";
    for (const name of this.#names)
      key += Object.hasOwn(record, name)
        ? `${textOf(Reflect.get(record, name) as Observed)};`
        : ";";
    return key;
  }
}
