/** Infers the subcommand when the command line omits it. */
import type { Command } from "commander";
import { isVersion } from "./aliases.ts";

/**
 * Inserts the implied command: `check` before a model, `replay` before a trace file. `version`
 * becomes `--version`, and all other command lines stay as they are.
 */
export const withCommand = async (
  args: readonly string[],
  program: Command,
): Promise<readonly string[]> => {
  const [word = ""] = args;
  if (args.length === 1 && isVersion(word)) return ["--version"];
  const isCommand = word === "help" || program.commands.some((known) => known.name() === word);
  if (isCommand || word.startsWith("-")) return args;
  if (word.endsWith(".json")) return ["replay", ...args];
  const [{ isPath }, { catalogueNames }] = await Promise.all([
    import("../io/loaders/load-model.ts"),
    import("../io/loaders/catalogue.ts"),
  ]);
  return isPath(word) || (await catalogueNames()).includes(word) ? ["check", ...args] : args;
};
