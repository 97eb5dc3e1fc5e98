/** Replaces credentials in a text: `/send?key=abc12345` becomes `/send?key=[masked:API_KEY]`. */
import { cached } from "../../base/collections.ts";
import { orNull } from "../../base/values.ts";
import { credentialsIn, isCredentialName } from "./credentials.ts";
import type { EnvVariable } from "./variables.ts";

/** A shorter credential could occur in a text by chance. */
const MIN_LENGTH = 8;
/** Default passwords that are also ordinary words of a report. */
const COMMON_WORD = /^(?:postgres|postgresql|password|database|localhost|development|undefined)$/i;
/** A credential that a long label cuts off is masked if at least this many characters are left. */
const MIN_REMAINDER = 4;

/** One way in which a credential may be written. */
interface Spelling {
  readonly variable: string;
  readonly credential: string;
  readonly text: string;
  /** Decides by its context whether an occurrence is the credential, and not ordinary text. */
  readonly isSecretAt: ContextTest;
}

type TextRange = readonly [start: number, end: number];
type ContextTest = (text: string, range: TextRange) => boolean;

/** @param names of the world, its hosts and its properties, which must stay readable. */
export const createMasker = (variables: readonly EnvVariable[], names: readonly string[]) => {
  const isOrdinary = (text: string): boolean =>
    text.length < MIN_LENGTH || COMMON_WORD.test(text) || names.some((name) => name.includes(text));
  const spellings = new Map<string, Spelling>();
  const add = (spelling: Spelling): void =>
    void spellings.getOrInsertComputed(spelling.text, () => spelling);

  for (const [variable, value] of variables)
    for (const credential of credentialsIn(variable, value))
      for (const text of spellingsOf(credential))
        add({
          variable,
          credential,
          text,
          isSecretAt: isOrdinary(text) ? isMarkedAsSecret : () => true,
        });
  // Whatever its variable is called, a value is a credential where a URL has it as in `?token=VALUE`.
  for (const [variable, credential] of variables)
    for (const text of isOrdinary(credential) ? [] : spellingsOf(credential))
      add({ variable, credential, text, isSecretAt: isSecretParameter });

  const all = [...spellings.values()];
  const maskOf = createMasks();
  return cached((text: string): string => maskText(text, all, maskOf));
};

/** Gives different credentials of one variable different masks, so that they never look equal. */
const createMasks = () => {
  const numbersOf = cached((_variable: string) => new Map<string, number>());
  return ({ variable, credential }: Spelling): string => {
    const numbers = numbersOf(variable);
    const number = numbers.getOrInsertComputed(credential, () => numbers.size + 1);
    return `[masked:${variable}${number === 1 ? "" : `:${number}`}]`;
  };
};

/** A credential as it is, and as URLs, JSON, SQL, HTTP headers and binary columns encode it. */
const spellingsOf = (credential: string): readonly string[] => {
  const bytes = Buffer.from(credential);
  const json = JSON.stringify(credential).slice(1, -1);
  const path = new URL(`http://host/${credential}`);
  const query = new URL(`http://host/?${credential}`);
  return [
    credential,
    orNull(() => encodeURIComponent(credential)),
    orNull(() => encodeURI(credential)),
    new URLSearchParams({ "": credential }).toString().slice(1),
    path.pathname.slice(1) + path.search,
    query.search.slice(1),
    json,
    JSON.stringify(json).slice(1, -1),
    credential.replaceAll("'", "''"),
    bytes.toString("latin1"),
    bytes.toString("hex"),
    // This is how `console.log` prints a Buffer.
    bytes.toString("hex").replaceAll(/..(?=.)/g, "$& "),
    ...base64SpellingsOf(bytes),
  ].filter((text): text is string => Boolean(text));
};

/**
 * Base64 encodes groups of three bytes, so a password within `user:password` has one of three
 * spellings. Each omits the characters at its ends that also depend on the neighbouring bytes.
 */
