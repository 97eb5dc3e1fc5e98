/**
 * Decides which values of environment variables are credentials. "Secrets" in docs/APPLICATIONS.md
 * states this rule for users.
 */
import { unescape } from "node:querystring";

/** Matches a word that marks a credential, also at the end of a compound such as `PGPASSWORD`. */
const SECRET_WORD =
  /(?:key|secret|token|password|passwd|passphrase|credential)s?$|^(?:pass|pwd?|auth|authorization|bearer|jwt|pat|salt|pepper|sig|signature|mnemonic)$/;

/** Matches the last word of a name that describes a credential but holds none, as `TOKEN_TTL` does. */
const SETTING_WORD =
  /^(?:url|uri|endpoint|host|domain|port|path|file|dir|sock|name|user|username|email|prefix|header|type|mode|method|provider|strategy|algorithm|issuer|audience|scope|region|ttl|timeout|expiry|expiration|in|ms|seconds|length|rounds|enabled)s?$/;

/** Matches the last word of a name whose value may look random although it is public. */
const IDENTIFIER_WORD = /^(?:id|sha|commit|revision|version|path|dir|pwd)$/;

/** Splits `STRIPE_KEY_2` or `stripeKey` into `stripe` and `key`. */
const wordsOfName = (name: string): readonly string[] =>
  (name.match(/[A-Z]+(?![a-z])|[A-Z]?[a-z]+/g) ?? []).map((word) => word.toLowerCase());

/** Whether a variable, a URL's parameter or a field is named like a credential. */
export const isCredentialName = (name: string): boolean => {
  const words = wordsOfName(name);
  // In a shell, PWD is the working directory.
  if (name === "PWD" || SETTING_WORD.test(words.at(-1) ?? "")) return false;
  return words.some((word) => SECRET_WORD.test(word));
};

/** Returns the parts of a variable's value that must not be shown. */
export const credentialsIn = (name: string, value: string): readonly string[] => {
  const words = wordsOfName(name);
  return [
    // An application may split a list of keys, or send a private key line by line.
    ...(isCredentialName(name) ? [value, ...value.split(/[\s,;]+|\\n/).filter(isLongPart)] : []),
    ...embeddedIn(value).flatMap((text) => [text, unescape(text)]),
    ...(words.includes("webhook") ? (value.match(/(?<=^https:.*\/)[\w-]{16,}$/) ?? []) : []),
    ...(IDENTIFIER_WORD.test(words.at(-1) ?? "") ? [] : randomPartsOf(value)),
  ].filter((text) => text.trim() !== "");
};

const isLongPart = (part: string): boolean => part.length >= 12;

/** The credentials within a URL, a connection string or JSON. */
const embeddedIn = (value: string): readonly string[] => {
  const logins = value.matchAll(/:\/\/[^\s/:]*:([^\s/]+)@|https?:\/\/([^\s/:]+):?@/g);
  const fields = value.matchAll(/\b([\w-]{1,64})(?==([^\s&;#]+)|" *: *"([^"]+))/g);
  return [
    ...[...logins].map(([, password, token]) => password ?? token!),
    ...[...fields]
      .filter(([, field]) => isCredentialName(field!))
      .map(([, , plain, quoted]) => plain ?? quoted!),
  ];
};

/** The words that contain 20 letters and digits in a row, such as `sk_live_4eC39HqLyjWDarjtT1zd`. */
const randomPartsOf = (value: string): readonly string[] =>
  (value.match(/[\w+-]+/g) ?? []).filter((word) =>
    word.match(/[a-z\d]{20,}/gi)?.some((run) => /\d[a-z]/i.test(run) && /[a-z]\d/i.test(run)),
  );
