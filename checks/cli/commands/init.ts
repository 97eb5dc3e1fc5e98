/** The command-line options of `init`. */
import type { Command } from "commander";
import type { InitFlags } from "../actions/init.ts";

export const addInit = (program: Command, done: (status: number) => void): void => {
  program
    .command("init")
    .description("add a starter model or world, and its test, to the current project")
    .argument("[NAME]", "the name of the files, in kebab-case (default: lock, or shop with --sim)")
    .option("--sim", "write a world for the simulator: a service class with a race to find and fix")
    .option("--ts", "write TypeScript (default if there is a tsconfig.json)")
    .option("--js", "write JavaScript (default otherwise)")
    .option("--json", "print the result as JSON")
    .addHelpText("after", "\nExample:\n  $ strategos init\n  $ strategos init --sim\n")
    .action(async (name: string | undefined, flags: InitFlags) => {
      const { runInit } = await import("../actions/init.ts");
      done(await runInit(name, flags));
    });
};
