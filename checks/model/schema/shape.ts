/**
 * `Shape`: a schema representation independent of the schema library. Codecs, domains, node
 * renaming, fast-check arbitraries, JSON and printing are all derived from it.
 */
export type Literal = string | number | boolean | null;

export type Shape =
  | { readonly kind: "literal"; readonly values: readonly Literal[] }
  /** A node id. `peer` restricts it to the other nodes of the same role, where that is known. */
  | { readonly kind: "node"; readonly peer?: true }
  | { readonly kind: "int"; readonly min: number; readonly max: number }
  | { readonly kind: "string" }
  | StructShape
  | { readonly kind: "tuple"; readonly items: readonly Shape[] }
  | { readonly kind: "list"; readonly item: Shape; readonly min: number; readonly max: number }
  | SetShape
  /** A dictionary: a plain object if `record` is true, otherwise a `Map`. */
  | { readonly kind: "map"; readonly key: Shape; readonly value: Shape; readonly record: boolean }
  | { readonly kind: "union"; readonly members: readonly Shape[] }
  /** A shape narrowed by a user-defined predicate. */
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

/** A set. If signed, it is a certificate whose signers may have signed different contents. */
interface SetShape extends Signing {
  readonly kind: "set";
  readonly item: Shape;
}

interface Signing {
  /** Set if the value is signed. The symbol identifies the `signed(...)` schema. */
  readonly signed?: symbol;
  /** For a certificate that does not list its signers in `by`: the number of signatures needed. */
  readonly needed?: number;
}

export interface Field {
  readonly name: string;
  readonly shape: Shape;
  readonly optional: boolean;
  /** The field's `documentation` annotation, which generated pages show instead of its type. */
  readonly documentation?: string;
}

/** Whether values of a shape contain signatures at any depth. */
export const isSigned = (shape: Shape): boolean =>
  hasSignatures(shape) || partsOf(shape).some(isSigned);

export type SignedShape = (StructShape | SetShape) & { readonly signed: symbol };

/** Whether the shape itself is signed, ignoring nested shapes. */
export const hasSignatures = (shape: Shape): shape is SignedShape =>
  (shape.kind === "struct" || shape.kind === "set") && shape.signed !== undefined;

/** The direct child shapes of a shape. */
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
