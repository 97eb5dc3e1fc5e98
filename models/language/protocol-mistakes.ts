/**
 * Turns a misplaced or missing `S.Struct` in a vocabulary into one compile error. Without this, the
 * compiler would forget all types of the vocabulary, and report every rule that uses them as well.
 *
 * The argument of `vocabulary` is checked against a copy of itself in which each mistake is replaced
 * by an explanation. The rest of the model is typed by a copy in which each mistake is corrected.
 */
import type {
  Consistent,
  Empty,
  Fields,
  Kind,
  Vocabulary,
  WrittenVocabulary,
} from "./protocol-vocabulary.ts";
import type { Schema as S } from "./schema.ts";

/**
 * The type that the argument of `vocabulary` must have.
 * @typeParam V the argument's type; the compiler infers plain `WrittenVocabulary` if it has a mistake
 * @typeParam Written the argument's type, with any mistakes
 */
export type VocabularyArgument<V extends WrittenVocabulary, Written> = WrittenVocabulary extends V
  ? Written extends WrittenVocabulary
    ? Written
    : NoInfer<Explained<Written>>
  : V & Consistent<V>;

/** The vocabulary that types the rest of a model: `V`, or else `Written` without its mistakes. */
export type Intended<V extends WrittenVocabulary, Written> = WrittenVocabulary extends V
  ? Written extends WrittenVocabulary
    ? WithParameters<V>
    : Rewritten<Written, "correct"> extends infer Corrected extends WrittenVocabulary
      ? WithParameters<Corrected>
      : Vocabulary
  : WithParameters<V>;

type WithParameters<V extends WrittenVocabulary> = V extends Vocabulary
  ? V
  : V & { readonly parameters: S.Struct<Empty> };

/** A vocabulary with a mistake of another kind is checked against the plain `WrittenVocabulary`. */
type Explained<Written> =
  Rewritten<Written, "correct"> extends WrittenVocabulary
    ? Rewritten<Written, "explain">
    : WrittenVocabulary;

type Purpose = "correct" | "explain";

type Rewritten<V, P extends Purpose> = {
  [K in keyof V]: K extends "parameters" | "history"
    ? AsSchema<V[K], P>
    : K extends "roles" | "stores"
      ? { [Name in keyof V[K]]: RewrittenPart<V[K][Name], P> }
      : K extends "store"
        ? RewrittenPart<V[K], P>
        : V[K];
};

/** Rewrites the declaration of a role or a store. */
type RewrittenPart<Part, P extends Purpose> = {
  [K in keyof Part]: K extends "state" | "key" | "value" | "id"
    ? AsSchema<Part[K], P>
    : K extends Kind | "updates"
      ? { [Tag in keyof Part[K]]: AsFields<Part[K][Tag], P> }
      : Part[K];
};

type AsSchema<T, P extends Purpose> = T extends Fields
  ? { correct: S.Struct<T>; explain: FieldsInAStruct }[P]
  : T;

type AsFields<T, P extends Purpose> = T extends S.Schema.AnyNoContext & { readonly fields: infer F }
  ? { correct: F; explain: FieldsWithoutAStruct }[P]
  : T;

// Uninhabited types. The compiler quotes the name of the missing property, which says what to write.
interface FieldsInAStruct {
  /** Allows any field, so that the compiler reports the missing property below, not an extra one. */
  readonly [field: string]: unknown;
  readonly "a schema is needed here: write S.Struct({ ... }) around these fields": never;
}
interface FieldsWithoutAStruct {
  readonly "plain fields are needed here: write { ... } without S.Struct, or TheStruct.fields": never;
}