const base64SpellingsOf = (bytes: Buffer): readonly string[] =>
  [0, 1, 2].flatMap((offset) => {
    const shifted = Buffer.concat([Buffer.alloc(offset), bytes]);
    const start = Math.ceil((offset * 4) / 3);
    const end = Math.floor((shifted.length * 4) / 3);
    return (["base64", "base64url"] as const).map((kind) =>
      shifted.toString(kind).slice(start, end),
    );
  });

const maskText = (
  text: string,
  spellings: readonly Spelling[],
  maskOf: (spelling: Spelling) => string,
): string => {
  const ellipses = [...text.matchAll(/ ?… ?| ?\.{3}(?!\.)/g)].map(
    ({ index, 0: mark }): TextRange => [index, index + mark.length],
  );
  const found = spellings.flatMap((spelling) =>
    [...findWhole(text, spelling.text), ...findRemainders(text, spelling.text, ellipses)]
      .filter((range) => spelling.isSecretAt(text, range))
      .map(([start, end]) => ({ start, end, spelling })),
  );

  let masked = "";
  let position = 0;
  const inOrder = found.toSorted((a, b) => a.start - b.start || b.end - a.end);
  for (const { start, end, spelling } of inOrder) {
    if (start >= position) masked += text.slice(position, start) + maskOf(spelling);
    position = Math.max(position, end);
  }
  return masked + text.slice(position);
};

const indicesOf = (part: string, text: string): readonly number[] => {
  const indices: number[] = [];
  for (let index = text.indexOf(part); index >= 0; index = text.indexOf(part, index + 1))
    indices.push(index);
  return indices;
};

const findWhole = (text: string, secret: string): readonly TextRange[] =>
  indicesOf(secret, text).map((start) => [start, start + secret.length]);

/** Whether a range is the whole value of a URL's parameter that is named like a credential. */
const isSecretParameter: ContextTest = (text, [start, end]) => {
  const [, name = ""] = /[?&]([\w-]+)=$/.exec(text.slice(Math.max(0, start - 100), start)) ?? [];
  return (isCredentialName(name) || /^app_?id$/i.test(name)) && !/[\w:%-]/.test(text.charAt(end));
};

/** Whether a range is the X of `://user:X@`, `key=X`, `"password": "X"`, `Bearer X` or `AUTH X`. */
const isMarkedAsSecret: ContextTest = (text, [start, end]) => {
  const before = text.slice(Math.max(0, start - 100), start);
  const next = text.charAt(end);
  if (/\w/.test(next)) return false;
  if (next === "@" && /:\/\/[^\s/:]*:$/.test(before)) return true;
  if (/\b(?:bearer|auth(?: \S+)?) "?$/i.test(before)) return true;
  return isCredentialName(/([\w-]+)\\?["']? ?[=:] ?\\?["']?$/.exec(before)?.[1] ?? "");
};

/** Finds the start of a credential before an ellipsis, and the end of a credential after one. */
const findRemainders = (
  text: string,
  secret: string,
  ellipses: readonly TextRange[],
): readonly TextRange[] => {
  const ranges: TextRange[] = [];
  for (const [start, end] of ellipses) {
    // The characters beside the ellipsis show where in the credential the cut may have fallen.
    if (start >= MIN_REMAINDER)
      for (const index of indicesOf(text.slice(start - MIN_REMAINDER, start), secret)) {
        const head = secret.slice(0, index + MIN_REMAINDER);
        if (text.endsWith(head, start)) ranges.push([start - head.length, start]);
      }
    if (end + MIN_REMAINDER <= text.length)
      for (const index of indicesOf(text.slice(end, end + MIN_REMAINDER), secret)) {
        const tail = secret.slice(index);
        if (text.startsWith(tail, end)) ranges.push([end, end + tail.length]);
      }
  }
  return ranges;
};
