/**
 * A *label* is something that a step does in a round, and that a lemma can forbid, such as "sees a
 * quorum of prevotes for b".
 *
 * Invariant: a step's labels do not depend on how rounds are divided into classes, since the
 * induction chooses that division by the first forbidden label.
 */
import { print } from "../../../model/schema/print.ts";
import { contentKey } from "../flows/extraction/alphabet.ts";
import { isRoundClass, mapFields, movedTo, ROUND_D, type RoundClass } from "./rounds/classes.ts";

/** A label without its round. Kinds are compared by identity. */
export interface LabelKind {
  readonly index: number;
  readonly sort: "quorum" | "evidence" | "decision" | "message" | "change";
  /** The role that takes the step, or "node" for any role. */
  readonly role: string;
  /** With `noun`, what the step does: "sees a quorum of" and "prevotes", for example. */
  readonly verb: string;
  readonly noun: string;
  /** The vote, message or decision that the label is about, with `ROUND_D` in place of each round. */
  readonly subject: unknown;
  /** The subject's fields other than rounds, such as `value` and "b". */
  readonly values: readonly (readonly [field: string, text: string])[];
}

/** The description from which a `LabelKind` is made. Any rounds in its subject are ignored. */
export type LabelWords = Omit<LabelKind, "index" | "values">;

export interface RoundLabel<Round = RoundClass> {
  readonly kind: LabelKind;
  readonly round: Round;
}

export class LabelKinds {
  readonly #kinds = new Map<string, LabelKind>();

  of({ sort, role, verb, noun, subject: data }: LabelWords): LabelKind {
    const subject = movedTo(ROUND_D, data ?? null);
    return this.#kinds.getOrInsertComputed(
      JSON.stringify([sort, role, verb, noun, contentKey(subject)]),
      () => {
        const values: [string, string][] = [];
        mapFields(subject, (leaf, field) => {
          if (leaf !== null && !isRoundClass(leaf))
            values.push([field, typeof leaf === "string" ? leaf : print(leaf)]);
        });
        return { index: this.#kinds.size, sort, role, verb, noun, subject, values };
      },
    );
  }
}

/** Prints the subject of a label: `b`, or `(slot 1, request b)` if it has several fields. */
export const labelSubjectText = ({ values }: LabelKind): string =>
  values.length > 1
    ? `(${values.map((pair) => pair.join(" ").trim()).join(", ")})`
    : (values[0]?.[1] ?? "no value");
