/**
 * Commands and options are declared as plain data. This file has the types and constructors of
 * these declarations, and registers them with the argument parser, `commander`. The help, the
 * reference in the manual and the type of a command's parsed flags all derive from them.
 */
import { type Command, Option } from "commander";
import { UsageError } from "../../base/errors.ts";
import { optionWords } from "../../base/text.ts";
import { asTyped, type Parser, wholeNumber } from "./values.ts";

export interface DeclaredOption<Value = unknown> {
  /** The option's syntax as the help shows it, such as `--timeout <TIME>`. */
  readonly usage: string;
  readonly help: string;
  /** Parses the option's value. Absent if the option takes no value. */
  readonly parse?: Parser<Value>;
  /** Whether the option may be repeated. `parse` then returns lists, which are merged. */
  readonly isRepeated?: true;
  /** Text that a command appends to the help of a shared option, such as "(default: 1)". */
  readonly note?: string;
  /** The heading under which `--help` lists the option, such as "Output:". */
  readonly group?: string;
  /** The help text of the negated form, such as `--no-reduce`. Absent if there is no such form. */
  readonly negation?: string;
  /** Maelstrom's name for the option, which the command accepts too, but hides from its help. */
  readonly maelstrom?: keyof typeof MAELSTROM_SPELLINGS;
  /** Applies further settings of `commander`, such as conflicts with other options. */
  readonly configure?: (option: Option) => Option;
}

/** A command's options, keyed by their names in the parsed flags, such as `maxStates`. */
type Options = Readonly<Record<string, DeclaredOption>>;

export interface DeclaredCommand extends Pick<DeclaredOption, "group"> {
  readonly description: string;
  /** Maps the syntax of each positional argument, such as `<MODEL>`, to its help text. */
  readonly operands: Readonly<Record<string, string>>;
  readonly options: Options;
  /** The keys of the only options that `--help` lists, in their order there. By default it lists all. */
  readonly commonOptions?: readonly string[];
  /** Text that the help prints below the options. */
  readonly note?: string;
  readonly examples: readonly string[];
}

/** The parsed flags for the declared options `O`. An option that the user omitted is absent. */
export type ValuesOf<O extends Options> = {
  readonly [Name in keyof O]?: O[Name] extends DeclaredOption<infer Value> ? Value : never;
};

/** Declares an option that takes no value. */
export const flag = (usage: string, help: string): DeclaredOption<true> => ({ usage, help });

/**
 * Declares a pair of flags such as `--reduce` and `--no-reduce`. If the user gives neither, the
 * value is undefined, so that the command can choose the default.
 */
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

/** Declares an option whose value is any string. */
export const textOption = (usage: string, help: string) => option(usage, help, asTyped);

/** Declares an option whose value is a positive integer. */
export const countOption = (usage: string, help: string) => option(usage, help, wholeNumber(1));

export const repeatableOption = <Value>(
  usage: string,
  help: string,
  parse: Parser<readonly Value[]>,
): DeclaredOption<readonly Value[]> => ({
  ...option(usage, `${help}; may be repeated`, parse),
  isRepeated: true,
});

/**
 * Copies a shared option for use in one command.
 * @param note is appended to the help text, for example to state that command's default.
 * @param maelstrom Maelstrom's name for the option, which that command accepts too.
 */
export const withHelpNote = <Value>(
  shared: DeclaredOption<Value>,
  note: string,
  maelstrom?: DeclaredOption["maelstrom"],
): DeclaredOption<Value> => ({ ...shared, note, ...(maelstrom && { maelstrom }) });

/** Puts options, or commands, under one heading of the help. */
export const underHeading = <T extends Record<string, object>>(group: string, members: T): T =>
  Object.fromEntries(
    Object.entries(members).map(([name, member]) => [name, { ...member, group }]),
  ) as T;

