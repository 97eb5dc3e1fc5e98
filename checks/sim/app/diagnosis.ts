/** Explains why an application or its migrator has failed to start, from what it has printed. */
import { stripVTControlCharacters } from "node:util";
import { truncated } from "../../base/text.ts";

const MAX_QUOTE = 300;

/** The lines that may state a failure, from the most telling kind to the least. */
const COMPLAINTS = [/(?:error|exception)(?: \[\w+\])?: \w/i, /error|invalid|missing|fail/i, /\w/];

const REMEDIES: readonly (readonly [symptom: RegExp, remedy: string])[] = [
  [/(?:relation|table) \S+ does not exist/, "name what creates that table in `migrate`"],
  [/does not support SSL/, "the world's database has no TLS, so turn that off in `env`"],
  [
    /No (?:metadata|repository) for/,
    "point TypeORM at the entities' .ts files, or build the project and name the entry in dist",
  ],
  [
    /Cannot find module '(?:[@~]|src)\//,
    'if that is an alias of tsconfig.json, add env: { NODE_OPTIONS: "-r tsconfig-paths/register" }',
  ],
  [
    /Cannot find (?:module|package) '(?!src\/)@?\w|determine transport target/,
    "install the missing package",
  ],
  [/did not initialize yet/, "run `npx prisma generate` first"],
];

const DEMANDS_VALUE =
  /\b(?:env|environment|config\w*|required|missing|unset|undefined|not (?:set|defined)|must)\b/i;
/** Matches a name with an underscore, or any name in capitals that is quoted, or a key or subject. */
const VARIABLE =
  /(?<!code: ')\b(?!ERR|WARN|INFO|DEBUG|FATAL)[A-Z][A-Z\d]+(?:(?:_[A-Z\d]+)+\b|(?=["':]| is | must ))/g;

const messageLines = (output: string): string[] =>
  stripVTControlCharacters(output)
    .split("\n")
    .filter((line) => !/^\s+at |^npm (?:error|ERR!)|^Node\.js v/.test(line));

/** Quotes the line that best explains a failure, as ` after printing "…"`; empty without output. */
export const quoteComplaint = (output: string): string => {
  const lines = messageLines(output);
  const line = COMPLAINTS.map((kind) => lines.findLast((text) => kind.test(text))).find(Boolean);
  return line === undefined ? "" : ` after printing "${truncated(line.trim(), MAX_QUOTE)}"`;
};

/** Suggests what to try about a failure, given its error message and the output before it. */
export const suggestRemedies = (
  output: string,
  env: Readonly<Record<string, unknown>>,
): string[] => {
  const text = messageLines(output).join("\n");
  const remedies = REMEDIES.filter(([symptom]) => symptom.test(text)).map(([, remedy]) => remedy);
  if (remedies.length > 0 || !DEMANDS_VALUE.test(text)) return remedies;

  const unset = [...new Set(text.match(VARIABLE))].filter((name) => !env[name]);
  const entries = unset.map((name) => `${name}: "…"`).join(", ");
  return unset.length === 0 ? [] : [`if it lacks variables, add env: { ${entries} }`];
};
