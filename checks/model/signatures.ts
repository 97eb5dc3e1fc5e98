/**
 * Finds signatures in values, and tells whose are missing to whoever would make such a value. A
 * certificate counts as one signed value for each node in it.
 */
import { codecOf, type Codec } from "./schema/codec.ts";
import { accepts } from "./schema/explain.ts";
import { chooserOf } from "./schema/members.ts";
import { print } from "./schema/print.ts";
import {
  hasSignatures,
  partsOf,
  type Shape,
  type SignedShape,
  type StructShape,
} from "./schema/shape.ts";
import { subsetsOf } from "./schema/domain.ts";

/** A value that a node has signed, with its id as `by`, or as many as a certificate needs. */
export interface SignedValue {
  /** The number of its schema. */
  readonly schema: number;
  readonly value: unknown;
}

/** A schema of signed values. */
interface Schema {
  readonly shape: Shape;
  readonly codec: Codec;
  /** Keys of values that were asked for: most are asked for again and again. */
  readonly keys: WeakMap<object, string>;
  /** Null unless it is a certificate that names nobody. */
  readonly proves: Pick<Certificate, "votes" | "needed"> | null;
}

/** A certificate that names nobody. */
export interface Certificate {
  readonly schema: number;
  /** The schema of the votes that it needs, and their number. */
  readonly votes: number;
  readonly needed: number;
  readonly isMixed: boolean;
}

/** Whether signatures of this node, or this signed value, are there. */
type IsOwn = (id: string) => boolean;
type Has = (key: string) => boolean;

type Finder = (value: unknown) => readonly SignedValue[];

const NOTHING: readonly SignedValue[] = [];

export class Signatures {
  readonly #ids: readonly string[];
  readonly #schemas: Schema[] = [];
  readonly #numbers = new Map<symbol | string, number>();
  readonly #finders = new WeakMap<Shape, Finder | null>();

  /** @param shapes of all messages and states. */
  constructor(shapes: readonly Shape[], ids: readonly string[]) {
    this.#ids = ids;
    for (const shape of shapes) this.#register(shape);
  }

  /** Whether the model signs nothing. */
  get isEmpty(): boolean {
    return this.#schemas.length === 0;
  }

  /** The number of the schema of signed values. */
  schemaOf = (shape: SignedShape): number => this.#numbers.get(this.#nameOf(shape))!;

  /** The schemas of which a value of this shape can be made: its own, and that of its votes. */
  schemasOf(shape: SignedShape): readonly number[] {
    const schema = this.schemaOf(shape);
    const { proves } = this.#schemas[schema]!;
    return proves === null ? [schema] : [schema, proves.votes];
  }

  /** The schemas of all signed values that matter to whoever makes a value of this shape. */
  schemasWithin(shape: Shape): readonly number[] {
    const own = hasSignatures(shape) ? this.schemasOf(shape) : [];
    return [...own, ...partsOf(shape).flatMap((inner) => this.schemasWithin(inner))];
  }

