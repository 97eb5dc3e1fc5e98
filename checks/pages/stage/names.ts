/** Short names for nodes, and colours for values. */
import type { Cast } from "./moment.ts";

export interface Names {
  /** Abbreviates the numbered nodes in a text: `server1` becomes `S1`. */
  readonly short: (text: string) => string;
  /** Returns the abbreviation on a node's card, which no other node has. */
  readonly badge: (id: string) => string;
  /** Returns the CSS colour class of the first enumeration value in a text; "" if it has none. */
  readonly hue: (text: string) => string;
}

const HUES = 6;

/** Returns the CSS colour class of a log entry that starts with its term number, or else "". */
export const termHue = (entry: string): string => {
  const term = Number.parseInt(entry);
  return term > 0 ? `hue${1 + ((term - 1) % HUES)}` : "";
};

export const namesOf = ({ nodes, enumerations }: Cast): Names => {
  const shorts = shortNames(nodes.map(({ id }) => id));
  const hues = huesOf(enumerations);
  return {
    short: (text) =>
      text.replace(/[\w-]+/g, (word) => (/\d$/.test(word) && shorts.get(word)) || word),
    badge: (id) => shorts.get(id) ?? id,
    hue: (text) => {
      const word = text.split(/[ ,·→[\]{}]/).find((part) => hues.has(part));
      return word === undefined ? "" : `hue${hues.get(word)}`;
    },
  };
};

/**
 * Abbreviates each node id to the shortest prefix that distinguishes its role, and its number:
 * `server1` becomes `S1`, but `saga` and `stock` become `Sa` and `St`.
 */
export const shortNames = (ids: readonly string[]): ReadonlyMap<string, string> => {
  const nodes = ids.map((id) => ({ id, role: id.replace(/(?<=.)\d+$/, "") }));
  const shorts = nodes.map(({ id, role }) => {
    const [initial = "", ...letters] = role;
    const isShared = (start: string): boolean =>
      nodes.some((other) => other.role !== role && other.role.toUpperCase().startsWith(start));
    let prefix = initial.toUpperCase();
    while (letters.length > 0 && isShared(prefix.toUpperCase())) prefix += letters.shift();
    return `${prefix}${id.slice(role.length)}`;
  });

  // Roles that differ only in the case of their initial keep their full names.
  const isUnique = (short: string): boolean => shorts.indexOf(short) === shorts.lastIndexOf(short);
  return new Map(ids.map((id, index) => [id, isUnique(shorts[index]!) ? shorts[index]! : id]));
};

/** Words for success get green (hue 5) and words for failure red (hue 6), as readers expect. */
const CONVENTIONAL_HUES = [
  [/^(?:yes$|commit|accept|confirm|done)/, 5],
  [/^(?:no$|abort|refus|reject|cancel|fail|lost)/, 6],
] as const;

/**
 * Assigns a colour to each enumeration value, greedily. A value has one colour everywhere, and the
 * values of one enumeration get different colours as long as there are enough. In an enumeration of
 * three or more values, the first is usually an idle phase, and is grey (hue 0).
 */
const huesOf = (enumerations: Cast["enumerations"]): ReadonlyMap<string, number> => {
  const hues = new Map<string, number>();
  for (const words of enumerations)
    for (const [index, word] of words.entries()) {
      if (hues.has(word)) continue;
      const taken = new Set(words.map((other) => hues.get(other)));
      let hue = index === 0 && words.length > 2 ? 0 : 1;
      const conventionalHue = CONVENTIONAL_HUES.find(([pattern]) => pattern.test(word))?.[1];
      if (conventionalHue !== undefined && !taken.has(conventionalHue)) hue = conventionalHue;
      else while (hue < HUES && taken.has(hue)) hue++;
      hues.set(word, hue);
    }

  return hues;
};
