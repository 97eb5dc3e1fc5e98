/**
 * Runs a recorder with proxies in place of some fields of the history variable. If it only passes
 * these *hidden* fields on, or calls `add` on them, its result is right for all their values.
 */
import { add, OpaqueVotesId } from "../../../../models/language/protocol.ts";
import { type Fields, orNull } from "../../../base/values.ts";
import { callModel } from "../../../model/apply.ts";
import { StandIns } from "../../../model/functions/stand-ins.ts";
import { type Field, isSignedShape } from "../../../model/schema/shape.ts";

/** The kinds of value that are always objects, so that a proxy can take their place. */
const OBJECT_KINDS = new Set(["set", "map", "struct", "list", "tuple"]);
/**
 * The most calls of `add` in a recorder. Each call doubles how often the recorder must be run,
 * since the added element may be new or already present.
 */
const MAX_ADDITIONS = 5;

/** Whether a field is a set that stays within its schema as long as each element does. */
export const isPlainSetField = ({ shape }: Field): boolean =>
  shape.kind === "set" && !isSignedShape(shape);

/** One call of a recorder. */
class BlindCall {
  /** The field of each call of `add`. */
  readonly additions: string[] = [];
  readonly #present: number;
  readonly #standIns = new Map<string, StandIns>();
  /** For each hidden field, the proxy that the recorder must return, and the value behind it. */
  readonly #latest = new Map<string, { readonly proxy: object; readonly value: unknown }>();

  /** @param present has bit i set if the i-th `add` acts as if its set had the element already. */
  constructor(present: number) {
    this.#present = present;
  }

  /** A hidden field on whose value the call may depend. */
  get needed(): string | undefined {
    for (const [name, { uses }] of this.#standIns) if (uses > 0) return name;
    return undefined;
  }

  run(record: (history: object) => object, history: object, hidden: readonly Field[]): object {
    if (hidden.length === 0) return record(history);
    this.additions.length = 0;
    const blind: Record<string, unknown> = { ...history };
    for (const field of hidden) {
      const { name, shape, optional } = field;
      if (optional) this.#abort(name);
      if (OBJECT_KINDS.has(shape.kind)) {
        const [proxy, value] = [this.#proxyFor(field), blind[name]];
        this.#latest.set(name, { proxy, value });
        blind[name] = proxy;
      } else Object.defineProperty(blind, name, { enumerable: true, get: () => this.#abort(name) });
    }

    const next = record(Object.freeze(blind)) as Fields;
    if (next === blind && this.additions.length === 0) return history;
    const revealed = { ...next };
    for (const { name } of hidden) {
      const latest = this.#latest.get(name) ?? this.#abort(name);
      revealed[name] = next[name] === latest.proxy ? latest.value : this.#abort(name);
    }
    return revealed;
  }

  #standInsOf(name: string): StandIns {
    return this.#standIns.getOrInsertComputed(name, () => new StandIns());
  }

  #abort(name: string): never {
    return this.#standInsOf(name).abort();
  }

  #proxyFor(field: Field): object {
    const standIns = this.#standInsOf(field.name);
    if (!isPlainSetField(field))
      return standIns.create(["list", "tuple"].includes(field.shape.kind));

    const proxy: object = standIns.create(false, {
      [OpaqueVotesId]: { add: (element: unknown) => this.#add(field, proxy, element) },
      [Symbol.iterator]: standIns.abort,
    });
    return proxy;
  }

  #add(field: Field, set: object, element: unknown): object {
    const { name } = field;
    const latest = this.#latest.get(name)!;
    const at = this.additions.push(name) - 1;
    if (set !== latest.proxy || at >= MAX_ADDITIONS) this.#abort(name);

    const proxy = (this.#present >> at) & 1 ? set : this.#proxyFor(field);
    this.#latest.set(name, { proxy, value: add(latest.value as ReadonlySet<unknown>, element) });
    return proxy;
  }
}

/**
 * Returns the id of the next history, or null if the recorder or `identify` throws. If the result
 * may depend on the value of a hidden field, returns that field's name instead.
 */
export const recordBlindly = <Id extends number | boolean>(
  record: (history: object) => object,
  history: object,
  hidden: readonly Field[],
  identify: (next: object) => Id,
): Id | null | string => {
  let first: Id | null = null;
  for (let present = 0, runs = 1; present < runs; present++) {
    const call = new BlindCall(present);
    const run = () => orNull(() => identify(call.run(record, history, hidden)));
    const id = orNull(() => callModel(run, { rule: "history" }));
    if (call.needed !== undefined) return call.needed;
    if (present === 0) first = id;
    else if (id !== first) return call.additions[0] ?? hidden[0]!.name;
    runs = Math.max(runs, 2 ** call.additions.length);
  }
  return first;
};
