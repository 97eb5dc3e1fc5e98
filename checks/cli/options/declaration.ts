/**
 * How commands and options are declared, and given to `commander`. The type of a command's parsed
 * flags follows from its declaration.
 */
import { type Command, Option } from "commander";
import { UsageError } from "../../base/errors.ts";
import { optionWords } from "../../base/text.ts";
import { asTyped, type Parser, wholeNumber } from "./values.ts";

export interface DeclaredOption<Value = unknown> {
  /** Such as `--timeout <TIME>`. */
  readonly usage: string;
  readonly help: string;
  /** Absent if the option takes no value. */
  readonly parse?: Parser<Value>;
  /** Whether it may be repeated. `parse` then returns lists, which are joined. */
  readonly isRepeated?: true;
  /** What one command adds to the help of a shared option. */
  readonly note?: string;
  /** Its heading in the help. */
  readonly group?: string;
  /** The help of its `--no-` form, if it has one. */
  readonly negation?: string;
  /** An older spelling, which works in this command, but is never shown. */
  readonly older?: OlderSpelling;
  readonly configure?: (option: Option) => Option;
}

/** Each option under the name by which code reads its value. */
type Options = Readonly<Record<string, DeclaredOption>>;

export interface DeclaredCommand extends Pick<DeclaredOption, "group"> {
  readonly description: string;
  /** The help of each argument, by its usage, such as `<MODEL>`. */
  readonly operands: Readonly<Record<string, string>>;
  readonly options: Options;
  readonly note?: string;
  readonly examples: readonly string[];
}

/** The values of the options that were given. */
export type ValuesOf<O extends Options> = {
  readonly [Name in keyof O]?: O[Name] extends DeclaredOption<infer Value> ? Value : never;
};

export const flag = (usage: string, help: string): DeclaredOption<true> => ({ usage, help });

/** A flag with a `--no-` form, for a default that depends on other things. */
export const toggle = (usage: string, help: string, negation: string): DeclaredOption<boolean> => ({
  usage,
  help,
  negation,
});

export const option = <Value>(
  usage: string,
  help: string,
  parse: Parser<Value>,
): DeclaredOption<Value> => ({ usage, help, parse });

/** An option whose value is taken as it is typed. */
export const textOption = (usage: string, help: string) => option(usage, help, asTyped);

/** An option whose value is a positive integer. */
export const countOption = (usage: string, help: string) => option(usage, help, wholeNumber(1));

export const repeated = <Value>(
  usage: string,
  help: string,
  parse: Parser<readonly Value[]>,
): DeclaredOption<readonly Value[]> => ({
  ...option(usage, `${help}; may be repeated`, parse),
  isRepeated: true,
});

/** Adds what holds in one command only, such as a default, to the help of a shared option. */
export const noted = <Value>(
  shared: DeclaredOption<Value>,
  note: string,
  older?: OlderSpelling,
): DeclaredOption<Value> => ({ ...shared, note, ...(older && { older }) });

/** Puts options, or commands, under one heading of the help. */
export const underHeading = <T extends Record<string, object>>(group: string, all: T): T =>
  Object.fromEntries(Object.entries(all).map(([name, one]) => [name, { ...one, group }])) as T;

/** Spellings of earlier releases and of Maelstrom, with the option that each now stands for. */
export const OLDER_SPELLINGS = {
  "--reporter": "--format",
  "--node-count": "--nodes",
  "--nemesis": "--fault",
  "--test-count": "--runs",
  "--guarantee": "--consistency",
  "--level": "--consistency",
  "--consistency-models": "--consistency",
  "--workers": "--threads",
  "--check-timeout": "--timeout",
} as const;

/** `--max-states` is an older spelling in `validate` only. */
type OlderSpelling = keyof typeof OLDER_SPELLINGS | "--max-states";

export const respell = (long: string): string =>
  (OLDER_SPELLINGS as Readonly<Record<string, string>>)[long] ?? long;

/** The option whose value code reads under a name: `--time-limit` for `timeLimit`. */
export const flagOf = (name: string): string =>
  respell(`--${name.replaceAll(/[A-Z]/g, "-$&").toLowerCase()}`);

/** Turns flags back into the words of a command line, in the order of `names`. */
export const wordsOfFlags = <Name extends string>(
  flags: Partial<Record<NoInfer<Name>, string | number | boolean | readonly string[] | undefined>>,
  names: readonly Name[],
): readonly string[] =>
  names.flatMap((name) => {
    const long = flagOf(name).slice(2);
    return flags[name] === false ? [`--no-${long}`] : optionWords({ [long]: flags[name] });
  });

export const longName = ({ usage }: DeclaredOption): string => /--[\w-]+/.exec(usage)![0];

export const describeCommand = (command: Command, declared: DeclaredCommand): Command => {
  const { description, operands, options, note = "", examples, group = "" } = declared;
  command.description(description).helpGroup(group);
  for (const [usage, help] of Object.entries(operands)) command.argument(usage, help);
  for (const [key, one] of Object.entries(options))
    for (const spelling of spellings(key, one)) command.addOption(spelling);
  const lines = examples.map((line) => `  $ strategos ${line}\n`).join("");
  return command.addHelpText("after", `${note}\nExample:\n${lines}`);
};

const spellings = (key: string, declared: DeclaredOption): readonly Option[] => {
  const { usage, help, note = "", negation, older, group, configure = (one) => one } = declared;
  const long = longName(declared);
  const spell = (flags: string, description = ""): Option => {
    const spelling = new Option(flags, description);
    spelling.attributeName = () => key;
    if (declared.parse) spelling.argParser(accumulate(declared.parse, respell(long), declared));
    return group === undefined ? spelling : spelling.helpGroup(group);
  };
  return [
    configure(spell(usage, help + (/^[(\w]/.test(note) ? " " : "") + note)),
    ...(negation === undefined ? [] : [spell(`--no-${long.slice(2)}`, negation)]),
    ...(older === undefined ? [] : [spell(usage.replace(long, older)).hideHelp()]),
  ];
};

/** Rejects an option that is given twice, of which `commander` would silently use the second. */
const accumulate =
  (parse: Parser<unknown>, name: string, { isRepeated }: DeclaredOption) =>
  (text: string, before: unknown): unknown => {
    if (isRepeated) return [...new Set([before ?? [], parse(text, name)].flat())];
    if (before !== undefined) throw new UsageError(`${name} is given twice`);
    return parse(text, name);
  };
