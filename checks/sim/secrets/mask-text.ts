/** Replaces credentials in a text: `/send?key=abc12345` becomes `/send?key=[masked:API_KEY]`. */
import { orNull } from "../../base/values.ts";
import { credentialsIn, isCredentialName } from "./credentials.ts";
import type { EnvVariable } from "./variables.ts";

/** A shorter credential could occur in a text by chance. */
const MIN_LENGTH = 8;
/** Default passwords that are also ordinary words of a report. */
const COMMON_WORD = /^(?:postgres|postgresql|password|database|localhost|development|undefined)$/i;
/** If a label has cut a credential off, the remainder is masked from this length on. */
const MIN_REMAINDER = 4;

/** One way in which a credential may be written. */
interface Spelling {
  readonly variable: string;
  readonly text: string;
  /** Whether the same text may mean something else, so that its context must mark it as secret. */
  readonly isAmbiguous: boolean;
}

type TextRange = readonly [start: number, end: number];

/** @param names of the world, its hosts and its properties, which must stay readable. */
export const createMasker = (variables: readonly EnvVariable[], names: readonly string[]) => {
  const spellings = new Map<string, Spelling>();
  for (const [variable, value] of variables)
    for (const text of credentialsIn(variable, value).flatMap(spellingsOf)) {
      const isAmbiguous =
        text.length < MIN_LENGTH ||
        COMMON_WORD.test(text) ||
        names.some((name) => name.includes(text));
      if (!spellings.has(text)) spellings.set(text, { variable, text, isAmbiguous });
    }

  const all = [...spellings.values()];
  return (text: string): string => maskText(text, all);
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

const maskText = (text: string, spellings: readonly Spelling[]): string => {
  const ellipses = [...text.matchAll(/ ?… ?|\.{3}(?!\.)/g)].map(({ index, 0: mark }): TextRange => [
    index,
    index + mark.length,
  ]);
  const found = spellings.flatMap((spelling) =>
    [...findWhole(text, spelling), ...findRemainders(text, spelling, ellipses)].map(
      ([start, end]) => ({ start, end, variable: spelling.variable }),
    ),
  );

  let masked = "";
  let position = 0;
  const inOrder = found.toSorted((a, b) => a.start - b.start || b.end - a.end);
  for (const { start, end, variable } of inOrder) {
    if (start >= position) masked += `${text.slice(position, start)}[masked:${variable}]`;
    position = Math.max(position, end);
  }
  return masked + text.slice(position);
};

const findWhole = (text: string, { text: secret, isAmbiguous }: Spelling): readonly TextRange[] => {
  const ranges: TextRange[] = [];
  for (let start = text.indexOf(secret); start >= 0; start = text.indexOf(secret, start + 1)) {
    const range = [start, start + secret.length] as const;
    if (!isAmbiguous || isMarkedAsSecret(text, range)) ranges.push(range);
  }
  return ranges;
};

/** Whether a range is the X of `://user:X@`, `key=X`, `"password": "X"`, `Bearer X` or `AUTH X`. */
const isMarkedAsSecret = (text: string, [start, end]: TextRange): boolean => {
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
  { text: secret, isAmbiguous }: Spelling,
  ellipses: readonly TextRange[],
): readonly TextRange[] => {
  const ranges: TextRange[] = [];
  const maxLength = Math.min(secret.length, text.length);
  for (const [start, end] of isAmbiguous ? [] : ellipses)
    for (let length = MIN_REMAINDER; length < maxLength; length++) {
      if (text.endsWith(secret.slice(0, length), start)) ranges.push([start - length, start]);
      if (text.startsWith(secret.slice(-length), end)) ranges.push([end, end + length]);
    }
  return ranges;
};
