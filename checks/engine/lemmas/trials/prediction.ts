/**
 * Evaluates the interpreter's results for one input. What remains of each is a condition on the
 * interpreter's *choices*, such as which member of a set a rule has picked. Values are compared
 * here without the interpreter's own operations, whose mistakes would otherwise cancel out.
 */
import { COPY_FIELD } from "../../../../models/language/counted-votes.ts";
import { storedIn } from "../../../../models/language/merged-votes.ts";
import { cached } from "../../../base/collections.ts";
import { isCompound } from "../../../base/values.ts";
import { ALWAYS, type Bdd, type Diagrams, NEVER } from "../guarded/bdd.ts";
import {
  Cases,
  type Guarded,
  type GuardedEntry,
  type GuardedItem,
  GuardedList,
  GuardedRecord,
  NOT_THERE,
} from "../guarded/values.ts";
import { FIRST_LEVELS } from "../symbolic/digits.ts";
import type { Selector } from "../symbolic/selector.ts";
import type { VoteCollection, VoteSlot } from "../symbolic/state-layout.ts";

export class Prediction {
  readonly bdd: Diagrams;
  readonly #ones: ReadonlySet<number>;
  readonly #rests = new Map<Bdd, Bdd>();
  /** The real value of each field of the input. Most fields of a next state are these very values. */
  readonly #inputs = new Map<Guarded, unknown>();
  #keptBits: Uint8Array | undefined;

  /** @param ones the levels of the input's bits that are 1. */
  constructor(bdd: Diagrams, ones: ReadonlySet<number>) {
    this.bdd = bdd;
    this.#ones = ones;
  }

  /** Names the real record that the input's bits give to a guarded one. */
  bind(record: GuardedRecord, real: object): void {
    for (const [name, field] of Object.entries(real))
      if (isCompound(field)) this.#inputs.set(record.fieldOf(name), field);
  }