  /** All certificates that name nobody. */
  get certificates(): readonly Certificate[] {
    return this.#schemas.flatMap(({ proves, shape }, schema) =>
      proves === null ? [] : [{ ...proves, schema, isMixed: shape.kind === "set" }],
    );
  }

  shape = (schema: number): Shape => this.#schemas[schema]!.shape;
  codec = (schema: number): Codec => this.#schemas[schema]!.codec;

  keyOf = ({ schema, value }: SignedValue): string => {
    const { keys, codec } = this.#schemas[schema]!;
    const key = keys.get(value as object) ?? `${schema} ${codec.encode(value).join()}`;
    keys.set(value as object, key);
    return key;
  };

  /** All signed values within a value, those inside of others included. */
  within(shape: Shape, value: unknown): readonly SignedValue[] {
    return this.#finderOf(shape)?.(value) ?? NOTHING;
  }

  /** Whether a signed value can be passed on, or made from the signatures that are there. */
  canMake(signed: SignedValue, isOwn: IsOwn, has: Has): boolean {
    const { schema, value } = signed;
    const { proves } = this.#schemas[schema]!;
    if (proves === null) return isOwn((value as Vote).by) || has(this.keyOf(signed));
    const contents = value instanceof Set ? [...(value as ReadonlySet<object>)] : [value as object];
    const signers = contents.map((one) => this.#signersOf(proves.votes, one, isOwn, has));
    const isProved =
      contents.length <= proves.needed &&
      new Set(signers.flat()).size >= proves.needed &&
      haveOneEach(signers);
    return isProved || has(this.keyOf(signed));
  }

  /**
   * The other certificates that can be put together from some of the signatures in one that names
   * nobody, whoever has signed it.
   */
  partsOfCertificate({ schema, value }: SignedValue): readonly SignedValue[] {
    const { proves } = this.#schemas[schema]!;
    if (proves === null) return NOTHING;
    const contents = value instanceof Set ? [...(value as ReadonlySet<object>)] : [value as object];
    return this.certificates.flatMap(({ votes, needed, isMixed, schema: other }) => {
      if (other === schema || votes !== proves.votes || needed > proves.needed) return [];
      // Of a part of the contents, only one signature each is certain.
      const fits = ({ length }: readonly object[]): boolean =>
        length > 0 &&
        (isMixed || length === 1) &&
        (length === contents.length ? length <= needed : length === needed);
      return subsetsOf(contents)
        .filter(fits)
        .map((some) => ({ schema: other, value: isMixed ? new Set(some) : some[0] }));
    });
  }

  /** The nodes whose signatures under these contents are there. */
  #signersOf(schema: number, contents: object, isOwn: IsOwn, has: Has): readonly string[] {
    return this.#ids.filter(
      (by) => isOwn(by) || has(this.keyOf({ schema, value: { ...contents, by } })),
    );
  }

  /** The first signed value in another that cannot be made; null if there is none. */
  missing(shape: Shape, value: unknown, isOwn: IsOwn, has: Has): SignedValue | null {
    return this.within(shape, value).find((signed) => !this.canMake(signed, isOwn, has)) ?? null;
  }

  /** Names the signatures that are missing where a signed value cannot be made. */
  lacking({ schema, value }: SignedValue): string {
    const { proves } = this.#schemas[schema]!;
    return proves === null
      ? `signature of ${(value as Vote).by} under ${print(value)}`
      : `${proves.needed} signatures for the certificate ${print(value)}`;
  }

  #register(shape: Shape): void {
    for (const inner of partsOf(shape)) this.#register(inner);
    if (!hasSignatures(shape)) return;
    const contents = (shape.kind === "set" ? shape.item : shape) as StructShape;
    const fields = contents.fields.filter(({ name }) => name !== "by");
    const by = { name: "by", shape: { kind: "node" }, optional: false } as const;
    const votes = this.#add(shape.signed, { kind: "struct", fields: [...fields, by] }, null);
    if (shape.needed === undefined) return;
    const { signed: _, ...plain } = shape;
    this.#add(this.#nameOf(shape), plain, { votes, needed: shape.needed });
  }

  /** Certificates of the same votes that need equally many of them are of one schema. */
  #nameOf({ kind, signed, needed }: SignedShape): symbol | string {
    return needed === undefined ? signed : `${kind} of ${needed} ${this.#numbers.get(signed)}`;
  }

  #add(name: symbol | string, shape: Shape, proves: Schema["proves"]): number {
    const known = this.#numbers.get(name);
    if (known !== undefined) return known;
    const schema = { shape, codec: codecOf(shape, this.#ids), keys: new WeakMap(), proves };
    this.#numbers.set(name, this.#schemas.length);
    return this.#schemas.push(schema) - 1;
  }

  #finderOf(shape: Shape): Finder | null {
    const known = this.#finders.get(shape);
    if (known !== undefined) return known;
    const finder = this.#compiled(shape);
    this.#finders.set(shape, finder);
    return finder;
  }

  #compiled(shape: Shape): Finder | null {
    if (!hasSignatures(shape) && partsOf(shape).every((inner) => this.#finderOf(inner) === null))
      return null;
    const find = (inner: Shape): Finder => this.#finderOf(inner) ?? (() => NOTHING);
    switch (shape.kind) {
      case "struct":
        return this.#ofStruct(shape, find);
      case "tuple": {
        const items = shape.items.map(find);
        return (value) => items.flatMap((each, at) => each((value as readonly unknown[])[at]));
      }
      case "list":
      case "set": {
        const each = find(shape.item);
        const inside: Finder = (value) => Array.from(value as Iterable<unknown>).flatMap(each);
        if (!hasSignatures(shape)) return inside;
        const schema = this.schemaOf(shape);
        return (value) => [...inside(value), { schema, value }];
      }
      case "map": {
        const [key, item] = [find(shape.key), find(shape.value)];
        const entries = (value: unknown) =>
          value instanceof Map ? [...value] : Object.entries(value as object);
        return (value) => entries(value).flatMap(([name, one]) => [...key(name), ...item(one)]);
      }
      case "union": {
        const members = shape.members.map(find);
        const choose = chooserOf(shape.members, accepts);
        return (value) => members[choose(value)]?.(value) ?? NOTHING;
      }
      case "refined":
        return find(shape.of);
      case "literal":
      case "node":
      case "int":
      case "string":
        return null;
    }
  }

  #ofStruct(shape: StructShape, find: (shape: Shape) => Finder): Finder {
    const fields = shape.fields.map((field) => [field.name, find(field.shape)] as const);
    const inside: Finder = (value) =>
      fields.flatMap(([name, each]) => each((value as Readonly<Record<string, unknown>>)[name]));
    if (!hasSignatures(shape)) return inside;
    const schema = this.schemaOf(shape);
    if (shape.needed !== undefined) return (value) => [...inside(value), { schema, value }];
    return (value) => {
      const { by, ...fields } = value as { readonly by: string | ReadonlySet<string> };
      if (typeof by === "string") return [...inside(value), { schema, value }];
      return [
        ...inside(value),
        ...Array.from(by, (id) => ({ schema, value: { ...fields, by: id } })),
      ];
    };
  }
}

type Vote = { readonly by: string };

/** Whether each list can give one of its members, all of them different. */
export const haveOneEach = (
  [first, ...others]: readonly (readonly string[])[],
  taken: readonly string[] = [],
): boolean =>
  first === undefined ||
  first.some((id) => !taken.includes(id) && haveOneEach(others, [...taken, id]));
