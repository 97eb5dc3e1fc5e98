/**
 * The moves of a play, and their names. Links store names, so a name must not depend on the order of
 * enabled actions, and its wording must not change. A name has a head, such as `turn lieutenant1`,
 * and a part for each choice that was made, such as a message of a traitor.
 */
import { isRecord } from "../../base/values.ts";
import { print } from "../../model/schema/print.ts";
import type { ActionKind, Message } from "../../results/trace.ts";

export interface Move {
  readonly head: string;
  readonly kind: ActionKind | "start" | "lie" | "mid-step";
  /** The node that acts or is affected; of a partition, the first of its smaller side. */
  readonly node: string | null;
  /** The message that is delivered, discarded, dropped, duplicated or forged. */
  readonly message?: Message;
  /** Set if an earlier move delivered the message, which a `set` network keeps in flight. */
  readonly isRepeat?: true;
  /** What the player decides; each option adds parts to the name. */
  readonly choices: readonly Choice[];
}

export interface Choice {
  readonly label: string;
  /** The first is the default: for a traitor's message, the truth. */
  readonly options: readonly { readonly label: string; readonly parts: readonly string[] }[];
}

export const joined = (parts: readonly string[]): string => parts.join("; ");

export const partsOf = (name: string): readonly string[] => name.split("; ");

/** Makes a head or a part of words that a model chose. */
export const part = (...words: readonly (string | number)[]): string =>
  words.join(" ").replaceAll(";", "\\u{3b}");

export const messageName = ({ tag, payload }: Pick<Message, "tag" | "payload">): string =>
  isRecord(payload) && Object.keys(payload).length === 0 ? tag : `${tag} ${print(payload)}`;

/** Indexes things by name. Of several with one name, all but the first get a number. */
export const byName = <T>(all: readonly T[], nameOf: (one: T) => string): Map<string, T> => {
  const [named, counts] = [new Map<string, T>(), new Map<string, number>()];
  for (const one of all) {
    const name = nameOf(one);
    const count = (counts.get(name) ?? 0) + 1;
    counts.set(name, count);
    named.set(count === 1 ? name : `${name} (${count})`, one);
  }
  return named;
};
