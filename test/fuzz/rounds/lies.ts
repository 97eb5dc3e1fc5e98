/** Counts the lies in what one traitor sends to one node in a round, as the manual defines them. */
import type { Message } from "./domains.ts";

export interface Cost {
  readonly lies: number;
  /** The number of messages read, plus the positions at which a traitor is wrongly silent. */
  readonly length: number;
}

/** Classifies a traitor's messages relative to those that a loyal node would send. */
export type MessageKind =
  | ("silence" | "change" | "addition" | "truth")
  | ("pair" | "repetition" | "disorder");

export const isCheaper = (one: Cost, other: Cost | undefined): boolean =>
  other === undefined ||
  one.lies < other.lies ||
  (one.lies === other.lies && one.length < other.length);

const at = (messages: readonly Message[], slots: readonly string[]): readonly Message[] =>
  messages.filter(({ slot }) => slots.includes(slot));

const slotsOf = (messages: readonly Message[]): readonly string[] => [
  ...new Set(messages.map(({ slot }) => slot)),
];

const isPrefix = (start: readonly Message[], whole: readonly Message[]): boolean =>
  start.every((message, index) => message === whole[index]);

const agreeAt = (said: readonly Message[], meant: readonly Message[], slots: readonly string[]) => {
  const [actual, truth] = [at(said, slots), at(meant, slots)];
  return actual.length === truth.length && isPrefix(actual, truth);
};

/** Whether further messages could still make this position true. */
export const mayBeTrue = (said: readonly Message[], meant: readonly Message[], slot: string) =>
  isPrefix(at(said, [slot]), at(meant, [slot]));

/**
 * The lies are the fewest positions without which the traitor has said exactly what a loyal node
 * would, in the same order.
 */
export const costOf = (said: readonly Message[], meant: readonly Message[]): Cost => {
  const trueSets: (readonly string[])[] = [[]];
  for (const slot of slotsOf(meant)) {
    const larger = trueSets.map((slots) => [...slots, slot]);
    trueSets.push(...larger.filter((slots) => agreeAt(said, meant, slots)));
  }

  const positions = slotsOf([...said, ...meant]).length;
  return {
    lies: positions - Math.max(...trueSets.map(({ length }) => length)),
    length: said.length + positions - slotsOf(said).length,
  };
};

/** Lists what a traitor does in these messages, to show which features a fuzz run has covered. */
export const kindsIn = (
  said: readonly Message[],
  meant: readonly Message[],
  menu: readonly Message[],
): readonly MessageKind[] => {
  const kinds = slotsOf([...said, ...meant]).flatMap((slot): MessageKind[] => {
    if (agreeAt(said, meant, [slot])) return ["truth"];
    const actual = at(said, [slot]);
    if (actual.length === 0) return ["silence"];
    const distinct = new Set(actual).size;
    return [
      at(meant, [slot]).length === 0 ? "addition" : "change",
      ...(distinct > 1 ? (["pair"] as const) : []),
      ...(distinct < actual.length ? (["repetition"] as const) : []),
    ];
  });
  const sorted = said.toSorted((a, b) => menu.indexOf(a) - menu.indexOf(b));
  return isPrefix(said, sorted) ? kinds : [...kinds, "disorder"];
};
