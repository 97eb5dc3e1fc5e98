/**
 * A schema independent of the schema library. Codecs, domains, renaming, arbitraries, JSON and
 * printing are all derived from it.
 */
export type Literal = string | number | boolean | null;

export type Shape =
  | { readonly kind: "literal"; readonly values: readonly Literal[] }
  /** `peer`: another node of the role that the value is for, where that is known. */
  | { readonly kind: "node"; readonly peer?: true }
  | { readonly kind: "int"; readonly min: number; readonly max: number }
  | { readonly kind: "string" }
  | StructShape
  | { readonly kind: "tuple"; readonly items: readonly Shape[] }
  | { readonly kind: "list"; readonly item: Shape; readonly min: number; readonly max: number }
  | SetShape
  /** `record`: a plain object with keys of the shape `key`; otherwise a `Map`. */
  | { readonly kind: "map"; readonly key: Shape; readonly value: Shape; readonly record: boolean }
  | { readonly kind: "union"; readonly members: readonly Shape[] }
  /** A shape narrowed by an author's predicate. */
  | {
      readonly kind: "refined";
      readonly of: Shape;
      readonly holds: (value: unknown) => boolean;
      readonly expected: string;
    };

export interface StructShape extends Signing {
  readonly kind: "struct";
  readonly fields: readonly Field[];
}

/** With signatures, it has the different contents that nodes have signed. */
interface SetShape extends Signing {
  readonly kind: "set";
  readonly item: Shape;
}

interface Signing {
  /** Set if nodes have signed the value. Equal symbols are of one schema. */
  readonly signed?: symbol;
  /** The number of these nodes, if `by` does not name them. */
  readonly needed?: number;
}

export interface Field {
  readonly name: string;
  readonly shape: Shape;
  readonly optional: boolean;
  /** Its `documentation`, which pages show in place of its type. */
  readonly documentation?: string;
}

/** Whether values of a shape have signatures in them. */
export const isSigned = (shape: Shape): boolean =>
  hasSignatures(shape) || partsOf(shape).some(isSigned);

export type SignedShape = (StructShape | SetShape) & { readonly signed: symbol };

/** Whether nodes have signed a value of this shape itself. */
export const hasSignatures = (shape: Shape): shape is SignedShape =>
  (shape.kind === "struct" || shape.kind === "set") && shape.signed !== undefined;

/** The shapes of which a shape consists. */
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