/** Maps Maelstrom's names of options to ours, so that a command line of Maelstrom runs unchanged. */
export const MAELSTROM_SPELLINGS = {
  "--node-count": "--nodes",
  "--nemesis": "--fault",
  "--test-count": "--runs",
  "--consistency-models": "--consistency",
} as const;

/** The name under which the help lists an option: `--nemesis` gives `--fault`. */
export const ownSpelling = (long: string): string =>
  (MAELSTROM_SPELLINGS as Readonly<Record<string, string>>)[long] ?? long;

/**
 * The key of `--timeout` in `test` and `cluster`, where it limits only the check after a run. Under
 * the key `timeout`, it would also limit each call of user code while the command prepares that run.
 */
export const CHECK_TIMEOUT = "checkTimeout";

/** Converts a key of the parsed flags to the option's name: `timeLimit` gives `--time-limit`. */
export const flagOf = (name: string): string =>
  name === CHECK_TIMEOUT
    ? "--timeout"
    : ownSpelling(`--${name.replaceAll(/[A-Z]/g, "-$&").toLowerCase()}`);

/**
 * Rejects options that do not apply to the chosen mode of a command.
 * @param options an object whose keys are the forbidden keys of `flags`. Its values are ignored.
 * @param messageFor builds the error message from the option's long name, such as `--shard`.
 * @throws UsageError if the user gave any of the forbidden options.
 */
export const refuseOptions = (
  flags: object,
  options: object,
  messageFor: (option: string) => string,
): void => {
  const given = Object.keys(flags).find((name) => name in options);
  if (given !== undefined) throw new UsageError(messageFor(flagOf(given)));
};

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

/** Registers the declared arguments, options and help on a command of `commander`. */
export const configureCommand = (command: Command, declared: DeclaredCommand): Command => {
  const { description, operands, options, note = "", examples, group = "" } = declared;
  command.description(description).helpGroup(group);
  for (const [usage, help] of Object.entries(operands)) command.argument(usage, help);
  for (const [key, option] of Object.entries(options))
    for (const spelling of commanderOptionsOf(key, option)) command.addOption(spelling);

  const lines = examples.map((line) => `  $ strategos ${line}\n`).join("");
  return command.addHelpText("after", `${note}\nExample:\n${lines}`);
};

/**
 * Builds an option of `commander` for each spelling of a declared option: its own, the negated
 * one and Maelstrom's. All of them store their value under `key` in the parsed flags.
 */
const commanderOptionsOf = (key: string, declared: DeclaredOption): readonly Option[] => {
  const {
    usage,
    help,
    note = "",
    negation,
    maelstrom,
    group,
    configure = (option) => option,
  } = declared;
  const long = longName(declared);
  const createOption = (flags: string, description = ""): Option => {
    const spelling = new Option(flags, description);
    spelling.attributeName = () => key;
    if (declared.parse)
      spelling.argParser(argumentParserOf(declared.parse, ownSpelling(long), declared));
    return group === undefined ? spelling : spelling.helpGroup(group);
  };

  // A note that begins with punctuation, such as "; for each search", follows without a space.
  const separator = /^[(\w]/.test(note) ? " " : "";
  return [
    configure(createOption(usage, help + separator + note)),
    ...(negation === undefined ? [] : [createOption(`--no-${long.slice(2)}`, negation)]),
    ...(maelstrom === undefined ? [] : [createOption(usage.replace(long, maelstrom)).hideHelp()]),
  ];
};

/**
 * Builds the callback that `commander` calls for each occurrence of an option. It merges the values
 * of a repeatable option, and rejects any other option that is given twice, where `commander` would
 * silently use the last value.
 */
const argumentParserOf =
  (parse: Parser<unknown>, name: string, { isRepeated }: DeclaredOption) =>
  (text: string, previous: unknown): unknown => {
    if (isRepeated) return [...new Set([previous ?? [], parse(text, name)].flat())];
    if (previous !== undefined) throw new UsageError(`${name} is given twice`);
    return parse(text, name);
  };
