/**
 * The values among which a protocol decides, such as the blocks "a" and "b", as far as its schemas
 * show them. They only steer the runs (`bias.ts`), so a wrong guess costs time and nothing else.
 */
import { storedIn } from "../../../../models/language/merged-votes.ts";
import { range } from "../../../base/collections.ts";
import type { Fields } from "../../../base/values.ts";
import type { Instance } from "../../../model/instance.ts";
import {
  type Literal,
  partsOf,
  type Shape,
  shapesIn,
  structFields,
} from "../../../model/schema/shape.ts";

const MAX_CANDIDATES = 8;

export class Candidates {
  readonly values: readonly Literal[];
  /** The names of the fields of messages that can hold a candidate. */
  readonly #fields: ReadonlySet<string>;
  readonly #memo = new WeakMap<object, number>();

  constructor(instance: Instance) {
    const shapesOf = (types: readonly { readonly shape: Shape }[]): readonly Shape[] =>
      [...new Set(types.map(({ shape }) => shape))].flatMap(shapesIn);
    const inMessages = shapesOf(instance.nodes.flatMap(({ receives }) => receives));
    const inInputs = shapesOf(instance.nodes.flatMap(({ inputs }) => inputs));
    // Values mostly enter by a request. Otherwise they are in the initial states, or a rule chooses.
    this.values =
      [...inInputs, ...inMessages.filter(({ kind }) => kind === "literal")]
        .map(valuesOf)
        .find((values) => values.length > 1 && inMessages.some((shape) => holds(shape, values))) ??
      [];
    const fields = inMessages.flatMap(structFields);
    const isHolder = (shape: Shape): boolean =>
      this.areValuesOf(shape) || (shape.kind !== "struct" && partsOf(shape).some(isHolder));
    this.#fields = new Set(fields.filter(({ shape }) => isHolder(shape)).map(({ name }) => name));
  }

  areValuesOf(shape: Shape): boolean {
    return this.values.length > 0 && holds(shape, this.values);
  }

  /** Returns a bit for each candidate in a payload, or in the value of one of its fields. */
  mentionedIn(value: unknown, field = ""): number {
    if (typeof value !== "object" || value === null) {
      const at = this.#fields.has(field) ? this.values.indexOf(value as Literal) : -1;
      return at < 0 ? 0 : 1 << at;
    }
    let bits = 0;
    if (value instanceof Set || value instanceof Map || Array.isArray(value))
      for (const item of value instanceof Set ? storedIn(value) : value.values())
        bits |= this.mentionedIn(item, field);
    else for (const name in value) bits |= this.mentionedIn((value as Fields)[name], name);
    return bits;
  }

  /** Like `mentionedIn`, for an event, which many letters share. */
  mentionedInEvent(event: object): number {
    return this.#memo.getOrInsertComputed(event, () => this.mentionedIn(event));
  }
}

const valuesOf = (shape: Shape): readonly Literal[] => {
  if (shape.kind === "int" && shape.max - shape.min < MAX_CANDIDATES)
    return range(shape.max - shape.min + 1).map((offset) => shape.min + offset);
  if (shape.kind !== "literal") return [];
  return shape.values
    .filter((value) => typeof value === "string" || typeof value === "number")
    .slice(0, MAX_CANDIDATES);
};

/** A schema of literals may have further ones, such as "nil". A wider range is rather one of views. */
const holds = (shape: Shape, values: readonly Literal[]): boolean => {
  const own = valuesOf(shape);
  return (
    (shape.kind === "literal" || own.length === values.length) &&
    values.every((value) => own.includes(value))
  );
};
