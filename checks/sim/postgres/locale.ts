/** Creates the scratch database in a locale, which decides the order and the case of text. */
import type { WorldAssumption } from "../kernel/caveats.ts";
import { type Backend, SqlError } from "./backend.ts";

interface LocaleChoice {
  /** The clauses for `CREATE DATABASE`. */
  readonly clauses: string;
  /** What the verdict must assume, if this is not quite the locale that was wanted. */
  readonly assumption?: WorldAssumption;
}

/**
 * The default locales, best first. They sort by code point, which is the
 * same on every machine. All but the last know the case of letters beyond ASCII.
 */
const DEFAULTS: readonly LocaleChoice[] = [
  { clauses: "LC_CTYPE 'C.UTF-8'" },
  { clauses: "LC_CTYPE 'en_US.UTF-8'" },
  { clauses: "", assumption: { kind: "ascii-case" } },
];

/** Whether text has a letter that the locale C does not know as one. */
const hasNonAsciiLetter = (text: string): boolean => /[^\P{L}\p{ASCII}]/u.test(text);

const SORTS = /\border\s+by\b|\b(?:min|max)\s*\(/i;

/** Whether some SQL or a parameter could show the difference that a locale's assumption names. */
export const revealsLocale = (text: string, { kind }: WorldAssumption): boolean =>
  kind === "icu-locale" ? SORTS.test(text) : hasNonAsciiLetter(text);

/** The SQLSTATE with which `CREATE DATABASE` rejects the name of a locale. */
const UNKNOWN_LOCALE = "42809";

/** Returns a row if a database can have the ICU locale $1, which takes PostgreSQL 15. */
const HAS_ICU_LOCALE = `SELECT FROM pg_collation
  WHERE collname = $1 || '-x-icu' AND current_setting('server_version_num')::int >= 150000`;

/** Whether a value can name a locale. Such a name needs no escaping in SQL. */
export const isLocaleName = (value: unknown): boolean =>
  typeof value === "string" && /^[\w.@-]+$/.test(value);

/** Lists the system's locale of a name, and then ICU's, since many machines install no locales. */
const choicesFor = async (admin: Backend, locale: string): Promise<LocaleChoice[]> => {
  const system = { clauses: `ENCODING 'UTF8' LOCALE '${locale}'` };
  const tag = locale.split(".")[0]!.replace("_", "-");
  if ((await admin.query(HAS_ICU_LOCALE, [tag])).length === 0) return [system];

  const assumption = { kind: "icu-locale", tag, locale } as const;
  const icu = DEFAULTS.map(({ clauses }) => ({
    clauses: `ENCODING 'UTF8' LOCALE_PROVIDER icu ICU_LOCALE '${tag}' ${clauses}`,
  }));
  return tag === locale ? icu : [system, ...icu.map(({ clauses }) => ({ clauses, assumption }))];
};

/**
 * Runs a `CREATE DATABASE` in the given locale, or else in the first of `DEFAULTS` that exists.
 * @returns what the verdict must assume.
 */
export const createInLocale = async (
  admin: Backend,
  createSql: string,
  locale: string | undefined,
): Promise<WorldAssumption[]> => {
  const choices = locale === undefined ? DEFAULTS : await choicesFor(admin, locale);
  for (const { clauses, assumption } of choices)
    try {
      await admin.run(`${createSql} ${clauses}`);
      return assumption === undefined ? [] : [assumption];
    } catch (error) {
      if (!(error instanceof SqlError) || error.code !== UNKNOWN_LOCALE) throw error;
    }
  throw new Error(`PostgreSQL has no locale ${locale}: \`locale -a\` lists those of its machine`);
};
