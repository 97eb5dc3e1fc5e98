/** Builds the `commander` program from the declared commands, and defines the top-level help. */
import { Command } from "commander";
import { UsageError } from "../base/errors.ts";
import { DECLARED_COMMANDS } from "./commands/all.ts";
import { ACTIONS } from "./dispatch.ts";
import { configureCommand, type DeclaredCommand, underHeading } from "./options/declaration.ts";

const DESCRIPTION = "A model checker, simulator and test harness for distributed protocols.";

/** What `--help` prints: one screen of 24 lines and 80 columns. */
const OVERVIEW = `Usage: strategos COMMAND [options]
${DESCRIPTION}

Check a model:
  init          add a starter model, a simulation or CI to this project
  check         check this project's models, or those named, in every state
  explore       play or edit a model in the browser, step by step
  bounds        find the numbers of nodes and faults at which a model holds
  prove         prove a protocol that counts votes for all numbers of nodes
Test real code:
  conform       compare an implementation with its model, step by step
  simulate      run ordinary code, or a large model, under delays and faults
  test          run a program as a cluster, in any language, under faults
Check a recorded history or log:
  linearize     check a history of calls for linearizability
  transactions  check a database history against isolation levels
  validate      check that a model explains the logs of a system
Other commands:
  replay, witness, scenes, synthesize, cover, cluster, serve, node, list,
  gallery, compare, split-brain, merge, worker

Example:
  $ strategos check two-phase-commit
"strategos help [COMMAND]" describes all commands, or one. See also --version.
`;

const EXIT_STATUS_HELP = `
Exit status:
  0  the result is as expected
  1  the result is unexpected, or the check is vacuous
  2  wrong usage, unreadable input, or an invalid model
  3  a limit stopped the search before it finished
`;

/**
 * Builds the argument parser. Parsing a command line with it also runs the command.
 * @param onExitStatus receives the exit status when the command has finished.
 */
export const programOf = (version: string, onExitStatus: (status: number) => void): Command => {
  const program = new Command("strategos")
    .description(DESCRIPTION)
    .version(version)
    .showSuggestionAfterError(false)
    .configureOutput({ outputError: () => {} })
    .exitOverride();

  for (const [name, declared] of Object.entries(DECLARED_COMMANDS)) {
    const command = configureCommand(program.command(name), declared);
    if ("commonOptions" in declared) shortenHelp(command, declared);
    command.action(async () => {
      const parsed = [...command.processedArgs, withFormat(command.opts()), command];
      const action = await ACTIONS[name]!();
      onExitStatus((await action(...(parsed as never[]))) ?? 0);
    });
  }

  // `commander` lists its built-in `help` command under a heading only if it is enabled explicitly.
  program.commandsGroup("Help:").helpCommand("help [COMMAND]", "show the options of a command");
  const fullHelp = program.helpInformation.bind(program);
  program.helpInformation = (context) =>
    program.args[0] === "help" ? fullHelp(context) + EXIT_STATUS_HELP : OVERVIEW;
  return program;
};

/** Makes `COMMAND --help` list only the common options. `help COMMAND` still lists all. */
const shortenHelp = (command: Command, declared: DeclaredCommand): void => {
  const fullHelp = command.helpInformation.bind(command);
  command.helpInformation = (context) => {
    if (command.parent?.args[0] === "help") return fullHelp(context);

    const { commonOptions: common = [] } = declared;
    const options = underHeading(
      `Common options ("strategos help ${command.name()}" lists all):`,
      Object.fromEntries(common.map((key) => [key, declared.options[key]!])),
    );
    const short = new Command(`strategos ${command.name()}`).helpOption(false);
    return configureCommand(short, { ...declared, options }).helpInformation(context);
  };
};

/**
 * Sets both `format` and `json` if the user gave either `--json` or `--format json`.
 * @throws UsageError if `--json` is combined with another format.
 */
const withFormat = (flags: { readonly format?: string; readonly json?: true }): object => {
  const { json, format = json && "json" } = flags;
  if (format === "json") return { ...flags, format, json: true };
  if (json) throw new UsageError(`--json is --format json; drop it, or --format ${format}`);
  return flags;
};
