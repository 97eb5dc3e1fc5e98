/** Finds the environment variables that an application's source text needs, and guesses values. */

const NAME = String.raw`(?<name>[A-Z][A-Z\d_]+)\b`;
/** Rules out a variable that is followed by a default, or only tested. */
const NO_DEFAULT = String.raw`(?!\)?\s*(?:[|?&=]|!=))`;
const VALIDATOR = String.raw`(?:(?:z|zod|[Jj]oi|[Yy]up|v|Type|envalid|Env)\s*\.|(?:str|num|bool|port|host|url|email|json)[<(])`;

/** Each matches a variable. If a schema demands it, `rule` is the text of that demand. */
const MENTIONS = [
  String.raw`\bprocess\.env\.${NAME}${NO_DEFAULT}`,
  String.raw`\bprocess\.env\[["']${NAME}["']\]${NO_DEFAULT}`,
  // const { NAME } = process.env
  String.raw`[{,]\s*${NAME}(?=\s*(?:,[^{}]{0,2000})?\}\s*=\s*process\.env\b)`,
  // configService.get("NAME"), requireEnv("NAME")
  String.raw`(?:[Cc]onfig\w*\s*\.get|[Ee]nv\w*(?:\.get)?)(?:<\w+>)?\(\s*["']${NAME}["'],?\s*(?:\{ infer: true \})?\)(?!\.default)${NO_DEFAULT}`,
  String.raw`\.(?<rule>getOrThrow(?:<\w+>)?)\(\s*["']${NAME}["']`,
  // NAME: z.string().min(32), up to the next key or the end of the statement
  String.raw`\b${NAME}["']?:\s*(?<rule>${VALIDATOR}[^;]*?)(?=,\s*(?://.*\s*)*["']?[A-Z][A-Z\d_]+["']?:|;|\n\}|$)`,
  // @IsString() NAME: string
  String.raw`(?<rule>(?:@[A-Z]\w+\([^\n@]*\)\s+){1,8})(?:readonly )?${NAME}!?:[^=;\n]*[;\n]`,
  // required: ["NAME"], in a JSON schema
  String.raw`["']${NAME}(?<=(?<rule>required): \[[\w\s"',]*)`,
].map((pattern) => new RegExp(pattern, "g"));

const isOptional = (rule: string): boolean =>
  /\bdefault\b|[Oo]ptional|nullish|\.catch\(/.test(rule) ||
  (/^(?:joi|yup)\b/i.test(rule) && !rule.includes("required"));

/**
 * Maps each variable that needs a value to its rule in a schema, or to "" if it has none.
 * @param listed the variables of `envFile`. Even an optional number is invalid if it is empty there.
 */
export const neededVariables = (texts: readonly string[], listed: object): Map<string, string> => {
  const rules = new Map<string, string>();
  for (const pattern of MENTIONS)
    for (const { groups } of texts.flatMap((text) => [...text.matchAll(pattern)])) {
      const { name = "", rule = "" } = groups!;
      rules.set(name, rule);
    }
  return new Map(
    [...rules].filter(
      ([name, rule]) => !isOptional(rule) || (name in listed && NUMERIC.test(rule)),
    ),
  );
};

const NUMERIC = /number|\bnum\(|IsInt|integer/i;
const KEY_LENGTH = 32;

/**
 * Makes up a value that is likely to be accepted. Setting a variable may switch a feature on, so
 * one that no schema demands gets a value only if it is the address to listen on, or configures the login.
 */
export const guessValue = (name: string, rule: string): string | undefined => {
  const isForLogin =
    /^(?:SECRET|(?:JWT|SESSION|COOKIE|TOKEN|ACCESS|REFRESH)\w*(?:SECRET|EXPIR|TOKEN_KEY|_AGE$))/;
  if (rule === "" && !/^(?:PORT|HOST)$/.test(name) && !isForLogin.test(name)) return undefined;

  const choice = /(?:enum|valid|oneOf|picklist|literal|IsIn|choices:)[\s([]+["']([^"']+)/.exec(
    rule,
  );
  if (choice !== null) return choice[1];
  if (name === "NODE_ENV") return "development";
  if (/bool/i.test(rule)) return "false";
  if (/(?:^|_)PORT$/.test(name)) return "3000";
  if (/TIMEOUT|_MS$/.test(name)) return "5000";
  if (/EXPIR|(?:TTL|_AGE)$/.test(name))
    // A plain number serves as seconds and as milliseconds.
    return "3600000";

  const minimum = /\b(?:min|length|minLength)\((\d{1,4})\b/i.exec(rule)?.[1];
  if (NUMERIC.test(rule) || name.endsWith("ROUNDS"))
    return String(Math.max(Number(minimum ?? 0), 10));
  if (/ur[li]\(/i.test(rule) || /(?:UR[LI]|ORIGINS?|ENDPOINT|_NODE)$/.test(name))
    return "http://example.test";
  if (/email\(/i.test(rule)) return "test@example.com";
  if (name.endsWith("HOST")) return "localhost";

  const prefix = /startsWith\(["']([^"']+)/.exec(rule)?.[1] ?? "";
  const length = Math.max(Number(minimum ?? 0), rule.includes(".length(") ? 0 : KEY_LENGTH);
  return prefix.padEnd(length, "0123456789abcdef");
};

/** The variables to which a script gives a literal value, as in `NODE_ENV=production node .`. */
export const variablesSetBy = (script: string): (readonly [string, string])[] =>
  [...script.matchAll(/(?<=^|\s)([A-Z][A-Z\d_]*)=("[^"]*"|'[^']*'|[^\s&;]+)/g)]
    .map(([, name = "", value = ""]) => [name, value.replace(/^(["'])(.*)\1$/, "$2")] as const)
    .filter(([name, value]) => !/^(?:NODE_OPTIONS|DEBUG|PATH)$/.test(name) && !/[$`]/.test(value));
