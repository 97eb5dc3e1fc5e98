/** Errors for unknown names, with the closest known one. */
import { closest, distance } from "fastest-levenshtein";

/** The closest known name, for suggestions; null if none is close. */
export const nearestOf = (name: string, known: readonly string[]): string | null => {
  const begun = known.find((one) => name.length > 2 && one.startsWith(name));
  if (begun !== undefined) return begun;
  const nearest = known.length === 0 ? null : closest(name, [...known]);
  const isNear = nearest !== null && distance(name, nearest) <= Math.max(2, name.length / 2);
  return isNear ? nearest : null;
};

/**
 * The known name that this one misspells by one or two letters; null if it may be intentional.
 * Stricter than `nearestOf`.
 */
export const misspelt = (name: string, known: readonly string[]): string | null => {
  const nearest = known.length === 0 ? null : closest(name, [...known]);
  if (nearest === null) return null;
  const slips = distance(name, nearest);
  return slips <= 2 && slips * 2 < name.length ? nearest : null;
};

/** The longest list of names that is shown as a whole. */
const MANY = 8;
/** The number of names that are shown of a longer one. */
const NEAREST = 3;

interface Whereabouts {
  /** The owner of the names, such as a model. */
  readonly of?: string;
  /** Returns the command that lists all names; null if there is none. */
  readonly list?: () => string | null;
}

/**
 * Says that a name is unknown, and which ones are known. Of many names it shows the nearest, and
 * the command that lists all.
 */
export const unknownName = (
  what: string,
  name: string,
  known: readonly string[],
  { of, list }: Whereabouts = {},
): string => {
  const where = of === undefined ? "" : ` of ${of}`;
  const hint = hintFor(name, known);
  const command = known.length > MANY ? (list?.() ?? null) : null;
  const choice =
    command === null ? allOf(known) : `${fewOf(name, known)}${command} shows all ${known.length}`;
  return `unknown ${what} "${name}"${where}${hint} (${choice})`;
};

/** Suggests the nearest name, unless that would reverse what was meant. */
const hintFor = (name: string, known: readonly string[]): string => {
  const opposite = known.find((one) => negates(one, name) || negates(name, one));
  if (opposite !== undefined) return `; "${opposite}" means the opposite`;
  const near = nearestOf(name, known);
  return near === null ? "" : `; did you mean "${near}"?`;
};

/** `unfair` negates `fair`, and `lossless` negates `lossy`. */
const negates = (negative: string, word: string): boolean =>
  word.length > 3 &&
  [/^(?:un|non?-?|im)(.+)$/i, /^a(sy.+)$/, /^(.+)less$/].some((pattern) => {
    const stem = pattern.exec(negative)?.[1]?.toLowerCase();
    return stem === word || `${stem}y` === word;
  });

const allOf = (known: readonly string[]): string =>
  known.length === 0 ? "there is none" : `known: ${known.join(", ")}`;

/**
 * Lists the nearest names; none where no name is near. Words of names are compared too, so that
 * `paxox` is near `multi-paxos`.
 */
const fewOf = (name: string, known: readonly string[]): string => {
  const first = nearestOf(name, known);
  if (first === null) return "";
  const farness = (one: string): number => distance(name, one) / Math.max(name.length, one.length);
  const rankOf = (one: string): number =>
    one === first ? -1 : Math.min(...[one, ...one.split("-")].map(farness));
  const sorted = known.toSorted((a, b) => rankOf(a) - rankOf(b));
  return `nearest: ${sorted.slice(0, NEAREST).join(", ")}; `;
};
