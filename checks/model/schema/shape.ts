/**
 * `Shape`: a schema representation independent of the schema library. Codecs, domains, node
 * renaming, fast-check arbitraries, JSON and printing are all derived from it.
 */
export type Literal = string | number | boolean | null;

export type Shape =
  | { readonly kind: "literal"; readonly values: readonly Literal[] }
  /** A node id. `peer` restricts it to the other nodes of the same role, where that is known. */
  | { readonly kind: "node"; readonly peer?: true }
  | IntShape
  | { readonly kind: "string" }
  | StructShape
  | { readonly kind: "tuple"; readonly items: readonly Shape[] }
  | { readonly kind: "list"; readonly item: Shape; readonly min: number; readonly max: number }
  | SetShape
  /** A dictionary: a plain object if `record` is true, otherwise a `Map`. */
  | { readonly kind: "map"; readonly key: Shape; readonly value: Shape; readonly record: boolean }
  | { readonly kind: "union"; readonly members: readonly Shape[] }
  /** A schema narrowed by a user-defined predicate. */
  | {
      readonly kind: "refined";
      readonly of: Shape;
      readonly holds: (value: unknown) => boolean;
      readonly expected: string;
    };

/** A whole number. */
interface IntShape {
  readonly kind: "int";
  readonly min: number;
  readonly max: number;
  /** Marks a number that runs down as time passes. */
  readonly countdown?: true;
  /** For a countdown, if time passes in fractions: it is a whole number once multiplied by this. */
  readonly scale?: number;
}

export interface StructShape extends Signing {
  readonly kind: "struct";
  readonly fields: readonly Field[];
}

/**
 * The schema of a set. If marked as signed, the set is a quorum certificate whose signers may have
 * signed different contents.
 */
interface SetShape extends Signing {
  readonly kind: "set";
  readonly item: Shape;
}

interface Signing {
  /**
   * Present if values of this schema are cryptographically signed. The symbol identifies the
   * `signed(...)` call that declared it.
   */
  readonly signed?: symbol;
  /** For a quorum certificate that does not list its signers: the number of signatures needed. */
  readonly needed?: number;
}

export interface Field {
  readonly name: string;
  readonly shape: Shape;
  readonly optional: boolean;
  /** The field's `documentation` annotation, which generated pages show instead of its type. */
  readonly documentation?: string;
}

/** Whether values of a schema contain cryptographic signatures at any depth. */
export const isSigned = (shape: Shape): boolean => signedShapesIn(shape).length > 0;

export type SignedShape = (StructShape | SetShape) & { readonly signed: symbol };

/**
 * Whether a schema is that of a cryptographically signed value. Signed values nested in it do not
 * count.
 */
export const hasSignatures = (shape: Shape): shape is SignedShape =>
  (shape.kind === "struct" || shape.kind === "set") && shape.signed !== undefined;

/** The signed schemas at any depth of a schema, outermost first. */
export const signedShapesIn = (shape: Shape): readonly SignedShape[] =>
  shapesIn(shape).filter(hasSignatures);

/** Whether the values of a signed schema stand for any number of signatures, not for one. */
export const isCertificate = (shape: SignedShape): boolean =>
  shape.kind === "set" ||
  shape.needed !== undefined ||
  shape.fields.some(({ name, shape: { kind } }) => name === "by" && kind === "set");

/** Whether two schemas are the same signed value, or the same kind of certificate of it. */
export const isSameSigned = (a: SignedShape, b: SignedShape): boolean =>
  a.signed === b.signed &&
  a.kind === b.kind &&
  a.needed === b.needed &&
  isCertificate(a) === isCertificate(b);

/** The fields of a struct; none for any other schema. */
export const structFields = (shape: Shape): readonly Field[] =>
  shape.kind === "struct" ? shape.fields : [];

/** The schemas directly nested in a schema. */
export const partsOf = (shape: Shape): readonly Shape[] => {
  switch (shape.kind) {
    case "struct":
      return shape.fields.map((field) => field.shape);
    case "tuple":
      return shape.items;
    case "list":
    case "set":
      return [shape.item];
    case "map":
      return [shape.key, shape.value];
    case "union":
      return shape.members;
    case "refined":
      return [shape.of];
    case "literal":
    case "node":
    case "int":
    case "string":
      return [];
  }
};

/** A schema, then all that are nested in it at any depth. */
export const shapesIn = (shape: Shape): readonly Shape[] => [
  shape,
  ...partsOf(shape).flatMap(shapesIn),
];

/**
 * Whether a value is a plain object. Class instances are not: decoding would lose their methods.
 */
export const isPlainObject = (value: unknown): value is Record<string, unknown> => {
  if (typeof value !== "object" || value === null) return false;
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === Object.prototype || prototype === null;
};
