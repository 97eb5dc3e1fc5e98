/**
 * Turns a usage error of the argument parser, `commander`, into a one-line message. For an unknown
 * option or command, the message suggests what the user may have meant.
 */
import type { Command, CommanderError } from "commander";
import { nearestOf, unknownName } from "../base/names.ts";
import { commandLine } from "../base/text.ts";
import { withoutUndefined } from "../base/values.ts";
import { catalogueNames } from "../io/loaders/catalogue.ts";
import { commandAlias, isVersion, optionAlias } from "./aliases.ts";
import {
  CHECK_ALL_OPTIONS,
  FOR_ALL_OPTIONS,
  WORLD_SIMULATION_OPTIONS,
} from "./commands/checking.ts";
import { ownSpelling } from "./options/declaration.ts";

export const misuseText = async (
  error: CommanderError,
  program: Command,
  args: readonly string[],
): Promise<string> => {
  const command = program.commands.find((known) => known.name() === args[0]);
  const quoted = /'([^']*)'/.exec(error.message)?.[1] ?? "";
  if (error.code === "commander.unknownOption")
    return unknownOptionText(quoted.replace(/=[^]*$/, ""), command ?? program, program);
  if (error.code === "commander.unknownCommand") return unknownCommandText(quoted, program);

  const message = error.message
    .replace(/^error: /, "")
    .replace(/\n[^]*$/, "")
    .replace(/(?<=option ')--[\w-]+/, ownSpelling);
  const help = command === undefined ? "strategos --help" : `strategos ${command.name()} --help`;
  return `${message} (see ${help})`;
};

const unknownOptionText = (option: string, command: Command, program: Command): string => {
  const known = visibleOptionsOf(command);
  const commandName = command === program ? undefined : command.name();
  const alias = optionAlias(option, known);
  if (alias === null && commandName !== undefined && ownSpelling(option) === "--force")
    return `unknown option "${option}" of ${commandName}, which replaces no file; move or delete an existing file first`;

  const suggestion = alias ?? suggestOtherCommand(ownSpelling(option), program);
  const list = (): string =>
    commandName === undefined ? commandLine("--help") : commandLine("help", commandName);
  if (suggestion === null)
    return unknownName("option", option, known, withoutUndefined({ of: commandName, list }));

  const where = commandName === undefined ? "" : ` of ${commandName}`;
  // Another command does another job, so it is no correction of this one.
  const isOfOther = alias === null && commandName !== undefined && !isVersion(option);
  const hint = isOfOther ? `it belongs to "${suggestion}"` : `did you mean "${suggestion}"?`;
  return `unknown option "${option}"${where}; ${hint}`;
};

/** Suggests another command that accepts this option; null if there is none. */
const suggestOtherCommand = (option: string, program: Command): string | null => {
  if (isVersion(option)) return "strategos --version";

  const owners = program.commands.flatMap((command) => {
    const name = command.options.find(({ long }) => long === option)?.attributeName();
    return name === undefined ? [] : [invocationOf(command.name(), name)];
  });
  const owner = owners.find((words) => words.startsWith("check")) ?? owners[0];
  return owner === undefined ? null : `strategos ${owner} ${option}`;
};

/** Names a command together with the mode in which it takes an option, since it refuses it in others. */
const invocationOf = (command: string, option: string): string => {
  if (command === "check" && option in CHECK_ALL_OPTIONS) return "check --all";
  if (command === "bounds" && option in FOR_ALL_OPTIONS) return "bounds --for-all";
  return command === "simulate" && option in WORLD_SIMULATION_OPTIONS ? "simulate WORLD" : command;
};

const unknownCommandText = async (word: string, program: Command): Promise<string> => {
  const famousBugText = (await import("../io/loaders/famous-bugs.ts")).famousBugAsModelText(word);
  if (famousBugText !== null) return famousBugText;

  const names = program.commands.map((known) => known.name());
  const hint =
    commandAlias(word) ??
    (nearestOf(word, names) === null ? await suggestCheckCommand(word) : null);
  if (hint === null)
    return unknownName("command", word, names, { list: () => commandLine("help") });
  return `unknown command "${word}"; did you mean "${hint}"?`;
};

/** Suggests `check MODEL` if the word resembles a model; otherwise null. */
const suggestCheckCommand = async (word: string): Promise<string | null> => {
  const { withModuleExtension } = await import("../io/loaders/load-model.ts");
  const { modelsMeant } = await import("../io/loaders/topics.ts");
  const names = await catalogueNames();
  const model = withModuleExtension(word) ?? modelsMeant(word, names)[0] ?? nearestOf(word, names);
  return model === null ? null : `check ${model}`;
};

const visibleOptionsOf = (command: Command): readonly string[] => [
  ...command.options.filter(({ hidden }) => !hidden).map(({ long, flags }) => long ?? flags),
  "--help",
];