  /** The choices for which a guard is true. */
  where(guard: Bdd): Bdd {
    if (guard <= ALWAYS) return guard;
    const known = this.#rests.get(guard);
    if (known !== undefined) return known;

    const { bdd } = this;
    let rest = guard;
    while (rest > ALWAYS) {
      const level = bdd.level(rest);
      if (level >= FIRST_LEVELS.choice && level < FIRST_LEVELS.event) {
        const [low, high] = [0, 1].map((bit) => this.where(bdd.child(rest, bit)));
        rest = bdd.ite(bdd.variable(level), high!, low!);
        break;
      }
      rest = bdd.child(rest, Number(this.#ones.has(level)));
    }
    this.#rests.set(guard, rest);
    return rest;
  }

  /** The choices for which a selector gives a value that passes a test. */
  whereSelected<T>(selector: Selector<T>, test: (value: T) => boolean): Bdd {
    return this.bdd.any(
      selector
        .casesIn(this.keptBits)
        .map(([guard, value]) => (test(value) ? this.where(guard) : NEVER)),
    );
  }

  /** The bits of the kept part of the state, by their levels. */
  get keptBits(): Uint8Array {
    if (this.#keptBits !== undefined) return this.#keptBits;
    this.#keptBits = new Uint8Array(FIRST_LEVELS.output);
    for (const level of this.#ones) if (level < FIRST_LEVELS.output) this.#keptBits[level] = 1;
    return this.#keptBits;
  }

  /**
   * The choices for which a guarded value is a real one.
   * @param isOrdered false if the order of the value's own items does not matter.
   */
  whereIs(value: Guarded, real: unknown, isOrdered = true): Bdd {
    const { bdd } = this;
    if (isCompound(real) && this.#inputs.get(value) === real) return ALWAYS;
    if (value instanceof Cases) {
      let same = NEVER;
      for (const [guard, definite] of value.cases) {
        const choices = this.where(guard);
        if (choices !== NEVER)
          same = bdd.or(same, bdd.and(choices, this.whereIs(definite, real, isOrdered)));
      }
      return same;
    }
    if (value instanceof GuardedList) return this.#whereListIs(value, real, isOrdered);
    if (!(value instanceof GuardedRecord))
      return (value === NOT_THERE ? undefined : value) === real ? ALWAYS : NEVER;

    if (!isCompound(real) || Symbol.iterator in real) return NEVER;
    for (const [name, field] of Object.entries(real))
      if (!(name in value.fields) && name !== COPY_FIELD && field !== undefined) return NEVER;
    let same = ALWAYS;
    for (const name of Object.keys(value.fields)) {
      if (name === COPY_FIELD) continue;
      same = bdd.and(same, this.whereIs(value.fieldOf(name), Reflect.get(real, name)));
      if (same === NEVER) break;
    }
    return same;
  }

  #whereListIs(list: GuardedList, real: unknown, isOrdered: boolean): Bdd {
    const { bdd } = this;
    const reals = itemsOf(list.kind, real);
    if (reals === null) return NEVER;
    const entries = list.entries
      .filter(([guard]) => this.where(guard) !== NEVER)
      .map(([guard, item]): GuardedEntry => [this.where(guard), item]);
    const whereItemIs = (item: GuardedItem, at: number): Bdd =>
      this.#whereItemIs(list, item, reals[at]);

    if (list.kind === "array" && list.isOrdered && isOrdered) {
      // Element k says that the entries so far are the first k real items.
      let matched = [ALWAYS, ...reals.map(() => NEVER)];
      for (const [guard, item] of entries)
        matched = matched.map((stays, count, before) => {
          const earlier = before[count - 1] ?? NEVER;
          const grows = earlier === NEVER ? NEVER : bdd.and(earlier, whereItemIs(item, count - 1));
          return bdd.ite(guard, grows, stays);
        });
      return matched.at(-1)!;
    }

    const candidatesFor = candidateFinder(list.kind, reals);
    const explained = reals.map(() => NEVER);
    const found = entries.map(([guard, item]) => {
      let isReal = NEVER;
      for (const at of candidatesFor(item)) {
        const same = bdd.and(guard, whereItemIs(item, at));
        explained[at] = bdd.or(explained[at]!, same);
        isReal = bdd.or(isReal, same);
      }
      return bdd.or(bdd.not(guard), isReal);
    });
    const guards = entries.map(([guard]) => guard);
    return bdd.all([
      list.certificate?.isMerged ? ALWAYS : (bdd.tally(guards)[reals.length] ?? NEVER),
      ...found,
      ...explained,
    ]);
  }

  #whereItemIs({ kind }: GuardedList, item: GuardedItem, real: unknown): Bdd {
    const { bdd } = this;
    const [key, value] = kind === "map" ? (real as readonly unknown[]) : [undefined, real];
    const hasKey = kind === "map" ? this.whereIs(item.key, key) : ALWAYS;
    const same = hasKey === NEVER ? NEVER : bdd.and(hasKey, this.whereIs(item.value, value));

    // The graphs take a vote with a slot for one that the state has had before, so it must be that vote.
    const slot = slotOf(kind, item);
    if (same === NEVER || slot === null || slot.block.encoding.value === item.value) return same;
    return bdd.and(same, this.whereIs(slot.block.encoding.value, voteOf(kind, real)));
  }
}

/** The slot from which an item of a set or map has been taken; null if it is a new one. */
const slotOf = (kind: GuardedList["kind"], item: GuardedItem): VoteSlot | null => {
  const slot = item.slot as VoteSlot | undefined;
  return slot !== undefined && kind === (slot.collection.isMap ? "map" : "set") ? slot : null;
};

const voteOf = (kind: GuardedList["kind"], real: unknown): unknown => {
  if (kind !== "map") return real;
  const [key, value] = real as readonly unknown[];
  return { key, value };
};

/** Returns a function that lists the positions of the real items which an item may be. */
const candidateFinder = (kind: GuardedList["kind"], reals: readonly unknown[]) => {
  const positions = [...reals.keys()];
  const bySlot = cached(({ placeOf }: VoteCollection) =>
    Map.groupBy(positions, (at) => placeOf(voteOf(kind, reals[at]))?.slot),
  );
  return (item: GuardedItem): readonly number[] => {
    const slot = slotOf(kind, item);
    return slot === null ? positions : (bySlot(slot.collection).get(slot) ?? []);
  };
};

/** Lists the items of a real collection; null if it is not of that kind. */
const itemsOf = (kind: GuardedList["kind"], real: unknown): readonly unknown[] | null => {
  if (kind === "array") return Array.isArray(real) ? real : null;
  if (kind === "set") return real instanceof Set ? [...storedIn(real)] : null;
  return kind === "map" && real instanceof Map ? [...real] : null;
};
