/** Turns errors of `commander` into one line that suggests the option or command that was meant. */
import type { Command, CommanderError } from "commander";
import { nearestOf, unknownName } from "../base/names.ts";
import { commandLine } from "../base/text.ts";
import { catalogueNames } from "../io/loaders/catalogue.ts";
import { commandAlias, isVersion, optionAlias } from "./aliases.ts";
import { respell } from "./options/declaration.ts";

export const misuseText = async (
  error: CommanderError,
  program: Command,
  args: readonly string[],
): Promise<string> => {
  const command = program.commands.find((known) => known.name() === args[0]);
  const quoted = /'([^']*)'/.exec(error.message)?.[1] ?? "";
  if (error.code === "commander.unknownOption")
    return unknownOption(quoted.replace(/=[^]*$/, ""), command ?? program, program);
  if (error.code === "commander.unknownCommand") return unknownCommand(quoted, program);
  const plain = error.message
    .replace(/^error: /, "")
    .replace(/\n[^]*$/, "")
    .replace(/(?<=option ')--[\w-]+/, (long) => shownAs(long, command));
  const help = command === undefined ? "strategos --help" : `strategos ${command.name()} --help`;
  return `${plain} (see ${help})`;
};

/** The name of an option in the help of its command, which hides older spellings. */
const shownAs = (long: string, command?: Command): string => {
  const name = command?.options.find((one) => one.long === long)?.attributeName();
  return respell(command?.options.find((one) => one.attributeName() === name)?.long ?? long);
};

const unknownOption = (option: string, command: Command, program: Command): string => {
  const known = optionsOf(command);
  const of = command === program ? undefined : command.name();
  const meant = optionAlias(option, known) ?? otherCommand(respell(option), program);
  const list = (): string => commandLine(...(of === undefined ? [] : [of]), "--help");
  if (meant === null)
    return unknownName("option", option, known, { ...(of !== undefined && { of }), list });
  const where = of === undefined ? "" : ` of ${of}`;
  return `unknown option "${option}"${where}; did you mean "${meant}"?`;
};

/** Suggests another command that accepts this option; null if there is none. */
const otherCommand = (option: string, program: Command): string | null => {
  if (isVersion(option)) return "strategos --version";
  const owners = program.commands.filter(({ options }) =>
    options.some(({ long }) => long === option),
  );
  const owner = owners.find((one) => one.name() === "check") ?? owners[0];
  return owner === undefined ? null : `strategos ${owner.name()} ${option}`;
};

const unknownCommand = async (word: string, program: Command): Promise<string> => {
  const famous = (await import("../io/loaders/famous-bugs.ts")).famousBugAsModelText(word);
  if (famous !== null) return famous;
  const names = program.commands.map((known) => known.name());
  const hint =
    commandAlias(word) ?? (nearestOf(word, names) === null ? await checkHint(word) : null);
  if (hint === null)
    return unknownName("command", word, names, { list: () => commandLine("help") });
  return `unknown command "${word}"; did you mean "${hint}"?`;
};

/** Suggests `check MODEL` if the word resembles a model; otherwise null. */
const checkHint = async (word: string): Promise<string | null> => {
  const { fileOf } = await import("../io/loaders/load-model.ts");
  const { modelsMeant } = await import("../io/loaders/topics.ts");
  const names = await catalogueNames();
  const model = fileOf(word) ?? modelsMeant(word, names)[0] ?? nearestOf(word, names);
  return model === null ? null : `check ${model}`;
};

const optionsOf = (command: Command): readonly string[] => [
  ...command.options.filter(({ hidden }) => !hidden).map(({ long, flags }) => long ?? flags),
  "--help",
];
