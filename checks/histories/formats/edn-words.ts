/** Parses EDN scalars: numbers, names, characters and string escapes. */

/** A value that JSON lacks: its text in EDN, the same for equal ones, and what it resembles. */
export interface EdnLiteral {
  readonly text: string;
  readonly lookalike: string | number;
}

type Scalar = null | boolean | number | EdnLiteral;

/** Parses an EDN symbol, number or constant; `undefined` if the token is invalid. */
export const valueOfWord = (word: string): Scalar | undefined => {
  if (CONSTANTS.has(word)) return CONSTANTS.get(word);
  if (/^[+-]?\d/.test(word)) return numberOf(word.replace(/^\+/, ""));
  return word.startsWith("##") || word === ":" ? undefined : { text: `'${word}`, lookalike: word };
};

const CONSTANTS: ReadonlyMap<string, Scalar> = new Map<string, Scalar>([
  ["nil", null],
  ["true", true],
  ["false", false],
  ...["##NaN", "##Inf", "##-Inf"].map((text) => [text, { text, lookalike: text }] as const),
]);

const numberOf = (word: string): Scalar | undefined => {
  if (/^-?(?:0|[1-9]\d*)N?$/.test(word)) return integerOf(word.replace("N", ""));
  if (/^0x[\da-f]+$/i.test(word)) return integerOf(word);
  if (/^-?\d+\/0*[1-9]\d*$/.test(word)) {
    const [above, below] = word.split("/");
    return resembling(word, Number(above) / Number(below));
  }
  if (!/^-?(?:0|[1-9]\d*)(?:\.\d*)?(?:[eE][+-]?\d+)?M?$/.test(word)) return undefined;
  const value = Number(word.replace("M", ""));
  if (word.endsWith("M")) return resembling(word.length > 16 ? word : `${value}M`, value);
  if (!Number.isFinite(value)) return resembling(word, value);
  return Number.isInteger(value) ? resembling(`${value}.0`, value) : value;
};

const integerOf = (digits: string): Scalar => {
  const value = Number(digits);
  return Number.isSafeInteger(value) ? value : { text: `${digits}N`, lookalike: digits };
};

const resembling = (text: string, value: number): EdnLiteral => ({
  text,
  lookalike: Number.isFinite(value) ? value : text,
});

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
  /^u[\da-fA-F]{4}$/.test(name) ? JSON.parse(`"\\${name}"`) : undefined;

/** Decodes string escapes. Calls `onInvalid` with an unknown escape and its offset. */
export const unescaped = (text: string, onInvalid: (escape: string, at: number) => never): string =>
  text.replaceAll(ESCAPE, (escape, known: string | undefined, at: number) =>
    known === undefined ? onInvalid(escape, at) : JSON.parse(`"${escape}"`),
  );

/** Any escape. Captures those of EDN, which JSON has too. */
const ESCAPE = /\\(?:(u[\da-fA-F]{4}|[nrtbf"\\])|[^])/g;
