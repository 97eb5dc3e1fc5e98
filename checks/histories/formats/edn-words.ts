/** Parses EDN scalars: numbers, names, characters and string escapes. */

type Scalar = null | boolean | number | bigint | string;

/** Parses an EDN keyword, symbol, number or constant; `undefined` if the token is invalid. */
export const valueOfWord = (word: string): Scalar | undefined => {
  if (word.startsWith(":")) return word.length === 1 ? undefined : word.slice(1);
  if (/^[+-]?\d/.test(word)) return numberOf(word);
  if (CONSTANTS.has(word)) return CONSTANTS.get(word);
  return word.startsWith("##") ? undefined : word;
};

const CONSTANTS: ReadonlyMap<string, Scalar> = new Map<string, Scalar>([
  ["nil", null],
  ["true", true],
  ["false", false],
  ["##NaN", Number.NaN],
  ["##Inf", Infinity],
  ["##-Inf", -Infinity],
]);

const numberOf = (word: string): number | bigint | undefined => {
  if (/^[+-]?(?:0|[1-9]\d*)N?$/.test(word)) return integerOf(word);
  const [above, below, ...others] = word.split("/");
  if (below === undefined) return decimalOf(word);
  const isRatio = others.length === 0 && /^[+-]?\d+$/.test(above!) && /^\d*[1-9]\d*$/.test(below);
  return isRatio ? Number(above) / Number(below) : undefined;
};

const integerOf = (word: string): number | bigint => {
  const digits = word.replace("N", "");
  const value = Number(digits);
  return Number.isSafeInteger(value) ? value : BigInt(digits.replace("+", ""));
};

const decimalOf = (word: string): number | undefined =>
  /^[+-]?(?:0|[1-9]\d*)(?:\.\d*)?(?:[eE][+-]?\d+)?M?$/.test(word)
    ? Number(word.replace("M", ""))
    : undefined;

/** Decodes the EDN character literal `\NAME`; `undefined` if it is invalid. */
export const characterNamed = (name: string): string | undefined =>
  /^[^]$/u.test(name) ? name : (NAMED.get(name) ?? byNumber(name));

const NAMED = new Map([
  ["newline", "\n"],
  ["return", "\r"],
  ["space", " "],
  ["tab", "\t"],
  ["backspace", "\b"],
  ["formfeed", "\f"],
]);

const byNumber = (name: string): string | undefined =>
  /^u[\da-fA-F]{4}$/.test(name)
    ? String.fromCharCode(Number.parseInt(name.slice(1), 16))
    : undefined;

/** Decodes string escapes. Calls `onInvalid` with an unknown escape and its offset. */
export const unescaped = (text: string, onInvalid: (escape: string, at: number) => never): string =>
  text.replaceAll(
    /\\(u[\da-fA-F]{4}|[^])/g,
    (escape, name: string, at: number) =>
      ESCAPED.get(name) ?? byNumber(name) ?? onInvalid(escape, at),
  );

const ESCAPED = new Map([
  ["n", "\n"],
  ["r", "\r"],
  ["t", "\t"],
  ["b", "\b"],
  ["f", "\f"],
  ['"', '"'],
  ["\\", "\\"],
]);
